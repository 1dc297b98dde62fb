# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook works on one autolocked swarm, while all that its worker gets by SSH and has on its disk is searched.

The tests are the steps of one history. After each, all that the worker has ever got is compared with all secrets so far.
"""

from __future__ import annotations

import base64
import hashlib
import ipaddress
import json
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from helpers import canaries, damage
from helpers.backup import DIRECTORY, ask, create_service, nodes, wait_until_healthy
from helpers.data import Repository, password_of
from helpers.escrow import Escrow
from helpers.restore import engine_off, knows_of_loss, managers
from helpers.runner import RunPlaybook
from helpers.s3 import Bucket, s3_server
from helpers.watch import BACKUP_PASSWORD
from helpers.wiretap import Wiretap, wiretap, write_tapped_inventory

from quorate_lab import Lab
from quorate_lab.process import wait_until

pytestmark = pytest.mark.sequence

TESTS = Path(__file__).resolve().parents[1]
PLAYBOOKS = {file.stem for file in (TESTS.parent / "playbooks").glob("*.yml")}
MANAGERS = {"m1", "m2", "m3"}


@dataclass(repr=False)
class Site:
    lab: Lab
    playbook: RunPlaybook
    directory: Path
    bucket: Bucket
    tap: Wiretap
    escrow: Escrow
    texts: dict[str, str] = field(default_factory=dict)  #: of each volume
    forbidden: dict[bytes, str] = field(default_factory=dict)  #: what each is
    addresses: dict[str, str] = field(default_factory=dict)  #: the new one of each renumbered host
    played: set[str] = field(default_factory=set)

    @property
    def repository(self):
        return Repository(self.bucket.repository(), self.bucket.environment, BACKUP_PASSWORD)

    def forbid(self, what, secret):
        self.forbidden.setdefault(secret.encode() if isinstance(secret, str) else secret, what)

    def play(self, name, *, statuses=(0,), **variables):
        place = {"repository": self.bucket.repository(), "environment": self.bucket.environment, "initialize": True}
        settings = {
            "swarm_data_repository": place,
            "swarm_data_copies": [{"name": "second", "directory": str(self.directory / "second")}],
            "swarm_copies": [str(self.directory / "archives")],
            **self.escrow.configuration,
        }
        inventory = write_tapped_inventory(self.tap, self.directory / "inventory")
        for old, new in self.addresses.items():
            inventory.write_text(inventory.read_text().replace(old, new))
        run = self.playbook(
            self.lab, name, {**settings, **variables}, self.escrow.args, check_rc=False, inventory=inventory
        )
        self.played.add(name)
        self._learn_secrets()
        assert self.found() == {}
        assert not [content for content in self.tap.got if is_archive(content)]
        assert run.rc in statuses, run.readable()[-8000:]
        return run

    def found(self, needles=None):
        self.tap.catch_up()
        return self.tap.got.find(needles or self.forbidden)

    def has_got(self, text):
        return bool(self.found({text.encode(): "it"}))

    def _learn_secrets(self):
        for entry in self.escrow.entries():
            self.forbid("an unlock key", base64.b64decode(entry["key"].removeprefix("SWMKEY-1-") + "="))
        for host in (host for host in self.lab.hosts.values() if host.name in MANAGERS):
            status, swarm = host.api("GET", "/swarm")
            if status == 200:
                self.forbid("a manager token", swarm["JoinTokens"]["Manager"].rpartition("-")[2])
            for archive in (host.disk / DIRECTORY.lstrip("/")).glob("*.tar.gz"):
                self.forbid("an archive", middle_of(archive))
        for archive in self.directory.glob("archives/*.age"):
            self.forbid("an encrypted archive", middle_of(archive))
        for store in (path.name for path in self.bucket.directory.glob("swarm/volumes*")):
            if "-w1-" not in store:
                self.forbid(f"the password of {store}", password_of(store, BACKUP_PASSWORD))


def middle_of(file):
    content = file.read_bytes()
    return content[len(content) // 2 :][:48]


def is_archive(content):
    """Whether it is a tar file with a raft log."""
    return content[257:262] == b"ustar" and b"/wal-v3-encrypted/" in content


@pytest.fixture(scope="module")
def site(lab_factory, playbook, tmp_path_factory):
    directory = tmp_path_factory.mktemp("site")
    with (
        lab_factory(managers=3, workers=1, form_swarm=False) as lab,
        s3_server(lab) as bucket,
        wiretap(directory / "tap", lab.host("w1")) as tap,
    ):
        site = Site(lab, playbook, directory, bucket, tap, Escrow(directory))
        site.forbid("swarm_backup_password", BACKUP_PASSWORD)
        site.forbid("the password of the quick key of points", password_of_quick_key())
        for name, value in bucket.environment.items():
            site.forbid(name, value)
        yield site


def password_of_quick_key():
    return hashlib.scrypt(
        BACKUP_PASSWORD.encode(), salt=b"quorate.swarm points", n=32768, r=8, p=1, maxmem=2**26, dklen=32
    ).hex()


def test_a_new_swarm(site):
    m1, w1 = site.lab.host("m1"), site.lab.host("w1")
    site.play("prepare")
    site.play("bootstrap", bootstrap_autolock=True)
    assert site.has_got(ask(m1, "GET", "/swarm")["JoinTokens"]["Worker"])
    assert {"an unlock key", "a manager token"} <= set(site.forbidden.values())

    site.forbid("a swarm secret", canaries.create_secret(m1, "password"))
    site.texts["private"] = canaries.deploy(m1, m1, "private", "--secret=password")
    site.texts |= {name: canaries.deploy(m1, m1, name) for name in ("lent", "moved")}
    site.texts["own"] = canaries.deploy(m1, w1, "own")
    for name in ("private", "lent", "moved"):
        site.forbid(f"the volume {name}", site.texts[name])


def test_backups(site):
    site.play("backup")
    site.play("copy_archive", copy_archive_host=holder_of_archives(site).name)
    site.play("backup_data")
    repository = site.repository
    for part in repository.parts():
        if "-w1-" not in part:
            key = json.loads(repository.restic(part, "cat", "masterkey", "--quiet").stdout)
            site.forbid(f"the master key of {part}", base64.b64decode(key["encrypt"]))
    assert site.found() == {}
    assert site.tap.forwarded
    assert site.tap.passwords >= {password_of(repository.store_of("w1"), BACKUP_PASSWORD)}
    assert {"an archive", "an encrypted archive", f"the password of {repository.store_of('m1')}"} <= set(
        site.forbidden.values()
    )


def holder_of_archives(site):
    return next(host for host in site.lab.hosts.values() if any(host.disk.glob(f"{DIRECTORY[1:]}/*.tar.gz")))


def test_verification(site):
    site.play("verify_backup")
    assert "worker" in site.play("verify_backup", verify_backup_host="w1", statuses=(2,)).stdout


def test_playbooks_that_only_read(site):
    site.play("health", statuses=(0, 2))  # its findings depend on the lab's engine
    site.play("report", report_directory=str(site.directory))
    site.play("history")
    site.play("list_backups")


def test_schedule(site):
    site.play("schedule", schedule_host="m1", schedule_inventory="/etc/hosts", schedule_trial=False)


def test_one_volume_of_a_manager_is_restored_on_the_worker(site):
    del site.forbidden[site.texts["lent"].encode()]
    site.play("restore_files", restore_files_source="lent", restore_files_host="w1", restore_files_directory="/srv/out")
    assert [file.read_text() for file in site.tap.host.disk.glob("srv/out/*/file")] == [site.texts["lent"]]
    assert site.has_got(site.texts["lent"])


def test_its_own_volume_is_restored(site):
    canaries.write(site.tap.host, "own")
    site.play("restore_data", restore_data="service/own", restore_data_confirmed=True)
    assert canaries.seen_by_task(site.tap.host, "own") == site.texts["own"]


def test_a_volume_moves_to_it(site):
    del site.forbidden[site.texts["moved"].encode()]
    site.play("move_data", move_data="service/moved", move_data_target="w1", move_data_confirmed=True)
    assert canaries.seen_by_task(site.tap.host, "moved") == site.texts["moved"]


def test_removed_objects_come_back(site):
    m1 = site.lab.host("m1")
    m1.docker("service", "rm", "private")
    m1.docker("secret", "rm", "password")
    site.play("bring_back", bring_back="secret/password", swarm_recovery_point="latest", bring_back_confirmed=True)
    site.play("replay", replay_only="service/private", swarm_archive="latest", replay_start=True, replay_confirmed=True)
    assert canaries.seen_by_task(m1, "private") == site.texts["private"]


def test_maintenance(site):
    m1 = site.lab.host("m1")
    create_service(m1, "web", "--replicas=4")
    site.play("drain_managers", drain_managers_nodes="m3")
    m1.docker("node", "update", "--availability=active", "m3")
    site.play("rebalance", rebalance_services="web")
    m1.docker("service", "rm", "web")
    tasks = site.directory / "patch.yml"
    tasks.write_text("- ansible.builtin.command: touch /var/patched\n")
    site.play("maintain", maintain_tasks=str(tasks), maintain_allow_outage=True, maintain_confirmed=True)
    assert (site.tap.host.disk / "var/patched").exists()


def test_keys(site):
    site.play("rotate_unlock_key")
    site.lab.host("m3").run("systemctl restart docker")
    site.play("unlock")
    site.play("renew_trust", renew_trust_confirmed=True, renew_trust_older_than=0)
    assert list(site.forbidden.values()).count("an unlock key") >= 3


def test_the_worker_is_repaired_and_brought_back(site):
    m1, w1 = site.lab.host("m1"), site.tap.host
    engine_off(w1)
    damage.zero_task_database(w1)
    damage.try_to_start(w1)
    assert site.play("repair", repair_confirmed=True).recap["w1"]["changed"]
    w1.docker("swarm", "leave")
    site.play("bring_nodes_back", bring_nodes_back_host="m1")
    assert ask(w1, "GET", "/info")["Swarm"]["LocalNodeState"] == "active"
    wait_until_healthy(m1)


def replace(lab, name):
    address = lab.host(name).address
    lab.rm(name)
    lab.add(name, address=address)


def test_a_manager_is_replaced_and_another_renumbered(site):
    lab = site.lab
    replace(lab, "m3")
    site.play("rejoin_manager", rejoin_manager_host="m3", rejoin_manager_confirmed=True)
    m2 = lab.host("m2")
    old, new = m2.address, str(ipaddress.ip_address(m2.address) + 40)
    m2.forget_connections()
    m2.run(f"ip address del {old}/24 dev eth0 && ip address add {new}/24 dev eth0")
    site.addresses[old] = new
    site.play("move_manager", move_manager_hosts="m2", move_manager_confirmed=True)
    assert ask(lab.host("m1"), "GET", "/nodes/m2")["ManagerStatus"]["Addr"] == f"{new}:2377"


def test_the_quorum_is_lost(site):
    m1 = site.lab.host("m1")
    lost = [
        node["ManagerStatus"]["Addr"].partition(":")[0] for node in (ask(m1, "GET", f"/nodes/m{n}") for n in (2, 3))
    ]
    site.addresses.clear()
    for name in ("m2", "m3"):
        site.lab.rm(name)
    wait_until(lambda: knows_of_loss(m1), timeout=90, what="the loss of the quorum")
    site.play("recover_quorum", recover_quorum_lost_managers=lost, recover_quorum_confirmed=True)
    assert managers(m1) == {"m1"}


def test_the_last_manager_is_lost(site):
    site.play("backup_data", backup_method="hot")
    replace(site.lab, "m1")
    site.play("restore", swarm_recovery_point="latest", restore_confirmed=True)
    assert canaries.seen_by_task(site.lab.host("m1"), "private") == site.texts["private"]
    assert canaries.seen_by_task(site.tap.host, "own") == site.texts["own"]


def test_a_point_and_the_worker_are_removed(site):
    site.play("remove_points", remove_points_ids=site.repository.points()[0].id, remove_points_confirmed=True)
    site.lab.host("m1").docker("service", "rm", "own", "moved")
    site.play("remove_node", remove_node_node="w1", remove_node_confirmed=True)
    assert nodes(site.lab.host("m1")) == {"m1": "leader"}


def test_those_were_all_playbooks(site):
    assert site.played == PLAYBOOKS


@pytest.mark.parametrize("route", ["options", "sftp"])
def test_the_search_finds_an_archive_that_a_play_sends_and_deletes(site, route):
    copy = min(TESTS.glob("unit/fixtures/released/1.1.0/archives/*.tar.gz"))
    if route == "options":
        task = {"ansible.builtin.command": {"cmd": "wc", "stdin": base64.b64encode(copy.read_bytes()).decode()}}
    else:
        task = {"ansible.builtin.copy": {"src": str(copy), "dest": "/srv/archive"}}
    removal = {"ansible.builtin.file": {"path": "/srv/archive", "state": "absent"}}
    with wiretap(site.directory / f"tap-{route}", site.tap.host) as tap:
        play = {"hosts": "w1", "gather_facts": False, "tasks": [{**task, "no_log": True}, removal]}
        site.playbook(site.lab, [play], inventory=write_tapped_inventory(tap, site.directory / "inventory"))
        tap.catch_up()
    assert tap.got.find({middle_of(copy): "it"})
    assert any(map(is_archive, tap.got))
