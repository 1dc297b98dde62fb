# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a node reach a directory of the controller as a restic repository, for the time of one task.

rclone serves it on the controller's loopback, append-only and with a random password. ssh forwards a loopback port of the
node to it.
"""

from __future__ import annotations

import contextlib
import os
import secrets
import shlex
import shutil
import socket
import subprocess
import tempfile
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.wait import wait_for

_ATTEMPTED = "serve the directory of swarm_data_repository to the nodes"
#: Ends the server when its standard input is closed, which also happens if this process is killed.
_UNTIL_INPUT_ENDS = 'exec 3<&0; "$@" & server=$!; (read -r line <&3; kill "$server") & wait "$server"'
#: Ports of the node that are below the range from which Linux takes those of outgoing connections.
_NODE_PORTS = range(20000, 32000)


@contextlib.contextmanager
def served(directory: str, connection: t.Any) -> t.Iterator[str]:
    """Yield the address at which restic on the other end of a connection finds a repository. Raises SwarmError."""
    transport = connection.transport.rpartition(".")[2]
    if transport not in ("ssh", "local"):
        remedy = "Use the connection ssh, or a repository that the nodes reach by themselves"
        raise Refused(_ATTEMPTED, f"the connection {transport} cannot forward a port", remedy)
    password = secrets.token_hex(16)
    with _server(directory, password) as port, contextlib.ExitStack() as forward:
        node_port = port if transport == "local" else forward.enter_context(_forwarded(connection, port))
        yield f"rest:http://node:{password}@127.0.0.1:{node_port}/"


@contextlib.contextmanager
def _server(directory: str, password: str) -> t.Iterator[int]:
    if shutil.which("rclone") is None:
        raise Refused(_ATTEMPTED, "the controller has no rclone", "Install rclone there")
    with socket.create_server(("127.0.0.1", 0)) as reserved:
        port = reserved.getsockname()[1]
    argv = [
        "rclone",
        "serve",
        "restic",
        "--append-only",
        f"--config={os.devnull}",
        f"--addr=127.0.0.1:{port}",
        directory,
    ]
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("RCLONE_")}
    with tempfile.TemporaryFile() as log, subprocess.Popen(
        ["sh", "-c", _UNTIL_INPUT_ENDS, "sh", *argv],
        env={**inherited, "RCLONE_USER": "node", "RCLONE_PASS": password},
        stdin=subprocess.PIPE,
        stdout=log,
        stderr=log,
        umask=0o077,
    ) as server:

        def listens() -> bool:
            if server.poll() is not None:
                log.seek(0)
                raise CopyFailed(_ATTEMPTED, f"rclone has ended: {log.read().decode(errors='replace')}", "Run again")
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", port)) == 0

        wait_for(listens, bool, attempted=_ATTEMPTED, timeout=60, sleep=0.02)
        yield port


@contextlib.contextmanager
def _forwarded(connection: t.Any, port: int) -> t.Iterator[int]:
    """Give the task connections of its own. A shared one would keep the forward, and compress what is encrypted."""
    node_port = secrets.choice(_NODE_PORTS)
    before = {name: connection.get_option(name) or "" for name in ("ssh_args", "ssh_extra_args")}
    forward = f"-S none -o ExitOnForwardFailure=yes -R 127.0.0.1:{node_port}:127.0.0.1:{port}"
    connection.set_option("ssh_args", shlex.join(word for word in shlex.split(before["ssh_args"]) if word != "-C"))
    connection.set_option("ssh_extra_args", f"{before['ssh_extra_args']} {forward}")
    try:
        yield node_port
    finally:
        for name, value in before.items():
            connection.set_option(name, value)
