# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data that a service has left by changing its mounts, or that was deleted under its task."""

from __future__ import annotations

import re
import time
from unittest import mock

from cases import DATA, RED, data_of
from simulated_modules import MODULES

from remedies.data_site import manifests
from remedies.findings import CHECKS, change_facts, cured_in, cures, paste, printed
from remedies.listing import remedy
from remedies.of_health_data import back_up, backed_up

LEFT = "plugin_utils/stores/points/backup/left_mounts.py"
MOUNTED = CHECKS + "mounted_data.py"
COVERAGE = "plugin_utils/operations/restore_data/live_coverage.py"
CHANGED = "test_health_mounts.py::test_changed_mounts_are_told_from_migrations"


def rename_the_volume(user, *, size=0):
    """db starts on the empty volume db2, after a backup of its volume db. Only the recovery point knows of that."""
    backed_up(user)["db"]["source"] = "db2"
    user.world.hosts["w1"]["data"]["db2"] = "fresh"
    now = int(time.time())
    ages = {"db": {"filled": now - 86400, "sampled_size": 100}, "db2": {"filled": now, "sampled_size": size}}

    def with_ages(call, facts):
        own = [name for name in ages if name in call.host.get("data", ())]
        for subset in filter(None, map(facts.get, ("applications", "data"))):
            subset["storage"]["copies"] = [{"kind": "volume", "source": name, **ages[name]} for name in own]

    change_facts(with_ages)


@cures("service_left_data", LEFT, ", or add it to swarm_disposable_volumes")
def backups_report_the_old_volume_until_it_is_given_up(user):
    rename_the_volume(user)
    user.inventory["swarm_data_repository"] = {**user.inventory["swarm_data_repository"], "keep_last": 1}
    (first,) = manifests(user)
    assert re.search(r"ansible-playbook \S+|docker service", user.run("health").output)[0].endswith("bring_back")
    for minutes in (1.5, 1):
        backup = back_up(user, minutes_ago=minutes)
        assert backup.failed and "INCOMPLETE. Service db has left its data" in backup.output
        assert f"bring_back=service/db -e bring_back_at={first['created']}" in backup.output
        assert "1 of 2 services would return" in backup.output
    assert "volume db2 at /data now, but its data is still in volume db on w1" in printed(user, "service_left_data")
    yield
    user.inventory["swarm_disposable_volumes"] = ["db"]
    assert not user.run("backup_data").failed
    assert any(copy["source"] == "db" for manifest in manifests(user) for copy in manifest["copies"])


@cures("service_may_have_left_data", LEFT, "Check that the application has its data")
def the_old_volume_of_an_upgrade_is_removed(user):
    rename_the_volume(user, size=60)

    def upgrade(call, facts):
        for service in (facts.get("workloads") or {}).get("services", ()):
            service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"] = "db:2"

    change_facts(upgrade)
    assert not printed(user, "service_left_data")
    yield
    del user.world.hosts["w1"]["data"]["db"]


cured_in(CHANGED, "service_left_data", LEFT, "quorate.swarm.bring_back")
cured_in(
    "test_data_hooks.py::test_the_next_run_ends_the_maintenance_after_a_power_cut",
    "backup_hook_owed",
    f"{CHECKS}overrides.py",
)
cured_in("test_health_mounts.py::test_deleted_data_is_restored", "mount_deleted", MOUNTED, "update --force")


@remedy(COVERAGE, "That data is gone too")
def a_volume_that_is_neither_mounted_nor_there_is_restored_by_name(user, words):
    with mock.patch.dict(MODULES):
        rename_the_volume(user)
        point = manifests(user)[0]["id"]
        go_back = f"bring_back=service/db -e bring_back_at={point}"
        refused = user.run("restore_data", restore_data="service/db", restore_data_confirmed=True)
        assert refused.failed and "no longer mounts volume db. Return" in refused.output and go_back in refused.output
        del user.world.hosts["w1"]["data"]["db"]
        refused = user.run("restore_data", restore_data="service/db")
        assert go_back in user.add_options(refused, refused.after(words)).output
    assert data_of(user)["w1"] == {**DATA["w1"], "db2": "fresh"}


@remedy(COVERAGE, "To restore only what is mounted now")
def the_mounted_data_is_restored_alone(user, words):
    with mock.patch.dict(MODULES):
        rename_the_volume(user)
        user.world.hosts["m1"]["data"]["queue-1"] = "spoilt"
        refused = user.run("restore_data", restore_data="service/db,service/queue")
        user.add_options(refused, refused.after(words))
    assert data_of(user)["m1"]["queue-1"] == DATA["m1"]["queue-1"]


def delete_under_the_task(user, task, host, source):
    """The symptom lasts until the volume has its content again."""
    user.world.hosts[host]["data"][source] = ""

    def report(call, facts):
        if call.name == host and not call.host["data"][source]:
            facts["symptoms"] = {"deleted_mounts": {task: [source]}}

    change_facts(report)


@cures("mount_deleted", MOUNTED, "ansible-playbook quorate.swarm.restore_data")
def deleted_data_is_restored_on_its_node_only(user):
    applications = backed_up(user)
    applications["db"]["slots"].append(user.world.hosts["m2"]["node"])
    applications["db"]["labels"] = applications["queue"]["labels"]
    user.world.hosts["m2"].setdefault("data", {})["db"] = "of the second task"
    assert not back_up(user, minutes_ago=1).failed
    user.world.hosts["m2"]["data"]["db"] = "newer than the backup"
    delete_under_the_task(user, "db.1", "w1", "db")
    paste(user, (yield))
    assert (data_of(user)["w1"]["db"], data_of(user)["m2"]["db"]) == (DATA["w1"]["db"], "newer than the backup")


@remedy("plugin_utils/operations/restore_data/planner.py", "No service runs on the data")
def a_removed_service_is_recreated_after_its_restore(user, words):
    del backed_up(user)["db"]
    restored = user.run("restore_data", restore_data="service/db", restore_data_confirmed=True)
    assert restored.failed and "but db does NOT work" in restored.output
    paste(user, restored.after(words))
    assert user.world.swarms[RED]["brought_back"] == ["service/db"]
