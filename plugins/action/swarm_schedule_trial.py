# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the default playbook and directory, runs the module of the same name, and judges its output."""

from __future__ import annotations

import dataclasses
import posixpath
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json, encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError, failure
from ansible_collections.quorate.swarm.plugins.module_utils.results.schedule_trial import ScheduleTrialResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.private_action import PrivateAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.console import print_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.plan_display import printable
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime import ansible_internals
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.removed_names import (
    refuse_removed,
    removed_names,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.unread_variables import (
    project_directories,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.invocation import Invocation
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.preflight import (
    foresee_data_repository,
    foresee_secondary,
    given_settings,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.trial import (
    BACKUP,
    BACKUP_DATA,
    ScheduleTrial,
    findings_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repositories import has_data_repository


class ActionModule(PrivateAction):
    """Runs a schedule's trial. Its raw output stays out of the result and the log, because Ansible's errors quote inventory files."""

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        try:
            trial = decode(ScheduleTrial, self._task.args)
            trial = dataclasses.replace(trial, directory=trial.directory or self._default_directory(trial))
            if trial.command:
                return {**result, **self._run_for_real(trial, task_vars)}
            outcome = self._try(trial, task_vars) if trial.enabled else self._choose_without_trial(trial, task_vars)
        except SwarmError as error:
            self._print_verdict(error.details.pop("lines", ()))
            if options_to_add := error.details.get("arguments"):  # in a result, its quotes would be escaped
                print_line(self._display, f"  To run Ansible as you do now, add: {options_to_add}")
            return {**result, **failure(error)}
        if outcome.get("playbook") == BACKUP_DATA and Settings.of(self, task_vars).is_fixed("schedule_inventory"):
            outcome["secondary"] = foresee_secondary(Settings.of(self, task_vars))
        for line in outcome.get("lines", ()):
            print_line(self._display, f"  {task_vars['inventory_hostname']}: {line}")
        return {**result, "changed": False, "directory": trial.directory, **outcome}

    def _run_for_real(self, trial: ScheduleTrial, task_vars: t.Any) -> Json:
        print_line(self._display, f"  Running {trial.playbook} as {trial.user}. Its result follows when it has ended.")
        with ansible_internals.hide_raw_output(self):
            answer: Json = self._execute_module(module_args=encode(trial), task_vars=task_vars)
        if answer.get("failed"):
            return answer
        self._print_verdict(trial.judge_run(decode(ScheduleTrialResult, answer).loading))
        return {"changed": True}

    def _print_verdict(self, lines: t.Iterable[str]) -> None:
        for line in lines:
            print_line(self._display, f"    {printable(line)}")

    @property
    def _caller(self) -> Invocation | None:
        """Describe how this run was started; None if the schedule is for another host."""
        return Invocation.current() if self._connection.transport.rpartition(".")[2] == "local" else None

    def _default_directory(self, trial: ScheduleTrial) -> str:
        project = self._caller.project_for(trial) if self._caller else ""
        return project or posixpath.dirname(trial.inventory)

    def _choose_without_trial(self, trial: ScheduleTrial, task_vars: t.Any) -> Json:
        playbook = trial.playbook
        if not playbook:
            settings = Settings.of(self, task_vars)
            playbook = BACKUP_DATA if foresee_data_repository(settings, trial.arguments) else BACKUP
        return {"lines": [], "playbook": playbook, "has_data_repository": False}

    def _try(self, requested: ScheduleTrial, task_vars: t.Any) -> Json:
        """Run and judge the trial. Without a playbook, a trial of backup first shows whether the scheduled run has a data repository."""
        trial = dataclasses.replace(requested, playbook=requested.playbook or BACKUP)
        settings = Settings.of(self, task_vars, role=trial.role)
        refuse_removed(removed_names(settings).intersection(settings.extra_vars), f"schedule {trial.playbook}")
        given = given_settings(settings, trial.role)
        caller = self._caller
        preflight = trial.preflight_arguments(given, project_directories() if caller else [])
        with ansible_internals.hide_raw_output(self):
            answer: Json = self._execute_module(
                module_args={**encode(trial), "preflight": preflight}, task_vars=task_vars
            )
        if answer.get("failed"):
            return answer
        tried = decode(ScheduleTrialResult, answer)
        hosts = findings_of(tried)
        has_repository = any(findings.has_data_repository for findings in hosts) or has_data_repository(settings)
        if has_repository and not requested.playbook:
            chosen = self._try(dataclasses.replace(requested, playbook=BACKUP_DATA), task_vars)
            return {**chosen, "omits_remote_copies": any(findings.has_remote_copies for findings in hosts)}
        remedy, user = (caller.remedy_for(trial), caller.user) if caller else ("", "")
        lines = trial.judge(tried, given, remedy, user)
        return {
            "lines": lines,
            "playbook": trial.playbook,
            "has_data_repository": has_repository,
            "has_alerts": any(findings.has_alerts for findings in hosts),
            "has_offsite": not has_repository or any(findings.has_offsite for findings in hosts),
        }
