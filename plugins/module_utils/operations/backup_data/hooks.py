# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the commands of services before and after their data is copied."""

from __future__ import annotations

import contextlib
import re
import typing as t

from ...data.containers.docker_command import DockerCommand
from ...data.volumes.locations import name_of
from ...data.volumes.owed_hooks import TaskHook, owed_hooks
from ...errors import CopyFailed, SwarmError
from ...host.critical import uninterrupted
from ...module import Host
from ..hosts.hook_guard import HookGuard
from .upload import Item

_SERVICE_NAME = "com.docker.swarm.service.name"


class HookFailed(Exception):
    """A command `before` has failed. It is no SwarmError, so that nothing copies the task's data in another way."""

    def __init__(self, hook: TaskHook, error: SwarmError) -> None:
        super().__init__(str(error))
        self.hook = hook
        self.error = error


class Hooks:
    """The hooks of one run of swarm_data_backup.

    Attributes:
        failures: The commands `after` that have failed, and are still owed.
    """

    def __init__(self, host: Host) -> None:
        self._host = host
        self._hooks = [TaskHook(**options) for options in host.params["hooks"]]
        self._failures: dict[str, str] = {}

    @property
    def failures(self) -> list[str]:
        return list(self._failures.values())

    def of(self, items: t.Iterable[Item]) -> list[TaskHook]:
        """Return the hooks of the tasks that write to any of these items."""
        sources = {item.location.data.source for item in items}
        return [hook for hook in self._hooks if not sources.isdisjoint(hook.sources)]

    def run_owed(self) -> None:
        """Run the commands that an earlier run or a restore has left. A service's current command replaces the recorded one.

        If its task has left this host, or has no such command any more, a record gets no further try.
        """
        current = {hook.name: hook for hook in self._hooks if hook.after}
        for recorded, dummy in owed_hooks(self._host.state.path.parent):
            if self._container_of(recorded):
                self._run_after(current.get(recorded.name, recorded))
            if recorded.name not in current:
                HookGuard(self._host).release(recorded)

    @contextlib.contextmanager
    def around(self, items: t.Iterable[Item]) -> t.Iterator[None]:
        """Run the commands of the running tasks that write to these items around the block. Raises HookFailed."""
        with contextlib.ExitStack() as afterwards:
            for hook in self.of(items):
                container = self._container_of(hook)
                if not container:
                    continue
                if hook.after:
                    HookGuard(self._host).arm(hook, may_interrupt=True)
                    afterwards.callback(self._run_after, hook)
                if hook.before:
                    self._run_before(hook, container)
            yield

    def _run_before(self, hook: TaskHook, container: str) -> None:
        attempted = f"run the command before the backup of {hook}"
        remedy = "The task's data was not copied. Correct its setting before, or raise its setting timeout"
        try:
            with self._host.steps.step(attempted):
                docker = DockerCommand(self._host.params, hook.timeout)
                docker.execute(container, hook.before, attempted=attempted, remedy=remedy)
        except CopyFailed as error:
            raise HookFailed(hook, error) from error

    def _run_after(self, hook: TaskHook) -> None:
        """Run the command in the task, or in its successor. After a failure it stays owed, and the guard keeps trying."""
        attempted = f"run the command after the backup of {hook}"
        remedy = "The application may still be in maintenance. Check it and its setting after, and back up again"
        try:
            with uninterrupted(), self._host.steps.step(attempted):
                container = self._container_of(hook)
                if not container:
                    raise CopyFailed(attempted, "the task has stopped", "The host will run it when the task is back")
                docker = DockerCommand(self._host.params, hook.timeout)
                docker.execute(container, hook.after, attempted=attempted, remedy=remedy)
                HookGuard(self._host).release(hook)
            self._failures.pop(hook.name, None)
        except SwarmError as error:
            self._failures[hook.name] = str(error)

    def _container_of(self, hook: TaskHook) -> str:
        """Return the ID of the task's started container; empty if it has none on this host."""
        for container in self._host.engine.containers():
            is_of_service = (container.get("Labels") or {}).get(_SERVICE_NAME) == hook.service
            is_started = container["State"] in ("running", "paused")
            if is_of_service and is_started and re.match(hook.container_pattern, name_of(container)):
                return str(container["Id"])
        return ""
