# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Old variable names, conflicts with new ones, and the parsing of lists and paths."""

from __future__ import annotations

import re
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleActionFail

from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.old_variables import OLD_NAMES
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.settings import CompatSettings
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.specs import ROLES, is_documented, spec_of

RESTIC = {"repository": "/srv/restic", "password_file": "/etc/password"}


def resolve(roles, variables, name, extra=()):
    """Return the value and the warnings. The running role comes first, then those that include it."""
    running, *parents = (role if "." in role else f"quorate.swarm.{role}" for role in roles.split())
    plugin = SimpleNamespace(_templar=SimpleNamespace(template=lambda value: value), _loader=None)
    settings = CompatSettings.of(
        plugin, {"ansible_role_name": running, "ansible_parent_role_names": parents, **variables}
    )
    warnings = []
    settings.warn, settings.extra_vars = warnings.append, dict.fromkeys(extra)
    return settings.get(name), warnings


def collected(directory, keep):
    return {"host": "localhost", "directory": directory, "keep_last": keep}


@pytest.mark.parametrize(
    ("roles", "old", "name", "expected"),
    [
        ("backup", {"backup_directory": "/a"}, "swarm_backup_directory", "/a"),
        ("backup", {"backup_dead_man_timeout": 0}, "swarm_dead_man_timeout", 0),
        ("swarm backup", {"backup_collect_to": "/a,b"}, "swarm_copies", ["/a,b"]),
        ("backup", {"backup_collect_to": "/a/", "backup_collect_keep": "90"}, "swarm_copies", [collected("/a", 90)]),
        ("backup", {"backup_collect_to": "/a", "backup_collect_keep": 0}, "swarm_copies", [collected("/a", 1)]),
        (
            "backup",
            {"backup_copies": [{"to": "controller", "directory": "/a", "keep_last": 2}]},
            "swarm_copies",
            [collected("/a", 2)],
        ),
        (
            "copy_archive",
            {"copy_archive_copies": [{"to": "restic", **RESTIC}]},
            "swarm_copies",
            [{**RESTIC, "become": True}],
        ),
        ("bootstrap", {"bootstrap_allow_leased_addresses": "yes"}, "swarm_accepted_findings", ["address_dynamic"]),
        ("rebalance", {"rebalance_all": "true"}, "rebalance_services", ["*"]),
        ("rebalance", {"rebalance_all": "false"}, "rebalance_services", []),
        ("health report", {"health_backups_on": "controller"}, "health_archives_on", "localhost"),
        ("report", {"health_managers_group": "prod"}, "swarm_managers_group", "prod"),
        ("move_manager", {"move_manager_host": "m1, m3"}, "move_manager_hosts", ["m1", "m3"]),
        ("swarm restore", {"restore_interface": "eth0", "restore_prefix": "32"}, "swarm_interface", "eth0/32"),
        ("restore", {"restore_interface": "eth0", "restore_prefix": 0}, "swarm_interface", "eth0"),
        ("restore", {"restore_archive_on": "host"}, "swarm_archive_on", ""),
        ("restore", {"restore_archive_on": "store"}, "swarm_archive_on", "store"),
        ("restore", {"restore_restic": RESTIC}, "swarm_archive_restic", {}),
        ("restore", {"restore_unlock_key": "K"}, "swarm_unlock_keys", ["K"]),
        ("my.own.role", {"unlock_key_escrow_file": "/keys"}, "swarm_escrow_file", "/keys"),
    ],
)
def test_an_old_name_applies_and_warns(roles, old, name, expected):
    own = "" if "unlock_key_escrow_file" in old else " If it is your own, add its name to swarm_unrelated_variables."
    assert resolve(roles, old, name) == (
        expected,
        [f"{given} is deprecated. Use {name} instead.{own}" for given in old],
    )


@pytest.mark.parametrize("row", [row for row in OLD_NAMES if not row.everywhere], ids=lambda row: row.name)
def test_an_unrelated_variable_is_no_old_name(row):
    variables = {row.name: "of another role", "swarm_unrelated_variables": f"other, {row.name}"}
    assert resolve(row.role, variables, row.new) == resolve(row.role, {}, row.new)


def test_an_unrelated_variable_does_not_affect_another_old_name():
    ours = {"restore_restic": RESTIC}
    theirs = {"restore_archive_on": "restic", "swarm_unrelated_variables": ["restore_archive_on"]}
    assert resolve("restore", {**ours, **theirs}, "swarm_archive_restic")[0] == {}


@pytest.mark.parametrize(("more", "host"), [({}, ""), ({"host": "store"}, "store")])
def test_restic_runs_on_its_host_or_on_that_of_the_play(more, host):
    old = {"verify_backup_archives_on": "restic", "verify_backup_restic": {**RESTIC, **more}}
    assert resolve("verify_backup", old, "swarm_archive_on")[0] == host
    assert resolve("verify_backup", old, "swarm_archive_restic")[0] == RESTIC


@pytest.mark.parametrize("roles", ["health", "swarm verify_backup", "other.collection.backup"])
def test_an_old_name_does_not_apply_to_another_operation(roles):
    assert resolve(roles, {"backup_directory": "/a"}, "swarm_backup_directory") == ("/var/backups/quorate-swarm", [])


def test_managers_named_by_the_old_variable_still_move_one_at_a_time():
    variables = {"move_manager_host": "m1,m2", "move_manager_hosts": ["m2"]}
    assert resolve("swarm move_manager", variables, "move_manager_hosts") == (["m2"], [])


@pytest.mark.parametrize(
    ("extra", "winner"),
    [("", "restore_archive"), ("swarm_archive", "swarm_archive"), ("swarm_archive restore_archive", "restore_archive")],
)
def test_a_conflict_names_the_winner(extra, winner):
    variables = {"restore_archive": "/old", "swarm_archive": "/new"}
    value, warnings = resolve("restore", variables, "swarm_archive", extra.split())
    assert value == variables[winner]
    assert f"restore_archive and swarm_archive are both set and differ. Using {winner}" in warnings[1]


@pytest.mark.parametrize(
    ("old", "expected"),
    [
        ({"backup_collect_keep": 90}, [collected("/new", 90)]),
        ({"backup_collect_to": "/old", "backup_collect_keep": 2}, [collected("/old", 2), "/new"]),
    ],
)
def test_a_half_ported_inventory_loses_no_copy(old, expected):
    value, warnings = resolve("backup", {"swarm_copies": "/new", **old}, "swarm_copies")
    assert value == expected
    assert "Combining them" in warnings[-1]


@pytest.mark.parametrize(
    ("role", "old", "value", "name"),
    [
        ("backup", "backup_collect_keep", "many", "swarm_copies"),
        ("backup", "backup_copies", [{"to": "tape"}], "swarm_copies"),
        ("restore", "restore_archive_on", "restic", "swarm_archive_on"),
    ],
)
def test_a_bad_value_is_reported_under_the_name_that_was_typed(role, old, value, name):
    with pytest.raises(AnsibleActionFail, match=f"Cannot use {old}: "):
        resolve(role, {old: value}, name)


@pytest.mark.parametrize(
    ("name", "typed", "expected"),
    [
        ("restore_lost_managers", "m1, m3", ["m1", "m3"]),
        ("restore_lost_managers", "m1 m3", ["m1", "m3"]),
        ("swarm_archive", "Latest ", "latest"),
        ("rebalance_labels", "a, b", ["a", "b"]),
        ("swarm_copies", "/my copies, /c3", ["/my copies", "/c3"]),
        ("schedule_arguments", ["-e", " a=b, c", ""], ["-e", " a=b, c", ""]),
        ("swarm_escrow_file", "~/keys", "/home/ops/keys"),
        ("swarm_metrics_directory", "./metrics/", "/usr/metrics"),
    ],
)
def test_lists_and_paths_are_parsed(name, typed, expected, monkeypatch):
    monkeypatch.setenv("HOME", "/home/ops")
    monkeypatch.chdir("/usr")
    assert resolve("swarm", {name: typed}, name) == (expected, [])


def test_a_path_on_another_host_is_left_to_that_host():
    assert resolve("report", {"report_host": "web", "report_directory": "~/www"}, "report_directory")[0] == "~/www"


def test_the_old_archive_variable_finds_a_file_in_the_working_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("a.tar.gz").touch()
    assert resolve("restore", {"restore_archive": "a.tar.gz"}, "swarm_archive")[0] == str(tmp_path / "a.tar.gz")


def test_every_replacement_is_documented():
    assert [row.new for row in OLD_NAMES if not spec_of(row.new)] == []


def test_every_old_name_is_documented_as_deprecated():
    assert [row.name for row in OLD_NAMES if spec_of(row.name) or not is_documented(row.name)] == []


def test_no_plugin_creates_settings_that_ignore_old_names():
    sources = ROLES.parent.glob("plugins/**/*.py")
    assert [path.name for path in sources if re.search(r"\bSettings(\.of)?\(", path.read_text())] == []


def test_no_role_reads_a_renamed_variable_past_the_resolver():
    direct = []
    for row in (row for row in OLD_NAMES if row.inherited and not row.everywhere):
        for path in (*ROLES.glob(f"{row.role}/tasks/*.yml"), *ROLES.glob("swarm/tasks/*.yml")):
            code = re.sub(r"(#|- name:).*|msg: [A-Z][^{\n]*\n", "", path.read_text())
            # Only bring_back and replay use create.yml, and they have no old names.
            if path.name != "create.yml" and re.search(rf"(?<![\w.']){row.new}(?![\w:])", code):
                direct.append((str(path.relative_to(ROLES)), row.new))
    assert sorted(set(direct)) == []
