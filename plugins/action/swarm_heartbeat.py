# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the outcome of a role to a monitor; documented as the module of the same name."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.listing import abridged
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.console import print_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.heartbeat import Signal, monitor_for
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.heartbeat_verdict import (
    OPERATIONS,
    failure_reason,
    good_hosts,
    is_served,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.heartbeat_urls import (
    UNREADABLE,
    VARIABLE,
    host_variables,
    urls_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repositories import has_data_repository

ARGUMENTS: Json = {"operation": {"type": "str", "required": True, "choices": list(OPERATIONS)}}
_LINES = {
    Signal.SUCCESS: "Heartbeat sent: success.",
    Signal.FAILURE: "Heartbeat sent: failure.",
    Signal.LOG: "The heartbeat in the inventory was not renewed, because that would hide a missing backup. "
    f"To monitor this job, give it its own {VARIABLE}.",
}


class ActionModule(ActionBase):
    """Sends a role's outcome to its monitors from the controller. It only warns, so that a monitor cannot change a run's outcome."""

    _requires_connection = False

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = {**super().run(tmp, task_vars), "changed": False}
        dummy, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        if self._task.check_mode:
            return result
        operation = args["operation"]
        settings = Settings.of(self, task_vars)
        found = urls_of(settings)
        variables = host_variables(settings)
        reason = failure_reason(operation, variables, task_vars["ansible_play_hosts"])
        succeeded = good_hosts(operation, variables)
        warnings = [] if found.is_complete else [str(UNREADABLE)]
        lines = set()
        for urls, hosts in sorted(found.urls.items()):
            if not reason and not is_served(operation, variables, hosts):
                warnings.append(
                    f"The monitor of {abridged(hosts)} gets no heartbeat: no swarm of these hosts was backed up."
                )
                continue
            signal = Signal.SUCCESS
            message = f"{operation} succeeded"
            if reason and not succeeded.issuperset(hosts):
                signal = Signal.FAILURE
                message = f"{operation} failed: {reason}"
            elif found.are_shared and not _is_main_backup(operation, settings, hosts):
                signal = Signal.LOG
            try:
                if monitor := monitor_for(urls, signal):
                    monitor.send(signal, message)
                if monitor or urls.heartbeat:
                    lines.add(_LINES[signal])
            except SwarmError as error:
                warnings.append(str(error))
        for line in () if warnings else sorted(lines):
            print_line(self._display, f"  {line}")
        return {**result, "warnings": warnings}


def _is_main_backup(operation: str, settings: Settings, hosts: t.Iterable[str]) -> bool:
    """Whether the operation is the main backup of these hosts: backup_data if they have a data repository, else backup."""
    if operation == "backup":
        return not any(has_data_repository(settings.for_host(host)) for host in hosts)
    return operation == "backup_data"
