# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the quorum as a whole: agreement, leader, fault tolerance and zones."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.engine import quorum
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.checks.engines import start_obstacles
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.context import Context
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.finding import Finding, Findings, from_reasons
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.settling import disagreements
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarms import describe_states, identity_reasons


def check_agreement(context: Context) -> Findings:
    conflicts = list(identity_reasons(context.swarm.infos))
    for reason, hosts in conflicts:
        yield from from_reasons([reason], "error", ", ".join(hosts))
    differences = disagreements(context.swarm)
    if differences and not conflicts:
        what = f"the managers report different states: {'; '.join(differences)}"
        remedy = "Check that the managers can reach each other on TCP port 2377, then run again"
        yield Finding("views_differ", "error", what, remedy=remedy)


def check_leader(context: Context) -> Findings:
    if context.swarm.host:
        return
    infos = context.swarm.infos
    managers = {host: info for host, info in infos.items() if info.state_directory.role != "worker"}
    actions = "start the engines"
    if any(info.state == "locked" for info in infos.values()):
        actions = f"unlock the locked managers with quorate.swarm.unlock, {actions}"
    unstartable = ", ".join(host for host, info in sorted(managers.items()) if start_obstacles(info))
    if unstartable:
        actions = f"fix engine_cannot_start on {unstartable}, then {actions}"
    remedy = (
        f"Bring the managers back: {actions}. If too few are left, run quorate.swarm.recover_quorum, which "
        "forces nothing at first; see the runbook quorum_lost"
    )
    yield Finding(
        "quorum_lost", "error", f"no queried manager sees a leader ({describe_states(managers)})", remedy=remedy
    )


def check_fault_tolerance(context: Context) -> Findings:
    if not context.swarm.host:
        return
    health = quorum.quorum_health(context.nodes)
    if health.managers == 1:
        what = "the swarm has a single manager, and cannot be managed if that fails"
        remedy = "Promote two workers, or add managers with quorate.swarm.bootstrap"
        yield Finding("single_manager", "warning", what, remedy=remedy)
    yield from from_reasons(quorum.odd_reasons(health.managers), "warning")
    yield from from_reasons(quorum.tolerance_reasons(health, context.options.fault_tolerance), "error")


def check_zones(context: Context) -> Findings:
    label = context.play.site.swarm_zone_label
    if any(node.labels.get(label) for node in quorum.managers_of(context.nodes)):
        yield from from_reasons(quorum.zone_reasons(context.nodes, label), "warning")
