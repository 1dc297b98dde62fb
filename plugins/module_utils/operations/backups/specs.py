# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what a restore must know in advance about the nodes and services of an archive."""

from __future__ import annotations

from ...archive.opened import OpenedArchive
from ...engine.services.data_environment import data_environment
from ...file_names import NODE_KEY
from ...raft.protobuf import Region
from ...raft.workloads import api_node, api_service, environment_of, stored_workloads, version_of
from ...results.backup_info import ArchivedNodeSpec, ArchivedSpecs
from ...state.node_keys import parse_node_key, raft_keys
from ...workloads.archived_servers import archived_servers


def archived_specs(archive: OpenedArchive) -> ArchivedSpecs:
    """Read the nodes and services of an archive. Variables may be secret, so only those that locate data are returned."""
    keys = raft_keys(parse_node_key((archive.copy / NODE_KEY).read_bytes()), archive.unlock_key)
    stored = stored_workloads(archive.copy, keys)
    environments = {}
    for service in stored.services.values():
        spec = {"TaskTemplate": {"ContainerSpec": {"Env": environment_of(service)}}}
        environments[api_service(service)["Spec"]["Name"]] = data_environment(spec)
    return ArchivedSpecs([_node_spec(node) for node in stored.nodes.values()], environments, archived_servers(stored))


def _node_spec(stored: Region) -> ArchivedNodeSpec:
    node = api_node(stored)
    return ArchivedNodeSpec(
        id=node["ID"],
        version=version_of(stored),
        hostname=node["Description"]["Hostname"],
        state=node["Status"]["State"],
        availability=node["Spec"]["Availability"],
        labels=node["Spec"]["Labels"],
    )
