# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether an archive may be applied, from the dry run of swarm_restore and the state of the other hosts."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.moment import age_text, moment
from ....module_utils.results.manifest import Manifest
from ....module_utils.results.restore import ArchivedSwarm, RestoreFailure, RestoreResult
from ...framework.planning.host_info import HostInfos
from ...framework.planning.lines import condensed, detail
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Play
from ...framework.planning.swarms import LEADERLESS
from ...swarm.recovery import fencing, parking
from ...swarm.recovery.engine_starts import running_managers
from ...swarm.recovery.gossip import MAY_RESTART
from ...swarm.recovery.host_plan import host_rows
from ...swarm.recovery.joins import Role, describe_joins
from .model import Restoration, RestorePlan
from .options import RestoreOptions

_LOST = "restore_lost_managers"


@dataclasses.dataclass(frozen=True)
class RestoreChecks:
    """The checks before a restore. They cover the managers and workers of the inventory, also outside the play."""

    restoration: Restoration
    play: Play

    def add_refusal(self, restore: RestorePlan, checked: Outcome[RestoreResult]) -> None:
        """Add the dry run's refusal and the unfenced managers to the plan's failures, unless an earlier run has restored the host."""
        host = self.restoration.host
        failure = checked.read_as(RestoreFailure)
        state = failure.error_details.state
        if self._was_restored(restore.cluster_id, state):
            restore.tidy = state == "manager"
            restore.lines.append(
                f"{host} already runs this swarm, so its state will be kept. It must reconnect to the other managers"
            )
        else:
            restore.failures.append(checked.message or f"{host}: the host cannot be reached")
            if failure.managers is not None:
                swarm = checked.read_as(ArchivedSwarm)
                fence = self._fence(swarm)
                if fence.reasons:
                    restore.failures.append(str(self._not_fenced(swarm, fence)))

    def add_restore(self, restore: RestorePlan, checked: RestoreResult, joins: t.Mapping[str, Role]) -> None:
        """Add the restore's effects and warnings of revoked credentials to the plan. Raises Refused if another manager may be running."""
        fence = self._fence(checked)
        if fence.reasons:
            raise self._not_fenced(checked, fence)
        host = self.restoration.host
        manifest = self.restoration.archive.manifest
        restore.cluster_id = checked.cluster_id
        restore.trust = _trust_warnings(self.play, manifest, checked)
        hosts = [
            f"verified as stopped or outside this swarm: {', '.join(fence.stopped) or 'none'}",
            f"declared lost: {', '.join(fence.lost) or 'none'}",
            *describe_joins(joins),
        ]
        restore.lines += [
            *condensed(hosts, *host_rows(self.play, host, checked.cluster_id, fence, joins)),
            *fence.reminders(),
            *map(detail, _worker_restarts(checked, self.play.latest("swarm_workers_group"))),
            *(checked.point.summary if checked.point else ()),
            *parking.impact_lines(checked.impact, checked.staying),
            *_token_lines(self.play),
            *(restore.trust or [_trust_notice(self.play, manifest)]),
        ]
        restore.intent = _intent(self.restoration, checked, self.play.everybody()[host].state, self.play.now)

    def _was_restored(self, cluster_id: str, state: str | None) -> bool:
        """Whether an earlier run has restored a host that was locked, or has no quorum yet.

        Such a host lacks its quorum only while it waits for a newly joined manager, which the archive does not list.
        """
        host = self.restoration.host
        infos = self.play.everybody()
        manifest = self.restoration.archive.manifest
        if manifest is None or self.restoration.options.replace_state or infos[host].cluster_id != cluster_id:
            return False
        archived = {node.id for node in manifest.inventory.nodes}
        joined = {info.node_id for other, info in infos.items() if other != host} - archived
        return state == "manager" or (state in LEADERLESS and not joined.isdisjoint(infos[host].known_managers))

    def _fence(self, checked: ArchivedSwarm) -> fencing.Fence:
        """Determine which other managers are verified as stopped, are declared lost, or may still be running."""
        options = self.restoration.options
        host = self.restoration.host
        workers = self.play.latest("swarm_workers_group")
        # A worker of the inventory may still run as a manager.
        running = {other: workers[other] for other in running_managers(workers, checked.cluster_id)}
        for other, info in workers.items():  # or start as one at any time, through its socket
            if info.facts.engine.active_units and info.state_directory.role == "manager":
                running[other] = info
        # At another address, the archived manager was another host, unless its state is on this disk.
        is_other = checked.moved_from is not None and self.play.everybody()[host].node_id != checked.node_id
        # No other manager can run at the address that this one moves to.
        elsewhere = [
            manager
            for manager in checked.managers
            if manager.id == checked.node_id or manager.address != checked.address
        ]
        return fencing.fence_plan(
            {**running, **self.play.latest("swarm_managers_group")},
            target=host,
            cluster_id=checked.cluster_id,
            node_id="" if is_other else checked.node_id,
            managers=[fencing.KnownNode(manager.id, manager.hostname, manager.address) for manager in elsewhere],
            peers={peer.address: peer.state for peer in checked.peers},
            lost=options.lost_managers,
            variable=_LOST,
        )

    def _not_fenced(self, swarm: ArchivedSwarm, fence: fencing.Fence) -> Refused:
        cause = "another manager may be alive, which would cause a split brain and lose writes. Nothing was changed"
        return Refused(t"restore {say.swarm(swarm.cluster_id)}", t"{cause}.\n{fence.refusal(self.play, _LOST)}")


def _trust_warnings(play: Play, manifest: Manifest | None, restored: RestoreResult) -> list[str]:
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
    return [say.warning(t"the archive brings back {revoked}. Whoever has {means} can join, so {remedy}")]


def _worker_restarts(checked: RestoreResult, workers: HostInfos) -> list[str]:
    """Say why the engines of surviving workers may restart."""
    if not any(info.cluster_id == checked.cluster_id for info in workers.values()):
        return []
    moved = ["Surviving workers may need an engine restart to learn that address."] if checked.moved_from else []
    return [*moved, MAY_RESTART]


def _token_lines(play: Play) -> list[str]:
    """Announce the new join tokens."""
    if not play.options_for(RestoreOptions).rotate_join_tokens:
        return []
    keep = say.options({"restore_rotate_join_tokens": "false"})
    return ["Will replace both join tokens. To keep the archived ones, add " + keep]


def _trust_notice(play: Play, manifest: Manifest | None) -> str:
    """Say that the archived credentials stay valid, and how to renew them. Used where nothing shows that they were revoked."""
    kept = "root CA stays" if play.options_for(RestoreOptions).rotate_join_tokens else "root CA and join tokens stay"
    return say.text(t"The archived {kept} valid. If a key or a manager may be compromised, {_renewal(play, manifest)}")


def _renewal(play: Play, manifest: Manifest | None) -> str:
    """Say how to rotate the root CA and the join tokens. That also rotates an unlock key, which needs an escrow."""
    needs_escrow = manifest is not None and manifest.autolock and not play.has_escrow
    first = "set up an escrow (swarm_escrow_file), and " if needs_escrow else ""
    return f"{first}run after the restore: " + say.playbook("renew_trust", {"renew_trust_older_than": "0"})


def _intent(restoration: Restoration, checked: RestoreResult, host_state: str, now: float) -> str:
    """Say what applying the archive will do."""
    options = restoration.options
    created = checked.manifest.created
    when = f"at {created}{_age(created, now)}" if created else "when the archive was made"
    if checked.point:
        when = f"at raft log entry {checked.point.index} (restore_at: {options.at})"
    swarm = say.swarm(checked.cluster_id)
    steps = [say.text(t"The restore will make {restoration.host} the first manager of {swarm} as it was {when}")]
    if host_state != "inactive":
        steps.append("set its present swarm state aside")
    if checked.moved_from:
        steps.append(f"change the manager's address from {checked.moved_from} to {checked.address}")
    if not options.join:
        steps.append("join no further host")
    *first, last = steps
    return say.text(t"{say.join(', ', first)}, and {last}.") if first else say.text(t"{last}.")


def _age(created: str, now: float) -> str:
    try:
        return f" ({age_text(now - moment(created))} ago)"
    except ValueError:  # a restore does not depend on this field of the manifest
        return ""
