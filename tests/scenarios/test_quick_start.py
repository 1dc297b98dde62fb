# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files and commands of docs/start/quick_start.md work as written, for an unprivileged user with an empty home directory."""

from __future__ import annotations

import json
import re
import shutil
import tarfile
from pathlib import Path

import pytest
from conftest import LabFactory
from helpers.backup import unit
from helpers.control_host import PROGRAMS, as_ops, heartbeats, install_ansible, start_monitor
from helpers.encryption import decrypt
from helpers.manual import DOCS, code_blocks, example_files, runbook_steps
from helpers.new_user import run_unprivileged, unprivileged_user
from helpers.releases import unpack_release
from helpers.runner import check_no_secret, collections_path
from helpers.s3 import Bucket, s3_server

from quorate_lab import Host, Lab, profiles
from quorate_lab.process import execute, wait_until

FIRST_BACKUP, PRODUCTION = (DOCS / "start/quick_start.md").read_text().split("\n## A production setup\n")
#: The lab host behind each name on the page.
HOSTS = {"manager1.example.com": "m1", "worker1.example.com": "w1"}
NOTE = "/var/lib/docker/volumes/notes/_data/note"
OFFSITE_PASSWORD = "of-the-second-repository"


def collection() -> Path:
    return Path(collections_path(), "ansible_collections/quorate/swarm")


def shown_password(output: str) -> str:
    """The password that the commands of the first backup have made, or else one for a user who has skipped them."""
    shown = re.search(r"(?m)^swarm_backup_password: (\w+)", output)
    return shown[1] if shown else OFFSITE_PASSWORD


def deploy_notes(lab: Lab) -> None:
    lab.host("m1").docker(
        "service", "create", "--no-resolve-image", "--name", "notes", "--constraint", "node.role==worker",
        "--mount", "source=notes,target=/data", "--stop-signal=KILL", "busybox:latest", "sleep", "1d",
    )  # fmt: skip
    lab.host("w1").run(["tee", NOTE], input="first note")


def note_of_the_task(lab: Lab) -> str:
    worker = lab.host("w1")
    return worker.docker("exec", worker.docker("ps", "--quiet"), "cat", "/data/note")


def replace_every_node(lab: Lab) -> None:
    for name in HOSTS.values():
        address = lab.host(name).address
        lab.rm(name)
        lab.add(name, address=address)


def test_the_first_backup_from_a_git_url_and_its_restore(lab_factory: LabFactory, engine: str) -> None:
    assert set(re.findall(r"\w+\.example\.com", FIRST_BACKUP)) == set(HOSTS)
    with lab_factory(managers=1, workers=1, engine=f"{engine}+readme") as lab:
        deploy_notes(lab)
        user = unprivileged_user(lab)
        user.learn_hosts(HOSTS)
        home, checkout = user.home, user.home / "checkout"
        shutil.copytree(collection(), checkout, symlinks=True)
        (checkout / "inventory").write_text(code_blocks(FIRST_BACKUP, "ini")[0])
        user.give(home)

        commit = "git init -q; git add .; git -c user.name=ops -c user.email=ops@example.com commit -qm copy"
        commands = "".join(code_blocks(FIRST_BACKUP, "console")).replace("install .", f"install git+file://{checkout}")
        output = run_unprivileged(user, f"cd checkout\n{commit}\n{commands}")
        verification = output.partition("quorate.swarm.verify_backup")[2].partition("quorate.swarm.health")[0]
        assert re.search(r"worker1\S* +volume notes", verification)
        assert not (home / "swarm-data/password").exists()
        (archive,) = (home / "swarm-backups").glob("swarm_*")
        with tarfile.open(decrypt(archive, home, shown_password(output))) as state:
            assert "swarm/certificates/swarm-node.crt" in state.getnames()

        replace_every_node(lab)
        user.learn_hosts(HOSTS)
        restore = "ansible-playbook -i inventory quorate.swarm.restore -e swarm_recovery_point=latest -e restore_confirmed=true"
        vault = "export ANSIBLE_VAULT_PASSWORD_FILE=~/.swarm-vault-password"
        run_unprivileged(user, f"rm -r .ansible/cp; cd checkout; {vault}\n{runbook_steps('restore')[2]}{restore}")
        assert note_of_the_task(lab) == "first note"


def add_controller(lab: Lab) -> Host:
    """A host outside the swarm. Its user can log in to the nodes, and has the collection's tarball."""
    controller = lab.add("controller")
    install_ansible(controller)
    shutil.copy("/usr/bin/rclone", controller.disk / "usr/bin")
    home = controller.disk / "home/ops"
    execute([str(PROGRAMS / "ansible-galaxy"), "collection", "build", f"--output-path={home}", str(collection())])
    (home / ".ssh").mkdir()
    shutil.copy(lab.files.key, home / ".ssh/id_ed25519")
    entries = [f"Host {name}\nHostName {lab.host(host).address}\n" for name, host in HOSTS.items()]
    (home / ".ssh/config").write_text(f"User {profiles.USER}\nStrictHostKeyChecking accept-new\n{''.join(entries)}")
    controller.run("chown -R ops /home/ops")
    return controller


def write_production_files(controller: Host, bucket: Bucket, page: str, password: str) -> None:
    placeholders = {
        "s3:https://s3.example.org/swarm-data": bucket.repository(),
        "LONG_RANDOM_PASSWORD": password,
        "S3_KEY_ID": json.dumps(bucket.environment["AWS_ACCESS_KEY_ID"]),
        "S3_SECRET_KEY": json.dumps(bucket.environment["AWS_SECRET_ACCESS_KEY"]),
        "https://healthchecks.example.org/ping/DAILY_UUID": start_monitor(controller, "daily", "healthchecks"),
        "https://healthchecks.example.org/ping/WEEKLY_UUID": start_monitor(controller, "weekly", "healthchecks"),
    }
    for placeholder, value in placeholders.items():
        assert placeholder in page
        page = page.replace(placeholder, value)
    for name, content in example_files(page).items():
        path = controller.disk / "home/ops/swarm" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
    controller.run("chown -R ops /home/ops/swarm")


def type_commands(controller: Host, commands: str) -> str:
    done = as_ops(controller, commands, check=False)
    check_no_secret(done.stdout, [commands])
    print(done.stdout)
    assert done.returncode == 0, controller.run("journalctl --output=cat --unit='quorate-*'", check=False).stdout
    return done.stdout


def fire_backup_timer(controller: Host) -> None:
    """Let the installed timer elapse now, and wait for the end of its job."""
    earlier = heartbeats(controller, "daily")
    drop_in = controller.disk / "etc/systemd/system/quorate-swarm-backup.timer.d/now.conf"
    drop_in.parent.mkdir()
    drop_in.write_text("[Timer]\nOnActiveSec=1\nAccuracySec=1\nRandomizedDelaySec=0\n")
    controller.run("systemctl daemon-reload && systemctl restart quorate-swarm-backup.timer")

    def has_ended() -> bool:
        has_reported = len(heartbeats(controller, "daily")) > len(earlier)
        state = unit(controller, "quorate-swarm-backup.service", "ActiveState")["ActiveState"]
        return has_reported and state in ("inactive", "failed")

    wait_until(has_ended, timeout=600, what="the backup of the timer", interval=2)


@pytest.mark.timeout(1800)
@pytest.mark.parametrize(
    ("autolock", "earlier_release"),
    [(False, ""), (True, ""), (True, "1.5.0")],
    ids=["after_the_first_backup", "with_autolock", "1.5.0"],
)
def test_the_production_setup_from_a_tarball(
    lab_factory: LabFactory, engine: str, tmp_path: Path, autolock: bool, earlier_release: str
) -> None:
    page = PRODUCTION
    if earlier_release:
        (quick_start,) = unpack_release(earlier_release, tmp_path).glob("docs/**/quick_start.md")
        page = quick_start.read_text().partition("## A production setup")[2]
    with (
        lab_factory(managers=1, workers=1, engine=f"{engine}+readme", autolock=autolock) as lab,
        s3_server(lab) as bucket,
    ):
        deploy_notes(lab)
        controller = add_controller(lab)
        install, *first_backup = code_blocks(FIRST_BACKUP, "console")
        commands = install.replace("install .", "install quorate-swarm-*.tar.gz")
        if not autolock:
            (controller.disk / "home/ops/inventory").write_text(code_blocks(FIRST_BACKUP, "ini")[0])
            commands += "".join(first_backup)
        password = shown_password(type_commands(controller, commands))

        write_production_files(controller, bucket, page, password)
        if earlier_release:  # the step of the porting guide
            as_ops(controller, f"echo swarm_backup_password: {password} >>swarm/group_vars/all/vault.yml")
        output = type_commands(controller, "cd swarm\n" + "".join(code_blocks(page, "console")))
        assert (heartbeats(controller, "daily"), heartbeats(controller, "weekly")) == (["up"], ["up"])
        assert password not in output
        assert as_ops(controller, f"grep -r {password} swarm", check=False).returncode == 1
        assert "password manager, folder Swarm" in as_ops(controller, "cat swarm-data/RECOVERY-*.txt").stdout
        for job, calendar in {"backup": "=*-*-* 02:00:00", "verify": "=Sun *-*-* 08:00:00"}.items():
            timer = unit(controller, f"quorate-swarm-{job}.timer", "UnitFileState", "ActiveState", "TimersCalendar")
            assert (timer["UnitFileState"], timer["ActiveState"]) == ("enabled", "active")
            assert calendar in timer["TimersCalendar"]

        worker = lab.host("w1")
        worker.run(["tee", NOTE], input="second note")
        fire_backup_timer(controller)
        assert (heartbeats(controller, "daily"), heartbeats(controller, "weekly")) == (["up", "up"], ["up"])

        replace_every_node(lab)
        as_ops(controller, "rm -r swarm-data .ssh/known_hosts .ansible/cp")
        options = "-e swarm_data_use_copy=offsite -e swarm_recovery_point=latest -e restore_confirmed=true"
        type_commands(controller, f"cd swarm; ansible-playbook quorate.swarm.restore {options}")
        assert note_of_the_task(lab) == "second note"
