# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rotate the unlock key of every swarm, or switch autolock, and lose no key.

The current key is in the escrow before it is changed, the new one right afterwards, and the old one is retired when every
manager has proven on its disk that it has the new one. So a run that was interrupted is finished by the next one, which sees in
the escrow how far it was.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.delegated_rotation import delegated
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Answers, Info, Plan, Play, part

#: Seconds to wait for a leader, and for a manager to adopt a new key.
WAIT = 60


def plan(play: Play) -> Plan:
    """Give each manager that takes part the ID of its swarm if it puts the current key into the escrow, else an empty text."""
    if not play.has_escrow:
        raise Refused("rotate the unlock key", "there is no escrow that keeps it", "Set swarm_escrow_file")
    answer = Plan(facts={"timeout": play.options["swarm_wait_timeout"] or WAIT})
    for rotation in _rotations(play):
        swarm = rotation.swarm
        if not rotation.problem:
            answer.steps.update({host: swarm.cluster_id if host == swarm.host else "" for host in rotation.hosts})
            answer.lines.append(f"swarm {swarm.cluster_id}: will check the key on {', '.join(rotation.hosts)}")
    return answer


def change(play: Play) -> Plan:
    """Decide what becomes of the key of each swarm, now that the escrow has it.

    Returns: in C(steps) the options of swarm_unlock_key for the managers that change a key; in C(proofs) the ID of its swarm for
        each manager that proves its key afterwards.
    """
    answer = Plan(facts={"proofs": {}})
    for rotation in _rotations(play):
        if rotation.problem:
            continue
        step, reason = _step(play, rotation)
        answer.lines.append(f"swarm {rotation.swarm.cluster_id}: {reason}")
        if step:
            answer.steps[str(rotation.swarm.host)] = step
        if not play.check:
            answer.facts["proofs"].update(dict.fromkeys(rotation.hosts, rotation.swarm.cluster_id))
    return answer


def retire(play: Play) -> Plan:
    """Say which keys are not needed any more: older ones, when every manager has proven the current one."""
    return Plan(
        steps={
            str(rotation.swarm.host): {"cluster_id": rotation.swarm.cluster_id, "fingerprints": rotation.older}
            for rotation in _rotations(play)
            if rotation.older and not rotation.problem and not rotation.missing and not play.check
        }
    )


def report(play: Play) -> Plan:
    """Report what became of the key of each swarm: fingerprints, never a key."""
    rotations = _rotations(play)
    swarms = [dataclasses.replace(rotation.swarm, problem=rotation.problem) for rotation in rotations]
    infos = {host: info for host, info in play.infos.items() if info.words.isdisjoint(play.options["missing_managers"])}
    outcomes = {str(rotation.swarm.host): Answer(rotation=rotation) for rotation in rotations}
    others = {} if play.options["only"] else infos
    answer = fleet.outcome_of(others, swarms, outcomes, lambda outcome: _told(outcome["rotation"], check=play.check))
    shown = [
        {
            **part(vars(rotation.swarm), "cluster_id", "host"),
            **part(vars(rotation), "problem", "change", "previous", "current"),
            "good": not rotation.problem,
        }
        for rotation in rotations
    ]
    answer.stats = {"good": not answer.failures, "swarms": shown}
    return answer


delegated_plan = delegated(plan)
delegated_change = delegated(change)
delegated_retire = delegated(retire)
delegated_report = delegated(report)


@dataclasses.dataclass
class Rotation:
    """How far the rotation of a swarm is. Keys are named by their fingerprints."""

    swarm: fleet.Swarm
    problem: str = ""  #: why it does not go on; empty when it does
    hosts: list[str] = dataclasses.field(default_factory=list)  #: the managers that take part
    missing: list[str] = dataclasses.field(default_factory=list)  #: names of those that are away
    change: str | None = None  #: what was done to the key: none, enable, disable or rotate
    previous: str | None = None  #: the key from before; None when autolock was off
    current: str | None = None  #: the current key; None when autolock is off
    older: list[str] = dataclasses.field(default_factory=list)  #: other keys that are marked as needed
    created: str | None = None  #: when the current key was made; None when the escrow did not have it

    @property
    def interrupted(self) -> bool:
        """Whether an earlier rotation was not finished: the escrow does not have the current key although others are needed, or
        others are needed although every manager is there."""
        return bool(self.older) and self.current is not None and (self.created is None or not self.missing)


def _rotations(play: Play) -> list[Rotation]:
    """How far the rotation of each swarm is, by what its managers have said."""
    only = play.options["only"]
    found = [Rotation(swarm) for swarm in fleet.swarms_of(play.infos) if not only or swarm.cluster_id in only]
    for rotation in found:
        rotation.problem = rotation.swarm.problem or _gather(rotation, play) or _follow(rotation, play)
    return found


def _gather(rotation: Rotation, play: Play) -> str:
    """Add which managers take part. Returns: what is wrong, as one that is away has to be named by the operator."""
    swarm, problems = rotation.swarm, []
    nodes = [node for node in swarm.view.nodes if node.role == "manager"]
    hosts = fleet.hosts_of(swarm.infos, nodes)
    for node in nodes:
        host = hosts.get(node.id, "")
        info = swarm.infos.get(host, Answer())
        if node.is_reachable and info.state == "manager":
            rotation.hosts.append(host)
            continue
        rotation.missing.append(node.name)
        if {node.id, node.hostname, *node.places, *info.words}.isdisjoint(play.options["missing_managers"]):
            reason = "the swarm does not reach it" if info.state == "manager" else info.why
            problems.append(f"manager {node.name}: {reason if host else 'it is not a host of this play'}")
    rotation.hosts.sort()
    if not problems:
        return ""
    return (
        f"{'; '.join(problems)}. Bring it back, or unlock it, first; if it is to stay away, name it in "
        "rotate_unlock_key_missing_managers, and its old key stays marked as needed"
    )


def _follow(rotation: Rotation, play: Play) -> str:
    """Add what the managers have said of their key: before it was changed, when that was done, and afterwards.

    Returns: what is wrong.
    """
    host, none = str(rotation.swarm.host), Answer(unreachable=True)
    before, made, retired = (play.said.get(name, {}) for name in ("before", "made", "retired"))
    if "before" not in play.said:
        return ""
    first = before.get(host, none)
    rotation.previous = rotation.current = first.get("unlock_key_fingerprint")
    unproven = _unproven(before, [host] if first.cause else rotation.hosts, rotation.current)
    if unproven:
        return f"nothing was changed: {'; '.join(unproven)}"
    held = {entry["fingerprint"]: entry for entry in first["escrow"]}
    rotation.created = held.get(rotation.current, {}).get("created")
    rotation.older = [name for name, entry in held.items() if not entry["retired"] and name != rotation.current]
    if host in made:
        rotation.change = made[host].get("change")
        rotation.current = made[host].get("unlock_key_fingerprint", rotation.current)
        if made[host].cause and not rotation.change:
            rotation.current = rotation.current or rotation.previous
        rotation.older += [rotation.previous] if rotation.previous and rotation.change in ("disable", "rotate") else []
    cause = made.get(host, Answer()).cause or retired.get(host, Answer()).cause or _save_error(rotation, play)
    if cause:
        return f"{_what(rotation)}: {cause}"
    proves = "proof" in play.said and not play.check
    unproven = _unproven(play.said["proof"], rotation.hosts, rotation.current) if proves else []
    return f"{_what(rotation)}, but not proven: {'; '.join(unproven)}; fix this, then run again" if unproven else ""


def _save_error(rotation: Rotation, play: Play) -> str:
    """Why the task file of an escrow did not store the last change; empty if it did, or if there is none."""
    saves = play.said.get("unlock_key_escrow_saved", {})
    return next((save.cause for host, save in saves.items() if host in rotation.swarm.infos and save.get("failed")), "")


def _unproven(answers: Answers, hosts: t.Iterable[str], current: str | None) -> list[str]:
    """Say why managers have not proven on their disk that they have the current key, a reason for each of them."""
    reasons = []
    for host in hosts:
        answer = answers.get(host, Answer(unreachable=True))
        if answer.cause:
            reasons.append(f"{host}: {answer.cause}")
        elif answer["unlock_key_fingerprint"] != current:
            reasons.append(f"{host}: its engine reports a different key, {answer['unlock_key_fingerprint']}")
        elif not answer["key_file"]["proven"]:
            opened_by = ", ".join(answer["key_file"]["opened_by"]) or "no key that was tried"
            state = f"opens with {opened_by}" if answer["key_file"]["sealed"] else "is not sealed"
            expected = f"not with {current} alone" if current else "though autolock is off"
            reasons.append(f"{host}: its key file {state}, {expected}")
    return reasons


def _step(play: Play, rotation: Rotation) -> tuple[Info, str]:
    """Return what is to be done to the key of a swarm, as options of swarm_unlock_key, and why."""
    options, current = play.options, rotation.current
    wanted = {"enabled": True, "disabled": False}.get(options["autolock"], current is not None)
    step = {
        "cluster_id": rotation.swarm.cluster_id,
        "autolock": wanted,
        "rotate": False,
        "current_fingerprint": current or "",
    }
    if wanted != (current is not None):
        return step, f"will switch autolock {'on' if wanted else 'off'}"
    if current is None:
        return {}, "autolock will stay off"
    policy = options["policy"] if options["autolock"] == "unchanged" else "never"
    if options["only"]:
        policy = "always" if options["only"][rotation.swarm.cluster_id] in ("", current) else "never"
    elif rotation.interrupted and options.get("resume", True):
        return {}, f"will finish the interrupted rotation to the key {current}"
    # A key that the escrow has not had before is taken for an old one.
    age = (play.now - moment(rotation.created)) / 86400 if rotation.created else float("inf")
    if policy == "never" or (policy == "older_than" and age < options["older_than"]):
        return {}, f"will keep the key {current}"
    return {**step, "rotate": True}, f"will rotate the key {current}"


def _what(rotation: Rotation, *, check: bool = False) -> str:
    """What was done to the key, or would be."""
    previous, current, verb = rotation.previous, rotation.current, "would be" if check else "was"
    if rotation.change == "rotate":
        return f"the key {verb} rotated from {previous}{'' if check else f' to {current}'}"
    if rotation.change == "enable":
        return f"autolock {verb} switched on{'' if check else f', with the key {current}'}"
    if rotation.change == "disable":
        return f"autolock {verb} switched off; the last key was {previous}"
    if current is None:
        return "autolock is off, and stays off"
    return (
        f"the key is {current}, {'of a rotation that was interrupted before' if rotation.interrupted else 'as before'}"
    )


def _told(rotation: Rotation, *, check: bool) -> str:
    """What became of a key with which all went well."""
    if check:
        return f"{_what(rotation, check=True)}; nothing was changed"
    state = f"opens with {rotation.current} alone" if rotation.current else "is not sealed"
    told = f"{_what(rotation)}; the key file of {', '.join(rotation.hosts)} {state}"
    older = " and ".join(rotation.older)
    if older and rotation.missing:
        return (
            f"{told}; WARNING: {', '.join(rotation.missing)} did not take part, and needs {older} from the escrow to come "
            "back; run this again afterwards"
        )
    return f"{told}; {older} retired" if older else told
