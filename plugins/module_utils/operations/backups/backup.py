# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Back up one manager: check, copy its state, write the archive and apply retention."""

from __future__ import annotations

import contextlib
import shutil
import time
import typing as t
from pathlib import Path

from ... import say
from ...archive import verification, writing
from ...archive.listing import list_archives
from ...archive.manifest import archive_name
from ...archive.retention import rules_of, series_of
from ...engine.model import Node
from ...engine.quorum import quorum_health, stop_warnings
from ...engine.survey import survey, wait_until_settled
from ...errors import BadArchive, NotAManager, Refused, SwarmError, Unsettled
from ...listing import mebibytes_text
from ...module import Host
from ...moment import moment_text
from ...raft.store import RaftContents
from ...results.backup import BackupResult
from ...results.manifest import Manifest
from ...results.steps import steps_taken
from ...state.facts import StateFacts, manifest_of
from ...state.inventory import ObjectsByKind, problems_of
from ...version import COLLECTION_VERSION
from ...wait import wait_for
from ...workloads.node_rules import membership
from ...workloads.other_runs import run_in_progress
from ..hosts.engine_service import require_engine_service
from ..hosts.startable import require_startable
from ..keys.raft_key import require_usual_autolock
from ..nodes.earlier_stop import wait_for_earlier_stop
from ..workloads.hold import release_leftovers
from . import former_snapshot, pruning
from .guards import require_own_state, require_private_directory, require_quorum_without, require_stoppable_leader
from .own_workloads import OwnWorkloads
from .resumption import TRANSIENT, Resumption
from .source import BackupSource
from .state_copy import check_copy, copy_cold, copy_hot, write_settling_entry
from .step_down import step_down_through

_NO_ARCHIVE = "There is no archive either: {}"


def _with_outcome(resume_error: SwarmError, outcome: str, **details: t.Any) -> SwarmError:
    """Add the outcome of the backup to an error that occurred after the restart."""
    remedy = say.join(". ", filter(None, (resume_error.remedy, outcome)))
    return SwarmError(resume_error.attempted, resume_error.cause, remedy, **details)


class Backup:
    """One backup of the manager on this host. The options are documented in swarm_backup."""

    # Set by prepare():
    source: BackupSource
    engine_version: str
    created: str
    # For a cold backup only:
    workloads: OwnWorkloads
    _resumption: Resumption

    def __init__(self, host: Host) -> None:
        self.host = host
        self.params = host.params
        self.engine = host.engine
        self.daemon = host.daemon
        self.state = host.state
        self.steps = host.steps
        self.directory = Path(host.params["directory"])
        self.is_cold = host.params["method"] == "cold"
        self.keep = rules_of(host.params["keep"])
        self._settle_option = "wait_timeout" if host.params["settle_timeout"] is None else "settle_timeout"
        self._steps_down = False

    def prepare(self) -> Path:
        """Run the safety checks, and return the path that the archive will have. Changes nothing."""
        found = survey(self.engine)
        found.require_manager()
        nodes = self._settled_nodes()
        node = next(
            (member for member in nodes if found.local and member.id == found.local.node_id and member.manager), None
        )
        if node is None or found.local is None:
            cause = "the node list does not show it as a manager"
            raise NotAManager("back up this manager", cause, "Run it on another manager")
        self.engine_version = found.local.engine_version
        if self.is_cold:
            self._require_may_stop(nodes, node)
            require_stoppable_leader(node, managers=quorum_health(nodes).managers, leader=self.params["leader"])
        self.source = BackupSource(self.host, node, self.engine.cluster())
        require_usual_autolock(self.source.cluster, "back up this manager")
        self.source.fetch_key()
        require_own_state(self.state.path, self.source.cluster, node)
        self.source.verify_key()
        require_private_directory(self.directory)
        self._require_room()
        if self.is_cold:
            require_engine_service(self.host)
            require_startable(self.host, attempted=say.text("stop the manager {} for a backup", node.name))
            self._check_workloads()
            leads_others = membership(nodes, node.id) == "leader" and quorum_health(nodes).managers > 1
            self._steps_down = leads_others and self.params["leader"] == "step_down"
        if self._steps_down:
            step_down_through(self.params["peer_docker_host"], self.host, node, check=True)
        self.created = moment_text()
        return self.directory / archive_name(cluster=self.source.cluster.id, node=node.id, created=self.created)

    def _require_room(self) -> None:
        """Refuse a backup that would fill a disk, and say how much of it the earlier archives take."""
        try:
            self.state.require_room(archives=self.directory)
        except Refused as error:
            sizes = [archive.size for archive in list_archives(self.directory)] if self.directory.is_dir() else []
            if not sizes or "needed" not in error.details:
                raise
            error.remedy += f". The archives in {self.directory} take {mebibytes_text(sum(sizes))}. "
            error.remedy += "If you delete old ones, also set backup_keep to a smaller number"
            raise

    def _require_may_stop(self, nodes: t.Sequence[Node], node: Node) -> None:
        """Refuse a stop that would overlap with another run, or cost the quorum."""
        attempted = say.text("stop the manager {} for a backup", node.name)
        refusal = run_in_progress(attempted, nodes, self.engine.services(), time.time())
        if refusal:
            raise refusal
        require_quorum_without(nodes, node, allow_control_plane_outage=self.params["allow_control_plane_outage"])
        for doubt in stop_warnings(nodes, [node.id]):
            self.host.warn(doubt)

    def _settled_nodes(self) -> tuple[Node, ...]:
        return wait_until_settled(self.engine, timeout=self.params[self._settle_option], option=self._settle_option)

    def _check_workloads(self) -> None:
        """Read what runs on this manager, and refuse a stop that would separate a task from its data."""
        self.workloads = OwnWorkloads(self.host, self.source.node)
        self._resumption = Resumption(self.host, self.source, self.workloads)
        self.workloads.impact.require_data_stays(say.text("stop the manager {} for a backup", self.source.node.name))

    def run(self) -> BackupResult:
        """Make the backup. Call prepare() first.

        Raises:
            SwarmError: The backup failed. A stopped engine has been started again.
        """
        self.state.remove_leftovers()
        released = release_leftovers(self.engine, timeout=self.params["wait_timeout"], here=self.source.node.id)
        for message in released:
            self.host.warn(message)
        if not self.is_cold:
            return self._back_up()
        if self._steps_down:
            self._step_down()
        if released or self._steps_down:  # either may have started tasks
            self._check_workloads()
        try:
            self.workloads.hold()
            return self._back_up()
        except SwarmError as error:
            if self.workloads.needs_resuming and self.engine.answers():
                resume_error = self._resume()
                if resume_error is not None and resume_error is not error.__cause__:
                    raise _with_outcome(resume_error, say.text(_NO_ARCHIVE, error)) from resume_error
            raise

    def _step_down(self) -> None:
        with self.steps.step("hand over the leadership"):
            step_down_through(self.params["peer_docker_host"], self.host, self.source.node, check=False)
            wait_for(
                lambda: membership(self.engine.nodes(), self.source.node.id),
                lambda standing: standing == "follower",
                attempted=say.text("confirm that {} is a reachable follower", self.source.node.name),
                timeout=self.params["wait_timeout"],
                tolerate=TRANSIENT,
            )
        self._require_may_stop(self._settled_nodes(), self.source.node)

    def _back_up(self) -> BackupResult:
        before = self._inventory()
        with self.steps.step("write a settling entry"):
            marker = write_settling_entry(self.host, self.source, timeout=self.params[self._settle_option])
        if self.is_cold:
            wait_for_earlier_stop(self.engine, self.source.node.id)
            self._require_may_stop(self.engine.nodes(), self.source.node)
        copy = self.state.create_work_folder("copy") / "swarm"
        downtime = 0.0
        facts = None
        try:
            if self.is_cold:
                downtime = copy_cold(self.host, self.source, copy, self.workloads)
            else:
                facts = copy_hot(self.host, self.source, copy, marker)
                self.daemon.release()
            written = self._archive(copy, facts, before, marker=marker, downtime=downtime)
        finally:
            shutil.rmtree(copy.parent, ignore_errors=True)
        pruned = pruning.prune(written, self.keep, all_series=self.params["prune_all_series"])
        return BackupResult(
            archive=str(written.path),
            checksum=written.sha256,
            size=written.size,
            manifest=Manifest.from_json(written.manifest or {}),
            downtime=downtime,
            interrupted=self.workloads.interrupted if self.is_cold else [],
            removed=pruned.removed,
            other_series=pruned.other_series,
            steps=steps_taken(self.steps),
        )

    def _inventory(self) -> ObjectsByKind:
        """List the swarm's objects. An engine whose configs take hundreds of megabytes may need more than one request."""
        return wait_for(
            self.engine.inventory,
            bool,
            attempted="list the objects of the swarm",
            timeout=self.params[self._settle_option],
            tolerate=(Unsettled,),
        )

    def _archive(
        self, copy: Path, facts: StateFacts | None, before: ObjectsByKind, *, marker: int, downtime: float
    ) -> verification.ArchiveFacts:
        """Check the copied state, and write the archive while the manager comes back, which takes a second or more.

        The archive gets its name at the end of the block.
        """
        if self.is_cold and self.workloads.impact.interrupted:
            self._resume()  # applications that are down come before the archive
        try:
            if facts is None:
                with self.steps.step("check the copy"):
                    facts = check_copy(self.host, self.source, copy, marker)
            with contextlib.ExitStack() as unnamed:
                with self.steps.step("write and verify the archive"):
                    manifest = self._manifest(facts)
                    former_snapshot.take_former_snapshot(self.directory, copy, manifest)
                    archive = writing.create_archive(state_dir=copy, destination=self.directory, facts=manifest)
                    written = unnamed.enter_context(archive)
                # The copy must contain every object that the API lists.
                resume_error = self._resume()
                contents = t.cast(RaftContents, facts.contents)
                after = None if resume_error else self._inventory()
                problems = problems_of(contents, before, after)
                if problems:
                    raise BadArchive(
                        f"find the swarm in the copy of {self.state.path}",
                        say.join("; ", problems),
                        "Run again; if the error persists, back up another manager",
                        problems=problems,
                    )
        except SwarmError as error:
            resume_error = self._resume()
            if resume_error is None:
                raise
            raise _with_outcome(resume_error, say.text(_NO_ARCHIVE, error), downtime=downtime) from resume_error
        if resume_error is not None:
            outcome = f"The backup itself succeeded: the archive {written.path} is good"
            raise _with_outcome(resume_error, outcome, archive=str(written.path), downtime=downtime) from resume_error
        return written

    def _resume(self) -> SwarmError | None:
        """Bring the manager and its workloads back after a cold copy. Returns the error if that failed."""
        return self._resumption.run() if self.is_cold else None

    def _manifest(self, facts: StateFacts) -> dict[str, t.Any]:
        return {
            "created": self.created,
            "method": self.params["method"],
            "series": series_of(self.keep),
            "collection_version": COLLECTION_VERSION,
            **manifest_of(facts, unlock_key=self.source.key_bytes),
            "engine": {"version": self.engine_version},
            "autolock": self.source.cluster.autolock,
        }
