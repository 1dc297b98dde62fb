# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the hosts of one swarm reported at one time."""

import dataclasses
import functools

from ....module_utils.encoding import Json
from ....module_utils.engine.model import Node, Task
from ....module_utils.engine.services.activity import Activity, abandoned_tasks, has_started
from ....module_utils.engine.services.host_storage import HostStorage
from ....module_utils.engine.services.placement import eligible_nodes
from ....module_utils.engine.services.running_tasks import by_service
from ....module_utils.results.info import GOSSIP_PORT, ApplicationsInfo
from ....module_utils.workloads.data_location import TaskData, locate_data
from ....module_utils.workloads.workload import Workloads
from ...framework.planning.accepted_findings import AcceptedFindings
from ...framework.planning.host_info import HostInfo
from ...framework.planning.plan import Play
from ...framework.planning.swarm_workloads import workloads_of
from ...framework.planning.swarms import Swarm, hosts_of

_DEFAULT_DATA_PATH_PORT = 4789


@dataclasses.dataclass(frozen=True)
class Observation:
    """The input of the application checks: results of swarm_info with nodes, identity, applications and overlay."""

    play: Play
    swarm: Swarm

    @property
    def nodes(self) -> list[Node]:
        """The nodes of the swarm. Empty without a leader."""
        return self.swarm.view.nodes

    @property
    def data_path_port(self) -> int:
        """The UDP port of the overlay networks."""
        cluster = self.swarm.view.facts.cluster
        return (cluster.data_path_port if cluster else 0) or _DEFAULT_DATA_PATH_PORT

    @property
    def gossip_remedy_ports(self) -> str:
        """The ports to open if gossip is blocked. Without gossip, nothing tests that of the data path, so it is among them."""
        return f"{GOSSIP_PORT}/tcp, {GOSSIP_PORT}/udp and {self.data_path_port}/udp"

    @property
    def applications(self) -> ApplicationsInfo | None:
        """The application facts that the API host reported. None without a leader."""
        return self.swarm.view.facts.applications

    @functools.cached_property
    def hosts(self) -> dict[str, str]:
        """The inventory host of each node ID, where known."""
        return hosts_of(self.swarm.infos, self.nodes)

    @functools.cached_property
    def workloads(self) -> Workloads:
        """The services, and the tasks that run or are about to."""
        return workloads_of(self.play, self.swarm.view, self.swarm.infos.values())

    @property
    def history(self) -> list[Task]:
        """All tasks that the managers remember, including those that have ended."""
        return self.applications.history if self.applications else []

    @functools.cached_property
    def histories(self) -> dict[str, list[Task]]:
        """The task history by service ID."""
        return by_service(self.history)

    @functools.cached_property
    def specs(self) -> dict[str, Json]:
        """The service specs by service ID."""
        return {service["ID"]: service["Spec"] for service in self.workloads.services}

    @functools.cached_property
    def accepted(self) -> AcceptedFindings:
        names = ((self.hosts.get(node.id), node.hostname, node.id) for node in self.nodes)
        return AcceptedFindings(self.play.shared.swarm_accepted_findings, names)

    @functools.cached_property
    def storage(self) -> dict[str, HostStorage]:
        """The volumes and task containers of each host that reported them."""
        reported = {host: info.facts.applications for host, info in self.swarm.infos.items()}
        return {host: facts.storage for host, facts in reported.items() if facts}

    @functools.cached_property
    def task_data(self) -> dict[str, list[TaskData]]:
        """Where the local data of each task is, by the ID of its replicated service."""
        workloads = dataclasses.replace(self.workloads, tasks=self.history or self.workloads.tasks)
        hosts = {node_id: self.storage[host] for node_id, host in self.hosts.items() if host in self.storage}
        found: dict[str, list[TaskData]] = {}
        for task in locate_data(workloads, hosts):
            found.setdefault(task.service_id, []).append(task)
        return found

    def eligible_nodes(self, spec: Json) -> set[str]:
        """Return the IDs of the nodes that may run the tasks of a service now."""
        return set(eligible_nodes(self.workloads.places, spec))

    def abandoned(self, service_id: str) -> list[Task]:
        """Return the ended tasks of a server that should be replaced, and are not because of its restart policy."""
        spec = self.specs.get(service_id)
        if spec is None or service_id in self.workloads.jobs:
            return []
        ended = abandoned_tasks(spec, self.histories[service_id])
        if not ended or "Replicated" in spec["Mode"]:
            return ended
        eligible = self.eligible_nodes(spec)
        return [task for task in ended if task.node_id in eligible]

    def stranded(self, service: Json) -> list[Task]:
        """Return the former tasks of a global server that no node may run now. Swarm shows it as complete, with 0 of 0."""
        if "Global" not in service["Spec"]["Mode"] or service["ID"] in self.workloads.jobs:
            return []
        if self.workloads.activity(service) is not Activity.STOPPED or self.eligible_nodes(service["Spec"]):
            return []
        # Swarm may reject a running task when its node ceases to meet the constraints.
        return [task for task in self.histories[service["ID"]] if has_started(task) or task.state == "rejected"]

    def info_of(self, node: Node) -> HostInfo | None:
        """Return what a node's host reported, or None if it is not in the play."""
        return self.swarm.infos.get(self.hosts.get(node.id, ""))

    def name_of(self, node: Node) -> str:
        """Return a node's inventory host, or else its host name and ID."""
        return self.hosts.get(node.id) or node.name
