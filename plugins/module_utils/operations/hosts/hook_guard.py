# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the host run a task's command `after` if this module does not. Like the guard of a pause, it is a transient unit."""

from __future__ import annotations

import shlex
from pathlib import Path

from ...data.containers.docker_command import DockerCommand
from ...data.containers.scripts import ENDING_TIME
from ...data.volumes import workspace
from ...data.volumes.owed_hooks import TaskHook, owe
from ...host.daemon import run_in_transient_unit
from ...host.disk import replace_file
from ...module import Host

#: An application that has just started may refuse the command for a while.
_TRIES = 30
#: Seconds for which a guard waits for a task. After that, only the next backup runs the command.
_LONGEST = 86400
#: The data lock is free once the module has ended, however that was. The pause lets an interrupted command `before` end.
#: A request to a stopped engine could start it. Status 124 is that of a timeout, after which the command may still run.
_SCRIPT = """\
trap 'rm -f "$0"' EXIT
exec 9<{lock}
flock 9 && flock -u 9 && sleep {delay}
tries=0
while [ -e {record} ] && [ $tries -lt {tries} ]; do
    if systemctl is-active --quiet {engine} && container=$({find} | head -n 1) && [ -n "$container" ]; then
        flock 9
        [ -e {record} ] || break
        {run} 9<&-
        case $? in 0) rm {record}; break ;; 124) break ;; esac
        flock -u 9
        tries=$((tries + 1))
        sleep 7
    fi
    sleep 3
done
"""


class HookGuard:
    """Records the commands that are owed on this host, and guards each. The caller holds the data lock."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._data_root = host.state.path.parent
        self._has_units = host.daemon.systemd and bool(host.params.get("dead_man_timeout", True))

    def arm(self, hook: TaskHook, *, may_interrupt: bool) -> None:
        """Record the debt, and start its guard. With `may_interrupt`, the command `before` follows. Raises DaemonFailed or OSError."""
        owe(hook, self._data_root)
        if not self._has_units:
            return
        self._stop(hook)
        docker = DockerCommand(self._host.params)
        script = _SCRIPT.format(
            lock=shlex.quote(str(workspace.LOCK)),
            delay=ENDING_TIME if may_interrupt else 0,
            record=shlex.quote(str(hook.record_in(self._data_root))),
            tries=_TRIES,
            engine=shlex.quote(f"{self._host.params['service_name']}.service"),
            find=docker.find_task_command(hook.service, hook.container_pattern),
            run=docker.exec_command('"$container"', hook.after, hook.timeout),
        )
        replace_file(_script_of(hook), script.encode())  # all users can read the command line of a unit
        about = "--description=Runs a service's command after an interrupted backup or a restore of quorate.swarm"
        options = (about, "--collect", f"--property=RuntimeMaxSec={_LONGEST}")
        attempted = f"guard the command after the backup of {hook}"
        run_in_transient_unit(self._host.run, hook.name, f"exec sh {_script_of(hook)}", *options, attempted=attempted)

    def release(self, hook: TaskHook) -> None:
        hook.record_in(self._data_root).unlink(missing_ok=True)
        if self._has_units:
            self._stop(hook)

    def _stop(self, hook: TaskHook) -> None:
        """End a guard. It is not in the middle of the command, because it runs that under the data lock."""
        self._host.run(["systemctl", "stop", f"{hook.name}.service"])
        _script_of(hook).unlink(missing_ok=True)


def _script_of(hook: TaskHook) -> Path:
    return workspace.LOCK.with_name(f"{hook.name}.sh")
