# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report what a repair has done on each host, and what damage is left."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.results.repair import RepairResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.repair.model import (
    RepairPlan,
)


def repaired_lines(host: str, result: RepairResult) -> t.Iterator[str]:
    """Describe the repair of one host."""
    kept = f" The original is in {result.quarantine}; delete it when you no longer need it" if result.quarantine else ""
    yield f"Repaired {host}.{kept}"
    if result.loss:
        yield result.loss.summary[0]
    if result.method == "in_place" and any(damage.kind == "task_database" for damage in result.damage):
        yield f"{host}: the engine uses the old tasks.db until it restarts, for example in quorate.swarm.maintain"


def final_check_failures(
    planned: RepairPlan, checks: t.Mapping[str, Outcome[RepairResult]], lost_hosts: t.Container[str]
) -> t.Iterator[str]:
    """Name the hosts that are still damaged, or could not be checked."""
    for host, outcome in checks.items():
        if host not in (*planned.tidy, planned.choice.rescue):  # a host that has left the play cannot skip the task
            continue
        if outcome.value and outcome.value.damage:
            left = "; ".join(damage.message for damage in outcome.value.damage)
            yield f"{host} is still damaged: {left}. Do not restart it, and run again."
        elif outcome.cause and not (outcome.unreachable and host in lost_hosts):
            yield f"Could not check {host} for remaining damage: {outcome.cause}. Do not restart it, and run again."
