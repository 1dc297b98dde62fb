# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After accidents of deployment, the commands that bring_back prints return a stack to a moment. The tests share a lab."""

from __future__ import annotations

import json
import re
import time

import pytest
from helpers.markers import Site

from quorate_lab import process

CONFIRMED = "bring_back_confirmed=true"
#: Like a database, it initializes an empty volume.
DATABASE = "sh -c 'test -f /data/rows || echo empty >/data/rows; exec sleep 1d'"


def wait_until(condition, what="the swarm"):
    process.wait_until(condition, timeout=120, what=what)


class Stack:
    """A stack on the only host of a lab."""

    def __init__(self, site, name):
        self.site, self.name, self.host = site, name, site.lab.hosts["m1"]

    def deploy(self, services, **sections):
        usual = {"image": "busybox:latest", "command": DATABASE, "stop_grace_period": "0s", "volumes": ["data:/data"]}
        stack = {"services": {name: usual | own for name, own in services.items()}, "volumes": {"data": {}, "new": {}}}
        command = f"docker stack deploy -d --prune --resolve-image never -c - {self.name}"
        self.host.run(command, input=json.dumps(stack | sections))

    def containers(self, service):
        return self.host.docker("ps", "--quiet", f"--filter=name={self.name}_{service}.").split()

    def shell(self, service, script):
        wait_until(lambda: self.containers(service), what=f"a task of {service}")
        return self.host.docker("exec", self.containers(service)[0], "sh", "-c", script).strip()

    def await_rows(self, service, rows):
        command = f"docker exec $(docker ps -q --filter name={self.name}_{service}.) cat /data/rows || true"
        wait_until(lambda: self.host.run(command).stdout.strip() == rows, what=f"{rows} in {service}")

    def fill(self):
        self.await_rows("db", "empty")
        self.shell("db", "echo orders >/data/rows")

    def moment(self):
        """Return the variables that return the stack to the present."""
        time.sleep(3)
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        time.sleep(3)
        return f"bring_back=stack/{self.name}", f"bring_back_at={now}"

    def bring_back(self, *variables, fails=False):
        run = self.site.run("bring_back", *variables, check_rc=not fails)
        assert bool(run.rc) is fails, run.readable()[-6000:]
        return run


def offered(run, words):
    """Return the variables for bring_back of the command that follows these words."""
    found = re.search(rf"{words}[^\n]*", run.stdout)
    assert found, run.readable()[-6000:]
    return re.findall(r"-e ((?:bring_back|swarm_data_take|swarm_data_keep)\w*=[\w/,:-]+)", found[0])


@pytest.fixture(scope="module")
def site(lab_factory, playbook, tmp_path_factory):
    with lab_factory(1, 0) as lab:
        yield Site(lab, playbook, tmp_path_factory.mktemp("back") / "points")


@pytest.fixture
def stack(site, request):
    made = Stack(site, request.node.name.split("_")[2])
    yield made
    made.host.docker("stack", "rm", made.name)


def test_a_wrong_file_is_undone_with_secrets_networks_and_labels(stack):
    host = stack.host
    host.run("printf old | docker secret create pw - && printf blue | docker config create colour -")
    host.docker("node", "update", "--label-add=tier=db", "m1")
    db = {"secrets": ["pw"], "networks": ["back"], "deploy": {"placement": {"constraints": ["node.labels.tier==db"]}}}
    web = {"volumes": ["/srv:/data"], "configs": ["colour"], "ports": ["8080:80"], "environment": {"MODE": "live"}}
    external = {"secrets": {"pw": {"external": True}}, "configs": {"colour": {"external": True}}}
    stack.deploy({"db": db, "web": web}, networks={"back": {}}, **external)
    stack.fill()
    stack.await_rows("web", "empty")
    then = stack.moment()
    twin = {"deploy": {"mode": "global"}, "ports": ["8081:80"]}
    stack.deploy({"twin": twin, "web": {"volumes": ["new:/data"]}, "later": {"volumes": [], "ports": ["9090:80"]}})
    stack.await_rows("twin", "orders")
    host.docker("service", "update", "--detach", "--no-resolve-image", "--publish-add=8080:81", "wrong_twin")
    wait_until(
        lambda: "back" not in host.run("docker network rm wrong_back; docker network ls").stdout.partition("NAME")[2]
    )
    host.run("docker secret rm pw && printf new | docker secret create pw - && docker config rm colour")
    host.docker("node", "update", "--label-rm=tier", "m1")

    refused = stack.bring_back(*then, CONFIRMED, fails=True)
    assert "service wrong_twin is IN THE WAY: it " in refused.stdout and not stack.containers("db")
    done = stack.bring_back(*offered(refused, "To stop wrong_twin and go on"), CONFIRMED)

    assert stack.shell("db", "cat /data/rows /run/secrets/pw").split() == ["orders", "old"]
    assert stack.shell("web", "cat /colour; echo $MODE") == "bluelive"
    assert host.docker("ps", "--quiet", "--filter=volume=wrong_data").split() == stack.containers("db")
    assert {"wrong_twin", "wrong_later"} <= set(host.docker("service", "ls", "--format={{.Name}}").split())
    assert "What service wrong_web wrote to volume wrong_new on m1 stays there" in done.stdout
    assert not stack.bring_back(*then, CONFIRMED).has_changed


def test_a_recreated_volume_is_restored_or_refused(stack):
    stack.deploy({"db": {}})
    stack.fill()
    stack.site.run("backup_data", "swarm_data_select=all")
    then = stack.moment()
    stack.host.docker("service", "rm", "recreated_db")
    wait_until(lambda: not stack.host.run("docker volume rm recreated_data || echo used").stdout.count("used"))
    stack.deploy({"db": {}})
    stack.await_rows("db", "empty")

    without_backups = stack.site.playbook(stack.site.lab, "bring_back", args=["-e", " ".join(then)], check_rc=False)
    assert without_backups.rc == 2 and "volume recreated_data was created anew" in without_backups.stdout
    stack.bring_back(*then, CONFIRMED)

    assert stack.shell("db", "cat /data/rows; echo more >>/data/rows") == "orders"
    assert not stack.bring_back(*then, CONFIRMED).has_changed


def test_an_upgrade_is_undone_with_the_data_from_before(stack):
    stack.deploy({"db": {}})
    stack.fill()
    stack.site.run("backup_data", "swarm_data_select=all")
    then = stack.moment()
    stack.deploy({"db": {"image": "busybox:missing"}})
    wait_until(lambda: "Rejected" in stack.host.docker("service", "ps", "upgrade_db"))
    assert stack.bring_back(*then, fails=True).needs_confirmation, "an image that never started needs no consent"
    stack.host.docker("tag", "busybox:latest", "busybox:2")
    stack.deploy({"db": {"image": "busybox:2", "command": "sh -c 'echo converted >/data/rows; exec sleep 1d'"}})
    stack.await_rows("db", "converted")

    refused = stack.bring_back(*then, CONFIRMED, fails=True)
    assert stack.shell("db", "cat /data/rows") == "converted"
    assert "bring_back_allow_older_image=true" in offered(refused, "If the former image can read")
    stack.bring_back(*offered(refused, "To set the present data aside"), CONFIRMED)

    assert stack.shell("db", "cat /data/rows") == "orders"
    aside = stack.host.run("cat /var/lib/docker/volumes/upgrade_data.before-restore*/_data/rows").stdout
    assert aside.strip() == "converted"


def test_a_rollback_to_a_removed_secret_gets_it_attached(stack):
    host = stack.host
    host.run("printf old | docker secret create v1 - && printf new | docker secret create v2 -")
    stack.deploy({"db": {"secrets": ["v1"]}}, secrets={"v1": {"external": True}})
    stack.fill()
    host.docker(
        "service", "update", "--quiet", "--no-resolve-image", "--secret-rm=v1", "--secret-add=v2", "rollback_db"
    )
    host.run("docker secret rm v1 && docker service rollback --detach rollback_db")

    half = stack.bring_back("bring_back=secret/v1", CONFIRMED, fails=True)
    stack.bring_back(*offered(half, "To attach the new one"), CONFIRMED)

    assert stack.shell("db", "cat /data/rows /run/secrets/v1").split() == ["orders", "old"]


def test_a_forgotten_state_comes_from_a_snapshot_or_a_recovery_point(stack):
    host = stack.host
    stack.deploy({"db": {"environment": {"MODE": "live"}}})
    stack.fill()
    stack.site.run("backup_data", "swarm_data_select=all")
    then = stack.moment()
    stack.deploy({"db": {"environment": {"MODE": "test"}}})
    snapshots = "ls /var/lib/docker/swarm/raft/snap-v3-encrypted"
    host.docker("swarm", "update", "--snapshot-interval=5")
    wait_until(lambda: host.run(f"docker node update --label-add n=$RANDOM m1 >/dev/null; {snapshots}").stdout != "")
    planned = stack.bring_back(*then, fails=True)
    assert planned.needs_confirmation and "TaskTemplate.ContainerSpec.Env" in planned.stdout
    assert not re.search(r"Archive \S+ of this swarm", planned.stdout)

    before = host.run(snapshots).stdout
    host.docker("swarm", "update", "--autolock=true")  # the log gets another key
    wait_until(lambda: host.run(snapshots).stdout != before)
    host.docker("swarm", "update", "--autolock=false")
    done = stack.bring_back(*then, CONFIRMED)

    assert re.search(r"Archive \S+ of this swarm", done.stdout)
    assert stack.shell("db", "echo $MODE; cat /data/rows").split() == ["live", "orders"]


def test_a_task_that_followed_a_label_returns_to_its_data(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        stack = Stack(Site(lab, playbook, tmp_path / "points"), "shop")
        stack.host.docker("node", "update", "--label-add=tier=db", "m1")
        stack.deploy({"db": {"deploy": {"placement": {"constraints": ["node.labels.tier==db"]}}}})
        stack.fill()
        then = stack.moment()
        stack.host.run("docker node update --label-add=tier=db w1 && docker node update --label-rm=tier m1")
        wait_until(lambda: lab.hosts["w1"].docker("ps", "--quiet") != "" and not stack.containers("db"))

        done = stack.bring_back(*then, CONFIRMED)

        assert stack.shell("db", "cat /data/rows") == "orders"
        assert "what it wrote on w1 stays there" in done.stdout
