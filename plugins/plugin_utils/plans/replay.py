# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create all that an archive has in another swarm."""

from __future__ import annotations

import itertools

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans.bring_back import (
    answer_of,
    choose_manager,
    findings,
    name_of,
    omissions,
    outcome,
    outcomes,
    planned_details,
    source_lines,
    unfinished_work,
)

_STUCK = (
    "Provide what the service needs (for a missing node, see replay_nodes) and run again, or list it in replay_except."
)


def plan(play: Play) -> Plan:
    """See choose_manager()."""
    attempted = "replay an archive"
    if not play.options["swarm_archive"]:
        raise Refused(attempted, "no archive is named", "Set swarm_archive")
    return choose_manager(play, attempted)


def ask(play: Play) -> Plan:
    """Say what will be created and changed, and what will not. Facts: C(missing), whether there is anything to do."""
    found = findings(play)
    if found.cause:
        return Plan(failures=[f"{found.cause}."])
    objects, start = found["objects"], play.options["start"]
    new = [entry for entry in objects if not entry["exists"]]
    released = [entry["name"] for entry in objects if entry["released"]]
    lines = []
    for kind, entries in itertools.groupby(new, key=lambda entry: entry["kind"]):
        names = [entry["name"] + ("" if entry["asked_for"] else " (a service needs it)") for entry in entries]
        lines.append(f"Will create {kind}: {', '.join(names)}")
    if released:
        lines.append(f"Will start services: {', '.join(released)}")
    for entry in objects:
        if not entry["exists"] or entry["released"] or entry["resumed"]:
            lines += planned_details(entry)
        elif entry["differences"] or entry["held"] or entry["cannot_run"]:
            lines.append(outcome(entry))
    lines += [*omissions(found), *_settings(found, "will get")]
    intent = []
    if new:
        tasks = "Services will start." if start else "No service will start until replay_start is true."
        intent.append(f"Will create {len(new)} object(s) of the archive in this swarm. {tasks}")
    if released:
        intent.append(f"Will start {len(released)} service(s).")
    if found["settings"] or any(node["changes"] for node in found["nodes"]):
        intent.append("Will change settings of nodes or of the swarm.")
    intent += unfinished_work(found)
    failures = []
    if not intent:
        scope = "All that replay_only names" if play.options["only"] else "All that the archive has"
        lines.append("Nothing to do. The differences above remain." if lines else f"{scope} is in this swarm.")
        stuck = [entry for entry in objects if start and entry["held"] and entry["cannot_run"]]
        failures = [f"Could not start {name_of(entry)}: {entry['cannot_run']}. {_STUCK}" for entry in stuck]
    lines = [*source_lines(play, found), *lines]
    return Plan(lines=lines, intent=" ".join(intent), failures=failures, facts={"missing": bool(intent)})


def report(play: Play) -> Plan:
    """Say of every object whether it is as it was."""
    made = answer_of(play, "made")
    plan = Plan(lines=[*outcomes(play, made), *_settings(made, "got")])
    if made.cause:
        is_stuck = any(entry["cannot_run"] for entry in made.get("objects") or ())
        plan.failures.append(f"{made.cause}. {_STUCK if is_stuck else 'A second run does what is missing.'}")
    return plan


def _settings(answer: Answer, verb: str) -> list[str]:
    """What is changed of nodes and of the swarm, and which nodes are missing."""
    lines = []
    for node in answer.get("nodes") or ():
        if not node["exists"]:
            lines.append(f"node {node['name']} is not in this swarm; name the one in its place in replay_nodes")
        elif node["changes"]:
            lines.append(f"node {node['name']} {verb} the former {', '.join(node['changes'])}")
    changed = answer.get("settings")
    return [*lines, f"the swarm {verb} the former {', '.join(changed)}"] if changed else lines
