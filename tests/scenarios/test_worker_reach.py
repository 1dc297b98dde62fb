# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a worker can do with the passwords and the tunnel that its tasks get, in a directory and on S3.

It reads its own store and what is restored on it, and can change no backup. Stock restic and plain requests try that on
the worker, while the controller still serves the task.
"""

from __future__ import annotations

import hashlib
import json
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from helpers import canaries
from helpers.data import Repository, password_of
from helpers.runner import RunPlaybook
from helpers.s3 import s3_server
from helpers.watch import BACKUP_PASSWORD
from helpers.wiretap import Wiretap, wiretap, write_tapped_inventory

pytestmark = pytest.mark.sequence

#: Sends the requests on its standard input, and prints the status and the body of each answer.
CLIENT = """
import base64, http.client, json, sys, urllib.parse
given = json.load(sys.stdin)
url, answers = urllib.parse.urlsplit(given["url"]), []
login = "Basic " + base64.b64encode(f"{url.username}:{url.password}".encode()).decode()
for method, path, body in given["requests"]:
    connection = http.client.HTTPConnection(url.hostname, url.port, timeout=60)
    connection.request(method, path, body, {"Authorization": login})
    answer = connection.getresponse()
    answers.append((answer.status, answer.read().hex()))
json.dump(answers, sys.stdout)
"""
RESTIC = (
    'read -r RESTIC_REPOSITORY RESTIC_PASSWORD; export RESTIC_REPOSITORY RESTIC_PASSWORD; exec restic --no-cache "$@"'
)
REFUSED = {403, 404}


@dataclass(repr=False)
class Site:
    playbook: RunPlaybook
    tap: Wiretap
    directory: Path
    setting: object
    repository: Repository
    storage: Path  #: the files of the repository
    texts: dict[str, str] = field(default_factory=dict)

    @property
    def own(self):
        (store,) = self.storage.glob("volumes-*-w1-*")
        return store.name

    @property
    def others(self):
        """The names of all other restic repositories."""
        return sorted({config.parent.name for config in self.storage.glob("*/config")} - {self.own})

    def files(self, part):
        """The content of each file of a restic repository, by its path in the REST protocol."""
        files = (file for file in (self.storage / part).rglob("*") if file.is_file())
        paths = {file: file.relative_to(self.storage / part).parts for file in files}
        return {"/".join(dict.fromkeys((path[0], path[-1]))): file.read_bytes() for file, path in paths.items()}

    def play(self, name, during_task=None, *, check_rc=True, **variables):
        """Run a playbook, and call a function in each task of the worker that has a tunnel."""
        calls = []
        self.tap.during_task = during_task and (lambda tunnel: calls.append(during_task(tunnel)))
        inventory = write_tapped_inventory(self.tap, self.directory / "inventory")
        settings = {"swarm_data_repository": self.setting, "backup_method": "hot", **variables}
        self.playbook(self.tap.host.lab, name, settings, check_rc=check_rc, inventory=inventory)
        self.tap.catch_up()
        assert calls or not during_task

    def ask(self, tunnel, requests):
        given = json.dumps({"url": tunnel.url, "requests": requests})
        answers = json.loads(self.tap.host.run(["python3", "-c", CLIENT], input=given).stdout)
        return [(status, bytes.fromhex(body)) for status, body in answers]

    def restic(self, address, password, *arguments):
        return self.tap.host.run(
            ["sh", "-c", RESTIC, "sh", *arguments], input=f"rest:{address} {password}\n", check=False
        )

    @contextmanager
    def no_file_changes(self):
        parts = [self.own, *self.others]
        before = {part: self.files(part) for part in parts}
        yield
        for part in parts:
            kept = {path: content for path, content in before[part].items() if not path.startswith("locks/")}
            assert kept.items() <= self.files(part).items()


@pytest.fixture(scope="module")
def swarm(lab_factory):
    lab = lab_factory(managers=1, workers=1)
    m1, w1 = lab.host("m1"), lab.host("w1")
    for name, host in (("private", m1), ("lent", m1), ("own", w1)):
        canaries.deploy(m1, host, name)
    return lab


@pytest.fixture(scope="module", params=["directory", "s3"])
def site(request, swarm, playbook, tmp_path_factory):
    """It has one recovery point."""
    directory = tmp_path_factory.mktemp(request.param)
    with ExitStack() as stack:
        if request.param == "s3":
            bucket = stack.enter_context(s3_server(swarm))
            setting = {"repository": bucket.repository(), "environment": bucket.environment, "initialize": True}
            repository = Repository(bucket.repository(), bucket.environment, BACKUP_PASSWORD)
            storage = bucket.directory / "swarm"
        else:
            storage = directory / "data"
            setting, repository = str(storage), Repository(str(storage), password=BACKUP_PASSWORD)
        tap = stack.enter_context(wiretap(directory / "tap", swarm.host("w1")))
        site = Site(playbook, tap, directory, setting, repository, storage)
        m1 = swarm.host("m1")
        site.texts = {name: canaries.write(m1, name) for name in ("private", "lent")}
        site.texts |= {"own": canaries.write(tap.host, "own"), "common": canaries.write(m1, "private", "common")}
        site.play("backup_data")
        # The next copy of this volume will need one blob of a pack that also has the private text.
        canaries.file_of(m1, "lent", "common").write_text(site.texts["common"])
        yield site


def assert_other_parts_are_out_of_reach(site, tunnel):
    """Each kind of file of each other part, under every path that might lead to it."""
    requests = []
    for part in site.others:
        one_of_each_kind = {path.partition("/")[0]: path for path in site.files(part)}
        for prefix in (f"/{part}/", f"/../{part}/", f"/%2e%2e/{part}/", f"/data/../../{part}/", f"/lent/../../{part}/"):
            for path in (*one_of_each_kind.values(), "snapshots/"):
                requests += [(method, prefix + path, None) for method in ("GET", "DELETE")]
        requests += [
            (method, f"/{path}", None)
            for kind, path in one_of_each_kind.items()
            for method in ("GET", "DELETE")
            if kind in ("keys", "index")
        ]
    with site.no_file_changes():
        answers = site.ask(tunnel, requests)
    assert [request for request, (status, body) in zip(requests, answers, strict=True) if status not in REFUSED] == []


def assert_own_backups_cannot_be_changed(site, tunnel):
    files = {path: content for path, content in site.files(site.own).items() if not path.startswith("locks/")}
    with site.no_file_changes():
        deletions = [("DELETE", f"/{path}", None) for path in ("", "data/", "snapshots/", *files)]
        assert {status for status, body in site.ask(tunnel, deletions)} == {403}
        # Each is replaced by a file of another length, and by one of the same.
        small = {path: len(content) for path, content in files.items() if len(content) < 10_000}
        assert {path.partition("/")[0] for path in small} == {"config", "data", "index", "keys", "snapshots"}
        site.ask(tunnel, [("POST", f"/{path}", "x" * size) for path, own in small.items() for size in (1, own)])


def test_a_backup_reads_its_own_store_and_can_change_no_backup(site):
    (first,) = site.repository.points()
    (copy,) = [copy for copy in site.repository.manifest(first)["copies"] if copy["source"] == "own"]

    def try_everything(tunnel):
        (password,) = tunnel.passwords
        dumped = site.restic(tunnel.url, password, "dump", copy["snapshot"], f"/{copy['entry']}/file")
        assert dumped.stdout == site.texts["own"]
        assert_other_parts_are_out_of_reach(site, tunnel)
        assert_own_backups_cannot_be_changed(site, tunnel)
        with site.no_file_changes():
            site.restic(tunnel.url, password, "forget", copy["snapshot"])

    canaries.write(site.tap.host, "own")
    site.play("backup_data", try_everything)
    restored = site.repository.extract(first, "own", site.directory / "first")
    assert (restored / "file").read_text() == site.texts["own"]
    assert "no errors were found" in site.repository.restic(site.own, "check", "--read-data").stdout


def test_a_restore_of_another_hosts_volume_reads_only_that_volume(site):
    store = site.repository.store_of("m1")
    private, common = (hashlib.sha256(site.texts[name].encode()).hexdigest() for name in ("private", "common"))
    indexes = site.repository.restic(store, "list", "index", "--quiet").stdout.split()
    listed = [json.loads(site.repository.restic(store, "cat", "index", "--quiet", name).stdout) for name in indexes]
    places = {blob["id"]: (pack["id"], blob) for index in listed for pack in index["packs"] for blob in pack["blobs"]}
    pack, blob = places[private]
    assert places[common][0] == pack

    def try_everything(tunnel):
        (password,) = tunnel.passwords
        loan = f"{tunnel.url}lent/"
        assert len(json.loads(site.restic(loan, password, "snapshots", "--no-lock", "--json").stdout)) == 1
        assert site.restic(loan, password, "cat", "blob", "--no-lock", "--quiet", common).stdout == site.texts["common"]
        assert site.restic(loan, password, "cat", "blob", "--no-lock", private).returncode
        ((status, served),) = site.ask(tunnel, [("GET", f"/lent/data/{pack}", None)])
        assert (status, served[blob["offset"] :][: blob["length"]].strip(b"\0")) == (200, b"")
        unlent = [path for path in site.files(store) if path.startswith(("index/", "keys/", "snapshots/"))]
        with site.no_file_changes():
            requests = [("GET", f"/lent/{path}", None) for path in unlent]
            requests += [(method, f"/lent/data/{pack}", "x") for method in ("POST", "DELETE")]
            assert {status for status, body in site.ask(tunnel, requests)} <= REFUSED
        assert_other_parts_are_out_of_reach(site, tunnel)

    target = f"/srv/{site.directory.name}"
    options = {"restore_files_source": "lent", "restore_files_host": "w1", "restore_files_directory": target}
    site.play("restore_files", try_everything, **options)
    restored = {file.read_text() for file in site.tap.host.disk.glob(f"{target[1:]}/*/*")}
    assert restored == {site.texts["lent"], site.texts["common"]}
    assert not site.tap.got.find({site.texts["private"].encode(): "the other volume"})


def test_its_passwords_open_no_other_part_even_with_access_to_the_storage(site):
    assert password_of(site.own, BACKUP_PASSWORD) in site.tap.passwords
    assert len(site.tap.passwords) > 1
    assert len(site.others) == 3
    for part in site.others:
        for password in site.tap.passwords:
            assert "wrong password" in site.repository.restic(part, "snapshots", password=password, check=False).stderr


def test_files_that_it_adds_to_its_store_cost_no_earlier_backup(site):
    """restic cannot read them, so the store needs a repair. Another host restores from it even so."""
    first = site.repository.points()[0]
    name = hashlib.sha256(b"x" * 100).hexdigest()

    def add_files(tunnel):
        answers = site.ask(tunnel, [("POST", f"/{kind}/{name}", "x" * 100) for kind in ("data", "index", "snapshots")])
        assert {status for status, body in answers} == {200}

    with site.no_file_changes():
        site.play("backup_data", add_files, check_rc=False)
    target = f"/srv/{site.directory.name}-first"
    options = {"restore_files_source": "own", "restore_files_host": "m1", "restore_files_directory": target}
    site.play("restore_files", swarm_recovery_point=first.id, **options)
    assert [file.read_text() for file in site.tap.host.lab.host("m1").disk.glob(f"{target[1:]}/*/file")] == [
        site.texts["own"]
    ]
