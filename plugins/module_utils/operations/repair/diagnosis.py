# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out what keeps this node out of its swarm, and how it can be repaired. Nothing is changed."""

from __future__ import annotations

import base64
import contextlib
import functools
import time
import typing as t
from pathlib import Path

from ... import say
from ...address import host_of
from ...engine.client import PATIENT
from ...errors import BadArchive, MissingLibrary, Refused, SwarmError, Unreachable, Unsettled, WrongKey
from ...file_names import DOCKER_STATE, ENGINE_DATABASES, NETWORK_DATABASE, NO_WAL, TASK_DATABASE, WAL
from ...host.journal import may_be_caused_by_swarm_state
from ...message import reason_of
from ...module import Host
from ...raft import store as raft_store
from ...raft import wal
from ...results.backup_info import RaftMemberInfo
from ...results.info import ADDRESS, CONFIGURATION
from ...results.repair import Damage, IdentityRequest, LogEnd, Loss, Method, Obstacle, RepairResult
from ...state import node_keys
from ...state.network_settings import NetworkSettings
from ...state.suspension import current_state, suspended_quarantines
from ...state.task_database import task_database_damage
from ..hosts.startable import start_problems
from ..keys.own_keys import with_recovered_key
from . import crashes, files, root_ca
from .loss import loss_of
from .stored import ATTEMPTED, StoredState

#: States of an engine that has loaded its swarm, and keeps it in memory.
_LOADED = ("manager", "worker", "quorum_lost", "unsettled", "pending")
#: Seconds between two readings of a running manager's store. A write in progress looks like damage.
_CONFIRM = 1.0
_REBUILD = "rebuild the raft store from what is intact"
#: At most so many damaged places of a log are listed.
_LISTED = 5


def read_stored_state(host: Host, *, is_manager: bool) -> StoredState:
    """Read this host's state directory. A working manager provides its unlock key through the API."""
    texts = list(host.params["unlock_keys"])
    with contextlib.suppress(SwarmError):
        own = host.engine.unlock_key() if is_manager else ""
        if own:
            host.hide(own)
            texts.append(own)
    return StoredState(current_state(host.state.path), with_recovered_key(host, node_keys.parse_unlock_keys(texts)))


def engine_state(host: Host) -> tuple[str, str]:
    """Return the state of the engine, and its own error message. The socket of one that keeps crashing may hang."""
    try:
        local = host.engine.local_state(timeout=PATIENT)
    except Unreachable:
        return "daemon_down", ""
    except Unsettled:
        return "unsettled" if host.daemon.active_for() else "daemon_down", ""
    return local.state, local.error


class Diagnosis:
    """What is damaged on this node, and how it can be repaired.

    Attributes:
        state: That of the engine.
        stored: The state directory.
        damage: What is wrong.
        refusal: Why it cannot be repaired from this disk; None if it can.
        replacements: The small files to write. Empty for a worker that still needs its identity.
        discards_tasks: Whether the task database is set aside.
        deletes_tasks: Whether it is oversized, so that keeping it would free no space.
    """

    def __init__(self, host: Host) -> None:
        self._host = host
        self.state, self._engine_error = engine_state(host)
        self.stored = read_stored_state(host, is_manager=self.state == "manager")
        self.damage: list[Damage] = []
        self.refusal: SwarmError | None = None
        self.replacements: files.Replacements = {}
        self.discards_tasks = False
        self.deletes_tasks = False
        self._position: raft_store.RaftPosition | None = None
        self._rollback: crashes.Rollback | None = None
        if not self.stored.role:
            return
        self.damage = [*files.file_damage(self.stored), *self._task_database_damage(), *self._key_damage()]
        self.damage += self._network_database_damage()
        self._engine_databases = dict(self._engine_database_damage())
        self.damage += self._engine_databases.values()
        if self.stored.role == "manager":
            self.damage += self._store_damage() or self._rollback_damage()
        if self._has_swarm():
            self.damage += root_ca.expiry_damage(self.stored)
        self.discards_tasks = any(damage.kind == "task_database" for damage in self.damage)
        if not self.damage:
            self._add_engine_damage()
        try:
            self._prepare()
        except MissingLibrary:
            raise
        except SwarmError as error:
            self.refusal = error

    @property
    def is_loaded(self) -> bool:
        return self.state in _LOADED

    @property
    def has_damaged_store(self) -> bool:
        return any(damage.is_in_store for damage in self.damage)

    @property
    def has_expired_root_ca(self) -> bool:
        return any(damage.kind == "root_ca" for damage in self.damage)

    @property
    def has_intact_state(self) -> bool:
        """Whether only the engine or its caches are damaged, so that no start can harm the swarm."""
        return all(damage.kind in ("engine", "task_database", "network_database") for damage in self.damage)

    @property
    def needs_trial(self) -> bool:
        """Whether the repair is first made on a copy. The task database of a running engine is no part of a copy."""
        only_tasks = self.method == "in_place" and all(damage.kind == "task_database" for damage in self.damage)
        return self.stored.role == "manager" and self.method != "none" and not only_tasks

    @property
    def is_decoded(self) -> bool:
        """Whether the raft store was read with its key. That of a sound, running manager is only checksummed."""
        return self.stored.role == "manager" and self.stored.was_decrypted

    @property
    def needs_identity(self) -> bool:
        return self.stored.role == "worker" and any(
            damage.kind in ("certificate", "state_file") for damage in self.damage
        )

    @property
    def managers(self) -> dict[str, str]:
        return self.stored.managers if self._has_swarm() else dict(self.stored.known_managers.value or ())

    @property
    def method(self) -> Method:
        is_manager = self.stored.role == "manager"
        is_alone = len(self.managers) <= 1
        if self.has_expired_root_ca:  # no node can connect to it, so even a running engine cannot pass its memory on
            return "alone" if is_alone or self._host.params["force_new_cluster"] else "replicate"
        if is_manager and self._host.params["force_new_cluster"] and self.state != "manager":
            return "alone"
        if not self.damage:
            return "none"
        if is_manager and self.has_damaged_store:
            return "alone" if is_alone and not self.is_loaded and not self._rollback else "replicate"
        is_expired = files.is_expired(self.stored) or files.trusts_expired_root(self.stored)
        if self.state == "manager" or (self.is_loaded and not is_expired):
            return "in_place"
        return "alone" if is_manager and is_alone else "restart"

    @property
    def start_hazard(self) -> str:
        stored = self.stored
        if not stored.role or not (stored.directory / DOCKER_STATE).exists():
            return ""
        if not stored.certificate.exists:
            return f"starting the engine would delete everything in {stored.directory}"
        if not any(damage.kind == "raft_log" for damage in self.damage):
            return ""
        if not any(name.endswith(".wal") for name in wal.names(stored.directory / WAL)):
            return NO_WAL
        return "starting the engine may silently drop the raft log behind the damage"

    def _task_database_damage(self) -> t.Iterator[Damage]:
        path = self.stored.directory / TASK_DATABASE
        limit = self._host.params["task_database_limit"]
        repair = "discard the task database, because the managers send the tasks again"
        size = path.stat().st_size >> 20 if path.exists() else 0
        if limit and size >= limit:
            self.deletes_tasks = True
            yield Damage("task_database", f"{path} has grown to {size} MiB", repair)
        elif cause := task_database_damage(path):
            yield Damage("task_database", say.text("{} is corrupt: {}", path, cause), repair)

    def _network_database_damage(self) -> t.Iterator[Damage]:
        """Yield the damage of a corrupt network database. It has the format of the task database, and causes the same panic message."""
        path = self._host.state.path.parent / NETWORK_DATABASE
        if not self.is_loaded and (cause := task_database_damage(path)):
            repair = (
                "set the network database aside; local networks that you created on this host must be created again"
            )
            yield Damage("network_database", say.text("{} is corrupt: {}", path, cause), repair)

    def _engine_database_damage(self) -> t.Iterator[tuple[Path, Damage]]:
        """Yield each of the engine's other databases that is corrupt, with its damage. Only a stopped engine is checked."""
        if self.state != "daemon_down":
            return
        for pattern in ENGINE_DATABASES:
            for path in sorted(self._host.state.path.parent.glob(pattern)):
                if cause := task_database_damage(path):
                    yield path, Damage("engine_database", say.text("{} is corrupt: {}", path, cause), "")

    def _key_damage(self) -> t.Iterator[Damage]:
        key = self.stored.key
        with contextlib.suppress(SwarmError):  # without its unlock key, a sealed key cannot be judged
            if self.stored.public_key is None:
                yield Damage("key", say.text("{} {}", key.path, key.problem or "is damaged"), "")

    def _store_damage(self) -> list[Damage]:
        found = self._checksum_damage()
        if not self.stored.can_decrypt or (self.is_loaded and not found and not self.damage):
            return found
        saved = self.stored.saved
        if self.is_loaded and not found:  # it may be in the middle of a write
            return []
        damage = [Damage("snapshot", str(gap), _REBUILD) for gap in saved.damaged_snapshots]
        damage += [Damage("raft_log", str(gap), _REBUILD) for gap in saved.gaps[:_LISTED]]
        return damage or found

    def _checksum_damage(self) -> list[Damage]:
        """Return the damage in the raft store that checksums reveal without a key."""
        seen: list[t.Mapping[str, t.Any]] = []
        while True:
            try:
                self._position = raft_store.position(self.stored.directory)
                return []
            except BadArchive as error:
                if not self.is_loaded or error.details in seen:
                    path = error.details["path"]
                    offset = error.details["offset"]
                    message = f"{path}{'' if offset is None else f' at offset {offset}'}: " + error.cause
                    return [Damage("snapshot" if path.endswith(".snap") else "raft_log", message, _REBUILD)]
                seen.append(error.details)
            if len(seen) > _LISTED:
                return []
            time.sleep(_CONFIRM)

    def _rollback_damage(self) -> list[Damage]:
        if self.state != "manager" and self._position is not None:
            self._rollback = crashes.logged_rollback(self._host, self._position.last_index)
        if self._rollback is None:
            return []
        message = (
            "its raft log lacks entries that it has acknowledged, as after a rollback to a snapshot of the machine "
        ) + say.text('(the engine panics with "{}")', say.quoted(self._rollback.message))
        return [Damage("rolled_back", message, _REBUILD)]

    def _add_engine_damage(self) -> None:
        """Record a swarm that does not start although its files are intact, as after a full disk."""
        if self.state == "error":
            message = say.text("the swarm did not start: {}", say.quoted(self._engine_error))
            self.discards_tasks = True
        elif self.state == "inactive":
            message = "the engine has not loaded its swarm state"
            self.discards_tasks = True
        elif self.state == "daemon_down" and self._host.daemon.has_failed():
            crash = crashes.last_crash(self._host)
            message = "the engine has crashed" + (say.text(' with "{}"', say.quoted(crash)) if crash else "")
            self.discards_tasks = not crash or may_be_caused_by_swarm_state(crash)
        else:
            return
        repair = "restart the engine without its task database" if self.discards_tasks else "restart the engine"
        self.damage.append(Damage("engine", message, repair))

    def _has_swarm(self) -> bool:
        return self.is_decoded and self.stored.cluster_object is not None

    def _prepare(self) -> None:
        """Build the replacement files, or raise the error that prevents it."""
        stored = self.stored
        params = self._host.params
        if self.method == "none":
            return
        if self.method != "in_place":
            self._require_engine_databases()
            self._require_startable()
        if stored.public_key is None:
            lost = "the raft store cannot be decrypted" if stored.role == "manager" else "the node has no identity"
            raise Refused(ATTEMPTED, f"without its key {stored.key.path.name}, {lost}")
        if self.has_expired_root_ca:
            self._require_given_key()
            source = self._own_source()
            went_back = True
        elif stored.role == "manager":
            source = self._own_source()
            went_back = self.method == "alone" and not stored.saved.is_lossless
        elif self.needs_identity and params["worker_identity"]:
            source = files.RepairSource.of_identity(params["worker_identity"], stored)
            went_back = False
        else:
            return
        given = NetworkSettings(params["advertise_address"], params["listen_address"], params["data_path_address"])
        self.replacements = files.replacements(
            stored, source, given=given, addresses=self._host.addresses, went_back=went_back
        )

    def _require_given_key(self) -> None:
        """Require that the unlock key is among the module's options, or can be recovered with them.

        All managers will stop, so the unlock key must not exist only in their memory. Raises WrongKey.
        """
        given = with_recovered_key(self._host, node_keys.parse_unlock_keys(self._host.params["unlock_keys"]))
        node_keys.fitting_key(t.cast(node_keys.NodeKey, self.stored.key.value), given, attempted=ATTEMPTED)

    def _require_engine_databases(self) -> None:
        if not self._engine_databases:
            return
        moves = (say.command("mv {} {}", path, f"{path}.corrupt") for path in self._engine_databases)
        command = functools.reduce(lambda first, then: say.command("{} && {}", first, then), moves)
        remedy = "Move it away on that host, which loses only the volumes' metadata or the build cache: " + command
        if self.start_hazard:
            remedy = f"First stop docker.socket and docker.service, because {self.start_hazard}. " + remedy
        raise Refused(ATTEMPTED, "a database outside the swarm state is corrupt", remedy, of_host=True)

    def _require_startable(self) -> None:
        files.require_clock(self.stored)
        for problem in start_problems(self._host, kinds=[CONFIGURATION, ADDRESS]):
            remedy = problem.remedy
            if problem.kind == ADDRESS and any(damage.kind != "engine" for damage in self.damage):
                address = host_of(str((self.stored.docker_state.value or {}).get("ListenAddr")))
                command = say.command("ip address add {} dev lo", address)
                remedy = say.text(
                    "A move needs an intact state, so run '{}' there for the time of the repair. ", command
                )
                remedy += "Afterwards remove that address, and run quorate.swarm.move_manager"
            raise Refused(ATTEMPTED, problem.message, remedy, of_host=True)

    def _own_source(self) -> files.RepairSource:
        saved = self.stored.saved
        if self.stored.cluster_object is None:
            cause = "no snapshot is intact, and the log cannot be read from the creation of the swarm on"
            raise Refused(ATTEMPTED, cause)
        if self.stored.member is None:
            raise Refused(
                ATTEMPTED, f"its raft store is intact only up to entry {saved.last_index}, where it is no manager"
            )
        return files.RepairSource.of_store(self.stored)

    def result(self) -> RepairResult:
        """Return the findings, as swarm_repair returns them."""
        stored = self.stored
        certificate = self.stored.certificate.value
        cluster_id, node_id = (certificate.cluster_id, certificate.node_id) if certificate else ("", "")
        has_swarm = self._has_swarm()
        if has_swarm and stored.cluster_object and stored.member:
            cluster_id = stored.cluster_object.id
            node_id = stored.member.node_id
        return RepairResult(
            changed=self.method not in ("none", "replicate") and self.refusal is None,
            method=self.method,
            role=stored.role,
            cluster_id=cluster_id,
            node_id=node_id,
            damage=self.damage,
            start_hazard=self.start_hazard,
            refusal=reason_of(str(self.refusal)).rstrip(". ") if self.refusal else "",
            obstacle=self._obstacle(),
            clock=time.time(),
            unfinished=bool(suspended_quarantines(self._host.state.path)),
            managers=[RaftMemberInfo(node, host_of(address)) for node, address in sorted(self.managers.items())],
            log_end=self._log_end(),
            loss=self._loss() if has_swarm and self.has_damaged_store else None,
            identity_request=self._identity_request(),
        )

    def _loss(self) -> Loss:
        if self._rollback is None:
            return loss_of(self.stored)
        entries = self._rollback.missing_entries
        summary = f"At least {entries} committed entries are lost, because they were written after the snapshot"
        return Loss(entries, may_be_more=True, drops_committed=False, readable=[], summary=[summary])

    def _obstacle(self) -> Obstacle:
        if self.refusal is None:
            return ""
        if isinstance(self.refusal, WrongKey):
            return "unlock_key"
        return "host" if self.refusal.details.get("of_host") else "state"

    def _log_end(self) -> LogEnd | None:
        if self.is_decoded:
            saved = self.stored.saved
            return LogEnd(saved.last_term, saved.last_index) if self._has_swarm() else None
        if self._position is None:
            return None
        with contextlib.suppress(BadArchive):
            return LogEnd(wal.newest_entry(self.stored.directory)[0] or self._position.term, self._position.last_index)
        return LogEnd(self._position.term, self._position.last_index)

    def _identity_request(self) -> IdentityRequest | None:
        stored = self.stored
        if not self.needs_identity or not stored.can_decrypt:
            return None
        certificate = stored.certificate.content if stored.certificate.value else b""
        return IdentityRequest(*(base64.b64encode(part or b"").decode() for part in (stored.public_key, certificate)))
