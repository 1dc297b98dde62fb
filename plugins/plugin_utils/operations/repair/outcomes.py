# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report what a repair has done on each host, and what damage is left."""

import typing as t

from ....module_utils import say
from ....module_utils.results.repair import RepairResult
from ...framework.planning.host_info import HostInfo
from ...framework.planning.lines import detail, to_do
from ...framework.planning.outcome import Outcome
from ...framework.planning.report_lines import quorum_summary
from ...swarm.repair.choice import RepairChoice
from .model import RepairPlan


def repaired_lines(host: str, result: RepairResult) -> t.Iterator[str]:
    """Describe the repair of one host."""
    kept = f" The original is in {result.quarantine}" if result.quarantine else ""
    yield detail(f"Repaired {host}.{kept}")
    if result.loss:
        yield result.loss.summary[0]
    if result.method == "in_place" and any(damage.kind == "task_database" for damage in result.damage):
        yield f"{host}: the engine uses the old tasks.db until it restarts, for example in quorate.swarm.maintain"


def deletion_reminders(results: t.Mapping[str, RepairResult]) -> list[str]:
    """Remind the operator of the damaged state that the repairs have set aside."""
    places = [f"{result.quarantine} on {host}" for host, result in results.items() if result.quarantine]
    return [to_do(f"when all is well, delete the damaged state, which has keys: {', '.join(places)}")] if places else []


def verdict(choice: RepairChoice, swarm: HostInfo, lost_entries: int, *, is_good: bool) -> list[str]:
    """Say which hosts were repaired, what was lost, and how many nodes are back."""
    sentences = [say.capitalized(say.swarm(choice.cluster_id)) + f" was repaired{'' if is_good else ' only in part'}."]
    if choice.repaired and is_good:
        sentences.append(f"The damage on {', '.join(choice.repaired)} is gone.")
    if choice.returning and is_good:
        sentences.append(f"{', '.join(choice.returning)} joined again with fresh state.")
    if lost_entries:
        sentences.append(
            f"The raft log has lost its last {'entry' if lost_entries == 1 else f'{lost_entries} entries'}."
        )
    lines = [say.join(" ", sentences)]
    if swarm.quorum:
        ready = sum(node.state == "ready" for node in swarm.nodes)
        lines.append(f"  {ready} of {len(swarm.nodes)} nodes ready, {quorum_summary(swarm.quorum)}")
    return lines


def final_check_failures(
    planned: RepairPlan, checks: t.Mapping[str, Outcome[RepairResult]], lost_hosts: t.Container[str]
) -> t.Iterator[str]:
    """Name the hosts that are still damaged, or could not be checked."""
    for host, outcome in checks.items():
        if host not in (*planned.tidy, planned.choice.rescue):  # a host that has left the play cannot skip the task
            continue
        if outcome.value and outcome.value.damage:
            left = say.join("; ", (damage.message for damage in outcome.value.damage))
            yield say.text(t"{host} is still damaged: {left}. Do not restart it, and run again.")
        elif outcome.cause and not (outcome.unreachable and host in lost_hosts):
            yield say.text(
                t"Could not check {host} for remaining damage: {outcome.cause}. Do not restart it, and run again."
            )
