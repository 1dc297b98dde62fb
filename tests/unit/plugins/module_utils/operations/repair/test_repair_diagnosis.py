# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The diagnosis and the file repairs, on the state of a real manager and its worker.

fixtures/manager-and-worker.tar.xz has the state directories of two stopped engines 28.5, without the zeros at the end of
the log. The worker had run twelve tasks.
"""

from __future__ import annotations

import base64
import dataclasses
import hashlib
import json
import os
import shutil
import subprocess
import tarfile
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from cryptography import x509

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import DaemonFailed, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host import disk
from ansible_collections.quorate.swarm.plugins.module_utils.host.network.addresses import HostAddress
from ansible_collections.quorate.swarm.plugins.module_utils.module import Host
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery import force_new_cluster
from ansible_collections.quorate.swarm.plugins.module_utils.operations.repair import (
    alone,
    diagnosis,
    in_place,
    repair,
    trial,
)
from ansible_collections.quorate.swarm.plugins.module_utils.operations.repair.files import issue_certificate
from ansible_collections.quorate.swarm.plugins.module_utils.operations.repair.protection import settle_interrupted_swap
from ansible_collections.quorate.swarm.plugins.module_utils.operations.repair.stored import StoredState
from ansible_collections.quorate.swarm.plugins.module_utils.operations.repair.worker_identity import identity_of
from ansible_collections.quorate.swarm.plugins.module_utils.raft import wal
from ansible_collections.quorate.swarm.plugins.module_utils.results.forced_cluster import Peer
from ansible_collections.quorate.swarm.plugins.module_utils.results.repair import IdentityRequest
from ansible_collections.quorate.swarm.plugins.module_utils.state.directory import StateDir
from ansible_collections.quorate.swarm.plugins.module_utils.state.facts import check_state
from ansible_collections.quorate.swarm.plugins.module_utils.state.node_keys import unlock_key_text
from ansible_collections.quorate.swarm.plugins.module_utils.state.suspension import suspend
from ansible_collections.quorate.swarm.plugins.module_utils.state.task_database import task_database_damage
from ansible_collections.quorate.swarm.plugins.modules import swarm_repair
from ansible_collections.quorate.swarm.tests.unit import real_states
from ansible_collections.quorate.swarm.tests.unit.programs import needs

RECORDED = 1798236700
YEAR = 365 * 86400
LATER = RECORDED + 21 * YEAR
ROOT_CA = "certificates/swarm-root-ca.crt"
CERTIFICATE = "certificates/swarm-node.crt"


@pytest.fixture
def nodes(tmp_path, monkeypatch):
    """The state directories of the manager and the worker, at the time of their recording."""
    real_states.use_small_segments(monkeypatch)
    monkeypatch.setattr(time, "time", lambda: RECORDED)
    with tarfile.open(real_states.STATES.with_name("manager-and-worker.tar.xz")) as tar:
        for member in filter(tarfile.TarInfo.isfile, tar):
            host, dummy, name = member.name.partition("/")
            path = tmp_path / host / "swarm" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(tar.extractfile(member).read())
            if path.suffix == ".wal":
                os.truncate(path, wal.SEGMENT_SIZE)
    return tmp_path / "m1/swarm", tmp_path / "w1/swarm"


@pytest.fixture
def run(monkeypatch):
    """Runs the operation on a state directory, as if its engine were in some state. Nothing is booted or restarted."""
    monkeypatch.setattr(diagnosis, "start_problems", lambda host, kinds: [])
    monkeypatch.setattr(in_place, "boot", lambda *dummy: None)
    monkeypatch.setattr(in_place, "_restart", lambda *dummy: None)

    def operation(directory: Path, state="daemon_down", *, check=True, known_keys=(), **options):
        monkeypatch.setattr(diagnosis, "engine_state", lambda host: (state, "no space left on device"))
        monkeypatch.setattr(repair, "engine_state", diagnosis.engine_state)
        monkeypatch.setattr(diagnosis, "read_stored_state", lambda host, is_manager: StoredState(directory, known_keys))
        defaults = {name: option.get("default") for name, option in swarm_repair.ARGUMENTS.items()}
        params = {**defaults, "service_name": "docker", "unlock_keys": [], **options}
        host = Host(params, lambda argv: (1, "", ""), check=check, hide=lambda secret: None, warn=pytest.fail)
        host.state = StateDir(directory)
        host.engine = SimpleNamespace()
        host.addresses = [HostAddress(f"10.78.33.{number}", 24, f"eth{number}", "permanent") for number in (11, 12)]
        return repair.repair(host)

    return operation


def files(directory):
    return {path.relative_to(directory): path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def garble(directory, offset):
    (segment,) = directory.glob("raft/wal*/*.wal")
    with open(segment, "r+b") as file:
        file.seek(offset)
        file.write(b"garbled!")


def test_the_loss_names_the_copy_that_the_engine_made_before_it_cut_the_log(nodes, run):
    (segment,) = nodes[0].glob("raft/wal*/*.wal")
    uncut = segment.with_suffix(".wal.broken")
    uncut.write_bytes(segment.read_bytes())
    os.truncate(segment, 20001)
    assert str(uncut) in run(nodes[0]).loss.summary[-1]


def test_intact_nodes_need_nothing(nodes, run):
    assert [(run(node).method, run(node).damage) for node in nodes] == [("none", [])] * 2


@pytest.mark.parametrize(
    ("state", "name", "method"),
    [
        ("daemon_down", "state.json", "alone"),
        ("manager", "state.json", "in_place"),
        ("error", "", "alone"),
        ("daemon_down", "raft", "alone"),
        ("manager", "raft", "replicate"),
        ("unsettled", "raft", "replicate"),
    ],
)
def test_an_engine_that_has_loaded_its_swarm_is_never_restarted(nodes, run, monkeypatch, state, name, method):
    monkeypatch.setattr(diagnosis, "_CONFIRM", 0)
    if name == "raft":
        garble(nodes[0], 20000)
    elif name:
        (nodes[0] / name).write_bytes(b"")
    before = files(nodes[0].parent)
    assert run(nodes[0], state).method == method
    if method == "replicate":
        with pytest.raises(Refused):
            run(nodes[0], state, check=False)
    assert files(nodes[0].parent) == before


def test_a_new_certificate_has_the_content_of_dockers_own(nodes, run):
    def content(pem):
        certificate = x509.load_pem_x509_certificate(pem)
        return certificate.subject, certificate.issuer, list(certificate.extensions)

    manager, worker = nodes
    originals = [(node / CERTIFICATE).read_bytes() for node in nodes]
    for node in nodes:
        (node / CERTIFICATE).unlink()
        assert "would delete everything" in run(node).start_hazard
    identity = identity_of(StoredState(manager, []), run(worker).identity_request, check=False)

    run(manager, "manager", check=False)
    run(worker, check=False, worker_identity=encode(identity))

    assert [content((node / CERTIFICATE).read_bytes()) for node in nodes] == list(map(content, originals))
    assert [check_state(node).role for node in nodes] == ["manager", "worker"]


def test_lost_state_files_are_written_as_docker_had_them(nodes, run):
    manager, worker = nodes
    for node in nodes:
        before = {name: json.loads((node / name).read_bytes()) for name in ("state.json", "docker-state.json")}
        for name in before:
            (node / name).write_bytes(b"{")
        request = run(node).identity_request
        identity = request and encode(identity_of(StoredState(manager, []), request, check=False))

        result = run(node, "manager" if node == manager else "error", check=False, worker_identity=identity)

        assert json.loads((node / "state.json").read_bytes()) == before["state.json"]
        written = json.loads((node / "docker-state.json").read_bytes())
        for key in ("RemoteAddr", "ListenAddr", "AdvertiseAddr", "DataPathAddr"):
            assert written[key] == before["docker-state.json"][key]
        assert set(files(Path(result.quarantine)).values()) == {b"{"}
    assert not list(worker.glob("*.suspended"))


def test_the_inventory_provides_the_lost_addresses(nodes, run):
    (nodes[0] / "docker-state.json").unlink()
    run(nodes[0], "manager", check=False, listen_address="eth11", data_path_address="eth12")
    written = json.loads((nodes[0] / "docker-state.json").read_bytes())
    assert (written["ListenAddr"], written["DataPathAddr"]) == ("10.78.33.11:2377", "10.78.33.12")


def test_only_a_key_that_the_swarm_has_certified_for_a_worker_gets_a_certificate(nodes, tmp_path):
    manager = StoredState(nodes[0], [])
    stranger = StoredState(real_states.lay_out("28.5-follower", tmp_path / "other").path, [])
    worker = StoredState(nodes[1], [])
    for key_of, certificate_of in ((stranger, stranger), (stranger, worker), (manager, manager)):
        parts = key_of.public_key, certificate_of.certificate.content
        with pytest.raises(Refused):
            identity_of(manager, IdentityRequest(*(base64.b64encode(part).decode() for part in parts)), check=False)


@pytest.mark.parametrize("wrong", ["check mode", "other node", "incomplete"])
def test_a_worker_refuses_an_unusable_identity(nodes, run, wrong):
    manager, worker = nodes
    (worker / CERTIFICATE).unlink()
    request = run(worker).identity_request
    identity = encode(identity_of(StoredState(manager, []), request, check=wrong == "check mode"))
    if wrong == "other node":
        identity["certificate"] = base64.b64encode((manager / CERTIFICATE).read_bytes()).decode()
    elif wrong == "incomplete":
        del identity["managers"]
    before = files(worker.parent)
    with pytest.raises(Refused, match="worker_identity"):
        run(worker, check=False, worker_identity=identity)
    assert files(worker.parent) == before


def test_a_failed_trial_leaves_the_state_as_it_was(nodes, run, monkeypatch, tmp_path):
    def fail(host, *dummy):
        assert not (host.state.path / "docker-state.json").exists()
        raise DaemonFailed("boot")

    state = real_states.lay_out("28.5-follower", tmp_path / "m2/swarm")
    monkeypatch.setattr(time, "time", lambda: state.recorded)
    monkeypatch.setattr(in_place, "boot", fail)
    (state.path / CERTIFICATE).unlink()
    before = files(state.path.parent)
    with pytest.raises(DaemonFailed):
        run(state.path, check=False)
    assert files(state.path.parent) == before


@pytest.mark.parametrize(("days", "obstacle", "kinds"), [(-2, "host", ["engine"]), (91, "", ["certificate"])])
def test_a_certificate_from_the_future_means_a_wrong_clock(nodes, run, monkeypatch, days, obstacle, kinds):
    monkeypatch.setattr(time, "time", lambda: RECORDED + days * 86400)
    result = run(nodes[0], "error")
    assert (result.obstacle, [damage.kind for damage in result.damage]) == (obstacle, kinds)


@pytest.mark.parametrize("name", ["certificates/swarm-node.key", "raft"])
def test_without_key_or_history_the_refusal_is_final(nodes, run, name):
    if name == "raft":
        garble(nodes[0], 300)
    else:
        (nodes[0] / name).unlink()
    assert run(nodes[0]).obstacle == "state"


def quarantine_of(directory):
    """The original, as a repair leaves it when it is interrupted during or after the swap."""
    quarantine = shutil.copytree(directory, directory.with_name("swarm.quarantine-20260101T000000Z"))
    suspend(quarantine)
    return quarantine


def test_a_swapped_in_raft_store_stays_although_its_key_is_lost(nodes, run):
    manager = nodes[0]
    original = files(manager)
    quarantine = quarantine_of(manager)
    (manager / "certificates/swarm-node.key").unlink()
    newer = files(manager)

    with pytest.raises(Refused, match="without its key"):
        run(manager, check=False)

    assert (files(manager), files(quarantine)) == (newer, original)


@pytest.mark.parametrize("content", ["no directory", "nothing", "state.json", "docker-state.json.suspended"])
def test_an_interrupted_swap_is_undone_without_deleting_a_file(nodes, content):
    manager = nodes[0]
    quarantine = quarantine_of(manager)
    original = files(quarantine)  # it stays suspended until it is repaired
    shutil.rmtree(manager)
    if content != "no directory":
        manager.mkdir()
    expected = [{Path(content): b"newer"}] if "json" in content else []
    if expected:
        (manager / content).write_bytes(b"newer")

    settle_interrupted_swap(SimpleNamespace(state=StateDir(manager)))

    assert files(manager) == original and not quarantine.exists()
    assert [files(aside) for aside in manager.parent.glob("swarm.*")] == expected


def test_a_truncated_or_overwritten_tasks_db_is_found(nodes):
    path = nodes[1] / "worker/tasks.db"
    whole = path.read_bytes()
    assert task_database_damage(path) == ""
    for content in (whole[:5000], whole[:12288], whole[:8192] + bytes(len(whole) - 8192), b"x" * len(whole)):
        path.write_bytes(content)
        assert task_database_damage(path)
    path.write_bytes(b"")
    assert task_database_damage(path) == ""


@pytest.mark.parametrize("reason", ["allow_dropping_committed", "down_managers", "trial alone", "trial in place"])
def test_a_refused_repair_leaves_the_network_database_in_place(nodes, run, monkeypatch, tmp_path, reason):
    def fail(*dummy):
        raise Refused("boot", reason)

    monkeypatch.setattr(alone.RepairAlone, "require_replaceable", lambda self: None)
    monkeypatch.setattr(alone.RepairAlone, "plan_workloads", lambda *dummy: None)
    monkeypatch.setattr(
        force_new_cluster, "probe_all", lambda found, cluster_id, monitor=None: [Peer(at, "silent", "") for at in found]
    )
    directory = nodes[0]
    if reason in ("down_managers", "trial in place"):
        state = real_states.lay_out("28.5-follower", tmp_path / "m2/swarm")
        monkeypatch.setattr(time, "time", lambda: state.recorded)
        directory = state.path
    if reason == "allow_dropping_committed":
        garble(directory, 20000)
    elif reason.startswith("trial"):
        monkeypatch.setattr(alone, "boot", fail)
        monkeypatch.setattr(in_place, "boot", fail)
    database = directory.parent / "network/files/local-kv.db"
    database.parent.mkdir(parents=True)
    database.write_bytes(b"x" * 32768)
    assert "network_database" in [damage.kind for damage in run(directory).damage]
    before = files(directory.parent)

    with pytest.raises(Refused, match=reason):
        run(directory, check=False, force_new_cluster=reason == "down_managers", wait_timeout=1)

    assert files(directory.parent).keys() == before.keys() and files(directory.parent) == before


@pytest.fixture
def expired(nodes, monkeypatch):
    """The nodes when their root CA, which Docker has issued for 20 years, has expired."""
    monkeypatch.setattr(time, "time", lambda: LATER)
    return nodes


def is_valid_for_openssl(root_ca, certificate, moment):
    command = ["openssl", "verify", "-check_ss_sig", "-attime", str(moment), "-CAfile", root_ca, certificate]
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


@pytest.mark.parametrize("state", ["manager", "error"])
@needs("openssl")
def test_an_expired_root_ca_is_extended_in_a_copy(expired, run, monkeypatch, tmp_path, state):
    (manager, worker), copy = expired, tmp_path / "copy"
    monkeypatch.setattr(alone.RepairAlone, "run", lambda self, loss: trial.write_copy(self._diagnosis, copy) and None)
    before, request = files(manager), run(worker, "worker").identity_request
    assert identity_of(StoredState(manager, []), request, check=True).node_id
    with pytest.raises(Refused, match="expired"):
        identity_of(StoredState(manager, []), request, check=False)

    assert run(manager, state, check=False, wait_timeout=1).method == "alone"

    old, new = StoredState(manager, []).cluster, StoredState(copy, []).cluster
    assert files(manager) == before and run(copy).damage == []
    assert (new.root_ca_key, new.root_ca_certificate) == (old.root_ca_key, (copy / ROOT_CA).read_bytes())
    assert is_valid_for_openssl(copy / ROOT_CA, worker / CERTIFICATE, RECORDED)
    assert [is_valid_for_openssl(copy / ROOT_CA, copy / ROOT_CA, LATER + age * YEAR) for age in (19, 21)] == [
        True,
        False,
    ]
    for role, token in new.join_tokens.items():
        prefix, digest, secret = token.rsplit("-", 2)
        assert (prefix, len(digest), secret) == ("SWMTKN-1", 50, old.join_tokens[role][-25:])
        assert int(digest, 36) == int(hashlib.sha256(new.root_ca_certificate).hexdigest(), 16)
    identity = encode(identity_of(StoredState(copy, []), request, check=False))
    assert run(worker, "worker", check=False, worker_identity=identity).method == "restart"
    assert all(is_valid_for_openssl(node / ROOT_CA, node / CERTIFICATE, LATER) for node in (copy, worker))


def test_an_expired_root_ca_is_not_extended_beside_other_managers(expired, run, tmp_path):
    directory = real_states.lay_out("28.5-follower", tmp_path / "m2/swarm").path
    with pytest.raises(Refused, match="other managers must be stopped"):
        run(directory, "manager", check=False)
    assert run(directory, "manager", force_new_cluster=True).method == "alone"


def test_an_expired_root_ca_needs_the_unlock_key_although_the_engine_knows_it(expired, run, tmp_path):
    state = real_states.lay_out("28.5-locked", tmp_path / "m2/swarm")
    for given, obstacle in (([], "unlock_key"), ([unlock_key_text(state.unlock_key)], "")):
        assert run(state.path, "manager", known_keys=[state.unlock_key], unlock_keys=given).obstacle == obstacle


def test_an_expired_root_ca_without_its_key_is_refused(expired, run, monkeypatch):
    monkeypatch.setattr(
        StoredState, "cluster", dataclasses.replace(StoredState(expired[0], []).cluster, root_ca_key=b"")
    )
    with pytest.raises(Refused, match="root CA has expired, and only the external"):
        run(expired[0], "manager", check=False)


def test_a_repair_without_room_for_a_copy_is_refused(nodes, run, monkeypatch):
    (nodes[0] / CERTIFICATE).unlink()
    before = files(nodes[0].parent)
    monkeypatch.setattr(disk, "room", lambda place: 0)
    with pytest.raises(Refused, match="no room for a copy"):
        run(nodes[0], check=False)
    assert files(nodes[0].parent) == before


def test_a_worker_is_not_repaired_without_its_new_identity(nodes, run):
    (nodes[1] / CERTIFICATE).unlink()
    before = files(nodes[1].parent)
    with pytest.raises(Refused, match="needs worker_identity"):
        run(nodes[1], check=False)
    assert files(nodes[1].parent) == before


def test_a_running_manager_with_a_damaged_log_is_not_to_be_restarted(nodes, run):
    garble(nodes[0], 20000)
    with pytest.raises(Refused, match="Do not restart the engine"):
        run(nodes[0], "manager", check=False)


@pytest.mark.parametrize("preview", [False, True])
def test_no_new_cluster_is_forced_on_a_state_that_cannot_be_replaced(nodes, run, monkeypatch, preview):
    monkeypatch.setattr(alone.RepairAlone, "replacement_checks", lambda self: [self.state.require_renamable])
    garble(nodes[0], 20000)
    nodes[0].rename(nodes[0].with_name("disk"))
    nodes[0].symlink_to("disk")
    with pytest.raises(Refused, match="cannot be renamed"):
        run(nodes[0], check=False, preview=preview, wait_timeout=1)


def test_no_certificate_is_issued_for_an_external_ca(nodes):
    stored = StoredState(nodes[0], ())
    external = SimpleNamespace(
        cluster=dataclasses.replace(stored.cluster, root_ca_key=b""), cluster_object=stored.cluster_object
    )
    with pytest.raises(Refused, match="external certificate authority"):
        issue_certificate(external, "n" * 25, "manager", stored.public_key)
