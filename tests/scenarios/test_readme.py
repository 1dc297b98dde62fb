# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory and the commands of the README work as written, for an unprivileged user with an empty home directory."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from helpers.manual import DOCS, code_blocks
from helpers.new_user import run_unprivileged, unprivileged_user
from helpers.runner import collections_path

README = (DOCS.parent / "README.md").read_text()
#: The lab host behind each name on the page.
HOSTS = {"manager1": "m1", "manager2": "m2", "manager3": "m3", "worker1": "w1"}
NOTE = "/var/lib/docker/volumes/notes/_data/note"


def deploy_notes(lab):
    lab.host("m1").docker(
        "service", "create", "--no-resolve-image", "--name", "notes", "--constraint", "node.role==worker",
        "--mount", "source=notes,target=/data", "--stop-signal=KILL", "busybox:latest", "sleep", "1d",
    )  # fmt: skip
    lab.host("w1").run(["tee", NOTE], input="first note")


def replace_hosts(lab, user, names):
    for name in names:
        address = lab.host(name).address
        lab.rm(name)
        lab.add(name, address=address)
    user.learn_hosts(HOSTS)
    shutil.rmtree(user.home / ".ansible/cp")


def state_of_the_swarm(lab):
    manager = lab.host("m1")
    worker = lab.host("w1")
    return {
        "cluster": manager.docker("info", "--format={{.Swarm.Cluster.ID}}"),
        "service": manager.docker("service", "inspect", "--format={{.ID}}", "notes"),
        "managers": manager.docker("info", "--format={{.Swarm.Managers}}"),
        "note": worker.docker("exec", worker.docker("ps", "--quiet"), "cat", "/data/note"),
    }


@pytest.mark.timeout(1800)
def test_back_up_check_rotate_and_restore_and_then_the_volumes(lab_factory, engine):
    first_commands, password, back_up, check, rotate, restore, back_up_data = code_blocks(README, "console")
    hosts, data_settings = code_blocks(README, "ini")
    with lab_factory(managers=3, workers=1, engine=f"{engine}+readme", autolock=True) as lab:
        deploy_notes(lab)
        original = state_of_the_swarm(lab)
        user = unprivileged_user(lab)
        user.learn_hosts(HOSTS)
        checkout = user.home / "checkout"
        shutil.copytree(Path(collections_path(), "ansible_collections/quorate/swarm"), checkout, symlinks=True)
        (checkout / "inventory").write_text(hosts)
        user.give(user.home)
        export = "\n".join(line for line in (password + back_up).splitlines() if line.startswith("export"))

        def type_commands(commands):
            run_unprivileged(user, f"cd checkout\n{export}\n{commands}")

        run_unprivileged(user, f"cd checkout\n{first_commands.splitlines()[0]}\n{password}")
        type_commands(back_up + check + rotate)
        assert lab.host("m1").docker("swarm", "unlock-key", "--quiet") != lab.unlock_key

        replace_hosts(lab, user, ["m1", "m2", "m3"])
        type_commands(restore)
        assert state_of_the_swarm(lab) == original

        (checkout / "inventory").write_text(hosts + data_settings)
        type_commands(back_up_data)
        replace_hosts(lab, user, HOSTS.values())
        type_commands(restore.replace("-e swarm_archive=latest", "-e swarm_recovery_point=latest"))
        assert state_of_the_swarm(lab) == original
