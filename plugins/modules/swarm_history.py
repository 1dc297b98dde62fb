#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_history
short_description: List the changes in a swarm
version_added: 0.1.0
description:
  - Reads the raft log of a manager, or of an archive, and lists the changes to services, secrets, configs, networks, nodes,
    volumes and the swarm itself, with the fields that were changed.
  - The log goes back to the start of its oldest file, which can be hours or months. Archives go back further. Entries from before
    autolock was turned on can no longer be decrypted.
  - Swarm does not record who made a change.
  - Payloads of secrets and configs, registry logins, keys and join tokens are never returned, only the fact that they changed.
  - Environment variables, commands, arguments, health check commands, driver options and labels that look like credentials are
    hidden too, unless O(show_env) or O(show_fields) names them.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.escrow
  - quorate.swarm.escrow.unlock_keys
  - quorate.swarm.attributes
options:
  archive:
    description: Archive to read instead of this manager's state directory.
    type: path
  compared_with:
    description:
      - An older archive, possibly of another swarm. RV(events) then lists what is new, changed or missing compared with it,
        without times.
    type: path
  compared_at:
    description: Compare with the state of O(compared_with) at this point in time, see O(quorate.swarm.swarm_restore#module:at).
    type: str
  since:
    description:
      - Omit events before this time, such as V(2026-01-31 03:03 +01:00), or older than a duration such as V(90m), V(12h) or
        V(7d).
    type: str
  newest:
    description: Return only this many of the most recent events. RV(older) counts the others.
    type: int
  objects:
    description:
      - Objects to list, as C(KIND) or C(KIND/NAME), such as V(secret/db-password). Names may contain the wildcards C(*) and C(?).
      - The kinds are C(cluster), C(config), C(network), C(node), C(secret), C(service) and C(volume). C(stack/NAME) selects all
        objects of a stack.
    type: list
    elements: str
    default: []
  show_env:
    description: Names of environment variables whose values may be shown.
    type: list
    elements: str
    default: []
  show_fields:
    description:
      - Commands, driver options and labels to show although they may hold passwords, by field name, such as V(args) or
        V(labels.traefik.*).
    type: list
    elements: str
    default: []
  last_good:
    description:
      - Services for which RV(last_good) returns the last state in which they ran.
      - With C(NAME:TARGET), only states count in which the mount at that target had another source.
    type: list
    elements: str
    default: []
    version_added: 2.0.0
  undo:
    description:
      - Return as RV(undo) the state before the last deployment. With O(objects) or O(since), return the state before the last
        series of matching changes that are at most five minutes apart.
      - If the changed services did not run in that state, another one is chosen.
    type: bool
    default: false
    version_added: 2.0.0
requirements:
  - cryptography, PyNaCl and crc32c, to read the raft log
seealso:
  - module: quorate.swarm.swarm_backup_info
"""

EXAMPLES = r"""
- name: Find out when the secret was removed
  quorate.swarm.swarm_history:
    objects: [secret/db-password]
  register: history

- name: Print the events
  ansible.builtin.debug:
    msg: "{{ item.time }} {{ item.action }} {{ item.name }}"
  loop: "{{ history.events }}"

- name: See what was changed in a stack before it was backed up
  quorate.swarm.swarm_history:
    archive: /srv/swarm-backups/ARCHIVE.tar.gz
    objects: [stack/shop]
    since: 2026-01-30 00:00 UTC

- name: Compare this swarm with an archive
  quorate.swarm.swarm_history:
    compared_with: /srv/swarm-backups/ARCHIVE.tar.gz
"""

RETURN = r"""
events:
  description: The changes, oldest first.
  returned: success
  type: list
  elements: dict
  contains:
    index: {description: Index of the entry in the raft log., type: int}
    time:
      description:
        - Time of the change, by the leader's clock.
        - A removal has no timestamp. It happened between this time, which is that of the preceding entry, and RV(events[].until).
      type: str
    until: {description: "For a removal, the time of the next entry, if there is one. Otherwise empty.", type: str}
    action: {description: "V(create), V(update) or V(remove).", type: str}
    kind: {description: "Kind of the object, such as V(secrets).", type: str}
    id: {description: ID of the object., type: str}
    name: {description: Name of the object., type: str}
    stack: {description: "The stack that it belongs to, or null.", type: str}
    changes:
      description:
        - For an update, the old and new value of each changed field, such as C(replicas) or C(labels.stage).
        - Null if the previous spec is not in the log. In that case, possibly only the object's status changed.
      type: dict
older:
  description: Number of older events that O(since) or O(newest) omitted.
  returned: success
  type: int
unmatched:
  description: The entries of O(objects) that match nothing in the log.
  returned: success
  type: list
  elements: dict
  contains:
    name: {description: The entry., type: str}
    nearest: {description: Similar names that the log has., type: list, elements: str}
read_since:
  description: Time of the oldest entry that could be read. What happened before is not in RV(events).
  returned: success
  type: str
read_until:
  description: Time of the newest entry.
  returned: success
  type: str
missing:
  description: Number of entries missing from the log, because this manager was offline and caught up from a snapshot.
  returned: success
  type: int
sealed:
  description: Number of older entries that can no longer be decrypted.
  returned: success
  type: int
undo:
  description: The state that O(undo) asks for. Null if the log has none.
  returned: success
  type: dict
  version_added: 2.0.0
  contains:
    time: {description: When this state ended., type: str}
    at: {description: "Its time if that is exact, else its log index. Empty if the log cannot return to it.", type: str}
    objects: {description: "What has to be brought back, such as V(stack/shop).", type: list, elements: str}
    has_run: {description: False for a previous spec whose tasks are not in the log., type: bool}
    differences:
      description: What has changed since.
      type: list
      elements: dict
      contains:
        kind: {description: "Kind of the object, such as V(service).", type: str}
        name: {description: Name of the object., type: str}
        field:
          description:
            - What differs, such as V(image) or V(mount /data). V(removed) and V(replaced) mean the whole object.
            - For V(other), RV(undo.differences[].after) names the fields whose values are not shown.
          type: str
        before: {description: The earlier value. Empty if there was none., type: str}
        after: {description: The present value. Empty if there is none., type: str}
        node_id: {description: "For a node, its ID.", type: str}
last_good:
  description: For each entry of O(last_good) that has such a state, a dictionary like RV(undo).
  returned: success
  type: dict
  version_added: 2.0.0
"""

import fnmatch
import time
import typing as t
from pathlib import Path

from ..module_utils.argspec import DAEMON, DOCKER, ESCROW, UNLOCK_KEYS
from ..module_utils.errors import BadArchive, SwarmError
from ..module_utils.file_names import NODE_KEY
from ..module_utils.module import Host, run
from ..module_utils.operations.backups.check import open_in_work_folder
from ..module_utils.operations.keys.own_keys import with_recovered_key
from ..module_utils.parsing.object_names import ObjectName, nearest_names, parse_object_names, resolve, suggestion
from ..module_utils.parsing.times import parse_time
from ..module_utils.raft.history import ObjectEvent, differences, history
from ..module_utils.raft.specs import Masked, Value
from ..module_utils.raft.timeline.choice import StateFinder
from ..module_utils.raft.timeline.recording import Timeline
from ..module_utils.results.history import FieldValue, HistoryEvent, HistoryResult, UnmatchedName
from ..module_utils.state.node_keys import fitting_key, parse_node_key, parse_unlock_keys, raft_keys
from ..module_utils.wait import wait_for
from ..module_utils.workloads.overrides.registry import OVERRIDES

ARGUMENTS: dict[str, t.Any] = {
    "archive": {"type": "path"},
    "compared_with": {"type": "path"},
    "compared_at": {"type": "str"},
    "since": {"type": "str"},
    "newest": {"type": "int"},
    "objects": {"type": "list", "elements": "str", "default": []},
    "show_env": {"type": "list", "elements": "str", "default": []},
    "show_fields": {"type": "list", "elements": "str", "default": []},
    "last_good": {"type": "list", "elements": "str", "default": []},
    "undo": {"type": "bool", "default": False},
}


def list_changes(host: Host) -> HistoryResult:
    params = host.params
    wanted = parse_object_names(params["objects"])
    since = parse_time(params["since"]) if params["since"] else ""
    if since and params["compared_with"]:
        host.warn("The time limit is ignored: the differences from an archive have no timestamps.")
        since = ""
    keys = parse_unlock_keys(params["unlock_keys"])
    if params["archive"]:
        finder = read_archive(host, params["archive"], keys)
    else:
        own = own_keys(host)
        state_keys = with_recovered_key(host, [*keys, *(own or [])])
        finder = wait_for(
            lambda: read(host, host.state.path, state_keys, is_led=own is not None),
            bool,
            attempted=f"read the log in {host.state.path}",
            timeout=10,
            tolerate=(BadArchive,),  # its engine may be writing the last record
        )
    log = finder.log
    known = log.names()
    if params["compared_with"]:
        baseline = read_archive(host, params["compared_with"], keys, at=params["compared_at"]).log
        log.events = differences(baseline, log)
        known |= baseline.names()
    wanted = [resolve(name, known) for name in wanted]
    selectors = [str(name) for name in wanted]
    matching = [event for event in log.events if not selectors or any(map(event.matches, selectors))]
    listed = [event for event in matching if event.may_be_at_or_after(since)]
    events = [shown(event, params["show_fields"]) for event in listed]
    events = events[-params["newest"] :] if params["newest"] else events
    states = {
        entry: finder.last_good(*entry.split(":", 1)) for entry in params["last_good"] if not params["compared_with"]
    }
    undo = None
    if params["undo"] and not params["compared_with"]:
        undo = finder.before_changes(listed, words=selectors, has_start=bool(since))
    return HistoryResult(
        undo=undo,
        last_good={entry: state for entry, state in states.items() if state},
        events=events,
        older=len(matching) - len(events),
        unmatched=report_unmatched(host, wanted, known),
        read_since=log.since,
        read_until=log.until,
        missing=log.missing,
        sealed=log.sealed,
    )


def report_unmatched(host: Host, wanted: list[ObjectName], known: set[ObjectName]) -> list[UnmatchedName]:
    """Warn of each name that selects no object, and return these names."""
    unmatched = []
    for name in wanted:
        if not any(map(name.selects, known)):
            nearest = nearest_names(name, known)
            host.warn(f"{name} matches nothing in this log. {suggestion(nearest)}".strip())
            unmatched.append(UnmatchedName(str(name), nearest))
    return unmatched


def read_archive(host: Host, path: str, keys: list[bytes], *, at: str | None = None) -> StateFinder:
    """Read the log in an archive."""
    with open_in_work_folder(Path(path), unlock_keys=keys, folder=Path(host.module.tmpdir), at=at) as found:
        return read(host, found.copy, keys)


def own_keys(host: Host) -> list[bytes] | None:
    """Return the unlock key of the swarm, if it is autolocked. None if this manager has no leader to ask."""
    try:
        text = host.engine.unlock_key()
    except SwarmError:
        return None
    if not text:
        return []
    host.hide(text)
    return parse_unlock_keys([text])


def read(host: Host, directory: Path, keys: list[bytes], *, is_led: bool = False) -> StateFinder:
    """Read the log in a state directory."""
    node_key = parse_node_key((directory / NODE_KEY).read_bytes())
    key = fitting_key(node_key, keys, attempted=f"open the log in {directory}")
    timeline = Timeline(OVERRIDES)
    observer = timeline if host.params["undo"] or host.params["last_good"] else None
    log = history(
        directory, raft_keys(node_key, key), is_led=is_led, show_env=host.params["show_env"], observer=observer
    )
    return StateFinder(log, timeline, now=max(timeline.time, int(time.time())))


def shown(event: ObjectEvent, show_fields: t.Sequence[str] = ()) -> HistoryEvent:
    """Convert an event for the result."""
    changes = None
    if event.changes is not None:
        changes = {}
        for path, pair in event.changes.items():
            unmask = any(fnmatch.fnmatchcase(path, pattern) for pattern in show_fields)
            changes[path] = [printed(value, unmask=unmask) for value in pair]
    return HistoryEvent(
        index=event.index,
        time=event.time,
        until=event.until,
        action=event.action,
        kind=event.kind,
        id=event.id,
        name=event.name,
        changes=changes,
        stack=event.stack,
    )


def printed(value: Value | None, *, unmask: bool) -> FieldValue:
    """Convert a value to JSON, with a placeholder if it is hidden."""
    if unmask and isinstance(value, Masked):
        value = value.value
    if isinstance(value, tuple):
        return list(value)
    return value if value is None or isinstance(value, (int, float)) else str(value)


def main() -> None:
    run(
        list_changes,
        {**DOCKER, **DAEMON, **ESCROW, **UNLOCK_KEYS, **ARGUMENTS},
        required_by={"compared_at": "compared_with"},
    )


if __name__ == "__main__":
    main()
