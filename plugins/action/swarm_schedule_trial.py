# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module of the same name, and judges the output of its commands."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError, failure
from ansible_collections.quorate.swarm.plugins.module_utils.results.schedule_trial import ScheduleTrialResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.output.plan_display import printable
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime import ansible_internals
from ansible_collections.quorate.swarm.plugins.plugin_utils.scheduling.invocation import Invocation
from ansible_collections.quorate.swarm.plugins.plugin_utils.scheduling.preflight import (
    given_settings,
    has_data_repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.scheduling.trial import ScheduleTrial, found_data_repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.removed_names import refuse_removed, removed_names
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.unread_variables import project_directories


class ActionModule(ActionBase):
    """Keeps the commands' output out of the result and the log, because Ansible's errors quote inventory files."""

    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        is_local = self._connection.transport.rpartition(".")[2] == "local"
        try:
            trial = decode(ScheduleTrial, self._task.args)
            settings = Settings.of(self, task_vars, role=trial.role)
            refuse_removed(removed_names(settings).intersection(settings.extra_vars), f"schedule {trial.playbook}")
            given = given_settings(settings, trial.role)
            directories = project_directories() if is_local else []
            options = {**self._task.args, "preflight": trial.preflight_arguments(given, directories)}
            with ansible_internals.hide_raw_output(self):
                answer = self._execute_module(module_args=options, task_vars=task_vars)
            if answer.get("failed"):
                return {**result, **answer}
            own = Invocation.current()
            remedy, caller = (own.remedy_for(trial), own.user) if is_local else ("", "")
            tried = decode(ScheduleTrialResult, answer)
            lines = trial.judge(tried, given, remedy, caller)
            result["has_data_repository"] = found_data_repository(tried) or has_data_repository(settings)
        except SwarmError as error:
            if options_to_add := error.details.get("arguments"):  # in a result, its quotes would be escaped
                self._display.display(printable(f"  To run Ansible as you do now, add: {options_to_add}"))
            return {**result, **failure(error)}
        for line in lines:
            self._display.display(printable(f"  {task_vars['inventory_hostname']}: {line}"))
        return {**result, "changed": False, "lines": lines}
