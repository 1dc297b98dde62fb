# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather the subset `engine_setup` of swarm_info."""

from __future__ import annotations

import contextlib
import re
import typing as t
from pathlib import Path

from ...data.volumes.locations import ANONYMOUS, obstacle_of
from ...encoding import Json
from ...engine.client import QUICK, Engine
from ...engine.services.placement import SchedulerNode, constraints_of, qualifies
from ...engine.services.storage import bound_path, driver_of, is_network_file_system, mounts_of, mounts_socket
from ...errors import SwarmError
from ...host.daemon_config import read_config
from ...host.mounts import mount_points
from ...host.public_settings import public_settings
from ...module import Host
from ...parsing.image_reference import ImageReference
from ...results.engine_setup import EngineSetup, EngineUse, Limit
from ...workloads.workload import shared_storage, volumes_of

#: The fields of a service's DNSConfig, by the setting of the engine that each replaces.
_DNS = {"dns": "Nameservers", "dns-search": "Search", "dns-opts": "Options"}
#: The options of Docker's own network drivers. Those of a plugin may be secret.
_PUBLIC_NETWORK_OPTION = re.compile(r"parent|(mac|ip)vlan_\w+|com\.docker\.network\..*")
_ADDRESS_OPTIONS = {"Subnet": "--subnet", "IPRange": "--ip-range", "Gateway": "--gateway"}


def engine_setup(host: Host) -> EngineSetup:
    local = host.engine.local_state()
    config = read_config(host.daemon)
    settings = public_settings(config) if config and not config.file_error else None
    plugins = host.engine.call("GET", "/plugins", attempted="read the plugins") or ()
    version = host.engine.version()
    return EngineSetup(
        version=local.engine_version,
        min_api_version=version.get("MinAPIVersion") or "",
        image_store="containerd" if local.uses_containerd_store else "classic",
        plugins={plugin["Name"]: plugin.get("PluginReference") or "" for plugin in plugins if plugin["Enabled"]},
        open_files=None if settings is None else _open_files(host, settings),
        settings=settings,
        architecture=version.get("Arch") or "",
        networks=_config_networks(host.engine),
        volumes=_defined_volumes(host.engine),
        shares=_shares(),
    )


def _config_networks(engine: Engine) -> dict[str, list[str]] | None:
    """Return the creation options of each config-only network. None if the engine does not answer, as without a leader."""
    try:
        listed = engine.call("GET", "/networks", attempted="list the networks of this host", timeout=QUICK)
    except SwarmError:
        return None
    return {network["Name"]: _creation_options(network) for network in listed if network.get("ConfigOnly")}


def _creation_options(network: Json) -> list[str]:
    options = ["--ipv6"] if network.get("EnableIPv6") else []
    addressing = network.get("IPAM") or {}
    if addressing.get("Driver") not in (None, "", "default"):
        options.append(f"--ipam-driver={addressing['Driver']}")
    for pool in addressing.get("Config") or ():
        options += [f"{option}={pool[field]}" for field, option in _ADDRESS_OPTIONS.items() if pool.get(field)]
        for name, address in (pool.get("AuxiliaryAddresses") or {}).items():
            options.append(f"--aux-address={name}={address}")
    for name, value in (network.get("Options") or {}).items():
        if _PUBLIC_NETWORK_OPTION.fullmatch(name):
            options.append(f"--opt={name}={value}")
    return options


def _defined_volumes(engine: Engine) -> dict[str, str] | None:
    """Return the driver of each volume of a plugin, a device or a share. Its options are left out: they may have a password."""
    try:
        shared = shared_storage(engine)
        listed = volumes_of(engine)
    except SwarmError:
        return None
    return {volume["Name"]: volume["Driver"] for volume in listed if obstacle_of(volume, shared) not in ("", ANONYMOUS)}


def _shares() -> list[str]:
    """List the mount points of network file systems, without names that are not valid UTF-8: no spec can contain those."""
    points = [str(point) for point, kind in mount_points().items() if is_network_file_system(kind) or kind == "autofs"]
    return sorted(point for point in points if point != "/" and point.isprintable())


def _open_files(host: Host, settings: Json) -> Limit | None:
    """Return the containers' limit of open files: the configured one, or that of containerd before it raised its own."""
    if configured := settings.get("default-ulimits", {}).get("nofile"):
        return Limit(configured["Soft"], configured["Hard"])
    if not host.daemon.systemd:
        return None
    shown = host.run(["systemctl", "show", "--property=MainPID,LimitNOFILESoft", "containerd.service"])[1]
    unit = dict(re.findall(r"(\w+)=(\d+)", shown))  # without a limit of "infinity"
    with contextlib.suppress(OSError):
        limits = Path("/proc", unit.get("MainPID", "0"), "limits").read_text(encoding="ascii")
        if found := re.search(r"Max open files +\d+ +(\d+)", limits):
            hard = int(found[1])
            return Limit(min(hard, int(unit.get("LimitNOFILESoft", hard))), hard)
    return None


def engine_uses(engine: Engine) -> dict[str, EngineUse]:
    """Return the features of the engine that each service needs, by service name. The engine must be a manager."""
    nodes = [SchedulerNode.from_api(entry) for entry in engine.node_objects()]
    networks = {network["Id"]: network for network in engine.networks()}
    return {service["Spec"]["Name"]: engine_use(service["Spec"], nodes, networks) for service in engine.services()}


def engine_use(spec: Json, nodes: t.Sequence[SchedulerNode], networks: t.Mapping[str, Json] | None = None) -> EngineUse:
    """List the engine features that a service needs, such as drivers, labels and networks. `networks` is by ID. Pure."""
    template = spec["TaskTemplate"]
    container = template.get("ContainerSpec") or {}
    log_driver = (template.get("LogDriver") or {}).get("Name") or ""
    overrides = [limit["Name"] for limit in container.get("Ulimits") or ()]
    overrides += [name for name, field in _DNS.items() if (container.get("DNSConfig") or {}).get(field)]
    if log_driver:
        overrides += ["log-driver", "log-opts"]
    reserved = ((template.get("Resources") or {}).get("Reservations") or {}).get("GenericResources") or ()
    node_ids = [place.node.id for place in nodes if qualifies(place, template)]
    resource_kinds = []
    for resource in reserved:
        resource_kinds += [amount.get("Kind", "") for amount in resource.values() if amount]
    drivers = {log_driver}
    config_networks = set()
    for attachment in template.get("Networks") or spec.get("Networks") or ():
        network = (networks or {}).get(attachment["Target"], {})
        drivers.add(network.get("Driver") or "")
        config_networks.add((network.get("ConfigFrom") or {}).get("Network") or "")
    volumes = set()
    paths = set()
    for mount in mounts_of(spec):
        driver, options = driver_of(mount)
        source = mount.get("Source") or ""
        drivers.add(driver)
        paths.add(source if mount.get("Type") == "bind" else bound_path(options))
        if mount.get("Type") == "volume" and driver in ("", "local") and not options:
            volumes.add(source)
    return EngineUse(
        node_ids=node_ids if len(node_ids) < len(nodes) else None,
        mounts_socket=mounts_socket(spec),
        registry=ImageReference.parse(container.get("Image") or "").registry,
        drivers=sorted(drivers - {""}),
        labels=re.findall(r"(?i)engine\.labels\.([^\s=!]+)", " ".join(constraints_of(spec))),
        resources=resource_kinds,
        overrides=overrides,
        networks=sorted(config_networks - {""}),
        volumes=sorted(volumes - {""}),
        paths=sorted(paths - {""}),
    )
