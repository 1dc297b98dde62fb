# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run in which one call fails, with a record of all calls."""

from __future__ import annotations

import dataclasses
import shutil
from collections.abc import Callable

from interpreter import LOOKS, Run
from simulated.call import path_on
from simulated_swarm import Json, World

from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError

#: These call nothing.
STATEMENTS = ("assert", "debug", "fail", "set_fact", "set_stats")
ON_CONTROLLER = ("swarm_plan", "swarm_escrow", "swarm_recovery_point", "swarm_recovery_point_info", "escrow_write")
#: The options that say what a module does, by their values and by being true.
SELECTORS = ("operation", "phase", "step", "state", "role", "availability", "level", "raft_key")
SWITCHES = ("rejoin", "rotate", "step_down", "after_outage")


@dataclasses.dataclass
class CallRecord:
    """One call of a module or planner, with its retries."""

    module: str
    host: str  #: after delegation
    options: Json
    is_preview: bool = False

    @property
    def kind(self) -> str:
        """The module and what it does, such as "swarm_node worker"."""
        words = ["preview"] if self.is_preview else []
        words.append(self.module)
        words += [self.options[name] for name in SELECTORS if self.options.get(name)]
        words += [name for name in SWITCHES if self.options.get(name) not in (None, False, "never")]
        return " ".join(words)

    @property
    def ways_to_fail(self) -> list[str]:
        """With "lost answer", the call takes effect before the connection breaks."""
        if self.module in ON_CONTROLLER or self.host == "localhost":
            return ["error"]
        if self.is_preview or self.module in LOOKS:
            return ["error", "unreachable"]
        return ["error", "unreachable", "lost answer"]


class FailingRun(Run):
    """Runs a role with a fault. `before_call` gets each call, and the failed one if that came before it."""

    def __init__(
        self,
        world: World,
        role: str,
        options: Json,
        way_to_fail: Callable[[CallRecord], str],
        before_call: Callable[[CallRecord, CallRecord | None], None],
    ) -> None:
        self.calls: list[CallRecord] = []
        self.failed_call: CallRecord | None = None
        self._way_to_fail = way_to_fail
        self._before_call = before_call
        self._way = ""
        super().__init__(world, role, options, on_step=self._count_escrow_write)

    def _begin(self, call: CallRecord) -> str:
        """Record a call, and return the way in which it fails, if any."""
        self._before_call(call, self.failed_call)
        self.calls.append(call)
        way = self._way_to_fail(call)
        if way:
            self.failed_call = call
        return way

    def _count_escrow_write(self, host: str, module: str) -> None:
        if module == "swarm_escrow" and self._begin(CallRecord("escrow_write", self.calls[-1].host, {})):
            raise SwarmError("write the escrow", "the disk is full", "Free space")

    def _until(self, task: Json, name: str, args: Json, variables: Json, host: str) -> Json:
        self._way = ""
        if name in STATEMENTS:
            return super()._until(task, name, args, variables, host)
        target = self.template(task.get("delegate_to", host), variables)
        call = CallRecord(name, target, self.template(args, variables), is_preview=bool(task.get("check_mode")))
        self._way = self._begin(call)
        return super()._until(task, name, args, variables, host)

    def _call(self, task: Json, name: str, args: Json, variables: Json, host: str) -> Json:
        if not self._way:
            return super()._call(task, name, args, variables, host)
        if self._way == "error":
            return {"failed": True, "changed": False, "msg": "Module result deserialization failed"}
        if self._way == "lost answer":
            super()._call(task, name, args, variables, host)
        return {"unreachable": True, "changed": False, "msg": "the connection was closed"}

    def _execute(self, task: Json, name: str, options: Json, variables: Json, host: str, check: bool) -> Json:
        """Add the file operations of copies and schedules, which tests/playbooks leaves to the real modules."""
        target = self.calls[-1].host
        if name == "swarm_archive_copy" and "place" in options:
            place = self.options["swarm_copies"][int(options["place"])]
            directory = path_on(self.world, target, place if isinstance(place, str) else place["directory"])
            directory.mkdir(parents=True, exist_ok=True)
            shutil.copy(path_on(self.world, host, options["archive"]), directory)
            return {"changed": True}
        if name == "stat":
            return {"stat": {"exists": path_on(self.world, target, options["path"]).exists()}}
        if name == "copy":
            path_on(self.world, target, options["dest"]).write_text(options["content"])
            return {"changed": True}
        if name == "command" and options["argv"][0] == "grep":  # there is no other schedule
            return {"rc": 1, "stdout": ""}
        if name == "swarm_schedule_trial":
            return {"lines": [], "playbook": "quorate.swarm.backup", "directory": "/"}
        return super()._execute(task, name, options, variables, host, check)
