# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unlock a locked manager with the key that fits, without waiting for its engine for ever."""

from __future__ import annotations

import time
import typing as t
from pathlib import Path

from ... import say
from ...engine.client import PATIENT, QUICK
from ...engine.model import LocalState
from ...engine.quorum import QuorumHealth, majority
from ...engine.survey import DECISIVE, survey
from ...errors import EngineError, MissingLibrary, NotAManager, Refused, SwarmError, Unreachable, Unsettled
from ...file_names import NODE_KEY
from ...host.critical import Steps
from ...module import Host
from ...raft.salvage import salvage
from ...results.unlock import QuorumNumbers, UnlockFacts, UnlockResult
from ...state import kept_key, node_keys
from ...state.facts import read_state
from ...wait import wait_for
from ..hosts.restart import restart_engine
from ..hosts.standalone import start_containers
from ..hosts.startable import require_startable
from ..workloads.outage_hold import try_to_hold
from .own_keys import with_recovered_key

_UNLOCK = "unlock this manager"
#: States of a manager that is unlocked, and whose swarm has no leader that is known to it.
_WITHOUT_QUORUM = ("pending", "quorum_lost", "unsettled")
#: Seconds in which an engine answers a request that needs its swarm's control lock, unless the lock is held. Measured:
#: 0.01 s on engines 20.10 and 28.5.
_CONTROL_LOCK = 3.0


def quorum_numbers(health: QuorumHealth | None, known_managers: int = 0) -> QuorumNumbers:
    """Count the managers as the swarm reports them, or else as the state directory lists them."""
    if health is not None:
        return QuorumNumbers(managers=health.managers, majority=health.majority, reachable=health.reachable)
    if known_managers:
        return QuorumNumbers(managers=known_managers, majority=majority(known_managers))
    return QuorumNumbers()


def unlock(host: Host) -> UnlockResult:
    """Unlock the manager on this host with the first matching key, and wait for a quorum.

    A failure returns the facts known so far. Check mode cannot predict whether there will be a quorum.

    Raises:
        WrongKey: A key is malformed, or none matches.
        NotAManager: This host is not a manager.
        SwarmError: The node is still locked or is no longer a manager, or the state directory is unusable.
    """
    facts = UnlockFacts(
        state=None,
        cluster_id=None,
        quorum=QuorumNumbers(),
        unlock_key_fingerprint=None,
        kek_version=None,
        recovered=False,
    )
    try:
        return _unlock_and_wait(host, host.steps, facts)
    finally:
        host.report(facts)


def _unlock_and_wait(host: Host, steps: Steps, facts: UnlockFacts) -> UnlockResult:
    key = _find_key(host, facts)
    end = time.monotonic() + host.params["wait_timeout"]
    if key is not None:
        if host.check:
            return UnlockResult(**vars(facts), changed=True, outcome="unlocked", stuck=False)
        with steps.step("unlock"):
            _submit_key(host, node_keys.unlock_key_text(key))
    with steps.step("wait for a quorum"):
        found = survey(host.engine, timeout=max(0.0, end - time.monotonic()))
    has_held = found.state == "manager" and host.params["hold_tasks"] and try_to_hold(host)
    facts.state = found.state
    if found.health is not None:
        facts.quorum = quorum_numbers(found.health)
    waits = found.state in _WITHOUT_QUORUM
    if found.error is not None and not waits and found.state != "worker":
        raise found.error
    stuck = waits and _is_stuck(host)
    if stuck and host.params["restart_if_stuck"]:
        _restart(host, facts)
        return UnlockResult(**vars(facts), changed=True, outcome="locked_again", stuck=host.check)
    if key is None:
        return UnlockResult(**vars(facts), changed=has_held, outcome="already_unlocked", stuck=stuck)
    outcome = "unlocked_without_quorum" if waits else "unlocked"
    return UnlockResult(**vars(facts), changed=True, outcome=outcome, stuck=stuck)


def _restart(host: Host, facts: UnlockFacts) -> None:
    """Restart an engine that hangs while it waits for a quorum. Its manager is locked afterwards."""
    require_startable(host)
    if host.check:
        return
    with host.steps.step("restart"):
        restart_engine(host)
    facts.state = host.engine.local_state().state
    containers = start_containers(host)
    for name, reason in {**containers.waiting, **containers.failed}.items():
        host.warn(f"The container {name} is not running after the restart: {reason}")


def _find_key(host: Host, facts: UnlockFacts) -> bytes | None:
    """Find the matching unlock key offline. None when the manager is not locked."""
    keys = node_keys.parse_unlock_keys(host.params["unlock_keys"])
    # An engine that is just being started answers late; an unlocked one without a leader, after 20 s
    # (docs/development/swarm_behaviour.md, Loss of the quorum).
    local = wait_for(
        lambda: host.engine.local_state(timeout=PATIENT),
        lambda dummy: True,
        attempted="check whether this manager is locked",
        timeout=DECISIVE,
        tolerate=(Unsettled,),
        remedy=host.daemon.see_journal,
    )
    facts.state = local.state
    _require_member(local)
    directory = host.state.path
    stored = read_state(directory, live=True)
    facts.cluster_id = local.cluster_id or stored.cluster_id
    facts.kek_version = stored.kek_version
    facts.quorum = quorum_numbers(None, len(stored.known_managers))
    if local.state != "locked":
        return None
    path = directory / NODE_KEY
    node_key = node_keys.parse_node_key(kept_key.read_key_file(path))
    if not node_key.sealed:
        raise Refused(
            _UNLOCK,
            f"the engine reports that it is locked, but {path} is not sealed, so it is not the key file of this engine",
            say.text("Set {} to this engine's state directory", say.option("state_directory")),
        )
    key = t.cast(bytes, node_keys.fitting_key(node_key, with_recovered_key(host, keys), attempted=_UNLOCK))
    facts.recovered = key not in keys
    facts.unlock_key_fingerprint = node_keys.fingerprint(key)
    for warning in stored.skipped_checks:
        host.warn(warning)
    if stored.raft is None:
        _require_no_entries_behind_damage(directory, node_key, key)
    return key


def _require_no_entries_behind_damage(directory: Path, node_key: node_keys.NodeKey, key: bytes) -> None:
    """Refuse a log that the engine would cut in the middle. It may cut the torn end that a power failure leaves."""
    try:
        saved = salvage(directory, node_keys.raft_keys(node_key, key))
    except MissingLibrary:  # the damage is certain, and only its extent is unknown
        raise
    except SwarmError:
        return
    if saved.drops_committed or (saved.gaps and saved.is_lossless):
        cause = "its raft log is damaged in the middle, and the engine would drop the changes behind the damage"
        raise Refused(_UNLOCK, cause, say.text("Run: {}", say.playbook("repair")))


def _require_member(local: LocalState) -> None:
    causes = {
        "inactive": "its engine is in no swarm",
        "worker": "it is a worker, and workers are never locked",
        "error": say.text("its swarm is in state error: {}", say.quoted(local.error)),
    }
    if local.state in causes:
        raise NotAManager(_UNLOCK, causes[local.state], "Run this on a manager; swarm_info reports the role of a host")


def _submit_key(host: Host, key: str) -> None:
    """Send the key to the engine, which accepts the key at once, but answers only when there is a quorum."""
    try:
        host.engine.unlock(key, timeout=QUICK)
    except Unsettled:
        pass
    except EngineError as error:
        if error.details.get("status") != 409:  # not locked: somebody else was faster
            raise

    def is_unlocked() -> bool:
        try:
            return host.engine.local_state().state != "locked"
        except Unsettled:
            return True  # a locked engine answers at once; one that hangs asks its swarm, so it is unlocked

    wait_for(
        is_unlocked,
        bool,
        attempted="confirm that this manager is unlocked",
        timeout=QUICK,
        remedy=say.text("The key matches, but the engine does not accept it. {}", host.daemon.see_journal),
    )


def _is_stuck(host: Host) -> bool:
    """Whether a request holds the engine's swarm control lock, as an unlock does until there is a quorum.

    Asks for an unlock without a key. Nothing can come of that in any state, and the engine refuses it at once (400
    or 409) unless the lock is held (moby daemon/cluster/swarm.go, UnlockSwarm).
    """
    try:
        host.engine.unlock("", timeout=_CONTROL_LOCK)
    except Unsettled:
        return True
    except Unreachable:
        raise
    except SwarmError:
        pass
    return False
