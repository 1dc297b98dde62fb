# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of individual managers: reachability, locks and addresses."""

from .....module_utils import say
from .....module_utils.address import host_of
from .....module_utils.engine import quorum
from .....module_utils.engine.model import Node
from .....module_utils.host.network.own_addresses import is_loopback
from .....module_utils.listing import counted
from .....module_utils.workloads.node_map import Machine, Match
from ....framework.planning import other_swarm
from ....framework.planning.machines import machine_of
from ....swarm.health.finding import Finding, Findings, from_reasons
from ....swarm.nodes.manager_addresses import addresses_of
from ....swarm.repair.advice import move_command
from ..commands import UNLOCK, rejoin_command, removal_advice
from ..context import Context
from ..engine_trouble import CANNOT_START, described_state
from ..votes import stale_members
from .advertised import misadvertised_hosts

_RESTART = say.playbook("health", {"health_remedy": "restart"})


def check_stale(context: Context) -> Findings:
    voters = stale_members(context)
    for node in context.nodes:
        if node.id not in voters:
            continue
        voter = voters[node.id]
        what = say.text(
            t"this entry is stale: {voter.name} has its raft address {node.seat} now. It cannot vote, even if Docker "
            t"lists it as reachable, but it counts as a member of the quorum"
        )
        host = former_host(context, node)
        if host and host == context.hosts.get(voter.id):
            remedy = say.text(
                t"Remove it, and pass its labels and availability on to the new node: {rejoin_command(host)}"
            )
        else:
            remedy = removal_advice(context, node, "Remove it")
        yield Finding("stale_manager", "error", what, node.name, remedy=remedy)


def former_host(context: Context, node: Node) -> str:
    """Return the host that has the name and address of a node, but is now another node of this swarm or in no swarm."""
    for host, info in sorted(context.troubles.infos.items()):
        has_rejoined = host in context.swarm.infos and info.state in ("manager", "worker")
        has_left = info.state == "inactive" and not info.facts.unused_states and host not in context.troubles.diagnoses
        if (has_rejoined or has_left) and machine_of(info).match(Machine.of(node)) is Match.ADDRESS:
            return host
    return ""


def _host_in_other_swarm(context: Context, node: Node) -> str:
    """Return the host that has the name and address of a node, but is now a node of another swarm; empty if there is none."""
    for host, info in sorted(context.troubles.infos.items()):
        is_elsewhere = info.state in ("manager", "worker") and info.cluster_id not in ("", context.swarm.cluster_id)
        if is_elsewhere and machine_of(info).match(Machine.of(node)) is Match.ADDRESS:
            return host
    return ""


def check_reachable(context: Context) -> Findings:
    stale = stale_members(context)
    for node in quorum.managers_of(context.nodes):
        info = context.info_of(node)
        if node.is_reachable or node.id in stale or (info and info.state == "locked"):  # see check_locked
            continue
        state = described_state(info) if info else "it is not a host of this play"
        remedy = context.fix_first(node) or _unreachable_remedy(context, node)
        if info is None and (host := former_host(context, node)):
            state = f"its host {host} left the swarm without a demotion, or was reinstalled"
            remedy = say.text(t"Replace the entry, and make {host} a manager again: {rejoin_command(host)}")
        elif info is None and (host := _host_in_other_swarm(context, node)):
            elsewhere = context.troubles.infos[host]
            state = say.text(t"its host {other_swarm.describe(host, elsewhere)}")
            remedy = say.text(
                t"{other_swarm.way_out(host, elsewhere)}. Then make it a manager again: {rejoin_command(host)}"
            )
        what = say.text(t"the swarm cannot reach this manager ({state})")
        yield Finding("manager_unreachable", "error", what, context.name_of(node), remedy=remedy)


def _unreachable_remedy(context: Context, node: Node) -> str:
    info = context.info_of(node)
    first = {
        None: "Start its host",
        "unreachable": "Check that the host is running and can reach the other managers",
        "failed": "Find out why the host does not answer; a frozen host needs a reboot",
        "daemon_down": say.text(t"Start its engine: {_RESTART}"),
    }.get(info.state if info else None, "Check that it can reach the other managers on TCP port 2377")
    if info is None or info.is_silent:  # only the host itself can leave and join
        return say.text(t"{first}. {removal_advice(context, node)}")
    return say.text(t"{first}. If it is broken for good, let it join again: {rejoin_command(context.hosts[node.id])}")


def check_locked(context: Context) -> Findings:
    for host, info in sorted(context.swarm.infos.items()):
        if info.state == "locked":
            remedy = _locked_remedy(context, host)
            yield Finding("manager_locked", "error", "the manager is locked (autolock)", host, remedy=remedy)


def _locked_remedy(context: Context, host: str) -> str:
    """Return the remedy for a locked manager.

    Running managers have the key in memory, but Docker gives it out only while they have a quorum.
    """
    if context.troubles.has_damaged_store(host):
        return f"Fix {CANNOT_START} first: an unlock will not help"
    remedy = say.text(t"With the key in swarm_unlock_keys or in the escrow, run: {UNLOCK}")
    if context.key and context.key.current_entry:
        return remedy
    if context.swarm.host:
        return say.text(
            t"If you do not have the key, get it now with 'docker swarm unlock-key' on {context.swarm.host}, and restart "
            t"no other manager before you have stored it. {remedy}"
        )
    running = [name for name, info in sorted(context.swarm.infos.items()) if info.state == "quorum_lost"]
    return say.text(t"Do not restart {', '.join(running)}, which would be locked too. {remedy}") if running else remedy


def check_all_queried(context: Context) -> Findings:
    reachable = [node for node in quorum.managers_of(context.nodes) if node.is_reachable]
    missing = [node.name for node in reachable if node.id not in context.hosts]
    if missing:
        what = f"this play has no host for {counted(len(missing), 'reachable manager')}"
        play = context.play
        is_limited = not set(play.groups.get(play.shared.swarm_managers_group, ())) <= set(play.hosts)
        action = "Include them in the run, for example in --limit" if is_limited else "Add them to the inventory"
        remedy = f"{action}: a partitioned manager reports a healthy swarm for some seconds"
        yield Finding("manager_not_in_play", "info", what, say.join(", ", missing), remedy=remedy)


def check_stays_down(context: Context) -> Findings:
    """Report reachable managers whose node is listed as down.

    A manager can vote while its node remains down (module_utils/operations/hosts/restart.py).
    """
    for node in context.nodes:
        if node.is_reachable and node.state == "down":
            what = "this manager is reachable, but the swarm lists its node as down and gives it no tasks"
            remedy = context.fix_first(node) or say.text(t"Restart its engine: {_RESTART}")
            yield Finding("manager_stays_down", "error", what, context.name_of(node), remedy=remedy)


def check_addresses(context: Context) -> Findings:
    misadvertised = misadvertised_hosts(context)
    for node in quorum.managers_of(context.nodes):
        info = context.info_of(node)
        if info is None or info.facts.addresses is None or context.name_of(node) in misadvertised:
            continue
        host = context.hosts[node.id]
        address = host_of(node.manager.address) if node.manager else ""
        expected = context.play.address_of(host)
        for reason in quorum.address_reasons(node, host_addresses=addresses_of(info, expected), expected=expected):
            if reason.code == "address_not_on_host" and is_loopback(address):
                continue  # every host has it, though swarm_info does not list it
            if reason.code == "address_dynamic":
                yield from from_reasons([reason], "warning", host)
            else:
                remedy = say.text(t"{reason.remedy}: {move_command(host)}")
                yield Finding(reason.code, "error", reason.message, host, remedy=remedy)


def renumbered_hosts(context: Context) -> set[str]:
    """Return the managers whose host lacks their raft address, unless the site has accepted that."""
    found = [finding for finding in check_addresses(context) if finding.id == "address_not_on_host"]
    return {finding.object for finding in found if not context.accepted.covers(finding.id, finding.object)}
