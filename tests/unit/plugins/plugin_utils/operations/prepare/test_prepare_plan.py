# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.prepare import planner as prepare
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.setup_review import review_setup
from ansible_collections.quorate.swarm.tests.unit.hosts import play
from ansible_collections.quorate.swarm.tests.unit.released_repository import with_password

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
    "repository",
    [
        "/srv/data",
        {"directory": "/srv/data", "password_file": "/missing"},
        '{"directory": "/srv/data", "password": "hunter2"}',
        {"repository": "rest:https://me:hunter2@store/", "password_file": "/missing"},
        {"repository_file": "/missing", "password": "hunter2"},
    ],
)
def test_data_backups_need_restic_on_every_node_and_on_the_controller(repository):
    plan = prepare.plan(play(HOSTS, swarm_data_repository=repository))
    assert plan.steps == {"m1": ["restic"], "w1": ["restic"]}
    assert plan.lines == ["The controller uses restic for data backups"]
    assert plan.reviewing == ["m1"]
    assert "hunter2" not in repr(plan)


def test_every_host_that_is_not_ready_fails_the_run():
    old = {"failed": True, "module_stderr": "SyntaxError: future feature annotations is not defined"}
    report = prepare.report(
        play(HOSTS, task_results={"installed": {"m1": old, "w1": {"unreachable": True, "msg": "no route"}}})
    )
    assert report.failures[0].startswith("m1: Python is too old")
    assert report.failures[1:] == ["w1: no route."]


INSTALLED = {"m1": {"changed": False}, "w1": {"changed": False}}


def test_an_invalid_secondary_repository_is_named_before_the_first_backup():
    copies = [{"repository": "s3:host/bucket", "password": "hunter2", "keep_dayly": 7}]
    review = encode(review_setup(with_password(swarm_data_copies=copies), check_mode=False))
    report = prepare.report(play(HOSTS, task_results={"installed": INSTALLED, "reviewed": {"m1": review}}))
    (warning,) = report.closing_warnings
    assert "entry 1 of swarm_data_copies" in warning and "keep_dayly" in warning and "hunter2" not in warning
    assert (report.verdict, report.failures) == (["2 of 2 hosts are ready. Nothing had to be installed."], [])


def test_hosts_with_the_same_credentials_are_named():
    repository = {"repository": "s3:host/bucket", "node_environment": {"A_KEY": "hunter2"}}
    report = prepare.report(play(HOSTS, swarm_data_repository=repository, task_results={"installed": INSTALLED}))
    (warning,) = report.closing_warnings
    assert "give m1, w1 different credentials" in warning and "hunter2" not in warning
