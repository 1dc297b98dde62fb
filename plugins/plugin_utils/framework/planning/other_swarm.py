# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explain that a host is in another swarm than it should be, as after a reinstallation with docker swarm init."""

from .host_info import HostInfo


def is_alone(info: HostInfo) -> bool:
    """Whether a host is the only node of a running swarm."""
    return info.state == "manager" and len(info.nodes) == 1


def describe(host: str, info: HostInfo) -> str:
    """Say which swarm a host is in."""
    if is_alone(info):
        return f"{host} is in a swarm of its own, {info.cluster_id}, as after docker swarm init"
    return f"{host} is in another swarm, {info.cluster_id}"


def way_out(host: str, info: HostInfo) -> str:
    """Tell the operator how to take a host out of the wrong swarm, and what would be lost."""
    if is_alone(info):
        return way_to_dissolve(info.cluster_id, [host])
    return f"If {host} does not belong in swarm {info.cluster_id}, take it out with quorate.swarm.remove_node"


def way_to_dissolve(cluster_id: str, hosts: list[str]) -> str:
    """Tell the operator how to dissolve a swarm on all its hosts, and what would be lost."""
    return (
        f"Leaving swarm {cluster_id} deletes its services, secrets and configs, but no named volume. "
        f"If you need none of them, run 'docker swarm leave --force' on {', '.join(hosts)}"
    )
