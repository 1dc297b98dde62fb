# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run cp, du, sync and the docker command with a time limit. Arguments are passed on literally."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import tempfile
import threading
import typing as t

from ..errors import CopyFailed
from ..host.children import ending_with_parent

#: Bytes of a program's messages that an error quotes.
_QUOTED = 600


@contextlib.contextmanager
def running(
    argv: t.Sequence[str],
    *,
    attempted: str,
    remedy: str,
    timeout: float,
    environment: t.Mapping[str, str] | None = None,
    pipe: t.Literal["stdin", "stdout"] = "stdout",
) -> t.Iterator[t.IO[bytes]]:
    """Start a program, and yield a pipe to its input or from its output. It has ended when the block is left.

    Raises:
        CopyFailed: It failed, stopped reading its input, or was killed at the time limit.
    """
    with tempfile.TemporaryFile() as messages:
        streams: dict[str, t.Any] = {"stdin": subprocess.DEVNULL, "stdout": messages, pipe: subprocess.PIPE}
        try:
            # run_command() cannot stream, and expands variables in arguments.
            process = subprocess.Popen(  # pylint: disable=ansible-bad-function
                argv,
                env={**os.environ, "LC_ALL": "C", **(environment or {})},
                stderr=messages,
                preexec_fn=ending_with_parent(signal.SIGKILL),  # noqa: PLW1509 -- one C call, which takes no lock
                **streams,
            )
        except OSError as error:
            raise CopyFailed(attempted, f"{argv[0]}: {error.strerror}", f"Install {argv[0]} on this host") from error
        expired, problem = threading.Event(), ""
        timer = threading.Timer(timeout, _expire, (process, expired))
        timer.start()
        try:
            try:
                with getattr(process, pipe) as stream:
                    yield stream
            except BrokenPipeError:
                problem = "it did not read all of its input"
            process.wait()
        finally:
            timer.cancel()
            process.kill()
            process.wait()
        if expired.is_set():
            problem = f"it did not finish within {timeout:.0f} s"
        elif process.returncode:
            problem = f"it exited with status {process.returncode}"
        if problem:
            said = _tail(messages)
            raise CopyFailed(attempted, f"{problem}: {said}" if said else problem, remedy, expired=expired.is_set())


def output_of(
    argv: t.Sequence[str],
    *,
    attempted: str,
    remedy: str,
    timeout: float,
    environment: t.Mapping[str, str] | None = None,
) -> str:
    """Run a program, and return what it prints. Raises CopyFailed."""
    with running(argv, attempted=attempted, remedy=remedy, timeout=timeout, environment=environment) as output:
        return output.read().decode(errors="replace")


def _expire(process: subprocess.Popen[bytes], expired: threading.Event) -> None:
    expired.set()
    process.kill()


def _tail(file: t.IO[bytes]) -> str:
    file.seek(max(0, os.fstat(file.fileno()).st_size - _QUOTED))
    return " ".join(file.read().decode(errors="replace").split())
