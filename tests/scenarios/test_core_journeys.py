# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup, rotation, the loss of all hosts, a restore without options and another rotation, from the installed tarball.

The user types only what the runs print. The managers have autolock, an escrow and zone labels, and m3 is not replaced.
"""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path

import pytest
from helpers import damage
from helpers.backup import ask, create_service
from helpers.new_user import environment, run_as_new_user
from helpers.restore import fetch, read_manifest
from helpers.runner import collections_path
from test_awx_jobs import awx, buckets, chat, example, key_of, monitors

__all__ = ["awx", "buckets", "chat", "example", "monitors"]  # fixtures

ZONES = {"m1": "north", "m2": "east", "m3": "south"}
PLAY = "ansible-playbook -i inventory --vault-password-file vault-password quorate.swarm."


def build_swarm(lab_factory):
    lab = lab_factory(managers=3, workers=1, autolock=True)
    manager = lab.host("m1")
    for name, zone in ZONES.items():
        manager.docker("node", "update", f"--label-add=zone={zone}", name)
    manager.run(["docker", "secret", "create", "password", "-"], input="of the shop")
    create_service(manager, "web", "--secret=password", "--constraint=node.role==worker")
    return lab


def replace_all_but_m3(lab):
    addresses = {name: host.address for name, host in lab.hosts.items()}
    lab.host("m3").kill()
    for name in ("m1", "m2", "w1"):
        lab.rm(name)
    for name in ("m1", "m2", "w1"):
        lab.add(name, address=addresses[name])


def check_swarm(lab, cluster_id):
    manager = lab.host("m1")
    assert ask(manager, "GET", "/swarm")["ID"] == cluster_id
    ready = [node for node in ask(manager, "GET", "/nodes") if node["Status"]["State"] == "ready"]
    roles = {node["Description"]["Hostname"]: (node["Spec"]["Role"], node["Spec"]["Labels"]) for node in ready}
    assert roles == {"m1": ("manager", {"zone": "north"}), "m2": ("manager", {"zone": "east"}), "w1": ("worker", {})}
    assert damage.in_task(lab.host("w1"), "web", "cat /run/secrets/password") == "of the shop"


class User:
    """Has an empty home directory, and installs the collection from its tarball."""

    def __init__(self, lab, home):
        self.home = home
        self._environment = environment(lab, home, {})
        self._environment.update(ANSIBLE_STDOUT_CALLBACK="quorate.swarm.summary", QUORATE_SUMMARY_WIDTH="0")
        collection = Path(collections_path(), "ansible_collections/quorate/swarm")
        self.type(f"ansible-galaxy collection build {shlex.quote(str(collection))}")
        self.type("ansible-galaxy collection install quorate-swarm-*.tar.gz")
        lab.write_inventory(home / "inventory")
        (home / "vault-password").write_text("of the journey")

    def configure(self, **variables):
        (self.home / "group_vars").mkdir()
        variables["swarm_escrow_file"] = str(self.home / "unlock-keys.yml")
        (self.home / "group_vars/all.json").write_text(json.dumps(variables))
        self.type(f"{PLAY}rotate_unlock_key -e rotate_unlock_key_policy=never")

    def type(self, command, status=0):
        return run_as_new_user(command, self.home, self._environment, status=status)

    def paste(self, output, introduction, status=0):
        (command,) = re.findall(rf"{introduction}:\s+(ansible-playbook .*?)\.?$", output, re.MULTILINE)
        return self.type(command, status)


def lose_and_restore(lab, user):
    """Return the plan."""
    cluster_id = ask(lab.host("m1"), "GET", "/swarm")["ID"]
    keys = [key_of(lab.host("m1"))]
    user.type(f"{PLAY}rotate_unlock_key")
    keys.append(key_of(lab.host("m1")))
    replace_all_but_m3(lab)
    refusal = user.type(f"{PLAY}restore", status=2)
    plan = user.paste(refusal, "print the plan, run", status=2)
    assert re.search(r"w1 +in no swarm +joins as a worker", plan)
    assert lab.host("m1").docker("info", "--format={{.Swarm.LocalNodeState}}").strip() == "inactive"
    user.paste(plan, "To carry out the plan")
    check_swarm(lab, cluster_id)
    keys.append(key_of(lab.host("m1")))
    user.type(f"{PLAY}rotate_unlock_key")
    keys.append(key_of(lab.host("m1")))
    assert len(set(keys)) == 4
    return plan


@pytest.mark.recovery
def test_with_an_archive(lab_factory, tmp_path):
    with build_swarm(lab_factory) as lab:
        user = User(lab, tmp_path)
        user.configure(swarm_copies=[str(tmp_path / "archives")])
        user.type(f"{PLAY}backup -e backup_method=cold -e backup_hosts=m2")
        (archive,) = (tmp_path / "archives").glob("*.tar.gz.age")
        plan = lose_and_restore(lab, user)
        assert f"-e swarm_archive={archive} " in plan and re.search(r"m1 +in no swarm +joins as a manager", plan)


def test_with_a_recovery_point(lab_factory, tmp_path):
    with build_swarm(lab_factory) as lab:
        create_service(lab.host("m1"), "shop", "--mount=source=shop,target=/data", "--constraint=node.role==worker")
        damage.in_task(lab.host("w1"), "shop", "echo 42 > /data/orders")
        user = User(lab, tmp_path)
        places = {"swarm_copies": [str(tmp_path / "archives")], "swarm_data_repository": str(tmp_path / "data")}
        user.configure(**places, backup_hosts=["m2"])
        user.type(f"{PLAY}prepare")
        (point,) = set(re.findall(r"[Rr]ecovery point (\d{8}T\d{6}Z)", user.type(f"{PLAY}backup_data")))
        plan = lose_and_restore(lab, user)
        assert f"-e swarm_recovery_point={point} " in plan and "has no archives" not in plan
        assert damage.in_task(lab.host("w1"), "shop", "cat /data/orders") == "42"


@pytest.fixture(scope="module")
def lab(lab_factory):
    return build_swarm(lab_factory)


def test_with_the_surveys_of_the_awx_example(awx, lab, tmp_path, monkeypatch):
    User(lab, tmp_path)
    monkeypatch.setenv("ANSIBLE_COLLECTIONS_PATH", str(tmp_path / ".ansible/collections"))
    (awx.project / "inventory/group_vars/all/data.yml").unlink()
    (awx.project / "inventory/group_vars/all/hosts.json").write_text(json.dumps({"backup_hosts": ["m2"]}))
    awx.import_inventory(lab.inventory())
    cluster_id = ask(lab.host("m1"), "GET", "/swarm")["ID"]
    awx.launch("Swarm prepare")
    awx.launch("Swarm rotate unlock key", rotate_unlock_key_policy="never")
    (made,) = awx.launch("Swarm backup", backup_method="cold").artifacts["quorate_backup"]["swarms"]
    assert read_manifest(fetch(lab.host("m2"), made["archive"], tmp_path))["method"] == "cold"
    keys = [key_of(lab.host("m1"))]
    rotation = awx.launch("Swarm rotate unlock key", rotate_unlock_key_policy="always").output
    assert not re.findall(r".*\n.*skipping:.*", rotation)
    assert "was rotated" in "".join(rotation.partition("PLAY RECAP")[0].splitlines()[-10:])
    keys.append(key_of(lab.host("m1")))
    replace_all_but_m3(lab)

    questions = awx.controller.questions(awx.controller.named("job_templates")["Swarm restore"])
    answers = {question["variable"]: "" for question in questions if question["type"] == "text"}
    answers.update(restore_lost_managers="m3", restore_confirmed="false")
    latest = awx.launch("Swarm restore", fails=True, **{**answers, "swarm_archive": "latest"}).output
    plan = awx.launch("Swarm restore", fails=True, **answers).output
    assert "restore_confirmed: true" in latest and Path(made["archive"]).name in latest
    printed = dict(re.findall(r"^(restore_\w+|swarm_\w+): ([\w./-]+)", plan, re.MULTILINE))
    assert printed == {"restore_confirmed": "true", "swarm_archive": Path(made["archive"]).name}
    awx.launch("Swarm restore", **{**answers, **printed})
    check_swarm(lab, cluster_id)
    keys.append(key_of(lab.host("m1")))
    awx.launch("Swarm rotate unlock key", rotate_unlock_key_policy="always")
    keys.append(key_of(lab.host("m1")))
    assert len(set(keys)) == 4 and keys[-1] in awx.escrow["inputs"]["secret"]
