# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last good state in the findings about the service web."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health import planner as health
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import (
    archive,
    healthy,
    played,
    service,
    services,
)

BRING_BACK = "ansible-playbook quorate.swarm.bring_back -e bring_back=service/web -e bring_back_at="
IMAGE = {"kind": "service", "name": "web", "field": "image", "before": "app:1", "after": "app:2"}
LABEL = {"kind": "node", "name": "m1", "field": "label tier", "before": "db", "node_id": "id-m1"}
STATE = {"time": "2026-01-30T12:00:00Z", "at": "17", "objects": ["service/web"], "differences": [IMAGE]}


def finding(code: str, severity: str, **more: str) -> dict[str, str]:
    return {"id": code, "severity": severity, "what": "x", "object": "web", "remedy": "Run docker", **more}


def explained(log: dict[str, Any], *more: dict[str, str], archives: Any = (), point: str = "") -> list[Any]:
    infos = services(service(0))
    result: Any = health.judge(played(infos)).result_fields()
    assert result["sick_services"] == {"m1": ["web"]}
    result["swarms"][0]["findings"] += more
    if point:
        result["swarms"][0]["data"] = {"archive_point": point}
    answers = {"result": {"m1": result}, "history": {"m1": log}, "archives": {"m2": {"archives": list(archives)}}}
    return health.judge_history(played(infos, task_results=answers)).swarms[0].findings


def with_state(**changed: Any) -> dict[str, Any]:
    return {"last_good": {"web": {**STATE, **changed}}}


def test_a_sound_swarm_reads_no_log() -> None:
    assert health.judge(played(healthy())).sick_services == {}


def test_the_return_is_the_first_command_for_the_service() -> None:
    others = [finding("update_paused", "warning"), finding("service_unpinned", "warning")]
    first, *rest = explained(with_state(), *others)
    assert first.what.endswith(
        "Its last good state ended at 2026-01-30T12:00:00Z. Changed since: image (app:1 -> app:2)"
    )
    assert first.remedy.startswith(f"To return to that state: {BRING_BACK}17. Or keep the change. Read")
    assert [other.remedy for other in rest] == ["Fix service_below_replicas first"] * 2


def test_labels_are_put_back_before_the_service() -> None:
    added = {**LABEL, "field": "label busy", "before": "", "after": "yes"}
    hidden = {**LABEL, "field": "label key", "before": "(hidden)"}
    (found,) = explained(with_state(differences=[IMAGE, LABEL, added, hidden]))
    assert found.remedy.startswith(
        "To put the labels back: docker node update --label-add tier=db id-m1 && docker node update --label-rm busy id-m1. "
        f"Then return to that state: {BRING_BACK}17"
    )


@pytest.mark.parametrize(
    ("log", "words"),
    [
        (with_state(differences=[], objects=[]), "No deployment explains this"),
        (
            with_state(at="", has_run=False),
            "does not reach back to when it ran. Changed at 2026-01-30T12:00:00Z: image",
        ),
        ({"failed": True, "msg": "No key fits."}, "Its earlier state is unknown (No key fits)"),
        ({"last_good": {}}, "0 of 2 tasks are running"),
    ],
)
def test_without_a_way_back_the_usual_advice_stays(log: dict[str, Any], words: str) -> None:
    (found,) = explained(log)
    assert words in found.what
    assert found.remedy.startswith("Read the errors of its tasks")


@pytest.mark.parametrize(
    ("days", "point", "source"),
    [
        ((28, 29, 31), "", "latest -e swarm_archive=/b/2026-01-29T00:00:00Z -e swarm_archive_on=m2"),
        ((28,), "20260129T000000Z", "20260129T000000Z"),
        ((), "20260131T000000Z", "2026-01-30T11:59:59Z"),
    ],
)
def test_the_last_backup_before_the_change_replaces_a_short_log(days: Any, point: str, source: str) -> None:
    archives = [archive(f"2026-01-{day}T00:00:00Z") for day in days]
    (found,) = explained(with_state(at="", has_run=False), archives=archives, point=point)
    assert found.remedy.startswith(f"To return to the last backup before that: {BRING_BACK}{source}. ")


def test_the_way_back_to_left_data_replaces_that_to_a_later_state() -> None:
    log = {"last_good": {"web": STATE, "web:/data": {**STATE, "at": "5"}}}
    first, second = explained(log, finding("data_left", "error", left_mount="/data"))
    assert f"{BRING_BACK}5." in first.remedy
    assert "bring_back" not in second.remedy


def test_crashes_of_the_last_hour_may_be_those_of_an_undone_deployment() -> None:
    log = {"last_good": {"db": {**STATE, "differences": [], "objects": []}}}
    assert explained(log, finding("tasks_keep_crashing", "warning", object="db"))[-1].what == "x"
