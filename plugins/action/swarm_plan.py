# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides on the controller what each host does next; documented as the module of the same name."""

from __future__ import annotations

import dataclasses
import importlib
import time
import typing as t

from ansible.errors import AnsibleActionFail, AnsibleLookupError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.action import ActionBase
from ansible.template import Templar

from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError, failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications import phases as applications
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.check import Expected
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat import delegation
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.settings import CompatSettings
from ansible_collections.quorate.swarm.plugins.plugin_utils.output.plan_display import present
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import NO_ANSWER, Json, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime import ansible_internals
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.specs import HOST_VARIABLES, SITE, options_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.spelling import (
    check_extra_vars,
    warn_of_misspellings,
)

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
        settings = CompatSettings.of(self, task_vars)
        try:
            check_extra_vars(settings)
        except AnsibleLookupError as error:
            return {**result, "failed": True, "msg": str(error)}
        settings.warn_of_old_names()
        try:
            of_phase = getattr(plans, "SETTINGS_OF_PHASE", {}).get(args["phase"], ())
            options = _options(operation, (*getattr(plans, "SETTINGS", ()), *of_phase), settings)
            play = self._play(args, options, settings)
            plan: Plan = _decide(plans, args["phase"], play)
        except SwarmError as error:
            return {**result, **failure(error)}
        shown = present(operation, plan, play, no_log=bool(self._task.no_log))
        for line in shown.lines:
            self._display.display(line)
        return {**result, **shown.result}

    def _play(self, args: Json, options: Json, settings: Settings) -> Play:
        operation, task_vars = args["operation"], settings.variables
        hosts = described = task_vars["ansible_play_hosts_all"]
        delegates = delegation.requested(operation, task_vars)
        if args["phase"].startswith("host_"):  # each host decides for itself
            hosts = described = [task_vars["inventory_hostname"]]
        elif args["phase"].startswith(
            "delegated_"
        ):  # one host acts for its swarm, and reaches the others by delegation
            hosts = [task_vars["inventory_hostname"]]
            described = [*hosts, *task_vars["groups"].get(options["swarm_managers_group"], ())]
        elif delegates:
            hosts = described = task_vars["ansible_play_batch"]
        elif not self._task.run_once or len(task_vars["ansible_play_batch"]) < len(task_vars["ansible_play_hosts"]):
            raise AnsibleActionFail(
                f"Could not plan {operation}: a plan is made for all hosts of a play at once. Remove serial from this play; "
                "a task of your own needs run_once."
            )
        # As they are: what a host has said is data, and never a template.
        variables = {host: ansible_internals.raw_host_variables(task_vars, host) for host in (*described, *delegates)}
        warn_of_misspellings(settings, set(task_vars).union(*variables.values()))
        said = {}
        for name in args["seen"]:
            answers = {host: variables[host].get(name, NO_ANSWER) for host in hosts}
            short = name.removeprefix("__").removeprefix(f"{operation}_").removeprefix(f"{SITE}_")
            answers.update(delegation.answers(short, (variables[host] for host in hosts), delegates))
            said[short] = {host: answer for host, answer in answers.items() if not answer.get("skipped")}
        return delegation.DelegatedPlay(
            hosts=[*hosts, *delegates],
            delegates=delegates,
            groups=task_vars["groups"],
            options=options,
            said=said,
            variables={host: self._of_inventory(known, settings) for host, known in variables.items()},
            check=bool(self._task.check_mode),
            now=time.time(),
        )

    def _of_inventory(self, known: Json, settings: Settings) -> Json:
        """What the inventory says of a host."""
        templar = Templar(loader=self._loader, variables=known)
        of_host = dataclasses.replace(settings, variables=known, template=templar.template)
        return {name: of_host.get(name) for name in HOST_VARIABLES if of_host.is_given(name)}


def _decide(plans: t.Any, phase: str, play: Play) -> Plan:
    """Run a phase of an operation's planner, or of the check of the applications that all operations share."""
    if not phase.startswith("applications"):
        return t.cast(Plan, getattr(plans, phase)(play))
    expected = plans.expected_applications(play) if hasattr(plans, "expected_applications") else Expected()
    return applications.decide(phase, play, expected)


def _options(operation: str, site_entry_points: t.Sequence[str], settings: Settings) -> Json:
    """The variables of the operation and of the site, with the types that their documentation gives them.

    Some of the site are read for those operations only that need them, because they may be in a vault. Keys are never read.
    """
    options: Json = {}
    for role, entry_points in ((SITE, ("main", *site_entry_points)), (operation, ("main",))):
        known = {name: option for name, option in options_of(role, *entry_points).items() if not option.get("no_log")}
        given = {name: value for name in known if (value := settings.get(name)) is not None}
        checked = ArgumentSpecValidator(known).validate(given)
        if checked.error_messages:
            raise AnsibleActionFail(f"Could not plan {operation}: {'; '.join(checked.error_messages)}.")
        prefix = "" if role == SITE else f"{role}_"
        options.update((name.removeprefix(prefix), value) for name, value in checked.validated_parameters.items())
    return options
