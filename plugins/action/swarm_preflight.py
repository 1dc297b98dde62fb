# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the settings of a playbook without running it; documented as the module of the same name."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.commands import PrintedCommands
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.render import RenderContext, render
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.preflight import inspect

ARGUMENTS: Json = {
    "role": {"type": "str", "default": ""},
    "compared": {"type": "list", "elements": "str", "default": []},
    "login": {"type": "dict", "default": {}},
}


class ActionModule(ActionBase):
    """Checks a role's settings without a connection. It prints the findings, because the format of results depends on the callback."""

    _requires_connection = False

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        dummy, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        settings = Settings.of(self, task_vars, role=args["role"])
        findings = inspect(self, settings, args["compared"], args["login"])
        context = RenderContext(args["role"], PrintedCommands(self, task_vars))
        findings.problem = render(findings.problem, context)  # the printed line cannot keep its values
        self._display.display(findings.as_line(), screen_only=True)
        return result
