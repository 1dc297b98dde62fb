# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Select the swarm to repair, and the manager through which its nodes come back."""

import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.results.repair import RepairResult
from ...framework.planning.host_info import HostInfos
from ...framework.planning.outcome import Outcome
from ...framework.planning.swarms import split_reason
from ...swarm.repair.choice import ATTEMPTED, UNCHANGED, Diagnoses, RepairChoice, progress, swarm_of
from ...swarm.repair.diagnosing import diagnoses_in


def all_diagnoses(outcomes: t.Mapping[str, Outcome[RepairResult]]) -> Diagnoses:
    """Return the diagnoses of the hosts of all swarms. Raises Refused if one has failed, or its answer was lost."""
    failed = [say.text(t"{host}: {outcome.cause}") for host, outcome in outcomes.items() if outcome.cause]
    if failed:
        raise Refused("diagnose every host", say.join(". ", failed), UNCHANGED)
    return diagnoses_in(outcomes)


def damaged_swarm(infos: HostInfos, outcomes: t.Mapping[str, Outcome[RepairResult]]) -> tuple[str, Diagnoses]:
    """Return the swarm that needs a repair, or else the first one, and the diagnoses of its hosts."""
    if problem := split_reason(infos):
        raise Refused(ATTEMPTED, problem)
    diagnoses = all_diagnoses(outcomes)
    swarms = {host: swarm_of(host, infos, diagnoses) for host in diagnoses}
    damaged = sorted({swarms[host] for host, found in diagnoses.items() if found.damage or found.unfinished})
    if len(damaged) > 1:
        host_lists = []
        for cluster in damaged:
            host_lists.append(", ".join(host for host in swarms if swarms[host] == cluster))
        named = "; ".join(host_lists)
        raise Refused(ATTEMPTED, f"{len(damaged)} swarms are damaged ({named})", "Repair one at a time, with --limit")
    cluster_id = next(iter([*damaged, *sorted(set(swarms.values()))]), "")
    return cluster_id, {host: found for host, found in diagnoses.items() if swarms[host] == cluster_id}


def best_manager(choice: RepairChoice, diagnoses: Diagnoses) -> str:
    """Return the manager through which the nodes come back: if possible one that keeps its node ID and has a whole store."""
    managers = [host for host, found in diagnoses.items() if found.role == "manager" and host not in choice.rejoin]
    if choice.through and (choice.through in managers or not managers):
        return choice.through
    return max(managers, key=lambda host: progress(diagnoses[host]))
