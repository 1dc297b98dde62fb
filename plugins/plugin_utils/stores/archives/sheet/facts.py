# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the facts on the swarm for the recovery sheet. A planner passes them to the step that stores a backup."""

import dataclasses
import typing as t

from .....module_utils.address import host_of
from .....module_utils.host.id_ranges import id_range_of
from .....module_utils.results.manifest import Manifest
from ....framework.planning.plan import Play
from ....framework.planning.swarms import Swarm, hosts_of


@dataclasses.dataclass(frozen=True)
class SheetNode:
    id: str
    host: str  #: its name in the inventory; empty if it is no host of the run
    hostname: str
    address: str  #: in the swarm
    ssh_address: str
    engine: str
    is_manager: bool
    id_range: str = ""  #: see host/id_ranges.py; empty if it is unknown
    store: str = ""  #: the restic repository with its data; empty if it has none


@dataclasses.dataclass(frozen=True)
class SwarmFacts:
    cluster_id: str
    root_ca: str  #: its SHA-256
    unlock_key: str  #: its fingerprint; empty without autolock
    nodes: list[SheetNode]


def facts_of(play: Play, swarm: Swarm, manifest: Manifest, stores: t.Mapping[str, str] | None = None) -> SwarmFacts:
    """Collect the facts for the recovery sheet, given the manifest of the new archive and the store of each host.

    Workers that are down and in no inventory are remains of earlier joins.
    """
    hosts = hosts_of(swarm.infos, swarm.view.nodes)
    nodes = []
    for node in sorted(swarm.view.nodes, key=lambda member: (member.hostname, member.id)):
        host = hosts.get(node.id, "")
        if host or node.manager or node.state == "ready":
            address = host_of(node.manager.address) if node.manager else node.address
            ssh_address = str(play.inventory(host).ansible_host or host or address)
            id_range = id_range_of(swarm.infos[host].facts.engine.root_dir) if host else ""
            nodes.append(
                SheetNode(
                    node.id,
                    host,
                    node.hostname,
                    address,
                    ssh_address,
                    node.engine_version,
                    bool(node.manager),
                    id_range,
                    (stores or {}).get(host, ""),
                )
            )
    return SwarmFacts(swarm.cluster_id, manifest.cluster.root_ca_sha256 or "", needed_key(manifest), nodes)


def needed_key(manifest: Manifest) -> str:
    """Return the fingerprint of the unlock key that opens an archive; empty if it needs none."""
    return manifest.unlock_key_fingerprint or ("of that time" if manifest.autolock else "")
