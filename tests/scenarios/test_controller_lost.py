# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every node, the controller's home directory and the first repository are lost. The recovery sheet brings the swarm back."""

from __future__ import annotations

import json
import re
import shutil

from helpers import databases
from helpers.backup import ask, nodes
from helpers.data import PASSWORD, replace_all_hosts
from helpers.databases import LABEL, Writer, recipe_labels
from helpers.new_user import run_as_new_user
from helpers.restore import identity, managers, with_new_tokens
from helpers.s3 import s3_server
from helpers.sheet import follow, new_controller
from helpers.watch import BACKUP_PASSWORD


def test_the_sheet_restores_an_autolocked_swarm_and_postgresql_from_the_second_copy(lab_factory, tmp_path):
    with lab_factory(managers=3, workers=1, autolock=True) as lab, s3_server(lab) as bucket:
        m1, old, new = lab.host("m1"), tmp_path / "old", tmp_path / "new"
        labels = {**recipe_labels("postgresql", "dump"), f"{LABEL}.image": "true"}
        service = databases.deploy(
            m1, "postgresql", "db", labels=labels, constraints=["node.hostname==w1"], hosts=[lab.host("w1")]
        )
        origin, before, key = service.container().assert_sound().identity, identity(m1), str(lab.unlock_key)
        cluster_id, env = ask(m1, "GET", "/swarm")["ID"], new_controller(lab, old)
        copy = {"repository": bucket.repository(), "password": PASSWORD, "environment": bucket.environment}
        variables = {
            "swarm_backup_password": BACKUP_PASSWORD,
            "swarm_data_repository": "~/swarm-data",
            "swarm_data_copies": [{"name": "offsite", "initialize": True, **copy}],
            "swarm_secrets_kept_in": "the safe",
        }
        (old / "inventory").write_text("[swarm_managers]\nm[1:3]\n[swarm_workers]\nw1\n")
        (old / "site.json").write_text(json.dumps(variables))
        with Writer(service.container()) as writer:
            commits = writer.wait_for_commits(50)
            report = run_as_new_user("ansible-playbook -i inventory quorate.swarm.backup_data -e @site.json", old, env)
        assert re.search(r"needs the unlock key [0-9a-f]{8}, which is not in the backup", report)
        assert f"A restore from {old}/swarm-data needs swarm_backup_password" in report

        shutil.rmtree(old)
        replace_all_hosts(lab, list(lab.hosts))

        sheet = (bucket.directory / f"swarm/RECOVERY-{cluster_id}.txt").read_text()
        credentials = {f"copy1_{name.lower()}": value for name, value in bucket.environment.items()}
        secrets = {"the_unlock_key": key, "copy1_password": PASSWORD, **credentials}
        outputs = follow(sheet, new, new_controller(lab, new), secrets)

        assert re.search(r"complete recovery point (\w+)", report)[1] in outputs[1]
        m1, container = lab.host("m1"), service.container()
        assert (container.host.name, container.assert_sound(commits).identity) == ("w1", origin)
        assert service.empty_starts() == []
        assert (identity(m1), managers(m1), nodes(m1)["w1"]) == (with_new_tokens(before), {"m1", "m2", "m3"}, "ready")
        assert ask(m1, "GET", "/swarm/unlockkey")["UnlockKey"] == key


def test_the_sheet_restores_the_only_node_at_its_old_address_from_a_copy_of_archives(lab_factory, tmp_path):
    with lab_factory(managers=1, workers=0) as lab, s3_server(lab) as bucket:
        old, new = tmp_path / "old", tmp_path / "new"
        before, address, env = identity(lab.host("m1")), lab.host("m1").address, new_controller(lab, old)
        copy = {"repository": bucket.repository(), "password": PASSWORD, "environment": bucket.environment}
        site = {"swarm_backup_password": PASSWORD, "swarm_copies": ["~/copies", {**copy, "initialize": True}]}
        (old / "site.json").write_text(json.dumps(site))
        run_as_new_user("ansible-playbook -i m1, quorate.swarm.backup -e @site.json -e backup_method=hot", old, env)
        (sheet,) = (file.read_text() for file in old.glob("copies/RECOVERY-*.txt"))
        restic = {**env, **bucket.environment, "RESTIC_PASSWORD": PASSWORD}
        run_as_new_user(f"restic -r {bucket.repository()} restore latest --target snapshot", old, restic)
        assert [file.read_text() for file in old.glob("snapshot/swarm_*.txt")] == [sheet]

        shutil.rmtree(old)
        replace_all_hosts(lab, [])
        lab.add("m1", address=address)

        credentials = {f"archives2_{name.lower()}": value for name, value in bucket.environment.items()}
        follow(
            sheet,
            new,
            new_controller(lab, new),
            {"archives2_password": PASSWORD, "backup_password": PASSWORD, **credentials},
        )
        assert (identity(lab.host("m1")), nodes(lab.host("m1"))) == (with_new_tokens(before), {"m1": "leader"})
