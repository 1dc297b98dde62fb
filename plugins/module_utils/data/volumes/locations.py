# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find where the content of a volume or a bind mount is on this host, and which containers use it."""

from __future__ import annotations

import dataclasses
import functools
import os
import re
import time
import typing as t
from pathlib import Path

from ...encoding import Json
from ...engine.services.storage import LocalData, bound_path, is_anonymous_name, leads_to_system_path, paths_overlap
from ...errors import Refused
from ...host.disk import sync_directory
from ...workloads.workload import volumes_of
from ..files import network, trees
from ..files.shares import real_path

if t.TYPE_CHECKING:  # planners import this file, and need not load the Docker SDK
    from ...engine.client import Engine

#: Label of the volumes that this collection creates: `scratch` for temporary ones, `set-aside` for replaced data,
#: `restored` for those of restore_files.
OWN_VOLUME = "quorate.swarm.volume"
_SCRATCH_NAME = re.compile(r"quorate-swarm-(backup|restore|verify|extract|arrival|departure)-[0-9a-f]{12}")
ANONYMOUS = "anonymous volume"
#: The suboptions that name data in the options of a module.
DATA_OPTIONS: dict[str, t.Any] = {
    "kind": {"type": "str", "choices": ["volume", "bind mount"], "default": "volume"},
    "source": {"type": "str", "required": True},
}


@dataclasses.dataclass(frozen=True)
class Location:
    """A volume or a bind mount on this host. Neither needs to exist."""

    data: LocalData
    path: Path  #: of its content, without symbolic links
    options: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    labels: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    is_network: bool = False  #: whether other nodes have the same content
    data_root: Path | None = dataclasses.field(default=None, compare=False)  #: of this host

    def __str__(self) -> str:
        return str(self.data)

    @property
    def is_in_data_root(self) -> bool:
        """Whether the content is in the engine's data root, as opposed to another path of the host."""
        return self.data.kind == "volume" and not bound_path(self.options) and not self.is_network

    @property
    def named_path(self) -> Path | None:
        """The path of the host as the service gives it, with its links."""
        named = bound_path(self.options) if self.data.kind == "volume" else self.data.source
        return Path(os.path.normpath(named)) if named else None

    @property
    def is_private_mount(self) -> bool:
        """Whether the location is on a mount that only this process sees, and the engine does not."""
        return self.path.parent == network.MOUNT_POINTS

    def is_mounted_by(self, mount: Json) -> bool:
        """Whether a container's mount gives access to this location. Mounts of the whole host or all volumes do not count."""
        if mount.get("Type") == "volume":
            return self.data == LocalData("volume", mount.get("Name") or "")
        if mount.get("Type") != "bind" or is_system_mount(mount, self.data_root):
            return False
        return paths_overlap(str(real_path(mount["Source"])), str(self.path))


def is_system_mount(mount: Json, data_root: Path | None) -> bool:
    """Whether a container's bind mount shows the host or the engine, also by a link to the data root."""
    return leads_to_system_path(mount["Source"], str(real_path(mount["Source"])), data_root)


def content_path(volume: Json, *, wait: bool = False) -> Path:
    """Return the real path of the content of a local volume of the API. See real_path() for `wait`."""
    return real_path(bound_path(volume.get("Options") or {}) or volume["Mountpoint"], wait=wait)


def own_purpose(volume: Json) -> str:
    """Return why this collection has created a volume (the label OWN_VOLUME); empty for any other volume.

    A scratch volume is also known by its name, because the engine drops the labels when a forced removal fails.
    """
    if _SCRATCH_NAME.fullmatch(volume["Name"]):
        return "scratch"
    return str((volume.get("Labels") or {}).get(OWN_VOLUME, ""))


def obstacle_of(volume: Json, shared: t.Container[str]) -> str:
    """Say why the content of a volume cannot be backed up from its node; empty if it can."""
    options = volume.get("Options") or {}
    if volume["Driver"] != "local":
        return f"volume of the plugin {volume['Driver']}"
    if volume["Name"] in shared:
        return "network volume"
    if options.get("type") and not bound_path(options):
        return f"volume that the engine mounts (type {options['type']})"
    return ANONYMOUS if is_anonymous_name(volume["Name"]) else ""


class Volumes:
    """The volumes of this host. `root` is the engine's data root. While the engine is down, they can only be located."""

    def __init__(self, engine: Engine, root: Path) -> None:
        self._engine = engine
        self.root = root

    @functools.cached_property
    def is_engine_up(self) -> bool:
        return self._engine.answers()

    def _find(self, name: str) -> Json | None:
        listed = volumes_of(self._engine) if self.is_engine_up else ()
        return next((volume for volume in listed if volume["Name"] == name), None)

    def exists(self, name: str) -> bool:
        return self._find(name) is not None

    def locate(self, given: Json) -> Location:
        """Find a volume or path of DATA_OPTIONS on this host. A missing volume will get the given `options` and `labels`.

        With `network`, it must be network storage, which is mounted if necessary. Raises SwarmError.
        """
        data = LocalData(given["kind"], given["source"])
        is_path = data.kind != "volume"
        if is_path != os.path.isabs(data.source) or (not is_path and ("/" in data.source or data.source[:1] in ".")):
            raise Refused(f"locate {data}", "its name is invalid", "Give the name of a volume, or an absolute path")
        if given.get("network"):
            return self._on_network(data)
        if is_path:
            return Location(data, real_path(data.source, wait=True), data_root=self.root)
        volume = self._find(data.source) or {
            "Name": data.source,
            "Driver": "local",
            "Mountpoint": self.directory(data.source),
            "Options": given.get("options"),
            "Labels": given.get("labels"),
        }
        obstacle = obstacle_of(volume, ())
        if obstacle:
            raise Refused(f"use {data}", f"it is not a local volume ({obstacle})", "Use the tools of its storage")
        path = content_path(volume, wait=True)
        return Location(data, path, volume.get("Options") or {}, volume.get("Labels") or {}, data_root=self.root)

    def _on_network(self, data: LocalData) -> Location:
        volume = self._find(data.source) if data.kind == "volume" else None
        if volume and network.is_mounted_by_engine(volume):  # its options may have a password
            return Location(data, network.mount_volume(volume), labels=volume.get("Labels") or {}, is_network=True)
        location = self.locate(dataclasses.asdict(data))
        if not network.is_on_network(location.path):
            cause = "it is not on a network file system of this node"
            raise Refused(f"use {data}", cause, "Mount that file system or create the volume, and run again")
        return dataclasses.replace(location, is_network=True)

    def locate_all(self) -> list[Location]:
        """Locate the engine's local volumes, except the temporary volumes of this collection."""
        locations = []
        for volume in volumes_of(self._engine):
            if obstacle_of(volume, ()) or own_purpose(volume):
                continue
            data = LocalData("volume", volume["Name"])
            locations.append(Location(data, content_path(volume), volume.get("Options") or {}, data_root=self.root))
        return locations

    def directory(self, name: str) -> Path:
        """Return the path of a volume's `_data` in the data root, which may be a link."""
        return self.root / "volumes" / name / "_data"

    def users(self) -> list[tuple[Path, Json]]:
        """List each real path that a started or starting container mounts, with that container. System paths do not count."""
        if not self.is_engine_up:
            return []
        devices = _bound_devices(self._engine)
        found: list[tuple[Path, Json]] = []
        for container in self._engine.containers():
            if not is_started(container) and not _is_starting(container):
                continue
            for mount in _mounts_of(container, devices):
                if mount.get("Type") == "volume" and mount.get("Name"):
                    found.append((real_path(self.directory(mount["Name"])), container))
                    found.append((network.MOUNT_POINTS / mount["Name"], container))
                elif mount.get("Type") == "bind" and not is_system_mount(mount, self.root):
                    found.append((real_path(mount["Source"]), container))
        return found

    def create(self, name: str, *, labels: t.Mapping[str, str], options: t.Mapping[str, str] | None = None) -> Path:
        """Create a volume unless it exists, and return its directory in the data root."""
        body = {"Name": name, "Driver": "local", "DriverOpts": dict(options or {}), "Labels": dict(labels)}
        made = self._engine.call("POST", "/volumes/create", attempted=f"create volume {name}", body=body)
        return Path(made["Mountpoint"])

    def provide(self, location: Location) -> None:
        """Create the volume of a location if it is missing, or its directory if that was deleted.

        The engine lists a volume without a directory until its next start, and does not create the directory again.
        """
        name = location.data.source
        if not self.exists(name):
            self.create(name, labels=location.labels, options=location.options)
        directory = self.directory(name).parent
        if not os.path.lexists(directory):
            directory.mkdir()
            directory.chmod(0o701)  # as the engine sets it
            sync_directory(directory.parent)
        if not location.is_in_data_root and not os.path.lexists(self.directory(name)):
            self.directory(name).mkdir()  # the engine mounts the content here
            sync_directory(directory)

    def remove(self, name: str) -> None:
        """Remove a volume with its content, if it exists."""
        if (self.root / "volumes").is_symlink():
            self._remove_unused_content(name)
        params = {"force": "true"}
        self._engine.call("DELETE", f"/volumes/{name}", attempted=f"remove volume {name}", params=params, timeout=3600)

    def _remove_unused_content(self, name: str) -> None:
        """Delete the content of a volume, unless it is mounted or a container refers to it.

        The engine refuses to delete content whose real path is outside its data root, but removes a volume that has none.
        """
        for container in self._engine.containers():
            if any(mount.get("Name") == name for mount in container.get("Mounts") or ()):
                return
        directory = self.directory(name)
        if not trees.is_mount_point(directory.resolve()):
            trees.remove_tree(directory)

    def scratch_names(self) -> list[str]:
        """Return the names of this collection's temporary volumes."""
        return [volume["Name"] for volume in volumes_of(self._engine) if own_purpose(volume) == "scratch"]


def containers_using(engine: Engine, locations: t.Iterable[Location], *, writers: bool = False) -> list[Json]:
    """Return the containers that mount any of these locations, including stopped containers.

    With `writers`, read-only mounts are ignored.
    """
    locations = list(locations)
    devices = _bound_devices(engine)

    def uses(mount: Json) -> bool:
        return bool(mount.get("RW") or not writers) and any(location.is_mounted_by(mount) for location in locations)

    return [container for container in engine.containers() if any(map(uses, _mounts_of(container, devices)))]


def _bound_devices(engine: Engine) -> dict[str, str]:
    """Return the directory of the host behind each bound volume, by its name."""
    local = (volume for volume in volumes_of(engine) if volume["Driver"] == "local")
    devices = {volume["Name"]: bound_path(volume.get("Options") or {}) for volume in local}
    return {name: device for name, device in devices.items() if device}


def _mounts_of(container: Json, devices: t.Mapping[str, str]) -> t.Iterator[Json]:
    """Yield the mounts of a container. A bound volume also counts as a bind mount of its directory."""
    for mount in container.get("Mounts") or ():
        yield mount
        if mount.get("Type") == "volume" and mount.get("Name") in devices:
            yield {**mount, "Type": "bind", "Source": devices[mount["Name"]]}


def is_started(container: Json) -> bool:
    return container["State"] in ("running", "paused", "restarting")


def _is_starting(container: Json) -> bool:
    """Whether Swarm has just created the container of a task."""
    return container["State"] == "created" and bool(service_of(container)) and time.time() - container["Created"] < 60


def name_of(container: Json) -> str:
    return str(container["Names"][0]).lstrip("/")


def service_of(container: Json) -> str:
    """Return the ID of a container's service; empty for a standalone container."""
    return str((container.get("Labels") or {}).get("com.docker.swarm.service.id", ""))
