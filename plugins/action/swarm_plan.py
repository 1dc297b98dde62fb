# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides on the controller what each host does next; documented as the module of the same name."""

from __future__ import annotations

import importlib
import re
import time
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.action import ActionBase
from ansible.template import Templar

from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError, failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import NO_ANSWER, Json, Plan, Play, confirm
from ansible_collections.quorate.swarm.plugins.plugin_utils.variables import HOST_VARIABLES, SITE, options_of

ARGUMENTS: Json = {
    "operation": {"type": "str", "required": True},
    "phase": {"type": "str", "default": "plan"},
    "seen": {"type": "list", "elements": "str", "default": []},
}
PLANS = "ansible_collections.quorate.swarm.plugins.plugin_utils.plans"


class ActionModule(ActionBase):
    """Runs once for all hosts of a play, and without a connection."""

    _requires_connection = False

    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        dummy, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        operation = args["operation"]
        plans = importlib.import_module(f"{PLANS}.{operation}")
        play = self._play(operation, args["seen"], getattr(plans, "SETTINGS", ()), task_vars)
        decide = confirm if args["phase"] == "confirm" else getattr(plans, args["phase"])
        try:
            plan: Plan = decide(play)
        except SwarmError as error:
            return {**result, **failure(error)}
        lines, failures = list(map(printable, plan.lines)), list(map(printable, plan.failures))
        intent = printable(plan.intent)
        for line in [*lines, *([intent] if intent and play.check else [])]:
            self._display.display(f"  {line}")
        result.update(plan.facts, changed=play.check and bool(intent), lines=lines, steps=plan.steps, failures=failures)
        result["decided_at"] = play.now
        if plan.stats is not None:
            stats = {f"quorate_{operation}": plan.stats}
            result["ansible_stats"] = {"data": stats, "per_host": False, "aggregate": False}
        elif failures:
            return {"failed": True, "msg": "\n".join(failures)}
        if intent and not play.check and not play.options.get("confirmed", True):
            how = f"Set {operation}_confirmed to true to do it."
            return {"failed": True, "msg": f"{plan.so_far} {intent} {how}"}
        return result

    def _play(self, operation: str, seen: list[str], settings: t.Sequence[str], task_vars: t.Any) -> Play:
        hosts = task_vars["ansible_play_hosts_all"]
        if not self._task.run_once or len(task_vars["ansible_play_batch"]) < len(task_vars["ansible_play_hosts"]):
            raise AnsibleActionFail(
                f"Could not plan {operation}: a plan is made for all hosts of a play at once. Remove serial from this play; "
                "a task of your own needs run_once."
            )
        # As they are: what a host has said is data, and never a template.
        variables = {host: task_vars["hostvars"].raw_get(host) for host in hosts}
        said = {}
        for name in seen:
            answers = {host: variables[host].get(name, NO_ANSWER) for host in hosts}
            short = name.removeprefix("__").removeprefix(f"{operation}_").removeprefix(f"{SITE}_")
            said[short] = {host: answer for host, answer in answers.items() if not answer.get("skipped")}
        return Play(
            hosts=hosts,
            groups=task_vars["groups"],
            options=self._options(operation, settings, task_vars),
            said=said,
            variables={host: self._of_inventory(known) for host, known in variables.items()},
            check=bool(self._task.check_mode),
            now=time.time(),
        )

    def _of_inventory(self, known: Json) -> Json:
        """What the inventory says of a host."""
        templar = Templar(loader=self._loader, variables=known)
        return {name: templar.template(known[name]) for name in HOST_VARIABLES if name in known}

    def _options(self, operation: str, settings: t.Sequence[str], task_vars: t.Any) -> Json:
        """The variables of the operation and of the site, with the types that their documentation gives them.

        Some of the site are read for those operations only that need them, because they may be in a vault. Keys are never read.
        """
        options: Json = {}
        for role, entry_points in ((SITE, ("main", *settings)), (operation, ("main",))):
            known = {
                name: option
                for entry in entry_points
                for name, option in options_of(role, entry).items()
                if not option.get("no_log")
            }
            given = {name: self._templar.template(task_vars[name]) for name in known if name in task_vars}
            checked = ArgumentSpecValidator(known).validate(given)
            if checked.error_messages:
                raise AnsibleActionFail(f"Could not plan {operation}: {'; '.join(checked.error_messages)}.")
            prefix = "" if role == SITE else f"{role}_"
            options.update((name.removeprefix(prefix), value) for name, value in checked.validated_parameters.items())
        return options


def printable(text: str) -> str:
    """Replace what a host could use to write over the terminal: line breaks and other control characters."""
    return re.sub(r"[\x00-\x1f\x7f-\x9f]+", " ", text)
