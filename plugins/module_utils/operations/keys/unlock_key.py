# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switch autolock and rotate an unlock key without losing one, and prove which key opens a manager."""

from __future__ import annotations

import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ... import say
from ...engine.quorum import voter_in_place_of
from ...engine.survey import survey
from ...errors import ELECTION_ERRORS, Refused
from ...file_names import NODE_KEY
from ...host.critical import Steps, uninterrupted
from ...module import Host
from ...moment import days_since
from ...parsing.times import parse_time
from ...results.unlock_key import KeyFile, UnlockKeyFacts, UnlockKeyResult
from ...state import kept_key, node_keys
from ...wait import wait_for, watch
from .raft_key import replace_raft_keys, usual_autolock

#: Seconds in which the engine reports a new key. In a healthy swarm it takes less than one.
_SOON = 30.0
_ATTEMPTED = {
    "enable": "switch autolock on",
    "disable": "switch autolock off",
    "rotate": "rotate the unlock key",
    "replace_raft_key": "replace the raft keys",
    "none": "look at the unlock key",
}


def rotation_policy(rotate: object) -> str:
    """Return `never`, `always` or `older_than` for one of these words or a boolean. Raises Refused."""
    word = str(rotate).strip().lower()
    if word in ("never", "always", "older_than"):
        return word
    try:
        return "always" if rotate is not None and boolean(word) else "never"
    except TypeError:
        remedy = "Use never, always, older_than, true or false"
        raise Refused(_ATTEMPTED["rotate"], f"rotate is {word!r}", remedy) from None


def is_due(policy: str, *, older_than: float | None, created: str | None) -> bool:
    """Whether the rotation policy asks for a new unlock key now. A key of unknown age counts as old. Raises Refused."""
    if policy != "older_than":
        return policy == "always"
    if older_than is None:
        remedy = say.text("Set {} to a number of days", say.option("older_than"))
        raise Refused(_ATTEMPTED["rotate"], "no age is given", remedy)
    return not created or days_since(parse_time(created)) >= older_than


def decide(*, autolock: bool, wanted: bool | None, rotate: bool) -> str:
    """Choose the change to autolock or the unlock key: `none`, `enable`, `disable` or `rotate`.

    Autolock that is switched on comes with a new key, so there is nothing to rotate then.
    """
    if wanted is not None and wanted != autolock:
        return "enable" if wanted else "disable"
    return "rotate" if rotate else "none"


def require_kept(*, change: str, current: str | None, named: str | None, unreachable: t.Sequence[str]) -> None:
    """Refuse a change that could leave a manager locked with a key that nobody has stored.

    A manager that is down during a rotation, or when autolock is switched off, comes back locked, with the key
    that was current before; the swarm no longer reveals that key (docs/development/swarm_behaviour.md, Unlock keys).

    Args:
        change: The result of decide().
        current: Fingerprint of the current key; None when autolock is off.
        named: Fingerprint of the key that the operator keeps.
        unreachable: Names of the unreachable managers.
    """
    attempted = _ATTEMPTED[change]
    key = say.key(current) if current else "none, because autolock is off"
    if named and named != current:
        raise Refused(
            attempted,
            say.text("the current key is {}, not {}; it was changed meanwhile", key, say.key(named)),
            "Put the current key into the escrow, then run again",
            unlock_key_fingerprint=current,
        )
    if change in ("disable", "rotate", "replace_raft_key") and unreachable and not named:
        raise Refused(
            attempted,
            say.text(
                "{} cannot be reached, and will need the current key {} to come back, which the swarm no longer reveals then",
                say.join(", ", unreachable),
                say.key(current),
            ),
            "Store that key, and confirm it with current_fingerprint",
            unreachable=list(unreachable),
            unlock_key_fingerprint=current,
        )


def manage_unlock_key(host: Host) -> tuple[UnlockKeyResult, str]:
    """Switch autolock or rotate the key if requested, and verify this manager's key file.

    Every check runs before the change, so that a failure cannot keep the new key from the caller.

    Returns: the result, and separately the current key, or the last key if autolock was just switched off.

    Raises:
        Refused: A check failed. Nothing was changed.
        SwarmError: This is not a manager with a leader, the engine refused the change, or it did not return the new key.
            The next run then reads that key.
    """
    facts = UnlockKeyFacts(
        cluster_id=None,
        node_id=None,
        autolock=None,
        previous_fingerprint=None,
        unlock_key_fingerprint=None,
        unreachable_managers=[],
    )
    try:
        return _change_and_verify(host, host.steps, facts)
    finally:
        host.report(facts)


def _change_and_verify(host: Host, steps: Steps, facts: UnlockKeyFacts) -> tuple[UnlockKeyResult, str]:
    params = host.params
    policy = rotation_policy(params["rotate"])
    due = is_due(policy, older_than=params["older_than"], created=params["created"])
    known_keys = node_keys.parse_unlock_keys(params["unlock_keys"])
    if params["former_raft_key"]:  # the module that has switched autolock may have been killed just now
        watch(
            lambda: host.engine.cluster().usual_autolock is None,
            bool,
            first=False,
            timeout=_SOON,
            tolerate=ELECTION_ERRORS,
        )
    key = _inspect_swarm(host, facts)
    change = _checked_change(host, facts, policy=policy, due=due)
    _key_file(host, key, known_keys, timeout=0)  # whatever fails here would fail after the change too
    copied = params["keep_key_file"] is True and not host.check and kept_key.keep(host.state.path)
    if params["raft_key"] and not host.check:
        copied |= kept_key.keep(host.state.path, sealed=usual_autolock(host.engine.cluster()))
    current = key
    if change != "none" and not host.check:
        with uninterrupted(), steps.step(_ATTEMPTED[change]):
            current = _change(host, change, key)
        facts.autolock = bool(current)
        facts.unlock_key_fingerprint = _fingerprint(current)
    with steps.step("look at the key file"):
        key_file = _key_file(host, current, known_keys, timeout=params["wait_timeout"])
    discarded = key_file.proven and _discard_key_file_copy(host, current, known_keys)
    changed = change != "none" or copied or discarded
    return UnlockKeyResult(**vars(facts), changed=changed, change=change, key_file=key_file), current or key


def _inspect_swarm(host: Host, facts: UnlockKeyFacts) -> str:
    """Record the swarm's autolock state and unreachable managers in `facts`, and return the unlock key; empty without autolock."""
    found = survey(host.engine, timeout=host.params["settle_timeout"])
    found.require_manager()
    cluster = host.engine.cluster()
    key = _current_key(host) if cluster.autolock else ""
    facts.previous_fingerprint = facts.unlock_key_fingerprint = _fingerprint(key)
    facts.cluster_id = cluster.id
    facts.node_id = found.local.node_id if found.local else None
    facts.autolock = cluster.autolock
    missing = [node for node in found.nodes if node.manager and not node.is_reachable]
    facts.unreachable_managers = [node.name for node in missing if not voter_in_place_of(node, found.nodes)]
    return key


def _checked_change(host: Host, facts: UnlockKeyFacts, *, policy: str, due: bool) -> str:
    """Choose the change to autolock or the keys that the options ask for. Raises Refused if it is impossible or could lose a key."""
    wanted = host.params["autolock"]
    if policy != "never" and not (facts.autolock if wanted is None else wanted):
        raise Refused(
            _ATTEMPTED["rotate"],
            "autolock is off, so there is no unlock key; the engine would accept the request and do nothing",
            "Set autolock to true, or rotate to false",
        )
    change = decide(autolock=bool(facts.autolock), wanted=wanted, rotate=due)
    if host.params["raft_key"] == "replace":
        if change != "none":
            raise Refused(_ATTEMPTED[change], "the raft keys are to be replaced too", "Use a task for each change")
        change = "replace_raft_key"
    require_kept(
        change=change,
        current=facts.unlock_key_fingerprint,
        named=host.params["current_fingerprint"],
        unreachable=facts.unreachable_managers,
    )
    return change


def _discard_key_file_copy(host: Host, current: str, known_keys: t.Sequence[bytes]) -> bool:
    """Delete the copy of the key file on request, unless the caller lacks the current key. Returns whether it did."""
    if host.params["keep_key_file"] is not False or host.check:
        return False
    checks_keys = host.params["unlock_keys"] or host.params["escrow_cluster_id"]
    if current and checks_keys and node_keys.parse_unlock_key(current) not in known_keys:
        return False
    return kept_key.discard(host.state.path)


def _change(host: Host, change: str, key: str) -> str:
    """Switch autolock or replace a key, and return the unlock key that is current afterwards; empty when autolock is off."""
    if change == "disable":
        host.engine.set_autolock(False)
        return ""
    if change == "replace_raft_key":
        has_autolock = usual_autolock(host.engine.cluster())
        replace_raft_keys(host.engine)
        if not has_autolock:
            return ""
    elif change == "enable":
        host.engine.set_autolock(True)
    else:
        host.engine.rotate_unlock_key()

    def new_key() -> str:
        found = _current_key(host)
        return "" if found == key else found  # the engine may briefly report the old key

    return wait_for(
        new_key,
        bool,
        attempted="read the new unlock key",
        timeout=_SOON,
        tolerate=ELECTION_ERRORS,
        remedy="Once the swarm has a leader, run again with rotate set to false and store the key",
    )


def _current_key(host: Host) -> str:
    key = host.engine.unlock_key()
    if key:
        host.hide(key)
    return key


def _key_file(host: Host, key: str, known: t.Sequence[bytes], *, timeout: float) -> KeyFile:
    """Poll this manager's key file until only the current key decrypts it, or the timeout expires.

    With the options raft_key and former_raft_key, it must also have a single raft key, and not the former one.
    """
    current = [node_keys.parse_unlock_key(key)] if key else []
    former = host.params["former_raft_key"]
    checks_raft_key = former or host.params["raft_key"] == "prepare"
    expected = [node_keys.fingerprint(kek) for kek in current]

    def inspect() -> KeyFile:
        node_key = node_keys.parse_node_key(kept_key.read_key_file(host.state.path / NODE_KEY))
        tried = dict.fromkeys([*current, *known]) if node_key.sealed else ()
        opened_by = [node_keys.fingerprint(kek) for kek in tried if node_keys.opens(node_key, kek)]
        proven = node_key.sealed == bool(key) and opened_by == expected
        is_readable = proven and not node_key.is_replacing_raft_dek
        raft_key = node_keys.raft_key_fingerprint(node_key, *current) if is_readable else None
        if checks_raft_key and raft_key in (None, former):
            proven = False
        return KeyFile(node_key.sealed, node_key.kek_version, opened_by, proven=proven, raft_key=raft_key)

    unread = KeyFile(sealed=False, kek_version=None, opened_by=[], proven=False)
    return watch(inspect, lambda key_file: key_file.proven, first=unread, timeout=timeout)


def _fingerprint(key: str) -> str | None:
    return node_keys.fingerprint(node_keys.parse_unlock_key(key)) if key else None
