# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A killed controller leaves no secret on a node, however Ansible and sudo are set up."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.backup import meanwhile
from helpers.runner import RunPlaybook, kill_ansible

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

PASSWORD = "known-only-to-this-test"
TEMPORARY = "/home/labuser/.ansible/tmp"
#: A module that has a password, and runs until the test lets it end.
TASK = {"quorate.swarm.swarm_archive_fetch": {"repository": "/srv/archives", "password": PASSWORD}}
SLOW_RESTIC = "#!/bin/sh\ntouch /run/started\nwhile [ -e /run/started ]; do sleep 0.2; done\nexit 1\n"


@pytest.fixture(scope="module")
def lab(lab_factory, engine) -> Lab:
    lab: Lab = lab_factory(1, 0, engine=f"{engine.partition('+')[0]}+readme")
    return lab


@pytest.fixture
def host(lab: Lab, playbook: RunPlaybook) -> Iterator[Host]:
    host = lab.hosts["m1"]
    host.run("cat >/usr/local/bin/restic && chmod +x /usr/local/bin/restic", input=SLOW_RESTIC)
    yield host
    host.run(f"rm -rf /run/started /etc/sudoers.d/rules /var/log/sudo-io /usr/local/bin/restic {TEMPORARY}")


def files_with_password(host: Host) -> list[str]:
    """Also in the compressed logs of sudo."""
    search = f"find /home /root /tmp /var/tmp /var/log/sudo-io -type f -exec zgrep -l {PASSWORD} {{}} + 2>/dev/null"
    return host.run(f"{search}; true").stdout.split()


def kill_when_started(lab: Lab, playbook: RunPlaybook, inventory: Path, task: dict, variables: dict) -> None:
    play = {"hosts": "m1", "gather_facts": False, "become": True, "vars": variables, "tasks": [task]}
    lab.write_inventory(inventory)
    with meanwhile(lambda: playbook(lab, [play], check_rc=False, inventory=inventory)) as result:
        wait_until(lambda: lab.hosts["m1"].run("ls /run").stdout.count("started"), timeout=120, what="the module")
        kill_ansible(inventory)
        assert result().rc < 0


@pytest.mark.parametrize(
    ("rules", "is_pipelining"),
    [("", True), ("", False), ("requiretty", False), ("requiretty", True), ("log_input", False), ("log_input", True)],
)
def test_a_running_module_leaves_no_password(lab, host, playbook, tmp_path, rules, is_pipelining):
    host.run("cat >/etc/sudoers.d/rules", input=f"Defaults {rules}\n" if rules else "\n")
    kill_when_started(lab, playbook, tmp_path / "inventory", TASK, {"ansible_pipelining": is_pipelining})
    host.run("rm /run/started; sleep 1")  # sudo closes its log
    assert not files_with_password(host)
    assert bool(host.run(f"ls {TEMPORARY}; true").stdout) == bool(rules)  # which shows the way that the module took


def test_an_asynchronous_module_leaves_no_key(lab, host, playbook):
    waiting = {"await_nodes": ["absent"], "settle_timeout": 60, "service_name": PASSWORD}
    task = {"quorate.swarm.swarm_info": waiting, "async": 90, "poll": 0}
    playbook(lab, [{"hosts": "m1", "gather_facts": False, "become": True, "tasks": [task]}])
    wait_until(lambda: not files_with_password(host), timeout=20, what="the deletion of the module")
    assert "async_wrapper" in host.run(f"ls -R {TEMPORARY}").stdout  # so the task is still running


def test_a_module_that_never_starts_is_deleted(lab, host, playbook, tmp_path):
    host.run("cat >/etc/sudoers.d/rules", input="Defaults requiretty\n")
    variables = {"ansible_python_interpreter": "/usr/local/bin/restic"}
    kill_when_started(lab, playbook, tmp_path / "inventory", TASK, variables)
    assert files_with_password(host)
    wait_until(lambda: not files_with_password(host), timeout=150, what="the deletion of the module")


def test_prepare_deletes_only_what_this_collection_has_left(lab, host, playbook):
    host.run("rm /usr/local/bin/restic")
    tasks = [
        {"quorate.swarm.swarm_info": {"service_name": PASSWORD}, "ignore_errors": True},
        {"ansible.builtin.ping": {"data": json.dumps(PASSWORD)}},
    ]
    play = {"hosts": "m1", "gather_facts": False, "become": True, "tasks": tasks}
    playbook(lab, [play], env={"ANSIBLE_KEEP_REMOTE_FILES": "1"})
    host.run(f"touch --date='1 hour ago' {TEMPORARY}/*/*")
    assert len(files_with_password(host)) == 2
    assert "removed what killed runs have left" in playbook(lab, "prepare").stdout
    assert [Path(path).name for path in files_with_password(host)] == ["AnsiballZ_ping.py"]


def test_modules_are_pipelined_through_a_sudo_that_asks_for_a_password(lab_factory, engine, playbook):
    with lab_factory(1, 0, engine=f"{engine.partition('+')[0]}+hardened", form_swarm=False) as hardened:
        play = {"hosts": "m1", "gather_facts": False, "become": True, "tasks": [{"quorate.swarm.swarm_info": {}}]}
        assert "AnsiballZ_swarm_info" not in playbook(hardened, [play]).stdout
