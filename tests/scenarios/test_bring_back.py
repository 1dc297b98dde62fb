# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Somebody has removed a stack of an autolocked swarm, and one command brings it back, from the managers or from an archive."""

from __future__ import annotations

import json

from conftest import LabFactory
from helpers.backup import ask, traces
from helpers.runner import RunModule, RunPlaybook
from helpers.stack import STACK, running, specs

from quorate_lab import Host
from quorate_lab.process import wait_until

OBJECTS = ["network shop_front", "secret shop_password", "config shop_settings", "service shop_api", "service shop_web"]


def remove(manager: Host) -> None:
    manager.docker("stack", "rm", "shop")
    wait_until(lambda: "shop" not in str(ask(manager, "GET", "/networks")), timeout=60, what="the end of the stack")


def test_a_removed_stack_comes_back(lab_factory: LabFactory, module: RunModule, playbook: RunPlaybook) -> None:
    lab = lab_factory(managers=3, workers=0, autolock=True)
    manager = lab.hosts["m1"]
    manager.run("printf hunter2 >/root/password; printf 'colour = blue' >/root/settings")
    manager.run(["tee", "/root/stack.yml"], input=json.dumps(STACK))
    manager.docker("stack", "deploy", "--resolve-image", "never", "--compose-file", "/root/stack.yml", "shop")
    wait_until(lambda: running(manager) == {"shop_api": 1, "shop_web": 2}, timeout=60, what="the tasks of the stack")
    before = specs(manager)
    remove(manager)

    asked = playbook(lab, "bring_back", {"bring_back": "stack/shop"}, check_rc=False)
    assert asked.needs_confirmation
    intent, *lines = asked.told("Report what would be created, and check that it was confirmed")
    assert intent.startswith(f"Will recreate {', '.join(OBJECTS)}.")
    assert [line.partition(":")[0] for line in lines[:5]] == OBJECTS
    assert running(manager) == {}

    confirmed = {"bring_back": "stack/shop", "bring_back_confirmed": True}
    done = playbook(lab, "bring_back", confirmed)
    assert done.told("Report what was created") == [f"{name}: created as it was" for name in OBJECTS]
    assert running(manager) == {"shop_api": 1, "shop_web": 2}
    assert specs(manager) == before
    container = next(
        (host, name)
        for host in lab.hosts.values()
        for name in host.docker("ps", "--quiet", "--filter", "name=shop_web").split()
    )
    shown = container[0].docker(
        "exec", container[1], "sh", "-c", "cat /run/secrets/db /settings; stat -c %a /run/secrets/db"
    )
    assert shown.strip() == "hunter2colour = blue400"
    assert [traces(host) for host in lab.hosts.values()] == [[], [], []]
    again = playbook(lab, "bring_back", confirmed)
    assert not again.has_changed

    # From an archive that was made after the accident; and what is in the way is told before anything is changed.
    remove(manager)
    archive = module(lab, "m2", "swarm_backup", method="hot")["archive"]
    there = {"swarm_archive": archive, "swarm_archive_on": "m2"}  # the swarm's current unlock key opens it
    manager.docker("network", "create", "--driver", "overlay", "--subnet", "10.44.0.0/16", "back")
    manager.docker(
        "service",
        "create",
        "--detach",
        "--no-resolve-image",
        "--name",
        "other",
        "--publish",
        "8080:80",
        "busybox",
        "top",
    )
    refused = playbook(lab, "bring_back", {**confirmed, **there}, check_rc=False)
    assert (
        "network shop_front needs the addresses 10.44.0.0/24, and network back has 10.44.0.0/16 now" in refused.stdout
    )
    misspelt = playbook(lab, "bring_back", {**confirmed, **there, "bring_back": "secret/shop_pasword"}, check_rc=False)
    assert misspelt.rc == 2 and "secret/shop_password" in misspelt.stdout
    assert list(running(manager)) == ["other"]
    manager.docker("network", "rm", "back")
    refused = playbook(lab, "bring_back", {**confirmed, **there}, check_rc=False)
    assert "it has the published port 8080/tcp of service shop_web" in refused.stdout
    assert list(running(manager)) == ["other"]
    manager.docker("service", "rm", "other")
    playbook(lab, "bring_back", {**confirmed, **there})
    assert specs(manager) == before

    # What is there is changed only when it is named in full: a service gets back what it was in the archive.
    there["swarm_archive"] = module(lab, "m2", "swarm_backup", method="hot")["archive"]
    manager.docker("service", "update", "--detach", "--env-add", "COLOUR=red", "--replicas", "1", "shop_web")
    assert not playbook(lab, "bring_back", {**confirmed, **there}).has_changed
    there["bring_back"] = "service/shop_web"
    asked = playbook(lab, "bring_back", there, check_rc=False)
    assert "in Mode.Replicated.Replicas, TaskTemplate.ContainerSpec.Env" in asked.stdout
    assert specs(manager) != before
    done = playbook(lab, "bring_back", {**confirmed, **there})
    assert done.told("Report what was created")[1:] == ["service shop_web: reverted to its former version"]
    assert (specs(manager), running(manager)) == (before, {"shop_api": 1, "shop_web": 2})
