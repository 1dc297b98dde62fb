# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and verify the replacement of the raft keys, from the results of swarm_unlock_key. Keys appear as fingerprints."""

import dataclasses
import typing as t

from ....module_utils.engine.model import noted_autolock
from ....module_utils.results.unlock_key import UnlockKeyResult
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import NO_ANSWER
from ...framework.planning.swarms import Swarm

Outcomes = t.Mapping[str, Outcome[UnlockKeyResult]]
_NO_RESULT = Outcome(UnlockKeyResult, NO_ANSWER)


@dataclasses.dataclass(frozen=True)
class RaftKeyStep:
    """A manager whose raft key is replaced."""

    autolock: bool  #: the usual setting of its swarm
    escrow_cluster_id: str  #: empty without autolock, which needs no escrow


def is_interrupted(swarm: Swarm) -> bool:
    """Whether an earlier replacement has left autolock switched."""
    cluster = swarm.view.facts.cluster
    return cluster is not None and noted_autolock(cluster.spec.labels) is not None


def has_autolock(swarm: Swarm) -> bool:
    """Whether a swarm is meant to have autolock, even if an interrupted replacement has switched it."""
    cluster = swarm.view.facts.cluster
    if cluster is None:
        return False
    noted = noted_autolock(cluster.spec.labels)
    return cluster.autolock if noted is None else noted


def raft_key_steps(swarm: Swarm) -> dict[str, RaftKeyStep]:
    """Return the step of each manager of a swarm."""
    step = RaftKeyStep(has_autolock(swarm), swarm.cluster_id if has_autolock(swarm) else "")
    return {host: step for host, info in swarm.infos.items() if info.state == "manager"}


def current_raft_keys(hosts: t.Iterable[str], outcomes: Outcomes) -> tuple[dict[str, str], list[str]]:
    """Return the raft key of each manager that has reported one, and why the others have not."""
    keys = {}
    problems = []
    for host in hosts:
        outcome = outcomes.get(host, _NO_RESULT)
        if outcome.value is None:
            problems.append(f"{host}: " + outcome.cause)
        elif outcome.value.key_file.raft_key is None:
            problems.append(f"{host}: its key file has not followed the swarm's last change of keys")
        else:
            keys[host] = outcome.value.key_file.raft_key
    return keys, problems


def replacement_problems(
    steps: t.Mapping[str, RaftKeyStep], former: t.Mapping[str, str], proofs: Outcomes
) -> list[str]:
    """Return a problem for each manager that has not shown a new raft key, or whose autolock is still switched."""
    keys, problems = current_raft_keys(steps, proofs)
    for host, key in keys.items():
        result = proofs[host].value
        if key == former[host]:
            problems.append(f"{host} still has its former raft key")
        elif result and result.autolock != steps[host].autolock:
            problems.append(f"{host} reports that autolock is still switched {'on' if result.autolock else 'off'}")
    return problems
