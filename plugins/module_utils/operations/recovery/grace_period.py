# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the workers three minutes to find the manager of a forced new cluster, before their tasks are rescheduled. Pure.

A new leader marks a node as down after six heartbeat periods, and reads the period only when it begins to lead. Measured:
28 s with the usual 5 s, 122 s with 20 s. So a longer period is written into the raft log before the engine loads it,
and changed_settings.put_back() restores the original one as soon as the manager leads.
"""

from __future__ import annotations

import json
import typing as t

from ...engine.model import SETTINGS_NOTE, Node
from ...raft import edits
from ...raft.protobuf import Region
from ...raft.workloads import StoredWorkloads, api_cluster_spec, api_node
from .changed_settings import parse_note

_SLOW_SECONDS = 30


def is_needed(stored: StoredWorkloads, lost_nodes: t.Container[str]) -> bool:
    """Whether workers that may still run tasks need a longer heartbeat period. Those of a down worker were rescheduled."""
    nodes = [Node.from_api(api_node(node)) for node in stored.nodes.values()]
    has_workers = any(node.role == "worker" and node.state != "down" and node.id not in lost_nodes for node in nodes)
    return has_workers and bool(entries(stored))


def entries(stored: StoredWorkloads) -> list[bytes]:
    """Return the log entry that slows the heartbeat, unless it is slow already."""
    return [_slowed(cluster) for cluster in stored.clusters.values() if _is_fast(cluster)]


def _is_fast(cluster: Region) -> bool:
    return bool(0 < api_cluster_spec(cluster)["Dispatcher"]["HeartbeatPeriod"] < _SLOW_SECONDS * 10**9)


def _slowed(cluster: Region) -> bytes:
    spec = api_cluster_spec(cluster)
    of_interrupted_run = parse_note(spec["Labels"].get(SETTINGS_NOTE, "{}"))
    note = json.dumps({"Dispatcher": spec["Dispatcher"], **of_interrupted_run})
    return edits.change_heartbeat(cluster, seconds=_SLOW_SECONDS, labels={**spec["Labels"], SETTINGS_NOTE: note})
