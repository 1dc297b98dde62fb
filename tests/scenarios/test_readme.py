# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory and the commands of the README work as written, for an unprivileged user with an empty home directory."""

from __future__ import annotations

import json

import pytest
import yaml
from helpers.backup import unit
from helpers.control_host import as_ops, heartbeats
from helpers.data import replace_in_place
from helpers.journey import add_controller, deploy_notes, fill_in, note_of_the_task, type_commands
from helpers.manual import DOCS, code_blocks
from helpers.s3 import s3_server

README = (DOCS.parent / "README.md").read_text()
#: The lab host behind each name on the page.
HOSTS = {"manager1": "m1", "manager2": "m2", "manager3": "m3", "worker1": "w1"}
PASSWORD = "from-the-password-manager"


def state_of_the_swarm(lab):
    manager = lab.host("m1")
    return {
        "cluster": manager.docker("info", "--format={{.Swarm.Cluster.ID}}"),
        "service": manager.docker("service", "inspect", "--format={{.ID}}", "notes"),
        "managers": manager.docker("info", "--format={{.Swarm.Managers}}"),
        "note": note_of_the_task(lab),
    }


def count_values(settings):
    if isinstance(settings, dict | list):
        return sum(map(count_values, settings.values() if isinstance(settings, dict) else settings))
    return 1


def alerts(controller):
    return [json.loads(body) for body in json.loads((controller.disk / "opt/alerts/messages").read_text())]


@pytest.mark.timeout(2400)
def test_from_nothing_to_a_monitored_backup_and_back_from_a_total_loss(lab_factory, engine):
    first_commands, set_up, check, back_up, restore, rotate = code_blocks(README, "console")
    settings = code_blocks(README, "yaml")[0]
    assert count_values(yaml.safe_load(settings)) <= 10 and len(set_up.splitlines()) <= 3
    with lab_factory(managers=3, workers=1, engine=f"{engine}+readme") as lab, s3_server(lab) as bucket:
        deploy_notes(lab)
        original = state_of_the_swarm(lab)
        controller = add_controller(lab, HOSTS)
        project = controller.disk / "home/ops/swarm"
        (project / "group_vars/all").mkdir(parents=True)
        (project / "inventory").write_text(code_blocks(README, "ini")[0])
        (project / "group_vars/all/backup.yml").write_text(fill_in(settings, controller, bucket, PASSWORD))
        controller.run("chown -R ops /home/ops/swarm")

        install = first_commands.splitlines()[0].replace("install .", "install quorate-swarm-*.tar.gz")
        output = type_commands(controller, f"{install}\ncd swarm\n{set_up}")
        assert "The schedule works" in output and PASSWORD not in output
        assert [alert["title"].partition(":")[0] for alert in alerts(controller)] == ["Test alert"]
        assert heartbeats(controller, "daily") == ["up", "log"]
        assert "swarm_data_use_copy" in unit(controller, "quorate-swarm-backup-verification", "ExecStart")["ExecStart"]

        controller.run("mv /home/ops/swarm-data /home/ops/unmounted")
        assert controller.run("systemctl start quorate-swarm-backup", check=False, timeout=600).returncode != 0
        controller.run("rm -rf /home/ops/swarm-data; mv /home/ops/unmounted /home/ops/swarm-data")
        controller.run("systemctl start quorate-swarm-backup", timeout=600)
        dummy, failure, success = alerts(controller)
        print(failure)
        assert failure["title"] == "backup_data FAILED for the swarm of manager1, manager2, manager3"
        assert "swarm-data" in failure["message"] and len(failure["message"].splitlines()) < 10
        assert success["type"] == "success"

        lab.host("m1").docker("swarm", "update", "--autolock=true")
        key = lab.host("m1").docker("swarm", "unlock-key", "--quiet")
        type_commands(controller, f"cd swarm\n{rotate}{back_up}{check}")
        assert lab.host("m1").docker("swarm", "unlock-key", "--quiet") != key

        replace_in_place(lab, HOSTS.values())
        as_ops(controller, "rm -r .ssh/known_hosts .ansible/cp")
        (vault,) = (line for line in rotate.splitlines() if line.startswith("export"))
        type_commands(controller, f"cd swarm\n{vault}\n{restore}")
        assert state_of_the_swarm(lab) == original

        type_commands(controller, f"cd swarm\n{vault}\n{set_up.splitlines()[-1]} -e schedule_state=absent")
        assert not list((controller.disk / "etc/systemd/system").glob("quorate-*"))
