# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The holds that keep tasks with their data when a quorum returns (swarm_hold with after_outage)."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.engine.hold_label import Hold
from ansible_collections.quorate.swarm.plugins.module_utils.results.hold import HoldResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.host_info import HostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Plan, Play


def has_outage_holds(view: HostInfo) -> bool:
    services = view.facts.workloads.services if view.facts.workloads else []
    holds = (Hold.of(service["Spec"].get("Labels")) for service in services)
    return any(hold and hold.after_outage for hold in holds)


def hold_report(play: Play) -> Plan:
    """Report the result C(outage_released). A service that waits for its node was not running before, and is no failure."""
    report = Plan()
    for host, outcome in sorted(play.outcomes("outage_released", HoldResult).items()):
        if outcome.value is None:
            report.failures.append(f"Could not release the held tasks through {host}: {outcome.cause}. Run again.")
            continue
        if outcome.value.services:
            verb = "would be" if play.check else "were"
            report.lines.append(f"Tasks {verb} kept with their data, and released: {', '.join(outcome.value.services)}")
        report.lines += [f"WARNING: {line}" for line in outcome.value.waiting]
    return report
