# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files and commands of docs/start/quick_start.md work as written, for an unprivileged user with an empty home directory."""

from __future__ import annotations

import re
import shutil
import tarfile
from pathlib import Path

import pytest
from conftest import LabFactory
from helpers.backup import unit
from helpers.control_host import as_ops, heartbeats
from helpers.data import replace_in_place
from helpers.encryption import decrypt
from helpers.journey import NOTE, add_controller, collection, deploy_notes, fill_in, note_of_the_task, type_commands
from helpers.manual import DOCS, code_blocks, example_files, runbook_steps
from helpers.new_user import run_unprivileged, unprivileged_user
from helpers.releases import unpack_release
from helpers.s3 import s3_server

from quorate_lab import Host
from quorate_lab.process import wait_until

FIRST_BACKUP, PRODUCTION = (DOCS / "start/quick_start.md").read_text().split("\n## A production setup\n")
#: The lab host behind each name on the page.
HOSTS = {"manager1.example.com": "m1", "worker1.example.com": "w1"}
OFFSITE_PASSWORD = "of-the-second-repository"


def shown_password(output: str) -> str:
    """The password that the commands of the first backup have made, or else one for a user who has skipped them."""
    shown = re.search(r"(?m)^swarm_backup_password: (\w+)", output)
    return shown[1] if shown else OFFSITE_PASSWORD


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

        replace_in_place(lab, HOSTS.values())
        user.learn_hosts(HOSTS)
        restore = "ansible-playbook -i inventory quorate.swarm.restore -e swarm_recovery_point=latest -e restore_confirmed=true"
        vault = "export ANSIBLE_VAULT_PASSWORD_FILE=~/.swarm-vault-password"
        run_unprivileged(user, f"rm -r .ansible/cp; cd checkout; {vault}\n{runbook_steps('restore')[2]}{restore}")
        assert note_of_the_task(lab) == "first note"


def write_files(controller: Host, page: str) -> None:
    for name, content in example_files(page).items():
        path = controller.disk / "home/ops/swarm" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
    controller.run("chown -R ops /home/ops/swarm")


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
@pytest.mark.parametrize("earlier_release", ["", "1.5.0"], ids=["after_the_first_backup", "1.5.0"])
def test_the_production_setup_from_a_tarball(
    lab_factory: LabFactory, engine: str, tmp_path: Path, earlier_release: str
) -> None:
    page, verification = PRODUCTION, "quorate-swarm-backup-verification"
    if earlier_release:
        (quick_start,) = unpack_release(earlier_release, tmp_path).glob("docs/**/quick_start.md")
        page, verification = quick_start.read_text().partition("## A production setup")[2], "quorate-swarm-verify"
    with (
        lab_factory(managers=1, workers=1, engine=f"{engine}+readme", autolock=bool(earlier_release)) as lab,
        s3_server(lab) as bucket,
    ):
        deploy_notes(lab)
        controller = add_controller(lab, HOSTS)
        install, *first_backup = code_blocks(FIRST_BACKUP, "console")
        type_commands(controller, install.replace("install .", "install quorate-swarm-*.tar.gz") + "mkdir swarm")
        shell = "cd swarm\n"
        if earlier_release:
            password = OFFSITE_PASSWORD
            write_files(controller, fill_in(page, controller, bucket, password))
            # the steps of the porting guide
            as_ops(controller, "sed -i /^verify_backup_host:/d swarm/verify.yml")
            as_ops(controller, f"echo swarm_backup_password: {password} >>swarm/group_vars/all/vault.yml")
        else:
            (controller.disk / "home/ops/swarm/inventory").write_text(code_blocks(FIRST_BACKUP, "ini")[0])
            password = shown_password(type_commands(controller, shell + "".join(first_backup)))
            write_files(controller, fill_in(page.replace('swarm_backup_password: ""', ""), controller, bucket, ""))
            shell += "export ANSIBLE_VAULT_PASSWORD_FILE=~/.swarm-vault-password\n"
        output = type_commands(controller, shell + "".join(code_blocks(page, "console")))
        assert heartbeats(controller, "daily") == (["up"] if earlier_release else ["up", "log"])
        assert heartbeats(controller, "weekly" if earlier_release else "alerts") == ["up"]
        assert password not in output
        assert as_ops(controller, f"grep -r {password} swarm", check=False).returncode == 1
        sheet = as_ops(controller, "cat swarm-data/RECOVERY-*.txt").stdout
        assert ("password manager, folder Swarm" if earlier_release else "worker1") in sheet
        for job, calendar in {"quorate-swarm-backup": "=*-*-* 02:00:00", verification: "=Sun *-*-* 08:00:00"}.items():
            timer = unit(controller, f"{job}.timer", "UnitFileState", "ActiveState", "TimersCalendar")
            assert (timer["UnitFileState"], timer["ActiveState"]) == ("enabled", "active")
            assert calendar in timer["TimersCalendar"]

        lab.host("w1").run(["tee", NOTE], input="second note")
        earlier = heartbeats(controller, "daily")
        fire_backup_timer(controller)
        assert heartbeats(controller, "daily") == [*earlier, "up"]
        assert heartbeats(controller, "weekly" if earlier_release else "alerts") == ["up"]

        replace_in_place(lab, HOSTS.values())
        as_ops(controller, "rm -r swarm-data .ssh/known_hosts .ansible/cp")
        options = "-e swarm_data_use_copy=1 -e swarm_recovery_point=latest -e restore_confirmed=true"
        type_commands(controller, f"{shell}ansible-playbook -i inventory quorate.swarm.restore {options}")
        assert note_of_the_task(lab) == "second note"
