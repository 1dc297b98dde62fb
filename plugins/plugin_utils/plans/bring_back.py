# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create again what was removed from a swarm."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Plan, Play


def plan(play: Play) -> Plan:
    """See choose_manager()."""
    return choose_manager(play, f"bring back {', '.join(play.options['bring_back'])}")


def choose_manager(play: Play, attempted: str) -> Plan:
    """Facts: C(host), the manager that does it, and C(keys_of), the swarm whose unlock keys it needs.

    It is the one that has the archive, if one has, so that this is brought nowhere.
    """
    swarm, *others = fleet.quorate_swarms(attempted, play.infos).values()
    if others:
        hosts = ", ".join(str(found.host) for found in (swarm, *others))
        remedy = f"Choose the swarm: add --limit with one of {hosts}"
        raise Refused(attempted, f"this play has {len(others) + 1} swarms", remedy)
    if not play.options["swarm_archive"]:
        return Plan(facts={"host": swarm.host, "keys_of": swarm.cluster_id})
    there = play.options["swarm_archive_on"]
    has_it = swarm.infos.get(there, Answer()).state == "manager"
    return Plan(facts={"host": there if has_it else swarm.host, "keys_of": "any"})


def ask(play: Play) -> Plan:
    """Say what would be created. Facts: C(missing), whether that is anything."""
    found = answer_of(play, "found")
    if found.cause:
        return Plan(failures=[f"{found.cause}."])
    objects = found["objects"]
    if not objects:
        hint = (
            "A service that was removed before its stack was deployed last is brought back by its own name, and one that was "
            "changed as well, from an archive (swarm_archive)"
        )
        return Plan(lines=[f"Nothing of that is missing. {hint}"], facts={"missing": False})
    lines = [
        f"{name_of(entry)}: {_when(entry)}{'' if entry['asked_for'] else '; a service needs it'}" for entry in objects
    ]
    created, changed = ([name_of(entry) for entry in objects if entry["exists"] == there] for there in (False, True))
    intent = []
    if created:
        intent.append(
            f"{len(created)} {'object' if len(created) == 1 else 'objects'} would be created again as they were: "
            f"{', '.join(created)}. They get new IDs and virtual addresses. Ports and address "
            "ranges that the swarm had chosen are chosen again, and a job runs again."
        )
    if changed:
        intent.append(f"These would be set back to their version in the archive: {', '.join(changed)}.")
    return Plan(lines=lines, intent=" ".join(intent), facts={"missing": True})


def report(play: Play) -> Plan:
    """Say what was created, and what is not as it was."""
    made = answer_of(play, "made")
    objects = made.get("objects") or ()
    rest = "" if objects and all(entry["created"] for entry in objects) else " A second run does what is missing."
    return Plan(lines=list(map(outcome, objects)), failures=[f"{made.cause}.{rest}"] if made.cause else [])


def outcome(entry: Info) -> str:
    """What became of an object, and in which fields it is not what it was."""
    done = "set back" if entry["exists"] else "created"
    if entry["created"] is False:
        return f"{name_of(entry)}: NOT {done.upper()}"
    different = f", but for {', '.join(entry['differences'])}" if entry["differences"] else ""
    return f"{name_of(entry)}: {done if entry['created'] else 'is there'} as it was{different}"


def answer_of(play: Play, name: str) -> Answer:
    """What the chosen manager has answered."""
    return play.said[name].get(play.result("plan")["host"], Answer(unreachable=True))


def name_of(entry: Info) -> str:
    return f"{entry['kind'][:-1]} {entry['name']}"


def _when(entry: Info) -> str:
    time = entry["time"].replace("T", " ").rstrip("Z")
    if entry["exists"]:
        return f"is there, and not as it was at {time} UTC in {', '.join(entry['differences'])}"
    return (
        f"removed at {time} UTC or later" if entry["was_removed"] else f"as it was at {time} UTC, when it changed last"
    )
