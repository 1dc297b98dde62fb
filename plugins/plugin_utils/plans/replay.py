# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create all that an archive has in another swarm."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans.bring_back import (
    answer_of,
    choose_manager,
    name_of,
    outcome,
)


def plan(play: Play) -> Plan:
    """See choose_manager()."""
    attempted = "replay an archive"
    if not play.options["swarm_archive"]:
        raise Refused(attempted, "no archive is named", "Set swarm_archive")
    return choose_manager(play, attempted)


def ask(play: Play) -> Plan:
    """Say what would be created and changed. Facts: C(missing), whether that is anything."""
    found = answer_of(play, "found")
    if found.cause:
        return Plan(failures=[f"{found.cause}."])
    new = [entry for entry in found["objects"] if not entry["exists"]]
    lines = [f"{name_of(entry)} would be created" for entry in new]
    lines += [f"{name_of(entry)} would get its tasks" for entry in found["objects"] if entry["released"]]
    is_changed = bool(lines or found["settings"] or any(node["changes"] for node in found["nodes"]))
    lines += _settings(found)
    if not is_changed:
        return Plan(lines=["All that the archive has is in this swarm.", *lines], facts={"missing": False})
    tasks = "services get their tasks" if play.options["start"] else "no service gets a task until replay_start is true"
    intent = f"{len(new)} object(s) of the archive would be created in this swarm, and {tasks}."
    return Plan(lines=lines, intent=intent, facts={"missing": True})


def report(play: Play) -> Plan:
    """Say of every object whether it is as it was."""
    made = answer_of(play, "made")
    lines = [*map(outcome, made.get("objects") or ()), *_settings(made)]
    return Plan(lines=lines, failures=[f"{made.cause}. A second run does what is missing."] if made.cause else [])


def _settings(answer: Answer) -> list[str]:
    """What is changed of nodes and of the swarm, and which nodes are missing."""
    lines = []
    for node in answer.get("nodes") or ():
        if not node["exists"]:
            lines.append(f"node {node['name']} is not in this swarm; name the one in its place in replay_nodes")
        elif node["changes"]:
            lines.append(f"node {node['name']} gets the former {', '.join(node['changes'])}")
    changed = answer.get("settings")
    return [*lines, f"the swarm gets the former {', '.join(changed)}"] if changed else lines
