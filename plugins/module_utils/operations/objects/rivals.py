# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what has happened to the data and the ports of a service while it was away: other writers, and newer images. Pure."""

from __future__ import annotations

import dataclasses
import fnmatch
import posixpath
import typing as t

from ...encoding import Json
from ...engine.model import Task
from ...engine.services.activity import Activity, activity_of
from ...engine.services.creation import contested_ports
from ...engine.services.host_storage import StandaloneMount
from ...engine.services.placement import SchedulerNode, constraints_of, is_active, qualifies, reserved_ports
from ...engine.services.storage import (
    TEMPLATE,
    LocalData,
    Policy,
    bound_path,
    disposable_patterns,
    driver_of,
    is_anonymous,
    is_named,
    is_shared_volume,
    is_system_path,
    mounts_of,
    paths_overlap,
    rendered,
)
from ...raft.lookup import PastTask, ServiceVersion
from ...workloads.overrides.spec_edits import with_added_constraints, with_replicas

#: No node meets this constraint. It stops a service that has no number of replicas.
NO_NODE = "node.id==stopped-by-bring-back"


@dataclasses.dataclass(frozen=True)
class WrittenData:
    """A volume or a directory to which a service can write."""

    data: LocalData
    path: str  #: on the host; empty for a volume in the data root
    subpath: str
    is_shared: bool  #: whether all nodes see the same content

    def overlaps(self, other: WrittenData) -> bool:
        if paths_overlap(self.path, other.path):
            return True
        names = (self.data.source, other.data.source)
        is_same = any(fnmatch.fnmatchcase(one, TEMPLATE.sub("*", two)) for one, two in (names, names[::-1]))
        return is_same and paths_overlap(f"/{self.subpath}", f"/{other.subpath}")


def written_data(service: str, mounts: t.Iterable[Json], policy: Policy) -> list[WrittenData]:
    """Return the data that outlives a task, and to which a service with these mounts can write."""
    found = []
    for mount in mounts:
        source = rendered(mount.get("Source") or "", {"Service.Name": service, "Service.ID": service})
        kind = mount.get("Type") or "bind"
        driver, options = driver_of(mount)
        if mount.get("ReadOnly") or is_anonymous(mount) or options.get("type") == "tmpfs":
            continue
        is_shared = is_named(source, policy.shared)
        if kind == "bind" and not is_system_path(source):
            path = posixpath.normpath(source)
            found.append(WrittenData(LocalData("bind mount", path), path, "", is_shared))
        elif kind in ("volume", "cluster"):
            is_shared = is_shared or kind == "cluster" or is_shared_volume(driver, options, policy.shared)
            subpath = (mount.get("VolumeOptions") or {}).get("Subpath") or ""
            found.append(WrittenData(LocalData("volume", source), bound_path(options), subpath, is_shared))
    return found


def stopped(spec: Json, ports: t.Container[tuple[int, str]] = ()) -> Json:
    """Return a spec without tasks, and without these published ports, which a service keeps even without tasks."""
    if "Replicated" in spec["Mode"]:
        spec = with_replicas(spec, 0)
    elif NO_NODE not in constraints_of(spec):
        spec = with_added_constraints(spec, [NO_NODE])
    endpoint = spec.get("EndpointSpec") or {}
    published = endpoint.get("Ports") or []
    kept = [port for port in published if (port.get("PublishedPort"), port.get("Protocol", "tcp")) not in ports]
    return spec if kept == published else {**spec, "EndpointSpec": {**endpoint, "Ports": kept}}


def _repository(image: str) -> str:
    return image.partition("@")[0].rpartition("/")[2].partition(":")[0]


def is_same_image(one: str, other: str) -> bool:
    """Whether two references mean one image: by their digests if both have one, else by their names."""
    names, dummy, digests = zip(one.partition("@"), other.partition("@"))
    if all(digests):
        return digests[0] == digests[1]
    return len({name.removesuffix(":latest") for name in names}) == 1


def image_of(spec: Json) -> str:
    return str((spec["TaskTemplate"].get("ContainerSpec") or {}).get("Image") or "")


@dataclasses.dataclass(frozen=True)
class ReturningService:
    """A service that returns to a former spec.

    Attributes:
        versions: Those of all services in the log that has this spec, by name.
        period: The first and the last log index at which it had this spec, as far as that is to count.
        places: The nodes of the swarm.
    """

    spec: Json
    policy: Policy
    versions: t.Mapping[str, t.Sequence[ServiceVersion]]
    period: tuple[int, float]
    places: t.Collection[SchedulerNode]

    def common_data(self, service: str, mounts: t.Iterable[Json]) -> list[WrittenData]:
        """Return its data to which another service with these mounts can write."""
        others = written_data(service, mounts, self.policy)
        own = written_data(self.spec["Name"], mounts_of(self.spec), self.policy)
        return [data for data in own if any(map(data.overlaps, others))]

    def _shared_before(self, service: str) -> set[LocalData]:
        first, last = self.period
        versions = [version for version in self.versions.get(service, ()) if version.index <= last]
        begin = max((place for place, version in enumerate(versions) if version.index <= first), default=0)
        return {found.data for version in versions[begin:] for found in self.common_data(service, version.mounts)}

    def _nodes_for(self, spec: Json) -> set[str]:
        return {place.node.id for place in self.places if qualifies(place, spec["TaskTemplate"])}

    def _wants_tasks(self) -> bool:
        return self.spec["Mode"].get("Replicated", {"Replicas": 1}).get("Replicas", 0) > 0

    def contested_data(self, other: Json, tasks: t.Sequence[Task]) -> list[LocalData]:
        """Return its data to which a live service with these tasks writes, and did not write before."""
        spec = other["Spec"]
        is_at_rest = stopped(spec) == spec or activity_of(spec, tasks) is Activity.FINISHED
        if is_at_rest or not self._wants_tasks():
            return []
        may_meet = bool(self._nodes_for(spec) & self._nodes_for(self.spec))
        common = [
            found.data for found in self.common_data(spec["Name"], mounts_of(spec)) if may_meet or found.is_shared
        ]
        return sorted(set(common) - self._shared_before(spec["Name"]))

    def data_under(self, mount: StandaloneMount, node_id: str) -> list[WrittenData]:
        """Return the data that its tasks would share with a standalone container on a node."""
        common = self.common_data(mount.container, [{"Type": mount.kind, "Source": mount.source}])
        may_meet = node_id in self._nodes_for(self.spec)
        return [found for found in common if self._wants_tasks() and (may_meet or found.is_shared)]

    def contested_ports(self, other: Json, tasks: t.Sequence[Task]) -> set[tuple[int, str]]:
        """Return its published ports that a live service has. One in host mode counts if it is taken on all possible nodes."""
        ports = set(contested_ports(self.spec, other))
        nodes = self._nodes_for(self.spec)
        if self._wants_tasks() and nodes and nodes <= {task.node_id for task in tasks if is_active(task)}:
            ports |= reserved_ports(self.spec) & reserved_ports(other["Spec"])
        return ports

    def later_use(self, tasks: t.Iterable[PastTask], since: float) -> dict[LocalData, PastTask]:
        """Return its data on which another image has started since that time, each with the first such task.

        The tasks of other services count if they have another version of its image, and did not share the data before.
        """
        image = image_of(self.spec)
        disposable = disposable_patterns(self.spec, self.policy)
        found: dict[LocalData, PastTask] = {}
        for task in sorted(tasks, key=lambda task: task.created):
            is_own = task.service_name == self.spec["Name"]
            if not task.has_started or task.created < since * 10**9 or is_same_image(task.image, image):
                continue
            if is_own or _repository(task.image) == _repository(image):
                common = {written.data for written in self.common_data(task.service_name, task.mounts)}
                for data in common if is_own else common - self._shared_before(task.service_name):
                    found.setdefault(data, task)
        return {data: task for data, task in found.items() if not is_named(data.source, disposable)}
