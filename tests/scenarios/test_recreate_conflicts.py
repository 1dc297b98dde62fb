# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What bring_back and replay do and say where the swarm has changed since, or is another one."""

from __future__ import annotations

import base64
import json
import re
import shutil
from pathlib import Path

import pytest
from helpers.backup import ask
from helpers.stack import PLAN, REPORT, create_service, running

from quorate_lab.process import wait_until

VXLAN = "com.docker.network.driver.overlay.vxlanid_list"


@pytest.fixture
def lab(lab_factory):
    with lab_factory(managers=1, workers=0) as made:
        yield made


def start_new_swarm(host, *options):
    host.docker("swarm", "leave", "--force")
    host.docker("swarm", "init", f"--advertise-addr={host.address}", *options)


def words(run):
    return " ".join(run.stdout.split())


def test_a_stack_comes_back_whole_and_a_replaced_secret_is_named(lab, playbook):
    host, stack = lab.hosts["m1"], "--label=com.docker.stack.namespace=shop"
    host.run(f"echo first | docker secret create password - && echo x | docker config create {stack} unused -")
    host.docker("network", "create", "--driver=overlay", f"--opt={VXLAN}=5555", stack, "tagged")
    create_service(host, "app", "--secret=password", stack)
    once = "sh -c 'echo ran >>/data/runs'"
    host.run(
        f"docker service create -d --no-resolve-image --name=init {stack} --restart-condition=none --mount=src=init,dst=/data busybox {once}"
    )
    wait_until(lambda: "Complete" in host.docker("service", "ps", "init"), timeout=60, what="the end of init")
    host.run("docker stack rm shop && docker secret rm password && echo second | docker secret create password -")

    done = playbook(lab, "bring_back", {"bring_back": "stack/shop,service/init", "bring_back_confirmed": True})
    assert "service app will use the existing secret password, which has ANOTHER VALUE" in done.told(PLAN)
    assert "service app: created with the existing secret password, which has ANOTHER VALUE" in done.told(REPORT)
    assert ask(host, "GET", "/configs/unused")["Spec"]["Data"] == "eAo="
    assert ask(host, "GET", "/networks/tagged")["Options"][VXLAN] == "5555"
    assert host.run("cat /var/lib/docker/volumes/init/_data/runs").stdout.split() == ["ran", "ran"]


def test_a_service_is_set_back_to_its_registry_login(lab, module):
    """The API never returns a login, but the agent's task database has the one that it was given."""
    host = lab.hosts["m1"]

    def log_in(password):
        auth = base64.b64encode(f"user:{password}".encode()).decode()
        host.run(
            "mkdir -p /root/.docker; cat >/root/.docker/config.json",
            input=json.dumps({"auths": {"localhost:5000": {"auth": auth}}}),
        )

    def logins():
        found = re.findall(rb"eyJ[\w-]+", (host.disk / "var/lib/docker/swarm/worker/tasks.db").read_bytes())
        return b" ".join(base64.urlsafe_b64decode(text[: len(text) // 4 * 4]) for text in found)

    host.docker("tag", "busybox", "localhost:5000/app")
    log_in("archived")
    create_service(host, "app", "--with-registry-auth", "--replicas=0", image="localhost:5000/app")
    archive = module(lab, "m1", "swarm_backup", method="hot")["archive"]
    log_in("current")
    host.docker("service", "update", "--detach", "--no-resolve-image", "--with-registry-auth", "app")

    assert module(lab, "m1", "swarm_bring_back", objects=["service/app"], archive=archive)["changed"]
    assert not module(lab, "m1", "swarm_bring_back", objects=["service/app"], archive=archive)["changed"]
    host.docker("service", "scale", "app=1")
    assert b"archived" in logins()
    assert b"current" not in logins()


def test_the_archive_of_another_swarm(lab, module, playbook, tmp_path):
    host = lab.hosts["m1"]
    host.run("echo y | docker network rm ingress")
    wait_until(lambda: "ingress" not in host.docker("network", "ls"), timeout=30, what="the end of ingress")
    host.docker("network", "create", "--driver=overlay", "--ingress", "--subnet=10.50.0.0/24", "edge")
    host.docker("network", "create", "--driver=overlay", "--subnet=10.51.0.0/24", "lan")
    host.run(
        "for name in same other wanted; do echo old | docker secret create $name -; done; echo old | docker config create motd -"
    )
    create_service(host, "pinned", f"--constraint=node.id=={ask(host, 'GET', '/nodes/m1')['ID']}")
    made = module(lab, "m1", "swarm_backup", method="hot")["archive"]
    archive = Path(shutil.copy(host.disk / made.lstrip("/"), tmp_path))
    old_swarm = ask(host, "GET", "/swarm")["ID"]
    start_new_swarm(host)
    new_swarm = ask(host, "GET", "/swarm")["ID"]

    given = {"swarm_archive": str(archive), "bring_back": "secret/wanted", "bring_back_confirmed": True}
    refused = words(playbook(lab, "bring_back", given, check_rc=False))
    assert f"the archive {archive.name} belongs to swarm {old_swarm}, but this is swarm {new_swarm}" in refused
    assert "add -e bring_back_allow_other_swarm=true" in refused
    assert ask(host, "GET", "/secrets") == []
    assert playbook(lab, "bring_back", given, ["-e", "bring_back_allow_other_swarm=true"]).told(REPORT) == [
        f"Archive {archive.name} of another swarm ({old_swarm}; this is {new_swarm})",
        "secret wanted: created as it was",
    ]

    host.docker("network", "create", "--driver=overlay", "--subnet=10.52.0.0/24", "lan")
    host.run(
        "echo old | docker secret create same -; echo new | docker config create motd -; echo new | docker secret create other -"
    )
    given = {"swarm_archive": str(archive), "replay_confirmed": True, "replay_start": True}
    stuck = playbook(lab, "replay", {**given, "replay_nodes": {"m1": "absent"}}, check_rc=False)
    assert stuck.rc != 0
    assert any(line.startswith("service pinned CANNOT RUN") for line in stuck.told(PLAN))
    report = playbook(lab, "replay", given).told(REPORT)
    assert running(host) == {"pinned": 1}
    assert {
        "secret same: exists as it was",
        "secret other: exists but differs in Data",
        "config motd: exists but differs in Data",
        "network lan: exists but differs in IPAM.Config",
    } <= set(report)
    assert any(line.startswith("network edge: LEFT OUT") for line in report)


def test_a_network_that_is_not_allocated_fails_the_run(lab, module):
    host = lab.hosts["m1"]
    host.docker("network", "create", "--driver=overlay", "app")
    archive = module(lab, "m1", "swarm_backup", method="hot")["archive"]
    start_new_swarm(host, "--default-addr-pool=10.60.0.0/24")  # ingress takes its only subnet
    options = {"objects": [], "everything": True, "archive": archive}

    assert "did not allocate it" in module(lab, "m1", "swarm_bring_back", **options)["msg"]
    assert host.api("GET", "/networks/app")[0] == 404
    host.docker("network", "create", "--driver=overlay", "app")
    assert "never allocated it (docker network rm app)" in module(lab, "m1", "swarm_bring_back", **options)["msg"]


def test_a_plugin_service_is_replayed(lab, module):
    host = lab.hosts["m1"]
    configuration = host.disk / "etc/docker/daemon.json"
    settings = json.loads(configuration.read_text()) if configuration.exists() else {}

    def restart(experimental):
        host.docker("swarm", "leave", "--force")
        configuration.write_text(json.dumps({**settings, "experimental": experimental}))
        host.run("systemctl reset-failed docker; systemctl restart docker")
        host.docker("swarm", "init", f"--advertise-addr={host.address}")

    restart(True)
    plugin = {"name": "plug", "remote": "localhost:5000/plug"}
    template = {"Runtime": "plugin", "PluginSpec": plugin, "Placement": {"Constraints": ["node.role==worker"]}}
    ask(host, "POST", "/services/create", {"Name": "plug", "TaskTemplate": template, "Mode": {"Global": {}}})
    before = ask(host, "GET", "/services/plug")["Spec"]
    options = {"objects": [], "everything": True, "archive": module(lab, "m1", "swarm_backup", method="hot")["archive"]}

    restart(False)
    assert "service plug is a plugin service" in module(lab, "m1", "swarm_bring_back", **options)["msg"]
    restart(True)
    for start in (False, True):
        assert module(lab, "m1", "swarm_bring_back", **options, start=start)["changed"]
    assert ask(host, "GET", "/services/plug")["Spec"] == before


def test_a_set_back_that_swarm_rolls_back_is_a_failure(lab, module):
    host = lab.hosts["m1"]
    create_service(host, "app", "--entrypoint=/missing", "--update-failure-action=rollback")
    archive = module(lab, "m1", "swarm_backup", method="hot")["archive"]
    host.docker("service", "rm", "app")
    create_service(host, "app")
    wait_until(lambda: running(host) == {"app": 1}, timeout=60, what="the task of app")

    result = module(lab, "m1", "swarm_bring_back", objects=["service/app"], archive=archive)
    assert result["error"] == "update_failed"
    assert "TaskTemplate.ContainerSpec.Command" in result["objects"][0]["differences"]
