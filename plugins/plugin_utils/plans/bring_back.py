# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create again what was removed from a swarm."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Plan, Play

#: By the reasons that swarm_bring_back returns.
_LEFT_OUT = {
    "job": "because a job would run again. To create it: replay_only={word}",
    "excluded": "by replay_except",
    "ingress": "because this swarm has another ingress network, which published ports use. To replace that, remove it first",
    "cluster_volume": "because cluster volumes are not recreated. Create it with docker volume create",
    "setting": "and differs in this swarm. Set it with docker swarm init or docker swarm update",
    "removed_separately": "because it was not removed together with its stack. To create it: bring_back={word}",
}


def plan(play: Play) -> Plan:
    """See choose_manager()."""
    return choose_manager(play, f"bring back {', '.join(play.options['bring_back'])}")


def choose_manager(play: Play, attempted: str) -> Plan:
    """Facts: C(host), the manager that does it, its C(cluster_id), C(keys_of), the swarm whose unlock keys it needs, and the
    C(volumes) of each node that has answered.

    The manager is the one that has the archive, if one has, so that this is brought nowhere.
    """
    swarm, *others = fleet.quorate_swarms(attempted, play.infos).values()
    if others:
        hosts = ", ".join(str(found.host) for found in (swarm, *others))
        remedy = f"Choose the swarm: add --limit with one of {hosts}, and the other hosts of its swarm"
        raise Refused(attempted, f"this play has {len(others) + 1} swarms", remedy)
    volumes = {
        info.node_id: info["volumes"]
        for info in play.infos.values()
        if info.node_id and info.get("volumes") is not None
    }
    facts = {"host": swarm.host, "keys_of": swarm.cluster_id, "cluster_id": swarm.cluster_id, "volumes": volumes}
    if play.options["swarm_archive"]:
        facts["keys_of"] = "any"
        if swarm.infos.get(play.options["swarm_archive_on"], Answer()).state == "manager":
            facts["host"] = play.options["swarm_archive_on"]
    return Plan(facts=facts)


def ask(play: Play) -> Plan:
    """Say what will be created. Facts: C(missing), whether there is anything to do."""
    found = findings(play)
    if found.cause:
        return Plan(failures=[f"{found.cause}."])
    objects, lines = found["objects"], source_lines(play, found)
    for entry in objects:
        lines += [f"{name_of(entry)}: {_origin(entry)}", *planned_details(entry)]
    lines += omissions(found)
    created = [name_of(entry) for entry in objects if not entry["exists"]]
    changed = [name_of(entry) for entry in objects if entry["exists"] and not entry["resumed"]]
    intent = []
    if created:
        intent.append(
            f"Will recreate {', '.join(created)}. IDs, virtual addresses, and ports and subnets that the swarm had chosen "
            "will be new, and jobs will run again."
        )
    if changed:
        intent.append(f"Will set back to the version in the archive: {', '.join(changed)}.")
    intent += unfinished_work(found)
    if not intent:
        nothing = "Nothing will be created" if omissions(found) else "Nothing of that is missing"
        lines.append(f"{nothing}. To set a changed service back, name it in full and set swarm_archive.")
    return Plan(lines=lines, intent=" ".join(intent), facts={"missing": bool(intent)})


def report(play: Play) -> Plan:
    """Say what was created, and what is not as it was."""
    made = answer_of(play, "made")
    plan = Plan(lines=outcomes(play, made))
    if made.cause:
        # By name: once a part of a stack is back, the rest looks as if it had been dropped from the stack.
        rest = ",".join(_word(entry) for entry in made.get("objects") or () if entry["created"] is False)
        again = f"Run again with bring_back={rest}" if rest else "A second run does what is missing"
        plan.failures.append(f"{made.cause}. {again}.")
    return plan


def source_lines(play: Play, answer: Answer) -> list[str]:
    """Which archive is used, and of which swarm it is; nothing for the log of a manager."""
    source = answer.get("source_cluster_id")
    if not play.options["swarm_archive"] or not source:
        return []
    name = answer_of(play, "archive_taken").get("name") or play.options["swarm_archive"]
    own = play.result("plan")["cluster_id"]
    swarm = f"this swarm ({own})" if source == own else f"another swarm ({source}; this is {own})"
    return [f"Archive {name} of {swarm}"]


def planned_details(entry: Info) -> list[str]:
    """What a service will get in place of what it had, and where its tasks will start."""
    details = [f"will use {text}" for text in entry["substitutions"]]
    if entry["stops_first"]:
        details.append("has local data, so all its tasks will stop before the new ones start")
    details += [f"{'when started' if entry['held'] else 'will start'}: {text}" for text in entry["data"]]
    if entry["cannot_run"]:
        details.append(f"CANNOT RUN: {entry['cannot_run']}")
    return [f"{name_of(entry)} {text}" for text in details]


def unfinished_work(found: Answer) -> list[str]:
    """A sentence on what an earlier run has left, if it has."""
    left = [f"the temporary placement of {name_of(entry)}" for entry in found["objects"] if entry["resumed"]]
    left += [f"the pause of node {name}" for name in found["resumed_nodes"]]
    return [f"Will finish an earlier run, and remove {', '.join(left)}."] if left else []


def omissions(answer: Answer) -> list[str]:
    """What was asked for and is not created, with the way to get it."""
    lines = [
        f"{name_of(entry)}: LEFT OUT, {_LEFT_OUT[entry['reason']].format(word=_word(entry))}"
        for entry in answer.get("left_out") or ()
    ]
    for entry in answer.get("replaced") or ():
        lines.append(
            f"{name_of(entry)}: exists with ANOTHER VALUE, which it keeps. For the former value, remove it and take it from an archive"
        )
    return lines


def outcomes(play: Play, made: Answer) -> list[str]:
    """What became of each object."""
    lines = source_lines(play, made)
    for entry in made.get("objects") or ():
        lines.append(outcome(entry))
        if entry["created"] is not False and not entry["held"]:
            lines += [f"{name_of(entry)}: {text}" for text in entry["data"]]
    return [*lines, *omissions(made)]


def outcome(entry: Info) -> str:
    """What became of an object. It is called "as it was" only when nothing differs."""
    done = "set back" if entry["exists"] else "created"
    if entry["created"] is False:
        return f"{name_of(entry)}: NOT {done.upper()}"
    if not entry["created"]:
        done = "started" if (entry["released"] or entry["resumed"]) and not entry["differences"] else "exists"
    remarks = [f"with {text}" for text in entry["substitutions"]]
    if entry["held"]:
        remarks.insert(0, "without tasks until a run with replay_start=true")
    if entry["differences"]:
        remarks.append(f"but differs in {', '.join(entry['differences'])}")
    if entry["cannot_run"]:
        remarks.append(f"but CANNOT RUN: {entry['cannot_run']}")
    return f"{name_of(entry)}: {done} {'; '.join(remarks) or 'as it was'}"


def findings(play: Play) -> Answer:
    """What the module has found in check mode, or why the archive did not reach its host."""
    steps = ("archive_taken", "archive_here") if play.options["swarm_archive"] else ()
    return answer_of(play, next((name for name in steps if answer_of(play, name).get("failed")), "found"))


def answer_of(play: Play, name: str) -> Answer:
    """What the chosen manager has answered."""
    return play.said[name].get(play.result("plan")["host"], Answer(unreachable=True))


def name_of(entry: Info) -> str:
    return f"{entry['kind'][:-1]} {entry['name']}"


def _word(entry: Info) -> str:
    return f"{entry['kind'][:-1]}/{entry['name']}"


def _origin(entry: Info) -> str:
    if entry["resumed"]:
        return "an earlier run has not finished placing its tasks"
    time = entry["time"].replace("T", " ").rstrip("Z")
    if entry["exists"]:
        return f"differs from its version of {time} UTC in {', '.join(entry['differences'])}"
    when = (
        f"removed at {time} UTC or later" if entry["was_removed"] else f"as it was at {time} UTC, when it changed last"
    )
    return when if entry["asked_for"] else f"{when}; a service needs it"
