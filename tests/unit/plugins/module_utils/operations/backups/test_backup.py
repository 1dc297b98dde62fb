# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
import errno
import io
import json
import re
import shutil
import stat
import tarfile
import types
from pathlib import Path
from typing import Any, Callable

import pytest
import requests.exceptions

from ansible_collections.quorate.swarm.plugins.module_utils.archive import verification, writing
from ansible_collections.quorate.swarm.plugins.module_utils.archive.retention import Pruning
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.errors import (
    BadArchive,
    DaemonFailed,
    Locked,
    MissingLibrary,
    NotAManager,
    QuorumLost,
    Refused,
    SwarmError,
    TimedOut,
    Unreachable,
    Unsettled,
    WrongKey,
)
from ansible_collections.quorate.swarm.plugins.module_utils.host import daemon
from ansible_collections.quorate.swarm.plugins.module_utils.host.daemon import Daemon
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backups import backup as module
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backups import (
    guards,
    own_workloads,
    pruning,
    state_copy,
)
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backups.resumption import Resumption
from ansible_collections.quorate.swarm.plugins.module_utils.raft import crc32c, seal, wal
from ansible_collections.quorate.swarm.plugins.module_utils.raft import store as raft_store
from ansible_collections.quorate.swarm.plugins.module_utils.state import certificates
from ansible_collections.quorate.swarm.plugins.module_utils.state.directory import StateDir
from ansible_collections.quorate.swarm.plugins.module_utils.state.node_keys import fingerprint
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.impact import Impact
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeApi, api_node, managers
from ansible_collections.quorate.swarm.tests.unit.fake_host import (
    KEY,
    NODE_KEY,
    OTHER_UNLOCK_KEY,
    SERVICE,
    UNLOCK_KEY,
    FakeHost,
    item,
    node_key_pem,
    raft_contents,
    raft_newest_entry,
    raft_position,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock

OPTIONS = {
    "method": "cold",
    "leader": "refuse",
    "allow_control_plane_outage": False,
    "keep": None,
    "prune_all_series": False,
    "escrowed_fingerprints": None,
    "wait_timeout": 20,
    "settle_timeout": None,
    "peer_docker_host": None,
    "dead_man_timeout": 180,
}
PEER = "tcp://192.0.2.1:2376"
COLD = ["settle", "arm", "stop", "copy", "start", "disarm", "archive"]
#: What an operator calls a manager whose backup is made, in messages.
M2 = "m2 (id-m2)"


def nodes_of(*entries: Any) -> list[Node]:
    return [Node.from_api(entry) for entry in entries]


# Whether a manager may be stopped


@pytest.mark.parametrize("count", [3, 5, 7])
def test_a_manager_may_be_stopped_when_the_others_are_a_majority(count: int) -> None:
    nodes = nodes_of(*managers(count))
    guards.require_quorum_without(nodes, nodes[-1], allow_control_plane_outage=False)


def test_a_manager_may_be_stopped_while_as_many_others_are_down_as_five_stand() -> None:
    nodes = nodes_of(*managers(5, reachability="unreachable", state="down"))
    guards.require_quorum_without(nodes, nodes[1], allow_control_plane_outage=False)


@pytest.mark.parametrize(("count", "staying"), [(1, "0 of 1"), (2, "1 of 2")])
def test_a_small_swarm_is_refused_with_numbers_and_the_option(count: int, staying: str) -> None:
    nodes = nodes_of(*managers(count))
    with pytest.raises(Refused) as caught:
        guards.require_quorum_without(nodes, nodes[-1], allow_control_plane_outage=False)
    name = f"m{count} (id-m{count})"
    assert str(caught.value) == (
        f"Could not stop the manager {name} for a backup: with {name} down, {staying} managers are reachable, "
        f"{count} are needed. Make a hot backup, which stops nothing. Or set allow_control_plane_outage to accept that "
        "every container on this host stops, and that the swarm cannot be managed meanwhile."
    )
    assert [reason["code"] for reason in caught.value.details["reasons"]] == ["stop_loses_quorum"]
    guards.require_quorum_without(nodes, nodes[-1], allow_control_plane_outage=True)


@pytest.mark.parametrize("allow", [False, True])
@pytest.mark.parametrize("count", [2, 3, 4])
def test_an_unreachable_fellow_is_not_excused_by_the_option(count: int, allow: bool) -> None:
    nodes = nodes_of(*managers(count, reachability="unreachable", state="down"))
    with pytest.raises(Refused) as caught:
        guards.require_quorum_without(nodes, nodes[0], allow_control_plane_outage=allow)
    assert f"{count - 2} of {count} managers are reachable, {count // 2 + 1} are needed" in str(caught.value)
    assert "Bring unreachable managers back first" in str(caught.value)
    assert "allow_control_plane_outage" not in str(caught.value)


# The leader


@pytest.mark.parametrize(
    ("is_leader", "count", "leader"), [(False, 3, "refuse"), (True, 1, "refuse"), (True, 3, "stop")]
)
def test_who_may_be_stopped(is_leader: bool, count: int, leader: str) -> None:
    (node,) = nodes_of(api_node("m1", role="manager", leader=is_leader))
    guards.require_stoppable_leader(node, managers=count, leader=leader)


@pytest.mark.parametrize("count", [2, 3])
def test_the_leader_is_refused_by_default(count: int) -> None:
    (node,) = nodes_of(api_node("m1", role="manager", leader=True))
    with pytest.raises(Refused) as caught:
        guards.require_stoppable_leader(node, managers=count, leader="refuse")
    assert "it is the leader" in str(caught.value)
    assert "set leader to stop" in str(caught.value)


# The directory for archives


@pytest.mark.parametrize("mode", [0o700, 0o500])
def test_private_directory_is_accepted(tmp_path: Path, mode: int) -> None:
    (tmp_path / "backups").mkdir()
    (tmp_path / "backups").chmod(mode)
    guards.require_private_directory(tmp_path / "backups")
    guards.require_private_directory(tmp_path / "missing")


@pytest.mark.parametrize("mode", [0o750, 0o701, 0o755, 0o777, 0o702, 0o704, 0o720, 0o740])
def test_directory_that_others_may_use_is_refused(tmp_path: Path, mode: int) -> None:
    (tmp_path / "backups").mkdir()
    (tmp_path / "backups").chmod(mode)
    with pytest.raises(Refused) as caught:
        guards.require_private_directory(tmp_path / "backups")
    assert f"its mode is {mode:04o}" in str(caught.value)
    assert f"chmod 0700 {tmp_path / 'backups'}" in str(caught.value)


def test_directory_of_somebody_else_is_refused(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "backups").mkdir(mode=0o700)
    owner = (tmp_path / "backups").stat().st_uid
    monkeypatch.setattr("os.geteuid", lambda: owner + 1)
    with pytest.raises(Refused) as caught:
        guards.require_private_directory(tmp_path / "backups")
    assert f"it belongs to user {owner}, who could remove or replace the archives" in str(caught.value)
    assert f"chown {owner + 1} {tmp_path / 'backups'}" in str(caught.value)


def test_file_in_the_place_of_the_directory_is_refused(tmp_path: Path) -> None:
    (tmp_path / "backups").touch(mode=0o600)
    with pytest.raises(Refused, match="it is not a directory"):
        guards.require_private_directory(tmp_path / "backups")


def test_directory_below_a_file_is_refused(tmp_path):
    (tmp_path / "file").touch()
    with pytest.raises(Refused, match="file/backups: Not a directory"):
        guards.require_private_directory(tmp_path / "file/backups")


# The whole sequence, on a host that behaves as a real one


class World:
    """One manager's host and a backup of it."""

    def __init__(self, tmp_path: Path, api: FakeApi) -> None:
        self.host = FakeHost(tmp_path / "docker", api)
        self.directory = tmp_path / "backups"
        self.hidden: list[str] = []

    @property
    def effects(self) -> list[str]:
        return self.host.effects

    def backup(self, **options: Any) -> module.Backup:
        chosen = {**OPTIONS, "directory": str(self.directory), **options}
        return module.Backup(self.host.as_seen(hidden=self.hidden, **chosen))

    def make(self, *, is_changed: bool = False, **options: Any) -> dict[str, Any]:
        """Back the manager up, after somebody has changed something in the swarm, or nobody has."""
        if is_changed:
            self.host.change(lambda store: store.update(commit=store["last"], last=store["last"] + 1))
        backup = self.backup(**options)
        backup.prepare()
        return encode(backup.run())

    def archives(self) -> list[str]:
        return sorted(path.name for path in self.directory.glob("*")) if self.directory.exists() else []

    def leftovers(self) -> list[str]:
        return [path.name for path in self.host.state.path.parent.iterdir() if path.name != "swarm"]


@pytest.fixture
def world(tmp_path: Path, api: FakeApi, clock: Clock, monkeypatch: pytest.MonkeyPatch) -> World:
    """m2, a follower of a healthy swarm of three managers."""
    world = World(tmp_path, api)
    world.host.join()
    new_archive = writing.create_archive

    def noted(**arguments: Any) -> Any:
        world.effects.append("archive")
        return new_archive(**arguments)

    monkeypatch.setattr(writing, "create_archive", noted)
    monkeypatch.setattr(wal, "newest_entry", raft_newest_entry)
    monkeypatch.setattr(raft_store, "contents", raft_contents)
    monkeypatch.setattr(raft_store, "position", raft_position)
    monkeypatch.setattr(state_copy.time, "sleep", clock.pause)
    return world


def test_a_follower_is_backed_up_in_order(world: World) -> None:
    result = world.make()
    assert world.effects == COLD
    assert [entry["step"] for entry in result["steps"]] == [
        "write a settling entry",
        "copy the snapshots",
        "stop",
        "copy",
        "start",
        "check the copy",
        "write and verify the archive",
        "wait until reachable",
    ]
    assert world.archives() == [Path(result["archive"]).name]
    assert world.leftovers() == []
    assert world.host.stale == 0
    assert result["removed"] == []
    assert result["downtime"] > 0
    assert world.hidden == []


def test_the_switch_is_armed_right_before_the_stop(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    """Snapshots take long to copy where they are large, and a switch would go off in vain meanwhile."""
    monkeypatch.setattr(world.host.state, "copy_ahead", lambda target: world.effects.append("copy the snapshots"))
    world.make()
    assert world.effects[:4] == ["settle", "copy the snapshots", "arm", "stop"]


def test_the_archive_is_what_the_result_says(world: World) -> None:
    result = world.make()
    path = Path(result["archive"])
    verified = verification.verify(path)
    assert (verified.sha256, verified.size, verified.manifest) == (
        result["checksum"],
        result["size"],
        result["manifest"],
    )
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert stat.S_IMODE(path.parent.stat().st_mode) == 0o700
    assert path.name.startswith("swarm_blue_id-m2_")
    assert sorted(verified.files) == sorted(
        path.relative_to(world.host.state.path).as_posix()
        for path in world.host.state.path.rglob("*")
        if path.is_file() and path.suffix != ".tmp" and path.parent.name != "worker"
    )


def test_the_manifest_says_what_is_in_the_archive(world: World) -> None:
    manifest = world.make()["manifest"]
    root_ca = (world.host.state.path / "certificates/swarm-root-ca.crt").read_bytes()
    expected = {
        "method": "cold",
        "cluster": {
            "id": "blue",
            "root_ca_sha256": certificates.digest(root_ca),
            "root_ca_expires": certificates.expires(root_ca),
        },
        "engine": {"version": "28.5.2"},
        "autolock": False,
        "unlock_key_fingerprint": None,
        "kek_version": 18,
        "raft": {"term": 2, "commit_index": 41, "last_index": 41, "snapshot_index": 12},
    }
    assert {name: manifest[name] for name in expected} == expected
    node = manifest["node"]
    assert (node["id"], node["hostname"], node["address"]) == ("id-m2", "m2", "192.0.2.2")
    assert node["advertise_address"] == "192.0.2.2:2377"
    assert [entry["id"] for entry in manifest["inventory"]["nodes"]] == ["id-m1", "id-m2", "id-m3", "id-w1"]
    assert [entry["version"] for entry in manifest["inventory"]["nodes"]] == [10, 40, 10, 10]
    assert manifest["inventory"]["services"] == [{"id": "id-web", "name": "web", "version": 7}]
    assert manifest["inventory"]["networks"] == [{"id": "id-backend", "name": "backend", "version": 7}]


def test_what_is_created_while_the_copy_is_made_is_in_the_manifest_when_it_is_in_the_copy(world: World) -> None:
    """A service that is created on another manager while the engine is stopped may be in the copy or not."""
    world.host.state.before["copy"] = lambda: world.host.change(lambda store: store["services"].append(item("new")))
    manifest = world.make()["manifest"]
    assert [entry["name"] for entry in manifest["inventory"]["services"]] == ["web", "new"]


@pytest.mark.parametrize("method", ["cold", "hot"])
def test_a_copy_without_an_object_of_the_swarm_is_refused(
    world: World, monkeypatch: pytest.MonkeyPatch, method: str
) -> None:
    def contents(path: Path, keys: Any) -> Any:
        found = raft_contents(path, keys)
        return dataclasses.replace(found, objects=tuple(each for each in found.objects if each.name != "password"))

    monkeypatch.setattr(raft_store, "contents", contents)
    with pytest.raises(BadArchive) as caught:
        world.make(method=method)
    assert "the secret password (id-password) is missing" in str(caught.value)
    assert (world.archives(), world.leftovers(), world.host.condition) == ([], [], "manager")


def test_a_list_that_is_late_is_asked_for_again(world: World) -> None:
    listed = world.host.api.answers["/configs"]
    late = [[500, {"message": "rpc error: code = DeadlineExceeded desc = context deadline exceeded"}]] * 2
    world.host.api.answers["/configs"] = lambda request: late.pop() if late else listed(request)  # type: ignore[operator]
    assert [entry["name"] for entry in world.make()["manifest"]["inventory"]["configs"]] == ["settings"]
    assert late == []


@pytest.mark.usefixtures("debian")
def test_a_library_that_is_missing_is_told_before_the_engine_stops(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(seal, "HAS_NACL", False)
    with pytest.raises(MissingLibrary, match="Install python3-nacl"):
        world.make()
    assert world.effects == []


def test_an_autolocked_manager_is_unlocked_again_with_the_key_fetched_before(world: World) -> None:
    world.host.join(unlock_key=UNLOCK_KEY)
    result = world.make()
    assert world.effects == ["settle", "arm", "stop", "copy", "start", "unlock", "disarm", "archive"]
    assert [entry["step"] for entry in result["steps"]][4:7] == ["start", "unlock", "check the copy"]
    assert world.host.condition == "manager"
    assert world.hidden == [UNLOCK_KEY]
    assert result["manifest"]["autolock"] is True
    assert result["manifest"]["unlock_key_fingerprint"] == fingerprint(KEY)
    assert "SWM" not in json.dumps(result)
    with tarfile.open(result["archive"]) as tar:
        member = tar.extractfile("manifest.json")
        assert member is not None
        assert b"SWM" not in member.read()


@pytest.mark.parametrize("method", ["cold", "hot"])
def test_a_key_that_the_escrow_does_not_hold_is_refused(world: World, method: str) -> None:
    world.host.join(unlock_key=UNLOCK_KEY)
    with pytest.raises(Refused, match=f"the escrow does not hold the current unlock key {fingerprint(KEY)}"):
        world.make(method=method, escrowed_fingerprints=["uk1:of another key"])
    assert world.host.effects == []
    assert world.make(method=method, escrowed_fingerprints=["uk1:older", fingerprint(KEY)])["archive"]


def test_a_swarm_without_autolock_needs_no_escrow(world: World) -> None:
    assert world.make(escrowed_fingerprints=[])["archive"]


def test_nothing_is_changed_while_it_is_planned(world: World) -> None:
    before = world.host.tree()
    assert world.backup().prepare().name.startswith("swarm_blue_id-m2_")
    assert (world.effects, world.host.tree(), world.archives()) == ([], before, [])
    assert {request.method for request in world.host.api.requests} == {"GET"}


def test_the_switch_would_remove_the_copy_and_start_the_engine(world: World) -> None:
    seen: list[Any] = []
    world.host.state.before["copy"] = lambda: seen.append(world.host.switch)
    world.make()
    (script,) = seen
    assert re.fullmatch(
        f".*; sleep 1; rm -rf {re.escape(str(world.host.state.path.parent))}/.quorate-swarm-copy-[^ ;]+; "
        "systemctl reset-failed docker.socket docker.service; systemctl start docker.service",
        script,
    )
    assert world.host.switch is None


def test_the_engine_and_its_socket_are_down_during_the_copy(world: World) -> None:
    seen: list[bool] = []
    world.host.state.before["copy"] = lambda: seen.append(world.host.running)
    world.make()
    assert seen == [False]


def test_the_archive_is_written_only_when_the_manager_is_back(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    world.host.unknown = 0
    world.host.state.before["copy"] = lambda: setattr(world.host, "unknown", 3)
    world.make()
    assert world.effects == COLD
    assert world.host.unknown == 0


def test_downtime_is_from_the_stop_until_the_engine_answers(
    world: World, clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(state_copy.time, "monotonic", clock.time)
    run = world.host.run

    def slow(argv: list[str]) -> tuple[int, str, str]:
        clock.now += 1.5 * ("stop" in argv) + 2.25 * ("start" in argv)
        return run(argv)

    world.host.run = slow  # type: ignore[method-assign]
    world.host.state.before["copy"] = lambda: clock.pause(0.125)

    def prune(*dummy: Any, **dummy2: Any) -> Pruning:
        clock.pause(100)
        return Pruning([], [], {})

    monkeypatch.setattr(pruning, "prune", prune)
    assert world.make(keep=1)["downtime"] == 3.875


def test_older_archives_are_retired_after_the_new_one_was_verified(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked: list[Any] = []

    def prune(new: verification.ArchiveFacts, rules: dict[str, int], *, all_series: bool) -> Pruning:
        asked.append((new.path.exists(), rules, list(world.effects)))
        return Pruning([], ["/old/one"], {})

    monkeypatch.setattr(pruning, "prune", prune)
    assert world.make(keep=3)["removed"] == ["/old/one"]
    assert asked == [(True, {"keep_last": 3}, COLD)]


def test_a_backup_with_other_rules_leaves_the_archives_of_a_schedule_alone(world: World) -> None:
    scheduled = [world.make(is_changed=True, keep={"keep_last": 3, "keep_daily": 7})["archive"] for dummy in range(2)]
    manual = world.make(is_changed=True, keep=1)
    assert (manual["removed"], manual["other_series"]) == ([], {"last3-daily7": 2})
    assert manual["manifest"]["series"] == "last1"
    asked = world.make(is_changed=True, keep=1, prune_all_series=True)
    assert (asked["removed"], asked["other_series"]) == ([manual["archive"], *reversed(scheduled)], {})


def test_an_unchanged_swarm_does_not_cost_another_series_its_newest_archive(world: World) -> None:
    world.make(keep=3)
    assert world.make(keep=1)["removed"] == []
    assert len(world.make(keep=1)["removed"]) == 1


def test_an_unchanged_swarm_keeps_the_archive_of_each_day(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    made = []
    for time, is_changed in (("01T23", False), ("02T01", False), ("02T02", True)):
        monkeypatch.setattr(module, "moment_text", lambda time=time: f"2026-01-{time}:00:00Z")
        made.append(Path(world.make(is_changed=is_changed, keep={"keep_daily": 7})["archive"]).name)
    assert world.archives() == [made[0], made[2]]


def test_two_backups_of_the_same_second_have_names_of_their_own(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "moment_text", lambda: "2026-01-01T23:59:59Z")
    made = [world.make(is_changed=True, keep=2) for dummy in range(3)]
    assert [result["manifest"]["created"][-9:] for result in made] == ["23:59:59Z", "00:00:00Z", "00:00:01Z"]
    assert made[2]["removed"] == [made[0]["archive"]]
    assert world.archives() == [Path(result["archive"]).name for result in made[1:]]


def test_hot_and_cold_archives_are_kept_apart(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    cold = world.make(keep=1)["archive"]
    rules = {"keep_last": "2", "keep_daily": 1}
    hot = [world.make(is_changed=True, method="hot", keep=rules) for dummy in range(3)]
    assert [result["removed"] for result in hot] == [[], [], [hot[0]["archive"]]]
    assert Path(cold).exists()


def test_archives_of_a_clock_that_was_ahead_cost_no_other(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    now = iter([f"{year}-01-01T00:00:00Z" for year in (2026, 2031, 2032, 2027, 2028, 2029)])
    monkeypatch.setattr(module, "moment_text", lambda: next(now))
    made = [world.make(is_changed=True, keep=2) for dummy in range(6)]
    assert [[Path(path).name[-23:-19] for path in result["removed"]] for result in made] == [
        [],
        [],
        ["2026"],
        [],
        [],
        ["2027"],
    ]
    assert all(Path(result["archive"]).name not in result["removed"] for result in made)


def test_all_archives_are_kept_by_default_but_one_to_which_the_next_adds_nothing(world: World) -> None:
    made = [world.make(is_changed=is_changed) for is_changed in (True, True, False, True)]
    assert [result["removed"] for result in made] == [[], [], [made[1]["archive"]], []]


def test_leftovers_of_killed_backups_are_removed_while_this_host_is_locked(world: World) -> None:
    (world.host.state.path.parent / ".quorate-swarm-copy-killed").mkdir()
    world.make()
    assert world.leftovers() == []


# What is refused before anything is changed


def refused(world: World, error: type[SwarmError], **options: Any) -> SwarmError:
    before = world.host.tree()
    with pytest.raises(error) as caught:
        world.make(**options)
    assert world.effects == []
    assert world.host.tree() == before
    assert world.archives() == []
    assert "SWMKEY" not in f"{caught.value} {caught.value.details}"
    return caught.value


def be_leader(world: World, count: int = 3) -> None:
    world.host.join(leader="m2", managers=count)


def test_the_leader_is_not_stopped(world: World) -> None:
    be_leader(world)
    assert "set leader to stop" in str(refused(world, Refused))


def test_the_leader_is_stopped_when_told(world: World) -> None:
    be_leader(world)
    world.make(leader="stop")
    assert world.effects == COLD


def test_a_swarm_of_two_needs_the_option(world: World) -> None:
    world.host.join(managers=2)
    assert "allow_control_plane_outage" in str(refused(world, Refused))
    world.make(allow_control_plane_outage=True)
    assert world.effects == COLD


def test_a_manager_that_the_quorum_needs_is_not_stopped(world: World) -> None:
    world.host.change(lambda store: store["nodes"][2]["ManagerStatus"].update(Reachability="unreachable"))
    error = refused(world, Refused, allow_control_plane_outage=True)
    assert "1 of 3 managers are reachable, 2 are needed" in str(error)


@pytest.mark.parametrize("method", ["cold", "hot"])
def test_a_swarm_that_does_not_settle_is_not_touched(world: World, clock: Clock, method: str) -> None:
    world.host.change(lambda store: store["nodes"][3]["Status"].update(State="unknown"))
    error = refused(world, Unsettled, method=method)
    assert "timed out after 20 s: 1 node(s) are in state unknown: w1 (id-w1)" in str(error)
    assert "wait_timeout" in str(error)
    assert sum(clock.pauses) >= 20


def test_it_waits_until_the_swarm_has_settled(world: World) -> None:
    world.host.unknown = 4
    world.make()
    assert world.effects == COLD


def leave(world: World) -> None:
    (world.host.state.path / "docker-state.json").unlink()


def lock(world: World) -> None:
    world.host.write(NODE_KEY, node_key_pem(UNLOCK_KEY))
    world.host.unlocked = False


def lose_quorum(world: World) -> None:
    world.host.peers_alive = False


def stop(world: World) -> None:
    world.host.running = False


@pytest.mark.parametrize(
    ("prepare", "error"), [(leave, NotAManager), (lock, Locked), (lose_quorum, QuorumLost), (stop, Unreachable)]
)
def test_what_is_no_manager_with_a_leader_is_refused_by_its_own_name(
    world: World, prepare: Callable[[World], None], error: type[SwarmError]
) -> None:
    prepare(world)
    refused(world, error)


def test_a_manager_that_the_node_list_does_not_show_is_refused(world: World) -> None:
    world.host.change(lambda store: world.host.me(store).pop("ManagerStatus"))
    assert "the node list does not show it as a manager" in str(refused(world, NotAManager))


def test_a_directory_that_others_can_enter_is_refused(world: World) -> None:
    world.directory.mkdir()
    world.directory.chmod(0o755)
    assert "its mode is 0755" in str(refused(world, Refused))


def test_a_state_directory_that_is_not_the_engines_is_refused(world: World, tmp_path: Path) -> None:
    backup = world.backup()
    backup.state = StateDir(tmp_path / "elsewhere")
    with pytest.raises(Refused, match="Set state_directory to this engine's state directory"):
        backup.prepare()
    assert world.effects == []


@pytest.mark.parametrize(("node", "cluster"), [("m3", "blue"), ("m2", "green")])
def test_a_state_directory_of_another_engine_is_refused(world: World, tmp_path: Path, node: str, cluster: str) -> None:
    other = FakeHost(tmp_path / "other", FakeApi(), node=node).join(cluster=cluster)
    backup = world.backup()
    backup.state = other.state
    with pytest.raises(Refused) as caught:
        backup.prepare()
    assert f"it belongs to node id-{node} of swarm {cluster}, not to this engine" in str(caught.value)
    assert "Set state_directory to this engine's state directory" in str(caught.value)


def test_room_for_the_copy_and_the_archive_is_asked_for_first(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    asked: list[Path] = []

    def require_room(archives: Path) -> None:
        asked.append(archives)
        raise Refused("copy", "the disk is full")

    monkeypatch.setattr(world.host.state, "require_room", require_room)
    refused(world, Refused)
    assert asked == [world.directory]


def test_archives_never_take_the_reserve_of_the_disk(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    world.directory.mkdir(mode=0o700, exist_ok=True)
    with tarfile.open(world.directory / "swarm_blue_m1_20260101T000000Z.tar.gz", "w:gz", compresslevel=0) as archive:
        member = tarfile.TarInfo("swarm/state.json")
        member.size = 3 << 20
        archive.addfile(member, io.BytesIO(bytes(member.size)))
    monkeypatch.setattr(shutil, "disk_usage", lambda path: types.SimpleNamespace(free=256 << 20))
    with pytest.raises(Refused, match=f"The archives in {world.directory} take 3 MiB.*backup_keep"):
        world.make()
    assert world.effects == []


def test_a_key_that_does_not_open_this_manager_again_is_refused(world: World) -> None:
    """A rotation has not arrived here: the swarm's key would not open what is on this disk."""
    world.host.join(unlock_key=UNLOCK_KEY)
    world.host.write(NODE_KEY, node_key_pem(OTHER_UNLOCK_KEY))
    error = refused(world, Refused)
    assert "the swarm's unlock key does not open this manager's own key file" in str(error)
    assert world.hidden == [UNLOCK_KEY] * 3  # once per attempt


@pytest.mark.parametrize("method", ["hot", "cold"])
def test_a_key_that_is_rotated_right_after_it_was_fetched_is_fetched_anew(world, monkeypatch, method):
    world.host.join(unlock_key=UNLOCK_KEY)

    def rotate(*args):
        world.host.change(lambda store: store.update(unlock_key=OTHER_UNLOCK_KEY))
        world.host.write(NODE_KEY, node_key_pem(OTHER_UNLOCK_KEY))

    monkeypatch.setattr(module, "require_own_state", rotate)
    assert world.make(method=method)["manifest"]["unlock_key_fingerprint"] == fingerprint(bytes(32))
    assert {UNLOCK_KEY, OTHER_UNLOCK_KEY} <= set(world.hidden)


@pytest.fixture
def late_rotation(world, monkeypatch):
    """Rotate the key during the last wait of a cold backup."""

    def rotate(*args):
        world.host.change(lambda store: store.update(unlock_key=OTHER_UNLOCK_KEY))
        world.host.write(NODE_KEY, node_key_pem(OTHER_UNLOCK_KEY))

    world.host.join(unlock_key=UNLOCK_KEY)
    monkeypatch.setattr(module, "wait_for_earlier_stop", rotate)


@pytest.mark.usefixtures("late_rotation")
def test_a_key_that_is_rotated_just_before_the_stop_unlocks_the_manager(world):
    assert world.make()["manifest"]["unlock_key_fingerprint"] == fingerprint(bytes(32))
    assert "unlock" in world.effects


@pytest.mark.usefixtures("late_rotation")
def test_a_rotated_key_that_is_not_escrowed_prevents_the_stop(world):
    with pytest.raises(Refused, match="the escrow does not hold"):
        world.make(escrowed_fingerprints=[fingerprint(bytes(range(32)))])
    assert OTHER_UNLOCK_KEY in world.hidden
    assert "stop" not in world.effects and not world.leftovers()


def test_a_refused_hot_backup_does_not_speak_of_a_stop(world):
    world.host.join(unlock_key=UNLOCK_KEY)
    world.host.write(NODE_KEY, node_key_pem(OTHER_UNLOCK_KEY))
    with pytest.raises(Refused, match="Could not back up this manager: the swarm's unlock key does not open"):
        world.make(method="hot")


def test_autolock_that_was_just_switched_on_needs_no_unlock(world: World) -> None:
    """The swarm says autolock, this manager's key is still open: it will not be locked after its start."""
    world.host.join(unlock_key=UNLOCK_KEY)
    world.host.write(NODE_KEY, node_key_pem())
    world.make()
    assert world.effects == COLD


def test_a_missing_library_is_found_before_the_stop(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(certificates, "HAS_CRYPTOGRAPHY", False)
    with pytest.raises(MissingLibrary):
        world.make()
    assert "stop" not in world.effects


def test_a_second_operation_on_this_host_is_refused(world: World) -> None:
    world.host.switch = "of a restore"
    with pytest.raises(Refused, match="another operation of quorate.swarm has been running here"):
        world.make()
    assert world.effects == ["settle"]
    assert world.host.switch == "of a restore"


def test_a_disk_that_is_full_before_the_stop_stops_nothing(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    def fill(target: Path) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(world.host.state, "copy_ahead", fill)
    with pytest.raises(SwarmError, match="No space left on device. Nothing was stopped"):
        world.make()
    assert world.effects == ["settle"]
    assert world.leftovers() == []


def test_a_follower_that_does_not_follow_is_not_stopped(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(wal, "newest_entry", lambda path: (1, 40))
    with pytest.raises(TimedOut) as caught:
        world.make()
    assert f"replicate raft entry 41 to the manager {M2}" in str(caught.value)
    assert "back up another one" in str(caught.value)
    assert world.effects == ["settle"]


def test_the_settling_entry_is_awaited_on_a_follower_that_lags(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    left = [40, 40, 0]

    def newest_entry(path: Path) -> tuple[int, int]:
        if not left:
            return raft_newest_entry(path)
        last = left.pop()
        if not last:
            raise BadArchive("read", "it is being written")
        return 1, last

    monkeypatch.setattr(wal, "newest_entry", newest_entry)
    world.make()
    assert world.effects == COLD
    assert left == []


# Without the switch


def test_without_the_switch_nothing_is_armed(world: World) -> None:
    world.make(dead_man_timeout=0)
    assert world.effects == ["settle", "stop", "copy", "start", "archive"]


def test_without_a_switch_too_a_second_operation_is_refused(world: World) -> None:
    world.host.switch = "of a restore"
    with pytest.raises(Refused, match="another operation of quorate.swarm has been running here"):
        world.make(dead_man_timeout=0)
    assert "stop" not in world.host.effects
    assert world.host.switch == "of a restore"


# When something fails in between


def test_the_engine_is_started_when_the_copy_fails(world: World) -> None:
    def fail() -> None:
        raise OSError(28, "No space left on device")

    world.host.state.before["copy"] = fail
    with pytest.raises(SwarmError, match="Could not copy .*No space left on device"):
        world.make()
    assert world.effects == ["settle", "arm", "stop", "copy", "start", "disarm"]
    assert world.host.condition == "manager"
    assert (world.leftovers(), world.archives()) == ([], [])


def test_an_autolocked_manager_is_unlocked_again_when_the_copy_fails(world: World) -> None:
    def fail() -> None:
        raise OSError(28, "No space left on device")

    world.host.join(unlock_key=UNLOCK_KEY)
    world.host.state.before["copy"] = fail
    with pytest.raises(SwarmError, match="Could not copy .*No space left on device"):
        world.make()
    assert world.effects == ["settle", "arm", "stop", "copy", "start", "unlock", "disarm"]
    assert world.host.condition == "manager"


def test_a_copy_that_has_filled_the_disk_is_gone_before_the_start(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail() -> None:
        assert world.leftovers() != []
        raise OSError(28, "No space left on device")

    def look(daemon: Daemon) -> None:
        seen.append(world.leftovers())
        start(daemon)

    seen: list[list[str]] = []
    start = Daemon.start
    monkeypatch.setattr(Daemon, "start", look)
    world.host.state.before["copy"] = fail
    with pytest.raises(SwarmError, match="No space left on device"):
        world.make()
    assert seen == [[]]


def test_space_for_the_start_is_held_while_the_engine_is_stopped(world, monkeypatch):
    """Something else may fill the disk meanwhile, and an engine allocates two WAL segments of 64 MB when it starts."""

    def allocated():
        return sum(path.stat().st_blocks * 512 for path in world.host.state.path.parent.rglob("*"))

    def start_and_measure(daemon):
        seen.append(allocated())
        start(daemon)

    seen, start = [], Daemon.start
    monkeypatch.setattr(Daemon, "start", start_and_measure)
    world.host.state.before["copy"] = lambda: seen.append(allocated())
    world.make()
    stopped, starting = seen
    assert stopped - starting >= 128_000_000


def test_a_manager_that_fails_after_a_failed_copy_is_reported_with_the_engines_error(world):
    message = "can't initialize raft node: irreparable WAL error: no space left on device"
    info = world.host.as_seen().engine.info()

    def fail():
        swarm = {**info["Swarm"], "LocalNodeState": "error", "ControlAvailable": False, "Error": message}
        world.host.api.answers["/info"] = lambda dummy: [200, {**info, "Swarm": swarm}]
        raise OSError(errno.ENOSPC, "No space left on device")

    world.host.state.before["copy"] = fail
    with pytest.raises(SwarmError) as caught:
        world.make()
    assert message in str(caught.value)
    assert "There is no archive either: Could not copy" in str(caught.value)


def test_the_engine_is_started_when_it_did_not_stop(world: World) -> None:
    world.host.refuse["stop"] = 1
    with pytest.raises(DaemonFailed, match="Could not stop docker and its socket"):
        world.make()
    assert world.effects == ["settle", "arm", "stop", "start", "disarm"]
    assert world.leftovers() == []


def test_the_engine_is_started_when_the_run_is_interrupted(world: World) -> None:
    def interrupt() -> None:
        raise KeyboardInterrupt

    world.host.state.before["copy"] = interrupt
    with pytest.raises(KeyboardInterrupt):
        world.make()
    assert world.effects == ["settle", "arm", "stop", "copy", "start", "disarm"]
    assert world.leftovers() == []


def test_a_copy_during_which_the_engine_was_started_is_no_backup(world: World) -> None:
    """Somebody did not want to wait."""
    world.host.state.before["copy"] = lambda: world.host.run(["systemctl", "start", SERVICE])
    with pytest.raises(DaemonFailed) as caught:
        world.make()
    assert "docker.socket, docker.service was started before the copy was complete" in str(caught.value)
    assert (world.archives(), world.leftovers(), world.host.condition) == ([], [], "manager")


def test_the_switch_stays_armed_when_the_engine_does_not_start(world: World) -> None:
    world.host.refuse["start"] = 1
    with pytest.raises(DaemonFailed, match="Could not start docker"):
        world.make()
    assert world.effects == ["settle", "arm", "stop", "copy", "start"]
    assert world.host.switch is not None
    assert (world.leftovers(), world.archives()) == ([], [])


def test_the_switch_stays_armed_when_the_engine_does_not_answer(world: World) -> None:
    def be_deaf() -> None:
        world.host.api.answers["/version"] = requests.exceptions.ConnectionError("connection refused")

    world.host.state.before["copy"] = be_deaf
    with pytest.raises(TimedOut, match="reach the engine after its start"):
        world.make()
    assert world.effects[-1] == "start"
    assert world.host.switch is not None


def test_the_archive_is_kept_when_the_manager_does_not_come_back(world: World) -> None:
    world.host.state.before["copy"] = lambda: setattr(world.host, "unknown", 10_000)
    with pytest.raises(SwarmError) as caught:
        world.make()
    assert world.effects == COLD
    (archive,) = world.archives()
    error = caught.value
    assert f"confirm that {M2} is ready and reachable after its start" in str(error)
    assert f"succeeded: the archive {world.directory / archive} is good" in str(error)
    assert error.details["archive"] == str(world.directory / archive)
    assert error.details["downtime"] > 0
    assert verification.verify(world.directory / archive).manifest is not None


@pytest.mark.parametrize(
    ("change", "waiting"),
    [
        (lambda me: me["Status"].update(State="down"), "still lists it as down after 2 more restarts"),
        (lambda me: me["ManagerStatus"].update(Reachability="unreachable"), "this manager (ready)"),
        (lambda me: me.pop("ManagerStatus"), "this manager (ready)"),
    ],
)
def test_back_means_ready_and_reachable(world: World, change: Callable[[Any], Any], waiting: str) -> None:
    world.host.state.before["copy"] = lambda: world.host.change(lambda store: change(world.host.me(store)))
    with pytest.raises(SwarmError) as caught:
        world.make()
    assert waiting in str(caught.value)


def test_older_archives_are_kept_when_the_manager_does_not_come_back(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(pruning, "prune", lambda *dummy, **dummy2: pytest.fail("an archive was removed"))
    world.host.state.before["copy"] = lambda: setattr(world.host, "unknown", 10_000)
    with pytest.raises(SwarmError):
        world.make(keep=1)


def test_a_key_that_was_rotated_meanwhile_is_told_and_the_copy_cannot_be_opened(world: World) -> None:
    world.host.join(unlock_key=UNLOCK_KEY)
    world.host.state.before["copy"] = lambda: world.host.write(NODE_KEY, node_key_pem(OTHER_UNLOCK_KEY))
    with pytest.raises(SwarmError) as caught:
        world.make()
    assert isinstance(caught.value.__cause__, WrongKey)
    assert "rotated" in str(caught.value) and "quorate.swarm.unlock" in str(caught.value)
    assert "There is no archive either" in str(caught.value)
    assert (world.effects[-2:], world.archives(), world.leftovers()) == (["disarm", "unlock"], [], [])
    assert "SWMKEY" not in f"{caught.value} {caught.value.details}"


def test_autolock_that_was_switched_on_meanwhile_is_told(world: World) -> None:
    world.host.state.before["copy"] = lambda: world.host.write(NODE_KEY, node_key_pem(UNLOCK_KEY))
    with pytest.raises(SwarmError, match="autolock was switched on meanwhile"):
        world.make()
    assert "unlock" not in world.effects


def test_an_unlock_that_hangs_is_judged_by_the_state(world: World) -> None:
    """Without quorum the request never returns, although the node is unlocked at once."""
    world.host.join(unlock_key=UNLOCK_KEY)
    unlock = world.host.api.answers["POST /swarm/unlock"]

    def hang(request: Any) -> Any:
        assert request.timeout == 5
        unlock(request)  # type: ignore[operator]
        raise requests.exceptions.ReadTimeout("Read timed out. (read timeout=5)")

    world.host.api.answers["POST /swarm/unlock"] = hang
    world.make()
    assert world.host.condition == "manager"


@pytest.mark.parametrize("method", ["cold", "hot"])
def test_a_copy_of_another_swarm_is_no_backup(world: World, method: str) -> None:
    other = FakeHost(world.directory.parent / "other", FakeApi()).join(cluster="green")
    certificate = (other.state.path / "certificates/swarm-node.crt").read_bytes()
    backup = world.backup(method=method)
    backup.prepare()
    world.host.state.before["copy"] = lambda: world.host.write("certificates/swarm-node.crt", certificate)
    with pytest.raises(BadArchive, match="it belongs to node id-m2 of swarm green, not to id-m2 of blue"):
        backup.run()
    assert (world.archives(), world.leftovers()) == ([], [])


def test_a_copy_without_the_settling_entry_is_no_backup(world: World) -> None:
    def forget() -> None:
        world.host.change(lambda store: store.update(commit=39, last=39))

    world.host.state.before["copy"] = forget
    with pytest.raises(BadArchive) as caught:
        world.make()
    assert "its raft store is committed up to entry 39, and the swarm was at 40 before the copy" in str(caught.value)
    assert world.effects[-1] == "disarm"
    assert (world.archives(), world.leftovers(), world.host.condition) == ([], [], "manager")


def test_an_archive_gets_its_name_when_the_manager_is_back(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    def look(backup: Resumption) -> None:
        seen.append(world.archives())
        wait(backup)

    seen: list[list[str]] = []
    wait = Resumption._wait_until_ready
    monkeypatch.setattr(Resumption, "_wait_until_ready", look)
    archive = Path(world.make()["archive"]).name
    ((partial,),) = seen
    assert partial.startswith(f".{archive}.")
    assert world.archives() == [archive]


def test_both_are_told_when_neither_the_manager_comes_back_nor_an_archive_is_made(world: World) -> None:
    def forget() -> None:
        world.host.unknown = 10_000
        world.host.change(lambda store: store.update(commit=39, last=39))

    world.host.state.before["copy"] = forget
    with pytest.raises(SwarmError) as caught:
        world.make()
    error = str(caught.value)
    assert f"confirm that {M2} is ready and reachable after its start" in error
    assert "There is no archive either: Could not check the copy" in error
    assert error.count("timed out after") == 1
    assert (world.archives(), world.leftovers()) == ([], [])


def test_the_copy_is_removed_when_the_archive_cannot_be_written(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    def full(**dummy: Any) -> Any:
        raise SwarmError("write the archive", "No space left on device")

    monkeypatch.setattr(writing, "create_archive", full)
    with pytest.raises(SwarmError, match="No space left"):
        world.make()
    assert (world.leftovers(), world.host.condition, world.host.switch) == ([], "manager", None)


# Hot


def test_a_hot_backup_stops_nothing(world: World) -> None:
    result = world.make(method="hot")
    assert world.effects == ["settle", "copy", "archive"]
    assert (result["downtime"], result["manifest"]["method"]) == (0.0, "hot")
    assert [entry["step"] for entry in result["steps"]] == [
        "write a settling entry",
        "copy while running",
        "write and verify the archive",
    ]
    assert world.leftovers() == []


@pytest.mark.parametrize("count", [1, 3])
def test_a_hot_backup_may_be_one_of_the_leader(world: World, count: int) -> None:
    world.host = FakeHost(world.directory.parent / "m1", world.host.api, node="m1", address="192.0.2.1")
    world.host.join(managers=count)
    world.make(method="hot")
    assert world.effects == ["settle", "copy", "archive"]


def test_the_raft_store_of_a_hot_backup_holds_the_last_real_change(world: World) -> None:
    raft = world.make(method="hot")["manifest"]["raft"]
    assert (raft["commit_index"], raft["last_index"]) == (40, 41)


@pytest.mark.parametrize(
    "problem", [BadArchive("read", "the chain of checksums is broken"), FileNotFoundError(2, "No such file", "0.tmp")]
)
def test_a_hot_copy_that_was_caught_between_two_files_is_made_again(
    world: World, clock: Clock, problem: Exception
) -> None:
    problems = [problem, problem]

    def catch() -> None:
        if problems:
            raise problems.pop()

    world.host.state.before["copy"] = catch
    world.make(method="hot")
    assert world.effects == ["settle", "copy", "copy", "copy", "archive"]
    assert clock.pauses == [1, 1]
    assert world.leftovers() == []


def test_a_key_that_is_rotated_while_a_hot_copy_is_made_is_fetched_anew(world: World) -> None:
    world.host.join(unlock_key=UNLOCK_KEY)
    rotations = [OTHER_UNLOCK_KEY]

    def rotate() -> None:
        if rotations:
            key = rotations.pop()
            world.host.change(lambda store: store.update(unlock_key=key))
            world.host.write(NODE_KEY, node_key_pem(key))

    world.host.state.before["copy"] = rotate
    result = world.make(method="hot")
    assert result["manifest"]["unlock_key_fingerprint"] == fingerprint(bytes(32))
    assert {UNLOCK_KEY, OTHER_UNLOCK_KEY} <= set(world.hidden)


def test_a_copy_whose_store_names_another_key_than_its_key_file_is_not_archived(world):
    world.host.join(unlock_key=UNLOCK_KEY)
    rotation = [
        lambda: world.host.change(lambda store: store.update(unlock_key=OTHER_UNLOCK_KEY)),
        lambda: world.host.write(NODE_KEY, node_key_pem(OTHER_UNLOCK_KEY)),
    ]

    def advance():
        step = rotation.pop(0)
        step()

    world.host.state.before["copy"] = advance
    assert world.make(method="hot")["manifest"]["unlock_key_fingerprint"] == fingerprint(bytes(32))
    assert world.effects == ["settle", "copy", "copy", "archive"]


def test_a_cold_backup_that_meets_a_rotation_fails_with_the_manager_running(world):
    world.host.join(unlock_key=UNLOCK_KEY)
    world.host.state.before["copy"] = lambda: world.host.change(lambda store: store.update(unlock_key=OTHER_UNLOCK_KEY))
    with pytest.raises(BadArchive, match=r"the unlock key changed during the backup.*Run again"):
        world.make(method="cold")
    assert world.host.condition == "manager"
    assert "archive" not in world.effects


def test_a_hot_copy_is_given_up_after_three_attempts(world: World) -> None:
    def catch() -> None:
        raise BadArchive("read", "the chain of checksums is broken")

    world.host.state.before["copy"] = catch
    with pytest.raises(BadArchive, match="the chain of checksums is broken"):
        world.make(method="hot")
    assert world.effects == ["settle", "copy", "copy", "copy"]
    assert (world.leftovers(), world.archives()) == ([], [])


def test_a_hot_copy_is_removed_whatever_fails(world: World) -> None:
    def fill_the_disk() -> None:
        raise OSError(28, "No space left on device")

    world.host.state.before["copy"] = fill_the_disk
    with pytest.raises(OSError, match="No space left on device"):
        world.make(method="hot")
    assert world.leftovers() == []


def test_a_hot_backup_does_not_remove_what_another_run_may_need(world: World) -> None:
    folder = world.host.state.create_work_folder("restore")
    world.make(method="hot")
    assert folder.is_dir()


def test_an_engine_with_a_damaged_log_is_not_stopped(world, monkeypatch):
    def damaged(*args, **options):
        raise BadArchive("read the log", "the checksum is wrong")

    monkeypatch.setattr(raft_store, "position", damaged)
    with pytest.raises(Refused, match="would not start again: the raft store is damaged.*the checksum is wrong"):
        world.make()
    assert world.host.effects == []


def test_data_of_tasks_that_a_released_hold_has_started_is_checked_too(world, monkeypatch):
    def release(*args, **options):
        refusal = Refused("stop m2", "db would start on an empty volume")
        monkeypatch.setattr(Impact, "refusal", lambda *args, **options: refusal)
        return ["Released db"]

    monkeypatch.setattr(module, "release_leftovers", release)
    assert "db would start on an empty volume" in str(refused(world, Refused))


def test_standalone_containers_are_started_when_the_manager_does_not_come_back(world, monkeypatch):
    monkeypatch.setattr(own_workloads, "start_containers", lambda host: world.effects.append("containers"))
    world.host.state.before["copy"] = lambda: setattr(world.host, "unknown", 10_000)
    with pytest.raises(SwarmError, match="ready and reachable after its start"):
        world.make()
    assert world.effects == [*COLD, "containers"]


def test_settle_timeout_limits_the_wait_before_the_backup(world):
    world.host.change(lambda store: store["nodes"][3]["Status"].update(State="unknown"))
    error = str(refused(world, Unsettled, settle_timeout=7))
    assert "timed out after 7 s" in error and "increase settle_timeout" in error


def lose_third_manager(world):
    world.host.change(lambda store: store["nodes"][2]["ManagerStatus"].update(Reachability="unreachable"))


def test_a_manager_that_is_lost_after_the_first_check_prevents_the_stop(world):
    backup = world.backup()
    backup.prepare()
    lose_third_manager(world)
    with pytest.raises(Refused, match="1 of 3 managers are reachable"):
        backup.run()
    assert world.effects == ["settle"]


def test_the_later_of_two_backups_waits_until_the_stop_of_the_earlier_one_shows(world, monkeypatch):
    world.host.change(lambda store: store["nodes"][2].update(UpdatedAt="2026-01-01T00:00:00.5Z"))
    world.host.change(lambda store: world.host.me(store).update(UpdatedAt="2026-01-01T00:00:01.5Z"))
    backup = world.backup()
    backup.prepare()
    monkeypatch.setattr("time.sleep", lambda seconds: lose_third_manager(world))
    with pytest.raises(Refused, match="1 of 3 managers are reachable"):
        backup.run()
    assert world.effects == ["settle"]


def test_a_leader_that_still_leads_after_the_handover_is_not_stopped(world, monkeypatch):
    be_leader(world)
    monkeypatch.setattr(module, "step_down_through", lambda *arguments, check: None)
    assert "reachable follower" in str(refused(world, TimedOut, leader="step_down", peer_docker_host=PEER))


def test_a_manager_that_is_lost_during_the_handover_prevents_the_stop(world, monkeypatch):
    def step_down(*arguments, check):
        if not check:
            world.host.join(leader="m1")
            lose_third_manager(world)

    be_leader(world)
    monkeypatch.setattr(module, "step_down_through", step_down)
    with pytest.raises(Refused, match="1 of 3 managers are reachable"):
        world.make(leader="step_down", peer_docker_host=PEER)
    assert world.effects == []


def test_a_service_that_does_not_run_the_engine_is_not_stopped(world, monkeypatch):
    monkeypatch.setattr(daemon, "find_engine", lambda data_root: object())
    monkeypatch.setattr(daemon, "foreign_service", lambda *arguments: "second.service")
    assert "runs in second.service" in str(refused(world, Refused))


def test_a_cold_backup_does_not_prune_hot_archives(world):
    hot = world.make(method="hot", keep=1)["archive"]
    assert world.make(is_changed=True, keep=1)["removed"] == []
    assert Path(hot).exists()


def test_a_copy_of_another_manager_is_not_archived(world):
    def swap_identity():
        world.host.hostname = "m3"
        world.host.join()

    world.host.state.before["copy"] = swap_identity
    with pytest.raises(SwarmError, match="belongs to node id-m3"):
        world.make()
    assert world.archives() == []


def test_a_lost_quorum_is_reported_without_waiting_for_the_swarm_to_settle(world, clock):
    lose_quorum(world)
    began = clock.now
    refused(world, QuorumLost, wait_timeout=600)
    assert clock.now - began < 600


def test_a_missing_crc32c_is_told_before_the_engine_stops(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(crc32c, "HAS_CRC32C", False)
    with pytest.raises(MissingLibrary, match="Install python3-crc32c"):
        world.make()
    assert world.effects == []
