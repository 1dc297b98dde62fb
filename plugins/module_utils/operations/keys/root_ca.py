# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a swarm a new root CA and new join tokens, and wait until every node has followed.

All that is needed to go on after an interruption is in the swarm: whether a rotation runs, and the date of the root CA
(docs/how_swarm_behaves.md, Root CA and join tokens).
"""

from __future__ import annotations

import typing as t

from ...engine.model import Cluster, Node
from ...engine.survey import survey
from ...errors import QuorumLost, Refused, TimedOut, Unsettled
from ...module import Host
from ...moment import days_since
from ...state import certificates
from ...wait import wait_for

_ATTEMPTED = "rotate the root CA"


def require_all_nodes(nodes: t.Iterable[Node]) -> None:
    """Refuse a rotation that would not end: it waits for every node of the list, also for those that have left."""
    away = [
        f"{node.name} is {'unreachable' if node.state == 'ready' else node.state}" for node in nodes if not node.is_back
    ]
    if away:
        cause = f"it ends when every node has a new certificate, and {', '.join(away)}"
        raise Refused(_ATTEMPTED, cause, "Bring these nodes back, or remove them with quorate.swarm.remove_node")


def rotate_root_ca(host: Host) -> dict[str, t.Any]:
    """Rotate the root CA when it is old enough, and both join tokens with it, and return the result of swarm_ca.

    One that is being rotated is waited for first. When that takes too long, the rotation goes on.
    """
    found = survey(host.engine, timeout=host.params["settle_timeout"], settled=True)
    found.require_manager()
    cluster = _look(host)
    rotates = cluster.root_rotation_in_progress
    if not rotates and not _is_due(host, cluster):
        return {"changed": False}
    if (host.engine.swarm()["Spec"].get("CAConfig") or {}).get("ExternalCAs"):
        raise Refused(_ATTEMPTED, "an external CA issues the certificates of this swarm", "Rotate it there")
    require_all_nodes(found.nodes)
    if host.check:
        return {"changed": True}
    if rotates:
        cluster = _wait(host)
    if _is_due(host, cluster):
        host.engine.rotate_root_ca()
        _wait(host)
    return {"changed": True}


def _is_due(host: Host, cluster: Cluster) -> bool:
    return days_since(certificates.issued(cluster.root_ca.encode())) >= float(host.params["older_than"])


def _look(host: Host) -> Cluster:
    cluster = host.engine.cluster()
    pem = cluster.root_ca.encode()
    host.known.update(
        cluster_id=cluster.id, root_ca_sha256=certificates.digest(pem), root_ca_issued=certificates.issued(pem)
    )
    return cluster


def _wait(host: Host) -> Cluster:
    """Wait until a rotation has ended."""
    seconds = host.params["wait_timeout"]
    try:
        return wait_for(
            lambda: _look(host),
            lambda cluster: not cluster.root_rotation_in_progress,
            attempted=_ATTEMPTED,
            timeout=seconds,
            tolerate=(Unsettled, QuorumLost),
        )
    except TimedOut as error:
        require_all_nodes(host.engine.nodes())
        cause = f"all nodes are ready, but not all have a new certificate after {seconds:g} s"
        raise TimedOut(_ATTEMPTED, cause, "The rotation goes on. Run again to wait for its end") from error
