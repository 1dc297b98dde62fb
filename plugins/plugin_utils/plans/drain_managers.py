# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drain the managers of swarms, so that they only manage."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import Event, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.workloads import SITE_PREFIX, shared_volumes, workloads_of


def plan(play: Play) -> Plan:
    """Give each manager that speaks for its swarm the C(id) and C(name) of those that it drains, one after the other."""
    attempted, infos, named = "drain managers", play.infos, set(play.options["nodes"])
    hosts = {info.node_id: host for host, info in infos.items()}
    answer, found = Plan(facts={"shared": {}}), set()
    for swarm in fleet.quorate_swarms(attempted, infos).values():
        targets = []
        for node in swarm.view.nodes:
            host = hosts.get(node.id, "")
            words = named.intersection({node.id, node.hostname, host})
            if words and not node.manager:
                raise Refused(attempted, f"{node.name} is not a manager, but it was named", "Nothing was changed")
            if node.manager and (words or not named):
                found |= words
                targets.append(node)
                containers = infos.get(host, Answer()).get("containers")
                rest = "its other containers are not known" if containers is None else "no other container runs there"
                if containers:
                    rest = f"these containers are not tasks of a swarm, and stay: {', '.join(containers)}"
                was = "is drained already" if node.availability == "drain" else "will be drained"
                answer.lines.append(f"{node.name} {was}; {rest}")
        if targets:
            workloads = workloads_of(play, swarm.view, swarm.infos.values())
            impact = impact_of(workloads, [node.id for node in targets], Event.DRAIN)
            impact.require_data_stays(attempted, prefix=SITE_PREFIX)
            answer.lines += impact.lines()
            answer.facts["shared"].update({node.id: shared_volumes(workloads, node.id) for node in targets})
            answer.steps[str(swarm.host)] = fleet.named(targets)
    if named - found:
        names = ", ".join(sorted(named - found))
        raise Refused(attempted, f"no swarm of this play has a manager {names}", "Nothing was changed")
    return answer
