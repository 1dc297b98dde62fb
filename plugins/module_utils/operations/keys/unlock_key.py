# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switch autolock and rotate an unlock key without losing one, and prove which key opens a manager."""

from __future__ import annotations

import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ...engine.survey import survey
from ...errors import QuorumLost, Refused, Unsettled
from ...file_names import NODE_KEY
from ...host.critical import uninterrupted
from ...module import Host
from ...moment import days_since
from ...parsing.times import parse_time
from ...state import kept_key, node_keys
from ...wait import wait_for, watch

#: Seconds in which the engine reports a new key. In a healthy swarm it takes less than one.
_SOON = 30.0
_ATTEMPTED = {
    "enable": "switch autolock on",
    "disable": "switch autolock off",
    "rotate": "rotate the unlock key",
    "none": "look at the unlock key",
}


def rotation_policy(rotate: object) -> str:
    """Return C(never), C(always) or C(older_than) for one of these words or a boolean. Raises Refused."""
    word = str(rotate).strip().lower()
    if word in ("never", "always", "older_than"):
        return word
    try:
        return "always" if rotate is not None and boolean(word) else "never"
    except TypeError:
        remedy = "Use never, always, older_than, true or false"
        raise Refused(_ATTEMPTED["rotate"], f"rotate is {word!r}", remedy) from None


def is_due(policy: str, *, older_than: float | None, created: str | None) -> bool:
    """Whether a policy asks for a new key now. A key of unknown age counts as old. Raises Refused."""
    if policy != "older_than":
        return policy == "always"
    if older_than is None:
        raise Refused(_ATTEMPTED["rotate"], "no age is given", "Set older_than to a number of days")
    return not created or days_since(parse_time(created)) >= older_than


def decide(*, autolock: bool, wanted: bool | None, rotate: bool) -> str:
    """Say what has to be done where autolock is on or off now: C(none), C(enable), C(disable) or C(rotate).

    Autolock that is switched on comes with a new key, so there is nothing to rotate then.
    """
    if wanted is not None and wanted != autolock:
        return "enable" if wanted else "disable"
    return "rotate" if rotate else "none"


def require_kept(*, change: str, current: str | None, named: str | None, unreachable: t.Sequence[str]) -> None:
    """Refuse a change after which a key is needed that nobody may have.

    A manager that is not there during a rotation, or when autolock is switched off, comes back locked, with the key
    that was current before; the swarm does not tell that key any more (docs/how_swarm_behaves.md, Unlock keys).

    Args:
        change: What decide() said.
        current: Fingerprint of the current key; None when autolock is off.
        named: Fingerprint of the key that the operator keeps.
        unreachable: Names of the managers that are not there.
    """
    attempted = _ATTEMPTED[change]
    if named and named != current:
        raise Refused(
            attempted,
            f"the current key is {current or 'none, because autolock is off'}, not {named}; it was changed meanwhile",
            "Put the current key into the escrow, then run again",
            unlock_key_fingerprint=current,
        )
    if change in ("disable", "rotate") and unreachable and not named:
        raise Refused(
            attempted,
            f"{', '.join(unreachable)} cannot be reached, and will need the current key {current} to come back, which the "
            "swarm no longer reveals then",
            "Keep that key, and say so by current_fingerprint",
            unreachable=list(unreachable),
            unlock_key_fingerprint=current,
        )


def look_after_key(host: Host) -> tuple[dict[str, t.Any], str]:
    """Switch autolock or rotate the key if that is wanted, and look whether this manager's own disk has followed.

    It fails for no reason that comes after the change, so that the new key gets to whoever keeps it.

    Returns: the result of swarm_unlock_key, and apart from it the key: the current one, or the last one when autolock
        is off now.

    Raises:
        Refused: A guard said no. Nothing was changed.
        SwarmError: This is no manager with a leader; or the engine refused, or did not tell the new key, which the next
            run gets then.
    """
    params, wanted = host.params, host.params["autolock"]
    unknown = ("cluster_id", "node_id", "autolock", "previous_fingerprint", "unlock_key_fingerprint")
    host.known.update(dict.fromkeys(unknown), unreachable_managers=[], steps=host.steps.taken)
    policy = rotation_policy(params["rotate"])
    due = is_due(policy, older_than=params["older_than"], created=params["created"])
    known_keys = node_keys.parse_unlock_keys([*params["unlock_keys"], *params["known_keys"]])
    found = survey(host.engine, timeout=params["settle_timeout"])
    found.require_manager()
    cluster = host.engine.cluster()
    key = _current_key(host) if cluster.autolock else ""
    fingerprint = _fingerprint(key)
    unreachable = [node.name for node in found.nodes if node.manager is not None and not node.manager.reachable]
    host.known.update(
        cluster_id=cluster.id,
        node_id=found.local.node_id if found.local else None,
        unreachable_managers=unreachable,
        autolock=cluster.autolock,
        previous_fingerprint=fingerprint,
        unlock_key_fingerprint=fingerprint,
    )
    if policy != "never" and not (cluster.autolock if wanted is None else wanted):
        raise Refused(
            _ATTEMPTED["rotate"],
            "autolock is off, so there is no unlock key; an engine that is asked all the same says yes and does nothing",
            "Set autolock to true, or rotate to false",
        )
    change = decide(autolock=cluster.autolock, wanted=wanted, rotate=due)
    require_kept(change=change, current=fingerprint, named=params["current_fingerprint"], unreachable=unreachable)
    _key_file(host, key, known_keys, timeout=0)  # whatever fails here would fail after the change too
    copied = params["keep_key_file"] is True and not host.check and kept_key.keep(host.state.path)
    current = key
    if change != "none" and not host.check:
        with uninterrupted(), host.steps.step(_ATTEMPTED[change]):
            current = _change(host, change, key)
        host.known.update(autolock=bool(current), unlock_key_fingerprint=_fingerprint(current))
    with host.steps.step("look at the key file"):
        key_file = _key_file(host, current, known_keys, timeout=params["wait_timeout"])
    checks_keys = params["unlock_keys"] or params["escrow_cluster_id"]
    kept = not current or not checks_keys or node_keys.parse_unlock_key(current) in known_keys
    drop = params["keep_key_file"] is False and not host.check and key_file["proven"] and kept
    dropped = drop and kept_key.discard(host.state.path)
    changed = change != "none" or copied or dropped
    return {"changed": changed, "change": change, "key_file": key_file}, current or key


def _change(host: Host, change: str, key: str) -> str:
    """Make a change, and return the key that is current afterwards; empty when autolock is off."""
    if change == "disable":
        host.engine.set_autolock(False)
        return ""
    if change == "enable":
        host.engine.set_autolock(True)
    else:
        host.engine.rotate_unlock_key()

    def new_key() -> str:
        found = _current_key(host)
        return "" if found == key else found  # which may still be told for a moment

    return wait_for(
        new_key,
        bool,
        attempted="read the new unlock key",
        timeout=_SOON,
        tolerate=(Unsettled, QuorumLost),
        remedy="The swarm tells it when it has a leader: run again with rotate set to false, and keep it",
    )


def _current_key(host: Host) -> str:
    key = host.engine.unlock_key()
    if key:
        host.hide(key)
    return key


def _key_file(host: Host, key: str, known: t.Sequence[bytes], *, timeout: float) -> dict[str, t.Any]:
    """What the key file of this manager says about the unlock key that it needs. It is looked at until it proves the key, or
    the time is up.

    Returns: C(sealed), C(kek_version), C(opened_by), the fingerprints of the keys that open it when it is sealed, and C(proven): it is
        sealed by the current key and by no other one, or open when there is none.
    """
    current = [node_keys.parse_unlock_key(key)] if key else []
    expected = [node_keys.fingerprint(each) for each in current]

    def look() -> dict[str, t.Any]:
        node_key = node_keys.parse_node_key(kept_key.read_key_file(host.state.path / NODE_KEY))
        tried = dict.fromkeys([*current, *known]) if node_key.sealed else ()
        opened_by = [node_keys.fingerprint(each) for each in tried if node_keys.opens(node_key, each)]
        return {
            "sealed": node_key.sealed,
            "kek_version": node_key.kek_version,
            "opened_by": opened_by,
            "proven": node_key.sealed == bool(key) and opened_by == expected,
        }

    return watch(look, lambda seen: bool(seen["proven"]), first={}, timeout=timeout)


def _fingerprint(key: str) -> str | None:
    return node_keys.fingerprint(node_keys.parse_unlock_key(key)) if key else None
