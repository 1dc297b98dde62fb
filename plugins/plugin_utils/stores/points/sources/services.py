# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The services of a swarm, with the volumes and paths that their mounts name on each node. Pure."""

import collections
import dataclasses
import functools
import posixpath
import re
import typing as t

from .....module_utils.encoding import Json
from .....module_utils.engine.model import Node
from .....module_utils.engine.services import storage
from .....module_utils.engine.services.activity import Activity
from .....module_utils.engine.services.storage import LocalData
from .....module_utils.parsing.object_names import ObjectName, names_of
from .....module_utils.results.data_info import ServiceDataInfo
from ..point.manifest import Use
from ..point.path_index import PathIndex

_KINDS = {"volume": "volume", "bind": "bind mount"}
_ID = "[0-9a-z]{25}"
_TEMPLATE = re.compile(r"(\{\{.*?\}\})")


@dataclasses.dataclass(frozen=True)
class Service:
    """A service's spec and facts, without the parts that may be secret."""

    spec: Json
    facts: ServiceDataInfo

    @property
    def name(self) -> str:
        return str(self.spec["Name"])

    @functools.cached_property
    def names(self) -> list[ObjectName]:
        """The names by which a selector can match this service."""
        return names_of("services", self.name, self.facts.stack)

    @property
    def is_global(self) -> bool:
        return any(mode.startswith("Global") for mode in self.spec["Mode"])

    @property
    def is_working(self) -> bool:
        """Whether the service works, even if it lacks some of its tasks, or is a job between two runs."""
        facts = self.facts
        running = sum(bool(replica.task) for replica in facts.replicas)
        if facts.has_just_crashed and running < 2:
            return False
        return bool(running) or facts.activity in (Activity.RUNNING, Activity.RESTING)

    @property
    def has_run(self) -> bool:
        """Whether Swarm remembers a started task of the service. It forgets them when the service is scaled to 0."""
        return any(replica.node_id for replica in self.facts.replicas)

    @functools.cached_property
    def mounts(self) -> list[Json]:
        """The service's mounts of named volumes and host paths."""
        return [mount for mount in storage.mounts_of(self.spec) if mount.get("Type") in _KINDS and mount.get("Source")]

    def values(self, node: Node, slot: int | None) -> dict[str, str]:
        """Return the template values for the service's mounts on a node. The slot of a global task is its node's ID."""
        known = {"Service.Name": self.name, "Service.ID": self.facts.id, "Node.ID": node.id}
        known["Node.Hostname"] = node.hostname
        if self.is_global or slot is not None:
            known["Task.Slot"] = node.id if self.is_global else str(slot)
        return known

    def source_of(self, mount: Json) -> str:
        """Return the source of a mount. Templates that depend on the node or the task stay unexpanded."""
        values = {"Service.Name": self.name, "Service.ID": self.facts.id}
        return posixpath.normpath(storage.rendered(mount["Source"], values))

    def use_of(self, mount: Json, slots: list[int]) -> Use:
        subpath = posixpath.normpath((mount.get("VolumeOptions") or {}).get("Subpath") or ".")
        is_read_only = bool(mount.get("ReadOnly"))
        return Use(self.name, mount["Source"], mount["Target"], slots, is_read_only, "" if subpath == "." else subpath)

    def data_of(self, mount: Json, node: Node, slot: int | None) -> LocalData:
        """Return the volume or path that a mount refers to on a node. Unresolvable templates stay unexpanded."""
        source = storage.rendered(mount["Source"], self.values(node, slot))
        return LocalData(_KINDS[mount["Type"]], posixpath.normpath(source))

    def mount_names(self, mount: Json, data: LocalData, node: Node, slot: int | None) -> bool:
        """Whether a mount refers to this volume or path on a node, in the given slot or, without one, in any slot."""
        named = self.data_of(mount, node, slot)
        if named.kind != data.kind or "{{" not in named.source:
            return named == data
        pattern = "".join(map(self._pattern, _TEMPLATE.split(named.source)))
        return _compiled(pattern).fullmatch(data.source) is not None

    def _pattern(self, part: str) -> str:
        """Return the regular expression for a part of a name, which may be a template."""
        if not part.startswith("{{"):
            return re.escape(part)
        known = {"Task.Slot": r"\d+", "Task.ID": _ID, "Task.Name": rf"{re.escape(self.name)}\.\w+\.{_ID}"}
        return next((pattern for name, pattern in known.items() if name in part), ".+")

    def slots_on(self, node_id: str) -> list[int]:
        return [replica.slot for replica in self.facts.replicas if replica.node_id == node_id]


@functools.cache
def _compiled(pattern: str) -> re.Pattern[str]:
    """Compile and cache a regular expression.

    The cache of the module re is too small for the mounts of a large swarm.
    """
    return re.compile(pattern)


class MountIndex:
    """Finds the mounts that name some data, without trying every mount of every service."""

    def __init__(self, services: t.Iterable[Service]) -> None:
        self._mounts = [(service, mount) for service in services for mount in service.mounts]
        #: Positions in _mounts, by the text before the first template and after the last one.
        self._by_ends: dict[tuple[str, str], list[int]] = collections.defaultdict(list)
        for position, (service, mount) in enumerate(self._mounts):
            parts = _TEMPLATE.split(service.source_of(mount))
            self._by_ends[parts[0], parts[-1] if len(parts) > 1 else ""].append(position)
        self._lengths = {(len(start), len(end)) for start, end in self._by_ends}
        self._paths: dict[str, PathIndex[Service]] = {}

    def naming(self, data: LocalData, node: Node) -> list[tuple[Service, Json]]:
        """Return the mounts that name the data on a node, in any slot."""
        name = data.source
        ends = {(name[:start], name[len(name) - end :]) for start, end in self._lengths}
        positions = sorted(position for key in ends for position in self._by_ends.get(key, ()))
        candidates = (self._mounts[position] for position in positions)
        return [(service, mount) for service, mount in candidates if service.mount_names(mount, data, node, None)]

    def uses_of(self, data: LocalData, node: Node) -> t.Iterator[tuple[Service, Json, Use]]:
        """Yield the mounts that name the data on a node, each with its service and the slots that use it there."""
        for service, mount in self.naming(data, node):
            slots = [slot for slot in service.slots_on(node.id) if service.mount_names(mount, data, node, slot)]
            yield service, mount, service.use_of(mount, slots)

    def near(self, data: LocalData, node: Node) -> list[Service]:
        """Return the services that name the data, and those that may bind a path above or below it."""
        found = [service for service, dummy in self.naming(data, node)]
        if data.kind != "volume":
            found += self._paths_on(node).overlapping(data.source)
        return list({service.name: service for service in found}.values())

    def _paths_on(self, node: Node) -> PathIndex[Service]:
        if node.id not in self._paths:
            self._paths[node.id] = PathIndex(
                (_literal_directory(service.data_of(mount, node, None).source), service)
                for service, mount in self._mounts
                if mount["Type"] == "bind" and not storage.is_system_path(mount["Source"])
            )
        return self._paths[node.id]


def _literal_directory(path: str) -> str:
    """Return a path up to the first name that has a template."""
    start, template, dummy = path.partition("{{")
    return posixpath.dirname(start) if template else path
