# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remedies about what backup_data selects."""

from __future__ import annotations

import contextlib
import dataclasses
import re
from unittest import mock

from ansible.module_utils.common.yaml import yaml_load
from cases import RED
from simulated import data
from simulated.call import Failed
from simulated_modules import MODULES

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import (
    ContainerMount,
    ImageInfo,
    StandaloneContainer,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from remedies.data_site import back_up, changed_facts, changed_service, manifests, newest_sources, verifier, with_data
from remedies.listing import no_remedy, remedy, tested_by

REPORT = "plugin_utils/operations/backup_data/report.py"
PLAN = "plugin_utils/operations/backup_data/planner.py"
SELECTION = "plugin_utils/stores/points/sources/selection.py"
SETTINGS = "plugin_utils/stores/points/sources/settings.py"
EXCLUSION = "plugin_utils/stores/points/sources/exclusion.py"
COMMANDS = "plugin_utils/stores/points/sources/commands.py"
NEEDS = "plugin_utils/operations/backup_data/service_needs.py"
DECLINED = {"quorate.swarm.backup": "false"}

tested_by(
    "tests/plans/test_quiet_month.py::test_only_the_cache_needs_a_setting",
    "plugin_utils/stores/points/backup/ledger.py",
    "If it is a cache",
)
tested_by(
    "tests/scenarios/test_restore_data_directories.py::test_the_directories_of_an_unused_and_of_a_bound_volume_were_deleted",
    SELECTION,
    "docker volume rm",
)
no_remedy("a line of the report of a first backup", REPORT, "Created a new repository")
no_remedy(
    "the command only shows the task's error",
    "plugin_utils/operations/backup_data/pause_victims.py",
    "docker service ps",
)


@contextlib.contextmanager
def bind_mount(user, path, *, read_only=False, **facts):
    """Let the service db mount a path of w1. The simulated module knows only volumes, so its answer is corrected."""

    def mount(container, tasks):
        container["Mounts"].append({"Type": "bind", "Source": path, "Target": "/files", "ReadOnly": read_only})

    def swarm_data_backup(call):
        optional = [
            {"method": "live", "dump": "", "data": [{**entry, "lineage": ""}]}
            for entry in call.options["optional_paths"] or ()
        ]
        call.options["groups"] = [*call.options["groups"], *optional]
        call.host["data"][path] = "files"
        answer = data.swarm_data_backup(call)
        del call.host["data"][path]
        for copy in answer["stored"]:
            copy["kind"] = "bind mount" if copy["source"] == path else "volume"
        return answer

    user.world.swarms[RED]["applications"]["db"]["labels"] = {"quorate.swarm.backup": "true"}
    with (
        changed_service("db", mount),
        changed_facts("w1", **facts),
        mock.patch.dict(MODULES, swarm_data_backup=swarm_data_backup),
    ):
        yield


def listed(attempt, pattern):
    """The entry for a list of the inventory that a remedy names."""
    return [re.search(pattern, attempt.output)[1]]


@remedy(PLAN, "to back up all data")
def nothing_is_selected(user, words):
    for service in with_data(user).values():
        service["labels"] = {}
    user.inventory["swarm_data_select"] = []
    refused = back_up(user)
    assert not user.add_options(refused, refused.after(words)).failed
    assert newest_sources(user) == {"db", "queue-1", "queue-2"}


def corrected(file, words, **mistake):
    """Declare a message that names a wrong variable, which the user then removes."""

    def wrong_variable(user, words):
        with_data(user)
        back_up(user, 1, **mistake).after(words)
        again = back_up(user)
        assert words not in again.output and not again.failed and not manifests(user)[-1]["failures"]

    remedy(file, words)(wrong_variable)


corrected(REPORT, "in backup_data_give_up matches nothing", backup_data_give_up="service/typo")
corrected(REPORT, "in swarm_data_services is not a service", swarm_data_services={"typo": {}})
corrected(PLAN, "backup_data_kept_copy_days is", backup_data_kept_copy_days=0)
corrected(SETTINGS, "of swarm_data_services", swarm_data_services={"queue": "live"})
corrected(SETTINGS, "Correct its labels", swarm_data_services={"queue": {"method": "freeze"}})
corrected(EXCLUSION, "use the setting exclude", swarm_data_services={"queue": {"exclude": "/elsewhere"}})


@remedy(EXCLUSION, "To skip all of it")
def a_whole_volume_is_excluded(user, words):
    with_data(user)
    user.inventory["swarm_data_services"] = {"queue": {"exclude": "/data"}}
    back_up(user, 1).after(words)
    user.inventory["swarm_disposable_volumes"] = ["queue-*"]
    assert not back_up(user).failed and newest_sources(user) == {"db"}


@remedy(NEEDS, "to swarm_data_select")
def a_volume_is_selected(user, words):
    with_data(user)["db"]["labels"] = {}
    user.inventory["swarm_data_select"] = []
    user.inventory["swarm_data_select"] = listed(back_up(user, 1), rf"Add (\S+) {words}")
    assert "will not return" not in back_up(user).output and "db" in newest_sources(user)


@remedy(NEEDS, "to swarm_disposable_volumes")
def a_volume_is_declared_as_not_needed(user, words):
    with_data(user)["db"]["labels"] = DECLINED
    user.inventory["swarm_disposable_volumes"] = listed(back_up(user, 1), rf"or add (\S+) {words}")
    assert "2 of 2 services would return" in back_up(user).output


@remedy("plugin_utils/stores/points/readiness/wording.py", "To accept this gap")
def a_missing_volume_is_accepted(user, words):
    with_data(user)["db"]["labels"] = DECLINED
    failed = back_up(user, 1)
    user.inventory["swarm_accepted_findings"] = listed(failed, rf"{words}, add (\S+) to swarm_accepted_findings")
    assert failed.failed and not back_up(user).failed


@remedy(NEEDS, "Create it when you set up a host")
def a_path_that_no_restore_creates_is_accepted(user, words):
    with_data(user)
    user.inventory.update(swarm_disposable_volumes=["/srv/files"])
    with bind_mount(user, "/srv/files", read_only=True):
        failed = back_up(user, 1)
        user.inventory["swarm_accepted_findings"] = listed(
            failed, rf"{words}. To accept this gap, add (\S+) to swarm_accepted_findings"
        )
        assert failed.failed and not back_up(user).failed


@remedy("plugin_utils/operations/backup_data/empty_backups.py", "If that is as intended")
def an_empty_volume_is_accepted(user, words):
    def without_files(call):
        answer = data.swarm_data_backup(call)
        return {**answer, "stored": [{**copy, "files": 0} for copy in answer["stored"]]}

    del with_data(user)["db"]
    with mock.patch.dict(MODULES, swarm_data_backup=without_files):
        user.inventory["swarm_accepted_findings"] = listed(back_up(user, 1), rf"{words}, add (\S+) to")
        assert "has no files" not in back_up(user).output


@remedy(SELECTION, "swarm_data_bind_mounts is false")
def a_bind_mount_is_left_out(user, words):
    with_data(user)
    with bind_mount(user, "/srv/files"):
        back_up(user, 1, swarm_data_bind_mounts=False).after(words)
        assert not back_up(user).failed and "/srv/files" in newest_sources(user)


@remedy(NEEDS, "Set swarm_data_select")
def a_path_is_added_to_the_default_selection(user, words):
    with_data(user)["queue"]["labels"] = {}
    with bind_mount(user, "/srv/files", read_only=True, read_only_paths={"/srv/files": "larger than 10 MB"}):
        failed = back_up(user, 1)
        user.inventory.update(yaml_load(re.search(r"Set (swarm_data_select: .*?\])", failed.output)[1]))
        assert failed.failed and not back_up(user).failed
    assert newest_sources(user) == {"db", "queue-1", "queue-2", "/srv/files"}


@remedy(SELECTION, "Select only other paths")
def the_archives_are_selected(user, words):
    services = with_data(user)
    services["db"]["slots"] = [user.world.hosts["m1"]["node"]]
    user.world.hosts["m1"]["data"]["db"] = user.world.hosts["w1"]["data"].pop("db")
    user.inventory["swarm_data_select"] = ["/var/backups"]
    with bind_mount(user, "/var/backups"):
        back_up(user, 1).after(words)
        assert not back_up(user, swarm_backup_directory="/srv/archives").failed
    assert "/var/backups" in newest_sources(user)


@remedy(SELECTION, "declared as shared or not needed")
def a_volume_that_is_declared_as_not_needed_is_named(user, words):
    with_data(user)
    user.inventory["swarm_disposable_volumes"] = ["queue-1"]
    back_up(user, 1)
    advice = f"{words}. Name it in swarm_data_select"
    assert any(advice in line for line in manifests(user)[-1]["skipped"])  # -v and check mode print these
    assert not back_up(user, swarm_data_select=["all", "queue-1"]).failed and "queue-1" in newest_sources(user)


@remedy(SELECTION, "Give its exact name in swarm_data_select")
def a_network_volume_is_named(user, words):
    with_data(user)
    user.world.hosts["m1"]["remotes"] = {"queue-1": "nfs:store:/queue"}
    back_up(user, 1)
    assert any(words in line for line in manifests(user)[-1]["skipped"])
    assert not back_up(user, swarm_data_select=["all", "queue-1"]).failed and "queue-1" in newest_sources(user)


@remedy("plugin_utils/stores/points/sources/read_only.py", "Name it in swarm_data_select")
def a_large_read_only_path_is_named(user, words):
    with_data(user)
    with bind_mount(user, "/srv/files", read_only=True, read_only_paths={"/srv/files": "larger than 10 MB"}):
        back_up(user, 1)
        assert any(words in line for line in manifests(user)[-1]["skipped"])
        assert not back_up(user, swarm_data_select=["all", "/srv/files"]).failed and "/srv/files" in newest_sources(
            user
        )


@remedy("plugin_utils/operations/backup_data/selection_lines.py", "To leave out a path")
def a_read_only_path_is_left_out(user, words):
    with_data(user)
    with bind_mount(user, "/srv/keys", read_only=True, read_only_paths={"/srv/keys": ""}):
        back_up(user, 1).after(words)
        assert "/srv/keys" in newest_sources(user)
        user.inventory["swarm_accepted_findings"] = ["recovery_gap:/srv/keys"]
        assert not back_up(user, swarm_disposable_volumes=["/srv/keys"]).failed
        assert "/srv/keys" not in newest_sources(user)


@remedy("plugin_utils/operations/backup_data/oversights.py", "to which the standalone container")
def the_path_of_a_standalone_container_is_selected(user, words):
    def swarm_storage_info(call):
        storage = HostStorage(
            call.name, call.host["node"], [], paths=call.options["paths"] if call.name == "w1" else []
        )
        return {"changed": False, "storage": dataclasses.asdict(storage)}

    with_data(user)
    proxy = StandaloneContainer("proxy", "proxy:1", [ContainerMount("/srv/proxy", "/data", read_only=False)])
    with (
        bind_mount(user, "/srv/proxy", standalone=[proxy]),
        changed_service("db", lambda container, tasks: container["Mounts"].pop()),
        mock.patch.dict(MODULES, swarm_storage_info=swarm_storage_info),
    ):
        path = listed(back_up(user, 1, swarm_data_select=["all"]), rf"{words}.* Add (\S+) to swarm_data_select")
        assert words not in back_up(user, swarm_data_select=["all", *path]).output
    assert "/srv/proxy" in newest_sources(user)


@remedy("plugin_utils/operations/backup_data/image_selection.py", "to swarm_data_images")
def an_image_without_room_is_selected(user, words):
    requested = []

    def swarm_data_backup(call):
        requested.extend(call.options["images"])
        return data.swarm_data_backup(call)

    with_data(user)
    image = ImageInfo("sha256:" + "a" * 64, ["queue:1"], ["id-of-queue"], size=10**9)
    with (
        changed_facts("m1", images=[image]),
        mock.patch.object(Catalog, "free_bytes", return_value=10**9),
        mock.patch.dict(MODULES, swarm_data_backup=swarm_data_backup),
    ):
        user.inventory["swarm_data_images"] = listed(back_up(user, 1), rf"add (\S+) {words}")
        assert not requested
        assert words not in back_up(user).output and requested == [image.id]


@remedy(COMMANDS, "Set recipe or check in swarm_data_services")
def the_recipe_is_unknown(user, words):
    with_data(user)
    back_up(user)
    with verifier(user):
        user.run("verify_backup", verify_backup_data=True, swarm_data_services={"db": {"recipe": "oracle"}}).after(
            words
        )
        assert not user.run(
            "verify_backup", verify_backup_data=True, swarm_data_services={"db": {"check": "true"}}
        ).failed


@remedy(COMMANDS, "Name the directory in swarm_data_services")
def the_directory_of_postgresql_is_unknown(user, words):
    with_data(user)["db"]["labels"]["quorate.swarm.backup.restore"] = "tar -xf - -C $PGDATA"
    with changed_service("db", lambda container, tasks: container.update(Env=["PGDATA=/data/{{.Task.Slot}}"])):
        back_up(user)
        refused = user.run("restore_data", restore_data="service/db")
        user.inventory["swarm_data_services"] = yaml_load(re.search(r": (db: {.*'})", refused.after(words))[1])
        assert not user.confirm(user.run("restore_data", restore_data="service/db")).failed
    assert user.world.hosts["w1"]["commands"]


@remedy("plugin_utils/stores/points/readiness/forecast.py", "Correct the cause, and run quorate.swarm.backup_data")
def a_volume_was_not_stored(user, words):
    with_data(user)
    user.world.hosts["w1"]["unreachable"] = "it is off"
    back_up(user, 1).after(words)
    user.world.hosts["w1"]["unreachable"] = ""
    assert "2 of 2 services would return;" in back_up(user).output


@remedy(SELECTION, "Run quorate.swarm.restore_data again")
def a_restore_was_interrupted(user, words):
    def only_stopping(call):
        if call.options["state"] != "stopped":
            raise Failed("Could not start the services: the connection was lost.")
        return data.swarm_data_services(call)

    with_data(user)
    back_up(user, 2)
    with mock.patch.dict(MODULES, swarm_data_services=only_stopping):
        user.run("restore_data", restore_data="service/queue", restore_data_confirmed=True)
    back_up(user, 1).after(words)
    assert not user.confirm(user.run("restore_data", restore_data="service/queue")).failed
    assert not back_up(user).failed
