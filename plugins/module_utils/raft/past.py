# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what a swarm has, or had, in the raft store of a manager, and put removed objects back into a copy of it.

The log has the whole object of each removal, the value of a secret included. So what was removed can be read for as long as the
log goes back, which is longer than an engine could (docs/development/raft_store.md, Log and snapshots).
"""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from ..encoding import Json
from .editor.cut import cut
from .history import STACK, committed_entries
from .lookup import writes_until
from .objects import actions_of, creation, removal, time_of
from .protobuf import Region
from .seal import DecryptionFailed, RaftKeys, require_library
from .snapshot import messages_in, newest_snapshot
from .specs import Hidden, fields_of
from .workloads import api_node

#: What can be created again, in the order in which it has to be.
KINDS = ("networks", "secrets", "configs", "services")


@dataclasses.dataclass(frozen=True)
class PastObject:
    """The last known version of an object.

    Attributes:
        kind: One of KINDS.
        id: Its ID.
        name: Its name.
        stack: The stack that it belonged to; empty for none.
        changed: Index of the entry that created or changed it last; 0 when that is not in the log.
        removed: Index of the entry that removed it; 0 while it is there.
        time: The time of the last change or the removal. A removal was at that time or later.
        message: The whole object, where it was asked for. A secret's has its value.
    """

    kind: str
    id: str
    name: str
    stack: str
    changed: int
    removed: int
    time: str
    message: bytes = dataclasses.field(default=b"", repr=False)

    @property
    def spec(self) -> Region:
        return Region.of(self.message).part(3)

    @property
    def payload(self) -> bytes:
        """The value of a secret or config."""
        return self.spec.part(2).octets()

    @property
    def registry_login(self) -> str:
        """The registry credentials of a service, as the header X-Registry-Auth; empty if it has none."""
        found = fields_of(self.kind, self.spec).get("registry_login")
        return found.value.decode("ascii") if isinstance(found, Hidden) else ""

    @property
    def has_address_ranges(self) -> bool:
        """Whether the subnets of a network were set by the user, and not allocated by Swarm."""
        return any(field.startswith("subnets.") for field in fields_of(self.kind, self.spec))


def past_objects(state_dir: Path, keys: RaftKeys, with_message: t.Callable[[str, str], bool]) -> dict[str, PastObject]:
    """Return the last version of every object of KINDS in a raft store, including removed objects, by ID.

    Args:
        state_dir: The state directory of a manager.
        keys: The keys of its raft store.
        with_message: Given a kind and an ID, returns whether to keep the whole object in memory.
    """
    require_library()
    found: dict[str, PastObject] = {}
    dated = Region.of(b"")  # the last object in the log that has a time: a removal has none

    def take(kind: str, written: Region, *, changed: int = 0, removed: int = 0) -> None:
        own = written.part(1).text()
        time = max(time_of(written), time_of(dated)) if removed else time_of(written)
        found[own] = _past_object(kind, written, changed, removed, time, with_message(kind, own))

    snapshot = newest_snapshot(state_dir)
    for kind, written in messages_in(snapshot, keys):
        if kind in KINDS:
            take(kind, written)
    in_snapshot = set(found)
    for index, sealed in committed_entries(state_dir):
        try:
            request = keys.open(sealed)
        except DecryptionFailed:  # it is from before autolock was switched
            continue
        for action, kind, written in actions_of(request):
            is_removal = action == "remove"
            dated = dated if is_removal else written
            if kind not in KINDS:
                continue
            own = written.part(1).text()
            if index <= snapshot.index and own in in_snapshot:
                found[own] = dataclasses.replace(found[own], changed=index)
                continue
            before = found[own].changed if own in found else 0
            take(kind, written, changed=before if is_removal else index, removed=index if is_removal else 0)
    return found


def _past_object(kind: str, written: Region, changed: int, removed: int, time: str, is_whole: bool) -> PastObject:
    annotations = written.part(3).part(1)
    labels = {label.part(1).text(): label.part(2).text() for label in annotations.parts(2)}
    whole = written.octets() if is_whole else b""
    name = annotations.part(1).text()
    return PastObject(kind, written.part(1).text(), name, labels.get(STACK, ""), changed, removed, time, whole)


@dataclasses.dataclass
class PastState:
    """A swarm after one entry of its log.

    Attributes:
        objects: By ID, with those that were removed before.
        nodes: By ID, in the form of the Engine API.
        unknown: The IDs of the services of which the store has only a later version.
    """

    objects: dict[str, PastObject] = dataclasses.field(default_factory=dict)
    nodes: dict[str, Json] = dataclasses.field(default_factory=dict)
    unknown: set[str] = dataclasses.field(default_factory=set)


def state_at(state_dir: Path, keys: RaftKeys, last: int, with_message: t.Callable[[str, str], bool]) -> PastState:
    """Read the objects and nodes as they were after the entry `last`; see past_objects(). Raises Refused if the log lacks it."""
    state = PastState()
    nodes = {}
    for index, action, kind, written in writes_until(state_dir, keys, last):
        own = written.part(1).text()
        if kind == "nodes" and action != "unknown":
            nodes[own] = b"" if action == "remove" else written.octets()
        elif kind in KINDS:
            removed = index if action == "remove" else 0
            state.objects[own] = _past_object(kind, written, index, removed, time_of(written), with_message(kind, own))
            if (kind, action) == ("services", "unknown"):  # an update changes only the labels of the other kinds
                state.unknown.add(own)
    state.nodes = {own: api_node(Region.of(whole)) for own, whole in nodes.items() if whole}
    return state


def put_back(
    state_dir: Path, keys: RaftKeys, objects: t.Iterable[PastObject], replaced: t.Iterable[PastObject] = ()
) -> None:
    """Recreate objects in a copy of a state directory, in place of those `replaced`, by appending entries to its log."""
    added = [keys.seal(removal(found.kind, found.id)) for found in replaced]
    added += [keys.seal(creation(found.kind, found.message)) for found in objects]
    cut(state_dir, None, added=added)
