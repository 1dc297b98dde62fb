# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lab of a history: what is deployed on it, and what its operator and bad luck do to it without a playbook."""

from __future__ import annotations

import base64
import re
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from helpers.backup import ask, modules
from helpers.moving import is_transfer
from soak import preparation, promises
from soak.problems import CUT, DOWN, Problem, copies_in_place, is_working, link_problems, places, task_problems
from soak.records import Copy, Ledger, Record
from soak.services import BUSYBOX, CONFIG, NETWORK, SECRET, Intent, Json, Service
from soak.state import State, Swarm, broken_links, get, observe

from quorate_lab import Host, Lab, LabError
from quorate_lab.network import mac_address
from quorate_lab.process import in_parallel, wait_until


def within(seconds: float, condition: Callable[[], Any], interval: float = 0.7) -> bool:
    """Ask *condition* until it is true or the time is over, less and less often."""
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(interval)
        interval = min(interval * 1.4, 4)
    return True


class World:
    """
    Attributes:
        members: The hosts that have joined the swarm.
        drained: Those that the operator wants drained.
        has_quorum: False while managers are known to have none.
        moved: The services that were moved since the last deployment.
        damaged: The services whose files were spoilt in place.
    """

    def __init__(self, lab: Lab, ledger: Ledger, services: Iterable[Service]) -> None:
        self.lab = lab
        self.ledger = ledger
        self.services = {service.name: service for service in services}
        self.members = set(lab.hosts)
        self.drained: set[str] = set()
        self.moved: set[str] = set()
        self.damaged: set[str] = set()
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

    def services_with_containers(self) -> set[str]:
        """Return the services of which a host has a container, running or not."""
        containers = [each for host in self.hosts for each in get(host, "/containers/json?all=1") or []]
        return {each["Labels"].get("com.docker.swarm.service.name", "") for each in containers}

    def inspect(self) -> tuple[State, list[Problem]]:
        """Look at the applications. The ledger follows each task that has continued its own data."""
        due = self.ledger.due()
        state = self.observe()
        problems = task_problems(state, self.services.values(), self.active(state), due)
        for copy in self._copies_in_use(state):
            if copy.stream not in due or copy.has(due[copy.stream]):
                self.ledger.adopt(copy)
        return state, problems + link_problems(broken_links(self.hosts, state))

    def _copies_in_use(self, state: State) -> Iterator[Copy]:
        for task in state.tasks:
            if self.services[task.service].runs and is_working(task, self.services[task.service]):
                yield from task.copies.values()
        for service in self.services.values():
            if not service.runs:
                for host in service.eligible(self.members):
                    yield from copies_in_place(state, service, host)

    def active(self, state: State) -> list[str]:
        """The hosts that can run tasks."""
        return [name for name in self.members - self.drained if state.machines[name].role in ("manager", "worker")]

    def of_stack(self, *stacks: str) -> list[str]:
        return [name for name, service in self.services.items() if service.stack in stacks]

    def redefine(self, name: str, **changes: Any) -> None:
        """Edit a stack file."""
        self.services[name] = replace(self.services[name], **changes)

    def follow_move(self, names: Iterable[str]) -> None:
        """Write the constraints that these services have now into their stack files."""
        swarm = self.swarm()
        hostnames = {node["ID"]: node["Description"].get("Hostname") for node in swarm.nodes}
        for name in names:
            constraints = swarm.services[name]["Spec"]["TaskTemplate"].get("Placement", {}).get("Constraints", [])
            self.moved.add(name)
            self.redefine(name, pin="")
            for pin, node in re.findall(r"node\.(id|hostname) ?== ?(\w+)", " ".join(constraints)):
                self.redefine(name, pin=pin, homes=(hostnames.get(node, node),))

    def pin_named_jobs(self, warnings: Iterable[str], target: object) -> None:
        """Pin the jobs to the target of a move in their stack files, if a warning asks for that."""
        for name in re.findall(r"job (\S+) mounts this data too", "\n".join(warnings)):
            if target:
                self.redefine(name, pin="hostname", homes=(str(target),))

    def problems(self, patience: float = 0) -> list[Problem]:
        """The problems that are left after at most *patience* seconds."""
        found: list[Problem] = []

        def are_gone() -> bool:
            found[:] = self.inspect()[1]
            return not any(problem.kind in (DOWN, CUT) for problem in found)

        within(patience, are_gone)
        return found

    def leftovers(self, state: State | None = None) -> list[tuple[str, str]]:
        return promises.leftovers(state or self.observe(), self.services, self.drained, self.moved)

    def read_only_parents(self) -> list[str]:
        """The read-only directories around writable data. They are backed up only if they are named."""
        data = [mount.source for service in self.services.values() for mount in service.data]
        provided = {mount.source for service in self.services.values() for mount in service.provided}
        return [path for path in sorted(provided) if any(source.startswith(f"{path}/") for source in data)]

    def destroyed(self) -> list[Record]:
        """The newest record of each stream whose data no host has in place."""
        due = self.ledger.due().values()
        state = self.observe()
        return [record for record in due if not places(state, self.services[record.service], record)]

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
        if any(self._is_updating(service) for service in state.swarm.services.values()):
            return False
        services = {each["ID"]: self.services[name] for name, each in state.swarm.services.items()}
        tasks = [task for task in tasks if task["ServiceID"] in services]
        if any(services[task["ServiceID"]].is_job and _is_busy(task, up) for task in tasks):
            return False
        tasks = [task for task in tasks if services[task["ServiceID"]].runs]
        working = {task.container for task in state.tasks if is_working(task, self.services[task.service])}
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

    def _is_updating(self, service: Json) -> bool:
        return (
            self.services[service["Spec"]["Name"]].runs and service.get("UpdateStatus", {}).get("State") == "updating"
        )

    def wait_for_modules(self) -> None:
        """Wait until the hosts have finished what a killed controller has begun. A transfer waits for the rerun."""
        within(180, lambda: all(is_transfer(pid) for host in self.hosts if host.pid for pid in modules(host)))

    def install(self) -> None:
        """Deploy the stacks for the first time."""
        self.ask("POST", "/networks/create", {"Name": NETWORK, "Driver": "overlay"})
        self.ask("POST", "/configs/create", {"Name": CONFIG, "Data": base64.b64encode(b"settings").decode()})
        self.create_secret(SECRET)
        for name in self.lab.hosts:
            self.provision(name)
            self.label(name)
        swarm = self.swarm()
        stopped = [name for name, service in self.services.items() if service.intent == Intent.STOPPED]
        for name in stopped:
            self.redefine(name, intent=Intent.RUNNING)
        for service in self.services.values():
            if service.homes:
                self.prepare(service.homes[0], [*preparation.image(service), *preparation.first_data(service)])
        for service in self.services.values():
            self._create(service, swarm)
        self.problems(patience=120)
        self.settle()
        for name in stopped:
            self.redefine(name, intent=Intent.STOPPED)
        self.deploy()
        self.settle()
        problems = self.problems(patience=30)
        if problems:
            raise LabError(f"the stacks do not start: {problems[0].message}")
        wait_until(lambda: self._has_begun(stopped), timeout=60, what="acknowledgements")

    def _has_begun(self, stopped: Collection[str]) -> bool:
        state, dummy = self.inspect()
        written = [each.stream for each in self.ledger.due().values() if self.services[each.service].writes]
        jobs = {name for name, service in self.services.items() if service.is_job}
        return (
            all(map(self.ledger.has_heard, written))
            and jobs == {run.service for run in self.ledger.job_runs}
            and not any(task.service in stopped for task in state.tasks)
        )

    def _create(self, service: Service, swarm: Swarm) -> None:
        """An unpinned service starts on its homes, so that the seed decides where its data is."""
        if service.homes and not service.pin:
            others = [f"node.hostname!={name}" for name in self.lab.hosts if name not in service.homes]
            service = replace(service, rules=(*service.rules, *others))
        ask(self.lab.hosts[swarm.manager], "POST", "/services/create", self._spec(service, swarm))

    def _spec(self, service: Service, swarm: Swarm) -> Json:
        ready = [node for node in swarm.nodes if node["Status"]["State"] != "down"]
        nodes = {node["Description"].get("Hostname"): node["ID"] for node in [*swarm.nodes, *ready]}
        return service.spec(self.lab.network.gateway, {**nodes, **swarm.objects})

    def deploy(self, names: Iterable[str] | None = None, *, force: bool = False) -> None:
        """Write the specs of these services, or of all, as `docker stack deploy` does. That can start jobs again."""
        names = list(self.services if names is None else names)
        self.moved -= set(names)
        swarm = self.swarm()
        manager = self.lab.hosts[swarm.manager]

        def update(service: Service) -> bool:
            current = get(manager, f"/services/{service.name}")
            if not current:
                return False
            spec = self._spec(service, swarm)
            spec["TaskTemplate"]["ForceUpdate"] = current["Spec"]["TaskTemplate"].get("ForceUpdate", 0) + force
            path = f"/services/{current['ID']}/update?version={current['Version']['Index']}"
            return bool(manager.api("POST", path, spec)[0] == 200)

        in_parallel(lambda service: within(20, lambda: update(service)), [self.services[name] for name in names])

    def start_scheduled_jobs(self) -> None:
        """Do what swarm-cronjob does, and wait until each job has begun. A global one begins on one host after another."""
        jobs = {name for name, service in self.services.items() if service.is_scheduled}
        known = len(self.ledger.job_runs)
        if jobs:
            slots = {(run.service, run.slot) for run in self.ledger.job_runs if run.service in jobs}
            self.deploy(jobs, force=True)
            within(60, lambda: slots <= {(run.service, run.slot) for run in self.ledger.job_runs[known:]})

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

    def prepare(self, name: str, commands: Iterable[str]) -> None:
        if script := "\n".join(commands):
            host = self.lab.hosts[name]
            host.run(["sh", "-ec", preparation.for_profile(script, host.kind.profile)])

    def provision(self, name: str, *, with_directories: bool = True) -> None:
        """Give a host the files that its services read, and empty directories for their data."""
        commands = list(preparation.link_to_volumes(self.lab.hosts[name].kind.profile))
        for service in self.services.values():
            if not service.pin or name in service.homes:
                commands += preparation.provided_files(service)
                commands += preparation.empty_directories(service) if with_directories else ()
        self.prepare(name, commands)

    def join(self, name: str, engine: str) -> None:
        """Boot a worker, and join it by hand."""
        self.add(name, engine)
        swarm = self.swarm()
        request = {
            "ListenAddr": "0.0.0.0:2377",
            "AdvertiseAddr": self.addresses[name],
            "RemoteAddrs": [self.addresses[swarm.manager]],
            "JoinToken": swarm.settings["JoinTokens"]["Worker"],
        }
        ask(self.lab.hosts[name], "POST", "/swarm/join", request)
        self.members.add(name)
        self.problems(patience=60)
        self.settle()

    def retire(self, name: str) -> None:
        """Destroy a host for good, with the data that belongs to it."""
        self.destroy([name])
        for record in self.ledger.due().values():
            if record.slot == name:
                self.ledger.forget(record.stream)

    def destroy(self, names: Sequence[str]) -> None:
        in_parallel(Host.kill, [self.lab.hosts[name] for name in names])
        for name in names:
            self.lab.rm(name)
            self.members.discard(name)

    def add(self, name: str, engine: str, *, keeps_address: bool = False, is_blank: bool = False) -> None:
        """Boot a host. A blank one has no image, and none of the files that its services read."""
        if not keeps_address:
            self.addresses[name] = next(self._unused_addresses)
        host = self.lab.add(name, address=self.addresses[name], engine=engine)
        if is_blank:
            host.docker("image", "rm", BUSYBOX)
            self.prepare(name, preparation.link_to_volumes(host.kind.profile))
        else:
            self.provision(name, with_directories=False)

    def renumber(self, name: str) -> None:
        """The MAC address changes too, so that ARP caches stay valid if a fresh host takes over the new address."""
        host, old = self.lab.hosts[name], self.addresses[name]
        self.addresses[name] = next(self._unused_addresses)
        host.forget_connections()
        host.run(f"ip link set eth0 address {mac_address(self.addresses[name])}")
        host.run(f"ip address del {old}/24 dev eth0 && ip address add {self.addresses[name]}/24 dev eth0")

    def stop_engine(self, name: str) -> None:
        self.lab.hosts[name].run("systemctl stop docker.socket docker.service")


def _container(task: Json) -> str:
    return str(task["Status"].get("ContainerStatus", {}).get("ContainerID", ""))[:12]


def _is_busy(task: Json, up: Collection[str]) -> bool:
    """The scheduler gives a pending task an error once it has found no node for it."""
    status = task["Status"]
    if task["DesiredState"] not in ("running", "complete"):
        return False
    if status["State"] in ("new", "pending"):
        return not status.get("Err")
    return task.get("NodeID") in up and status["State"] not in ("complete", "failed", "rejected", "shutdown")


def _is_rejected_again(task: Json, tasks: Sequence[Json]) -> bool:
    """Whether Swarm keeps trying to start this slot on a node that lacks its image or path."""
    of_slot = [each for each in tasks if (each["ServiceID"], each.get("Slot")) == (task["ServiceID"], task.get("Slot"))]
    return sum(each["Status"]["State"] in ("rejected", "failed") for each in of_slot) >= 3
