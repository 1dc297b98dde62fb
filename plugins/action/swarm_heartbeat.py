# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the outcome of a role to monitors and people; documented as the module of the same name."""

from __future__ import annotations

import contextlib
import os
import typing as t

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.listing import abridged
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.console import print_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.excerpt import excerpt
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.heartbeat import Signal, monitor_for
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.heartbeat_verdict import (
    OPERATIONS,
    failures_of,
    good_hosts,
    is_served,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.notification import (
    FailureMarks,
    Notification,
    notify,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.heartbeat_urls import (
    TEST_ALERT,
    UNREADABLE,
    VARIABLE,
    host_variables,
    notified_hosts,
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
    """Sends a role's outcome to its monitors and people from the controller. It only warns, so that they cannot change a run's outcome."""

    _requires_connection = False

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = {**super().run(tmp, task_vars), "changed": False}
        dummy, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        if self._task.check_mode:
            return result
        report = _Report(args["operation"], Settings.of(self, task_vars))
        report.send_heartbeats()
        report.notify()
        for line in sorted(report.lines):
            print_line(self._display, f"  {line}")
        warnings = list(dict.fromkeys(report.warnings))
        if report.is_test and warnings and not report.failures:
            return {**result, "failed": True, "msg": say.join(" ", warnings)}
        return {**result, "warnings": warnings}


class _Report:
    """The outcome of one run of a role.

    Attributes:
        lines: What was sent.
        warnings: What was not.
    """

    def __init__(self, operation: str, settings: Settings) -> None:
        self._operation = operation
        self._settings = settings
        self._variables = host_variables(settings)
        self._succeeded = good_hosts(operation, self._variables)
        self.failures = failures_of(operation, self._variables, settings.variables["ansible_play_hosts"])
        self.is_test = bool(os.environ.get(TEST_ALERT))
        self.lines: set[str] = set()
        self.warnings: list[str] = []

    def _failed_among(self, hosts: t.Iterable[str]) -> list[str]:
        return [host for host in hosts if self.failures and host not in self._succeeded]

    def send_heartbeats(self) -> None:
        operation = self._operation
        found = urls_of(self._settings)
        warnings = [] if found.is_complete else [str(UNREADABLE)]
        lines = set()
        for urls, hosts in sorted(found.urls.items()):
            if not self.failures and not is_served(operation, self._variables, hosts):
                warnings.append(
                    f"The monitor of {abridged(hosts)} gets no heartbeat: no swarm of these hosts was backed up."
                )
                continue
            signal = Signal.SUCCESS
            message = f"{operation} succeeded"
            if self._failed_among(hosts):
                signal = Signal.FAILURE
                message = f"{operation} failed: {' '.join(self.failures)}"
            elif found.are_shared and not _is_main_backup(operation, self._settings, hosts):
                signal = Signal.LOG
            try:
                if monitor := monitor_for(urls, signal):
                    monitor.send(signal, message)
                if monitor or urls.heartbeat:
                    lines.add(_LINES[signal])
            except SwarmError as error:
                warnings.append(str(error))
        self.warnings += warnings
        self.lines.update(() if warnings else lines)

    def notify(self) -> None:
        """Notify of the hosts that have failed, and of those that have succeeded after a failure."""
        subject = self._subject()
        marks = FailureMarks(subject, self._settings.variables.get("ansible_inventory_sources", ()))
        recipients, is_complete = notified_hosts(self._settings)
        if not is_complete:
            self.warnings.append(str(UNREADABLE))
        for urls, hosts in recipients.items():
            failed = self._failed_among(hosts)
            good = [host for host in hosts if host not in failed]
            if failed:
                marks.add(failed)
                self._send(urls, Notification.of_failure(subject, self._managers_among(failed), self.failures))
            if not (good and is_served(self._operation, self._variables, good)):
                continue
            if self.is_test or marks.has_any(good):
                describe = Notification.of_trial if self.is_test else Notification.of_recovery
                if self._send(urls, describe(subject, self._managers_among(good))):
                    marks.remove(good)

    def _subject(self) -> str:
        """Name the operation. A good verification of one repository says nothing about another."""
        with contextlib.suppress(AnsibleError):  # the role has failed with that error
            if self._operation == "verify_backup" and (secondary := self._settings.get("swarm_data_use_copy")):
                return f"verify_backup of the secondary repository {secondary}"
        return self._operation

    def _managers_among(self, hosts: list[str]) -> list[str]:
        managers = self._settings.variables["groups"].get(self._settings.get("swarm_managers_group"), ())
        return [host for host in hosts if host in managers] or hosts

    def _send(self, urls: t.Sequence[str], notification: Notification) -> bool:
        """Return whether any service has accepted the notification."""
        problems = notify(urls, notification)
        self.warnings += problems
        is_sent = len(problems) < len(urls)
        if is_sent:
            self.lines.add(f"Notification sent: {excerpt(notification.title)}.")
        return is_sent


def _is_main_backup(operation: str, settings: Settings, hosts: t.Iterable[str]) -> bool:
    """Whether the operation is the main backup of these hosts: backup_data if they have a data repository, else backup."""
    if operation == "backup":
        return not any(has_data_repository(settings.for_host(host)) for host in hosts)
    return operation == "backup_data"
