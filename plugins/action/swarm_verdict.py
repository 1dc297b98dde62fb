# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints the verdict of a playbook; documented as the module of the same name."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.default_output import DefaultOutput
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.digest import SUMMARY_IS_ACTIVE


class ActionModule(ActionBase):
    """Prints the playbook's verdict, unless the summary callback does. Runs once for all hosts, without a connection."""

    _requires_connection = False

    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        self.validate_argument_spec(argument_spec={})
        if not SUMMARY_IS_ACTIVE.is_set():
            failed = sorted(set(task_vars["ansible_play_hosts_all"]) - set(task_vars["ansible_play_hosts"]))
            DefaultOutput(self._display).print_verdict(check_mode=bool(self._task.check_mode), failed_hosts=failed)
        return result
