# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the fields of the specs in a raft store, as an operator knows them. Pure.

Every field is in the result, so that every change shows; one that a newer engine has added is named by its number. Values that
are secret (Hidden) or may hold a password (Masked) can be compared, but do not print.
"""

from __future__ import annotations

import collections
import dataclasses
import functools
import struct
import typing as t

from .masking import is_public_label, is_public_option
from .objects import cluster_of
from .protobuf import Region

#: Each message of a spec: number, name and type of its fields (moby/swarmkit api/specs.proto, api/types.proto). The fields of
#: a message whose name is "-" stand beside those around it. Where there may be several, "*", they are told apart by "#",
#: or else by position. A choice has its first word by default, and a count is 0.
_MESSAGES = """
services: 1 - Annotations, 2 - Task, 3 - Replicated, 4 global Nothing, 6 update Update, 7 networks Attachment*, 8 - Endpoint,
    9 rollback Update, 10 job Job, 11 global_job Nothing
secrets: 1 - Annotations, 2 - payload, 3 templating Driver, 4 driver Driver
configs: 1 - Annotations, 2 - payload, 3 templating Driver
networks: 1 - Annotations, 2 driver Driver, 3 ipv6 flag, 4 internal flag, 5 - Ipam, 6 attachable flag, 7 ingress flag,
    8 config_from text
nodes: 1 - Annotations, 2 role worker|manager, 3 membership pending|accepted, 4 availability active|pause|drain
clusters: 1 - Annotations, 2 acceptance_policy hidden, 3 - Orchestration, 4 raft Raft, 5 - Dispatcher, 6 ca Ca,
    7 - Defaults, 8 - Encryption
volumes: 1 - Annotations, 2 group text, 3 driver Driver, 4 access Access, 5 secrets VolumeSecret*, 6 topology Topologies,
    7 capacity Capacity, 8 availability active|pause|drain

Nothing:
Annotations: 1 name text, 2 labels labels, 4 indices labels
Driver: 1 name text, 2 options options
Replicated: 1 replicas count
Job: 1 max_concurrent number, 2 completions number
Update: 1 parallelism count, 2 delay seconds, 3 failure_action pause|continue|rollback, 4 monitor seconds,
    5 max_failure_ratio ratio, 6 order stop-first|start-first
Attachment: 1 # text, 2 aliases texts, 3 addresses texts, 4 options options
Endpoint: 1 endpoint_mode vip|dnsrr, 2 ports Port*
Port: 1 name text, 2 protocol tcp|udp|sctp, 3 # number, 4 published number, 5 mode ingress|host

Task: 1 - Container, 2 - Requirements, 4 restart Restart, 5 - Placement, 6 log_driver Driver, 7 networks Attachment*,
    9 force_update number, 10 plugin Plugin, 11 resources Resource*
Resource: 1 # text, 2 type task|secret|config|volume
Plugin: 1 kind text, 2 settings hidden
Container: 1 image text, 2 container_labels labels, 3 command command, 4 args command, 5 env environment, 6 workdir text,
    7 user text, 8 mounts Mount*, 9 stop_grace_period seconds, 10 - Pull, 11 groups texts, 12 secrets Reference*, 13 tty flag, 14 hostname text,
    15 dns Dns, 16 healthcheck Health, 17 hosts texts, 18 stdin flag, 19 read_only flag, 20 stop_signal text,
    21 configs Reference*, 22 privileges Privileges, 23 init wrapped, 24 isolation default|process|hyperv, 25 pids_limit number,
    26 sysctls map, 27 cap_add texts, 28 cap_drop texts, 29 ulimits Limit*, 30 oom_score_adj number
Pull: 64 registry_login hidden
Mount: 1 type bind|volume|tmpfs|npipe|cluster, 2 source text, 3 # text, 4 read_only flag, 5 bind Bind, 6 volume Volume,
    7 tmpfs Tmpfs, 8 consistency |consistent|cached|delegated
Bind: 1 propagation rprivate|private|rshared|shared|rslave|slave, 2 nonrecursive flag, 3 create_source flag,
    4 read_only_nonrecursive flag, 5 read_only_force_recursive flag
Volume: 1 nocopy flag, 2 labels labels, 3 driver Driver, 4 subpath text
Tmpfs: 1 size number, 2 mode number, 3 options text
Reference: 1 id text, 2 # text, 3 - File, 4 runtime Nothing
File: 1 file text, 2 uid text, 3 gid text, 4 mode number
Dns: 1 servers texts, 2 search texts, 3 options texts
Health: 1 test command, 2 interval seconds, 3 timeout seconds, 4 retries number, 5 start_period seconds, 6 start_interval seconds
Privileges: 1 credential_spec Credentials, 2 selinux Selinux, 3 seccomp Seccomp, 4 apparmor Apparmor, 5 no_new_privileges flag
Credentials: 1 file text, 2 registry text, 3 config text
Selinux: 1 disable flag, 2 user text, 3 role text, 4 type text, 5 level text
Seccomp: 1 mode default|unconfined|custom, 2 profile hidden
Apparmor: 1 mode default|disabled
Limit: 1 # text, 2 soft number, 3 hard number
Requirements: 1 limits Resources, 2 reservations Resources, 3 swap wrapped, 4 swappiness wrapped
Resources: 1 nano_cpus number, 2 memory number, 3 generic Generic*
Generic: 1 - Named, 2 - Discrete
Named: 1 # text, 2 value text
Discrete: 1 # text, 2 count count
Restart: 1 condition none|on-failure|any, 2 delay seconds, 3 max_attempts number, 4 window seconds
Placement: 1 constraints texts, 2 preferences Preference*, 3 platforms Platform*, 4 max_replicas_per_node number
Platform: 1 architecture text, 2 os text
Preference: 1 - Spread
Spread: 1 # text

Ipam: 1 ipam_driver Driver, 3 subnets Subnet*
Subnet: 1 family number, 2 # text, 3 range text, 4 gateway text, 5 reserved map
Orchestration: 1 task_history count
Raft: 1 snapshot_interval number, 2 max_snapshots number, 3 entries_for_slow_followers number, 4 heartbeat_tick number,
    5 election_tick number
Dispatcher: 1 heartbeat_period seconds
Ca: 1 certificate_expiry seconds, 2 external ExternalCa*, 3 signing_certificate hidden, 4 signing_key hidden, 5 rotations number
ExternalCa: 1 protocol number, 2 url masked, 3 options options, 4 certificate hidden
Defaults: 1 log_driver Driver
Encryption: 1 autolock flag

Access: 1 scope single|multi, 2 sharing none|readonly|onewriter|all, 3 block Nothing, 4 mount Filesystem
Filesystem: 1 type text, 2 flags command
VolumeSecret: 1 # text, 2 secret text
Topologies: 1 requisite Topology*, 2 preferred Topology*
Topology: 1 segments map
Capacity: 1 required number, 2 limit number
"""
#: Types whose entries an engine writes in random order.
_MAPS = ("map", "labels", "options")

Value = t.Union[str, int, float, "Hidden", "Masked", tuple[str, ...]]


@dataclasses.dataclass(frozen=True)
class Hidden:
    """A value that may be compared and not be shown."""

    value: bytes = dataclasses.field(repr=False)

    def __str__(self) -> str:
        return "(hidden)"


@dataclasses.dataclass(frozen=True)
class Masked:
    """A value that may hold a password. It is shown only if the operator asks for its field."""

    value: str | tuple[str, ...] = dataclasses.field(repr=False)

    def __str__(self) -> str:
        return "(hidden)"


class _Empty(str):
    """The value of a message that is present but has no fields, such as the mode `global`."""


@dataclasses.dataclass(frozen=True)
class _Field:
    name: str
    type: str
    several: bool


@functools.cache
def _messages() -> dict[str, dict[int, _Field]]:
    """Return the fields of each message by number."""
    found: dict[str, dict[int, _Field]] = {}
    for line in _MESSAGES.replace("\n    ", " ").split("\n"):
        message, dummy, fields = line.partition(":")
        words = [field.split() for field in fields.split(",") if field.strip()]
        found[message] = {
            int(number): _Field(name, kind.rstrip("*"), kind.endswith("*")) for number, name, kind in words
        }
    return found


def fields_of(kind: str, spec: Region, show_env: t.Container[str] = ()) -> dict[str, Value]:
    """Return the fields of a spec by their path, such as `labels.stage` or `mounts./data.source`.

    Fields that have their default are left out, except choices and counts. A name that occurs again gets `#2`, `#3` and so on.

    Args:
        kind: The kind of the object, as in `StoreObject.kind`.
        spec: Its spec.
        show_env: Names of variables in the environment whose values may be shown.
    """
    found = _unique(_read(kind, spec))
    for path, value in found.items():
        if isinstance(value, Hidden) and path.startswith("env.") and path[len("env.") :] in show_env:
            found[path] = value.value.decode("utf-8", "replace")
    return found


def object_fields(kind: str, message: Region, show_env: t.Container[str] = ()) -> dict[str, Value]:
    """Return the fields of an object's spec, and what an operator changes outside the spec (moby/swarmkit api/objects.proto)."""
    found = fields_of(kind, message.part(3), show_env)
    if kind == "nodes":  # The Engine API lacks this field, so any update of a node resets it, without an effect.
        found.pop("membership", None)
    if kind == "volumes" and message.integer(6):
        found["pending_removal"] = "yes"
    if kind == "clusters":
        cluster = cluster_of(message)
        found["root_ca"] = Hidden(cluster.root_ca_certificate)
        for role, token in cluster.join_tokens.items():
            found[f"join_tokens.{role}"] = Hidden(token.encode())
        if cluster.unlock_keys:
            found["unlock_key"] = Hidden(b"".join(cluster.unlock_keys))
        found["address_pools"] = tuple(pool.text() for pool in message.parts(11))
        found["subnet_size"] = message.integer(12)
        found["data_path_port"] = message.integer(13)
    return found


def changed_fields(
    before: t.Mapping[str, Value], after: t.Mapping[str, Value]
) -> dict[str, tuple[Value | None, Value | None]]:
    """Return the old and the new value of each field that differs. `order` lists the fields that have only changed places."""
    paths = [path for path in {**after, **before} if before.get(path) != after.get(path)]
    changes: dict[str, tuple[Value | None, Value | None]] = {}
    for path in paths:
        is_empty = isinstance(before.get(path, after.get(path)), _Empty)
        # An empty message that gains fields, or the reverse, is described by those fields.
        if not (is_empty and any(other.startswith(f"{path}.") for other in paths)):
            changes[path] = (before.get(path), after.get(path))
    # The Docker CLI sorts lists as it updates a service. Beside other changes, only the order of preferences matters.
    compared = {path for path in before if path in after and (not changes or path.startswith("preferences."))}
    old_order = [path for path in before if path in compared]
    new_order = [path for path in after if path in compared]
    moved = [(old, new) for old, new in zip(old_order, new_order) if old != new]
    if moved:
        changes["order"] = (tuple(old for old, dummy in moved), tuple(new for dummy, new in moved))
    return changes


_Item = t.TypeVar("_Item")


def _unique(items: t.Iterable[tuple[str, _Item]]) -> dict[str, _Item]:
    """Make a dictionary in which no item replaces another of the same name."""
    found: dict[str, _Item] = {}
    for name, item in items:
        key = name
        count = 1
        while key in found:
            count += 1
            key = f"{name}#{count}"
        found[key] = item
    return found


def _read(message: str, region: Region) -> t.Iterator[tuple[str, Value]]:
    fields = _messages()[message]
    written: dict[int, list[int | Region]] = collections.defaultdict(list)
    for number, value in region.fields():
        written[number].append(value)
    for number in sorted({*fields, *written}):
        field = fields.get(number)
        if field is None:
            raw = sorted(repr(value.octets() if isinstance(value, Region) else value) for value in written[number])
            yield f"{message.lower()}_field_{number}", Hidden(",".join(raw).encode())
        elif number in written:
            yield from _values(field, written[number])
        elif field.type == "count":
            yield field.name, 0
        elif "|" in field.type and not field.type.startswith("|"):
            yield field.name, field.type.partition("|")[0]


def _values(field: _Field, values: t.Sequence[int | Region]) -> t.Iterator[tuple[str, Value]]:
    """Yield the path and value of each occurrence of one field."""
    if field.type in ("texts", "command"):
        words = tuple(_part(value).text() for value in values)
        yield field.name, Masked(words) if field.type == "command" else words
    elif field.type in _MAPS:
        for name, text in sorted((_part(value).part(1).text(), _part(value).part(2).text()) for value in values):
            yield f"{field.name}.{name}", text if _is_public(field, name, text) else Masked(text)
    elif field.type not in _messages():
        for value in values:
            yield from _TYPES.get(field.type, _choice)(field, value)
    elif field.name == "-":
        yield from _read(field.type, _part(values[-1]))
    else:
        messages = _unique(_inner(field, _part(value), position) for position, value in enumerate(values, 1))
        for prefix, inner in messages.items():
            if not inner:
                yield prefix, _Empty("yes")
            yield from ((f"{prefix}.{path}", value) for path, value in inner.items())


def _is_public(field: _Field, name: str, value: str) -> bool:
    if field.type == "labels":
        return is_public_label(name, value)
    return field.type != "options" or is_public_option(name)


def _inner(field: _Field, region: Region, position: int) -> tuple[str, dict[str, Value]]:
    """Return the path and the fields of a message in a field."""
    inner = _unique(_read(field.type, region))
    if not field.several:
        return field.name, inner
    key = inner.pop("#", position)
    if field.type == "Port" and inner["protocol"] != "tcp":
        key = f"{key}/{inner['protocol']}"
    return f"{field.name}.{key}", inner


def _part(value: int | Region) -> Region:
    """Read a field as a message or bytes; empty if the field is a number."""
    return value if isinstance(value, Region) else Region.of(b"")


def _integer(value: int | Region) -> int:
    """Read a field as a signed 64-bit integer."""
    number = value if isinstance(value, int) else 0
    return number - (1 << 64) if number >> 63 else number


def _choice(field: _Field, value: int | Region) -> t.Iterator[tuple[str, Value]]:
    words = field.type.split("|")
    number = _integer(value)
    yield field.name, words[number] if 0 <= number < len(words) else str(number)


def _environment(field: _Field, value: int | Region) -> t.Iterator[tuple[str, Value]]:
    name, equals, secret = _part(value).octets().partition(b"=")
    yield f"{field.name}.{name.decode('utf-8', 'replace')}", Hidden(secret) if equals else "(unset)"


def _payload(dummy: _Field, value: int | Region) -> t.Iterator[tuple[str, Value]]:
    content = _part(value)
    yield "size", len(content)
    yield "content", Hidden(content.octets())


def _seconds(field: _Field, value: int | Region) -> t.Iterator[tuple[str, Value]]:
    duration = _part(value)
    seconds = _integer(duration.integer(1)) + _integer(duration.integer(2)) / 1e9
    yield field.name, f"{seconds:.15g}s"


_TYPES: t.Mapping[str, t.Callable[[_Field, int | Region], t.Iterator[tuple[str, Value]]]] = {
    "count": lambda field, value: iter([(field.name, _integer(value))]),
    "environment": _environment,
    "flag": lambda field, value: iter([(field.name, "yes" if value else "no")]),
    "hidden": lambda field, value: iter([(field.name, Hidden(_part(value).octets()))]),
    "masked": lambda field, value: iter([(field.name, Masked(_part(value).text()))]),
    "number": lambda field, value: iter([(field.name, _integer(value))]),
    "payload": _payload,
    "ratio": lambda field, value: iter([(field.name, struct.unpack("<f", struct.pack("<I", _integer(value)))[0])]),
    "seconds": _seconds,
    "text": lambda field, value: iter([(field.name, _part(value).text())]),
    "wrapped": lambda field, value: iter([(field.name, _integer(_part(value).integer(1)))]),
}
