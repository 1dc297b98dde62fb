# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Diagnose this node, and repair it by the method that the diagnosis names."""

from __future__ import annotations

import dataclasses

from ... import say
from ...errors import Refused
from ...module import Host
from ...results.repair import RepairResult
from ...results.steps import steps_taken
from ...state.node_keys import unlock_key_text
from ...state.suspension import resume, suspended_quarantines
from ..recovery.changed_settings import put_back
from .alone import RepairAlone
from .diagnosis import Diagnosis, engine_state
from .in_place import repair_in_place
from .protection import settle_interrupted_swap
from .stored import ATTEMPTED
from .trial import require_room_for_copy


def repair(host: Host) -> RepairResult:
    """Diagnose this node, repair it unless this is a preview or check mode, and return the result of swarm_repair."""
    preview = host.params["preview"]
    host.check = host.check or preview
    tidied = not host.check and _tidy(host)
    with host.steps.step("diagnose"):
        diagnosis = Diagnosis(host)
        _check_room(host, diagnosis)
        result = diagnosis.result()
    if diagnosis.stored.can_decrypt and diagnosis.stored.unlock_key:
        host.hide(unlock_key_text(diagnosis.stored.unlock_key))
    if preview and result.changed and result.method == "alone":
        operation = RepairAlone(host, diagnosis)
        operation.preview()
        result = dataclasses.replace(
            result, impact=operation.findings.impact or [], staying=operation.findings.staying or {}
        )
    elif not host.check and result.method != "none":
        host.report(dataclasses.replace(result, changed=False, steps=[]))
        host.known["steps"] = host.steps.taken
        _require_repairable(host, diagnosis)
        try:
            result = _carry_out(host, diagnosis, result)
        finally:
            if diagnosis.has_intact_state:  # after a failure, it must return with the engine
                resume(host.state.path)
    changed = (result.changed or result.unfinished or tidied) and not preview
    return dataclasses.replace(result, changed=changed, steps=steps_taken(host.steps))


def _tidy(host: Host) -> bool:
    """Claim the host, and clean up after an interrupted repair. Returns whether there was one."""
    host.daemon.claim()
    host.state.remove_leftovers()  # they may hold a decrypted key
    if not suspended_quarantines(host.state.path):
        return False
    if engine_state(host)[0] == "manager":
        put_back(host.engine)
    settle_interrupted_swap(host)
    return True


def _check_room(host: Host, diagnosis: Diagnosis) -> None:
    if diagnosis.needs_trial and diagnosis.refusal is None:
        try:
            require_room_for_copy(host, diagnosis)
        except Refused as error:
            cause = say.text("there is no room for a copy: {}", error.cause)
            diagnosis.refusal = Refused(ATTEMPTED, cause, error.remedy, of_host=True)


def _require_repairable(host: Host, diagnosis: Diagnosis) -> None:
    use_role = "Run the playbook quorate.swarm.repair"
    if diagnosis.method == "replicate" and diagnosis.has_expired_root_ca:
        raise Refused(ATTEMPTED, "its root CA has expired, and the other managers must be stopped first", use_role)
    if diagnosis.method == "replicate" and diagnosis.state == "manager":
        cause = "its raft store is damaged on disk, and the running engine has the good copy in memory"
        raise Refused(
            ATTEMPTED, cause, f"Do not restart the engine. {use_role}, which copies it through another manager"
        )
    if diagnosis.refusal is not None:
        diagnosis.refusal.remedy = diagnosis.refusal.remedy or f"{use_role}, which names the remaining options"
        raise diagnosis.refusal
    if diagnosis.method == "replicate":
        cause = "its raft store is damaged, and other managers may have a complete one"
        raise Refused(ATTEMPTED, cause, f"{use_role}, or set force_new_cluster if no quorum can return")
    if diagnosis.needs_identity and not host.params["worker_identity"]:
        raise Refused(ATTEMPTED, "a worker needs worker_identity, which a manager issues", use_role)


def _carry_out(host: Host, diagnosis: Diagnosis, result: RepairResult) -> RepairResult:
    if result.method != "alone":
        kept = repair_in_place(host, diagnosis)
        return dataclasses.replace(result, quarantine=str(kept) if kept else None)
    operation = RepairAlone(host, diagnosis)
    try:
        quarantine = operation.run(result.loss)
    finally:
        operation.cleanup()
    return dataclasses.replace(
        result, quarantine=quarantine, impact=operation.findings.impact or [], staying=operation.findings.staying or {}
    )
