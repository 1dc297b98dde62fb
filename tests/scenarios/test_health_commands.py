# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that health prints for a host are run there as printed. The tests share a lab, and run in their order."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator

import pytest
from conftest import LabFactory
from helpers.health import Scene
from helpers.runner import RunPlaybook

from quorate_lab.process import wait_until

pytestmark = pytest.mark.sequence

ON_M1 = "--constraint node.hostname==m1"
QUICK = {"health_settle_timeout": 0}
BELOW = "service_below_replicas"


@pytest.fixture(scope="module")
def scene(lab_factory: LabFactory, playbook: RunPlaybook) -> Iterator[Scene]:
    with lab_factory(managers=1, workers=1) as lab:
        yield Scene(lab, playbook)


def command_in(remedy: str) -> str:
    """Return the last docker command of a remedy. It follows a colon, and ends with its sentence."""
    return str(re.findall(r": (docker .*?)(?=\. [A-Z]|$)", remedy)[-1])


def await_task(scene: Scene, service: str, words: str) -> None:
    wait_until(
        lambda: words in scene["m1"].docker("service", "ps", "--no-trunc", service),
        timeout=120,
        what=f"{service}: {words}",
    )


def remove_services(scene: Scene) -> None:
    scene["m1"].run("docker service rm $(docker service ls --quiet)")


def test_each_update_cures_its_finding(scene: Scene) -> None:
    manager = scene["m1"]
    manager.run("docker network create --driver overlay --subnet 10.9.0.0/29 tiny")
    manager.run("docker node update --label-add disk=ssd --label-add quorate.swarm.home.moved=true w1")
    scene.service("first", f"{ON_M1} --update-order start-first --publish mode=host,published=8080,target=80")
    await_task(scene, "first", "Running")
    manager.run("docker service update --detach --force first")
    scene.service("loose", "--mount src=loose,dst=/data")
    scene.service("moved", "--mount src=moved,dst=/data --constraint node.role==worker")
    scene.service("labelled", "--mount src=labelled,dst=/data --constraint node.labels.disk==ssd")
    scene.service("once", f"{ON_M1} --mount src=once,dst=/data --restart-condition on-failure", "busybox:latest true")
    scene.service("spread", "--replicas 3 --replicas-max-per-node 1")
    scene.service("full", f"{ON_M1} --network tiny --replicas 6")
    scene.service("logged", "--restart-delay 20s --log-driver syslog --log-opt syslog-address=tcp://127.0.0.1:9")
    scene.service("mounted", "--restart-delay 20s --mount type=bind,src=/nowhere,dst=/data,readonly")
    for name in ("loose", "moved", "labelled"):
        wait_until(
            lambda name=name: "1/1" in manager.docker("service", "ls", f"--filter=name={name}"), timeout=120, what=name
        )
    manager.run("docker service update --detach --constraint-rm node.role==worker moved")
    manager.run("docker node update --label-rm disk w1")
    manager.run("sleep 60")  # after which an update counts as stuck

    broken = [
        ("tasks_stuck", "first"),
        ("service_unpinned", "loose"),
        ("data_move_undone", "moved"),
        ("service_purpose_unclear", "once"),
        *((BELOW, name) for name in ("labelled", "spread", "full", "logged", "mounted")),
    ]
    found = scene.findings(**QUICK)
    for key in broken:
        command = command_in(found[key]["remedy"])
        for placeholder, value in {"SUBNET": "10.9.1.0/24", "NEW": "roomy", "TARGET": "/data"}.items():
            command = command.replace(f" {placeholder} ", f" {value} ")
        manager.run(command.replace("docker service update", "docker service update --detach"))

    wait_until(lambda: scene.findings(**QUICK).keys().isdisjoint(broken), timeout=180, what="the remedies to work")
    remove_services(scene)


def test_each_query_shows_the_cause(scene: Scene) -> None:
    manager = scene["m1"]
    once = f"{ON_M1} --restart-condition none"
    twice = "echo >>/data/starts; test $(wc -l </data/starts) -gt 2 && sleep 1d; echo disk on fire; exit 3"
    scene.service("flaky", f"{ON_M1} --restart-delay 1s --mount src=flaky,dst=/data", f"busybox:latest sh -c '{twice}'")
    scene.service("crashed", once, "busybox:latest sh -c 'echo no database; exit 3'")
    scene.service("sick", f"{once} --health-cmd 'echo no answer; false' --health-interval 1s --health-retries 1")
    scene.service("odd", f"{once} --cap-add CAP_UNHEARD_OF")
    scene.service("ssh", f"{once} --publish mode=host,published=22,target=80")
    for name in ("crashed", "sick", "ssh"):
        await_task(scene, name, "Failed")
    starts = "wc -l </var/lib/docker/volumes/flaky/_data/starts"
    wait_until(lambda: manager.run(starts, check=False).stdout.strip() == "3", timeout=60, what="the third start")
    manager.run("sleep 30")  # a task that follows a crash does not count at once

    remedies = {
        key: finding["remedy"].partition(". Its restart")[0] for key, finding in scene.findings(**QUICK).items()
    }

    assert "disk on fire" in manager.run(command_in(remedies["tasks_keep_crashing", "flaky"])).stdout
    assert "no database" in manager.run(command_in(remedies[BELOW, "crashed"])).stdout
    assert "CAP_UNHEARD_OF" in manager.run(command_in(remedies[BELOW, "odd"])).stdout
    assert "ssh" in manager.run(remedies[BELOW, "ssh"].rpartition(": ")[2]).stdout
    assert "no answer" in manager.run(remedies[BELOW, "sick"].rpartition(" -a ")[2].strip("'")).stdout
    remove_services(scene)


def test_space_is_freed_without_a_loss(scene: Scene) -> None:
    manager = scene["m1"]
    before = manager.run("docker volume ls --quiet; docker image ls --quiet").stdout
    remedy = scene.findings(health_free_space=1 << 60, **QUICK)["disk_space", "m1"]["remedy"]
    ((vacuum, prune),) = re.findall(r"(journalctl \S+) and (docker builder prune)", remedy)
    manager.run(f"{vacuum} && yes | {prune}")
    assert manager.run("docker volume ls --quiet; docker image ls --quiet").stdout == before


def test_a_long_task_history_is_shortened(scene: Scene) -> None:
    """Each task has 100 kB."""
    manager = scene["m1"]
    limit = {"health_snapshot_size": 1_300_000, **QUICK}
    manager.run("docker swarm update --task-history-limit 50 --snapshot-interval 10")
    scene.service("loop", f"{ON_M1} --restart-delay 100ms --env PAD=$(printf %0100000d 0)", "busybox:latest false")
    wait_until(lambda: len(manager.docker("service", "ps", "--quiet", "loop").split()) > 18, timeout=180, what="tasks")

    manager.run(command_in(scene.findings(**limit)["snapshot_large", "m1"]["remedy"]))

    wait_until(lambda: ("snapshot_large", "m1") not in scene.findings(**limit), timeout=120, what="a smaller snapshot")
    remove_services(scene)


@pytest.mark.parametrize("name", ["w1", "m1"])
def test_an_engine_restarts_while_its_task_waits(scene: Scene, name: str) -> None:
    host = scene[name]
    scene.service("db", f"--constraint node.hostname=={name} --mount src=db-{name},dst=/data")
    wait_until(lambda: host.docker("ps", "--quiet", "--filter=name=db"), timeout=60, what="db")
    scene["m1"].run(f"docker service update --detach --constraint-rm node.hostname=={name} db")
    host.run("iptables --flush; iptables --table nat --flush")

    scene.run_advised_playbook(
        scene.findings(**QUICK)["firewall_rules_missing", name]["remedy"], health_fail_on="never"
    )

    assert "DOCKER" in host.run("iptables --table nat --list-rules PREROUTING").stdout
    assert host.docker("ps", "--quiet", "--filter=name=db")
    remove_services(scene)


def test_a_bridge_that_covers_the_manager_is_removed(scene: Scene) -> None:
    subnet = ipaddress.ip_network(f"{scene['m1'].address}/29", strict=False)
    scene["w1"].run(
        f"docker network create --subnet {subnet} lan && docker run --detach --rm --name keeper --network lan busybox sleep 1d"
    )
    remedy = scene.findings(**QUICK)["cluster_port_blocked", "w1"]["remedy"]
    scene["w1"].run("docker kill keeper")

    scene.follow(remedy)

    assert ("cluster_port_blocked", "w1") not in scene.findings(**QUICK)


def test_a_manager_gets_its_zone(scene: Scene) -> None:
    manager = scene["m1"]
    wait_until(lambda: "Down" not in manager.docker("node", "ls"), timeout=90, what="w1 to be ready")
    manager.run("docker node update --label-add zone=a m1 && docker node promote w1")
    wait_until(lambda: "Reachable" in manager.docker("node", "ls", check=False), timeout=90, what="the promotion")
    (finding,) = (finding for finding in scene.findings(**QUICK).values() if finding["id"] == "zone_unknown")

    manager.run(command_in(finding["remedy"]).replace("ZONE", "b"))

    assert "zone_unknown" not in {code for code, dummy in scene.findings(**QUICK)}
