# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A user with Ansible in a virtual environment and the collection in the home directory follows the runbook."""

from __future__ import annotations

import json
import re
import shlex
import shutil
from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from helpers.control_host import COMPILED, as_ops, heartbeats, install_ansible, start_monitor
from helpers.releases import unpack_release
from helpers.watch import BACKUP_PASSWORD

from quorate_lab import Host
from quorate_lab.process import wait_until

pytestmark = pytest.mark.sequence

ROOT = Path(__file__).parents[2]
SET_UP, CHECK, SCHEDULE = re.findall(
    r"```console\n(.*?)\n```", (ROOT / "docs/runbooks/schedule.md").read_text(), re.DOTALL
)
AS_OPS = "-e schedule_user=ops -e schedule_program=/home/ops/venv/bin/ansible-playbook"
VAULT = ["--vault-password-file", "/home/ops/vault-password"]
INSTALLED = "cat /etc/systemd/system/quorate-* /var/spool/cron/crontabs/* 2>/dev/null; true"


def install_collection(host: Host, source: Path = ROOT) -> None:
    collection = host.disk / "home/ops/.ansible/collections/ansible_collections/quorate/swarm"
    shutil.rmtree(collection, ignore_errors=True)
    for folder in ("meta", "playbooks", "plugins", "roles"):
        shutil.copytree(source / folder, collection / folder, ignore=COMPILED)
    host.run("mkdir -p /etc/quorate/group_vars; chown -R ops /home/ops /etc/quorate")


@pytest.fixture(scope="module")
def host(lab_factory: LabFactory) -> Host:
    """The only manager of a swarm. It is the controller too, and reaches itself by SSH."""
    host = lab_factory(managers=1, workers=0).host("m1")
    install_ansible(host)
    install_collection(host)
    host.run("usermod -p '*' ops")
    as_ops(host, "mkdir .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cp .ssh/*.pub .ssh/authorized_keys")
    as_ops(host, f"ssh-keyscan {host.address} > .ssh/known_hosts; echo sesame > vault-password")
    variables = {"ansible_host": host.address, "ansible_python_interpreter": "/usr/bin/python3", "backup_method": "hot"}
    inventory = {"swarm_managers": {"hosts": {"m1": variables}, "vars": {"swarm_backup_password": BACKUP_PASSWORD}}}
    host.run(["tee", "/etc/quorate/inventory.yml"], input=json.dumps(inventory))
    start_monitor(host, "monitor", "kuma")
    return host


def command(**variables: Any) -> str:
    return f"{SCHEDULE} {AS_OPS} -e {shlex.quote(json.dumps({'schedule_arguments': VAULT, **variables}))}"


def refusal(host: Host, refused: str) -> str:
    before = host.run(INSTALLED).stdout
    ran = as_ops(host, refused, check=False)
    assert ran.returncode == 2, ran.stdout
    assert "will run" not in ran.stdout
    assert host.run(INSTALLED).stdout == before
    return ran.stdout.rpartition("TASK [Print the verdict]")[0].rpartition("TASK [")[2]


def remedy_in(error: str) -> str:
    found = re.search(r"as you do now, add: (.*)", error)
    assert found, error
    return found[1]


def test_the_runbook_and_the_pasted_remedy_give_a_timer_that_backs_up(host: Host) -> None:
    error = refusal(host, SCHEDULE)
    assert "failed to execute ansible-playbook" in error
    assert remedy_in(error) == AS_OPS
    assert "and log in to m1" in as_ops(host, f"{SCHEDULE} {remedy_in(error)}").stdout
    assert not list(host.disk.glob("var/backups/quorate-swarm/*"))
    host.run(f"set -e; {CHECK}")
    assert list(host.disk.glob("var/backups/quorate-swarm/*.tar.gz"))


def test_a_heartbeat_in_a_vault_needs_the_password_and_then_arrives(host: Host) -> None:
    encrypt = f"ansible-vault encrypt_string {shlex.join(VAULT)} --stdin-name swarm_heartbeat_url"
    as_ops(host, f"{encrypt} < /opt/monitor/url > /etc/quorate/group_vars/all.yml")
    assert "add --vault-password-file" in refusal(host, f"{SCHEDULE} {AS_OPS}")
    as_ops(host, f"ansible-vault encrypt {shlex.join(VAULT)} /etc/quorate/group_vars/all.yml")
    with_password = f"{SCHEDULE} {AS_OPS} --vault-password-file vault-password"
    as_ops(host, f"{with_password} {remedy_in(refusal(host, with_password))}")
    assert heartbeats(host, "monitor") == []
    host.run("systemctl start quorate-swarm-backup")
    assert heartbeats(host, "monitor") == ["up"]


@pytest.mark.parametrize(
    ("variables", "words"),
    [
        ({"schedule_user": "root"}, "install the collection for this user"),
        ({"swarm_copies": "/home/ops/copies"}, "does not get the value of swarm_copies"),
        ({"schedule_playbook": "quorate.swarm.backup_data"}, "swarm_data_repository: it is not set"),
        ({"schedule_playbook": "quorate.swarm.copy_archive"}, "copy_archive_host is not set"),
        ({"schedule_method": "cron", "schedule_program": "ansible-playbook"}, "failed to execute"),
    ],
)
def test_a_broken_schedule_does_not_replace_the_working_one(host: Host, variables: dict[str, Any], words: str) -> None:
    assert words in refusal(host, command(**variables))


def test_a_key_that_only_the_agent_has_is_refused(host: Host) -> None:
    """A backup by hand works, and leaves its connection open."""
    as_ops(host, "mv .ssh/id_ed25519 key")
    by_hand = f"ansible-playbook -i /etc/quorate/inventory.yml {shlex.join(VAULT)} quorate.swarm.backup --check"
    script = f"ssh-add key && {by_hand} && {command(schedule_method='cron')}"
    error = refusal(host, f"ssh-agent sh -c {shlex.quote(script)}")
    as_ops(host, "mv key .ssh/id_ed25519")
    assert re.search("cannot log in to m1: .*Permission denied", error)


def test_an_own_playbook_gets_the_environment_file_and_does_not_run(host: Host) -> None:
    own = "/etc/quorate/100%n ${of} it.yml"
    host.run(["tee", own], input="- {hosts: all, check_mode: false, tasks: [command: touch /home/ops/ran]}")
    host.run(["tee", "/root/variables"], input=f"ANSIBLE_VAULT_PASSWORD_FILE={VAULT[1]}\n")
    as_ops(host, command(schedule_playbook=own, schedule_arguments=[own], schedule_environment_file="/root/variables"))
    assert not (host.disk / "home/ops/ran").exists()


def test_cron_runs_a_job_that_has_passed_with_the_path_of_the_crontab(host: Host) -> None:
    as_ops(host, "echo PATH=/home/ops/venv/bin:/usr/bin | crontab -")
    host.run("systemctl unmask cron; systemctl start cron")
    as_ops(host, command(schedule_calendar="* * * * *", schedule_program="ansible-playbook"))
    wait_until(lambda: heartbeats(host, "monitor") == ["up", "up"], timeout=180, what="the heartbeat of the cron job")


def test_a_job_of_a_project_with_the_inventory_in_a_subdirectory_gets_its_configuration_and_files(host: Host) -> None:
    as_ops(host, "mkdir project; cp -r /etc/quorate project/inventory; echo 'swarm_copies: ~/own' > project/own.yml")
    as_ops(host, f"printf '[defaults]\\nvault_password_file = {VAULT[1]}\\n' > project/ansible.cfg")
    options = {"schedule_name": "project", "schedule_inventory": "/home/ops/project/inventory/inventory.yml"}
    schedule = command(**options, schedule_arguments=["-e", "@own.yml", "-e", "swarm_heartbeat_url="])
    as_ops(host, f"cd project; {schedule}")
    host.run("systemctl start project")
    assert list(host.disk.glob("home/ops/own/*.tar.gz.age"))
    as_ops(host, command(**options, schedule_state="absent"))


def test_a_data_repository_that_only_the_scheduled_inventory_has_replaces_the_timer_of_backup(host: Host) -> None:
    """A lab host lacks rclone, which the trial only looks for."""
    as_ops(host, command())
    host.run("echo 'swarm_data_repository: /home/ops/data' > /etc/quorate/group_vars/swarm_managers.yml")
    assert "rclone is not on the PATH" in refusal(host, command())
    host.run("ln -s /bin/false /usr/local/bin/rclone")
    as_ops(host, command())
    host.run("rm /etc/quorate/group_vars/swarm_managers.yml /usr/local/bin/rclone")
    assert re.findall(r"flock .* quorate\.swarm\.(\w+)", host.run(INSTALLED).stdout) == ["backup_data"]


def test_a_timer_of_release_1_5_0_runs_after_the_upgrade_unless_a_variable_was_removed(
    host: Host, tmp_path: Path
) -> None:
    as_ops(host, command(schedule_state="absent"))
    install_collection(host, unpack_release("1.5.0", tmp_path))
    as_ops(host, command())
    install_collection(host)
    host.run("rm -r /var/backups/quorate-swarm")
    before = heartbeats(host, "monitor")
    host.run("systemctl start quorate-swarm-backup")
    assert heartbeats(host, "monitor") == [*before, "up"]
    assert list(host.disk.glob("var/backups/quorate-swarm/*.tar.gz"))

    host.run("echo 'backup_collect_to: /home/ops/copies' > /etc/quorate/group_vars/swarm_managers.yml")
    assert host.run("systemctl start quorate-swarm-backup", check=False).returncode != 0
    assert heartbeats(host, "monitor") == [*before, "up", "down"]
    assert "backup_collect_to by swarm_copies" in refusal(host, command())


def test_the_setup_installs_two_cron_jobs_and_runs_both(host: Host) -> None:
    as_ops(host, command(schedule_state="absent"))
    host.run("rm -rf /etc/quorate/group_vars/swarm_managers.yml /var/backups/quorate-swarm")
    set_up = f"cd /etc/quorate; {SET_UP.replace('-i inventory', '-i inventory.yml')} {shlex.join(VAULT)} -e schedule_method=cron"
    assert "its first run of backup and verify_backup has succeeded" in as_ops(host, set_up).stdout
    assert list(host.disk.glob("var/backups/quorate-swarm/*.tar.gz"))
    jobs = re.findall(r"(?m)^(\S+ \S+ \S+ \S+ \S+) cd .* quorate\.swarm\.(\w+)", as_ops(host, "crontab -l").stdout)
    assert jobs == [("0 2 * * *", "backup"), ("0 8 * * 0", "verify_backup")]
    as_ops(host, f"{set_up} -e schedule_state=absent")
    assert "quorate" not in host.run(INSTALLED).stdout
