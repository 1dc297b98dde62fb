# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Forward a port between a node and the controller, over an ssh connection that serves only that purpose.

Ansible's shared connection would keep the forward, and compress what is encrypted. ssh can only fail on all forwards of a
command or on none, and those of the user's configuration fail in a second connection, whose ports are taken. So the
connection starts without any, and is then asked for ours alone.
"""

import contextlib
import os
import re
import secrets
import shlex
import shutil
import subprocess
import tempfile
import typing as t

from ansible.errors import AnsibleConnectionFailure

from .....module_utils import say
from .....module_utils.address import LOOPBACK
from .....module_utils.errors import Refused

_PREFIX = "quorate-ssh-"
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
_WHEN_INPUT_ENDS = 'read -r line; exec "$@"'
_ADD_EXCEPTION = say.command(
    t'printf "%s\\n" "" "Match User $(id -un)" "DisableForwarding no" "AllowTcpForwarding remote" '
    t'"PermitListen {LOOPBACK}:*" "AllowAgentForwarding no" "AllowStreamLocalForwarding no" "X11Forwarding no" '
    t"| sudo tee -a /etc/ssh/sshd_config && sudo sshd -t"
)


def is_controller(connection: t.Any, attempted: str, remedy: str) -> bool:
    """Whether the node is the controller, and so needs no port forwarding.

    Raises Refused if it needs forwarding and its connection cannot provide it.
    """
    transport = connection.transport.rpartition(".")[2]
    if transport not in ("ssh", "local"):
        raise Refused(attempted, f"the connection {transport} cannot forward a port", remedy)
    return bool(transport == "local")


@contextlib.contextmanager
def forward_port(connection: t.Any, port: int, address: str = LOOPBACK) -> t.Iterator[int]:
    """Forward a port of the node to the controller, and yield its number.

    In the block, commands run over the connection with that forward, or fail.

    Raises:
        Refused: sshd forwards no port.
        AnsibleConnectionFailure: The node cannot be reached.
    """
    with tempfile.TemporaryDirectory(prefix=_PREFIX, dir=_socket_parent()) as directory:
        socket = os.path.join(directory, "socket")
        with _ended_afterwards(connection, socket):
            own = _connect(connection, socket, _TIMEOUT)
            node_port = _forward(connection, socket, "-R", address, port)
            # If the connection is lost, ssh must not open another one: the port might then be somebody else's.
            with _prepend_ssh_options(connection, [*own, "ControlMaster=no", "ProxyCommand=false"], keep_jump=False):
                yield node_port


@contextlib.contextmanager
def _ended_afterwards(connection: t.Any, socket: str) -> t.Iterator[None]:
    """Close the ssh connection after the block, even if this process is killed with its group.

    The ssh that runs a module can outlive Ansible, as it does under sshpass. The module would then keep the data lock,
    and wait for a repository that is no longer served.
    """
    with subprocess.Popen(
        ["sh", "-c", _WHEN_INPUT_ENDS, "sh", *_control_command(connection, socket, "exit")],
        stdin=subprocess.PIPE,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
    ) as guard:
        try:
            yield
        finally:
            try:
                guard.communicate(timeout=_TIMEOUT)
            except subprocess.TimeoutExpired:
                guard.kill()


@contextlib.contextmanager
def keep_alive(connection: t.Any) -> t.Iterator[None]:
    """Enable keepalives for new ssh connections, so that they survive a firewall's idle limit and notice a lost node. The user's values win."""
    if connection.transport.rpartition(".")[2] != "ssh":
        yield
        return
    before = connection.get_option("ssh_extra_args") or ""
    connection.set_option("ssh_extra_args", f"{before} -o ServerAliveInterval=30 -o ServerAliveCountMax=10")
    try:
        yield
    finally:
        connection.set_option("ssh_extra_args", before)


def open_relay(connection: t.Any, address: str, port: int, *, idle_timeout: int) -> tuple[str, int]:
    """Forward a loopback port of the controller to an address of the node, beyond the end of the task.

    Returns the name for close_relay(), and that port. Raises as forward_port() does.
    """
    directory = tempfile.mkdtemp(prefix=_PREFIX, dir=_socket_parent())
    socket = os.path.join(directory, "socket")
    name = os.path.basename(directory)
    try:
        _connect(connection, socket, idle_timeout)
        return name, _forward(connection, socket, "-L", address, port)
    except BaseException:
        close_relay(connection, name)
        raise


def close_relay(connection: t.Any, name: str) -> None:
    """Close a port forward that open_relay() has opened, unless it has ended by itself."""
    if re.fullmatch(rf"{_PREFIX}\w+", name):
        directory = os.path.join(_socket_parent(), name)
        _request(connection, os.path.join(directory, "socket"), "exit")
        shutil.rmtree(directory, ignore_errors=True)


def _socket_parent() -> str:
    return tempfile.gettempdir() if _SUITS_A_SOCKET.fullmatch(tempfile.gettempdir()) else "/tmp"


def _connect(connection: t.Any, socket: str, idle_timeout: int) -> list[str]:
    """Open a dedicated ssh master connection on a control socket, and return the ssh options that reuse it."""
    own = [f"ControlPath={socket}", "ClearAllForwardings=yes", f"ControlPersist={idle_timeout}"]
    with _prepend_ssh_options(connection, [*own, "ControlMaster=auto"]):
        status, dummy, stderr = connection.exec_command("true", sudoable=False)
    if not os.path.exists(socket):
        raise AnsibleConnectionFailure(f"ssh exited with status {status}: {stderr.decode(errors='replace')}")
    return own


def _forward(connection: t.Any, socket: str, direction: str, address: str, port: int) -> int:
    destination = f"[{address}]:{port}" if ":" in address else f"{address}:{port}"
    for dummy in range(_ATTEMPTS):
        node_port = secrets.choice(_NODE_PORTS)
        problem = _request(connection, socket, "forward", direction, f"{LOOPBACK}:{node_port}:{destination}")
        if not problem:
            return node_port
        if "port forwarding failed" not in problem.lower():
            raise AnsibleConnectionFailure(f"ssh could not forward a port: {problem}")
    raise Refused(
        "reach swarm_data_repository from this node",
        "its sshd refuses to forward a port",
        t"See sshd -T for AllowTcpForwarding and DisableForwarding. A key with restrict in authorized_keys also needs "
        t"port-forwarding. Give each node its own access to a backend, as node_environment, or add a narrow exception. "
        t"For that, run this on the node as Ansible's user, and then reload sshd: {_ADD_EXCEPTION}",
    )


def _control_command(connection: t.Any, socket: str, *command: str) -> list[str]:
    return [connection.get_option("ssh_executable"), "-F", os.devnull, "-S", socket, "-O", *command, "node"]


def _request(connection: t.Any, socket: str, *command: str) -> str:
    """Send a control command (ssh -O) to the master connection. Returns why it has failed, or an empty string."""
    argv = _control_command(connection, socket, *command)
    try:
        done = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, timeout=_TIMEOUT, check=False)
    except subprocess.TimeoutExpired:
        return f"no answer within {_TIMEOUT} s"
    if done.returncode:
        return " ".join(done.stderr.decode(errors="replace").split()) or f"exit status {done.returncode}"
    return ""


@contextlib.contextmanager
def _prepend_ssh_options(connection: t.Any, options: t.Sequence[str], *, keep_jump: bool = True) -> t.Iterator[None]:
    """Put these ssh options before the user's during the block. ssh refuses -J beside a ProxyCommand."""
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
