# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lab as tests and the command use it: which hosts there are, and what happens to several at once."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from . import cgroup, guest_image, image, inventory, mounts, newest_tools, old_tools, profile_image, profiles, swarm
from .errors import LabError
from .guest_host import GuestHost
from .host import Host, end_connection
from .kinds import DEFAULT_ENGINE, Kind
from .machine import remove_traces, traces
from .network import RESERVED_NAMES, Network
from .process import in_parallel
from .state import Files, HostState, LabState

INOTIFY_INSTANCES = Path("/proc/sys/fs/inotify/max_user_instances")


class Lab:
    """A lab with a name of its own: all that it makes on this machine begins with *prefix*.

    *subnet* (IPv4, at least a /28) and *engine* (see `kinds`) are those of a new lab; a lab that is up keeps
    its own. Several labs run side by side when prefix and subnet differ. With *disks* each host has a disk of its own,
    which can lose what was not synced (`Host.kill`), and writes more slowly.
    """

    def __init__(
        self, prefix: str, subnet: str = "10.78.0.0/24", engine: str = DEFAULT_ENGINE, *, disks: bool = False
    ) -> None:
        self.files = Files(prefix)
        self._wanted = LabState(subnet=subnet, engine=engine, disks=disks)
        self._state = self.files.load() or self._wanted
        self._take_over()

    def __enter__(self) -> Lab:
        return self

    def __exit__(self, *dummy: object) -> None:
        self.down()

    def _take_over(self) -> None:
        """Build the objects that follow from the state."""
        self.network = Network(self.files.prefix, self._state.subnet)
        self.hosts: dict[str, Host] = {}
        for name, host in self._state.hosts.items():
            self.hosts[name] = self._make_host(name, host)

    def _make_host(self, name: str, state: HostState) -> Host:
        if Kind.parse(state.engine).own_kernel:
            return GuestHost(self, name, state, guest_image.path(self.files.home, state.engine))
        return Host(self, name, state, profile_image.path(self.files.home, state.engine))

    def _build_image(self, engine: str) -> None:
        if Kind.parse(engine).own_kernel:
            guest_image.build(self.files.home, engine)
        else:
            profile_image.build(self.files.home, engine)
        if Kind.parse(engine).profile is profiles.OLD:
            old_tools.install(self.files.home)
        if Kind.parse(engine).profile is profiles.NEWEST:
            newest_tools.install(self.files.home)

    @property
    def prefix(self) -> str:
        """The name of the lab."""
        return self.files.prefix

    @property
    def subnet(self) -> str:
        """The subnet of the lab."""
        return self._state.subnet

    @property
    def engine(self) -> str:
        """The engine version of the lab's hosts."""
        return self._state.engine

    @property
    def disks(self) -> bool:
        """Whether each host has a disk of its own."""
        return self._state.disks

    @property
    def unlock_key(self) -> str | None:
        """The unlock key with which the swarm was formed; None without autolock."""
        return self._state.unlock_key

    @property
    def is_up(self) -> bool:
        """Whether `up` has made this lab and `down` has not yet taken it away."""
        return self._state.complete

    def up(self, managers: int = 3, workers: int = 1, autolock: bool = False, form_swarm: bool = True) -> None:
        """Boot the hosts m1 ... and w1 ... and form one swarm of them, unless *form_swarm* is false.

        What an interrupted run of this lab left is removed first. A lab that is up already must have these hosts,
        this subnet and this engine; hosts that are down are started, and locked managers unlocked. Raises LabError.
        """
        names = [f"m{n + 1}" for n in range(managers)] + [f"w{n + 1}" for n in range(workers)]
        with self.files.lock():
            self._reload()
            if self._state.complete:
                self._start_again(names)
                return
            self._remove_all()
            self._claim(names)
            self._build_image(self.engine)
            raise_inotify_limit()
            self.files.public_key()
            self.network.create()
            in_parallel(self._boot_new, self.hosts.values())
            if form_swarm and managers:
                hosts = list(self.hosts.values())
                self._state.unlock_key = swarm.form(hosts[:managers], hosts[managers:], autolock=autolock)
            self._state.complete = True
            self.files.save(self._state)

    def form_swarm(self, *, autolock: bool, addresses: Mapping[str, Mapping[str, str]]) -> None:
        """Form a swarm of the hosts m1 ... and w1 ..., which are in none; see `swarm.form`."""
        with self.files.lock():
            self._reload()
            groups = inventory.default_groups(list(self.hosts))
            managers = [self.hosts[name] for name in groups["swarm_managers"]]
            workers = [self.hosts[name] for name in groups["swarm_workers"]]
            self._state.unlock_key = swarm.form(managers, workers, autolock=autolock, addresses=addresses)
            self.files.save(self._state)

    def down(self) -> None:
        """Take everything of this lab away, whatever state it is in; base images stay."""
        with self.files.lock():
            self._remove_all()
            image.remove_unfinished(self.files.home)
            self._state = LabState(subnet=self.subnet, engine=self.engine, disks=self.disks)
            self._take_over()

    def add(
        self, name: str, address: str | None = None, engine: str | None = None, disk_from: str | None = None
    ) -> Host:
        """Boot a fresh host *name*, which is in no swarm, and return it.

        *address* may be that of a removed host (default: the first free one), *engine* another version than the
        lab's. With *disk_from* it starts with a copy of the disk of that host, which must be down. Raises LabError.
        """
        if not re.fullmatch(r"[a-z][a-z0-9-]{0,14}", name) or name in RESERVED_NAMES:
            raise LabError(
                f"host name {name!r}: use at most 15 lower case letters, digits and hyphens, a letter first; "
                f"{', '.join(RESERVED_NAMES)} are taken"
            )
        engine = engine or (self.hosts[disk_from].engine if disk_from else self.engine)
        self._build_image(engine)
        with self.files.lock():
            self._reload()
            taken = {host.address for host in self.hosts.values()}
            if name in self.hosts:
                raise LabError(f"add {name}: lab {self.prefix} has a host of that name. Remove it first")
            if address in taken:
                raise LabError(f"add {name}: another host has the address {address}. Remove that first")
            if address and not self.network.can_have(address):
                raise LabError(f"add {name}: {address} is not a host address of {self.subnet}")
            free = address or next((each for each in self.network.addresses() if each not in taken), None)
            if free is None:
                raise LabError(f"add {name}: the subnet {self.subnet} is full")
            self._state.hosts[name] = HostState(free, engine)
            self.files.save(self._state)
            host = self.hosts[name] = self._make_host(name, self._state.hosts[name])
        if disk_from:
            self.hosts[disk_from].machine.copy_disk_to(host.machine)
        self._boot_new(host)
        return host

    def rm(self, name: str) -> None:
        """Cut the power of host *name* and drop its disk; the swarm is not told."""
        with self.files.lock():
            self._reload()
            host = self.host(name)
            host.destroy()
            del self.hosts[name]
            del self._state.hosts[name]
            self.files.save(self._state)

    def host(self, name: str) -> Host:
        """Return the host *name*. Raises LabError when there is none."""
        if name not in self.hosts:
            raise LabError(f"lab {self.prefix} has no host {name}. It has: {', '.join(self.hosts) or 'none'}")
        return self.hosts[name]

    def partition(self, names: Sequence[str]) -> None:
        """Let nothing pass between the hosts *names* and the others; the lab machine still reaches all."""
        if any(host.kind.own_kernel for host in self.hosts.values()):
            raise LabError(f"partition lab {self.prefix}: it has hosts with their own kernel. Cut their cables instead")
        inside = [self.host(name) for name in names]
        outside = [host for host in self.hosts.values() if host not in inside]
        for group, others in ((inside, outside), (outside, inside)):
            for host in group:
                self.network.lose(host.name, [other.address for other in others])

    def heal(self) -> None:
        """Plug every cable in and end every partition."""
        for host in self.hosts.values():
            self.network.set_cable(host.name, plugged=True)
            self.network.find(host.name)

    def inventory(self, groups: Mapping[str, Sequence[str]] | None = None) -> str:
        """Return an Ansible inventory (INI) of the lab over ssh; see `inventory.render`."""
        return inventory.render(self.files, self._state, groups)

    def write_inventory(self, path: str | Path, groups: Mapping[str, Sequence[str]] | None = None) -> Path:
        """Write the inventory to *path* and return that."""
        Path(path).write_text(self.inventory(groups))
        return Path(path)

    def status(self) -> list[dict[str, Any]]:
        """Return name, address, engine, power, cable and swarm state of every host, as that host sees itself."""
        return in_parallel(_host_status, self.hosts.values())

    def leftovers(self) -> list[str]:
        """Return what there is on this machine of this lab: processes, mounts, namespaces, links, cgroups, files."""
        found = [f"cgroup {name}" for name in cgroup.groups(f"{self.prefix}-")]
        found += [f"process {pid}" for name in cgroup.groups(f"{self.prefix}-") for pid in cgroup.processes(name)]
        found += [f"mount {point}" for point in mounts.below(self.files.directory)]
        found += self.network.leftovers()
        found += [f"file {path}" for path in (self.files.directory, *traces(f"{self.prefix}-")) if path.exists()]
        return found

    def _reload(self) -> None:
        """Take over what other commands have changed in the meantime; hosts that are known keep their objects."""
        known = self.hosts
        self._state = self.files.load() or self._wanted
        self._take_over()
        for name, host in known.items():
            if name in self.hosts and self.hosts[name].address == host.address:
                self.hosts[name] = host

    def _boot_new(self, host: Host) -> None:
        host.prepare()
        host.start()
        host.load_busybox()

    def _start_again(self, names: Sequence[str]) -> None:
        if (self.subnet, self.engine) != (self._wanted.subnet, self._wanted.engine):
            raise LabError(
                f"lab {self.prefix} is up with engine {self.engine} on {self.subnet}. Take it down first, or use another prefix"
            )
        missing = [name for name in names if name not in self.hosts]
        if missing:
            raise LabError(
                f"lab {self.prefix} is up without {', '.join(missing)}. Add them with `lab add`, or take the lab down first"
            )
        raise_inotify_limit()
        self.network.create()

        def start(host: Host) -> None:
            self._boot_new(host)
            if self.unlock_key:
                swarm.unlock(host, self.unlock_key)

        # all at the same time: no manager gets ready without a majority, and no worker without managers
        in_parallel(start, self.hosts.values())

    def _claim(self, names: Sequence[str]) -> None:
        """Begin a new state with these hosts. Raises LabError when another lab has the subnet."""
        self._state = replace(self._wanted, hosts={})
        addresses = iter(Network(self.prefix, self.subnet).addresses())
        try:
            self._state.hosts = {name: HostState(next(addresses), self.engine) for name in names}
        except StopIteration:
            raise LabError(f"lab {self.prefix}: {len(names)} hosts do not fit into {self.subnet}") from None
        self._take_over()
        # first claim, then look: of two that claim the same at the same time none gets it unseen
        self.files.save(self._state)
        for prefix, other in self.files.others().items():
            if self.network.subnet.overlaps(ipaddress.IPv4Network(other.subnet)):
                mounts.remove_tree(self.files.directory)
                raise LabError(f"lab {self.prefix}: lab {prefix} has the subnet {other.subnet}. Use another one")

    def _remove_all(self) -> None:
        """Remove all of this lab that is found on the machine, known to the state or not.

        Raises LabError with what remains when something does.
        """
        for dummy in range(3):  # a command that was killed may leave a child that is just making something
            self._sweep()
            if not self.leftovers():
                return
        raise LabError(f"take lab {self.prefix} down: there remains: {', '.join(self.leftovers())}")

    def _sweep(self) -> None:
        for socket in (*self.files.control_socket("").glob("*"), *self.files.user_sockets()):
            end_connection(socket)
        groups = cgroup.groups(f"{self.prefix}-")
        in_parallel(cgroup.kill, groups)
        in_parallel(cgroup.remove, groups)
        for root in self.files.hosts.glob("*/root"):
            remove_traces(self.network.namespace(root.parent.name), root)
        self.network.remove()
        for path in (self.files.directory, *traces(f"{self.prefix}-")):
            mounts.remove_tree(path)


def raise_inotify_limit(limit: int = 8192) -> None:
    """Allow the kernel's inotify instances that the systemds of many hosts need together."""
    if int(INOTIFY_INSTANCES.read_text()) < limit:
        INOTIFY_INSTANCES.write_text(str(limit))


def _host_status(host: Host) -> dict[str, Any]:
    swarm_state: str = "-"
    if host.power() == "running":
        try:
            status, info = host.api("GET", "/info", timeout=5)
            swarm_state = info["Swarm"]["LocalNodeState"] if status == 200 else f"error {status}"
            if swarm_state == "active":
                swarm_state = "manager" if info["Swarm"]["ControlAvailable"] else "worker"
        except OSError, LabError:
            swarm_state = "no answer"
    return {
        "name": host.name,
        "address": host.address,
        "engine": host.engine,
        "power": host.power(),
        "cable": "in" if host.is_plugged() else "out",
        "swarm": swarm_state,
    }
