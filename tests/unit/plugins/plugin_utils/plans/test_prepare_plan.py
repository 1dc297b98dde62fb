# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.plans import prepare
from ansible_collections.quorate.swarm.tests.unit.hosts import play

HOSTS = {"m1": {}, "w1": {}}


def test_programs_go_where_the_copies_run_them():
    copies = [
        "/srv",
        {"host": "store", "directory": "/srv", "recipients": ["age1"]},
        {"host": "w1", "repository": "/r"},
    ]
    plan = prepare.plan(play(HOSTS, swarm_copies=copies, swarm_archive_restic={"host": "store", "repository": "/r"}))
    assert plan.steps == {"m1": ["age"], "w1": ["restic"]}
    assert plan.lines == ["store needs restic, but is not a host of this run and will not be checked"]


def test_nothing_optional_is_needed_by_default():
    plan = prepare.plan(play(HOSTS))
    assert (plan.steps, plan.lines) == ({"m1": [], "w1": []}, [])


@pytest.mark.parametrize(
    ("repository", "programs"),
    [
        ("/srv/data", ["rclone", "restic"]),
        ({"directory": "/srv/data", "password_file": "/missing"}, ["rclone", "restic"]),
        ('{"directory": "/srv/data", "password": "hunter2"}', ["rclone", "restic"]),
        ({"repository": "rest:https://me:hunter2@store/", "password_file": "/missing"}, ["restic"]),
        ({"repository_file": "/missing", "password": "hunter2"}, ["restic"]),
    ],
)
def test_data_backups_need_restic_on_every_node_and_on_the_controller(repository, programs):
    plan = prepare.plan(play(HOSTS, swarm_data_repository=repository))
    assert plan.steps == {"m1": ["restic"], "w1": ["restic"]}
    assert [line.replace(",", "").split()[:4] for line in plan.lines] == [
        ["The", "controller", "uses", program] for program in programs
    ]
    assert "hunter2" not in repr(plan)


def test_every_host_that_is_not_ready_fails_the_run():
    old = {"failed": True, "module_stderr": "SyntaxError: future feature annotations is not defined"}
    report = prepare.report(
        play(HOSTS, task_results={"installed": {"m1": old, "w1": {"unreachable": True, "msg": "no route"}}})
    )
    assert report.failures[0].startswith("m1: Python is too old")
    assert report.failures[1:] == ["w1: no route."]


def test_an_invalid_secondary_repository_is_named_before_the_first_backup():
    copies = ["/srv/second", {"repository": "s3:host/bucket", "password": "hunter2", "keep_dayly": 7}]
    installed = {"m1": {"changed": False}, "w1": {"changed": False}}
    report = prepare.report(play(HOSTS, swarm_data_copies=copies, task_results={"installed": installed}))
    (warning,) = (line for line in report.lines if "WARNING" in line)
    assert "entry 2 of swarm_data_copies" in warning and "keep_dayly" in warning and "hunter2" not in warning
    assert report.verdict == ["2 of 2 hosts are ready. Nothing had to be installed."]
