# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Any

import pytest
import requests.exceptions

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.engine.quorum import quorum_health
from ansible_collections.quorate.swarm.plugins.module_utils.errors import (
    BadArchive,
    EngineError,
    Locked,
    MissingLibrary,
    NotAManager,
    PermissionDenied,
    Refused,
    TimedOut,
    Unreachable,
    WrongKey,
)
from ansible_collections.quorate.swarm.plugins.module_utils.module import Host
from ansible_collections.quorate.swarm.plugins.module_utils.operations.keys import unlock as module
from ansible_collections.quorate.swarm.plugins.module_utils.raft import crc32c, seal
from ansible_collections.quorate.swarm.plugins.module_utils.raft import store as raft_store
from ansible_collections.quorate.swarm.plugins.module_utils.state import kept_key
from ansible_collections.quorate.swarm.plugins.module_utils.state.directory import StateDir
from ansible_collections.quorate.swarm.plugins.module_utils.state.node_keys import fingerprint, unlock_key_text
from ansible_collections.quorate.swarm.tests.unit import real_states
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeApi, Request, api_info, in_turn, managers
from ansible_collections.quorate.swarm.tests.unit.fake_host import (
    KEY,
    NODE_KEY,
    OTHER_UNLOCK_KEY,
    UNLOCK_KEY,
    WAL,
    FakeHost,
    node_key_pem,
    raft_position,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock

FITTING = fingerprint(KEY)
OTHER = fingerprint(bytes(32))
PATH = Path("/var/lib/docker/swarm/certificates/swarm-node.key")
HANGS = requests.exceptions.ReadTimeout("Read timed out.")
#: What an engine says to an unlock without a key while its control lock is free.
NOT_LOCKED = [409, {"message": "swarm is not locked"}]


# -- decisions ---------------------------------------------------------------------------------------------------------


def test_numbers_of_the_quorum() -> None:
    health = quorum_health([Node.from_api(node) for node in managers(3, reachability="unreachable")])
    assert encode(module.quorum_numbers(health, 5)) == {"managers": 3, "majority": 2, "reachable": 2}
    assert encode(module.quorum_numbers(None, 5)) == {"managers": 5, "majority": 3, "reachable": None}
    assert encode(module.quorum_numbers(None)) == {"managers": None, "majority": None, "reachable": None}


def position(directory: Path) -> raft_store.RaftPosition:
    """Take the place of raft_store.position, also where there is no state."""
    if not (directory / WAL).exists():
        raise BadArchive("read the raft store", "there is none")
    return raft_position(directory)


# -- the sequence ------------------------------------------------------------------------------------------------------


@pytest.fixture
def host(tmp_path: Path, api: FakeApi, clock: Clock, monkeypatch: pytest.MonkeyPatch) -> FakeHost:
    """m2, which is locked; the other two managers of its swarm are up."""
    monkeypatch.setattr(raft_store, "position", position)
    host = FakeHost(tmp_path / "docker", api).join(unlock_key=UNLOCK_KEY)
    host.unlocked = False
    return host


class Machine:
    """An engine without quorum, which holds its control lock from an unlock on until the quorum is there."""

    def __init__(self, host: FakeHost) -> None:
        self.host = host
        self.unlock = host.api.answers["POST /swarm/unlock"]
        self.held = False
        host.peers_alive = False
        host.api.answers["POST /swarm/unlock"] = self.answer

    def answer(self, request: Request) -> list[Any]:
        assert callable(self.unlock)
        if self.host.condition == "locked":
            self.held = False  # of an engine before its restart
        if self.held and not self.host.peers_alive:
            raise HANGS
        if not request.body["UnlockKey"]:
            return [400, {"message": "invalid key string"}] if self.host.condition == "locked" else NOT_LOCKED
        answer: list[Any] = self.unlock(request)
        if self.host.condition == "leaderless":
            self.held = True
            raise HANGS
        return answer


def seen_of(host: FakeHost, *keys: str, **options: Any) -> Host:
    return host.as_seen(
        unlock_keys=keys, **{"wait_timeout": 30, "restart_if_stuck": False, "hold_tasks": False, **options}
    )


def run(host: FakeHost, *keys: str, **options: Any) -> dict[str, Any]:
    seen = seen_of(host, *keys, **options)
    result = module.unlock(seen)
    return {**seen.known, **encode(result)}


def asked(host: FakeHost) -> list[str]:
    """The keys that were sent to the engine."""
    return [request.body["UnlockKey"] for request in host.api.asked("POST")]


def expected(**more: Any) -> dict[str, Any]:
    return {
        "changed": True,
        "outcome": "unlocked",
        "state": "manager",
        "stuck": False,
        "quorum": {"managers": 3, "majority": 2, "reachable": 3},
        "unlock_key_fingerprint": FITTING,
        "cluster_id": "blue",
        "kek_version": 18,
        "recovered": False,
        **more,
    }


def without_steps(result: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in result.items() if name != "steps"}


def test_unlock_with_a_quorum(host: FakeHost) -> None:
    result = run(host, OTHER_UNLOCK_KEY, UNLOCK_KEY)
    assert without_steps(result) == expected()
    assert [entry["step"] for entry in result["steps"]] == ["unlock", "wait for a quorum"]
    assert asked(host) == [UNLOCK_KEY]
    assert [request.timeout for request in host.api.asked("POST")] == [5.0]


def test_a_second_run_changes_nothing(host: FakeHost) -> None:
    run(host, UNLOCK_KEY)
    done = len(host.api.asked("POST"))
    result = run(host, UNLOCK_KEY)
    assert without_steps(result) == expected(changed=False, outcome="already_unlocked", unlock_key_fingerprint=None)
    assert len(host.api.asked("POST")) == done


def test_a_manager_without_autolock_needs_no_key(host: FakeHost) -> None:
    host.join()
    assert run(host)["outcome"] == "already_unlocked"
    assert asked(host) == []


def test_the_unlock_brings_the_quorum(host: FakeHost) -> None:
    machine = Machine(host)
    looks = []

    def info(dummy: Request) -> list[Any]:
        looks.append(host.condition)
        host.peers_alive = len(looks) > 4  # the others are unlocked meanwhile
        return [200, host._info()]

    host.api.answers["/info"] = info
    assert without_steps(run(host, UNLOCK_KEY)) == expected()
    assert "leaderless" in looks
    assert machine.held


def test_no_quorum_in_time(host: FakeHost, clock: Clock) -> None:
    Machine(host)
    began = clock.now
    result = run(host, UNLOCK_KEY, wait_timeout=20)
    assert without_steps(result) == expected(
        outcome="unlocked_without_quorum",
        state="quorum_lost",
        stuck=True,
        quorum={"managers": 3, "majority": 2, "reachable": None},
    )
    assert 19 <= clock.now - began < 25
    assert asked(host) == [UNLOCK_KEY, ""]
    assert (host.effects, host.unlocked) == (["unlock"], True)

    again = run(host, UNLOCK_KEY, wait_timeout=0)
    assert (again["changed"], again["outcome"], again["state"]) == (False, "already_unlocked", "quorum_lost")
    assert again["stuck"]


def test_a_lost_quorum_is_not_stuck_by_itself(host: FakeHost) -> None:
    Machine(host)
    host.unlocked = True
    result = run(host, UNLOCK_KEY)
    assert (result["outcome"], result["state"], result["stuck"]) == ("already_unlocked", "quorum_lost", False)
    assert host.effects == []


@pytest.mark.parametrize("check", [False, True])
def test_a_wrong_key_never_reaches_the_engine(host: FakeHost, check: bool) -> None:
    before = host.tree()
    seen = seen_of(host, OTHER_UNLOCK_KEY, check=check)
    with pytest.raises(WrongKey, match=f"none of these keys matches: {OTHER}"):
        module.unlock(seen)
    assert (asked(host), host.effects, host.tree()) == ([], [], before)
    numbers = {"managers": 3, "majority": 2, "reachable": None}
    assert without_steps(seen.known) == {
        "kek_version": 18,
        "state": "locked",
        "cluster_id": "blue",
        "quorum": numbers,
        "unlock_key_fingerprint": None,
        "recovered": False,
    }


def test_an_open_key_file_is_not_that_of_a_locked_manager(host: FakeHost) -> None:
    host.write(NODE_KEY, node_key_pem())
    host.api.answers["/info"] = [200, {**api_info(state="locked"), "DockerRootDir": str(host.root_dir)}]
    with pytest.raises(Refused, match="is not sealed, so it is not the key file of this engine"):
        run(host, UNLOCK_KEY)


def test_a_malformed_key_is_told_before_anything_is_asked(host: FakeHost) -> None:
    with pytest.raises(WrongKey, match="read unlock key 1 of 1"):
        run(host, "SWMKEY-1-nonsense")
    assert host.api.requests == []


def test_somebody_else_was_faster(host: FakeHost) -> None:
    def faster(dummy: Request) -> list[Any]:
        host.unlocked = True
        return NOT_LOCKED

    host.api.answers["POST /swarm/unlock"] = faster
    assert without_steps(run(host, UNLOCK_KEY)) == expected()


def test_what_the_engine_refuses_is_an_error(host: FakeHost) -> None:
    host.api.answers["POST /swarm/unlock"] = [500, {"message": "swarm component could not be started: no space"}]
    with pytest.raises(EngineError, match="no space"):
        run(host, UNLOCK_KEY)


def test_an_engine_that_does_not_take_the_key_is_an_error(host: FakeHost) -> None:
    host.api.answers["POST /swarm/unlock"] = HANGS
    with pytest.raises(TimedOut, match="The key matches, but the engine does not accept it"):
        run(host, UNLOCK_KEY)


def test_an_engine_that_hangs_after_the_request_is_unlocked(host: FakeHost) -> None:
    Machine(host)
    looks = []

    def info(dummy: Request) -> list[Any]:
        looks.append(host.condition)
        if host.condition == "leaderless" and len(looks) < 4:
            raise HANGS
        return [200, host._info()]

    host.api.answers["/info"] = info
    assert run(host, UNLOCK_KEY)["outcome"] == "unlocked_without_quorum"


def test_an_engine_that_is_being_started_is_waited_for(host: FakeHost) -> None:
    started = host.api.answers["/info"]
    host.api.answers["/info"] = in_turn(HANGS, HANGS, started)
    assert run(host, UNLOCK_KEY)["outcome"] == "unlocked"


def test_an_engine_that_hangs_for_ever_is_told(host: FakeHost) -> None:
    host.api.answers["/info"] = HANGS
    with pytest.raises(TimedOut, match="check whether this manager is locked: timed out after 30 s"):
        run(host, UNLOCK_KEY)
    assert asked(host) == []


def test_a_manager_that_is_locked_again_meanwhile_is_an_error(host: FakeHost) -> None:
    unlocked = api_info(node_id="id-m2", state="active", control=True, cluster_id="blue")
    root = {"DockerRootDir": str(host.state.path.parent)}
    locked = {**api_info(state="locked"), **root}
    host.api.answers["/info"] = in_turn([200, {**unlocked, **root}], [200, locked])
    with pytest.raises(Locked):
        run(host, UNLOCK_KEY)


def test_an_engine_that_dies_while_it_is_probed_is_an_error(host: FakeHost) -> None:
    Machine(host)
    host.unlocked = True
    host.api.answers["POST /swarm/unlock"] = requests.exceptions.ConnectionError("Connection refused")
    with pytest.raises(Unreachable):
        run(host)


@pytest.mark.parametrize(
    ("info", "cause"),
    [
        (api_info(), "its engine is in no swarm"),
        (api_info(node_id="id-w1", state="active"), "it is a worker, and workers are never locked"),
        (api_info(state="error", error="cannot open the raft store"), "in state error: cannot open the raft store"),
    ],
)
def test_what_has_nothing_to_unlock(host: FakeHost, info: dict[str, Any], cause: str) -> None:
    host.api.answers["/info"] = [200, info]
    seen = seen_of(host, UNLOCK_KEY)
    with pytest.raises(NotAManager, match=cause):
        module.unlock(seen)
    assert seen.known["state"] in ("inactive", "worker", "error")


def test_an_engine_that_is_down(host: FakeHost) -> None:
    host.running = False
    with pytest.raises(Unreachable):
        run(host, UNLOCK_KEY)


def test_a_key_file_that_may_not_be_read() -> None:
    class Forbidden:
        def read_bytes(self) -> bytes:
            raise PermissionError(13, "Permission denied")

        def __str__(self) -> str:
            return "/var/lib/docker/swarm/certificates/swarm-node.key"

    path: Any = Forbidden()
    with pytest.raises(PermissionDenied, match="read /var/lib/docker/swarm/cert.*Run the task with become"):
        kept_key.read_key_file(path)


def test_a_key_file_that_is_not_there(host: FakeHost, tmp_path: Path) -> None:
    seen = seen_of(host, UNLOCK_KEY)
    seen.state = StateDir(tmp_path / "elsewhere")
    with pytest.raises(Refused, match="elsewhere/certificates/swarm-node.key: No such file.*Set state_directory"):
        module.unlock(seen)
    assert asked(host) == []


def test_keys_cannot_be_tried_without_the_library(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(seal, "HAS_NACL", False)
    with pytest.raises(MissingLibrary, match="PyNaCl"):
        run(host, UNLOCK_KEY)
    assert asked(host) == []


def test_check_mode_says_which_key_fits(host: FakeHost) -> None:
    before = host.tree()
    result = run(host, OTHER_UNLOCK_KEY, UNLOCK_KEY, check=True)
    numbers = {"managers": 3, "majority": 2, "reachable": None}
    assert result == expected(state="locked", quorum=numbers, steps=[])
    assert (asked(host), host.effects, host.tree()) == ([], [], before)


def test_check_mode_does_not_restart_a_stuck_engine(host, monkeypatch):
    monkeypatch.setattr(module, "require_startable", lambda seen: None)
    Machine(host).held = True
    host.unlocked = True
    assert run(host, UNLOCK_KEY, restart_if_stuck=True, check=True, dead_man_timeout=180)["changed"]
    assert "stop" not in host.effects


@pytest.mark.parametrize("place", ["before the snapshot", "end"])
def test_only_the_torn_end_of_a_log_is_left_to_the_engine(tmp_path, api, monkeypatch, place):
    real_states.use_small_segments(monkeypatch)
    host = FakeHost(tmp_path / "docker", api).join(unlock_key=UNLOCK_KEY)
    host.unlocked = False
    shutil.rmtree(tmp_path / "docker/swarm")
    state = real_states.lay_out("28.5-locked", tmp_path / "docker/swarm")
    with open(state.segment, "r+b") as file:
        file.seek(state.used - 100 if place == "end" else 4096)
        file.write(bytes(512))

    if place == "end":
        assert run(host, unlock_key_text(state.unlock_key), check=True)["outcome"] == "unlocked"
    else:
        with pytest.raises(Refused, match=r"quorate\.swarm\.repair"):
            run(host, unlock_key_text(state.unlock_key), check=True)


@pytest.mark.parametrize("is_damaged", [False, True])
def test_without_crc32c_only_a_visibly_damaged_log_is_refused(tmp_path, api, monkeypatch, is_damaged):
    real_states.use_small_segments(monkeypatch)
    monkeypatch.setattr(crc32c, "HAS_CRC32C", False)
    host = FakeHost(tmp_path / "docker", api).join(unlock_key=UNLOCK_KEY)
    host.unlocked = False
    shutil.rmtree(tmp_path / "docker/swarm")
    state = real_states.lay_out("28.5-locked", tmp_path / "docker/swarm")
    warnings = []
    options = {"check": True, "warnings": warnings}

    if is_damaged:
        with open(state.segment, "r+b") as file:
            file.write(bytes(4096))
        with pytest.raises(MissingLibrary, match=r"crc32c is not installed.*quorate\.swarm\.prepare"):
            run(host, unlock_key_text(state.unlock_key), **options)
    else:
        assert run(host, unlock_key_text(state.unlock_key), **options)["outcome"] == "unlocked"
        assert "checksums of the raft store: crc32c is not installed" in warnings[0]
