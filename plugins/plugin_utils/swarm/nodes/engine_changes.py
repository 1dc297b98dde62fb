# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the differences between a node's former and next engine that matter to its services. Pure.

They are only warnings: a spec does not tell which API version a program asks for, or how many files it opens.
"""

import collections
import dataclasses
import ipaddress
import json
import typing as t
from pathlib import PurePosixPath

from ....module_utils import say
from ....module_utils.engine.model import version_tuple
from ....module_utils.engine.releases import OLDEST_API, default_min_api
from ....module_utils.listing import abridged
from ....module_utils.results.engine_setup import EngineSetup, EngineUse, Limit

#: The limit of open files with Docker's packages before and since Engine 29 (its release notes; systemd.exec(5)).
_RAISED_LIMIT = Limit(1048576, 1048576)
_SYSTEMD_LIMIT = Limit(1024, 524288)
#: A lower limit than before is not reported from this one up.
_AMPLE_FILES = 64000
#: The defaults for containers, each with what else the engine needs to start with it.
#: A host reports only the keys that module_utils/host/public_settings.py lists.
_DEFAULTS = {
    "dns": "",
    "dns-opts": "",
    "dns-search": "",
    "default-shm-size": "",
    "default-runtime": "Install that runtime, and list it in runtimes. ",
    "log-driver": "If that driver needs an address or a token, put them into log-opts. ",
    "log-opts": "",
}
#: Since Engine 29.10, it is insecure by default only while insecure-registries is not set (moby#53868).
_LOOPBACK = "127.0.0.0/8"
_BUILT_IN = {"default-runtime": "runc", "log-driver": "json-file"}


@dataclasses.dataclass(frozen=True)
class EngineChange:
    """The former and the next engine setup of a host that runs a node's services."""

    host: str
    node_id: str
    old: EngineSetup
    new: EngineSetup
    is_upgrade: bool = False  #: whether the host still runs the old one


@dataclasses.dataclass(frozen=True)
class _EngineDifference:
    problem: str
    remedy: str
    affects: t.Callable[[EngineUse], bool]
    has_unseen_users: bool = False  #: whether it matters even if no spec shows that


def presumed_setup(version: str) -> EngineSetup:
    """Return the defaults of Docker's packages, for an engine of which only the version is known."""
    return EngineSetup(
        version, default_min_api(version), open_files=_SYSTEMD_LIMIT if _is_29_or_newer(version) else _RAISED_LIMIT
    )


def after_upgrade(old: EngineSetup, version: str) -> EngineSetup:
    """Return the likely setup after an upgrade, which keeps the settings, the plugins and the image store."""
    settings = old.settings or {}
    limit = old.open_files
    if (
        limit
        and _is_29_or_newer(version)
        and not _is_29_or_newer(old.version)
        and "nofile" not in settings.get("default-ulimits", ())
    ):
        limit = Limit(_SYSTEMD_LIMIT.soft, min(limit.hard, _SYSTEMD_LIMIT.hard))
    min_api = settings.get("min-api-version") or default_min_api(version)
    return dataclasses.replace(old, version=version, min_api_version=min_api, open_files=limit)


def engine_warnings(changes: t.Iterable[EngineChange], uses: t.Mapping[str, EngineUse] | None) -> list[str]:
    """Return a warning for each difference between former and next engines, with its hosts. `uses` is None if services are unknown."""
    hosts = collections.defaultdict(set)
    services = collections.defaultdict(set)
    for change in changes:
        own = {
            name: use for name, use in (uses or {}).items() if use.node_ids is None or change.node_id in use.node_ids
        }
        for difference in _differences(change):
            affected = [name for name, use in own.items() if difference.affects(use)]
            if affected or uses is None or difference.has_unseen_users:
                hosts[difference.problem, difference.remedy].add(change.host)
                services[difference.problem, difference.remedy].update(affected)
    texts = []
    for (problem, remedy), names in services.items():
        who = f" This may affect {abridged(sorted(names), 10)}." if names else ""
        texts.append(say.text(t"on {', '.join(sorted(hosts[problem, remedy]))}, {problem}.{who} {remedy}"))
    return texts


def _differences(change: EngineChange) -> t.Iterator[_EngineDifference]:
    found = [_architecture(change), _api_version(change), _ulimits(change)]
    found += [_plugin(name, change.old) for name in change.old.plugins if name not in change.new.plugins]
    found += _missing_definitions(change.old, change.new)
    if change.old.settings and change.new.settings is not None:
        found += [_missing_setting(name, change.old.settings, change.new.settings) for name in _DEFAULTS]
        found += [_entries(name, change.old.settings, change.new.settings) for name in _NEEDS_ENTRY]
    return filter(None, found)


def _architecture(change: EngineChange) -> _EngineDifference | None:
    old = change.old.architecture
    new = change.new.architecture
    if not old or not new or old == new:
        return None
    return _EngineDifference(
        f"the architecture changes from {old} to {new}, so the images that were saved for {old} cannot be used",
        f"Check that their images exist for {new} and that their data is portable, or use a host with {old}",
        lambda use: True,
    )


def _api_version(change: EngineChange) -> _EngineDifference | None:
    before = max(change.old.min_api_version, OLDEST_API, key=version_tuple)
    if version_tuple(change.new.min_api_version) <= version_tuple(before):
        return None
    remedy = _add("min-api-version", before)
    if change.is_upgrade or not _is_29_or_newer(change.new.version):  # an older engine does not start with that key
        setting = say.literal(f"Environment=DOCKER_MIN_API_VERSION={before}")
        when = "Before the upgrade, put" if change.is_upgrade else "Put"
        restart = "" if change.is_upgrade else ", and restart the engine"
        remedy = say.text(t"{when} this line below [Service] in a drop-in of the engine's unit{restart}: {setting}")
    return _EngineDifference(
        f"engine {change.new.version} refuses API versions below {change.new.min_api_version}, so old clients of the "
        "Docker socket stop working, such as Traefik before 2.11.31 or 3.6.1",
        remedy,
        lambda use: use.mounts_socket,
    )


def _ulimits(change: EngineChange) -> _EngineDifference | None:
    if change.new.settings is None:
        return None
    present = change.new.settings.get("default-ulimits", {})
    former = (change.old.settings or {}).get("default-ulimits", {})
    missing = {name: limit for name, limit in former.items() if name not in present}
    problems = [f"the engine lacks the former default-ulimits for {', '.join(missing)}"] if missing else []
    old = change.old.open_files
    new = change.new.open_files
    if old and new and 0 < new.soft < min(old.soft, new.hard, _AMPLE_FILES):
        # No container starts with a hard limit that the host cannot grant.
        missing["nofile"] = {"Name": "nofile", "Soft": min(old.soft, new.hard), "Hard": new.hard}
        verb = "may fall" if change.is_upgrade or change.old.settings is None else "falls"
        problems.append(f"the containers' limit of open files {verb} from {old.soft} to {new.soft}")
    if not missing:
        return None
    remedy = _add("default-ulimits", {**present, **missing}, is_upgrade=change.is_upgrade)
    return _EngineDifference(", and ".join(problems), remedy, lambda use: not set(missing).issubset(use.overrides))


def _missing_definitions(old: EngineSetup, new: EngineSetup) -> t.Iterator[_EngineDifference]:
    """Yield the networks, volumes and mounts that were set up on the node itself, and that the new host is known to lack."""
    for name, options in (old.networks or {}).items():
        if new.networks is not None and name not in new.networks:
            yield _network(name, options)
    for name, driver in (old.volumes or {}).items():
        if new.volumes is not None and name not in new.volumes:
            yield _volume(name, driver)
    for point in old.shares or ():
        if new.shares is not None and not any(map(PurePosixPath(point).is_relative_to, new.shares)):
            yield _share(point)


def _network(name: str, options: t.Sequence[str]) -> _EngineDifference:
    command = say.command(t"docker network create --config-only {say.words([*options, name])}")
    return _EngineDifference(
        f"the node-local network {name} is missing", "Create it there: " + command, lambda use: name in use.networks
    )


def _volume(name: str, driver: str) -> _EngineDifference:
    return _EngineDifference(
        f"the definition of volume {name} is missing, so a task would get an empty local volume",
        f"Create the volume there, with the driver {driver} and its former options",
        lambda use: name in use.volumes,
    )


def _share(point: str) -> _EngineDifference:
    return _EngineDifference(
        f"no network file system is mounted at {point}",
        "Mount it as on the former node",
        lambda use: any(PurePosixPath(path).is_relative_to(point) for path in use.paths),
    )


def _plugin(name: str, old: EngineSetup) -> _EngineDifference:
    """Report a missing plugin, even if no spec names it: a volume that was created by hand may need it."""
    image = old.plugins[name]
    return _EngineDifference(
        f"the plugin {name} is missing or disabled",
        f"Install it{f' from {image}' if image else ''} under that name, with its former settings",
        lambda use: use.needs_plugin(name, old),
        has_unseen_users=True,
    )


def _missing_setting(name: str, old: t.Mapping[str, t.Any], new: t.Mapping[str, t.Any]) -> _EngineDifference | None:
    """Report a key of daemon.json that only the old engine set. A different value counts as intended."""
    if name not in old or name in new or old[name] == _BUILT_IN.get(name):
        return None
    if name == "log-opts" and new.get("log-driver") not in (None, old.get("log-driver", "json-file")):
        return None
    remedy = _DEFAULTS[name] + _add(name, old[name])
    return _EngineDifference(
        f"the engine lacks the former setting {name}", remedy, lambda use: name not in use.overrides
    )


def _is_registry_of(entry: str, use: EngineUse) -> bool:
    try:
        return ipaddress.ip_address(use.registry.rsplit(":", 1)[0].strip("[]")) in ipaddress.ip_network(
            entry, strict=False
        )
    except ValueError:
        return entry.rpartition("://")[2] == use.registry


#: The settings that are lists, each with whether a service needs one of its entries.
_NEEDS_ENTRY: dict[str, t.Callable[[str, EngineUse], bool]] = {
    "insecure-registries": _is_registry_of,
    "registry-mirrors": lambda entry, use: use.registry == "docker.io",
    "labels": lambda entry, use: _key(entry) in use.labels,
    "node-generic-resources": lambda entry, use: _key(entry) in use.resources,
}


def _entries(name: str, old: t.Mapping[str, t.Any], new: t.Mapping[str, t.Any]) -> _EngineDifference | None:
    """Report the entries that a daemon.json list has lost. NAME=VALUE counts by name: GPU IDs differ, and dockerd refuses two values."""
    present = new.get(name, [])
    missing = [entry for entry in old.get(name, ()) if _key(entry) not in map(_key, present)]
    if not missing:
        return None
    entries = [*present, *missing]
    if name == "insecure-registries" and _LOOPBACK not in entries:
        entries.append(_LOOPBACK)
    return _EngineDifference(
        f"the engine lacks {', '.join(missing)} in {name}",
        _add(name, entries),
        lambda use: any(_NEEDS_ENTRY[name](entry, use) for entry in missing),
    )


def _key(entry: str) -> str:
    return entry.partition("=")[0]


def _add(name: str, value: object, *, is_upgrade: bool = False) -> str:
    line = say.literal(f'"{name}": {json.dumps(value)}')
    if is_upgrade:
        return say.text(t"Before the upgrade, put this line into daemon.json: {line}")
    return say.text(t"Put this line into daemon.json, and restart the engine: {line}")


def _is_29_or_newer(version: str) -> bool:
    """Whether an engine is of release 29 or newer."""
    return version_tuple(version) >= (29,)
