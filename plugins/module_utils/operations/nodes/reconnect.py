# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell a worker where its managers are now, so that it keeps its node ID.

A worker looks for managers only at the addresses in its state.json, which it reads when its engine starts. It also joins the
gossip of the overlay networks only then (moby/moby libnetwork/agent.go, agentSetup()), so the engine has to restart.
A restart is also the only way to replace gossip keys that are more than two rotations away from those of the managers.
"""

from __future__ import annotations

import typing as t

from ... import say
from ...address import host_of
from ...engine.survey import survey
from ...errors import Refused
from ...module import Host
from ...results.move import ReconnectResult
from ...state.facts import read_state
from ...state.relocation import point_at
from ...wait import wait_for
from ..hosts import fence
from ..hosts.restart import restart_engine
from ..hosts.standalone import start_containers
from ..hosts.startable import require_startable

_ATTEMPTED = "point this worker at its managers"


def reconnect(host: Host) -> ReconnectResult:
    """Restart this worker with the current addresses of its managers if needed, and return the result of swarm_reconnect."""
    cluster_id = host.params["cluster_id"]
    directory = host.state.path
    host.daemon.claim()
    facts = read_state(directory, live=True, with_raft=False)
    if (facts.role, facts.cluster_id) != ("worker", cluster_id):
        found = f"a {facts.role} of swarm {facts.cluster_id}" if facts.role else "no node"
        cause = f"{directory} belongs to {found}, not to a worker of swarm {cluster_id}"
        raise Refused(_ATTEMPTED, cause, "Join this host with quorate.swarm.swarm_member instead")
    known = [address for dummy, address in facts.known_managers]
    given = [(manager["id"], manager["address"]) for manager in host.params["managers"]]
    peers = fence.probe_all([*known, *(address for dummy, address in given)], cluster_id=cluster_id)
    alive = {peer.address for peer in peers if peer.state == "alive"}
    is_outside = host.params["rejoin_gossip"] and _is_outside_gossip(host, [address for dummy, address in given])
    if not alive.isdisjoint(known) and not is_outside:
        return ReconnectResult(changed=False, node_id=facts.node_id or "", managers=known)
    managers = [(node_id, address) for node_id, address in given if address in alive]
    if not managers:
        cause = say.text("it reaches none of them ({})", fence.answers_of(peers))
        raise Refused(_ATTEMPTED, cause, "Nothing was changed. Repair the network first")
    require_startable(host, attempted=_ATTEMPTED)
    if not host.check:
        _restart_with(host, managers)
    return ReconnectResult(changed=True, node_id=facts.node_id or "", managers=[address for dummy, address in managers])


def _is_outside_gossip(host: Host, managers: t.Iterable[str]) -> bool:
    """Whether none of the managers is a gossip peer. Without an ingress network, that cannot be seen."""
    peers = {peer["IP"] for peer in host.engine.ingress_network().get("Peers") or ()}
    return bool(peers) and peers.isdisjoint(map(host_of, managers))


def _restart_with(host: Host, managers: t.Sequence[tuple[str, str]]) -> None:
    directory = host.state.path
    timeout = host.params["wait_timeout"]

    def while_stopped() -> None:
        point_at(directory, read_state(directory, with_raft=False), managers)

    restart_engine(host, timeout=timeout, while_stopped=while_stopped)
    try:
        wait_for(
            lambda: survey(host.engine, timeout=0).state,
            lambda state: state == "worker",
            attempted="confirm that this worker has reconnected",
            timeout=timeout,
            remedy=host.daemon.see_journal,
        )
    finally:
        start_containers(host)
