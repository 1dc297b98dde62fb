# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stream data through the docker command: the users' scripts in containers, and images."""

from __future__ import annotations

import contextlib
import csv
import io
import os
import shlex
import typing as t
from pathlib import Path

from ..errors import CopyFailed
from .freezer import Freezer
from .programs import output_of, running

#: The script travels in this variable, so that it is in the arguments of no process.
_VARIABLE = "QUORATE_SWARM_SCRIPT"
_SHELL = ["-c", f'set -e; if (set -o pipefail) 2>/dev/null; then set -o pipefail; fi; eval "${_VARIABLE}"']
#: The mount targets that a script stands for, one on each line.
_TARGETS = "QUORATE_SWARM_TARGETS"
#: There is one at a time on a host (workspace.exclusive()).
_ONE_OFF = "quorate-swarm-one-off"


class DockerCommand:
    """The docker command for the engine of a module's options. Each run may take C(transfer_timeout) seconds."""

    def __init__(self, params: t.Mapping[str, t.Any]) -> None:
        self._docker = ["docker", "--host", params["docker_host"]]
        self._timeout = params["transfer_timeout"]

    def unpause_command(self, container_id: str, freezer: Freezer | None) -> str:
        """A shell command for the dead man's switch.

        A thaw frees an engine that is deadlocked. It then still takes the container for paused, and unpauses only one
        that is frozen.
        """
        unpause = shlex.join([*self._docker, "unpause", container_id])
        if freezer is None:
            return unpause
        inspect = shlex.join([*self._docker, "inspect", "--format={{.State.Paused}}", container_id])
        thaw, freeze = freezer.thaw_command, freezer.freeze_command
        again = f'{thaw}; [ "$(timeout 60 {inspect})" = true ] || break; {freeze}'
        return f"for attempt in $(seq 10); do timeout 5 {unpause} && break; {again}; done; {thaw}"

    def execute(
        self, container_id: str, script: str, *, targets: t.Iterable[str], attempted: str
    ) -> t.ContextManager[t.IO[bytes]]:
        """Run a script in a running container, and yield its output."""
        argv = [*self._docker, "exec", "--env", _VARIABLE, *_variables({}, targets), container_id, "sh", *_SHELL]
        remedy = "Correct the dump command, or check the service"
        return running(argv, attempted=attempted, remedy=remedy, timeout=self._timeout, environment={_VARIABLE: script})

    @contextlib.contextmanager
    def one_off(
        self,
        script: str,
        *,
        image: str,
        user: str,
        mounts: t.Mapping[str, Path],
        environment: t.Mapping[str, t.Any],
        attempted: str,
        remedy: str,
    ) -> t.Iterator[t.IO[bytes]]:
        """Run a script in a new container without a network, and yield its input. C(mounts) has host paths by target."""
        argv = [*self._docker, "run", "--interactive", "--name", _ONE_OFF, "--network=none", "--no-healthcheck"]
        argv += ["--log-driver=none", "--entrypoint=sh", "--env", _VARIABLE, *([f"--user={user}"] if user else [])]
        argv += _variables(environment, mounts)
        argv += [
            f"--mount={_csv('type=bind', f'source={path}', f'target={target}')}" for target, path in mounts.items()
        ]
        self.remove_one_off()
        with contextlib.ExitStack() as cleanup:
            cleanup.callback(self.remove_one_off)
            yield cleanup.enter_context(
                running(
                    [*argv, "--", image, *_SHELL],
                    attempted=attempted,
                    remedy=remedy,
                    timeout=self._timeout,
                    environment={_VARIABLE: script},
                    pipe="stdin",
                )
            )

    def remove_one_off(self) -> None:
        """Remove the container of one_off(), which outlives a docker command that is killed."""
        with contextlib.suppress(CopyFailed):  # there is none
            self._call("rm", "--force", "--volumes", _ONE_OFF, attempted="remove a temporary container")

    def save(self, image_id: str, *, attempted: str) -> t.ContextManager[t.IO[bytes]]:
        """Yield an image as a tar stream."""
        argv = [*self._docker, "save", "--", image_id]
        return running(argv, attempted=attempted, remedy="Check the free space of the engine", timeout=self._timeout)

    def load(self, *, attempted: str) -> t.ContextManager[t.IO[bytes]]:
        """Yield a pipe for the stream of save()."""
        remedy = "Check the free space of the engine"
        return running([*self._docker, "load"], attempted=attempted, remedy=remedy, timeout=self._timeout, pipe="stdin")

    def tag(self, image_id: str, name: str) -> None:
        self._call("tag", "--", image_id, name, attempted=f"tag image {name}")

    def pull(self, name: str) -> None:
        self._call("pull", "--quiet", "--", name, attempted=f"pull image {name}")

    def remove_image(self, name: str) -> None:
        """Raises CopyFailed if there is none, or a container uses it."""
        self._call("image", "rm", "--no-prune", "--", name, attempted=f"remove image {name}")

    def image_id(self, name: str) -> str:
        """The ID of a local image; empty if there is none of that name."""
        try:
            return self._call("image", "inspect", "--format={{.Id}}", "--", name, attempted=f"inspect {name}").strip()
        except CopyFailed:
            return ""

    def _call(self, *words: str, attempted: str) -> str:
        return output_of([*self._docker, *words], attempted=attempted, remedy="Check the engine", timeout=self._timeout)


def _variables(environment: t.Mapping[str, t.Any], targets: t.Iterable[str]) -> list[str]:
    """Options for variables that are not secret. In its own environment, some would change what the docker command does."""
    return [f"--env={name}={value}" for name, value in {**environment, _TARGETS: "\n".join(targets)}.items()]


def _csv(*fields: str) -> str:
    text = io.StringIO()
    csv.writer(text, lineterminator=os.linesep).writerow(fields)
    return text.getvalue().rstrip(os.linesep)
