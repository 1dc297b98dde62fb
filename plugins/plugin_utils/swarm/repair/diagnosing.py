# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Request and read the diagnoses of hosts, for the health check and the repair."""

import typing as t

from ....module_utils.results.repair import RepairResult
from ...framework.keys.escrowed_call import ANY_SWARM
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Play
from .choice import Diagnoses

#: Seconds by which a host's clock may differ when certificates are judged and issued. They are backdated by as much.
_CLOCK_TOLERANCE = 3600


def swarms_of_keys(play: Play) -> dict[str, str]:
    """Return for each host the ID of the swarm whose unlock keys it is given. Only the inventory's managers get any."""
    clusters = {info.cluster_id for info in play.infos.values()} - {""}
    likely = clusters.pop() if len(clusters) == 1 else ANY_SWARM
    managers = set(play.members("swarm_managers_group"))
    return {host: (info.cluster_id or likely) if host in managers else "" for host, info in play.infos.items()}


def diagnoses_in(outcomes: t.Mapping[str, Outcome[RepairResult]]) -> Diagnoses:
    """Return the diagnoses of the hosts that have swarm state."""
    return {host: outcome.value for host, outcome in outcomes.items() if outcome.value and outcome.value.role}


def has_wrong_clock(play: Play, found: RepairResult) -> bool:
    """Whether a host's clock is too far from the controller's to judge certificates by it."""
    return abs(found.clock - play.now) > _CLOCK_TOLERANCE
