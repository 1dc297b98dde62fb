# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Forward a loopback port of a node to the controller, over an ssh connection that one task has for itself.

Ansible's shared connection would keep the forward, and compress what is encrypted. ssh can only fail on all forwards of a
command or on none, and those of the user's configuration fail in a second connection, whose ports are taken. So the
connection starts without any, and is then asked for ours alone.
"""

from __future__ import annotations

import contextlib
import os
import re
import secrets
import shlex
import subprocess
import tempfile
import typing as t

from ansible.errors import AnsibleConnectionFailure

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused

#: Ports of the node that are below the range from which Linux takes those of outgoing connections.
_NODE_PORTS = range(20000, 32000)
#: A random port of the node may be taken.
_ATTEMPTS = 3
#: Seconds for a request to the connection, and after which it ends by itself when it is idle.
_TIMEOUT = 60
#: The options of the connection plugin that have arguments for ssh. For each -o, ssh uses the first value.
_ARGUMENTS = ("ssh_args", "ssh_common_args", "ssh_extra_args")
#: A directory in which the path of a socket is short enough, and needs no quoting.
_SUITS_A_SOCKET = re.compile(r"[\w/.-]{1,50}", re.ASCII)


@contextlib.contextmanager
def forwarded(connection: t.Any, port: int) -> t.Iterator[int]:
    """Yield the port of the node. In the block, commands run over the connection with that forward, or fail.

    Raises:
        Refused: sshd forwards no port.
        AnsibleConnectionFailure: The node cannot be reached.
    """
    parent = tempfile.gettempdir() if _SUITS_A_SOCKET.fullmatch(tempfile.gettempdir()) else "/tmp"
    with tempfile.TemporaryDirectory(prefix="quorate-ssh-", dir=parent) as directory:
        socket = os.path.join(directory, "socket")
        own = [f"ControlPath={socket}", "ClearAllForwardings=yes", f"ControlPersist={_TIMEOUT}"]
        try:
            with _options_first(connection, [*own, "ControlMaster=auto"]):
                status, dummy, said = connection.exec_command("true", sudoable=False)
            if not os.path.exists(socket):
                raise AnsibleConnectionFailure(f"ssh exited with status {status}: {said.decode(errors='replace')}")
            node_port = _forward(connection, socket, port)
            # If the connection is lost, ssh must not open another one: the port might then be somebody else's.
            with _options_first(connection, [*own, "ControlMaster=no", "ProxyCommand=false"], keep_jump=False):
                yield node_port
        finally:
            if os.path.exists(socket):
                _request(connection, socket, "exit")


def _forward(connection: t.Any, socket: str, port: int) -> int:
    for dummy in range(_ATTEMPTS):
        node_port = secrets.choice(_NODE_PORTS)
        problem = _request(connection, socket, "forward", "-R", f"127.0.0.1:{node_port}:127.0.0.1:{port}")
        if not problem:
            return node_port
        if "remote port forwarding failed" not in problem:
            raise AnsibleConnectionFailure(f"ssh could not forward a port: {problem}")
    raise Refused(
        "reach the directory of swarm_data_repository from this node",
        "its sshd refuses to forward a port",
        "Set AllowTcpForwarding to yes or remote there, or use a repository that the nodes reach by themselves",
    )


def _request(connection: t.Any, socket: str, *command: str) -> str:
    """Send a control command to the connection. Returns why it has failed, or an empty string."""
    argv = [connection.get_option("ssh_executable"), "-F", os.devnull, "-S", socket, "-O", *command, "node"]
    try:
        done = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, timeout=_TIMEOUT, check=False)
    except subprocess.TimeoutExpired:
        return f"no answer within {_TIMEOUT} s"
    if done.returncode:
        return " ".join(done.stderr.decode(errors="replace").split()) or f"exit status {done.returncode}"
    return ""


@contextlib.contextmanager
def _options_first(connection: t.Any, options: t.Sequence[str], *, keep_jump: bool = True) -> t.Iterator[None]:
    """Let these options of ssh override the user's. ssh refuses -J beside a ProxyCommand."""
    before = {name: connection.get_option(name) or "" for name in _ARGUMENTS}
    for name, text in before.items():
        words = [word for option in options for word in ("-o", option)] if name == _ARGUMENTS[0] else []
        given = iter(shlex.split(text))
        for word in given:
            if word == "-S" or (word == "-J" and not keep_jump):
                next(given, None)
            elif word != "-C" and (keep_jump or not word.startswith("-J")):
                words.append(word)
        connection.set_option(name, shlex.join(words))
    try:
        yield
    finally:
        for name, text in before.items():
            connection.set_option(name, text)
