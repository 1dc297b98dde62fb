# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the hosts of a vanished swarm from spare and reinstalled managers. All of them are in no swarm."""

import typing as t

from ....module_utils import say
from ....module_utils.workloads.node_map import Match
from .machines import machine_of
from .plan import Plan, Play
from .swarms import swarms_of

IN_NO_SWARM = "the inventory lists it as a manager, but it is in no swarm"


def blank_managers(play: Play) -> dict[str, str]:
    """Return the hosts of the managers' group that are in no swarm, each with a problem if its whole swarm is missing.

    It is empty if the play has no swarm at all, which each operation reports itself.
    """
    inactive = {host: info for host, info in play.infos.items() if info.state == "inactive"}
    swarms = swarms_of(play.infos) if inactive else []
    if not swarms:
        return {}
    present = {info.node_id for swarm in swarms for info in swarm.infos.values()}
    vacant = [node for swarm in swarms for node in swarm.view.nodes if node.id not in present]
    problems = {}
    for host, info in inactive.items():
        if host not in play.groups.get(play.for_host(host).shared.swarm_managers_group, ()):
            continue
        problems[host] = ""
        is_listed = any(machine_of(info, host=host).matches(node, Match.INVENTORY_NAME) for node in vacant)
        if is_listed or play.settings is None:
            continue
        if variable := play.settings.find_unshared(host, [swarm.infos for swarm in swarms]):
            problems[host] = (
                f"its swarm is missing: it is in no swarm, and no swarm that was found has its {variable}. "
                "Restore that swarm, or take the host out of the managers' group until it has one"
            )
    return problems


def report_blank_managers(report: Plan, play: Play, hosts: t.Container[str]) -> None:
    """Add a failure for each of these hosts whose swarm is missing, and a warning for each other blank manager."""
    for host, problem in blank_managers(play).items():
        if host not in hosts:
            continue
        if problem:
            report.failures.append(f"host {host}: {problem}.")
        else:
            report.lines.append(
                say.warning(f"host {host}: {IN_NO_SWARM}. If it had a swarm of its own, that is missing")
            )
