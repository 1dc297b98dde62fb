# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather the subset `engine_setup` of swarm_info."""

from __future__ import annotations

import contextlib
import re
import typing as t
from pathlib import Path

from ...encoding import Json
from ...engine.client import Engine
from ...engine.placement import SchedulerNode, constraints_of, qualifies
from ...engine.storage import driver_of, mounts_of, mounts_socket
from ...host.daemon_config import read_config
from ...host.public_settings import public_settings
from ...module import Host
from ...parsing.image_reference import ImageReference
from ...results.engine_setup import EngineSetup, EngineUse, Limit

#: The fields of a service's DNSConfig, by the setting of the engine that each replaces.
_DNS = {"dns": "Nameservers", "dns-search": "Search", "dns-opts": "Options"}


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
    )


def _open_files(host: Host, settings: Json) -> Limit | None:
    """Containers inherit the limit with which containerd was started. Its process has raised its own soft limit since."""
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
    """What each service takes from its engine, by name. The engine must be a manager."""
    nodes = [SchedulerNode.from_api(entry) for entry in engine.node_objects()]
    return {service["Spec"]["Name"]: engine_use(service["Spec"], nodes) for service in engine.services()}


def engine_use(spec: Json, nodes: t.Sequence[SchedulerNode]) -> EngineUse:
    """Describe the spec of a service. Pure."""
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
    return EngineUse(
        node_ids=node_ids if len(node_ids) < len(nodes) else None,
        mounts_socket=mounts_socket(spec),
        registry=ImageReference.parse(container.get("Image") or "").registry,
        drivers=sorted({log_driver, *(driver_of(mount)[0] for mount in mounts_of(spec))} - {""}),
        labels=re.findall(r"(?i)engine\.labels\.([^\s=!]+)", " ".join(constraints_of(spec))),
        resources=resource_kinds,
        overrides=overrides,
    )
