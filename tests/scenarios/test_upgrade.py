# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An installation of 1.5.0 with generated passwords, a month of history, a second copy and a timer is upgraded.

The manager is the controller too, so that the timer is real. The tests are the steps of the upgrade.
"""

from __future__ import annotations

import hashlib
import json
import re
import shlex
import shutil
from dataclasses import dataclass, field
from datetime import datetime

import pytest
from helpers import canaries
from helpers.backup import archives
from helpers.control_host import COMPILED, as_ops, install_ansible
from helpers.data import Repository
from helpers.releases import ROOT, unpack_release
from helpers.restore import entries

from quorate_lab import Host
from quorate_lab.inventory import SSH_OPTIONS

pytestmark = pytest.mark.sequence

#: The age in days of each point of 1.5.0. Its retention keeps them all.
NIGHTS = (31, 16, 1)
REPOSITORIES = ("main", "second")
SETTINGS = {
    "swarm_data_repository": {"directory": "/home/ops/main", "keep_last": 10},
    "swarm_data_copies": [{"name": "second", "directory": "/home/ops/second", "keep_last": 10}],
    "swarm_data_select": "all",
    "backup_method": "hot",
}
SCHEDULE = (
    "schedule -e schedule_inventory=/home/ops/site/inventory.yml -e schedule_user=ops"
    " -e schedule_program=/home/ops/venv/bin/ansible-playbook -e schedule_persistent=false"
    " -e schedule_playbook=quorate.swarm.backup_data"
    " -e '{schedule_calendar: \"2099-01-01\"}'"
)
VAULT = "--vault-password-file /home/ops/vault-password"
NEXT_PASSWORD = "the password of next year"


@dataclass(repr=False)
class Site:
    manager: Host
    worker: Host
    texts: list[str] = field(default_factory=list)  #: of the worker's volume in each point, oldest first
    overwritten: str = ""  #: by the restore in place
    undo: str = ""
    generated: dict[str, str] = field(default_factory=dict)  #: the password of each repository in 1.5.0
    password: str = ""

    @property
    def home(self):
        return self.manager.disk / "home/ops"

    def repository(self, name, password=None):
        return Repository(str(self.home / name), password=password or self.password)

    def install(self, source):
        collection = self.home / ".ansible/collections/ansible_collections/quorate/swarm"
        shutil.rmtree(collection, ignore_errors=True)
        for folder in ("meta", "playbooks", "plugins", "roles"):
            shutil.copytree(source / folder, collection / folder, ignore=COMPILED)
        self.manager.run("chown -R ops /home/ops")

    def play(self, arguments, *, status=0, variables=""):
        command = f"ansible-playbook -i inventory.yml {VAULT} quorate.swarm.{arguments}"
        ran = as_ops(
            self.manager, f"cd site; {variables} ANSIBLE_STDOUT_CALLBACK=quorate.swarm.summary {command}", check=False
        )
        print(command, ran.stdout, sep="\n")
        assert ran.returncode == status, ran.stdout
        return ran.stdout

    def start_timer(self):
        """Return whether its run has succeeded."""
        status = self.manager.run("systemctl start quorate-swarm-backup", check=False, timeout=900).returncode
        print(self.manager.run("journalctl --unit=quorate-swarm-backup --output=cat --lines=40").stdout)
        return status == 0

    def stored(self):
        """The manager's archives, and the files of both repositories but the empty marks of uploads, which any run tidies."""
        files = {(name, *entry) for name in REPOSITORIES for entry in entries(self.home / name).items()}
        return {file for file in files if not file[1].startswith(".upload-")} | set(archives(self.manager))

    def assert_restores(self, number, options=""):
        """Restore the worker's volume from one of the points."""
        canaries.write(self.worker, "orders")
        point = f"-e swarm_recovery_point={self.repository('main').points()[number].id}"
        self.play(f"restore_data -e restore_data=service/orders -e restore_data_confirmed=true {point} {options}")
        assert canaries.seen_by_task(self.worker, "orders") == self.texts[number]

    def assert_opens_nothing(self, name, password):
        """Neither the password nor one that is derived from it, as those of quick keys are, opens any part."""
        parts = [config.parent.name for config in (self.home / name).glob("*/config")]
        assert len(parts) == 4
        for part in parts:
            for tried in (password, derived(password, part)):
                refused = self.repository(name).restic(part, "snapshots", password=tried, check=False)
                assert "wrong password" in refused.stderr


def derived(password, part):
    salt = f"quorate.swarm {part}".encode()
    return hashlib.scrypt(password.encode(), salt=salt, n=32768, r=8, p=1, maxmem=2**26, dklen=32).hex()


def release_with_a_calendar(directory):
    """1.5.0, whose plans take place $DAYS_AGO. All lab hosts share one clock."""
    tree = unpack_release("1.5.0", directory)
    action = tree / "plugins/action/swarm_plan.py"
    before, found, after = action.read_text().partition("now=time.time()")
    assert found
    action.write_text(f"{before}{found} - 86400 * int(__import__('os').getenv('DAYS_AGO', 0)){after}")
    return tree


@pytest.fixture(scope="module")
def site(lab_factory, tmp_path_factory):
    lab = lab_factory(managers=1, workers=1)
    site = Site(lab.host("m1"), lab.host("w1"))
    install_ansible(site.manager)
    shutil.copy(shutil.which("rclone"), site.manager.disk / "usr/local/bin")
    shutil.copy(lab.files.key, site.home / "key")
    (site.home / "vault-password").write_text("sesame")
    login = {
        "ansible_user": "root",
        "ansible_ssh_private_key_file": "/home/ops/key",
        "ansible_ssh_common_args": shlex.join(SSH_OPTIONS),
        "ansible_python_interpreter": "/usr/bin/python3",
        "ansible_pipelining": True,
    }
    groups = {"swarm_managers": site.manager, "swarm_workers": site.worker}
    inventory = {name: {"hosts": {host.name: {"ansible_host": host.address, **login}}} for name, host in groups.items()}
    (site.home / "site/group_vars").mkdir(parents=True)
    (site.home / "site/inventory.yml").write_text(json.dumps(inventory))
    (site.home / "site/group_vars/all.yml").write_text(json.dumps(SETTINGS))
    site.install(release_with_a_calendar(tmp_path_factory.mktemp("release")))
    canaries.deploy(site.manager, site.manager, "notes")
    canaries.deploy(site.manager, site.worker, "orders")
    return site


def test_a_month_with_1_5_0(site):
    for days in NIGHTS:
        site.texts.append(canaries.write(site.worker, "orders"))
        site.play("backup_data", variables=f"DAYS_AGO={days}")
    site.overwritten = canaries.write(site.worker, "orders")
    report = site.play(
        "restore_data -e restore_data=service/orders -e restore_data_in_place=true -e restore_data_confirmed=true"
    )
    site.undo = re.search(r"restore_data_undo=(\w+)", report)[1]
    site.play(SCHEDULE)
    site.generated = {name: (site.home / name / "password").read_text().strip() for name in REPOSITORIES}
    for name, password in site.generated.items():
        first, *dummy, last = (datetime.fromisoformat(point.id) for point in site.repository(name, password).points())
        assert (last - first).days == 30


def test_without_a_password_nothing_changes_and_prepare_says_what_to_do(site):
    site.install(ROOT)
    before = site.stored()
    assert not site.start_timer()
    assert "swarm_backup_password is not set" in site.play("backup_data", status=2)
    after_backups = site.stored()
    advice = site.play("prepare")
    assert "to store all data once more" in advice

    command = re.search(r"test ! -s .*", advice)[0]
    printed = as_ops(site.manager, f"cd site; export ANSIBLE_VAULT_PASSWORD_FILE=~/vault-password; {command}").stdout
    site.password = re.search(r"(?m)^[0-9a-f]{48}$", printed)[0]
    assert (after_backups ^ before, site.stored() ^ after_backups) == (set(), set())


def test_the_first_night_moves_both_repositories_and_deletes_their_password_files(site):
    site.play(f"{SCHEDULE} -e '{json.dumps({'schedule_arguments': VAULT.split()})}'")
    site.texts.append(canaries.write(site.worker, "orders"))
    assert site.start_timer()
    for name in REPOSITORIES:
        assert not (site.home / name / "password").exists()
        assert [point.is_complete for point in site.repository(name).points()] == [True] * len(site.texts)
        site.assert_opens_nothing(name, site.generated[name])


def test_old_and_new_points_restore_on_the_worker(site):
    site.assert_restores(0)
    site.assert_restores(-1)


def test_the_restore_in_place_of_1_5_0_can_be_undone(site):
    site.play(
        f"restore_data -e restore_data=volume/orders -e restore_data_undo={site.undo} -e restore_data_confirmed=true"
    )
    assert canaries.seen_by_task(site.worker, "orders") == site.overwritten


def test_one_run_of_prepare_changes_the_password(site, tmp_path):
    former, site.password = site.password, NEXT_PASSWORD
    file = site.home / "site/group_vars/all/password.yml"
    file.write_text(json.dumps({"swarm_backup_password": site.password, "swarm_backup_former_passwords": [former]}))
    site.play("prepare")
    file.write_text(json.dumps({"swarm_backup_password": site.password}))

    for name in REPOSITORIES:
        site.assert_opens_nothing(name, former)
        repository = site.repository(name)
        directories = (repository.extract(point, "orders", tmp_path / name / point.id) for point in repository.points())
        assert [(directory / "file").read_text() for directory in directories] == site.texts
    site.assert_restores(1)
    site.assert_restores(-1, "-e swarm_data_use_copy=second")
    assert site.start_timer()
