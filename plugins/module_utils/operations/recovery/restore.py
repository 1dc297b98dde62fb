# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify all that a restore needs before this host's swarm state is replaced by an archive's.

Nothing is touched before the archive is extracted beside the state directory and checked there.
"""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from ... import say
from ...address import host_of
from ...archive import verification
from ...archive.opened import OpenedArchive, open_archive, require_own_member
from ...engine.model import seconds_since, version_tuple
from ...engine.survey import Survey, survey
from ...errors import BadArchive, Refused, SwarmError, WrongKey
from ...moment import moment_text
from ...raft.comparison import StoreRelation, compare_stores
from ...raft.editor.cut import commit_all
from ...raft.store import RaftContents
from ...results.backup_info import ReachedPoint, ReissuedCertificate
from ...results.forced_cluster import TakenOver
from ...results.manifest import Manifest
from ...results.restore import ArchivedManager, ArchivedSwarm, CompletedRestore, RestoreResult, StoredNode
from ...results.steps import steps_taken
from ...state import facts as state_facts
from ...state import node_keys, origin_record
from ...state.relocation import raft_address
from .force_new_cluster import MOVE_ADDRESS, ForceNewCluster, require_fenced
from .lone_manager import other_managers
from .obstacles import Obstacles
from .revocation import Revocation

_ATTEMPTED = "restore on this host"


@dataclasses.dataclass(frozen=True)
class InitialState:
    """This host before the restore.

    Attributes:
        has_state: Whether its state directory holds anything.
        cluster_id: The swarm of that state, by the node certificate on disk; None when it has none that can be read.
        is_archived: Whether that state has the entries of the archive, and no engine has added any: a restore was interrupted.
        restored: When a restore has made that state from this very archive; empty if none has.
    """

    found: Survey
    engine_version: str
    has_state: bool
    cluster_id: str | None
    is_archived: bool
    restored: str = ""


def host_obstacles(
    host: InitialState, *, cluster_id: str | None, engine_version: str, allowed: t.Mapping[str, bool]
) -> t.Iterator[Refused]:
    """Yield the reasons why this host must not restore an archive with this cluster ID and engine version.

    Where an option of the module allows it, the error names it.
    """
    state = host.found.state
    if host.cluster_id and host.cluster_id != cluster_id and not allowed["allow_other_cluster"]:
        yield Refused(
            _ATTEMPTED,
            f"the archive belongs to swarm {cluster_id}, but this host has the state of another one, {host.cluster_id}",
            say.text(
                "Use an archive of that swarm. To change the swarm of this host, {} and {}",
                say.switch("allow_other_cluster"),
                say.switch("replace_state"),
            ),
            cluster_id=host.cluster_id,
            archived_cluster_id=cluster_id,
        )
    if version_tuple(host.engine_version) < version_tuple(engine_version) and not allowed["allow_engine_downgrade"]:
        yield Refused(
            _ATTEMPTED,
            f"the archive was made by engine {engine_version}, and this host has the older {host.engine_version}",
            say.text("Upgrade the engine of this host, or {}", say.switch("allow_engine_downgrade")),
        )
    if allowed["replace_state"] or (host.is_archived and state != "manager"):
        return
    remedy = say.text("{} to move that state aside", say.capitalized(say.switch("replace_state")))
    if state == "manager" and host.restored:
        cause = f"another run has restored this archive here at {host.restored}, and may still be working"
        remedy = "Wait until it has ended. To complete it, run the playbook restore again with the same options"
        yield Refused(_ATTEMPTED, cause, remedy, state=state)
    elif state not in ("inactive", "daemon_down"):
        cluster = f", cluster {host.found.local.cluster_id}" if host.found.local and host.found.local.cluster_id else ""
        cause = f"its engine is in a swarm already (state {state}{cluster})"
        yield Refused(_ATTEMPTED, cause, remedy + ", or leave the swarm first", state=state)
    elif host.has_state:
        engine = "is down" if state == "daemon_down" else "is in no swarm"
        yield Refused(
            _ATTEMPTED, f"its state directory holds the state of a swarm, although the engine {engine}", remedy
        )


def _with_last_entries(opened: OpenedArchive) -> OpenedArchive:
    """Commit the last entries of a swarm's only manager. Its engine would keep them, but an offline edit would not."""
    if other_managers(opened.facts) or not opened.contents.position.uncommitted:
        return opened
    commit_all(opened.copy)
    facts = state_facts.read_state(opened.copy, unlock_key=opened.unlock_key, decode=True)
    return dataclasses.replace(opened, facts=facts, contents=t.cast(RaftContents, facts.contents))


class Restore(ForceNewCluster):
    """Restores a swarm from an archive, with this host as its only manager."""

    what = "restore"
    copies_own_state = False
    starts_exited_servers = True

    def prepare(self) -> RestoreResult:
        """Verify the archive, check this host, fence, and extract a copy that is ready to start beside the state.

        Nothing of the host is changed but for the folder of the copy, which cleanup() removes.

        Returns: what swarm_restore returns in check mode.

        Raises:
            BadArchive, WrongKey, Refused: With every obstacle that could be found.
        """
        params = self.params
        obstacles = Obstacles(_ATTEMPTED)
        keys = node_keys.parse_unlock_keys(params["unlock_keys"])
        archive = opened = None
        with obstacles.collect(), self.steps.step("verify the archive"):
            archive = verification.verify(
                Path(params["archive"]), allow_missing_manifest=params["allow_missing_manifest"], room=self.state.room()
            )
        for check in self.replacement_checks():
            with obstacles.collect():
                check()
        if archive is None:
            raise obstacles.error()
        for warning in archive.warnings:
            self.host.warn(warning)
        try:
            with self.steps.step("extract and check a copy"):
                opened = open_archive(archive, self.copy, unlock_keys=keys, at=params["at"])
                self.use_key(opened.unlock_key)
                require_own_member(opened)
                opened = _with_last_entries(opened)
        except SwarmError as error:
            obstacles.add(error)
            if not isinstance(error, (WrongKey, Refused)):  # these leave the files that name the swarm and its managers
                raise obstacles.error() from None
        if opened and opened.reissued and params["reissue_certificate"] == "never":  # only the copy has the new one
            cause = f"its node certificate expired at {opened.reissued['expired']}"
            remedy = say.text("Use a newer backup, or set {} to auto", say.option("reissue_certificate"))
            obstacles.add(BadArchive("restore the archive", cause, remedy))
        self.facts = opened.facts if opened else state_facts.read_state(self.copy, with_raft=False)
        if not self.facts.cluster_id:
            raise obstacles.error()
        manifest = opened.manifest if opened else archive.manifest or {}
        self.revocation = Revocation(params["rotate_join_tokens"], params["remove_nodes"], params["replaced_nodes"])
        if opened:
            obstacles.add(*self._unknown_nodes(opened))
        with self.steps.step("check this host"):
            found = survey(self.engine)
            self._check_host(found, manifest, obstacles)
        with self.steps.step("fence the other managers"):
            swarm = self._archived_swarm(manifest)
            self.host.report(swarm)  # the role adds the obstacles of the other hosts
            with obstacles.collect():
                require_fenced(swarm.peers)
        if obstacles or opened is None:
            raise obstacles.error()
        if found.state == "manager" and found.local is not None and found.local.autolock:
            # A roll-back restarts the manager that is replaced, and it will be locked.
            self.old_key = self.engine.unlock_key()
            self.host.hide(self.old_key)
        self._manifest = Manifest.from_json(manifest)
        self._checked = RestoreResult(
            **vars(swarm),
            changed=True,
            autolock=bool(self.facts.autolock),
            certificate_reissued=ReissuedCertificate(**opened.reissued) if opened.reissued else None,
            point=ReachedPoint.of(opened.point) if opened.point else None,
            revoked_join_tokens=[] if self.revocation.join_tokens else self._revoked_join_tokens(opened, found),
            nodes=self._stored_nodes(opened),
            incomplete_services=self.incomplete_services,
            servers=self.servers,
            impact=self.findings.impact or [],
            staying=self.findings.staying or {},
            guarded_mounts=self.parking.guarded_mounts if self.parking else {},
            manifest=Manifest.without_files(archive.manifest or {}),
            steps=steps_taken(self.steps),
        )
        return self._checked

    def _unknown_nodes(self, opened: OpenedArchive) -> t.Iterator[Refused]:
        """Yield a refusal if the nodes to revoke include the restored manager, or a node that the archive lacks."""
        others = {node.id for node in opened.contents.of_kind("nodes")} - {self.facts.node_id}
        if unknown := [node_id for node_id in self.revocation.node_ids if node_id not in others]:
            cause = f"the archive has no node {', '.join(unknown)} besides the manager that is restored"
            yield Refused(_ATTEMPTED, cause, "Give the IDs of its other nodes, which check mode returns")

    def _stored_nodes(self, opened: OpenedArchive) -> list[StoredNode]:
        return [
            StoredNode(
                id=node.id,
                hostname=node.name,
                role=node.facts["role"],
                address=node.facts["address"],
                data=self.parking.data_on(node.id) if self.parking else [],
            )
            for node in opened.contents.of_kind("nodes")
        ]

    def _check_host(self, found: Survey, manifest: t.Mapping[str, t.Any], obstacles: Obstacles) -> None:
        facts = self.facts
        engine_version = manifest.get("engine", {}).get("version", "")
        with obstacles.collect():
            self.plan_addresses(
                facts,
                move=self.params.get("move_address") or False,
                attempted=_ATTEMPTED,
                remedy=MOVE_ADDRESS + ", or restore on a host with that address",
            )
        self.plan_workloads(self.copy, facts, seconds_since(manifest.get("created") or ""))
        likeness = self._likeness()
        self.keeps_old = likeness is not StoreRelation.SAME
        before = InitialState(
            found=found,
            engine_version=found.local.engine_version if found.local else self.daemon.engine_version(),
            has_state=self.state.exists,
            cluster_id=state_facts.read_cluster_id(self.state.path),
            is_archived=likeness is not StoreRelation.DIFFERENT,
            restored=self._restored_at(manifest),
        )
        obstacles.add(
            *host_obstacles(before, cluster_id=facts.cluster_id, engine_version=engine_version, allowed=self.params)
        )

    def _restored_at(self, manifest: t.Mapping[str, t.Any]) -> str:
        """Return when this host's state was restored from the same archive and point in time; empty if it was not."""
        origin = origin_record.read(self.state.path, self.facts.node_id)
        is_same = origin and (origin.created, origin.at) == (manifest.get("created"), self.params["at"] or "")
        return origin.restored if origin and is_same else ""

    def _archived_swarm(self, manifest: t.Mapping[str, t.Any]) -> ArchivedSwarm:
        """List the managers of the archive, and probe all but the restored one."""
        facts = self.facts
        names = {node["id"]: node.get("hostname") or "" for node in manifest.get("inventory", {}).get("nodes", ())}
        names.update((node.id, node.name) for node in (facts.contents.of_kind("nodes") if facts.contents else ()))
        archived = raft_address(facts)
        return ArchivedSwarm(
            cluster_id=facts.cluster_id or "",
            node_id=facts.node_id or "",
            address=host_of(self.relocation.address if self.relocation else archived),
            moved_from=host_of(archived) if self.moves or self.abandoned else None,
            peers=self.peers_of(facts),
            managers=[
                ArchivedManager(id=node_id, hostname=names.get(node_id, ""), address=host_of(address))
                for node_id, address in facts.known_managers
            ],
        )

    def _revoked_join_tokens(self, opened: OpenedArchive, found: Survey) -> list[str]:
        """Return the roles whose restored token was replaced later in the archive's log, or in the swarm that still runs here."""
        restored = opened.contents.cluster.join_tokens
        newer = list(opened.newest_join_tokens.items())
        if found.state == "manager" and found.local and found.local.cluster_id == opened.facts.cluster_id:
            newer += [(role.lower(), token) for role, token in (self.engine.swarm().get("JoinTokens") or {}).items()]
        return sorted({role for role, token in newer if token != restored.get(role)})

    def _likeness(self) -> StoreRelation:
        """Compare the raft store of this host with the one from the archive.

        After a power cut before the other managers were removed, they are equal apart from offline edits.

        Without a quorum an engine may vote, but appends nothing to the log.
        """
        if not self.state.exists or self.facts.raft is None:
            return StoreRelation.DIFFERENT
        here = state_facts.read_state(self.state.path, live=True, with_raft=False)
        if (here.node_id, here.cluster_id) != (self.facts.node_id, self.facts.cluster_id):
            return StoreRelation.DIFFERENT
        return compare_stores(self.state.path, self.copy, self._raft_keys(self.copy))

    def complete(self) -> state_facts.StateFacts:
        if not self.keeps_old:  # the engine may have written until it stopped
            self.keeps_old = self._likeness() is not StoreRelation.SAME
        return self.facts

    def record_success(self) -> None:
        manifest = self._manifest
        at = self.params["at"] or ""
        origin = origin_record.StateOrigin(
            manifest.node.id, manifest.created, manifest.raft.last_index, at, moment_text()
        )
        try:
            origin_record.write(self.state.path, origin)
        except OSError as error:
            self.host.warn(f"The swarm is restored, but a rerun will not know from which archive: {error}")

    def run(self) -> CompletedRestore:
        """Make this host the leader of the archived swarm, or roll back and raise. Call prepare() first."""
        taken_over, replaced = self.replace_state()
        swarm = t.cast(TakenOver, taken_over)  # only a recovery can find that its quorum has returned
        common = dataclasses.replace(self._checked, address=swarm.address, steps=steps_taken(self.steps))
        return CompletedRestore(
            **vars(common), inventory=swarm.inventory, difference=swarm.difference, quarantine=replaced.quarantine
        )
