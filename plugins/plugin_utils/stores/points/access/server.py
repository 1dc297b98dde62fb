# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serve a restic repository on the controller's loopback, with rclone and a password."""

import collections
import contextlib
import os
import re
import shutil
import socket
import subprocess
import threading
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.errors import CopyFailed, Refused
from .....module_utils.restic.proof import NO_SPACE
from .....module_utils.wait import wait_for

USER = "node"
ATTEMPTED = "serve the repository from the controller"
#: Ends the server when its standard input is closed, which also happens if this process is killed.
_UNTIL_INPUT_ENDS = 'exec 3<&0; "$@" & server=$!; (read -r line <&3; kill "$server") & wait "$server"'
#: How rclone begins the line about a file that it could not store (cmd/serve/restic/restic.go).
_NOT_STORED = "Post request rcat error"
_UNWRITABLE = re.compile(r"read-only file system|permission denied|input/output error")
#: Lines of the log that are kept.
_LOG_LINES = 20


class Server:
    """A running rclone or relay. Its log is kept in memory, because a temporary file may be on the disk that fills up."""

    def __init__(self, port: int) -> None:
        self.port = port
        #: The first error which says that the disk takes no files, so that restic's retries are futile.
        self.write_failure = ""
        self.last_error = ""
        self.last_lines: collections.deque[str] = collections.deque(maxlen=_LOG_LINES)
        #: Of a relay: the rclone behind it.
        self.upstream: Server | None = None

    @property
    def logged_error(self) -> str:
        """The last error that the server has logged. That of the rclone behind a relay is preferred, because it says more."""
        return (self.upstream.last_error if self.upstream else "") or self.last_error

    def follow(self, log: t.Iterable[bytes]) -> None:
        for line in log:
            text = line.decode(errors="replace").strip()
            self.last_lines.append(text)
            error = text.partition("ERROR : ")[2]
            self.last_error = error or self.last_error
            if _NOT_STORED in error and (NO_SPACE.search(error) or _UNWRITABLE.search(error)):
                self.write_failure = self.write_failure or error


def without_rclone_settings(environment: t.Mapping[str, str]) -> dict[str, str]:
    """Return an environment in which the user's configuration of rclone has no effect."""
    others = {name: value for name, value in environment.items() if not name.startswith("RCLONE_")}
    return {**others, "RCLONE_CONFIG": os.devnull}


def address_of(port: int, password: str) -> str:
    """Return the restic address of a server on the loopback interface."""
    return f"rest:http://{USER}:{password}@127.0.0.1:{port}/"


@contextlib.contextmanager
def serve_repository(
    repository: Path | str, password: str, environment: t.Mapping[str, str] | None = None, *, append_only: bool = True
) -> t.Iterator[Server]:
    """Serve a directory, or an rclone remote that `environment` configures, as a restic REST server. Raises SwarmError."""
    if shutil.which("rclone") is None:
        raise Refused(
            ATTEMPTED, "the controller has no rclone", "Install rclone there, or add it to the execution environment"
        )
    with socket.create_server(("127.0.0.1", 0)) as reserved:
        port = reserved.getsockname()[1]
    options = [*(["--append-only"] if append_only else []), "--copy-links", f"--addr=127.0.0.1:{port}"]
    if environment is None:
        environment = without_rclone_settings(os.environ)
    process = subprocess.Popen(
        ["sh", "-c", _UNTIL_INPUT_ENDS, "sh", "rclone", "serve", "restic", *options, str(repository)],
        env={**environment, "RCLONE_USER": USER, "RCLONE_PASS": password},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        umask=0o077,
    )
    server = Server(port)
    reader = threading.Thread(target=server.follow, args=(process.stdout,), daemon=True)
    reader.start()

    def stop() -> None:
        t.cast("t.IO[bytes]", process.stdin).close()
        reader.join()

    def listens() -> bool:
        if process.poll() is not None:
            stop()
            raise CopyFailed(ATTEMPTED, t"rclone has ended: {say.quoted(' '.join(server.last_lines))}", "Run again")
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    with process:
        try:
            wait_for(listens, bool, attempted=ATTEMPTED, timeout=60, sleep=0.02)
            yield server
        finally:
            stop()
