# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the data that a service has left behind by changing its mounts. Pure.

A service has left a volume or a path if that still has content, no service writes to it, and what the service has mounted
at the same target since has not got its data. The new source has the data if it was filled before the change, or has the
files of the old one (data/volumes/successors.py). Nothing shows whether a dump was loaded. So half of the size leaves the
question open if the change looks planned: it came with another image, the service was stopped for it, or the volume was
created beforehand. So does a dropped directory, which often had code that is in the image now.
"""

from __future__ import annotations

import collections
import dataclasses
import enum
import fnmatch
import glob
import posixpath
import typing as t

from ..encoding import Json
from ..engine.model import Task
from ..engine.services import storage
from ..engine.services.host_storage import DataCopy, HostStorage
from ..engine.services.placement import ENDED
from ..engine.services.running_tasks import by_service
from ..engine.services.storage import LocalData
from ..moment import moment_text, seconds_of
from ..parsing.image_reference import ImageReference
from .workload import Workloads

#: Seconds by which the update of a service precedes its first task, at most, after rounding to whole seconds.
_UPDATE_LEAD = 2


@dataclasses.dataclass(frozen=True)
class FormerMount:
    """A volume or a path to which a service has written."""

    service: str  #: name
    target: str
    node_id: str
    source: str
    until: str  #: the last time at which the service is known to have had this mount
    image: str = ""  #: that of the service then
    was_stopped: bool = False  #: whether the service was scaled to 0 then

    @property
    def data(self) -> LocalData:
        return storage.data_named(self.source)


class Migration(enum.Enum):
    """Whether the data of a former mount has come along."""

    MISSED = enum.auto()
    POSSIBLE = enum.auto()  #: the new source may have it in another form
    UNSEEN = enum.auto()  #: a host was not inspected, or no task has used the new source


@dataclasses.dataclass(frozen=True)
class LeftData:
    """The data of a former mount, which its service is not known to have."""

    former: FormerMount
    instead: LocalData | None  #: what the service has at that target now, as its spec names it
    migration: Migration
    is_previous: bool = True  #: False if the service had a further source at that target in between


class MountHistory:
    """Compares the mounts of a swarm's services with their former ones.

    Args:
        workloads: With the ended tasks.
        hosts: What each host that has answered stores, by node ID.
        recorded: The mounts that a recovery point knows.
    """

    def __init__(
        self, workloads: Workloads, hosts: t.Mapping[str, HostStorage], recorded: t.Iterable[FormerMount] = ()
    ) -> None:
        self._workloads = workloads
        self._hosts = hosts
        self._histories = by_service(workloads.tasks)
        servers = (service for service in workloads.services if not workloads.runs_to_completion(service))
        self._services = {service["Spec"]["Name"]: service for service in servers}
        self._recorded = [self._with_stop(former) for former in recorded]

    def current(self, now: str) -> list[FormerMount]:
        """Return the mounts to which tasks write now, as a record for later comparisons."""
        found = []
        for name, service in self._services.items():
            for task in self._workloads.active_tasks[service["ID"]]:
                for mount in storage.mounts_of(service["Spec"]) if task.node_id else ():
                    for data in self._local_data(service, mount, task):
                        found.append(FormerMount(name, _target(mount), task.node_id, data.source, now, _image(service)))
        return list(dict.fromkeys(found))

    def left(self) -> list[LeftData]:
        """Return the former mounts whose data the services lack, or may lack, oldest first."""
        latest = {}
        known = [*self._of_containers(), *self._of_previous_specs(), *self._recorded]
        for former in sorted(known, key=lambda former: former.until):
            latest[former.service, former.target, former.node_id, former.source] = former
        by_target = collections.defaultdict(list)
        for former in sorted(latest.values(), key=lambda former: former.until):
            if former.service in self._services and former.node_id in self._workloads.nodes:
                by_target[former.service, former.target].append(former)
        found = []
        for formers in by_target.values():
            for former in filter(self._is_abandoned, formers):
                later = [other for other in formers if other.until > former.until]
                if left := self._judged(former, later):
                    found.append(left)
        return found

    # -- what the services have mounted ------------------------------------------------------------------------

    def _of_containers(self) -> t.Iterator[FormerMount]:
        """Yield the mounts of the containers that Swarm keeps for its ended tasks. Each lasted until the next task."""
        names = {service["ID"]: name for name, service in self._services.items()}
        created = {task.id: seconds_of(task.created) for task in self._workloads.tasks}
        for node_id, host in self._hosts.items():
            for mount in host.changed_mounts:
                if mount.service not in names or mount.task not in created or storage.is_anonymous_name(mount.source):
                    continue
                began = created[mount.task]
                later = (created[task.id] for task in self._histories[mount.service] if created[task.id] > began)
                until = max(began, min(later, default=began) - _UPDATE_LEAD)
                yield FormerMount(
                    names[mount.service], mount.target, node_id, mount.source, moment_text(until), mount.image
                )

    def _of_previous_specs(self) -> t.Iterator[FormerMount]:
        for name, service in self._services.items():
            previous = service.get("PreviousMounts")
            if not previous:
                continue
            state = moment_text(seconds_of(previous["Until"]) - _UPDATE_LEAD), previous["Image"], previous["WasStopped"]
            for task in filter(lambda task: task.node_id, self._histories[service["ID"]]):
                for mount in previous["Mounts"]:
                    for data in self._local_data(service, mount, task):
                        yield FormerMount(name, _target(mount), task.node_id, data.source, *state)

    def _with_stop(self, former: FormerMount) -> FormerMount:
        """Note if the service was scaled to 0 since a record: that removes its tasks of then, and leaves the earlier ones."""
        service = self._services.get(former.service)
        if not service or "Replicated" not in service["Spec"]["Mode"] or "CreatedAt" not in service:
            return former
        tasks = self._histories[service["ID"]]
        then = seconds_of(former.until)
        older = [task for task in tasks if seconds_of(task.created) <= then]
        if not tasks or seconds_of(service["CreatedAt"]) > then:
            return former
        if not all(task.state in ENDED and 0 < seconds_of(task.since) < then for task in older):
            return former
        limit = self._workloads.task_history_limit
        full = {slot for slot, count in collections.Counter(task.slot for task in tasks).items() if 0 <= limit <= count}
        may_be_pruned = full - {task.slot for task in older}  # a full slot loses its oldest tasks
        return former if may_be_pruned else dataclasses.replace(former, was_stopped=True)

    def _local_data(self, service: Json, mount: Json, task: Task) -> list[LocalData]:
        """Return what a mount means for a task: its data, or nothing if it is read-only, disposable or shared."""
        alone = {**service, "Spec": storage.with_only_mount(service["Spec"], mount)}
        named = () if mount.get("ReadOnly") else self._workloads.data_of(alone, task)
        return [LocalData(data.kind, posixpath.normpath(data.source)) for data in named]

    # -- what has become of their data -------------------------------------------------------------------------

    def _copy(self, node_id: str, data: LocalData) -> DataCopy | None:
        return self._hosts[node_id].copy_of(data) if node_id in self._hosts else None

    def _is_abandoned(self, former: FormerMount) -> bool:
        """Whether a former mount may still have data that is not disposable, and that no service uses."""
        service = self._services[former.service]
        if any(_covers(service, mount, former.source) for mount in storage.mounts_of(service["Spec"])):
            return False
        copy = self._copy(former.node_id, former.data)
        if former.node_id in self._hosts and (copy is None or not copy.filled or copy.is_in_use):
            return False
        as_mount = {"Type": "volume" if former.data.kind == "volume" else "bind", "Source": former.source}
        if not storage.local_data(storage.with_only_mount(service["Spec"], as_mount), self._workloads.policy):
            return False
        for other in self._workloads.services:
            writable = (mount for mount in storage.mounts_of(other["Spec"]) if not mount.get("ReadOnly"))
            if any(_covers(other, mount, former.source) for mount in writable):
                return False
        return True

    def _judged(self, former: FormerMount, later: t.Sequence[FormerMount]) -> LeftData | None:
        """Compare a former mount with all that its service has had at that target since. None if any of them got the data."""
        service = self._services[former.service]
        mount = next((mount for mount in storage.mounts_of(service["Spec"]) if _target(mount) == former.target), {})
        is_lasting = mount.get("Type") in ("volume", "bind", "cluster") and not storage.is_anonymous(mount)
        instead = storage.data_named(mount["Source"]) if is_lasting else None
        old = self._copy(former.node_id, former.data)
        if old is None:
            return LeftData(former, instead, Migration.UNSEEN)
        if not is_lasting and former.data.kind != "volume":
            return None if old.is_file else LeftData(former, None, Migration.POSSIBLE)
        tasks = [task for task in self._histories[service["ID"]] if task.node_id] if is_lasting else []
        places = {(task.node_id, data) for task in tasks for data in self._local_data(service, mount, task)}
        if tasks and not places:  # the content of shared storage is not read
            return None
        between = {(other.node_id, other.data) for other in later}
        if any(self._has_data(*place, former, old) for place in places | between):
            return None
        if is_lasting and not any(self._copy(*place) for place in places):
            return LeftData(former, instead, Migration.UNSEEN)
        is_converted = any(self._may_have_dump(*place, former, old) for place in places)
        is_previous = {other.data for other in later} <= {former.data, *(data for dummy, data in places)}
        return LeftData(former, instead, Migration.POSSIBLE if is_converted else Migration.MISSED, is_previous)

    def _has_data(self, node_id: str, data: LocalData, former: FormerMount, old: DataCopy) -> bool:
        """Whether a later source is a copy of the old one, was filled before the service got it, or is the older of the two."""
        new = self._copy(node_id, data)
        if new is None or not new.filled or data == former.data:
            return False
        is_prepared = min(new.filled, new.oldest_file or new.filled) < self._first_use(node_id, data, former)
        return is_prepared or former.source in new.copied_from or new.since < old.since

    def _may_have_dump(self, node_id: str, data: LocalData, former: FormerMount, old: DataCopy) -> bool:
        """Whether a change looks planned, and the new source is not known to be less than half as large as the old one."""
        new = self._copy(node_id, data)
        if new is None or not new.filled or 0 < 2 * new.sampled_size < old.sampled_size:
            return False
        has_other_image = _tag(former.image) != _tag(_image(self._services[former.service]))
        return has_other_image or former.was_stopped or 0 < new.created < self._first_use(node_id, data, former)

    def _first_use(self, node_id: str, data: LocalData, former: FormerMount) -> float:
        """Return the earliest time at which the service may have mounted the successor of a former mount."""
        uses = (mount.created for mount in self._hosts[node_id].changed_mounts if mount.source == data.source)
        return min([seconds_of(former.until) + _UPDATE_LEAD, *uses])


def _target(mount: Json) -> str:
    return str(posixpath.normpath(mount.get("Target") or "/"))


def _image(service: Json) -> str:
    return str(service["Spec"]["TaskTemplate"].get("ContainerSpec", {}).get("Image", ""))


def _tag(image: str) -> str:
    """Return the name and tag of an image. The engine lists a container's image by its ID once the tag has moved."""
    return ImageReference.parse(image).local_tag


def _names(service: Json, mount: Json, source: str) -> bool:
    """Whether a mount of a service names a volume or a path, for any task."""
    values = {"Service.Name": service["Spec"]["Name"], "Service.ID": service["ID"]}
    written = posixpath.normpath(storage.rendered(mount.get("Source") or "", values))
    return fnmatch.fnmatchcase(source, storage.TEMPLATE.sub("*", glob.escape(written)))


def _covers(service: Json, mount: Json, source: str) -> bool:
    """Whether a mount gives a service access to a volume or a path, to a directory above it, or to a part of it."""
    path = mount.get("Source") or ""
    overlaps = storage.paths_overlap(path, source) and not storage.is_system_path(path)
    return overlaps or _names(service, mount, source)
