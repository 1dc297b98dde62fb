# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A swarm with the workloads of a real site, and the check that an operation has not harmed it.

    swarm = realistic_swarm(lab_factory, managers=3, workers=1, on="m2")
    playbook(swarm.lab, "backup")
    swarm.check()

realistic_workloads.py lists what runs. The check compares facts, each under a path:

    swarm/RootCA, swarm/JoinTokens/Manager, swarm/UnlockKey, swarm/ID, swarm/Spec/...
    node/m1/Role, node/m1/Availability, node/m1/Labels/rack, node/m1/State
    address/m1/listen, address/m1/data-path
    service/db/..., network/front/..., secret/password/..., config/settings/...
    running/web, running/console   what runs
    runs/migrate                   the tasks of the finished job
    data/db, data/shard.2          what the running task finds in its volume
    empty/db/m3                    db started without its data on m3, at any time
    orphan/db/m3                   a container that Swarm no longer accounts for

Objects are matched by name, so new IDs are no difference; a reference to an ID that no longer exists is one.
"""

from __future__ import annotations

import ipaddress
import time
import uuid
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from fnmatch import fnmatchcase
from http.client import HTTPException
from pathlib import Path

from quorate_lab import Host, Lab
from quorate_lab.errors import LabError
from quorate_lab.process import wait_until

from .backup import ask, is_healthy
from .realistic_facts import (
    Facts,
    read_empty_starts,
    read_inside_containers,
    read_settings,
    read_workloads,
    running_containers,
)
from .realistic_workloads import BIND_SOURCE, DATA_FILE, EMPTY_MARK, STATEFUL, deploy

#: In `changed`: the path must differ from before, whatever its new value is.
DIFFERENT = object()
#: What a restore changes.
NEW_TOKENS = dict.fromkeys(("swarm/JoinTokens/Manager", "swarm/JoinTokens/Worker"), DIFFERENT)
#: What a rotation of the root CA changes.
NEW_TRUST = dict.fromkeys(("swarm/RootCA", "swarm/JoinTokens", "swarm/Spec/CAConfig/ForceRotate"), DIFFERENT)

_NO_ANSWER = (AssertionError, OSError, HTTPException, LabError)


class Damaged(AssertionError):
    """The check failed; *problems* describes each difference under its path."""

    def __init__(self, problems: Mapping[str, str]) -> None:
        super().__init__("\n".join(f"{path}: {problem}" for path, problem in sorted(problems.items())))
        self.problems = problems


def realistic_swarm(
    lab_factory: Callable[..., Lab],
    managers: int = 3,
    workers: int = 1,
    autolock: bool = False,
    *,
    on: str | None = None,
    place: Mapping[str, str | Sequence[str]] | None = None,
    without: Collection[str] = (),
) -> RealisticSwarm:
    """Bring up a lab with the realistic swarm.

    Args:
        on: The host on which the workloads start; by default the last one. The second slots of shard and web start on
            the last of the other hosts, if there is one.
        place: Exceptions to that, with one host per slot: {"db": "m2", "shard": ["w1", "w2"]}.
        without: Workloads to leave out.
    """
    lab = lab_factory(managers, workers, form_swarm=False)
    first = on or list(lab.hosts)[-1]
    second = next((name for name in reversed(lab.hosts) if name != first), first)
    placement = {name: [first] for name in ("db", "files", "ledger", "once", "batch", "migrate", "console")}
    placement |= {"shard": [first, second], "web": [first, second]}
    unknown = {*(place or {}), *without} - {*placement, "exporter"}
    assert not unknown, f"no such workloads: {unknown}"
    for name, hosts in (place or {}).items():
        placement[name] = [hosts] if isinstance(hosts, str) else list(hosts)

    form(lab, autolock=autolock)
    _rotate_ca(lab.hosts["m1"])
    deploy(lab, placement, without)
    placement["exporter"] = list(lab.hosts)
    _wait_for_workloads(lab, {name: hosts for name, hosts in placement.items() if name not in without})
    _write_data(lab)
    return RealisticSwarm(lab)


def form(lab: Lab, *, autolock: bool = False) -> None:
    """Form an empty swarm with custom listen and data-path addresses, of hosts that are in none."""
    addresses = {}
    for name, host in lab.hosts.items():
        _prepare(host)
        addresses[name] = {"ListenAddr": f"{host.address}:2377", "DataPathAddr": data_path_address(host)}
    lab.form_swarm(autolock=autolock, addresses=addresses)


def data_path_address(host: Host) -> str:
    """The second address of a host, which carries its overlay traffic."""
    return str(ipaddress.IPv4Address(host.address) + 100)


def add_data_path_address(host: Host) -> None:
    """Overlay traffic must also leave from that address, because VXLAN drops it if it comes from another one."""
    address = data_path_address(host)
    host.run(
        f"ip address replace {address}/32 dev eth0 && ip route replace default dev eth0 src {address} table 100"
        " && { ip rule del priority 100 2>/dev/null; ip rule add priority 100 ipproto udp dport 4789 table 100; }"
    )


class RealisticSwarm:
    """The swarm of a lab, with a record of its state to check against."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self._fresh_hosts: set[str] = set()
        self.record()

    def record(self) -> None:
        """Take the present state as the one that later checks expect."""
        self._recorded = self._read(self._members())

    @property
    def manager(self) -> Host:
        """A manager that answers."""
        return _manager_among(self._members())

    def host_of(self, workload: str) -> str:
        """The name of the host that runs a workload, such as db, shard.2 or console."""
        (name,) = {each.host.name for each in running_containers(self._members()) if each.workload == workload}
        return name

    def add_host(self, name: str, address: str | None = None) -> Host:
        """Boot a fresh host that has a data-path address and an empty directory for the bind mount."""
        host = self.lab.add(name, address=address)
        _prepare(host)
        self._fresh_hosts.add(name)
        return host

    def erase_state(self, name: str) -> None:
        """Stop a host's engine and delete its swarm state, which has the only record of its addresses."""
        self.lab.host(name).run("systemctl stop docker.socket docker.service && rm -r /var/lib/docker/swarm")
        self._fresh_hosts.add(name)

    def write_inventory(self, path: Path, groups: Mapping[str, Sequence[str]] | None = None) -> Path:
        """Write an inventory that sets the addresses of fresh hosts. The other hosts must keep theirs unaided."""
        lines = [
            f"{name} swarm_listen_address={host.address} swarm_data_path_address={data_path_address(host)}"
            for name, host in self.lab.hosts.items()
            if name in self._fresh_hosts
        ]
        path.write_text("\n".join([*lines, self.lab.inventory(groups)]))
        return path

    def check(
        self,
        *,
        changed: Mapping[str, object] | None = None,
        added: Collection[str] = (),
        gone: Collection[str] = (),
        stopped: Collection[str] = (),
        lost_data: Collection[str] = (),
        ignore: Collection[str] = (),
        timeout: float = 90,
    ) -> None:
        """Verify that the swarm is as recorded, except for the given differences. A path includes all below it.

        Args:
            changed: Paths that must have a new value: {"node/m1/Availability": "drain", "swarm/RootCA": DIFFERENT}.
            added: Objects that must be new, such as node/m4. A new node must be ready and have its custom addresses.
            gone: Objects that must no longer exist, such as node/m3 or service/batch.
            stopped: Workloads that must no longer run, such as console.
            lost_data: Workloads that may have started empty, such as db or shard.2.
            ignore: Paths that are not compared; * is a wildcard.
            timeout: Seconds that the swarm may take to converge.

        Raises:
            Damaged: With every other difference.
        """
        removed = [path.removeprefix("service/") for path in gone if path.startswith("service/")]
        absent = [*gone]
        for name in (*stopped, *removed):
            absent += [f"running/{name}", f"runs/{name}", f"data/{name}", f"data/{name}.*"]
        required = {f"{path}/State": "ready" for path in added if path.startswith("node/")}
        expectation = _Expectation(
            before={path: value for path, value in self._recorded.items() if not _is_below(path, absent)},
            changed={**dict.fromkeys(added, DIFFERENT), **required, **(changed or {})},
            ignored=[*ignore, *(f"{kind}/{name}" for name in lost_data for kind in ("data", "empty"))],
        )
        deadline = time.monotonic() + timeout
        while True:
            is_last = time.monotonic() >= deadline
            try:
                problems = self._problems(expectation, complete=is_last)
            except _NO_ANSWER as error:
                problems = {"api": str(error)}
            if not problems:
                return
            if is_last or any(path.startswith("empty/") for path in problems):
                raise Damaged(problems)
            time.sleep(1)

    def _problems(self, expectation: _Expectation, *, complete: bool) -> dict[str, str]:
        """Compare once. Unless *complete*, the slow readers wait until everything else is right."""
        members = self._members()
        facts = self._read(members)
        addresses = {}
        for host in members:
            addresses[f"address/{host.name}/listen"] = host.address
            addresses[f"address/{host.name}/data-path"] = data_path_address(host)
        problems = expectation.compare(facts | addresses, addresses)
        if complete or all(_is_below(path, ["address", "secret"]) for path in problems):
            problems = expectation.compare(facts | read_inside_containers(members), addresses)
        return problems

    def _read(self, members: Sequence[Host]) -> Facts:
        manager = _manager_among(members)
        return read_settings(manager) | read_workloads(manager, members) | read_empty_starts([*self.lab.hosts.values()])

    def _members(self) -> list[Host]:
        """The hosts that are up, connected and active in a swarm."""
        members = []
        for host in self.lab.hosts.values():
            # A request to the socket would start a stopped engine, and hide that it was left stopped.
            if host.power() == "running" and host.is_plugged() and (host.disk / "run/docker.pid").exists():
                with suppress(*_NO_ANSWER):
                    if ask(host, "GET", "/info")["Swarm"]["LocalNodeState"] == "active":
                        members.append(host)
        return members


@dataclass(frozen=True)
class _Expectation:
    before: Facts
    changed: Mapping[str, object]
    ignored: Sequence[str]

    def compare(self, found: Facts, addresses: Facts) -> dict[str, str]:
        before = self.before | addresses
        exact = {path: value for path, value in self.changed.items() if value is not DIFFERENT}
        free = self.changed.keys() - exact.keys()
        expected = before | exact
        problems = {}
        for path in _differing(expected, found):
            if path in exact or not _is_below(path, [*free, *self.ignored]):
                problems[path] = f"expected {expected.get(path)!r}, found {found.get(path)!r}"
        for path in free:
            if not any(_is_below(each, [path]) for each in _differing(before, found)):
                problems[path] = "expected a change, found none"
        return problems


def _differing(one: Facts, other: Facts) -> list[str]:
    return [path for path in one | other if one.get(path) != other.get(path)]


def _is_below(path: str, patterns: Collection[str]) -> bool:
    return any(fnmatchcase(path, pattern) or fnmatchcase(path, f"{pattern}/*") for pattern in patterns)


def _manager_among(hosts: Sequence[Host]) -> Host:
    for host in hosts:
        if host.api("GET", "/swarm")[0] == 200:
            return host
    raise AssertionError("no manager answers")


def _prepare(host: Host) -> None:
    add_data_path_address(host)
    host.run(f"mkdir -p {BIND_SOURCE}")


def _rotate_ca(manager: Host) -> None:
    old_root = ask(manager, "GET", "/swarm")["TLSInfo"]["TrustRoot"]
    manager.docker("swarm", "ca", "--rotate", "--detach")

    def is_rotated() -> bool:
        roots = {node["Description"]["TLSInfo"]["TrustRoot"] for node in ask(manager, "GET", "/nodes")}
        return old_root not in roots and is_healthy(manager)

    wait_until(is_rotated, timeout=120, what="the rotation of the root CA", interval=0.5)


def _wait_for_workloads(lab: Lab, placement: Mapping[str, Sequence[str]]) -> None:
    hosts = list(lab.hosts.values())
    expected = sorted((name, host) for name in placement if name != "migrate" for host in placement[name])

    def all_run() -> bool:
        states = [task["Status"]["State"] for task in ask(hosts[0], "GET", "/tasks")]
        if not set(states) <= {"running", "complete", "failed", "rejected"}:
            return False
        if "migrate" in placement and "complete" not in states:
            return False
        return sorted((each.service or each.name, each.host.name) for each in running_containers(hosts)) == expected

    try:
        wait_until(all_run, timeout=120, what="the workloads", interval=0.5)
    except LabError as error:
        tasks = hosts[0].run("docker service ps --no-trunc $(docker service ls -q)").stdout
        raise LabError(f"{error}:\n{tasks}") from error


def _write_data(lab: Lab) -> None:
    for container in running_containers(list(lab.hosts.values())):
        if container.service in STATEFUL and container.data:
            mark = container.data / EMPTY_MARK
            wait_until(mark.exists, timeout=30, what=f"the first start of {container.workload}")
            (container.data / DATA_FILE).write_text(f"{container.workload} {uuid.uuid4().hex[:8]}")
            mark.unlink()
