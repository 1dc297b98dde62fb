# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test-restore an archive in an isolated engine.

A private engine (engine/private.py) starts from a copy that was verified, and forces a new cluster, as a restore does, and then everything
that a restore compares is compared. No service of the swarm runs there: the copy has no tasks of this node in it, and the
engine has neither an image nor a runtime to make a container with.
"""

from __future__ import annotations

import contextlib
import ipaddress
import json
import os
import shutil
import typing as t
from pathlib import Path

from ...address import host_of
from ...engine.client import Engine
from ...engine.private import PrivateEngine
from ...errors import EngineError, Unreachable, Unsettled, WrongKey
from ...file_names import DOCKER_STATE, NODE_KEY
from ...host.critical import Steps
from ...raft.editor.members import remove_other_members
from ...raft.store import RaftContents
from ...results.backup_info import DrillResult
from ...results.forced_cluster import TakenOver
from ...results.steps import steps_taken
from ...state.directory import StateDir
from ...state.facts import StateFacts
from ...state.node_keys import parse_node_key, raft_keys, unlock_key_text
from ...state.relocation import raft_address
from ...wait import wait_for
from ..recovery.lone_manager import LoneManager, other_managers

#: The private engine is given that many times the time of one wait, and then ends, whatever happens.
_LIMIT = 5
#: moby/swarmkit manager/controlapi/ca_rotation.go, validateHasAtLeastOneExternalCA().
_EXTERNAL_CA_UNREACHABLE = "at least one valid, reachable external CA"


@contextlib.contextmanager
def create_drill_folder(place: StateDir) -> t.Iterator[Path]:
    """Create a private folder for a test restore next to a state directory, and remove leftovers of killed runs."""
    place.remove_leftovers("drill")
    folder = place.create_work_folder("drill")
    try:
        yield folder
    finally:
        shutil.rmtree(folder, ignore_errors=True)


class Drill:
    """One test restore of an archive.

    Args:
        copy: The state directory, somewhere in the folder. The test modifies it.
        facts: What is in it, its raft store decoded. An engine could start from it.
        unlock_key: The unlock key of the copy; None without autolock.
        hostname: The host name of the private engine.
        folder: A result of create_drill_folder().
        wait_timeout: Seconds to wait until the engine has loaded the state, and again until it leads.
        root: The directory with the programs of another engine version; see PrivateEngine.
    """

    def __init__(
        self,
        copy: Path,
        facts: StateFacts,
        *,
        unlock_key: bytes | None,
        hostname: str,
        folder: Path,
        wait_timeout: int,
        root: Path | None = None,
    ) -> None:
        self._copy = copy
        self._facts = facts
        self._wait_timeout = wait_timeout
        self._steps = Steps()
        addresses = addresses_of(facts)
        limit = _LIMIT * wait_timeout
        self._private = PrivateEngine(folder, addresses=addresses, hostname=hostname, limit=limit, root=root)
        self._lone = LoneManager(
            self._private.engine,
            self._private.state,
            addresses,
            wait_timeout,
            self._steps,
            key=unlock_key,
            alive=self._private.require_running,
        )

    def run(self, look: t.Callable[[Engine], None] | None = None) -> DrillResult:
        """Restore the swarm, verify it, and clean up.

        Args:
            look: Called with the engine while the swarm is there, instead of a proof of the unlock key.

        Raises:
            SwarmError: The test restore failed.
        """
        facts = self._facts
        private = self._private
        with private:
            if other_managers(facts):
                (self._copy / DOCKER_STATE).unlink(missing_ok=True)  # else it would wait for them
            else:
                self._name_local_address()
            self._lone.open_key(self._copy, facts)
            keys = raft_keys(parse_node_key((self._copy / NODE_KEY).read_bytes()))
            remove_other_members(self._copy, keys, raft_address(facts), is_joined=False)
            os.rename(self._copy, private.state)
            with self._steps.step("start"):
                private.start()
                if not (other_managers(facts) and self._lone.wait_until_up()):
                    self._lone.wait_until_loaded()
            result = self._take_over()
            proves_key = facts.sealed and result.autolock and not look
            if look:
                look(private.engine)
            else:
                self._require_cluster_volumes()
                if proves_key:
                    with self._steps.step("restart and unlock"):
                        self._verify_key()
            return DrillResult(
                engine_version=private.engine.version()["Version"],
                cluster_id=result.cluster_id,
                node_id=result.node_id,
                address=result.address,
                autolock=result.autolock,
                key="proven" if proves_key else "not_needed",
                inventory=result.inventory,
                difference=result.difference,
                containers=self._require_nothing_ran(),
                certificate_reissued=None,
                steps=steps_taken(self._steps),
            )

    def _take_over(self) -> TakenOver:
        """Force a new cluster and compare it with the archive, also when the swarm has an external CA.

        After it has forced the cluster, the engine writes the unchanged settings back. Only that write needs the
        external CA, which a private engine cannot reach (moby/moby daemon/cluster/swarm.go, Init()).
        """
        try:
            return self._lone.take_over(self._facts)
        except EngineError as error:
            if _EXTERNAL_CA_UNREACHABLE not in error.details.get("message", ""):
                raise
        with self._steps.step("continue without the external CA"):
            self._lone.wait_until_leading(self._facts.node_id)
        return self._lone.take_over(self._facts)  # it leads now, so this only compares

    def _require_cluster_volumes(self) -> None:
        """Verify that the engine lists every cluster (CSI) volume of the archive."""
        archived = list(t.cast(RaftContents, self._facts.contents).of_kind("volumes"))
        if not archived:
            return
        listed = self._private.engine.call("GET", "/volumes", attempted="list the cluster volumes")["Volumes"] or []
        restored = {volume["ClusterVolume"]["ID"] for volume in listed if volume.get("ClusterVolume")}
        missing = sorted(volume.name for volume in archived if volume.id not in restored)
        if missing:
            raise EngineError(
                "restore the cluster volumes",
                f"the engine does not list {', '.join(missing)}",
                "Run the test restore on a host with Docker Engine 23.0 or newer",
            )

    def _name_local_address(self) -> None:
        """Write the engine's local address into the copy's docker-state.json.

        It would otherwise look up the route to the manager that it joined, which does not exist here.

        moby/moby daemon/cluster/noderunner.go and cluster.go, newNodeRunner().
        """
        state = self._facts.docker_state
        own = self._facts.address
        if own and not state.get("LocalAddr"):
            content = json.dumps({**state, "LocalAddr": host_of(own)})
            (self._copy / DOCKER_STATE).write_text(content, encoding="utf-8")

    def _verify_key(self) -> None:
        """Prove the archive's unlock key: after a kill and a start, the engine must be locked, reject another key, and accept this one."""
        engine = self._private.engine

        def state() -> str:
            self._private.require_running()
            return engine.local_state().state

        self._private.start()
        wait_for(
            state,
            lambda state: state == "locked",
            attempted="confirm that the restarted manager is locked",
            timeout=self._wait_timeout,
            tolerate=(Unreachable, Unsettled),
        )
        try:
            engine.unlock(unlock_key_text(os.urandom(32)))
        except WrongKey:
            engine.unlock(unlock_key_text(self._lone.key or b""))
            self._lone.wait_until_leading(self._facts.node_id)
            return
        raise EngineError("confirm that a wrong unlock key is rejected", "the engine accepted a random key")

    def _require_nothing_ran(self) -> int:
        """Verify that no container was ever created. Returns the number of containers."""
        containers = self._private.engine.containers()
        events = self._private.engine.container_events()
        if containers or events:
            raise EngineError(
                "test-restore the swarm without running its tasks",
                f"the private engine has {len(containers)} containers and recorded {len(events)} container events",
                "Report this as a defect",
            )
        return len(containers)


def addresses_of(facts: StateFacts) -> set[str]:
    """Return the addresses that an engine needs on its host to start from a state directory. Its data path may name a device."""
    known = [facts.docker_state.get(name) for name in ("LocalAddr", "AdvertiseAddr", "ListenAddr", "DataPathAddr")]
    found = {host_of(address) for address in [facts.address, *known] if address}
    return {address for address in found if _is_specific_address(address)}


def _is_specific_address(address: str) -> bool:
    """Whether a string is an IP address other than a wildcard such as 0.0.0.0."""
    try:
        parsed = ipaddress.ip_address(address)
    except ValueError:
        return False
    return not parsed.is_unspecified and not parsed.is_loopback
