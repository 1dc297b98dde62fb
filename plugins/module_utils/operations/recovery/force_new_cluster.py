# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Force a new cluster from a copy of a state directory, and roll back on failure.

The copy lies beside the state directory. While the engine is stopped its node key is decrypted, and it is swapped in by
two renames. From before the stop until the swarm is proven, the dead man's switch would put the old state back, remove
the copy, and start the engine. How the engine comes to lead is in lone_manager.py; where the copy comes from, in
recover.py and restore.py.

The engine starts outside its swarm (host/daemon.py), because it would otherwise wait for the lost managers. It starts inside
in two cases: the copy is its own state and another manager may be alive; or it is the only manager, and so elects itself
without losing entries (docs/development/raft_store.md, Commit index).
"""

from __future__ import annotations

import dataclasses
import functools
import shutil
import time
import typing as t
from pathlib import Path

from ... import say
from ...address import host_of
from ...argspec import VOLUMES
from ...engine.model import Task, version_tuple
from ...engine.services.activity import abandoned_tasks
from ...engine.services.host_storage import HOST_STORAGE, HostStorage
from ...engine.services.placement import SchedulerNode, eligible_nodes
from ...engine.services.running_tasks import by_position, by_service, is_crash_looping
from ...engine.services.storage import Policy, bind_paths
from ...engine.survey import DECISIVE
from ...errors import DaemonFailed, Refused, SwarmError
from ...file_names import NODE_KEY
from ...host.critical import uninterrupted
from ...host.data_root import require_of_engine
from ...module import Host
from ...raft.editor.cut import append
from ...raft.seal import RaftKeys
from ...raft.snapshot import newest_snapshot_index
from ...raft.store import RaftContents
from ...raft.workloads import StoredWorkloads, api_node, api_service, api_task, stored_workloads
from ...results.forced_cluster import Peer, RecoveryFindings, ReplacedState, TakenOver
from ...results.info import CONFIGURATION
from ...state.directory import utc_stamp
from ...state.facts import StateFacts
from ...state.kept_key import read_key_file
from ...state.network_settings import NetworkSettings, Relocation, new_raft_address, relocation_of
from ...state.node_keys import fingerprint, parse_node_key, parse_unlock_keys, raft_keys, unlock_key_text
from ...state.relocation import raft_address, relocate
from ...wait import wait_for
from ...workloads.archived_servers import archived_servers
from ..hosts.engine_service import require_engine_service
from ..hosts.fence import SilenceMonitor, answers_of, probe_all
from ..hosts.forwarding import own_addresses
from ..hosts.read_storage import read_storage
from ..hosts.restart import heal_down_node
from ..hosts.standalone import remember_containers, start_containers
from ..hosts.startable import require_startable
from ..keys.own_keys import goes_to_escrow
from ..workloads.half_prepared import remove_half_prepared
from ..workloads.hold import hold
from . import grace_period, settings_file
from .changed_settings import change_settings_temporarily, put_back
from .lone_manager import LoneManager, other_managers
from .no_election import UNKNOWN_ENGINE, leave_alone
from .park import ParkingPlan
from .revocation import Revocation, remove_expelled_nodes
from .unpark import Unpark

#: The options that concern the applications.
WORKLOAD_OPTIONS: dict[str, t.Any] = {**VOLUMES, **HOST_STORAGE, "keep_parked": {"type": "bool", "default": False}}

#: The options of plan_addresses(), documented in the fragment quorate.swarm.addresses.
ADDRESS_OPTIONS: dict[str, t.Any] = {
    name: {"type": "str", "default": ""} for name in ("advertise_address", "listen_address", "data_path_address")
}
#: The first part of a remedy for plan_addresses().
MOVE_ADDRESS = say.capitalized(say.switch("move_address")) + " to give the manager an address of this host"
#: The first engine that brings a manager that joins up to date at once. Older ones send it 64 KB of their raft log with
#: each heartbeat of raft, one a second; measured on 20.10: 19 s for a log of 1.2 MB, 97 s for 4.8 MB. Until then the
#: second manager of a swarm is joining, and the swarm, of which it is a half, has no quorum.
_SENDS_LOG_AT_ONCE = (23,)
#: What lets a leader write a snapshot with the next entry, and keep nothing of the log beside it.
_SHORTEST_LOG = {"SnapshotInterval": 1, "LogEntriesForSlowFollowers": 1}
#: Seconds until a snapshot is written.
_SNAPSHOT_TIMEOUT = 30


def live_peers(peers: t.Iterable[Peer]) -> list[Peer]:
    """Return the peers that are, or may be, running managers of the swarm."""
    return [peer for peer in peers if peer.state in ("alive", "unclear")]


def require_fenced(peers: t.Iterable[Peer]) -> None:
    """Refuse to force a new cluster while another manager of the swarm may be running.

    A second cluster beside a living one takes it over, and writes are lost (docs/development/swarm_behaviour.md, Forced new
    cluster).
    """
    alive = live_peers(peers)
    if alive:
        raise Refused(
            "force a new cluster",
            say.text("another manager of this swarm may be alive: {}", answers_of(alive)),
            "If the swarm still has its quorum, leave it alone, and rejoin the broken manager. If not, stop "
            "docker.socket and docker.service on these hosts first",
            peers=[dataclasses.asdict(peer) for peer in alive],
        )


def incomplete_services(stored: StoredWorkloads, age: int = 0) -> list[str]:
    """List the services that lacked running tasks when the state was copied, `age` seconds ago.

    A task that waits for its restart has the desired state `ready`.
    """
    wanted = [task for task in map(api_task, stored.tasks.values()) if task["DesiredState"] in ("ready", "running")]
    running = {task["ServiceID"] for task in wanted if task["Status"]["State"] == "running"}
    waiting = {task["ServiceID"] for task in wanted if task["Status"]["State"] != "running"}
    histories = by_service(Task.from_api(api_task(task)) for task in stored.tasks.values())
    places = [SchedulerNode.from_api(api_node(node)) for node in stored.nodes.values()]
    for key, service in stored.services.items():
        spec = api_service(service)["Spec"]
        ended = abandoned_tasks(spec, histories[key]) if "Global" in spec["Mode"] else []
        if any(task.node_id in eligible_nodes(places, spec) for task in ended):
            waiting.add(key)
        slots = (group for group in by_position(histories[key], spec) if group[0].desired == "running")
        if any(is_crash_looping(group[0], group, age) for group in slots):
            waiting.add(key)
    incomplete = (service for key, service in stored.services.items() if key in waiting or key not in running)
    return sorted(api_service(service)["Spec"]["Name"] for service in incomplete)


def _text_of(error: Exception) -> str:
    return str(error) if isinstance(error, SwarmError) else say.quoted(error)


class ForceNewCluster:
    """Makes the engine of this host the only manager of a swarm, according to the module's options.

    Attributes:
        what: The name of the operation, for folders and messages.
        copies_own_state: Whether the copy was made from the state that it replaces. If so, a quorum after the start
            means that the swarm has recovered by itself. Otherwise it means that fencing has missed a manager.
        aside: Where the old state is kept, unless the copy has all that is in it (`keeps_old`).
        old_key: Unlock key of the old state, with which a roll-back unlocks it again; else empty.
        came_back: Whether the swarm came back by itself, so that no new cluster was forced.
        parking: What is done to the services of the copy; None if it has no tasks.
        revocation: The join tokens and nodes of the copy that the new cluster does not accept.
        relocation: The addresses that the copy gets; None if it keeps its own.
        abandoned: The raft address of the copy if that does not lead to this host; else empty.
        incomplete_services: The services of the copy with a task that should run, and does not or keeps crashing.
        servers: The services of the copy that should run after a restore.
        starts_exited_servers: Whether the known servers that had exited with status 0 are started.
    """

    what: t.ClassVar[str]
    copies_own_state: t.ClassVar[bool]
    starts_exited_servers: t.ClassVar[bool] = False

    def __init__(self, host: Host) -> None:
        self.host = host
        self.params = host.params
        self.wait_timeout = host.params["wait_timeout"]
        self.engine = host.engine
        self.daemon = host.daemon
        self.state = host.state
        self.steps = host.steps
        self.aside = host.state.path.with_name(f"{host.state.path.name}.quarantine-{utc_stamp()}")
        self.keeps_old = True
        self.old_key = ""
        self.came_back = False
        self.parking: ParkingPlan | None = None
        self.revocation = Revocation()
        self.relocation: Relocation | None = None
        self.abandoned: list[str] = []
        self.incomplete_services: list[str] = []
        self.servers: list[str] = []
        self.findings = RecoveryFindings()
        self._here: HostStorage | None = None
        self._monitor = SilenceMonitor()
        self._awaits_workers = False
        addresses = {known.address for known in host.addresses}
        self.lone = LoneManager(host.engine, host.state.path, addresses, self.wait_timeout, host.steps)

    def complete(self) -> StateFacts:
        """Finish the copy of the state directory while the engine is stopped, and return its facts."""
        raise NotImplementedError

    def record_success(self) -> None:
        """Record the success on the host once no rollback can follow, even if the controller has gone."""

    @functools.cached_property
    def copy(self) -> Path:
        """The path for the copy of the state directory, on the same file system as the original."""
        return self.state.create_work_folder(self.what) / "swarm"

    def cleanup(self) -> None:
        """Remove the copy, if it was not swapped in. It may hold a decrypted node key."""
        self._monitor.stop()
        if "copy" in vars(self):
            shutil.rmtree(self.copy.parent, ignore_errors=True)

    def use_key(self, key: bytes | None) -> None:
        """Set the unlock key of the copy."""
        if key is not None:
            self.host.hide(unlock_key_text(key))
            self.lone.key = key

    def require_replaceable(self) -> None:
        """Refuse a state directory that is not this engine's or cannot be renamed, and an engine that would not start."""
        for check in self.replacement_checks():
            check()

    def replacement_checks(self) -> list[t.Callable[[], None]]:
        """Return the checks that the state directory can be replaced, as functions, for a caller that lists all obstacles."""
        return [
            lambda: require_of_engine(self.state.path, self.engine.root_dir()),
            self.state.require_renamable,
            lambda: require_engine_service(self.host),
            lambda: require_startable(
                self.host, kinds=[CONFIGURATION], attempted=f"stop the engine for the {self.what}"
            ),
        ]

    def plan_addresses(self, facts: StateFacts, *, move: bool, attempted: str, remedy: str) -> None:
        """Decide with which addresses the manager of a state directory runs on this host, by ADDRESS_OPTIONS.

        replace_state() writes them into the copy. Call it before peers_of().

        Args:
            facts: What is in the state directory.
            move: Whether its raft address may change.
            attempted: For the errors.
            remedy: For the error that its raft address does not lead to this host, and may not change.
        """
        given = NetworkSettings(**{name: self.params.get(name) or "" for name in ADDRESS_OPTIONS})
        address = previous = raft_address(facts)
        wanted = given.manager_address if move and given.advertise_address else previous
        own = own_addresses(self.host, [wanted], declared=given.advertise_address, listen=True)
        self.abandoned = [] if host_of(previous) in own else [previous]
        if move:
            address = new_raft_address(previous, given, own.lasting(), attempted=attempted)
        elif host_of(address) not in own:
            raise Refused(
                attempted,
                f"the manager has the raft address {host_of(address)}, which does not lead to this host "
                f"({', '.join(sorted(own.on_interfaces)) or 'no address'}), so the quorum would be lost as soon as another "
                "manager joins",
                remedy + ". If that is the host's public address behind NAT, set it as its swarm_advertise_address",
                address=host_of(address),
                archived_address=host_of(address),
            )
        self.relocation = relocation_of(
            facts.docker_state, previous, address, given, own.lasting() if move else own, attempted=attempted
        )
        self.lone.addresses = {host_of(address)}

    @property
    def moves(self) -> bool:
        """Whether the manager gets another raft address. No other manager may ever see its log then."""
        return self.relocation is not None and self.relocation.moves

    def plan_workloads(self, directory: Path, facts: StateFacts, age: int = 0) -> None:
        """Decide which services of a state that is `age` seconds old will be parked, and note the consequences."""
        hosts = [HostStorage.from_facts(entry) for entry in self.params.get("host_storage") or ()]
        if facts.contents is not None and facts.contents.of_kind("tasks"):
            stored = stored_workloads(directory, self._raft_keys(directory))
            if self._here is None:  # while the engine still runs
                self._here = read_storage(self.host, bind_paths(map(api_service, stored.services.values())))
            self.incomplete_services = incomplete_services(stored, age)
            self.servers = archived_servers(stored)
            lost = [*(self.params.get("lost_nodes") or ()), *self.revocation.node_ids]
            self._awaits_workers = grace_period.is_needed(stored, lost)
            policy = Policy.from_options(self.params)
            self.parking = ParkingPlan(
                stored,
                policy,
                node_id=facts.node_id or "",
                here=self._here,
                hosts=hosts,
                hostnames=self.params.get("hostnames"),
                starts_exited_servers=self.starts_exited_servers,
                barred=self.revocation.node_ids,
            )
        self.findings.impact = self.parking.lines() if self.parking else []
        self.findings.staying = self.parking.staying() if self.parking else {}
        self.host.report(self.findings)

    def _raft_keys(self, directory: Path) -> RaftKeys:
        return raft_keys(parse_node_key(read_key_file(directory / NODE_KEY)), self.lone.key)

    def peers_of(self, facts: StateFacts) -> list[Peer]:
        """Probe the other managers that a state directory lists.

        A manager that moves may still run at its old address, and none of the others can run at its new one.
        """
        taken = self.relocation.address if self.relocation else facts.address  # a stale entry may share it
        addresses = [address for address in (*other_managers(facts), *self.abandoned) if address != taken]
        return probe_all(addresses, cluster_id=facts.cluster_id or "", monitor=self._monitor)

    def replace_state(self) -> tuple[TakenOver | None, ReplacedState]:
        """Swap the copy in, start the engine, force a new cluster and verify it. On failure, roll back and raise.

        Returns: the swarm, or None if its quorum returned by itself; and where the old state is kept.

        Raises:
            SwarmError: It failed. The old state is back and the engine started, or the text says what is not.
        """
        self.state.remove_leftovers()  # a power cut takes the switch with it, and leaves a copy that may hold an opened key
        remember_containers(self.host)
        limit = self.params["dead_man_timeout"]
        self.daemon.arm(
            seconds=limit and max(limit, round(2 * self.wait_timeout)),  # the operation waits several times
            undo=[
                *self.daemon.undo_commands(self.state.path),
                *self.state.put_back_commands(self.copy, self.aside),
            ],
        )
        had_state = self.state.exists
        with uninterrupted():
            try:
                with self.steps.step("stop"):
                    self.daemon.stop()
                with self.steps.step("swap the state directories"):
                    facts = self.complete()
                    if facts.contents and facts.autolock and not facts.sealed:
                        # The engine will seal a node key that is open on disk with the swarm's own unlock key.
                        self.use_key(facts.contents.cluster.unlock_keys[0])
                    self.lone.open_key(self.copy, facts)
                    if self.relocation is not None:
                        facts = relocate(self.copy, facts, self._raft_keys(self.copy), self.relocation)
                    if not other_managers(facts) and not self.revocation.is_empty:
                        # It leads as soon as it starts, also if that is after a power cut.
                        self.revocation.write(self.copy, self._raft_keys(self.copy))
                    self.state.replace_with(self.copy, self.aside)
                result = self._bring_up(facts)
            except OSError as error:
                failure = SwarmError("put the state in place", say.quoted(error), "Fix this, then run again")
                self._roll_back(failure)
                raise failure from error
            except Exception as error:
                self._roll_back(error)
                raise
            self.daemon.release()
            self.record_success()
        if result is not None and result.autolock:
            self._report_unknown_key()
        keep = had_state and self.keeps_old and not self.came_back
        if not keep:
            shutil.rmtree(self.aside)
        replaced = ReplacedState(quarantine=str(self.aside) if keep else None)
        self._finish_settings_file()
        try:
            with self.steps.step("start the applications"):
                self._start_applications()
        except SwarmError as error:
            self.host.report(replaced)
            if result is not None:
                self.host.report(result)
            error.attempted += f" after the {self.what}, which succeeded"
            raise
        return result, replaced

    def _finish_settings_file(self) -> None:
        """Undo the settings change that release 0.1.0 noted in a file, once no rollback needs the note. An archive has its own."""
        try:
            if self.copies_own_state:
                settings_file.put_back(self.engine, self.state.path)
            else:
                settings_file.discard(self.state.path)
        except SwarmError as error:
            self.host.warn(str(error))

    def _start_applications(self) -> None:
        try:
            heal_down_node(self.host)
        finally:
            start_containers(self.host)
        if self.parking is None:
            return
        policy = Policy.from_options(self.params)
        if self.came_back:
            exposed = [service["Spec"]["Name"] for service, parking in self.parking.parked]
            if exposed:
                self.host.warn(
                    "The quorum returned while this engine was restarting, so Swarm may have moved or dropped its tasks. "
                    f"Check them with: {say.command('docker service ps {}', say.words(exposed))}"
                )
        elif not self.params["keep_parked"]:
            outcome = Unpark(self.host, policy).run()
            for slot in (*outcome.started_empty, *outcome.waiting):
                self.host.warn(slot.message)
        elif self.copies_own_state:
            Unpark(self.host, dataclasses.replace(policy, allow_empty=False)).start_ready_tasks()

    def _park(self, *, is_loaded: bool = False, revokes: bool = False) -> None:
        """Write the parking, the workers' grace period and, with `revokes`, the revocation into the raft log.

        No other manager may ever see that log.
        """
        entries = self.parking.entries() if self.parking else []
        if not entries and not self._awaits_workers and not revokes:
            return
        with self.steps.step("park services"):
            if is_loaded:
                self.daemon.stop()
            keys = self._raft_keys(self.state.path)
            if revokes:
                self.revocation.write(self.state.path, keys)
            if self._awaits_workers:
                entries += grace_period.entries(stored_workloads(self.state.path, keys))
            if entries:
                append(self.state.path, [keys.seal(entry) for entry in entries])
        if is_loaded:
            self._start_inside()

    def _bring_up(self, facts: StateFacts) -> TakenOver | None:
        has_peers = bool(other_managers(facts))
        stopped_at = time.time()
        if not has_peers:  # it leads as soon as it starts
            self._park()
        is_outside = has_peers and self._start_outside()
        if not is_outside:
            self._start_inside()
        with self.steps.step("look for other managers once more"):
            peers = self.peers_of(facts)
            self._monitor.stop()
            may_come_back = self.copies_own_state and has_peers and not self.moves
            if live_peers(peers) and is_outside and may_come_back:
                self.daemon.stop()
                self._start_inside()
                is_outside = False
            if may_come_back and not is_outside and self.lone.members(timeout=DECISIVE if live_peers(peers) else 0):
                # Nothing of it may fail any more: a manager that has served in a quorum must never be put back to what it
                # was before.
                self.came_back = True
                if facts.autolock:
                    for problem in self.lone.key_problems():
                        self.host.warn(problem)
                return None
            require_fenced(peers)
        if has_peers:
            if not is_outside:
                self.lone.leads_alone(facts)  # refuses a living quorum, which must not meet an edited log
            self._park(is_loaded=not is_outside, revokes=not self.revocation.is_empty)
            if is_outside:
                self._spare_the_election(facts)
        result = self.lone.take_over(facts)
        self.revocation.verify(self.engine, t.cast(RaftContents, facts.contents).cluster.join_tokens.values())
        if self.parking is not None:
            remove_half_prepared(self.engine, stopped_at=stopped_at)
            hold(self.engine, self.parking.global_impact)  # notes the tasks that their restart policy leaves dead
        if removed := remove_expelled_nodes(self.engine):
            nodes = [node for node in result.inventory.nodes if node.id not in removed]
            result = dataclasses.replace(result, inventory=dataclasses.replace(result.inventory, nodes=nodes))
        put_back(self.engine)  # the heartbeat, and settings that an interrupted run left changed
        if version_tuple(self.engine.version()["Version"]) < _SENDS_LOG_AT_ONCE:
            with self.steps.step("shorten the raft log"):
                self._shorten_log()
        return result

    def _spare_the_election(self, facts: StateFacts) -> None:
        """Remove the other managers from the raft store, where the engine would do it and then wait for an election."""
        if version_tuple(self.engine.version()["Version"]) < UNKNOWN_ENGINE:
            with self.steps.step("remove the other managers"):
                address = self.relocation.address if self.relocation else raft_address(facts)
                leave_alone(self.state.path, self.copy.with_name("alone"), self._raft_keys(self.state.path), address)

    def _report_unknown_key(self) -> None:
        """Warn if the manager will need an unlock key that this run was not given."""
        key = self.lone.key
        if key is None or goes_to_escrow(self.host, key):
            return
        if key not in parse_unlock_keys(self.params["unlock_keys"]):
            self.host.hide(unlock_key_text(key))
            self.host.warn(
                f"The swarm now has the unlock key {fingerprint(key)}, which is not among the keys that were given. "
                "Unless this run rotates it, store it before a manager restarts: docker swarm unlock-key"
            )

    def _start_outside(self) -> bool:
        """Start the engine with its state directory hidden. Returns whether the engine is in no swarm."""
        with self.steps.step("start outside the swarm"):
            self.engine.close()
            if not self.daemon.cover(self.state.path):
                return False
            self.daemon.start()
            is_outside = self.lone.wait_until_up()
        with self.steps.step("uncover the state"):
            self.daemon.uncover()
            require_of_engine(self.state.path, self.engine.root_dir())
        return is_outside

    def _start_inside(self) -> None:
        """Start the engine with its state directory visible, if it does not run, and wait until it has loaded the state."""
        with self.steps.step("start"):
            self.engine.close()
            self.daemon.start()
            self.lone.wait_until_loaded(remedy=self.daemon.see_journal)
            require_of_engine(self.state.path, self.engine.root_dir())

    def _shorten_log(self) -> None:
        """Make the leader write a snapshot, which a joining manager receives instead of the log.

        The leader writes a snapshot once the log has grown by the snapshot interval, which it reads before applying an
        entry. So the entry that restores the interval triggers the snapshot. An error here does not fail the recovery.
        """
        try:
            with change_settings_temporarily(self.engine, "Raft", _SHORTEST_LOG) as asked_at:
                pass
            wait_for(
                lambda: newest_snapshot_index(self.state.path),
                lambda index: index > asked_at,
                attempted="create a snapshot of the raft log",
                timeout=_SNAPSHOT_TIMEOUT,
                sleep=0.1,
            )
        except SwarmError as error:
            self.host.warn(
                f"The raft log could not be shortened: {error} A manager that joins now is sent 64 KB of it a second, and the "
                "swarm has no quorum until the first one has all of it. If docker info shows a snapshot interval of 1, run "
                "this again, which restores the original interval"
            )

    def _roll_back(self, error: Exception) -> None:
        """Restore the old state, start the engine, and add the outcome to the error."""
        try:
            with self.steps.step("roll back"):
                self.daemon.stop()
                self.daemon.uncover()
                self.state.put_back(self.copy, self.aside)
                self.cleanup()  # an engine does not start on a full disk
                self.host.start_engine(timeout=self.wait_timeout, unlock_key=self.old_key)
        except (SwarmError, OSError) as second:
            # The dead man's switch stays armed: it tries the same once more when this process has ended.
            raise DaemonFailed(
                f"roll back after a failed {self.what}",
                say.text("{} The {} had failed because of: {}", _text_of(second), self.what, _text_of(error)),
                say.text(
                    "The host now retries the rollback automatically, unless {} is 0. ", say.option("dead_man_timeout")
                )
                + f"The old state is in {self.aside} unless it is in {self.state.path} again; stop the engine, rename it "
                "back and start the engine",
                quarantine=str(self.aside),
            ) from error
        self.daemon.release()
        try:
            start_containers(self.host)
        except SwarmError as second:
            self.host.warn(str(second))
        if isinstance(error, SwarmError):
            error.details["rolled_back"] = True
            remedy = error.remedy.rstrip(".") + ". " if error.remedy else ""
            error.remedy = remedy + "The change was rolled back, and the engine runs on the old state"
