# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the Engine API requests that recreate objects, and detect conflicts. Pure."""

from __future__ import annotations

import base64
import ipaddress
import json
import re
import typing as t

from ... import say
from ...encoding import Json

Objects = t.Mapping[str, t.Sequence[Json]]

#: An option that the swarm sets on each overlay network, unless its creator has.
VXLAN_IDS = "com.docker.network.driver.overlay.vxlanid_list"
#: What a network has in the body that creates it, as it has it in an answer.
_OF_A_NETWORK = ("Driver", "EnableIPv4", "EnableIPv6", "Internal", "Attachable", "Ingress", "Labels", "ConfigFrom")


def name_of(found: Json) -> str:
    """Return the name of an object in an API response."""
    return str(found.get("Name") or found["Spec"]["Name"])


def id_of(found: Json) -> str:
    return str(found.get("ID") or found["Id"])


def body_of(
    kind: str, found: Json, *, payload: bytes = b"", has_address_ranges: bool = False, has_vxlan_ids: bool = False
) -> Json:
    """Return the request body that recreates an object.

    Args:
        kind: `networks`, `secrets`, `configs` or `services`.
        found: The object as the Engine API returned it.
        payload: The value of a secret or config.
        has_address_ranges: Whether a network has to have the same addresses. Else the swarm chooses them.
        has_vxlan_ids: Likewise for its VXLAN IDs.
    """
    if kind == "networks":
        options = {
            name: value for name, value in (found.get("Options") or {}).items() if has_vxlan_ids or name != VXLAN_IDS
        }
        ipam = found.get("IPAM") or {}
        ipam = {**ipam, "Config": ipam.get("Config") if has_address_ranges else []}
        known = {name: found[name] for name in _OF_A_NETWORK if name in found}
        if known.get("EnableIPv4"):  # it is the default, and older engines do not know it
            del known["EnableIPv4"]
        return {
            "Name": found["Name"],
            "Scope": "swarm",
            "CheckDuplicate": True,
            "Options": options,
            "IPAM": ipam,
            **known,
        }
    if kind == "services" or found["Spec"].get("Driver"):
        return dict(found["Spec"])
    return {**found["Spec"], "Data": base64.b64encode(payload).decode("ascii")}


def with_ids(body: Json, ids: t.Mapping[str, str]) -> Json:
    """Replace the IDs of other objects in a request body by their new IDs."""
    if not ids:
        return body
    changed: Json = json.loads(re.sub("|".join(ids), lambda match: ids[match[0]], json.dumps(body)))
    return changed


def creation_order(kind: str, body: Json) -> tuple[bool, bool, str]:
    """Return the sort key for creating the objects of one kind: fixed subnets, VXLAN IDs and ports first, before the swarm can give them to another object."""
    if kind == "networks":
        return not list(_subnets(body)), not _vxlan_ids(body), body["Name"]
    published = [port.get("PublishedPort") for port in (body.get("EndpointSpec") or {}).get("Ports") or ()]
    return not all(published), bool(published) and not any(published), body["Name"]


def with_created(live: Objects, kind: str, body: Json) -> Objects:
    """Return the objects of a swarm with a created or replaced object added, in the detail that obstacles() needs."""
    created = {"Spec": body, "Endpoint": body.get("EndpointSpec")} if kind == "services" else body
    return {**live, kind: [*(found for found in live[kind] if name_of(found) != body["Name"]), created]}


def obstacles(kind: str, body: Json, live: Objects) -> t.Iterator[str]:
    """Say why a new object conflicts with these existing objects, mostly because of ports and addresses in use."""
    if kind == "services":
        yield from _service_obstacles(body, live)
    if kind == "networks":
        yield from _network_obstacles(body, live)


def _service_obstacles(body: Json, live: Objects) -> t.Iterator[str]:
    name = body["Name"]
    endpoint = body.get("EndpointSpec") or {}
    needs_ingress = any(port.get("PublishMode", "ingress") == "ingress" for port in endpoint.get("Ports") or ())
    if needs_ingress and not ingress_of(live):
        yield f"service {name} publishes a port, and the swarm has no ingress network"
    for other in live["services"]:
        if name_of(other) == name:
            if other["Spec"]["Mode"].keys() != body["Mode"].keys():
                remove = say.command("docker service rm {}", name)
                yield say.text("service {} now has a different mode, which no update can change ({})", name, remove)
            continue
        for number, protocol in contested_ports(body, other):
            yield f"service {name} needs the published port {number}/{protocol}, which service {name_of(other)} has now"


def contested_ports(body: Json, other: Json) -> t.Iterator[tuple[int, str]]:
    """Yield the number and protocol of each port that Swarm would refuse to publish, because another service has it."""
    for port in _ports(body.get("EndpointSpec") or {}):
        for taken in _ports(other.get("Endpoint") or {}):
            if port[:2] == taken[:2] and "ingress" in (port[2], taken[2]):
                yield port[:2]


def _network_obstacles(body: Json, live: Objects) -> t.Iterator[str]:
    name = body["Name"]
    if not body.get("Driver"):
        yield f"network {name} was never allocated, so its settings are unknown"
    source = (body.get("ConfigFrom") or {}).get("Network")
    if source and source not in map(name_of, live["config_only"]):
        text = "network {} takes its settings from the network {}, which must first be created on each node ({})"
        yield say.text(text, name, source, say.command("docker network create --config-only"))
    ingress = ingress_of(live)
    if body.get("Ingress") and ingress:
        remove = say.command("docker network rm {}", ingress)
        yield say.text("network {} is an ingress network, and a swarm can have only one ({})", name, remove)
    for other in live["networks"]:
        for vxlan_id in sorted(_vxlan_ids(body) & _vxlan_ids(other)):
            yield f"network {name} needs the VXLAN ID {vxlan_id}, which network {other['Name']} has now"
        for subnet in _subnets(body):
            for used in _subnets(other):
                if subnet.version == used.version and subnet.overlaps(used):
                    yield f"network {name} needs the addresses {subnet}, and network {other['Name']} has {used} now"


def ingress_of(live: Objects) -> str:
    """Return the name of a swarm's ingress network; empty when it has none."""
    return next((name_of(network) for network in live["networks"] if network.get("Ingress")), "")


def _vxlan_ids(network: Json) -> set[str]:
    return set(filter(None, (network.get("Options") or {}).get(VXLAN_IDS, "").split(",")))


def _ports(endpoint: Json) -> t.Iterator[tuple[int, str, str]]:
    """Yield the number, protocol and mode of each published port."""
    for port in endpoint.get("Ports") or ():
        if port.get("PublishedPort"):
            yield port["PublishedPort"], port.get("Protocol", "tcp"), port.get("PublishMode", "ingress")


def _subnets(network: Json) -> t.Iterator[ipaddress.IPv4Network | ipaddress.IPv6Network]:
    for config in (network.get("IPAM") or {}).get("Config") or ():
        if config.get("Subnet"):
            yield ipaddress.ip_network(config["Subnet"], strict=False)


def differences(wanted: t.Any, found: t.Any, path: str = "") -> t.Iterator[str]:
    """Yield the fields in which two specs differ. An empty field equals a missing field."""
    if isinstance(wanted, dict) and isinstance(found, dict):
        for name in sorted({*wanted, *found}):
            yield from differences(wanted.get(name), found.get(name), f"{path}.{name}".lstrip("."))
    elif (wanted or None) != (found or None):
        yield path


def replaces_tasks(fields: t.Iterable[str]) -> bool:
    """Whether an update of these fields of a service spec replaces its tasks, wherever they run (moby/swarmkit, IsTaskDirty)."""
    return any(
        path.startswith(("TaskTemplate", "EndpointSpec")) and not path.startswith("TaskTemplate.Placement")
        for path in fields
    )
