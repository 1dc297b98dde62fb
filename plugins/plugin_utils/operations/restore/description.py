# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan and the report of a restore tell the operator."""

from __future__ import annotations

import typing as t

from ....module_utils.moment import age_text, moment
from ....module_utils.results.manifest import Manifest
from ....module_utils.results.restore import RestoreResult
from ...framework.keys.rotation import ROTATE_KEY, SET_ESCROW
from ...framework.planning.host_info import HostInfos
from ...framework.planning.lines import to_do, warning
from ...framework.planning.plan import Play
from ...swarm.recovery.gossip import MAY_RESTART
from .model import Restoration, RestorePlan, RestoreReport
from .options import RestoreOptions


def intent(restoration: Restoration, checked: RestoreResult, host_state: str, now: float) -> str:
    """Say what applying the archive will do."""
    options = restoration.options
    created = checked.manifest.created
    when = f"at {created}{_age(created, now)}" if created else "when the archive was made"
    if checked.point:
        when = f"at raft log entry {checked.point.index} (restore_at: {options.at})"
    steps = [
        f"The restore will make {restoration.host} the first manager of swarm {checked.cluster_id} as it was {when}"
    ]
    if host_state != "inactive":
        steps.append("set its present swarm state aside")
    if checked.moved_from:
        steps.append(f"change the manager's address from {checked.moved_from} to {checked.address}")
    if not options.join:
        steps.append("join no further host")
    *first, last = steps
    return f"{', '.join(first)}, and {last}." if first else f"{last}."


def _age(created: str, now: float) -> str:
    try:
        return f" ({age_text(now - moment(created))} ago)"
    except ValueError:  # a restore does not depend on this field of the manifest
        return ""


def worker_restarts(checked: RestoreResult, workers: HostInfos) -> list[str]:
    """Say why the engines of surviving workers may restart."""
    if not any(info.cluster_id == checked.cluster_id for info in workers.values()):
        return []
    moved = ["Surviving workers may need an engine restart to learn that address."] if checked.moved_from else []
    return [*moved, MAY_RESTART]


def add_completion(restore: RestorePlan, host: str, changes: t.Sequence[str]) -> None:
    """Describe the steps that remain for a swarm that already runs on the host."""
    restore.lines += changes
    restore.intent = (
        f"The run will keep the state of {host}, and complete the restore of swarm {restore.cluster_id}: remove "
        "the leftovers of an interrupted run, bring missing nodes back, and start the services that it has parked or stopped. "
        f"{MAY_RESTART}"
    )


def rotation_line(*, applies_archive: bool) -> str:
    """Announce the rotation with which the run ends."""
    condition = "" if applies_archive else " if it is still that of the archive"
    return (
        f"Will rotate the unlock key{condition}, so you must save the escrow again. "
        "To keep the key, add -e restore_rotate_unlock_key=false"
    )


def outcome(source: str, *, applied_archive: bool, was_restored: bool, restored_data: bool) -> str:
    """Continue "Swarm ID" in the verdict. `was_restored` is whether an earlier run has applied the same archive."""
    if applied_archive or (was_restored and restored_data):
        return f"was restored from {source}"
    return (
        f"was already restored from {source}" if was_restored else "was already running, so its state was NOT restored"
    )


def trust_notice(play: Play, manifest: Manifest | None) -> str:
    """Mention the archived credentials that stay valid, where nothing shows whether they were revoked."""
    kept = "root CA stays" if play.options_for(RestoreOptions).rotate_join_tokens else "root CA and join tokens stay"
    return f"The archived {kept} valid. If a key or a manager may be compromised, {_renewal(play, manifest)}"


def token_lines(play: Play) -> list[str]:
    """Announce the new join tokens."""
    if not play.options_for(RestoreOptions).rotate_join_tokens:
        return []
    return ["Will replace both join tokens. To keep the archived ones, add -e restore_rotate_join_tokens=false"]


def revocation_verdict(restoration: Restoration, restore: RestorePlan) -> t.Iterator[str]:
    """Say in the verdict what the restored swarm no longer accepts."""
    if restoration.options.rotate_join_tokens:
        yield "  Both join tokens are new. Put them into your scripts and host templates."
    if restore.removed_nodes:
        yield f"  Removed, because the inventory lacks them: {', '.join(sorted(restore.removed_nodes.values()))}."


def _renewal(play: Play, manifest: Manifest | None) -> str:
    """Say how to rotate the root CA and the join tokens. That also rotates an unlock key, which needs an escrow."""
    needs_escrow = manifest is not None and manifest.autolock and not play.has_escrow
    first = "set up an escrow (swarm_escrow_file), and " if needs_escrow else ""
    return f"{first}run after the restore: ansible-playbook quorate.swarm.renew_trust -e renew_trust_older_than=0"


def trust_warnings(play: Play, manifest: Manifest | None, restored: RestoreResult) -> list[str]:
    """Warn about revoked credentials that are valid again, from a result of swarm_restore and the hosts before the restore."""
    archived_ca = manifest.cluster.root_ca_sha256 if manifest else None
    with_other_ca = [
        host
        for host, info in play.infos.items()
        if info.cluster_id == restored.cluster_id and info.state_directory.root_ca_sha256 not in (None, archived_ca)
    ]
    if archived_ca and with_other_ca:
        revoked = f"a revoked root CA (another one was found on {', '.join(with_other_ca)})"
        means = "its key or a certificate of it"
    elif restored.revoked_join_tokens:
        revoked = " and ".join(f"a revoked {role} join token" for role in restored.revoked_join_tokens)
        means = "such a token"
    else:
        return []
    remedy = _renewal(play, manifest)
    return [warning(f"the archive brings back {revoked}. Whoever has {means} can join, so {remedy}")]


def caveats(restoration: Restoration, restore: RestorePlan) -> t.Iterator[str]:
    """Name what the restore leaves to the operator."""
    if restoration.options.replace_state and restore.restore:
        yield "If you repeat this restore, leave out restore_replace_state, which would apply the archive again"
    manifest = restoration.archive.manifest
    if manifest is None:
        return
    if manifest.inventory.volumes:
        names = ", ".join(volume.name or volume.id for volume in manifest.inventory.volumes)
        yield f"The archive has the definitions of these cluster volumes, not their data: {names}"
    if restore.other_keys and not restore.rotate:
        yield to_do(
            f"store the unlock key before a manager restarts. The archive has brought back the key "
            f"{' or '.join(restore.other_keys)}, which its manifest does not name. To print it: docker swarm unlock-key"
        )


def add_unrotated_key(report: RestoreReport, play: Play, restoration: Restoration) -> None:
    """Say in the verdict that the unlock key of the archive stays in use, and how to replace it."""
    manifest = restoration.archive.manifest
    if manifest is None or not manifest.autolock or report.rotate:
        return
    if not restoration.options.rotate_unlock_key:
        report.verdict.append("  The unlock key was not rotated, as you have asked.")
        return
    if not play.has_escrow:
        cause = f"there is no escrow for the new key. {SET_ESCROW}. Then run"
    elif play.escrow_refusal:
        cause = f"the escrow would not keep the new one: {play.escrow_refusal.cause}. Correct that, and run"
    else:
        cause = "of the errors of this run. Once all managers are back, run"
    report.lines.append(
        to_do(
            "rotate the unlock key. Until then, anyone with the archive and its key can read all secrets. "
            f"The unlock key was not rotated, because {cause}: {ROTATE_KEY}"
        )
    )
