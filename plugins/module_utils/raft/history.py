# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the change history of a swarm from the raft store of a manager.

The log has the whole new object of each change, for as long as its segments are kept: longer than the newest snapshot, and
an engine needs no more than that. Who made a change is not recorded.
"""

from __future__ import annotations

import collections
import dataclasses
import itertools
import typing as t
from pathlib import Path

from ..parsing.object_names import ObjectName, names_of
from .objects import actions_of, time_of
from .protobuf import Region
from .seal import DecryptionFailed, RaftKeys, require_library
from .snapshot import RaftSnapshot, messages_in, newest_snapshot, oldest_snapshot
from .specs import Value, changed_fields, object_fields
from .store import CHANGES, Log, RaftEntry

#: What an operator changes. The swarm itself makes and ends tasks, and notes in other objects how they are.
KINDS = ("clusters", "configs", "networks", "nodes", "secrets", "services", "volumes")
#: The label that names the stack of an object.
STACK = "com.docker.stack.namespace"


@dataclasses.dataclass(frozen=True)
class ObjectEvent:
    """An object was created, changed or removed.

    Attributes:
        index: Index of the log entry.
        time: The time by the leader's clock. Removals are not dated, and get the time of the previous entry.
        until: For a removal, the time of the next entry as an upper bound; empty if there is none.
        action: `create`, `update` or `remove`.
        kind: One of KINDS.
        id: ID of the object.
        name: Its name.
        labels: Its labels.
        changes: For each changed field its value before and after; None where the value before is not in the log, so that
            nobody can tell whether anything was changed but its state.
    """

    index: int
    time: str
    until: str
    action: str
    kind: str
    id: str
    name: str
    labels: t.Mapping[str, str]
    changes: t.Mapping[str, tuple[Value | None, Value | None]] | None = None

    @property
    def stack(self) -> str | None:
        """The stack that the object belongs to."""
        return self.labels.get(STACK)

    def may_be_at_or_after(self, time: str) -> bool:
        """Whether the event may have happened at or after the given time."""
        return max(self.time, self.until) >= time or (self.action == "remove" and not self.until)

    def matches(self, word: str) -> bool:
        """Whether a selector such as `secret/db` names the object of this event."""
        return selector_matches(word, self.kind, self.name, self.stack)


def selector_matches(word: str, kind: str, name: str, stack: str | None) -> bool:
    """Whether a normalized selector such as `secret/db` (see ObjectName) names an object."""
    wanted, dummy, pattern = word.partition("/")
    return any(map(ObjectName(wanted, pattern).selects, names_of(kind, name, stack)))


@dataclasses.dataclass
class RaftHistory:
    """The change history that a raft log contains.

    Attributes:
        events: In their order.
        first: Index of the first entry that could be read; 0 when there is none.
        last: Index of the last entry.
        since: When the first of them was written; empty when nothing tells it.
        until: When the last of them was written, likewise.
        sealed: How many entries can no longer be decrypted, because the key of the store has changed since.
        missing: How many entries this manager never got, because it caught up from a snapshot.
        objects: The fields of each object that is there in the end, by kind and ID.
    """

    events: list[ObjectEvent] = dataclasses.field(default_factory=list)
    first: int = 0
    last: int = 0
    since: str = ""
    until: str = ""
    sealed: int = 0
    missing: int = 0
    objects: dict[tuple[str, str], dict[str, Value]] = dataclasses.field(default_factory=dict)

    def names(self) -> set[ObjectName]:
        """Return the names of all objects and stacks that exist, or that have an event."""
        names = {name for event in self.events for name in names_of(event.kind, event.name, event.stack)}
        for (kind, object_id), fields in self.objects.items():
            names.update(names_of(kind, str(fields.get("name", object_id)), str(fields.get(f"labels.{STACK}", ""))))
        return names


class LogObserver(t.Protocol):
    """Sees every change that history() reads, also those of tasks."""

    def record(self, index: int, action: str, kind: str, message: Region) -> None:
        """Take note of a change. The action `found` stands for an object of a snapshot."""

    def forget(self) -> None:
        """Drop everything, because the log has a gap."""


def history(
    state_dir: Path,
    keys: RaftKeys,
    *,
    is_led: bool = False,
    show_env: t.Container[str] = (),
    observer: LogObserver | None = None,
) -> RaftHistory:
    """Build the change history of a swarm's objects from the whole raft log of a manager.

    Args:
        state_dir: Its state directory.
        keys: The keys of its raft store.
        is_led: Whether it runs and has a leader. Then all entries count: an entry's commit is only recorded with the
            next entry (docs/development/raft_store.md, Commit index).
        show_env: Names of variables in the environment of services whose values may be shown.
        observer: Gets the changes in the same pass.

    Raises:
        BadArchive: The log is damaged, or a part is missing.
        MissingLibrary: PyNaCl or crc32c is not installed.
    """
    require_library()
    result = RaftHistory()
    known: dict[tuple[str, str], dict[str, Value]] = {}
    names: dict[str, str] = {}
    snapshot = oldest_snapshot(state_dir)
    stored = _opened(snapshot, keys)
    dated = Region.of(b"")  # the last object that has a time
    undated: list[int] = []  # places of removals that no dated entry has followed yet
    index = 0
    for entry in committed_log(state_dir, is_led):
        if index and entry.index > index + 1:
            result.missing += entry.index - index - 1
            known = {}
            snapshot = newest_snapshot(state_dir)
            stored = _opened(snapshot, keys)
            if observer:
                observer.forget()
        index = entry.index
        if entry.type != CHANGES or not len(entry.sealed):
            continue
        try:
            request = keys.open(entry.sealed)
        except DecryptionFailed:
            result.sealed += 1
            continue
        if snapshot.index and index > snapshot.index:
            known = {**_objects_of(snapshot.index, stored, show_env, observer), **known}
            snapshot = RaftSnapshot()
        result.first = result.first or index
        result.last = index
        for action, kind, message in actions_of(request):
            if observer:
                observer.record(index, action, kind, message)
            if action != "remove":
                dated = message  # parsed only where its time is needed: most entries are of tasks
                result.since = result.since or time_of(dated)
                while undated:
                    place = undated.pop()
                    result.events[place] = dataclasses.replace(result.events[place], until=time_of(dated))
            if kind not in KINDS:
                continue
            identity = (kind, message.part(1).text())
            fields = object_fields(kind, message, show_env)
            before = known.pop(identity, None)
            if action != "remove":
                known[identity] = fields
            changes = _changes(before, fields) if action == "update" else {}
            # A node has a name as soon as it has joined, which is no change of its spec.
            name = message.part(4).part(1).text() if kind == "nodes" else str(fields.get("name", ""))
            names[identity[1]] = name or names.get(identity[1], "")
            if changes or changes is None or action != "update":
                labels = {path[7:]: str(value) for path, value in fields.items() if path.startswith("labels.")}
                if action == "remove":
                    undated.append(len(result.events))
                time = time_of(dated) or time_of(message)  # the log may begin with a removal
                result.events.append(ObjectEvent(index, time, "", action, *identity, name, labels, changes))
    result.objects = {**(_objects_of(snapshot.index, stored, show_env, observer) if snapshot.index else {}), **known}
    result.until = time_of(dated)
    result.events = [dataclasses.replace(event, name=names[event.id]) for event in result.events]
    return result


def differences(then: RaftHistory, now: RaftHistory) -> list[ObjectEvent]:
    """Return the differences between the final objects of two logs, as undated events sorted by kind and name."""

    def by_name(result: RaftHistory) -> dict[tuple[str, str], tuple[str, dict[str, Value]]]:
        return {(kind, str(fields.get("name", own))): (own, fields) for (kind, own), fields in result.objects.items()}

    before = by_name(then)
    after = by_name(now)
    events = []
    for kind, name in sorted({*before, *after}):
        old_id, old_fields = before.get((kind, name), ("", {}))
        new_id, new_fields = after.get((kind, name), ("", {}))
        action = "create" if not old_id else "update" if new_id else "remove"
        changes = _changes(old_fields, new_fields) if action == "update" else {}
        if changes or action != "update":
            labels = {
                path[7:]: str(value) for path, value in (new_fields or old_fields).items() if path.startswith("labels.")
            }
            events.append(ObjectEvent(0, "", "", action, kind, new_id or old_id, name, labels, changes))
    return events


def _opened(snapshot: RaftSnapshot, keys: RaftKeys) -> t.Iterator[tuple[str, Region]]:
    """Open a snapshot now, and return its messages. A running engine deletes the file when it has written the next one."""
    messages = messages_in(snapshot, keys)
    return itertools.chain(list(itertools.islice(messages, 1)), messages)


def _objects_of(
    index: int, stored: t.Iterable[tuple[str, Region]], show_env: t.Container[str], observer: LogObserver | None
) -> dict[tuple[str, str], dict[str, Value]]:
    """Return the specs in a snapshot, by kind and ID, and show its objects to the observer."""
    objects = {}
    for kind, message in stored:
        if observer:
            observer.record(index, "found", kind, message)
        if kind in KINDS:
            objects[kind, message.part(1).text()] = object_fields(kind, message, show_env)
    return objects


def _changes(
    before: dict[str, Value] | None, after: dict[str, Value]
) -> dict[str, tuple[Value | None, Value | None]] | None:
    return None if before is None else changed_fields(before, after)


def committed_entries(state_dir: Path, is_led: bool = False) -> t.Iterator[tuple[int, Region]]:
    """Yield the index and sealed content of each entry that changes objects, as far as it is known to be committed; see history()."""
    for entry in committed_log(state_dir, is_led):
        if entry.type == CHANGES and len(entry.sealed):
            yield entry.index, entry.sealed


def committed_log(state_dir: Path, is_led: bool = False) -> t.Iterator[RaftEntry]:
    """Yield all entries that are known to be committed, of any type."""
    waiting: collections.deque[RaftEntry] = collections.deque()
    log = Log(state_dir, whole=True)

    def committed(is_all: bool = False) -> t.Iterator[RaftEntry]:
        while waiting and (is_all or waiting[0].index <= log.commit_index):
            yield waiting.popleft()

    for entry in log.entries():
        yield from committed()
        while waiting and waiting[-1].index >= entry.index:
            waiting.pop()  # a new leader has replaced it
        waiting.append(entry)
    yield from committed(is_led)
