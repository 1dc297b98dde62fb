# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which commands run for a service, from its labels through the manifest to the restore and the check."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.data_environment import (
    DATADIR,
    data_environment,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import ServiceDataInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import PointService, Use
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources import commands
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.recipes import RECIPES
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.settings import ServiceSettings
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of
from ansible_collections.quorate.swarm.tests.unit.hosts import play
from ansible_collections.quorate.swarm.tests.unit.pasted_examples import example
from ansible_collections.quorate.swarm.tests.unit.recovery_points import point

OF_FIRST_RELEASE = ("postgresql", "mariadb", "sqlite")
BELOW = {"PGDATA": "/var/lib/postgresql/data/pgdata"}


def facts(environment=None):
    return ServiceDataInfo("id-db", "shop", "db:1", "70", {}, [], environment or {})


def recorded(given, environment=None):
    settings = ServiceSettings.of("db", None, given)
    assert not settings.problem
    return commands.recorded_service(facts(environment), settings)


def first_release(restore, check=""):
    return PointService("id-db", "shop", "db:1", "70", restore, check)


def arguments(service, overrides):
    return play({"m1": {}}, swarm_data_services={"db": overrides}), point_of(service), "db"


def point_of(service):
    return dataclasses.replace(point(), services={"db": service})


def restore(service, environment=None, /, **overrides):
    return commands.restore_command(*arguments(service, overrides), environment)


def check(service, /, **overrides):
    return commands.check_command(*arguments(service, overrides), service.environment)


@pytest.mark.parametrize("name", ["postgresql", "mariadb", "mysql", "sqlite"])
def test_a_manifest_has_only_the_name_of_a_recipe(name):
    service = recorded({"recipe": name}, BELOW)
    assert (service.recipe, service.restore, service.check) == (f"{name}/1", "", "")
    assert commands.has_restore_command(service)
    assert restore(service) == commands.Command(RECIPES[name].script("restore"), BELOW, "0:0")
    assert check(service) == commands.Command(RECIPES[name].script("check"), BELOW, "0:0")


@pytest.mark.parametrize(
    ("label", "is_selected", "patterns"), [(None, True, ()), ("false", False, ()), ("data", None, ("data",))]
)
def test_a_recipe_selects_its_service_unless_the_label_decides(label, is_selected, patterns):
    found = ServiceSettings.of("db", label, {"recipe": " SQLite"})
    assert (found.is_selected, found.patterns, found.method) == (is_selected, patterns, "dump")


def test_mongodb_is_paused_and_checked_unless_it_has_its_own_dump():
    assert ServiceSettings.of("db", None, {"recipe": "mongodb"}).method == "pause"
    service = recorded({"recipe": "mongodb"})
    assert not commands.has_restore_command(service)
    assert check(service).script == RECIPES["mongodb"].script("check")
    assert restore(recorded({"recipe": "mongodb", "dump": "out", "restore": "in"})).script == "in"


def test_restored_data_is_owed_the_second_command_in_each_task_that_wrote_to_it():
    service = recorded({"before": "on", "after": "off", "timeout": "20"})
    uses = [Use("db", "data{{.Task.Slot}}", "/data", [1, 2]), Use("db", "data", "/copy", [3], read_only=True)]
    copy = copy_of("data", "w1", *uses)
    owed = commands.hooks_after_restore(*arguments(service, {})[:2], copy)
    assert [(str(hook), hook.after, hook.timeout) for hook in owed] == [("db.1", "off", 20), ("db.2", "off", 20)]
    assert commands.hooks_after_restore(*arguments(service, {"after": "corrected"})[:2], copy)[0].after == "corrected"
    any_slot = copy_of("data", "w1", Use("db", "data", "/data", [2]))
    assert [hook.slot for hook in commands.hooks_after_restore(*arguments(service, {})[:2], any_slot)] == [0]
    assert commands.hooks_after_restore(*arguments(recorded({"before": "on"}), {})[:2], copy) == []


def test_a_paused_copy_keeps_the_check_of_the_recipe():
    service = recorded({"recipe": "mariadb", "method": "pause"})
    assert not commands.has_restore_command(service)
    assert check(service).script == RECIPES["mariadb"].script("check")


def test_own_commands_replace_those_of_the_recipe_and_run_as_the_user_of_the_service():
    given = {"recipe": "postgresql", "dump": "out", "restore": "in"}
    assert ServiceSettings.of("db", None, given).dump == "out"
    assert restore(recorded(given)) == commands.Command("in", {}, "70")
    assert check(recorded(given)).script == RECIPES["postgresql"].script("check")
    assert check(recorded({"recipe": "sqlite", "check": "mine"})) == commands.Command("mine", {}, "70")
    assert restore(recorded({"recipe": "sqlite"}), restore="later").script == "later"


@pytest.mark.parametrize(
    ("given", "problem"),
    [
        (
            {"recipe": "postgres"},
            "the recipe is 'postgres' instead of postgresql, mariadb, mysql, mongodb, sqlite. Correct",
        ),
        ({"recipe": "mongodb", "method": "dump"}, "only its paused copy is consistent"),
        ({"before": "on", "timeout": "5m"}, "timeout is not a number of seconds"),
        ({"recipe": "sqlite", "dump": "out"}, "needs both a dump and a restore command"),
        ({"method": "dump"}, "needs both a dump and a restore command"),
    ],
)
def test_wrong_recipe_settings_fall_back_to_a_paused_copy(given, problem):
    found = ServiceSettings.of("db", None, given)
    assert found.method == "pause" and problem in found.problem
    assert not commands.has_restore_command(commands.recorded_service(facts(), found))


@pytest.mark.parametrize("recipe", ["postgresql/2", "redis/1"])
def test_the_dump_of_a_later_release_is_refused(recipe):
    assert recipe in restore(dataclasses.replace(first_release(""), recipe=recipe)).refusal


@pytest.mark.parametrize(
    ("recipe", "environment", "chosen", "others"),
    [
        ("postgresql", {}, ["/var/lib/postgresql/data"], ["/backups"]),
        ("postgresql", {}, ["/var/lib/postgresql"], ["/var/lib", "/var/lib/postgresql-archive"]),
        ("postgresql", {"PGDATA": "/pg/data/"}, ["/pg", "/pg/data/pg_wal"], ["/var/lib/postgresql/data", "/pg/logs"]),
        ("postgresql", {"POSTGRES_INITDB_WALDIR": "/wal/18"}, ["/var/lib/postgresql", "/wal"], ["/backups"]),
        ("postgresql", {}, ["/one", "/two"], []),
        ("mariadb", {}, ["/var/lib/mysql"], ["/etc/mysql/conf.d"]),
        ("mariadb", {DATADIR: "/db/data"}, ["/db"], ["/var/lib/mysql"]),
        ("sqlite", {}, ["/config", "/data"], []),
    ],
)
def test_a_recipe_picks_the_mounts_of_its_database(recipe, environment, chosen, others):
    settings = ServiceSettings.of("db", None, {"recipe": recipe})
    assert commands.dumped_targets(facts(environment), settings, [*others, *chosen]) == chosen


@pytest.mark.parametrize("words", [["--datadir=/db"], ["mariadbd", "--datadir", "/db", "--log-bin"]])
def test_only_the_paths_of_a_service_are_recorded(words):
    container = {"Env": ["PGDATA=/pg", "POSTGRES_PASSWORD=hunter2"], "Args": words}
    assert data_environment({"TaskTemplate": {"ContainerSpec": container}}) == {"PGDATA": "/pg", DATADIR: "/db"}


@pytest.mark.parametrize("name", OF_FIRST_RELEASE)
def test_pasted_examples_are_replaced_with_the_recipe(name):
    given = {key: "# ours\n" + text.replace("\n", "\n  ") for key, text in example(name).items()}
    if name == "sqlite":
        given = {key: text.replace("/data", "/srv/x").replace("app.db", "wiki.sqlite3") for key, text in given.items()}
    settings = ServiceSettings.of("db", None, given)
    assert (settings.dump, settings.is_selected) == (RECIPES[name].script("dump"), None)
    assert f"quorate.swarm.backup.recipe={name}" in settings.note
    # The text may be in the inventory, where it would override the recipe in a restore.
    assert restore(recorded(given), **given).script == RECIPES[name].script("restore")


@pytest.mark.parametrize("name", OF_FIRST_RELEASE)
def test_edited_examples_run_as_they_are_with_a_warning(name):
    given = {**example(name), "dump": example(name)["dump"] + "echo done >&2"}
    settings = ServiceSettings.of("db", None, given)
    assert settings.dump == given["dump"] and "copies only the database" in settings.note
    assert recorded(given).restore == given["restore"]


def test_other_commands_are_left_alone():
    given = {"dump": "pg_dumpall", "restore": 'initdb "$PGDATA"; psql'}
    assert ServiceSettings.of("db", None, given).note == ""
    assert restore(first_release(given["restore"])) == commands.Command(given["restore"], {}, "70")


def test_the_postgresql_example_is_refused_unless_pgdata_is_known():
    service = first_release(example("postgresql")["restore"])
    assert commands.needs_service_environment(point_of(service))
    assert "PGDATA of service db is not known" in restore(service).refusal
    assert restore(service, {"PGDATA": "/data/{{.Task.Slot}}"}).refusal
    assert (restore(service, BELOW).refusal, restore(service, BELOW).environment) == ("", BELOW)
    assert not restore(service, {}).refusal

    remedy = restore(service).refusal.split("'")[-2]
    assert restore(service, restore=remedy) == commands.Command(remedy, {}, "70")


def test_the_check_of_the_postgresql_example_searches_for_the_database_of_an_old_point():
    found = check(first_release("", example("postgresql")["check"]))
    assert (found.script, found.environment) == (RECIPES["postgresql"].script("check"), {"PGDATA": ""})


def test_the_inventory_adds_the_check_of_a_recipe_to_an_old_point():
    assert check(first_release("")) is None
    assert check(first_release(""), recipe="sqlite").script == RECIPES["sqlite"].script("check")
    assert "has only postgresql, mariadb, mysql, mongodb, sqlite" in check(first_release(""), recipe="redis").refusal
