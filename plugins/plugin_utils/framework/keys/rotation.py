# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The progress of each swarm's unlock key rotation, derived from the managers' results. Keys appear as fingerprints."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.quorum import managers_of, voter_in_place_of
from ....module_utils.errors import Refused
from ....module_utils.results.escrow import EscrowEntry, EscrowResult
from ....module_utils.results.unlock_key import UnlockKeyFacts, UnlockKeyResult
from ..planning.failed_results import if_returned
from ..planning.host_info import HostInfo, HostInfos
from ..planning.options.rotate_unlock_key import RotateUnlockKeyOptions
from ..planning.outcome import Outcome
from ..planning.plan import CHECK_HEALTH, NO_ANSWER, Play
from ..planning.swarms import Swarm, hosts_of, swarms_of

ROTATE_KEY = say.playbook("rotate_unlock_key")
STORE_KEY = say.playbook("rotate_unlock_key", {"rotate_unlock_key_policy": "never"})
SET_ESCROW = (
    "In the inventory, set swarm_escrow_file to the path of a new file on the controller, and give the run a vault "
    "password, which encrypts it. For a secrets manager, set swarm_escrow_program instead"
)
_NO_RESULT = Outcome(UnlockKeyResult, NO_ANSWER)


@dataclasses.dataclass
class Rotation:
    swarm: Swarm
    problem: str = ""  #: why the rotation cannot continue
    hosts: list[str] = dataclasses.field(default_factory=list)  #: the managers that take part
    missing: list[str] = dataclasses.field(default_factory=list)  #: names of the unavailable managers
    change: str | None = None  #: none, enable, disable or rotate; None if no change was seen
    previous: str | None = None  #: the key before this run; None if autolock was off
    current: str | None = None  #: None if autolock is off
    older: list[str] = dataclasses.field(default_factory=list)  #: the other keys that are not retired
    created: str | None = None  #: when the key before this run was created; None if it was not in the escrow
    was_requested: bool = False  #: whether a manager was asked to change the key
    change_error: str = ""  #: why the task that changed the key failed nevertheless

    def record_escrow(self, entries: t.Iterable[EscrowEntry]) -> None:
        """Note the age of the current key, and which other keys are not retired."""
        for entry in entries:
            if entry.fingerprint == self.current:
                self.created = entry.created
            elif not entry.retired and entry.fingerprint not in self.older:
                self.older.append(entry.fingerprint)

    def record_change(self, change: str, current: str | None) -> None:
        self.change = change
        self.current = current
        if self.previous and change in ("disable", "rotate"):
            self.older.append(self.previous)

    def describe_change(self, *, check: bool = False) -> str:
        verb = "would be" if check else "was"
        previous = say.key(self.previous)
        current = say.key(self.current)
        if self.change == "rotate":
            return say.text(t"the key {verb} rotated from {previous}{'' if check else ' to ' + current}")
        if self.change == "enable":
            return say.text(t"autolock {verb} switched on{'' if check else ', with the key ' + current}")
        if self.change == "disable":
            return say.text(t"autolock {verb} switched off; the last key was {previous}")
        return (
            "autolock is off, and stays off" if self.current is None else say.text(t"the key is {current}, as before")
        )

    def describe_verification(self, *, check: bool) -> str:
        """Describe the key files and the older keys after a successful run."""
        if check:
            return "nothing was changed"
        state = "opens only with " + say.key(self.current) if self.current else "is not encrypted"
        verified = f"the key file of {', '.join(self.hosts)} " + state
        if self.missing:
            return say.prefixed(t"{verified}; ", say.warning(self.describe_absence()))
        return say.text(t"{verified}; {self._older_keys()} retired") if self.older else verified

    def describe_absence(self) -> str:
        """Say which managers did not take part in the rotation, and what they need to come back."""
        absence = say.join(", ", self.missing) + " did not take part"
        if self.older:
            absence += say.text(
                t", and may need {self._older_keys()} from the escrow to come back; run this again afterwards"
            )
        if any(info.state == "locked" for info in self.swarm.infos.values()):
            absence += ". To unlock: " + say.playbook("unlock")
        return absence

    def _older_keys(self) -> str:
        return say.join(" and ", map(say.key, self.older))

    def verdict(self, *, check: bool) -> str:
        """Return the closing sentence of a rotation: what became of the unlock key, and on which managers it was tested."""
        swarm = say.swarm(self.swarm.cluster_id)
        verb = "would be" if check else "was"
        if self.change == "rotate":
            sentence = say.text(t"The unlock key of {swarm} {verb} rotated from {say.key(self.previous)}")
            sentence += "" if check else " to " + say.key(self.current)
        elif self.change == "enable":
            sentence = f"Autolock {verb} switched on for " + swarm
            sentence += "" if check else ", with the unlock key " + say.key(self.current)
        elif self.change == "disable":
            sentence = f"Autolock {verb} switched off for " + swarm
        elif self.problem:
            return say.text(
                t"The unlock key of {swarm} {'MAY have changed' if self.was_requested else 'was NOT changed'}."
            )
        elif self.current:
            sentence = say.text(t"The unlock key of {swarm} is still {say.key(self.current)}")
            sentence += "" if check else ", and is in the escrow"
        else:
            return say.text(t"Autolock is off for {swarm}, so there is no unlock key to rotate.")
        if self.problem:
            return sentence + ", but the run has FAILED."
        return sentence + ("." if check or not self.current else f". It was tested on {', '.join(self.hosts)}.")


def new_rotations(infos: HostInfos, options_of: t.Callable[[Swarm], RotateUnlockKeyOptions]) -> list[Rotation]:
    """Return a rotation for each selected swarm, with the managers that take part."""
    rotations = []
    for swarm in swarms_of(infos):
        options = options_of(swarm)
        if not options.only or swarm.cluster_id in options.only:
            rotation = Rotation(swarm)
            rotation.problem = swarm.problem or _select_managers(rotation, options)
            rotations.append(rotation)
    return rotations


def require_escrow(play: Play, attempted: str) -> None:
    """Raise Refused unless an escrow can take a new key."""
    if not play.has_escrow:
        raise Refused(attempted, "there is no escrow to store the key", SET_ESCROW)
    if play.escrow_refusal:
        raise play.escrow_refusal


def rotations_of(play: Play) -> list[Rotation]:
    """Return each swarm's key rotation, updated with the task results so far. Each step returns a problem, or an empty string.

    Unusable settings are a problem of their swarm, or raise Refused if it is the only one.
    """
    rotations = new_rotations(play.infos, lambda swarm: play.for_hosts(swarm.infos).options_for(RotateUnlockKeyOptions))
    for rotation in rotations:
        try:
            require_escrow(play.adopt_settings(rotation.swarm.infos, must_agree=True), "rotate the unlock key")
        except Refused as error:
            if len(rotations) == 1:
                raise
            rotation.problem = str(error)
    if play.has_result("before"):
        for rotation in rotations:
            for step in (_record_initial_key, _record_change, _check_retirement, _check_verification):
                if not rotation.problem:
                    rotation.problem = step(rotation, play.for_hosts(rotation.swarm.infos))
    return rotations


def verification_failures(
    outcomes: t.Mapping[str, Outcome[UnlockKeyResult]], hosts: t.Iterable[str], current: str | None
) -> list[str]:
    """Return a reason for each manager whose key file was not verified against the current key."""
    reasons = []
    for host in hosts:
        outcome = outcomes.get(host, _NO_RESULT)
        result = outcome.value
        if result is None:
            reasons.append(say.text(t"{host}: {outcome.cause}"))
        elif result.unlock_key_fingerprint != current:
            reasons.append(f"{host}: its engine reports a different key, " + say.key(result.unlock_key_fingerprint))
        elif not result.key_file.proven:
            opened_by = say.join(", ", map(say.key, result.key_file.opened_by)) or "no key that was tried"
            state = "opens with " + opened_by if result.key_file.sealed else "is not encrypted"
            expected = say.text(t"only {say.key(current)} should open it") if current else "autolock is off"
            reasons.append(say.text(t"{host}: its key file {state}, although {expected}"))
    return reasons


def _may_change_key(options: RotateUnlockKeyOptions, swarm: Swarm) -> bool:
    """Whether the options may switch autolock or rotate the key, instead of only storing the current key."""
    cluster = swarm.view.facts.cluster
    is_on = bool(cluster and cluster.autolock)
    if options.only or options.autolock == ("disabled" if is_on else "enabled") or cluster is None:
        return True
    return options.policy != "never" and (options.policy, options.autolock) != ("auto", "enabled")


def _select_managers(rotation: Rotation, options: RotateUnlockKeyOptions) -> str:
    """Sort the managers into available and missing ones. Returns a problem if an unlisted one could miss a change."""
    swarm = rotation.swarm
    nodes = managers_of(swarm.view.nodes)
    hosts = hosts_of(swarm.infos, nodes)
    problems = []
    unlisted = []
    remedy = "Include it in the play, or bring it back if it is down"
    for node in nodes:
        host = hosts.get(node.id, "")
        info = swarm.infos.get(host, HostInfo())
        if node.is_reachable and info.state == "manager":
            rotation.hosts.append(host)
            continue
        rotation.missing.append(node.name)
        if {node.id, node.hostname, *node.places, *info.aliases}.isdisjoint(options.missing_managers):
            unlisted.append(host or node.id)
            if not host and voter_in_place_of(node, nodes):
                problems.append(say.text(t"manager {node.name}: another manager answers at its raft address"))
                remedy = say.text(t"To see how to remove that stale entry, run: {CHECK_HEALTH.command}")
                continue
            reason = "the swarm reports it as unreachable" if info.state == "manager" else info.why
            problems.append(say.text(t"manager {node.name}: {reason if host else 'it is not a host of this play'}"))
            if info.state == "locked":
                remedy = "Unlock it first: " + say.playbook("unlock")
            elif host:
                remedy = "Bring it back first"
    rotation.hosts.sort()
    if not problems or not _may_change_key(options, swarm):
        return ""
    option = say.options({"rotate_unlock_key_missing_managers": ",".join([*options.missing_managers, *unlisted])})
    return say.text(
        t"{say.join('; ', problems)}. {remedy}. To rotate without it, which leaves it with the old key, add {option}"
    )


def _record_initial_key(rotation: Rotation, play: Play) -> str:
    host = str(rotation.swarm.host)
    outcomes = play.outcomes("before", UnlockKeyResult)
    outcome = outcomes.get(host, _NO_RESULT)
    facts = if_returned(outcome, UnlockKeyFacts)
    rotation.previous = rotation.current = facts.unlock_key_fingerprint if facts else None
    if outcome.value is None:
        return f"nothing was changed: {host}: " + outcome.cause
    checked = {**outcomes, **play.outcomes("copied", UnlockKeyResult)}
    failures = verification_failures(checked, [name for name in rotation.hosts if name in checked], rotation.current)
    if failures:
        return say.text(t"nothing was changed: {say.join('; ', failures)}")
    if outcome.value.escrow is None:
        return f"nothing was changed: {host}: no escrow is configured for this host. {SET_ESCROW}"
    rotation.record_escrow(outcome.value.escrow)
    return ""


def _record_change(rotation: Rotation, play: Play) -> str:
    outcome = play.outcomes("made", UnlockKeyResult).get(str(rotation.swarm.host))
    if outcome is None:
        return ""
    rotation.was_requested = outcome.error != "refused"
    result = if_returned(outcome, UnlockKeyResult)  # also complete if only the write to the escrow failed
    if result and result.change:
        rotation.record_change(result.change, result.unlock_key_fingerprint)
    elif (current := _last_seen_key(rotation, play)) != rotation.previous:
        # The engine completes a request even if the module or its connection ends.
        rotation.record_change(_change_between(rotation.previous, current), current)
    if not outcome.cause:
        return ""
    disables = play.options_for(RotateUnlockKeyOptions).autolock == "disabled"
    if rotation.change and (rotation.change == "disable") == disables and not play.check:
        rotation.change_error = outcome.cause  # the verification stores the key, and decides
        return ""
    if rotation.change or outcome.error == "refused" or play.check:
        return say.text(t"{rotation.describe_change()}: {outcome.cause}")
    state = "the key may have changed"
    if _keys_seen(rotation, play, "proof"):
        state = "the key has not changed, but the request may still take effect"
    return say.text(
        t"{state}. Run this again before a manager restarts, so that the escrow has the current key. Cause: {outcome.cause}"
    )


def _change_between(previous: str | None, current: str | None) -> str:
    if current is None:
        return "disable"
    return "rotate" if previous else "enable"


def _keys_seen(rotation: Rotation, play: Play, task: str) -> list[str | None]:
    """Return the keys that the managers' engines reported in a task; None stands for autolock off."""
    outcomes = play.outcomes(task, UnlockKeyResult) if play.has_result(task) else {}
    seen = []
    for host in rotation.hosts:
        outcome = outcomes.get(host, _NO_RESULT)
        facts = if_returned(outcome, UnlockKeyFacts)
        if facts and (outcome.succeeded or facts.unlock_key_fingerprint):
            seen.append(facts.unlock_key_fingerprint)
    return seen


def _last_seen_key(rotation: Rotation, play: Play) -> str | None:
    """Return the newest key that a manager reported. They answer at different moments, and a key never comes back."""
    seen = [*_keys_seen(rotation, play, "proof"), *_keys_seen(rotation, play, "made")]
    return next((key for key in seen if key not in (rotation.previous, rotation.current)), rotation.current)


def _check_retirement(rotation: Rotation, play: Play) -> str:
    """Return the problem if retiring the old keys in the escrow has failed; else an empty string."""
    retirement = play.outcomes("retired", EscrowResult).get(str(rotation.swarm.host))
    if retirement and retirement.cause:
        return say.text(t"{rotation.describe_change()}: {retirement.cause}")
    return ""


def _check_verification(rotation: Rotation, play: Play) -> str:
    if play.check or not play.has_result("proof"):
        return ""
    failures = verification_failures(play.outcomes("proof", UnlockKeyResult), rotation.hosts, rotation.current)
    if not failures:
        return ""
    if rotation.change_error:
        failures.insert(0, rotation.change_error)
    problem = say.text(
        t"{rotation.describe_change()}, but not verified: {say.join('; ', failures)}; fix this, then run again"
    )
    rotation.current = _last_seen_key(rotation, play)
    return say.text(t"{problem} before a manager restarts") if rotation.change_error else problem
