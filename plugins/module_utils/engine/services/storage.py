# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine which mounts of a service hold data that exists on one node only. Pure.

Swarm starts a moved task on a new, empty volume of the same name, without an error (docs/operations/local_data.md).
"""

from __future__ import annotations

import dataclasses
import fnmatch
import functools
import posixpath
import re
import typing as t

from ...encoding import Json
from ...host.id_ranges import NOT_REMAPPED, id_range_of

#: Service label with the volumes and bind mounts whose content may be lost, separated by commas. `*` or `true` is all.
DISPOSABLE = "quorate.swarm.disposable"
#: Service label that selects data for backups. Labels that begin with it and a dot configure them.
BACKUP = "quorate.swarm.backup"
BACKUP_SETTINGS = (
    *("recipe", "method", "dump", "dumped", "restore", "check"),
    *("before", "after", "timeout", "image", "exclude"),
)

_NETWORK_FILE_SYSTEMS = re.compile(
    r"(fuse\.)?(nfs4?|cifs|smb3|ceph(-fuse)?|glusterfs|gfs2|ocfs2|lustre|beegfs|gpfs|efs|juicefs|seaweedfs|mfs|sshfs|s3fs|rclone)"
)
#: Volume drivers that keep their data on the node. Any other plugin counts as shared storage.
_LOCAL_DRIVERS = re.compile(r"|local|.*(local-persist|lvm|zfs|btrfs|bindfs|loopback).*")
#: What every host has of its own, and a task mounts to see or manage that host.
_SYSTEM_PATHS = re.compile(
    r"/|/tmp|/etc|/var/log(/journal)?|/var/lib/docker(/containers|/volumes)?|.*\.sock"
    r"|/(proc|sys|dev|lib/modules|usr/bin|usr/local/bin|usr/share/zoneinfo|etc/ssl/certs)(/.*)?|(/var)?/run(/(?!media/).*)?"
    r"|/etc/(localtime|timezone|hostname|hosts|machine-id|os-release|resolv\.conf)"
)
TEMPLATE = re.compile(r"\{\{\s*\.([\w.]+)\s*\}\}")
_PER_TASK = re.compile(r"\.Task\.(ID|Name)\b")


@dataclasses.dataclass(frozen=True)
class Policy:
    """What the user has declared about storage. Patterns match a volume name or a host path, alone or after `SERVICE:`."""

    disposable: tuple[str, ...] = ()
    shared: tuple[str, ...] = ()
    #: Whether a task that cannot be kept on its node may start without its data.
    allow_empty: bool = False

    @classmethod
    def from_options(cls, options: Json, prefix: str = "") -> Policy:
        """Read the policy from the options of a module (argspec.VOLUMES), or with the prefix `swarm_` from a site's variables."""

        def patterns(name: str) -> tuple[str, ...]:
            return tuple(pattern.strip() for pattern in options.get(prefix + name) or ())

        allow_empty = bool(options.get(f"{prefix}allow_empty_volumes"))
        return cls(patterns("disposable_volumes"), patterns("shared_volumes"), allow_empty)


@dataclasses.dataclass(frozen=True, order=True)
class LocalData:
    """A named volume or a bind mount that exists on one node only."""

    kind: str  #: `volume` or `bind mount`
    source: str  #: the name of the volume, or the path on the host

    def __str__(self) -> str:
        return f"{self.kind} {self.source}"

    @property
    def selector(self) -> str:
        """The name by which a user selects this data in a variable such as restore_data."""
        return f"volume/{self.source}" if self.kind == "volume" else self.source


def data_named(source: str) -> LocalData:
    """Return the data with the name of a volume, or with a path."""
    return LocalData("bind mount" if source.startswith("/") else "volume", source)


@dataclasses.dataclass(frozen=True)
class AnonymousVolume:
    """An anonymous volume to which a running task has written. Its successor gets an empty one, even on the same node."""

    task_id: str
    target: str  #: the path in the container
    is_cache: bool = False  #: whether its path or its files show that the next task does without the content


def is_network_file_system(name: str) -> bool:
    return _NETWORK_FILE_SYSTEMS.fullmatch(name) is not None


def is_system_path(path: str, data_root: object = "") -> bool:
    """Whether a path belongs to the operating system or the engine.

    `data_root` must come from the path's own node: on another node, the same path may hold application data.
    """
    path = re.sub("^//", "/", posixpath.normpath(path))
    roots = [str(data_root)] if data_root else []
    if roots and id_range_of(data_root) != NOT_REMAPPED:
        roots.append(posixpath.dirname(roots[0]))
    is_of_engine = any(path in (root, f"{root}/containers", f"{root}/volumes") for root in roots)
    return is_of_engine or _SYSTEM_PATHS.fullmatch(path) is not None


def leads_to_system_path(path: str, real: str, data_root: object) -> bool:
    """Whether a path belongs to the system or the engine, or is a link to the data root. `real` is the path without links."""
    return is_system_path(path, data_root) or (paths_overlap(real, str(data_root)) and is_system_path(real, data_root))


def paths_overlap(path: str, other: str) -> bool:
    """Whether two absolute paths are the same, or one is below the other."""
    return (
        posixpath.isabs(path)
        and posixpath.isabs(other)
        and posixpath.commonpath([path, other]) in map(posixpath.normpath, (path, other))
    )


def bound_path(options: t.Mapping[str, str]) -> str:
    """Return the host directory behind a volume of the local driver with the option `o=bind`; empty for any other volume."""
    is_bind = {"bind", "rbind"}.intersection((options.get("o") or "").split(","))
    return str(options.get("device") or "") if is_bind else ""


def is_shared_volume(driver: str, options: Json, shared_paths: t.Iterable[str]) -> bool:
    """Whether a volume with this driver and these options has its data outside the node."""
    return (
        not _LOCAL_DRIVERS.fullmatch(driver)
        or is_network_file_system(options.get("type") or "")
        or is_named(bound_path(options), shared_paths)
    )


def remote_of_path(path: str, remotes: t.Mapping[str, str]) -> str:
    """Return the network location (data/files/network.py) of a real path, given those of the mount points; empty for a local path."""
    above = [point for point in remotes if point.startswith("/") and f"{path}/".startswith(f"{point}/")]
    point = max(above, key=len, default="")
    return remotes[point] + path[len(point) :] if point else ""


def mounts_of(spec: Json) -> list[Json]:
    """Return the mounts of a service. A plugin service has none."""
    return list((spec.get("TaskTemplate", {}).get("ContainerSpec") or {}).get("Mounts") or ())


def mounts_socket(spec: Json) -> bool:
    """Whether a service mounts the Docker socket, or its directory."""
    sources = (posixpath.normpath(mount.get("Source") or "") for mount in mounts_of(spec))
    return any(source in ("/run", "/var/run") or source.endswith("/docker.sock") for source in sources)


def driver_of(mount: Json) -> tuple[str, Json]:
    """Return the name and the options of the volume driver that a mount asks for."""
    config = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
    return config.get("Name") or "", config.get("Options") or {}


def is_anonymous(mount: Json) -> bool:
    """Whether a mount is a volume that is new for each task, on any node."""
    source = mount.get("Source") or ""
    return mount.get("Type") == "volume" and (not source or _PER_TASK.search(source) is not None)


def is_anonymous_name(volume: str) -> bool:
    """Whether the engine has made up the name of a volume."""
    return re.fullmatch("[0-9a-f]{64}", volume) is not None


def with_only_mount(spec: Json, mount: Json) -> Json:
    """Return the spec of a service with one mount in place of its container."""
    return {**spec, "TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}}}


def local_data(
    spec: Json, policy: Policy, *, values: t.Mapping[str, str] | None = None, shared: t.Iterable[str] = ()
) -> tuple[LocalData, ...]:
    """Return the mounts of a service that would be empty, or different, on another node.

    Args:
        spec: The spec of the service.
        policy: What the user has declared.
        values: For the templates in volume names, such as `{"Task.Slot": "2"}`. Others stay as they are.
        shared: Volumes and directories that were found to be shared storage on the node of the task.
    """
    name = spec["Name"]
    harmless = [*disposable_patterns(spec, policy), *_patterns_for(name, [*policy.shared, *shared])]
    found = []
    for mount in mounts_of(spec):
        written = mount.get("Source") or ""
        source = rendered(written, {"Service.Name": name, **(values or {})})
        if _is_local(mount, harmless) and not is_named(source, harmless) and written not in harmless:
            found.append(LocalData("volume" if mount.get("Type") == "volume" else "bind mount", source))
    return tuple(found)


def disposable_patterns(spec: Json, policy: Policy) -> list[str]:
    """Return the patterns of the volumes and paths whose content a service may lose, from the policy and from its label."""
    labelled = [word.strip() for word in (spec.get("Labels") or {}).get(DISPOSABLE, "").split(",")]
    return _patterns_for(spec["Name"], [*policy.disposable, *("*" if word == "true" else word for word in labelled)])


def writes_to_storage(spec: Json) -> bool:
    """Whether a service can write to a volume or a directory of its host, be it local, shared or disposable."""
    writable = [mount for mount in mounts_of(spec) if not mount.get("ReadOnly")]
    return any(mount.get("Type") in ("volume", "cluster") or _is_local(mount, ()) for mount in writable)


def _is_local(mount: Json, harmless: t.Iterable[str]) -> bool:
    kind = mount.get("Type") or "bind"
    if kind == "bind":
        return not mount.get("ReadOnly") and not is_system_path(mount.get("Source") or "/")
    driver, options = driver_of(mount)
    is_temporary = is_anonymous(mount) or options.get("type") == "tmpfs"
    return kind == "volume" and not is_temporary and not is_shared_volume(driver, options, harmless)


def _patterns_for(service: str, declared: t.Iterable[str]) -> list[str]:
    """Return the declared volume patterns that apply to a service, without their `SERVICE:`."""
    patterns = []
    for entry in filter(None, declared):
        owner, pattern = entry.split(":", 1) if ":" in entry and not entry.startswith("/") else ("*", entry)
        if fnmatch.fnmatchcase(service, owner):
            patterns.append(pattern)
    return patterns


def is_named(source: str, patterns: t.Iterable[str]) -> bool:
    """Whether a pattern names a volume, a path, or a directory above that path."""
    prefixes, wildcards = _split_patterns(tuple(patterns))
    path = f"{source}/"
    return bool(source) and (path.startswith(prefixes) or any(fnmatch.fnmatchcase(path, glob) for glob in wildcards))


@functools.lru_cache
def _split_patterns(patterns: tuple[str, ...]) -> tuple[tuple[str, ...], list[str]]:
    """Separate plain names from wildcards. A node can have thousands of shared paths, and fnmatch is slow."""
    directories = [f"{pattern.rstrip('/')}/" for pattern in patterns if pattern]
    prefixes = tuple(directory for directory in directories if not re.search(r"[*?[]", directory))
    return prefixes, [f"{directory}*" for directory in set(directories).difference(prefixes)]


def rendered(source: str, values: t.Mapping[str, str]) -> str:
    """Fill in the templates in the name of a volume, such as `Task.Slot`, from these values. Others stay as they are."""
    return TEMPLATE.sub(lambda match: values.get(match[1], match[0]), source)


def bind_paths(services: t.Iterable[Json]) -> list[str]:
    """Return the host paths that services mount."""
    mounts = (mount for service in services for mount in mounts_of(service["Spec"]))
    return sorted({mount["Source"] for mount in mounts if mount.get("Type") == "bind"})
