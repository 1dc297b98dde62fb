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
import typing as t
from pathlib import Path

from ... import say
from ...errors import CopyFailed
from ...host.children import ending_with_parent
from ...host.time_limit import Watchdog
from ...redaction import end_of, one_line

#: Characters of a program's messages that an error quotes.
_QUOTED = 600
#: Bytes of a program's messages that its caller can read.
_KEPT = 64 << 10


class RunningProgram:
    """A process of start_program(). Its stderr, and its stdout unless that is a pipe, are collected as messages."""

    def __init__(self, process: subprocess.Popen[bytes], messages: t.IO[bytes], grace: float) -> None:
        self._process = process
        self._message_file = messages
        self._grace = grace
        self.input = t.cast("t.IO[bytes]", process.stdin)
        self.output = t.cast("t.IO[bytes]", process.stdout)
        self.has_expired = False
        #: The end of its messages, once it has ended.
        self.messages = ""

    def expire(self) -> None:
        self.has_expired = True
        self._stop()

    def wait(self) -> None:
        for pipe in filter(None, (self.input, self.output)):
            pipe.close()
        self._process.wait()

    def ends_within(self, seconds: float) -> bool:
        try:
            self._process.wait(seconds)
        except subprocess.TimeoutExpired:
            return False
        return True

    def end(self) -> None:
        """Stop the process if it is still running, and read its messages."""
        if self.output:
            self.output.close()
        self._stop()
        self._process.wait()
        self._close_input()
        self._message_file.seek(max(0, os.fstat(self._message_file.fileno()).st_size - _KEPT))
        self.messages = self._message_file.read().decode(errors="replace")

    def _stop(self) -> None:
        if self._grace:
            self._close_input()
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._process.wait(self._grace)
        self._process.kill()

    def _close_input(self) -> None:
        if self.input:
            with contextlib.suppress(BrokenPipeError):
                self.input.close()


@contextlib.contextmanager
def start_program(
    argv: t.Sequence[str],
    *,
    attempted: str,
    remedy: str,
    timeout: float,
    pipes: t.Collection[t.Literal["stdin", "stdout"]],
    environment: t.Mapping[str, str] | None = None,
    grace: float = 0,
    stall: float = 0,
    directory: Path | None = None,
) -> t.Iterator[RunningProgram]:
    """Start a program with pipes to its input or from its output. It has ended when the block is left.

    A program that ends by itself when its input is closed gets `grace` seconds for that, before it is killed. With
    `stall`, it is also ended after so many seconds without progress.

    Raises:
        CopyFailed: It failed, stopped reading its input, or reached the time limit. The details have its `status`, and
            whether it has `expired`.
    """
    with tempfile.TemporaryFile() as messages:
        try:
            # run_command() cannot stream, and expands variables in arguments.
            process = subprocess.Popen(  # pylint: disable=ansible-bad-function
                argv,
                cwd=directory,
                env={**os.environ, "LC_ALL": "C", **(environment or {})},
                stdin=subprocess.PIPE if "stdin" in pipes else subprocess.DEVNULL,
                stdout=subprocess.PIPE if "stdout" in pipes else messages,
                stderr=messages,
                preexec_fn=ending_with_parent(signal.SIGKILL),  # noqa: PLW1509 -- one C call, which takes no lock
            )
        except OSError as error:
            cause = say.text("{}: {}", argv[0], say.quoted(error.strerror))
            raise CopyFailed(attempted, cause, f"Install {argv[0]} on this host") from error
        program = RunningProgram(process, messages, grace)
        problem = ""
        watchdog = Watchdog(process.pid, program.expire, timeout, stall)
        watchdog.start()
        try:
            yield program
            program.wait()
        except BrokenPipeError:
            problem = "it did not read all of its input"
            process.wait()
        finally:
            watchdog.cancel()
            program.end()
    if program.has_expired:
        problem = watchdog.problem
    elif process.returncode:
        problem = f"it exited with status {process.returncode}"
    if problem:
        cause = with_messages(problem, program.messages)
        raise CopyFailed(attempted, cause, remedy, expired=program.has_expired, status=process.returncode)


@contextlib.contextmanager
def stream_program(
    argv: t.Sequence[str],
    *,
    attempted: str,
    remedy: str,
    timeout: float,
    environment: t.Mapping[str, str] | None = None,
    stall: float = 0,
) -> t.Iterator[t.IO[bytes]]:
    """Start a program, and yield its output. See start_program()."""
    with start_program(
        argv,
        attempted=attempted,
        remedy=remedy,
        timeout=timeout,
        environment=environment,
        pipes=["stdout"],
        stall=stall,
    ) as program:
        yield program.output


def run_program(
    argv: t.Sequence[str],
    *,
    attempted: str,
    remedy: str,
    timeout: float,
    environment: t.Mapping[str, str] | None = None,
) -> str:
    """Run a program, and return what it prints. Raises CopyFailed."""
    with stream_program(argv, attempted=attempted, remedy=remedy, timeout=timeout, environment=environment) as output:
        return output.read().decode(errors="replace")


def with_messages(problem: str, messages: str) -> str:
    """Append the end of a program's messages to a cause, as a quotation."""
    quoted = end_of(one_line(messages), _QUOTED)
    return say.text("{}: {}", problem, say.quoted(quoted)) if quoted else problem
