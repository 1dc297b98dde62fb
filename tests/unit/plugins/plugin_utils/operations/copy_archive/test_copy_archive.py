# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.copy_archive import planner as copy_archive
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, play

GOOD = {"archives": [{"path": "/srv/a", "good": True}, {"path": "/srv/b", "good": True}]}


def test_the_newest_archive_is_copied_to_all_places() -> None:
    asked = play({"m1": GOOD}, swarm_copies=["/copies", {"host": "m1", "directory": "/more"}])
    answer = copy_archive.plan(asked)
    assert answer.steps == {"m1": "/srv/a"}
    assert answer.lines == ["Will copy /srv/a from m1 to /copies on the controller and /more on m1"]
    made = {"m1": {"results": [{}, {"unreachable": True, "msg": "timed out"}]}}
    task_results: dict[str, Any] = {
        **asked.task_results,
        "copies_taken": {"m1": {"results": [{}, {}]}},
        "copies_made": made,
    }
    report = copy_archive.report(dataclasses.replace(asked, task_results=task_results))
    assert report.lines == ["copied to /copies on the controller", f"FAILED: {report.problems[0]}"]
    assert [(copy.to, copy.path) for copy in report.steps["m1"]] == [
        ("controller", "/copies/a.age"),
        ("host", "/more/a.age"),
    ]
    assert report.problems[0].startswith("Could not copy a to /more on m1: timed out. It is kept as /srv/a on m1; ")


def test_the_report_names_the_series_that_were_left_alone() -> None:
    made = {"m1": {"results": [{"other_series": {}}, {"other_series": {"daily30": 30, "unrecorded": 2}}]}}
    task_results = {"copies_taken": {"m1": {"results": [{}, {}]}}, "copies_made": made}
    *dummy, note, remedy = copy_archive.report(
        play({"m1": GOOD}, task_results=task_results, swarm_copies=["/a", "/b"])
    ).lines
    assert note.startswith("/b on the controller: ") and "daily30: 30, unrecorded: 2" in note
    assert "-e swarm_prune_all_series=true" in remedy


def test_the_report_ends_with_what_still_needs_a_former_password() -> None:
    made = {"m1": {"results": [{"not_reencrypted": {"old.age": "no room"}}, {"password_problem": "It is read-only."}]}}
    task_results = {"copies_taken": {"m1": {"results": [{}, {}]}}, "copies_made": made}
    asked = play({"m1": GOOD}, task_results=task_results, swarm_copies=["/a", {"repository": "/b"}])
    directory, repository = copy_archive.report(asked).closing_warnings
    assert "1 archive in /a on the controller" in directory and directory.endswith("(no room): old.age.")
    assert repository.endswith("restic repository /b on the controller. It is read-only.")


@pytest.mark.parametrize(
    ("info", "copies", "words"),
    [
        (GOOD, [], "no destination is configured. Set swarm_copies"),
        ({"archives": []}, ["/a"], "no archive was found in /srv on m1"),
        ({"archives": [{"path": "a", "good": False, "problem": "it is cut short"}]}, ["/a"], "it is cut short"),
        (UNREACHABLE, ["/a"], "m1: Failed to connect"),
    ],
)
def test_what_is_refused(info: dict[str, Any], copies: list[Any], words: str) -> None:
    with pytest.raises(Refused) as refused:
        copy_archive.plan(play({"m1": info}, swarm_copies=copies, swarm_backup_directory="/srv"))
    assert words in str(refused.value)
