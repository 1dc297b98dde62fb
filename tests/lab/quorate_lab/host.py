# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A host of the lab: how it is reached, and what can happen to it."""

from __future__ import annotations

import json
import shlex
import subprocess
from collections.abc import Sequence
from http.client import HTTPException
from pathlib import Path
from typing import TYPE_CHECKING, Any

from . import cgroup, engine, image, inventory
from .errors import LabError
from .kinds import Kind
from .machine import Machine
from .process import execute, wait_until
from .state import HostState

if TYPE_CHECKING:
    from .lab import Lab

HOST_ENVIRONMENT = {
    "HOME": "/root",
    "LANG": "C.UTF-8",
    "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "USER": "root",
}


class Host:
    """One host of a lab; made by `Lab`."""

    #: Seconds that the host may take to boot.
    BOOT_TIMEOUT = 90

    def __init__(self, lab: Lab, name: str, state: HostState, base: Path) -> None:
        self.lab = lab
        self.name = name
        self.address = state.address
        self.engine = state.engine
        self.kind = Kind.parse(state.engine)
        self.machine = self._machine(base)

    def _machine(self, base: Path) -> Machine:
        programs = image.programs(base, self.kind.engine)
        if self.kind.profile.has_own_tools:
            tools = self.kind.profile.tools_directory(self.lab.files.home)
            programs[tools] = tools
        return Machine(
            name=self.lab.network.namespace(self.name),
            hostname=self.name,
            directory=self.lab.files.host(self.name),
            image=base,
            programs=programs,
            engine_disk=self.kind.profile.engine_disk,
            own_disk=self.lab.disks,
        )

    def __repr__(self) -> str:
        return f"Host({self.name!r}, {self.address!r})"

    @property
    def pid(self) -> int | None:
        """The process ID of the host's PID 1 as this machine sees it; None when it is down."""
        return self.machine.pid()

    @property
    def disk(self) -> Path:
        """The host's root directory as this machine sees it; without /var/lib/docker while the host is down."""
        pid = self.pid
        return Path(f"/proc/{pid}/root") if pid else self.machine.root

    @property
    def docker_directory(self) -> Path:
        """The directory of this machine that is the data root of the host, running or not."""
        return self.machine.disk / "docker" / self.kind.profile.remapped_directory

    def run(
        self, cmd: str | Sequence[str], check: bool = True, input: str | None = None, timeout: float | None = 120
    ) -> subprocess.CompletedProcess[str]:
        """Run *cmd* (a shell command line, or an argument list) as root in the host, without the network.

        Works on a host that is cut off. Raises LabError when the host is down, when the command fails and *check* is
        true, or when it does not end in *timeout* seconds.
        """
        argv = ["/bin/sh", "-c", cmd] if isinstance(cmd, str) else list(cmd)
        prefix = ["nsenter", "-t", str(self._running_pid("run a command")), "-a", "-r", "-w"]
        return execute([*prefix, *argv], check=check, input=input, timeout=timeout, env=HOST_ENVIRONMENT)

    def ssh(
        self, cmd: str | Sequence[str], check: bool = True, input: str | None = None, timeout: float | None = 120
    ) -> subprocess.CompletedProcess[str]:
        """Run *cmd* over ssh, as Ansible does; otherwise as `run`."""
        line = cmd if isinstance(cmd, str) else shlex.join(cmd)
        return execute([*self.ssh_command(), line], check=check, input=input, timeout=timeout)

    def ssh_command(self) -> list[str]:
        """Return the ssh command with options and destination, to which a remote command can be added."""
        return ["ssh", *inventory.SSH_OPTIONS, "-i", str(self.lab.files.key), f"root@{self.address}"]

    def docker(self, *args: str, check: bool = True, timeout: float | None = 120) -> str:
        """Run the docker command with *args* in the host and return its standard output, stripped."""
        return self.run(["docker", *args], check=check, timeout=timeout).stdout.strip()

    def api(self, method: str, path: str, body: object = None, timeout: float = 25) -> tuple[int, Any]:
        """Send one request to the host's Engine API through its socket; see `engine.request`."""
        return engine.request(self._engine_socket(f"{method} {path}"), method, path, body, timeout)

    def _engine_socket(self, purpose: str) -> Path:
        return Path(f"/proc/{self._running_pid(purpose)}/root/run/docker.sock")

    def start(self, wait: bool = True) -> None:
        """Start the host; nothing happens when it runs.

        Returns when it accepts ssh and its engine answers, or at once without *wait*. An engine answers late (20 s)
        when it is in a swarm that it cannot reach.
        """
        self.lab.network.set_power(self.name, on=True)
        self.machine.boot()
        if wait:
            self._wait()

    def stop(self) -> None:
        """Shut the host down in order; returns when it is down."""
        self.forget_connections()
        self.machine.power_off()
        self.lab.network.set_power(self.name, on=False)

    def kill(self, *, lose_unsynced: bool = False) -> None:
        """Cut the power of the host: nobody hears of it any more, not even that its connections end.

        The disk keeps what was written. With *lose_unsynced* it only has what had reached it, as after a real power cut:
        what was synced, and by chance some of the rest, as long as that is older than some seconds.
        """
        if lose_unsynced and not self.machine.own_disk:
            raise LabError(
                f"lose what {self.name} has not synced: it has no disk of its own. Bring the lab up with --disks"
            )
        self.forget_connections()
        self.lab.network.set_power(self.name, on=False)
        self.machine.kill(lose_unsynced=lose_unsynced)

    def reboot(self) -> None:
        """Reboot the host in order; returns when it accepts ssh and its engine answers."""
        self.forget_connections()
        self.machine.reboot()
        self._wait()

    def pause(self) -> None:
        """Stop all processes of the host where they are."""
        cgroup.set_frozen(self.machine.name, True)

    def resume(self) -> None:
        """Let a paused host go on."""
        cgroup.set_frozen(self.machine.name, False)

    def cut(self) -> None:
        """Pull the network cable."""
        self.lab.network.set_cable(self.name, plugged=False)

    def heal(self) -> None:
        """Plug the network cable in, and end every partition between this host and others."""
        self.lab.network.set_cable(self.name, plugged=True)
        self.lab.network.find(self.name)
        for other in self.lab.hosts.values():
            if other is not self:
                self.lab.network.find(other.name, [self.address])

    def power(self) -> str:
        """Return running, paused or stopped."""
        if cgroup.is_frozen(self.machine.name):
            return "paused"
        return "running" if self._is_up() else "stopped"

    def _is_up(self) -> bool:
        return self.pid is not None

    def prepare(self) -> None:
        """Give the host its disk and its cable, as far as it does not have them."""
        self.lab.network.attach(self.name, self.address)
        self._prepare_disk()

    def _prepare_disk(self) -> None:
        self.machine.prepare(self.lab.files.public_key())
        home = self.lab.files.home
        package_trees = [image.newer_package(home, name) for name in self.kind.profile.newer_packages]
        self.kind.profile.set_up(self.machine.root, self.name, home, package_trees)
        settings = self.machine.root / "etc/docker/daemon.json"
        if self.kind.engine_settings and not settings.exists():
            settings.parent.mkdir(exist_ok=True)
            settings.write_text(json.dumps(self.kind.engine_settings))

    def destroy(self) -> None:
        """Pull the cable of the host, cut its power and drop its disk."""
        self.forget_connections()
        self.lab.network.detach(self.name)
        self.machine.destroy()

    def is_plugged(self) -> bool:
        """Tell whether the network cable is in."""
        return self.lab.network.is_plugged(self.name)

    def load_busybox(self) -> None:
        """Import the local image busybox:latest, for want of a registry."""
        if self.api("GET", "/images/busybox:latest/json")[0] == 200:
            return
        url = "/images/create?fromSrc=-&repo=busybox&tag=latest&changes=CMD%20%5B%22sh%22%5D"
        status, answer = self.api("POST", url, image.busybox_layer(self.machine.image), timeout=60)
        if status != 200 or "error" in str(answer):
            raise LabError(f"import the busybox image on {self.name}: {status} {answer}")

    def _running_pid(self, purpose: str) -> int:
        pid = self.pid
        if pid is None:
            raise LabError(f"{purpose} on {self.name}: the host is down. Start it first")
        return pid

    def _wait(self) -> None:
        self.machine.wait_for_boot(self.BOOT_TIMEOUT)

        def answers() -> bool:
            try:
                return self.api("GET", "/_ping")[0] == 200
            except OSError, HTTPException, LabError:
                return False

        wait_until(answers, timeout=self.BOOT_TIMEOUT, what=f"the engine of {self.name}")

    def forget_connections(self) -> None:
        """End the shared ssh connection, so that the next command does not wait on one to a host that was."""
        for socket in (self.lab.files.control_socket(self.name), *self.lab.files.user_sockets()):
            end_connection(socket)


def end_connection(socket: Path) -> None:
    """End the shared ssh connection behind the control *socket*, if there is one."""
    if socket.exists():
        execute(["ssh", "-o", f"ControlPath={socket}", "-O", "exit", "host"], check=False)
        socket.unlink(missing_ok=True)
