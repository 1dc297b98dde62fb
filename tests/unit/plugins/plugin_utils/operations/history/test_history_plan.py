# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.history import planner as history
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, fleet, info, node, play

LIVE: dict[str, Any] = {"swarm_archive": "", "swarm_archive_on": "localhost", "compared_with": ""}
RED = info("r1", of="red", nodes=[node("r1")])


def on_disk(host: str, state: str, of: str) -> dict[str, Any]:
    return info(host, state, of=of, state_directory={"cluster_id": of, "node_id": host, "raft": {"term": 1}})


def test_one_manager_of_each_swarm_is_read_also_without_a_leader() -> None:
    infos = fleet(r1=RED, g1=info("g1", "locked", of="green"), g2=on_disk("g2", "locked", "green"))
    found = history.plan(play(infos, **LIVE))
    assert found.steps == {"m1": "blue", "r1": "red", "g2": "green"}
    assert found.result_fields() == {"unread": [], "swarms": {"m1": ["blue"], "r1": ["red"], "g2": ["green"]}}


def test_a_swarm_that_nobody_can_read_is_told() -> None:
    found = history.plan(play(fleet(g1=info("g1", "locked", of="green")), **LIVE))
    assert found.unread == ["swarm green: no host can read its log (g1: it is locked (autolock))"]
    with pytest.raises(Refused, match="add -e swarm_archive=ARCHIVE"):
        history.plan(play({"m1": UNREACHABLE}, **LIVE))


def test_an_archive_is_read_where_it_is_or_on_any_host() -> None:
    infos = fleet(m1=UNREACHABLE)
    assert history.plan(play(infos, swarm_archive="/a", swarm_archive_on="localhost")).steps == {"m2": "any"}
    assert history.plan(play(infos, swarm_archive="/a", swarm_archive_on="m3")).steps == {"m3": "any"}
    with pytest.raises(Refused, match="no host can read the archive"):
        history.plan(play({"m1": UNREACHABLE}, swarm_archive="/a", swarm_archive_on="m1"))


def event(action: str, kind: str, name: str, **more: Any) -> dict[str, Any]:
    return {
        "action": action,
        "kind": kind,
        "name": name,
        "time": "2026-01-31T02:03:04Z",
        "until": "",
        "changes": {},
        **more,
    }


def told(*events: dict[str, Any], **more: Any) -> dict[str, Any]:
    limits = {"older": 0, "sealed": 0, "read_since": "2026-01-01T00:00:00Z", "read_until": "2026-01-31T04:00:00Z"}
    return {"events": list(events), **limits, **more}


def report(answer: dict[str, Any], steps: dict[str, str] | None = None) -> Any:
    decided = {"steps": steps or {"m1": "blue"}, "unread": []}
    return history.report(play(fleet(), task_results={"plan": {"m1": decided}, "log": {"m1": answer}}, **LIVE))


def test_each_changed_field_has_a_line() -> None:
    changes = {
        "replicas": [3, 2],
        "args": [None, ["a", "b"]],
        "labels.stage": ["test", None],
        "env.TOKEN": ["(hidden)", "(hidden)"],
        "image": ["", "x" * 100],
    }
    lines = report(
        told(
            event("update", "services", "web", changes=changes),
            event("update", "services", "api", changes=None),
            event("remove", "secrets", "password", until="2026-01-31T02:03:10Z"),
            event("remove", "configs", "site", until="2026-01-31T03:03:10Z"),
            event("remove", "networks", "front"),
        )
    ).lines
    assert lines[:-1] == [
        "swarm blue, read on m1:",
        "time                  what     kind     name",
        "2026-01-31T02:03:04Z  changed  service  web       replicas: 3 -> 2",
        "                                                  args: set to a b",
        "                                                  labels.stage: no longer test",
        "                                                  env.TOKEN: changed",
        f"                                                  image: (empty) -> {'x' * 57}...",
        "2026-01-31T02:03:04Z  changed  service  api       possibly only its status: the previous spec is not in the log",
        "2026-01-31T02:03:04Z  REMOVED  secret   password",
        "2026-01-31T02:03:04Z  REMOVED  config   site      or later, before 2026-01-31T03:03:10Z",
        "2026-01-31T02:03:04Z  REMOVED  network  front     or later",
    ]
    assert "2026-01-01T00:00:00Z to 2026-01-31T04:00:00Z and does not record who" in lines[-1]


def test_what_is_left_out_is_told() -> None:
    lines = report(told(older=7, sealed=3)).lines
    assert lines[1] == "No matching changes."
    assert lines[2].startswith("7 older changes are not shown")
    assert lines[4].startswith("3 older entries cannot be decrypted")


def test_a_log_that_cannot_be_read_is_a_failure() -> None:
    found = report({"failed": True, "msg": "No key fits."}, {"m1": "blue", "r1": "red"})
    assert found.failures == [
        "swarm blue on m1: FAILED: No key fits",
        "swarm red on r1: FAILED: the host did not answer",
    ]


def test_a_comparison_has_no_times() -> None:
    changed = event("update", "services", "web", time="", changes={"replicas": [2, 3]})
    answer = told(changed, event("remove", "secrets", "password", time="", until=""))
    options = {**LIVE, "compared_with": "/srv/old.tar.gz"}
    plan = {"m1": {"steps": {"m1": "blue"}, "unread": []}}
    lines = history.report(play(fleet(), task_results={"plan": plan, "log": {"m1": answer}}, **options)).lines
    assert lines[0] == "swarm blue, compared with /srv/old.tar.gz, read on m1:"
    assert lines[1:] == [
        "what     kind     name",
        "changed  service  web       replicas: 2 -> 3",
        "REMOVED  secret   password",
    ]


def test_the_undo_command_names_the_objects_and_the_point() -> None:
    gone = [{"kind": "service", "name": name, "field": "removed"} for name in ("vote_db", "vote_web")]
    undo = {"time": "2026-01-31T02:03:04Z", "at": "17", "objects": ["stack/vote"], "differences": gone}
    assert report(told(undo=undo)).lines[-1] == (
        "Changed since 2026-01-31T02:03:04Z: service vote_db was removed; service vote_web was removed. To undo that: "
        "ansible-playbook quorate.swarm.bring_back -e bring_back=stack/vote -e bring_back_at=17"
    )
    done = report(told(undo={**undo, "objects": [], "differences": []})).lines[-1]
    assert done.startswith("Nothing is left to undo")
