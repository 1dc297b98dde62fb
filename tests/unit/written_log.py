# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A raft log written as Swarm would write it, for tests of its readers. Field numbers are from moby/swarmkit api/*.proto."""

from __future__ import annotations

import types
from pathlib import Path
from typing import Any
from unittest import mock

from ansible_collections.quorate.swarm.plugins.module_utils.raft import history
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region, message
from ansible_collections.quorate.swarm.plugins.module_utils.raft.snapshot import RaftSnapshot
from ansible_collections.quorate.swarm.plugins.module_utils.raft.timeline.choice import StateFinder
from ansible_collections.quorate.swarm.plugins.module_utils.raft.timeline.recording import Timeline

#: 2026-01-01T00:00:00Z
START = 1767225600
TEMPORARY = "quorate.swarm.hold"
_KINDS = {"nodes": 2, "services": 3, "tasks": 4, "networks": 5, "secrets": 7}
_ACTIONS = {"create": 1, "update": 2, "remove": 3}
_STATES = {"pending": 64, "running": 512, "complete": 576, "shutdown": 640, "failed": 704, "rejected": 768}


def _annotations(name: str, labels: dict[str, str]) -> bytes:
    if "_" in name and not name.startswith("pw"):
        labels = {**labels, history.STACK: name.partition("_")[0]}
    pairs = [(2, message((1, key.encode()), (2, value.encode()))) for key, value in labels.items()]
    return message((1, name.encode()), *pairs)


class WrittenLog:
    """A service whose name has an underscore belongs to the stack before it."""

    def __init__(self) -> None:
        self.time = START
        self.entries: list[bytes] = []
        self.first = 1
        self.stored: dict[str, bytes] = {}
        self.ids: dict[str, str] = {}
        self.services: dict[str, dict[str, Any]] = {}
        self.tasks: dict[tuple[str, int], dict[str, Any]] = {}
        self.label(tier="db")

    def wait(self, seconds: int) -> None:
        self.time += seconds

    def forget(self) -> None:
        """Drop the entries so far, as when a segment of the log is deleted."""
        self.first = len(self.entries) + 1

    def _write(self, kind: str, object_id: str, *fields: tuple[int, Any], created: int = 0) -> None:
        action = "update" if object_id in self.stored else "create"
        meta = message((2, message((1, created or self.time))), (3, message((1, self.time))))
        self.stored[object_id] = message((1, object_id.encode()), (2, meta), *fields)
        self._append(action, kind, self.stored[object_id])

    def _append(self, action: str, kind: str, written: bytes) -> None:
        self.entries.append(message((2, message((1, _ACTIONS[action]), (_KINDS[kind], written)))))

    def _id(self, name: str) -> str:
        return self.ids.setdefault(name, f"id{len(self.entries)}")

    def label(self, **labels: str) -> None:
        self._write("nodes", "node1", (3, message((1, _annotations("", labels)))), (4, message((1, b"m1"))))

    def create(self, kind: str, name: str, value: bytes = b"") -> None:
        self._write(kind, self._id(name), (3, message((1, _annotations(name, {})), (2, value))))

    def remove(self, kind: str, name: str) -> None:
        self._append("remove", kind, self.stored.pop(self.ids.pop(name)))
        for owner, slot in [key for key in self.tasks if key[0] == name]:
            self.end(owner, "shutdown", slot)
        self.services.pop(name, None)

    def spec(self, name: str, **options: Any) -> bytes:
        container = [(1, options.get("image", "app:1").encode())]
        container += [(5, entry.encode()) for entry in options.get("env", ())]
        if "volume" in options:
            container.append((8, message((1, 1), (2, options["volume"].encode()), (3, b"/data"))))
        if "secret" in options:
            secret = options["secret"]
            container.append((12, message((1, self.ids[secret].encode()), (2, secret.encode()))))
        task = [(1, message(*container)), (9, options.get("force", 0))]
        if "constraint" in options:
            task.append((5, message((1, options["constraint"].encode()))))
        if "network" in options:
            task.append((7, message((1, self.ids[options["network"]].encode()))))
        mode = (10, b"") if options.get("job") else (3, message((1, options.get("replicas", 1))))
        return message((1, _annotations(name, options.get("labels", {}))), (2, message(*task)), mode)

    def deploy(self, name: str, outcome: str = "running", *, spec: bytes = b"", **options: Any) -> None:
        """Write a spec. The task of slot 1 is replaced by one in the state `outcome`; with `kept`, it stays."""
        known = self.services.get(name)
        previous = [(6, known["spec"]), (11, message((1, known["version"])))] if known else []
        self.services[name] = {
            "spec": spec or self.spec(name, **options),
            "version": len(self.entries),
            "previous": previous,
        }
        self._write_service(name)
        if outcome != "kept":
            self.start(name, outcome)

    def pause(self, name: str) -> None:
        self._write_service(name, (5, message((1, 2), (2, message((1, self.time))))))

    def _write_service(self, name: str, *status: tuple[int, bytes]) -> None:
        service = self.services[name]
        version = (10, message((1, service["version"])))
        self._write("services", self._id(name), (3, service["spec"]), version, *service["previous"], *status)

    def start(self, name: str, state: str = "running", slot: int = 1, *, stop_first: bool = True) -> None:
        if stop_first and (name, slot) in self.tasks:
            self.end(name, "shutdown", slot)
        version = self.services[name]["version"]
        task = {"id": f"task{len(self.entries)}", "service": self.ids[name], "version": version, "created": self.time}
        self.tasks[name, slot] = task
        self._write_task(task, slot, "pending")
        if state in ("failed", "rejected"):
            self.end(name, state, slot)
        elif state == "running":
            self._write_task(task, slot, state)

    def end(self, name: str, state: str = "failed", slot: int = 1) -> None:
        task = self.tasks.pop((name, slot))
        if state == "shutdown":  # the task is told first
            self._write_task(task, slot, task["state"], "shutdown")
        self._write_task(task, slot, state, "shutdown")

    def _write_task(self, task: dict[str, Any], slot: int, state: str, desired: str = "running") -> None:
        if state != task.get("state"):
            task.update(state=state, since=self.time)
        status = message((2, _STATES[state]), (8, message((1, task["since"]))))
        fields = [(4, task["service"].encode()), (5, slot), (9, status), (10, _STATES[desired])]
        self._write("tasks", task["id"], *fields, (14, message((1, task["version"]))), created=task["created"])

    def read(self) -> StateFinder:
        entries = [
            types.SimpleNamespace(index=index, type=history.CHANGES, sealed=Region.of(entry))
            for index, entry in enumerate(self.entries, 1)
        ]
        timeline = Timeline([TEMPORARY])
        with mock.patch.multiple(
            history,
            committed_log=lambda *args: entries[self.first - 1 :],
            oldest_snapshot=lambda path: RaftSnapshot(),
        ):
            log = history.history(Path(), types.SimpleNamespace(open=lambda sealed: sealed), observer=timeline)
        return StateFinder(log, timeline, now=self.time)
