# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After bad deployments, the first command of health or history brings the application back. The tests share a lab."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterator

import pytest
from conftest import LabFactory
from helpers.health import Scene
from helpers.runner import RunPlaybook

from quorate_lab.process import wait_until

QUICK = {"health_settle_timeout": 0}
BELOW = "service_below_replicas"
UPDATE = "docker service update --detach --no-resolve-image"
CHECKED = "--update-order start-first --health-cmd 'grep -q old /run/secrets/pw' --health-interval 1s"
#: Longer than a task has to run before its spec counts as good.
A_WHILE = 15


@pytest.fixture(scope="module")
def scene(lab_factory: LabFactory, playbook: RunPlaybook) -> Iterator[Scene]:
    with lab_factory(managers=1, workers=0) as lab:
        yield Scene(lab, playbook)


def await_running(scene: Scene, *names: str) -> None:
    def all_run() -> bool:
        listed = scene["m1"].docker("service", "ls", "--format", "{{.Name}} {{.Replicas}}").splitlines()
        return all(f"{name} 1/1" in listed for name in names)

    wait_until(all_run, timeout=120, what=f"the tasks of {names}")


def await_words(scene: Scene, command: str, words: str) -> None:
    wait_until(lambda: words in scene["m1"].run(command).stdout, timeout=120, what=f"{command}: {words}")


def container_spec(scene: Scene, name: str) -> dict:
    return json.loads(scene["m1"].docker("service", "inspect", name))[0]["Spec"]["TaskTemplate"]["ContainerSpec"]


def follow_first_command(scene: Scene, text: str) -> None:
    found = re.search(r"docker .*?(?=\. [A-Z]|$)|quorate\.swarm\.bring_back((?: -e [^\s]*[^\s.])+)", text)
    assert found, text
    if found[1]:
        scene.playbook(scene.lab, "bring_back", {"bring_back_confirmed": True}, found[1].split())
    else:
        scene["m1"].run(found[0])


def deploy(scene: Scene, **services: dict) -> None:
    usual = {"image": "busybox:latest", "command": "sleep 1d", "stop_grace_period": "0s"}
    stack = {"services": {name: {**usual, **own} for name, own in services.items()}, "volumes": {"old": {}, "new": {}}}
    scene["m1"].run(f"echo '{json.dumps(stack)}' | docker stack deploy -d --prune --resolve-image never -c - shop")


def test_the_first_command_cures_each_service(scene: Scene) -> None:
    manager = scene["m1"]
    manager.run("echo old | docker secret create pw_v1 - && echo new | docker secret create pw_v2 -")
    manager.run("docker node update --label-add tier=db m1")
    scene.service("paused", f"{CHECKED} --secret source=pw_v1,target=pw")
    scene.service("rolled", f"{CHECKED} --secret source=pw_v1,target=pw")
    scene.service("labelled", "--constraint node.labels.tier==db")
    scene.service("twice", "--env TOKEN=first-value")
    scene.service("own", "--mount src=own,dst=/d", "busybox:latest sh -c 'until test -e /d/x; do sleep 1; done; false'")
    await_running(scene, "paused", "rolled", "labelled", "twice", "own")
    time.sleep(A_WHILE)
    for name in ("paused", "rolled"):
        manager.run(f"{UPDATE} --secret-rm pw_v1 --secret-add source=pw_v2,target=pw {name}")
    manager.run("docker secret rm pw_v1 && docker node update --label-rm tier m1")
    manager.run("touch /var/lib/docker/volumes/own/_data/x")
    manager.run(f"""{UPDATE} --args 'sh -c "sleep 3; false"' --env-add TOKEN=second-value twice""")
    for name in ("paused", "rolled", "twice"):
        await_words(scene, f"docker service inspect {name}", "update paused")
    manager.run(f"{UPDATE} --image absent:1 twice && docker service rollback --detach rolled")
    await_words(scene, "docker service ps --no-trunc twice", "No such image")

    found = scene.findings(**QUICK)

    first = {name: finding for (code, name), finding in reversed(found.items())}
    assert "-value" not in scene.lines
    assert "service rollback" not in scene.lines
    assert "secrets (pw_v1 -> pw_v2); secret pw_v1 was removed" in first["paused"]["what"]
    assert "image (busybox:latest -> absent:1); args, env.TOKEN" in found[BELOW, "twice"]["what"]
    assert "No deployment explains this" in found[BELOW, "own"]["what"]
    assert "bring_back" not in found[BELOW, "own"]["remedy"]
    manager.run("docker service rm own")
    broken = [("reference_missing", "rolled"), ("update_paused", "paused"), (BELOW, "labelled"), (BELOW, "twice")]
    assert found.keys() >= set(broken)
    for dummy, name in broken:
        follow_first_command(scene, first[name]["remedy"])

    wait_until(lambda: scene.findings(**QUICK).keys().isdisjoint(broken), timeout=120, what="the remedies to work")
    assert container_spec(scene, "twice")["Env"] == ["TOKEN=first-value"]
    secret = manager.docker("secret", "inspect", "--format", "{{.ID}}", "pw_v1").strip()
    assert [container_spec(scene, name)["Secrets"][0]["SecretID"] for name in ("paused", "rolled")] == [secret] * 2
    manager.run("docker service rm $(docker service ls --quiet)")


def test_history_undoes_two_accidents_and_then_offers_nothing(scene: Scene) -> None:
    def history() -> str:
        run = scene.playbook(scene.lab, "history", {"history_objects": "stack/shop", "history_since": "1h"})
        return " ".join(run.told("Report the history"))

    deploy(scene, db={"volumes": ["old:/data"]}, web={})
    await_running(scene, "shop_db", "shop_web")
    time.sleep(A_WHILE)
    deploy(scene, db={"volumes": ["new:/data"]}, web={})
    time.sleep(A_WHILE)
    deploy(scene, other={})

    follow_first_command(scene, history())

    await_running(scene, "shop_db", "shop_web", "shop_other")
    assert container_spec(scene, "shop_db")["Mounts"][0]["Source"] == "shop_old"
    again = history()
    assert "Nothing is left to undo" in again
    assert "bring_back" not in again


def test_a_backup_has_the_state_that_the_log_has_lost(scene: Scene) -> None:
    """Switching autolock makes the earlier entries of the log unreadable."""
    manager = scene["m1"]
    scene.service("late", "--env STAGE=good")
    await_running(scene, "late")
    scene.playbook(scene.lab, "backup", {"backup_method": "hot"})
    time.sleep(2)
    manager.run(f"{UPDATE} --args false --env-add STAGE=bad late")
    await_words(scene, "docker service inspect late", "update paused")
    manager.run(
        "docker swarm update --autolock=true >/dev/null; sleep 5; docker swarm update --autolock=false; sleep 5"
    )

    finding = scene.findings(**QUICK)[BELOW, "late"]

    assert "does not reach back" in finding["what"]
    assert "args, env.STAGE" in finding["what"]
    follow_first_command(scene, finding["remedy"])
    await_running(scene, "late")
    assert container_spec(scene, "late")["Env"] == ["STAGE=good"]
