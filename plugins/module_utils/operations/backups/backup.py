# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Back up one manager, and have its engine running again whatever happens in between."""

from __future__ import annotations

import contextlib
import os
import shlex
import shutil
import stat
import time
import typing as t
from pathlib import Path

from ...archive import former_snapshot, pruning, verification, writing
from ...archive.manifest import archive_name
from ...archive.retention import rules_of
from ...engine.model import Cluster, Node
from ...engine.quorum import quorum_health, stop_reasons
from ...engine.survey import survey, wait_until_settled
from ...errors import (
    BadArchive,
    DaemonFailed,
    Locked,
    NotAManager,
    QuorumLost,
    Refused,
    SwarmError,
    Unreachable,
    Unsettled,
    WrongKey,
)
from ...file_names import NODE_CERTIFICATE, NODE_KEY
from ...host.critical import uninterrupted
from ...module import Host
from ...moment import moment_text
from ...raft import wal
from ...raft.seal import require_library
from ...raft.store import RaftContents
from ...state import certificates, node_keys
from ...state.facts import StateFacts, check_state, manifest_of
from ...state.inventory import Told, problems_of
from ...version import COLLECTION_VERSION
from ...wait import wait_for
from ..hosts.restart import heal_down_node
from ..hosts.startable import require_startable
from ..nodes.rules import membership
from ..workloads.hold import release_leftovers
from .own_workloads import OwnWorkloads
from .step_down import step_down_through

#: A copy of a running manager can catch the raft store between two files; it is made again so many times.
_HOT_ATTEMPTS = 3
#: What a manager may answer after a start, or while another one begins to lead.
_PASSING = (Unsettled, QuorumLost, Unreachable, NotAManager, Locked)

# -- guards ----------------------------------------------------------------------------------------------------------


def require_private_directory(directory: Path) -> None:
    """Refuse a directory for archives that others can enter. One that is missing is made later, and private."""
    attempted = f"write an archive to {directory}"
    try:
        facts = directory.stat()
    except FileNotFoundError:
        return
    except OSError as error:
        raise Refused(attempted, str(error.strerror), "Give a directory") from None
    if not stat.S_ISDIR(facts.st_mode):
        raise Refused(attempted, "it is not a directory", "Give a directory")
    if facts.st_uid != os.geteuid():
        raise Refused(
            attempted,
            f"it belongs to user {facts.st_uid}, who could remove or replace what is in it",
            f"chown {os.geteuid()} {directory}, or give another directory",
        )
    if facts.st_mode & 0o077:
        raise Refused(
            attempted,
            f"its mode is {stat.S_IMODE(facts.st_mode):04o}, and an archive holds the keys of the swarm",
            f"chmod 0700 {directory}, or give another directory",
        )


def leader_decision(node: Node, *, managers: int, leader: str) -> None:
    """Refuse to stop the leader of other managers, unless the option C(leader) wants it.

    It blocks them for 10 to 20 s, while handing the leadership over costs them nothing (docs/how_swarm_behaves.md, Change of
    leader). The only manager of a swarm always leads it, and blocks nobody else.
    """
    if managers > 1 and node.manager is not None and node.manager.leader and leader == "refuse":
        raise Refused(
            "back up this manager",
            "it is the leader, and stopping the leader blocks the other managers for 10 to 20 s",
            "Back up another manager, let this one step down first (swarm_node with step_down), or set leader to stop",
        )


def outage_decision(nodes: t.Sequence[Node], node: Node, *, allow_control_plane_outage: bool) -> None:
    """Refuse to stop this manager when the quorum would not hold.

    With one or two managers, all of them reachable, the operator may accept that nobody can manage the swarm meanwhile;
    its tasks on other nodes go on.
    """
    reasons = list(stop_reasons(nodes, [node.id]))
    health = quorum_health(nodes)
    small = health.managers <= 2 and health.reachable == health.managers
    if not reasons or (small and allow_control_plane_outage):
        return
    raise Refused(
        f"stop the manager {node.name} for a backup",
        "; ".join(reason.message for reason in reasons),
        "Make a hot backup, which stops nothing. Or set allow_control_plane_outage to accept that every container on this "
        "host stops, and that the swarm cannot be managed meanwhile"
        if small
        else " ".join(f"{reason.remedy}." for reason in reasons),
        reasons=[reason.as_dict() for reason in reasons],
    )


def require_own_state(directory: Path, cluster: Cluster, node: Node) -> None:
    """Refuse a state directory that is not this manager's. This needs the library that will check its copy."""
    attempted = f"back up {directory}"
    remedy = "Give the state directory of this engine as state_directory"
    try:
        certificate = certificates.describe((directory / NODE_CERTIFICATE).read_bytes())
    except OSError as error:
        raise Refused(attempted, f"there is no swarm state in it that can be read ({error})", remedy) from error
    if (certificate.node_id, certificate.cluster_id) != (node.id, cluster.id):
        cause = f"it is of node {certificate.node_id} of swarm {certificate.cluster_id}, not of this engine"
        raise Refused(attempted, cause, remedy)


def _with_outcome(trouble: SwarmError, outcome: str, **details: t.Any) -> SwarmError:
    """What went wrong after the restart, followed by what became of the backup."""
    return SwarmError(trouble.attempted, trouble.cause, ". ".join(filter(None, (trouble.remedy, outcome))), **details)


# -- the sequence ----------------------------------------------------------------------------------------------------


class Backup:
    """One backup of the manager on this host. The options are documented in swarm_backup."""

    node: Node
    cluster: Cluster
    #: Empty without autolock. It is in memory only.
    unlock_key: str
    created: str
    #: Only for a cold backup.
    workloads: OwnWorkloads

    def __init__(self, host: Host) -> None:
        self.host, self.params = host, host.params
        self.engine, self.daemon, self.state, self.steps = host.engine, host.daemon, host.state, host.steps
        self.directory, self.is_cold = Path(host.params["directory"]), host.params["method"] == "cold"
        self.keep = rules_of(host.params["keep"])
        self._settle_option = "wait_timeout" if host.params["settle_timeout"] is None else "settle_timeout"
        self._steps_down = False
        self._has_resumed = False
        self._trouble: SwarmError | None = None

    def prepare(self) -> Path:
        """Pass every guard, or raise the reason. Changes nothing. Returns the path that the archive will have."""
        found = survey(self.engine)
        found.require_manager()
        nodes = self._settled_nodes()
        node = next((each for each in nodes if found.local and each.id == found.local.node_id and each.manager), None)
        if node is None or found.local is None:
            cause = "the node list does not show it as a manager"
            raise NotAManager("back up this manager", cause, "Run it on another manager")
        self.node, self.engine_version = node, found.local.engine_version
        if self.is_cold:
            outage_decision(nodes, node, allow_control_plane_outage=self.params["allow_control_plane_outage"])
            leader_decision(node, managers=quorum_health(nodes).managers, leader=self.params["leader"])
        self.cluster = self.engine.cluster()
        self._fetch_key()
        require_own_state(self.state.path, self.cluster, node)
        self._prove_key()
        require_private_directory(self.directory)
        self.state.require_room(archives=self.directory)
        if self.is_cold:
            require_startable(self.host, attempted=f"stop the manager {node.name} for a backup")
            self._check_workloads()
            leads_others = membership(nodes, node.id) == "leader" and quorum_health(nodes).managers > 1
            self._steps_down = leads_others and self.params["leader"] == "step_down"
        if self._steps_down:
            step_down_through(self.params["peer_docker_host"], self.host, node, check=True)
        self.created = moment_text()
        return self.directory / archive_name(cluster=self.cluster.id, node=node.id, created=self.created)

    def _settled_nodes(self) -> tuple[Node, ...]:
        try:
            return wait_until_settled(self.engine, timeout=self.params[self._settle_option])
        except Unsettled as error:
            remedy = error.remedy.replace("wait_timeout", self._settle_option)
            raise Unsettled(error.attempted, error.cause, remedy, **error.details) from error

    def _check_workloads(self) -> None:
        """Read what runs on this manager, and refuse a stop that would separate a task from its data."""
        self.workloads = OwnWorkloads(self.host, self.node)
        self.workloads.impact.require_data_stays(f"stop the manager {self.node.name} for a backup")

    def _fetch_key(self) -> None:
        """Fetch the unlock key when autolock is on. One that nobody keeps is refused, as far as it is known which are kept."""
        self.unlock_key, escrowed = "", self.params["escrowed_fingerprints"]
        if self.cluster.autolock:
            self.unlock_key = self.engine.unlock_key()
            self.host.hide(self.unlock_key)
            fingerprint = node_keys.fingerprint(node_keys.parse_unlock_key(self.unlock_key))
            if escrowed is not None and fingerprint not in escrowed:
                raise Refused(
                    "back up this manager",
                    f"the escrow does not hold the current unlock key {fingerprint}, without which neither this manager nor "
                    "the archive can be opened",
                    "Put it there: run quorate.swarm.rotate_unlock_key, with rotate_unlock_key_policy set to never to keep "
                    "the key",
                    unlock_key_fingerprint=fingerprint,
                )

    def _prove_key(self) -> None:
        """Prove on this disk that the unlock key will open this manager again.

        What opens the raft store of the copy afterwards, the libraries included, is tried here, before the stop.
        """
        try:
            node_keys.raft_keys(node_keys.parse_node_key((self.state.path / NODE_KEY).read_bytes()), self._key)
            require_library()
        except WrongKey:
            raise Refused(
                "stop this manager",
                "the swarm's unlock key does not open this manager's own key file, so it could not be unlocked again; "
                "the last rotation has not arrived here yet",
                "Wait a minute and run again, or back up another manager",
            ) from None

    def run(self) -> dict[str, t.Any]:
        """Make the backup that was prepared.

        Returns: C(archive), C(checksum), C(size), C(manifest), C(downtime), C(interrupted) and C(removed).

        Raises:
            SwarmError: What went wrong. The engine was started again before.
        """
        self.state.remove_leftovers()
        released = release_leftovers(self.engine, timeout=self.params["wait_timeout"], here=self.node.id)
        for message in released:
            self.host.warn(message)
        if not self.is_cold:
            return {**self._back_up(), "interrupted": []}
        if self._steps_down:
            self._step_down()
        if released or self._steps_down:  # either may have started tasks
            self._check_workloads()
        try:
            self.workloads.hold()
            return {**self._back_up(), "interrupted": self.workloads.interrupted}
        except SwarmError as error:
            if not self.workloads.is_empty and self.engine.answers():
                trouble = self._resume()
                if trouble not in (None, error.__cause__):
                    self.host.warn(str(trouble))
            raise

    def _step_down(self) -> None:
        with self.steps.step("hand over the leadership"):
            step_down_through(self.params["peer_docker_host"], self.host, self.node, check=False)
            wait_for(
                lambda: membership(self.engine.nodes(), self.node.id),
                lambda standing: standing == "follower",
                attempted=f"see {self.node.name} as a reachable follower",
                timeout=self.params["wait_timeout"],
                tolerate=_PASSING,
            )
        allowed = self.params["allow_control_plane_outage"]
        outage_decision(self._settled_nodes(), self.node, allow_control_plane_outage=allowed)

    def _back_up(self) -> dict[str, t.Any]:
        before = self._inventory()
        with self.steps.step("write a settling entry"):
            marker = self._settle()
        copy, downtime, facts = self.state.new_work_folder("copy") / "swarm", 0.0, None
        try:
            if self.is_cold:
                downtime = self._copy_cold(copy)
            else:
                facts = self._copy_hot(copy, marker)
                self.daemon.release()
            written = self._archive(copy, facts, before, marker=marker, downtime=downtime)
        finally:
            shutil.rmtree(copy.parent, ignore_errors=True)
        return {
            "archive": str(written.path),
            "checksum": written.sha256,
            "size": written.size,
            "manifest": written.manifest,
            "downtime": downtime,
            "removed": [str(path) for path in pruning.prune(written, self.keep)],
        }

    def _inventory(self) -> Told:
        """What the swarm consists of. An engine whose configs take hundreds of megabytes may need more than one request."""
        return wait_for(
            self.engine.inventory,
            bool,
            attempted="list the objects of the swarm",
            timeout=self.params[self._settle_option],
            tolerate=(Unsettled,),
        )

    def _settle(self) -> int:
        """Write the settling entry, and see it arrive on this manager's own disk: a follower may lag behind.

        Returns: the raft index up to which the copy must be committed. The settling entry comes right after it.
        """
        marker = self.engine.touch_node(self.node.id)
        wal.wait_for_entry(
            self.state.path,
            marker + 1,
            attempted=f"see raft entry {marker + 1} arrive on the manager {self.node.name}",
            timeout=self.params[self._settle_option],
            remedy="This manager does not follow the leader: back up another one",
        )
        return marker

    def _copy_hot(self, copy: Path, marker: int) -> StateFacts:
        with self.steps.step("copy while running"):
            left = _HOT_ATTEMPTS
            while True:
                left -= 1
                try:
                    self.state.copy_to(copy)
                    return self._check(copy, marker)
                except (BadArchive, FileNotFoundError, WrongKey):
                    if not left:
                        raise
                shutil.rmtree(copy, ignore_errors=True)
                time.sleep(1)
                self._fetch_key()  # it may have been rotated meanwhile

    def _copy_cold(self, copy: Path) -> float:
        """Stop, copy, start, unlock. Returns the seconds of downtime.

        Where the engine does not run again, the dead man's switch stays armed: it is the last hope.
        """
        attempted = f"copy {self.state.path}"
        with uninterrupted():
            with self.steps.step("copy the snapshots"):
                try:
                    copy.mkdir(mode=0o700)
                    self.state.copy_ahead(copy)
                except OSError as error:
                    remedy = "Nothing was stopped. Fix this, then run again"
                    raise SwarmError(attempted, str(error), remedy) from error
            remove_copy = f"rm -rf {shlex.quote(str(copy.parent))}"  # it may have filled the disk
            self.daemon.arm(seconds=self.params["dead_man_timeout"], undo=[remove_copy])
            began = time.monotonic()
            self.workloads.note_stop()
            try:
                with self.steps.step("stop"):
                    self.daemon.stop(looked_at_later=True)
                with self.steps.step("copy"):
                    self.state.copy_to(copy)
                    active = ", ".join(self.daemon.active_units())
                    if active:
                        cause = f"{active} was started before the copy was complete"
                        raise DaemonFailed(attempted, cause, "See journalctl for who started it, and run again")
            except BaseException as error:
                # An engine does not start on a full disk, and it may be the copy that has filled it.
                shutil.rmtree(copy.parent, ignore_errors=True)
                if isinstance(error, OSError):
                    raise SwarmError(attempted, str(error), "Fix this, then run again") from error
                raise
            finally:
                with self.steps.step("start"):
                    self.host.start_engine(timeout=self.params["wait_timeout"])
                downtime = round(time.monotonic() - began, 3)
                if self.unlock_key:
                    # One that does not take its key is told by whatever is waited for next.
                    with self.steps.step("unlock"), contextlib.suppress(SwarmError):
                        self.host.unlock(self.unlock_key)
                self.daemon.release()
        return downtime

    def _archive(
        self, copy: Path, facts: StateFacts | None, before: Told, *, marker: int, downtime: float
    ) -> verification.ArchiveFacts:
        """Check the copy, and write the archive while the manager comes back: that takes a second or more after a start.

        The archive gets its name at the end of the block.
        """
        if self.is_cold and self.workloads.impact.interrupted:
            self._resume()  # applications that are down come before the archive
        try:
            if facts is None:
                with self.steps.step("check the copy"):
                    facts = self._check(copy, marker)
            with contextlib.ExitStack() as unnamed:
                with self.steps.step("write and verify the archive"):
                    manifest = self._manifest(facts)
                    former_snapshot.take_former_snapshot(self.directory, copy, manifest)
                    archive = writing.new_archive(state_dir=copy, destination=self.directory, facts=manifest)
                    written = unnamed.enter_context(archive)
                # The copy has to hold what the swarm says it consists of, object by object.
                trouble = self._resume()
                contents, after = t.cast(RaftContents, facts.contents), None if trouble else self._inventory()
                problems = problems_of(contents, before, after)
                if problems:
                    raise BadArchive(
                        f"find the swarm in the copy of {self.state.path}",
                        "; ".join(problems),
                        "Run again; if it stays, back up another manager",
                        problems=problems,
                    )
        except SwarmError as error:
            trouble = self._resume()
            if trouble is None:
                raise
            raise _with_outcome(trouble, f"There is no archive either: {error}", downtime=downtime) from trouble
        if trouble is not None:
            outcome = f"The backup itself succeeded: the archive {written.path} is good"
            raise _with_outcome(trouble, outcome, archive=str(written.path), downtime=downtime) from trouble
        return written

    def _resume(self) -> SwarmError | None:
        """Wait for this manager after a stop and resume its applications, once. Returns why they are not back."""
        if self.is_cold and not self._has_resumed:
            self._has_resumed = True
            try:
                with self.steps.step("wait until reachable"):
                    self._resume_workloads()
            except SwarmError as error:
                self._trouble = error
        return self._trouble

    def _resume_workloads(self) -> None:
        try:
            self._wait_back()
        except SwarmError:
            self.workloads.resume_containers()
            raise
        self.workloads.resume()

    def _wait_back(self) -> None:
        def waiting() -> list[str]:
            if not self.unlock_key and self.engine.local_state().state == "locked":
                raise Locked("unlock this manager", "autolock was switched on meanwhile", "Unlock it by hand")
            with contextlib.suppress(Unsettled):
                self.host.unlock(self.unlock_key)
            nodes = self.engine.nodes()
            unknown = [node.name for node in nodes if node.state == "unknown"]
            state = next((node.state for node in nodes if node.id == self.node.id), "not listed")
            if state != "ready" or membership(nodes, self.node.id) not in ("leader", "follower"):
                unknown.append(f"this manager ({state})")
            return unknown

        heal_down_node(self.host, timeout=self.params["wait_timeout"])
        wait_for(
            waiting,
            lambda names: not names,
            attempted=f"see the manager {self.node.name} ready and reachable after its start",
            timeout=self.params["wait_timeout"],
            sleep=0.2,
            tolerate=_PASSING,
            remedy="The engine runs; run quorate.swarm.swarm_info here to see what it waits for",
        )

    def _check(self, copy: Path, marker: int) -> StateFacts:
        """Prove that the copy is this manager's state and holds the settling entry, and open every record of it."""
        facts = check_state(copy, unlock_key=self._key, decode=True)
        attempted = f"check the copy of {self.state.path}"
        if facts.node_id != self.node.id or facts.cluster_id != self.cluster.id:
            raise BadArchive(
                attempted,
                f"it belongs to node {facts.node_id} of swarm {facts.cluster_id}, not to {self.node.id} of "
                f"{self.cluster.id}",
                "Give the state directory of this engine as state_directory",
            )
        committed = facts.raft.commit_index if facts.raft else 0
        if committed < marker:
            raise BadArchive(
                attempted,
                f"its raft store is committed up to entry {committed}, and the swarm was at {marker} before the copy",
                "Run again; if it stays, this manager does not follow the leader: back up another one",
            )
        return facts

    @property
    def _key(self) -> bytes | None:
        return node_keys.parse_unlock_key(self.unlock_key) if self.unlock_key else None

    def _manifest(self, facts: StateFacts) -> dict[str, t.Any]:
        return {
            "created": self.created,
            "method": self.params["method"],
            "collection_version": COLLECTION_VERSION,
            **manifest_of(facts, unlock_key=self._key),
            "engine": {"version": self.engine_version},
            "autolock": self.cluster.autolock,
        }
