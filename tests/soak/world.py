# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lab of a history: what is deployed on it, and what its operator and bad luck do to it without a playbook."""

from __future__ import annotations

import base64
import time
from collections.abc import Callable, Collection, Iterable, Sequence
from pathlib import Path
from typing import Any

from helpers.backup import ask, modules
from helpers.moving import is_transfer
from soak import promises
from soak.promises import LOST, Problem
from soak.records import Ledger, Record
from soak.stacks import NETWORK, SECRET, Json, Service
from soak.state import State, Swarm, broken_links, copies_on, get, observe

from quorate_lab import Host, Lab, LabError
from quorate_lab.process import in_parallel, wait_until


def within(seconds: float, condition: Callable[[], Any], interval: float = 0.7) -> bool:
    """Ask *condition* until it is true or the time is over."""
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(interval)
    return True


class World:
    """
    Attributes:
        members: The hosts that have joined the swarm.
        drained: Those that the operator wants drained.
        has_quorum: False while managers are known to have none.
    """

    def __init__(self, lab: Lab, ledger: Ledger, services: Iterable[Service]) -> None:
        self.lab = lab
        self.ledger = ledger
        self.services = {service.name: service for service in services}
        self.members = set(lab.hosts)
        self.drained: set[str] = set()
        self.has_quorum = True
        self.addresses = {name: host.address for name, host in lab.hosts.items()}
        self._unused_addresses = iter(lab.network.addresses()[20:])

    @property
    def hosts(self) -> list[Host]:
        return list(self.lab.hosts.values())

    @property
    def managers(self) -> list[str]:
        return sorted(name for name in self.lab.hosts if name.startswith("m"))

    @property
    def workers(self) -> list[str]:
        return sorted(name for name in self.lab.hosts if name.startswith("w"))

    def write_inventory(self, path: Path) -> None:
        text = self.lab.inventory({"swarm_managers": self.managers, "swarm_workers": self.workers})
        for name, host in self.lab.hosts.items():
            text = text.replace(f"={host.address} ", f"={self.addresses[name]} ")
        path.write_text(text)

    def observe(self) -> State:
        return observe(self.hosts, has_quorum=self.has_quorum)

    def swarm(self) -> Swarm:
        """Raises LabError if no manager answers within a minute."""
        found: list[Swarm | None] = []

        def answers() -> bool:
            found.append(self.observe().swarm)
            return found[-1] is not None

        if not within(60, answers) or not found[-1]:
            raise LabError("no manager answers")
        return found[-1]

    def ask(self, method: str, path: str, body: object = None) -> Any:
        return ask(self.lab.hosts[self.swarm().manager], method, path, body)

    def inspect(self) -> tuple[State, list[Problem]]:
        """Look at the applications. The ledger follows each task that has continued its own data."""
        due = self.ledger.due()
        state = self.observe()
        active = [name for name in self.members - self.drained if state.machines[name].role in ("manager", "worker")]
        problems = promises.task_problems(state, self.services.values(), active, due)
        for task in state.tasks:
            if task.service in self.services and promises.is_working(task, self.services[task.service]):
                for stream, copy in task.copies.items():
                    if stream not in due or copy.has(due[stream]):
                        self.ledger.adopt(copy)
        return state, problems + promises.link_problems(broken_links(self.hosts, state))

    def problems(self, patience: float = 0) -> list[Problem]:
        """The problems that are left after at most *patience* seconds."""
        found: list[Problem] = []

        def are_gone() -> bool:
            found[:] = self.inspect()[1]
            return all(problem.kind in (promises.LEFT, LOST) for problem in found)

        within(patience, are_gone)
        return found

    def leftovers(self, state: State | None = None) -> list[tuple[str, str]]:
        return promises.leftovers(state or self.observe(), self.services, self.drained)

    def destroyed(self) -> list[Record]:
        """The newest record of each stream whose data is on no disk."""
        due = self.ledger.due().values()
        copies = [copy for host in self.hosts for copy in copies_on(host)]
        return [record for record in due if not any(copy.has(record) for copy in copies)]

    def settle(self, absent: Collection[str] = ()) -> None:
        """Wait until Swarm has reacted to what has happened. The hosts *absent* run, but cannot reach a manager."""
        if self.has_quorum:
            within(100, lambda: self._is_quiet(absent), interval=1)

    def _is_quiet(self, absent: Collection[str]) -> bool:
        state = self.observe()
        tasks = get(self.lab.hosts[state.swarm.manager], "/tasks") if state.swarm else None
        if not state.swarm or tasks is None:
            return False
        up = {each.node_id for each in state.machines.values() if each.node_id and each.name not in absent}
        if any(node["Status"]["State"] != ("ready" if node["ID"] in up else "down") for node in state.swarm.nodes):
            return False
        working = {
            task.container
            for task in state.tasks
            if task.service in self.services and promises.is_working(task, self.services[task.service])
        }
        unwanted = {
            _container(task) for task in tasks if task["DesiredState"] != "running" and task.get("NodeID") in up
        }
        wanted = [task for task in tasks if task["DesiredState"] in ("ready", "running")]
        return not working & unwanted and all(
            task["Status"]["State"] == "pending"
            or _is_rejected_again(task, tasks)
            or (task["Status"]["State"] == "running" and _container(task) in working and task["NodeID"] in up)
            for task in wanted
        )

    def wait_for_modules(self) -> None:
        """Wait until the hosts have finished what a killed controller has begun. A transfer waits for the rerun."""
        within(180, lambda: all(is_transfer(pid) for host in self.hosts if host.pid for pid in modules(host)))

    def install(self) -> None:
        """Deploy the stacks for the first time."""
        self.ask("POST", "/networks/create", {"Name": NETWORK, "Driver": "overlay"})
        self.create_secret(SECRET)
        for name in self.lab.hosts:
            self.provision(name)
            self.label(name)
        for service in self.services.values():
            if service.preparation:
                self.lab.hosts[service.homes[0]].run(service.preparation)
        for service in self.services.values():
            self._create(service)
        self.problems(patience=90)
        self.deploy()
        problems = self.problems(patience=30)
        if problems:
            raise LabError(f"the stacks do not start: {problems[0].message}")
        wait_until(lambda: all(map(self.ledger.has_heard, self.ledger.due())), timeout=30, what="acknowledgements")

    def _create(self, service: Service) -> None:
        """An unpinned service starts on its homes, so that the seed decides where its data is."""
        swarm = self.swarm()
        spec = self._spec(service, swarm)
        if service.homes and not service.pin:
            others = [name for name in self.lab.hosts if name not in service.homes]
            spec["TaskTemplate"]["Placement"]["Constraints"] = [f"node.hostname!={name}" for name in others]
        ask(self.lab.hosts[swarm.manager], "POST", "/services/create", spec)

    def _spec(self, service: Service, swarm: Swarm) -> Json:
        ready = [node for node in swarm.nodes if node["Status"]["State"] != "down"]
        nodes = {node["Description"].get("Hostname"): node["ID"] for node in [*swarm.nodes, *ready]}
        return service.spec(self.lab.network.gateway, {**nodes, **swarm.objects})

    def deploy(self) -> None:
        """Write the spec of each service again, as `docker stack deploy` of unchanged files does."""
        swarm = self.swarm()
        manager = self.lab.hosts[swarm.manager]

        def update(service: Service) -> bool:
            current = get(manager, f"/services/{service.name}")
            if not current:
                return False
            spec = self._spec(service, swarm)
            spec["TaskTemplate"]["ForceUpdate"] = current["Spec"]["TaskTemplate"].get("ForceUpdate", 0)
            path = f"/services/{current['ID']}/update?version={current['Version']['Index']}"
            return bool(manager.api("POST", path, spec)[0] == 200)

        in_parallel(lambda service: within(20, lambda: update(service)), self.services.values())

    def create_secret(self, name: str) -> None:
        self.ask("POST", "/secrets/create", {"Name": name, "Data": base64.b64encode(name.encode()).decode()})

    def update_node(self, name: str, *options: str) -> None:
        node = self.observe().machines[name].node_id
        self.lab.hosts[self.swarm().manager].docker("node", "update", *options, node)

    def label(self, name: str) -> None:
        self.update_node(name, "--label-add", f"home={name}")

    def drain(self, name: str) -> None:
        self.drained.add(name)
        self.update_node(name, "--availability", "drain")

    def activate(self) -> None:
        while self.drained:
            self.update_node(self.drained.pop(), "--availability", "active")

    def provision(self, name: str) -> None:
        """Create the empty directories that the services of a host need."""
        for service in self.services.values():
            if service.directories and name in service.homes:
                self.lab.hosts[name].run(["mkdir", "-p", *service.directories])

    def destroy(self, names: Sequence[str]) -> None:
        in_parallel(Host.kill, [self.lab.hosts[name] for name in names])
        for name in names:
            self.lab.rm(name)
            self.members.discard(name)

    def add(self, name: str, engine: str, *, keeps_address: bool = False) -> None:
        if not keeps_address:
            self.addresses[name] = next(self._unused_addresses)
        self.lab.add(name, address=self.addresses[name], engine=engine)

    def renumber(self, name: str) -> None:
        host, old = self.lab.hosts[name], self.addresses[name]
        self.addresses[name] = next(self._unused_addresses)
        host.forget_connections()
        host.run(f"ip address del {old}/24 dev eth0 && ip address add {self.addresses[name]}/24 dev eth0")

    def stop_engine(self, name: str) -> None:
        self.lab.hosts[name].run("systemctl stop docker.socket docker.service")


def _container(task: Json) -> str:
    return str(task["Status"].get("ContainerStatus", {}).get("ContainerID", ""))[:12]


def _is_rejected_again(task: Json, tasks: Sequence[Json]) -> bool:
    """Whether Swarm keeps trying to start this slot on a node that lacks its image or path."""
    of_slot = [each for each in tasks if (each["ServiceID"], each.get("Slot")) == (task["ServiceID"], task.get("Slot"))]
    return sum(each["Status"]["State"] in ("rejected", "failed") for each in of_slot) >= 3
