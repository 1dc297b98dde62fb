# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preserve a host's network settings and standalone containers while it leaves and rejoins a swarm."""

from __future__ import annotations

import dataclasses

from ... import say
from ...engine import attachments
from ...errors import EngineError, SwarmError
from ...module import Host
from ...state import rejoin_record
from ...state.facts import read_network_settings
from ...state.network_settings import NetworkSettings, settings_for_rejoin
from ...state.rejoin_record import RejoinRecord
from ..hosts.forwarding import own_addresses


def unfinished(host: Host) -> RejoinRecord | None:
    """Return the record of an interrupted rejoin of the swarm in `cluster_id`."""
    cluster_id = host.params["cluster_id"]
    record = rejoin_record.read(host.state.path) if cluster_id else None
    return record if record and record.cluster_id == cluster_id else None


def record_of_node(host: Host, node_id: str, earlier: RejoinRecord | None) -> RejoinRecord:
    """Build the rejoin record of a node that is about to leave. Its own network settings override those of an unfinished rejoin."""
    network = read_network_settings(host.state.path)
    if earlier:
        return dataclasses.replace(earlier, network=network) if network and node_id else earlier
    if network is None and node_id:
        host.warn("docker-state.json is unreadable, so the node's listen and data path addresses cannot be kept.")
    return RejoinRecord(host.params["cluster_id"], node_id, network or NetworkSettings())


def save(host: Host, record: RejoinRecord, *, with_containers: bool) -> RejoinRecord:
    """Write the rejoin record. With `with_containers`, first add the standalone containers on the swarm's networks."""
    if with_containers:
        known = {container.id for container in record.containers}
        added = [container for container in attachments.attached_containers(host.engine) if container.id not in known]
        record = dataclasses.replace(record, containers=(*record.containers, *added))
    rejoin_record.write(host.state.path, record)
    return record


def network_settings(host: Host, record: RejoinRecord | None) -> NetworkSettings:
    """Return the settings to join with: the module's options, completed by those of the previous node."""
    params = host.params
    given = NetworkSettings(params["advertise_address"], params["listen_address"], params["data_path_address"])
    if record is None or record.network == NetworkSettings():
        return given
    doubtful = [] if given.advertise_address else [record.network.manager_address]
    own = own_addresses(host, doubtful, declared=given.advertise_address, listen=True)
    settings = settings_for_rejoin(given, record.network, own.lasting(), attempted="rejoin this host")
    if record.network.advertise_address and not settings.advertise_address:
        host.warn(
            f"This host no longer has its advertised address {record.network.advertise_address}, so Docker will detect "
            "one. Set swarm_advertise_address to choose it."
        )
    return settings


def finish(host: Host, record: RejoinRecord) -> None:
    """Reconnect the standalone containers after a rejoin, and remove its record. If one fails, the record stays for the next run."""
    problems = []
    for container in record.containers:
        try:
            attachments.reconnect(host.engine, container)
        except SwarmError as error:
            problems.append(say.text("{}: {}", error.attempted, error.cause))
    if problems:
        remedy = "The host has joined. Check that its node is active and the networks exist, or remove the containers; then run again"
        raise EngineError("restore the standalone containers of this host", say.join("; ", problems), remedy)
    rejoin_record.discard(host.state.path)
