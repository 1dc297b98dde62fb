# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare services, and what they depend on, with their state at an earlier entry of the raft log. Pure."""

from __future__ import annotations

import re
import typing as t

from ..specs import Hidden, Value
from .earlier_state import StateDifference
from .recording import NEVER, Dependency, TimedSpec, Timeline

_NODE_LABEL = re.compile(r"\s*node\.(labels\.[^\s=!]+)", re.IGNORECASE)
_DIGEST = re.compile(r"(@sha256:[0-9a-f]{12})[0-9a-f]+")
_REFERRING = ("secrets", "configs", "networks")


def service_differences(timeline: Timeline, name: str, index: int) -> list[StateDifference]:
    """Compare a service with its state at an index. A secret, config or network that was created again as it was is equal."""
    old = timeline.version_at(name, index)
    new = timeline.current(name)
    if old is None:
        return []
    if new is None:
        return [StateDifference("service", name, "removed")]
    found = [StateDifference("service", name, *change) for change in _changes(timeline, old, new)]
    attached = timeline.references(new)
    for object_id, dependency in timeline.references(old).items():
        if dependency and (state := fate_of(timeline, dependency, is_attached=object_id in attached)):
            found.append(StateDifference(dependency.kind[:-1], dependency.name, state))
    return found


def fate_of(timeline: Timeline, dependency: Dependency, *, is_attached: bool = False) -> str:
    """Return `removed` or `replaced` for an object that is gone. Empty if it exists, or an equal one can take its place."""
    if dependency.removed == NEVER:
        return ""
    for other in timeline.dependencies.values():
        if other.removed == NEVER and (other.kind, other.name) == (dependency.kind, dependency.name):
            return "replaced" if is_attached or other.content != dependency.content else ""
    return "removed"


def label_differences(timeline: Timeline, version: TimedSpec, index: int) -> list[StateDifference]:
    """Compare the node labels that the constraints of a service use with their state at an index."""
    matches = map(_NODE_LABEL.match, _words(version.fields.get("constraints")))
    paths = sorted({match[1] for match in matches if match})
    found = []
    for node_id, states in timeline.node_labels.items():
        earlier = [labels for since, labels in states if since <= index]
        for path in paths if earlier else ():
            before = earlier[-1].get(path, "")
            after = states[-1][1].get(path, "")
            if before != after:
                field = f"label {path.partition('.')[2]}"
                hostname = timeline.hostnames[node_id]
                found.append(StateDifference("node", hostname, field, str(before), str(after), node_id))
    return found


def mounts_by_target(version: TimedSpec) -> dict[str, str]:
    """Return the type and source of each mount, such as `volume shop_db`, by its target."""
    fields = version.fields
    mounts = [path[:-5] for path in fields if path.startswith("mounts.") and path.endswith(".type")]
    return {
        mount[7:]: f"{fields[f'{mount}.type']} {fields.get(f'{mount}.source', '')}".strip()
        for mount in mounts
        if not mount.endswith((".volume.driver.options", ".volume.labels"))
    }


def _changes(timeline: Timeline, old: TimedSpec, new: TimedSpec) -> t.Iterator[tuple[str, str, str]]:
    """Yield the name, old value and new value of what differs. Only fields that never hold a password have values."""
    before = _main_fields(timeline, old)
    after = _main_fields(timeline, new)
    differing = [field for field in {**before, **after} if before.get(field) != after.get(field)]
    for field in differing:
        yield field, before.get(field, ""), after.get(field, "")
    rest_before = _other_fields(timeline, old)
    rest_after = _other_fields(timeline, new)
    covered = tuple(f"{field.replace('mount ', 'mounts.', 1)}." for field in differing)
    paths = [path for path in {**rest_before, **rest_after} if rest_before.get(path) != rest_after.get(path)]
    if others := sorted(path for path in paths if not path.startswith(covered)):
        yield "other", "", ", ".join(others)


def _main_fields(timeline: Timeline, version: TimedSpec) -> dict[str, str]:
    fields = version.fields
    main = {
        "image": _DIGEST.sub(r"\1", str(fields.get("image", ""))),
        "replicas": str(fields.get("replicas", "")),
        "constraints": ", ".join(sorted(_words(fields.get("constraints")))),
    }
    main.update({f"mount {target}": source for target, source in mounts_by_target(version).items()})
    names: dict[str, set[str]] = {kind: set() for kind in _REFERRING}
    for path in _other_fields(timeline, version):
        if path.startswith(("secrets.", "configs.")) and path.endswith(".id"):
            names[path[:7]].add(path[8:-3])
    names["networks"] = {
        found.name for found in timeline.references(version).values() if found and found.kind == "networks"
    }
    main.update({kind: ", ".join(sorted(names[kind])) for kind in _REFERRING})
    return main


def _other_fields(timeline: Timeline, version: TimedSpec) -> dict[str, Value]:
    """Return the fields that _main_fields() does not cover. IDs are replaced by names and contents."""
    found: dict[str, Value] = {}
    for path, value in version.fields.items():
        kind, dummy, rest = path.partition(".")
        if kind == "networks":
            network_id, dot, inner = rest.partition(".")
            network = timeline.dependencies.get(network_id)
            found[f"networks.{network.name if network else network_id}{dot}{inner}"] = value
        elif kind in _REFERRING and path.endswith(".id") and value in timeline.dependencies:
            found[path] = Hidden(timeline.dependencies[str(value)].content)
        elif path not in ("image", "replicas", "constraints", "labels.com.docker.stack.image"):
            found[path] = value
    return found


def _words(value: Value | None) -> tuple[str, ...]:
    return value if isinstance(value, tuple) else ()
