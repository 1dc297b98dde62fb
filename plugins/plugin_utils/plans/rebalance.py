# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Spread the tasks of uneven services of every swarm anew."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.fleet import outcome_of, swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.module_options import as_typed


def plan(play: Play) -> Plan:
    """Give the manager that speaks for each swarm the ID of that swarm, whose services it rebalances."""
    if not (play.options["services"] or play.options["labels"]):
        remedy = "Name them by rebalance_services, where * stands for all, or by rebalance_labels"
        raise Refused("rebalance services", "none were chosen", remedy)
    swarms = [swarm for swarm in swarms_of(play.infos) if not swarm.problem]
    return Plan(
        lines=[f"swarm {swarm.cluster_id}: {swarm.host} will look for uneven services" for swarm in swarms],
        steps={str(swarm.host): swarm.cluster_id for swarm in swarms},
    )


def report(play: Play) -> Plan:
    """Say what became of the services of each swarm."""
    outcomes = {}
    for host, outcome in play.said["outcome"].items():
        before = _spreads(outcome) if outcome.cause else ""
        outcomes[host] = Answer(outcome, msg=f"{outcome.cause}. Before that: {before}") if before else outcome
    return outcome_of(play.infos, swarms_of(play.infos), outcomes, _spreads)


def _spreads(result: Answer) -> str:
    """What became of the services, those that were spread anew first."""
    changed, same = [], []
    for entry in result.get("services") or ():
        outcome = entry["outcome"].replace("_", " ")
        if entry["outcome"] in ("rebalanced", "still_uneven"):
            counts = (f"{host} {count} to {entry['after'].get(host, 0)}" for host, count in entry["before"].items())
            changed.append(f"{entry['name']} {outcome} ({', '.join(counts)})")
        elif entry["outcome"] == "local_data":
            changed.append(f"{entry['name']} left uneven ({as_typed(entry['reason'], 'rebalance')})")
        elif entry["outcome"] != "failed":
            same.append(f"{entry['name']} {outcome}")
    changed += [f"not touched: {', '.join(same)}"] if same else []
    changed += [f"no service has the label {label}" for label in result.get("unmatched_labels") or ()]
    return "; ".join(changed) or ("" if result.cause else "none of its services was chosen")
