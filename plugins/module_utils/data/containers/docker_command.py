# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stream data through the docker command: the users' scripts in containers, and images.

Its exit status does not prove that a stream was whole, so every stream here has its own proof.
"""

from __future__ import annotations

import contextlib
import csv
import dataclasses
import io
import math
import os
import re
import shlex
import typing as t
from pathlib import Path

from ...errors import BadCopy, CopyFailed
from ...restic.proof import rejects_copy
from ..files.programs import RunningProgram, run_program, start_program, stream_program, with_messages
from ..files.trees import OWN_PREFIX
from ..store.repository import total_seconds
from ..store.streams import Delivered
from .freezer import Freezer
from .image_archive import UNSAVABLE_IMAGE, ImageArchive
from .scripts import ENDING_TIME, Script

#: The mount targets that a script stands for, one on each line.
_TARGETS = "QUORATE_SWARM_TARGETS"
#: There is one at a time on a host (lock.hold_data_lock()).
_ONE_OFF = "quorate-swarm-one-off"
#: The exit status of docker run if the engine could not create the container.
_NOT_STARTED = 125
_CHUNK = 1 << 20
#: Starts a line in which a check names what it has not covered (roles/backup_data/README.md).
_LIMITED = "quorate.swarm limited check: "
#: A line in which a dump reports how long it has blocked the application's writes, and why (roles/backup_data/README.md).
_BLOCKED = re.compile(r"^quorate\.swarm blocked writes: (\d{1,9}) s\.? *(.*)$", re.MULTILINE)

Write = t.Callable[[bytes], object]


@dataclasses.dataclass(frozen=True)
class OneOff:
    """A new container without a network, for one script."""

    image: str
    user: str
    mounts: t.Mapping[str, Path]  #: host paths by target
    environment: t.Mapping[str, t.Any]  #: not secret


class BlockedWrites(t.NamedTuple):
    seconds: int
    explanation: str


class DockerCommand:
    """The docker command for the engine of a module's options.

    Each run may take `seconds`. `transfer_timeout` limits it too, but with `stall_timeout` only its time without
    progress: a command may be silent for hours while it builds an index.

    Attributes:
        blocked_writes: What the last successful dump has reported.
    """

    def __init__(self, params: t.Mapping[str, t.Any], seconds: float = math.inf) -> None:
        self._docker = ["docker", *_connection(params)]
        self._timeout = min(seconds, total_seconds(params))
        self._stall = params["transfer_timeout"]
        self.blocked_writes: list[BlockedWrites] = []

    def unpause_command(self, container_id: str, freezer: Freezer | None) -> str:
        """Build the shell command with which the dead man's switch unpauses a container.

        A thaw frees an engine that is deadlocked. It then still takes the container for paused, and unpauses only one
        that is frozen.
        """
        unpause = shlex.join([*self._docker, "unpause", container_id])
        if freezer is None:
            return unpause
        inspect = shlex.join([*self._docker, "inspect", "--format={{.State.Paused}}", container_id])
        thaw = freezer.thaw_command
        freeze = freezer.freeze_command
        refreeze = f'{thaw}; [ "$(timeout 60 {inspect})" = true ] || break; {freeze}'
        return f"for attempt in $(seq 10); do timeout 5 {unpause} && break; {refreeze}; done; {thaw}"

    def find_task_command(self, service: str, pattern: str) -> str:
        """Build the shell command that prints the running containers of a service whose names match a regular expression."""
        filters = ["status=running", f"label=com.docker.swarm.service.name={service}", f"name={pattern}"]
        return shlex.join([*self._docker, "ps", "--quiet", *(f"--filter={text}" for text in filters)])

    def exec_command(self, container: str, text: str, seconds: int) -> str:
        """Build the shell command that runs a script in a container, which is a word of that shell."""
        script = Script(text)
        variables = " ".join(f"{name}={shlex.quote(value)}" for name, value in script.variables.items())
        start = shlex.join(["timeout", str(seconds), *self._docker, "exec", *_variables(script, {}, ())])
        return f"{variables} {start} {container} {shlex.join(['sh', *script.check_arguments])}"

    def execute(self, container_id: str, text: str, *, attempted: str, remedy: str) -> None:
        """Run a script in a running container. It ends if this process does. Raises CopyFailed, which quotes all its output."""
        with self.dump(container_id, f"exec >&2\n{text}", targets=(), attempted=attempted, remedy=remedy) as output:
            list(output)

    @contextlib.contextmanager
    def dump(
        self,
        container_id: str,
        text: str,
        *,
        targets: t.Iterable[str],
        attempted: str,
        remedy: str = "Correct the dump command, or check the service",
    ) -> t.Iterator[t.Iterator[bytes]]:
        """Run a dump script in a running container, and yield its output. Its processes end if the reader does.

        Raises CopyFailed at the end of the block, unless the script has succeeded and all its output was read.
        """
        script = Script(text)
        argv = [*self._docker, "exec", "--interactive", *_variables(script, {}, targets), container_id]
        with start_program(
            [*argv, "sh", *script.dump_arguments],
            attempted=attempted,
            remedy=remedy,
            timeout=self._timeout,
            stall=self._stall,
            environment=script.variables,
            pipes=["stdin", "stdout"],
            grace=ENDING_TIME,
        ) as program:

            def confirm(has_succeeded: bool) -> None:
                with contextlib.suppress(BrokenPipeError, ValueError), program.input:  # the time limit has closed it
                    program.input.write(b"\n" if has_succeeded else b"")

            yield script.dumped(_chunks(program.output), confirm)
        if script.status:
            cause = with_messages(f"it exited with status {script.status}", program.messages)
            raise CopyFailed(attempted, cause, remedy)
        if script.loss:
            cause = with_messages(script.loss, program.messages)
            raise CopyFailed(attempted, cause, "Check the service, and run again")
        self.blocked_writes = [
            BlockedWrites(int(seconds), text) for seconds, text in _BLOCKED.findall(program.messages)
        ]

    def restore(
        self, container: OneOff, text: str, send: t.Callable[[Write], Delivered], *, attempted: str, remedy: str
    ) -> None:
        """Run a restore script in a new container, with the input that `send` writes. Raises CopyFailed unless it reads all input."""
        script = Script(text)
        with self._run_one_off(container, script, script.restore_arguments, attempted, remedy) as program:
            sent = send(program.input.write)
        problem = script.input_problem(program.messages, size=sent.size, padding=sent.padding)
        if problem:
            raise BadCopy(attempted, problem, remedy)

    def check(self, container: OneOff, text: str, *, attempted: str, remedy: str) -> list[str]:
        """Run a check script in a new container, and return its report of what it could not check. Raises CopyFailed."""
        script = Script(text)
        with self._run_one_off(container, script, script.check_arguments, attempted, remedy) as program:
            pass
        return [line[len(_LIMITED) :] for line in program.messages.splitlines() if line.startswith(_LIMITED)]

    @contextlib.contextmanager
    def _run_one_off(
        self, container: OneOff, script: Script, arguments: t.Sequence[str], attempted: str, remedy: str
    ) -> t.Iterator[RunningProgram]:
        argv = [*self._docker, "run", "--interactive", "--name", _ONE_OFF, "--network=none", "--no-healthcheck"]
        argv += ["--log-driver=none", "--entrypoint=sh", *_variables(script, container.environment, container.mounts)]
        if container.user:
            argv.append(f"--user={container.user}")
        if any(part.startswith(OWN_PREFIX) for path in container.mounts.values() for part in path.parts):
            # SELinux labels only volumes for containers, not this workspace.
            argv.append("--security-opt=label=disable")
        for target, path in container.mounts.items():
            argv.append(f"--mount={_csv('type=bind', f'source={path}', f'target={target}')}")
        self.remove_one_off()
        try:
            with start_program(
                [*argv, "--", container.image, *arguments],
                attempted=attempted,
                remedy=remedy,
                timeout=self._timeout,
                stall=self._stall,
                environment=script.variables,
                pipes=["stdin"],
            ) as program:
                yield program
        except CopyFailed as error:
            if error.attempted == attempted and error.details.get("status") == _NOT_STARTED:
                error.remedy = f"Check that this host can run image {container.image}"
            if error.attempted == attempted and rejects_copy(error):
                raise BadCopy(attempted, error.cause, error.remedy, **error.details) from error
            raise
        finally:
            self.remove_one_off()

    def remove_one_off(self) -> None:
        """Remove the container of restore() or check(), which outlives a docker command that is killed."""
        with contextlib.suppress(CopyFailed):  # no such container exists
            self._call("rm", "--force", "--volumes", _ONE_OFF, attempted="remove a temporary container")

    @contextlib.contextmanager
    def save(self, image_id: str, *, attempted: str) -> t.Iterator[t.Iterator[bytes]]:
        """Yield an image as a tar stream. Raises CopyFailed at the end of the block, unless the stream was whole."""
        archive = ImageArchive()
        remedy = f"Check the free space and the log of the engine. {UNSAVABLE_IMAGE}"
        argv = [*self._docker, "save", "--", image_id]
        with stream_program(
            argv, attempted=attempted, remedy=remedy, timeout=self._timeout, stall=self._stall
        ) as output:
            yield filter(None, map(archive.feed, _chunks(output)))
        if archive.problem:
            raise CopyFailed(attempted, archive.problem, remedy, lacks_files=not archive.damage)

    def load(
        self, send: t.Callable[[Write], Delivered], *, attempted: str, on_id: t.Callable[[str], None] | None = None
    ) -> str:
        """Load a saved image, which `send` writes, into the engine without any tag. For `on_id`, see ImageArchive.

        Returns the ID of the image here, which differs from the original ID if it comes from the other image store.
        """
        archive = ImageArchive(on_id)
        remedy = "Check the free space and the log of the engine"
        argv = [*self._docker, "load", "--quiet"]
        with start_program(
            argv, attempted=attempted, remedy=remedy, timeout=self._timeout, stall=self._stall, pipes=["stdin"]
        ) as program:
            send(lambda chunk: program.input.write(archive.feed(chunk)))
            if archive.problem:
                raise CopyFailed(attempted, archive.problem, "Choose another recovery point, or pull the image")
        loaded = re.search(r"^Loaded image ID: (sha256:[0-9a-f]{64})$", program.messages, re.MULTILINE)
        # The containerd store only prints that it could not unpack the layers (moby daemon/containerd/image_exporter.go).
        if not loaded or "Error unpacking image" in program.messages:
            raise CopyFailed(attempted, with_messages("the engine loaded no usable image", program.messages), remedy)
        return loaded[1]

    def image_ids(self) -> set[str]:
        return set(self._call("image", "ls", "--all", "--quiet", "--no-trunc", attempted="list the images").split())

    def tag(self, image_id: str, name: str) -> None:
        self._call("tag", "--", image_id, name, attempted=f"tag image {name}")

    def pull(self, name: str) -> None:
        self._call("pull", "--quiet", "--", name, attempted=f"pull image {name}")

    def remove_image(self, name: str) -> None:
        """Remove an image. Raises CopyFailed if it does not exist, or a container uses it."""
        self._call("image", "rm", "--no-prune", "--", name, attempted=f"remove image {name}")

    def discard_image(self, image_id: str) -> None:
        """Remove an image with all its tags, even if stopped containers have it. Raises CopyFailed."""
        self._call("image", "rm", "--force", "--no-prune", "--", image_id, attempted=f"remove image {image_id}")

    def remove_container(self, container_id: str) -> None:
        """Remove a stopped container, but not its volumes. Raises CopyFailed."""
        self._call("rm", "--", container_id, attempted=f"remove container {container_id}")

    def image_id(self, name: str) -> str:
        """Return the ID of a local image; empty if no image has that name."""
        try:
            return self._call("image", "inspect", "--format={{.Id}}", "--", name, attempted=f"inspect {name}").strip()
        except CopyFailed:
            return ""

    def _call(self, *words: str, attempted: str) -> str:
        return run_program(
            [*self._docker, *words],
            attempted=attempted,
            remedy="Check the engine",
            timeout=min(self._timeout, self._stall),
        )


def _connection(params: t.Mapping[str, t.Any]) -> list[str]:
    """Return the options with which the docker command connects as Engine.from_params() does."""
    address = params["docker_host"]
    options = ["--host", re.sub(r"^https?://", "tcp://", address)]
    if not (params.get("tls") or params.get("validate_certs")):
        return options
    options += ["--tls", f"--tlsverify={'true' if params.get('validate_certs') else 'false'}"]
    # An empty name selects the authorities of the system instead of ~/.docker/ca.pem. Version 20.10 needs it in quotes.
    options.append("--tlscacert=" + (params.get("ca_path") or '""'))
    if params.get("client_cert") and params.get("client_key"):
        options += [f"--tlscert={params['client_cert']}", f"--tlskey={params['client_key']}"]
    return options


def _variables(script: Script, environment: t.Mapping[str, t.Any], targets: t.Iterable[str]) -> list[str]:
    """Return the options that set a container's environment variables.

    Only the script's variables are passed through the environment of the docker command, because others could change
    its behaviour.
    """
    public = {**environment, _TARGETS: "\n".join(targets)}
    options = [f"--env={name}={value}" for name, value in public.items() if name not in script.variables]
    return options + [f"--env={name}" for name in script.variables]


def _chunks(pipe: t.IO[bytes]) -> t.Iterator[bytes]:
    """Yield the bytes of a pipe as soon as they arrive."""
    return iter(lambda: os.read(pipe.fileno(), _CHUNK), b"")


def _csv(*fields: str) -> str:
    text = io.StringIO()
    csv.writer(text, lineterminator=os.linesep).writerow(fields)
    return text.getvalue().rstrip(os.linesep)
