# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the runbooks restore, restore_data and quorum_lost, and the commands for fencing, work as written."""

from __future__ import annotations

import pytest
from helpers.manual import DOCS, code_blocks, runbook_steps
from helpers.new_user import environment, run_as_new_user
from helpers.runner import collections_path
from helpers.watch import BACKUP_PASSWORD

from quorate_lab.process import wait_until

RESTORE = runbook_steps("restore")
RESTORE_DATA = runbook_steps("restore_data")
QUORUM_LOST = runbook_steps("quorum_lost")
(ERASE_STATE,) = (
    block for block in code_blocks((DOCS / "runbooks/quorum_lost.md").read_text(), "console") if "rm -rf" in block
)
#: The lab host behind each name on the pages.
HOSTS = {"manager1": "m1", "manager2": "m2", "manager3": "m3", "worker1": "w1"}
INVENTORY = f"""
[swarm_managers]
manager[1:3]
[swarm_workers]
worker1
[all:vars]
ansible_pipelining=true
ansible_python_interpreter=/usr/bin/python3
swarm_data_repository=~/swarm-data
swarm_backup_password={BACKUP_PASSWORD}
"""
#: The service ends up without a pin, so only the playbooks keep it with its volume.
DEPLOY = """set -e
echo token | docker secret create token -
docker service create --quiet --no-resolve-image --stop-signal=KILL --name shop_db --secret token \
    --constraint node.role==worker --mount src=shop_data,dst=/data busybox:latest sleep 1d
docker service update --quiet --constraint-rm node.role==worker shop_db
"""
UNCONFIRMED = "the plan was not confirmed"


@pytest.fixture(name="shop")
def swarm_with_an_order(lab_factory):
    with lab_factory(managers=3, workers=1) as lab:
        lab.host("m1").run(DEPLOY)
        in_shop(lab, "echo order >/data/orders")
        yield lab


@pytest.fixture(name="type_commands")
def shell_on_the_controller(shop, tmp_path):
    (tmp_path / "inventory").write_text(INVENTORY)
    variables = {
        **environment(shop, tmp_path, HOSTS),
        "ANSIBLE_COLLECTIONS_PATH": collections_path(),
        "ANSIBLE_STDOUT_CALLBACK": "quorate.swarm.summary",
    }
    (tmp_path / "host_vars").mkdir()
    for name, host in HOSTS.items():
        settings = f"ansible_host: {shop.host(host).address}\nansible_control_path: {shop.files.control_socket(host)}"
        (tmp_path / f"host_vars/{name}.yml").write_text(settings)

    def type_commands(commands, status=0):
        commands = commands.replace("10.0.0.13", shop.host("m3").address)
        assert "10.0.0." not in commands, "an example address would be contacted"
        return " ".join(run_as_new_user(commands, tmp_path, variables, status=status).split())

    return type_commands


def in_shop(lab, script):
    worker = lab.host("w1")
    return worker.docker("exec", worker.docker("ps", "--quiet", "--filter=name=shop_db.1"), "sh", "-ec", script)


def cluster_id(lab):
    return lab.host("m1").docker("info", "--format={{.Swarm.Cluster.ID}}")


def has_leader(lab):
    return lab.host("m1").run("timeout 5 docker node ls", check=False).returncode == 0


def nodes(lab):
    listing = lab.host("m1").docker("node", "ls", "--format={{.Hostname}} {{.Status}} {{.ManagerStatus}}", check=False)
    return [line.strip().replace("Leader", "Reachable") for line in listing.splitlines()]


def assert_whole(lab, original_id):
    expected = ["m1 Ready Reachable", "m2 Ready Reachable", "m3 Ready Reachable", "w1 Ready"]
    wait_until(lambda: nodes(lab) == expected, timeout=90, what="all nodes", interval=1)
    assert cluster_id(lab) == original_id
    assert in_shop(lab, "cat /data/orders /run/secrets/token").split() == ["order", "token"]


def erase_and_reconnect(host):
    host.cut()
    boot(host)
    host.run(["sh", "-ec", ERASE_STATE], timeout=300)
    host.heal()


def boot(host):
    """Start a host and wait for its engine. A request to the engine could start it, so only systemd is asked."""
    host.start(wait=False)

    def engine_runs():
        return bool(host.pid) and host.run("systemctl is-active docker.service", check=False).returncode == 0

    wait_until(engine_runs, timeout=90, what=f"the engine of {host.name} to start at boot", interval=1)


def reboot_m3(lab):
    lab.host("m3").stop()
    wait_until(
        lambda: any(node.endswith("Unreachable") for node in nodes(lab)), timeout=90, what="m3 to be missed", interval=1
    )
    boot(lab.host("m3"))


@pytest.mark.timeout(1800)
def test_stopped_managers_return_after_the_first_two_steps(shop, type_commands):
    original_id = cluster_id(shop)
    for name in ("m2", "m3"):
        shop.host(name).run("systemctl stop docker.socket docker.service")

    assert UNCONFIRMED in type_commands(QUORUM_LOST[1], status=2)
    assert shop.host("m2").run("systemctl is-active docker.service", check=False).returncode
    type_commands(QUORUM_LOST[2])
    assert_whole(shop, original_id)


@pytest.mark.timeout(1800)
def test_lost_managers_are_fenced_joined_and_survive_a_reboot(shop, type_commands):
    assert list(QUORUM_LOST) == [1, 2, 4, 5, 6, 7]
    original_id = cluster_id(shop)
    lost = [shop.host("m2"), shop.host("m3")]
    for host in lost:
        host.kill()

    assert "recover_quorum_lost_managers" in type_commands(QUORUM_LOST[1], status=2)
    assert UNCONFIRMED in type_commands(QUORUM_LOST[4], status=2)
    assert not has_leader(shop)
    assert "was recovered with a new cluster" in type_commands(QUORUM_LOST[5])
    listings = shop.host("m1").run(["sh", "-ec", QUORUM_LOST[6]]).stdout
    assert "Leader" in listings and "1/1" in listings

    for host in lost:
        erase_and_reconnect(host)
    type_commands(QUORUM_LOST[7])
    assert_whole(shop, original_id)
    reboot_m3(shop)
    assert_whole(shop, original_id)


@pytest.mark.timeout(1800)
def test_restore_on_new_hosts_and_a_fenced_one_and_then_of_one_service(shop, type_commands):
    assert list(RESTORE) == [2, 3, 6]
    original_id = cluster_id(shop)
    type_commands(RESTORE[2] + RESTORE[6])
    shop.host("m3").kill()
    for name in ("m1", "m2", "w1"):
        address = shop.host(name).address
        shop.rm(name)
        shop.add(name, address=address)
    erase_and_reconnect(shop.host("m3"))

    type_commands(RESTORE[2])
    plan = type_commands(RESTORE[3], status=2)
    assert UNCONFIRMED in plan
    assert not has_leader(shop)
    assert shop.host("w1").docker("volume", "ls", "--quiet") == ""
    assert "The swarm was restored from" in type_commands(plan.rpartition("To carry out the plan:")[2].strip() + "\n")
    assert_whole(shop, original_id)
    type_commands(RESTORE[6])
    reboot_m3(shop)
    assert_whole(shop, original_id)

    in_shop(shop, "echo damage >/data/orders")
    assert UNCONFIRMED in type_commands(RESTORE_DATA[1], status=2)
    assert in_shop(shop, "cat /data/orders") == "damage"
    assert "Running again" in type_commands(RESTORE_DATA[2])
    assert_whole(shop, original_id)
    worker = shop.host("w1")
    set_aside = worker.run(RESTORE_DATA[4]).stdout.split()[-1]
    assert worker.docker("run", "--rm", f"--volume={set_aside}:/old", "busybox", "cat", "/old/orders") == "damage"
