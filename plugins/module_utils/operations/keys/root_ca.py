# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a swarm a new root CA and new join tokens, and wait until every node has followed.

All that is needed to go on after an interruption is in the swarm: whether a rotation runs, and the date of the root CA
(docs/development/swarm_behaviour.md, Root CA and join tokens).
"""

from __future__ import annotations

import typing as t

from ... import say
from ...engine.model import Cluster, Node
from ...engine.survey import survey
from ...errors import ELECTION_ERRORS, Refused, TimedOut
from ...module import Host
from ...moment import days_since
from ...results.ca import CaResult, RootCa
from ...state import certificates
from ...wait import wait_for

_ATTEMPTED = "rotate the root CA"


def require_all_nodes(nodes: t.Iterable[Node]) -> None:
    """Refuse a rotation that could not finish. Swarm waits for every listed node, including nodes that have left."""
    away = []
    for node in nodes:
        if not node.is_back:
            state = "unreachable" if node.state == "ready" else node.state
            away.append(say.text("{} is {}", node.name, state))
    if away:
        cause = say.text("the rotation waits until every node has a new certificate, and {}", say.join(", ", away))
        raise Refused(_ATTEMPTED, cause, "Bring these nodes back, or remove them with quorate.swarm.remove_node")


def rotate_root_ca(host: Host) -> CaResult:
    """Rotate the root CA and both join tokens if the CA is old enough.

    A rotation in progress is awaited first. After a timeout, the swarm continues the rotation.
    """
    found = survey(host.engine, timeout=host.params["settle_timeout"], settled=True)
    found.require_manager()
    cluster = _read_cluster(host)
    if not cluster.root_rotation_in_progress and not _is_due(host, cluster):
        return _result(cluster, changed=False)
    if (host.engine.swarm()["Spec"].get("CAConfig") or {}).get("ExternalCAs"):
        raise Refused(_ATTEMPTED, "an external CA issues the certificates of this swarm", "Rotate it there")
    require_all_nodes(found.nodes)
    if host.check:
        return _result(cluster, changed=True)
    if cluster.root_rotation_in_progress:
        cluster = _wait_for_rotation(host)
    if _is_due(host, cluster):
        host.engine.rotate_root_ca()
        cluster = _wait_for_rotation(host)
    return _result(cluster, changed=True)


def _result(cluster: Cluster, *, changed: bool) -> CaResult:
    return CaResult(**vars(_root_ca(cluster)), changed=changed)


def _root_ca(cluster: Cluster) -> RootCa:
    pem = cluster.root_ca.encode()
    return RootCa(
        cluster_id=cluster.id, root_ca_sha256=certificates.digest(pem), root_ca_issued=certificates.issued(pem)
    )


def _is_due(host: Host, cluster: Cluster) -> bool:
    return days_since(certificates.issued(cluster.root_ca.encode())) >= float(host.params["older_than"])


def _read_cluster(host: Host) -> Cluster:
    cluster = host.engine.cluster()
    host.report(_root_ca(cluster))
    return cluster


def _wait_for_rotation(host: Host) -> Cluster:
    seconds = host.params["wait_timeout"]
    try:
        return wait_for(
            lambda: _read_cluster(host),
            lambda cluster: not cluster.root_rotation_in_progress,
            attempted=_ATTEMPTED,
            timeout=seconds,
            tolerate=ELECTION_ERRORS,
        )
    except TimedOut as error:
        require_all_nodes(host.engine.nodes())
        cause = f"all nodes are ready, but not all have a new certificate after {seconds:g} s"
        raise TimedOut(_ATTEMPTED, cause, "The rotation continues. Run again to wait for it") from error
