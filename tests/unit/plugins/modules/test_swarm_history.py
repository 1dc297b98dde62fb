# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state directory is that of a real manager, whose engine is stopped."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.raft.history import ObjectEvent, RaftHistory
from ansible_collections.quorate.swarm.plugins.module_utils.raft.specs import Hidden, Masked
from ansible_collections.quorate.swarm.plugins.modules import swarm_history as module
from ansible_collections.quorate.swarm.tests.unit import real_states
from ansible_collections.quorate.swarm.tests.unit.conftest import RunModule


@pytest.fixture
def tell(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, run_module: RunModule) -> Any:
    real_states.use_small_segments(monkeypatch)
    state = real_states.lay_out("28.5-snapshot", tmp_path / "swarm")

    def run(**options: Any) -> Any:
        here = {"state_directory": str(state.path), "docker_host": f"unix://{tmp_path}/docker.sock"}
        return run_module(module.main, **here, **options)

    return run


def test_it_tells_what_was_asked_for(tell: Any) -> None:
    found = tell(objects=["secret/secret-1*"])
    assert [(event["action"], event["name"]) for event in found["events"]] == [
        ("create", "secret-1"),
        ("create", "secret-10"),
    ]
    assert found["read_since"] == "2026-11-25T00:06:44Z"
    assert found["older"] == 0
    last = tell(objects=["cluster"], since="2026-11-25 01:07:07 +0100")
    assert [event["changes"] for event in last["events"]] == [{"raft.snapshot_interval": [10, 10000]}]
    newest = tell(objects=["cluster"], newest=1)
    assert (newest["events"], newest["older"]) == (last["events"], last["older"])
    assert tell(objects=["stack/shop"])["events"] == []


def test_what_means_no_object_is_refused(tell: Any) -> None:
    assert "Write KIND/NAME, such as secret/db-password" in tell(objects=["db-password"])["msg"]


def test_a_time_of_another_form_is_refused(tell: Any) -> None:
    assert "no time of day and no time zone" in tell(since="yesterday")["msg"]


def test_what_is_hidden_stays_hidden() -> None:
    changes: Any = {"env.PASSWORD": (Hidden(b"old"), Hidden(b"new")), "args": (None, ("a", "b")), "replicas": (1, 2)}
    event = ObjectEvent(7, "2026-01-31T02:03:04Z", "", "update", "services", "id", "web", {}, changes)
    assert module.shown(event).changes == {
        "env.PASSWORD": ["(hidden)", "(hidden)"],
        "args": [None, ["a", "b"]],
        "replicas": [1, 2],
    }


def test_show_fields_reveals_commands_but_never_secrets() -> None:
    changes: Any = {"content": (None, Hidden(b"new")), "args": (None, Masked(("a", "b")))}
    event = ObjectEvent(7, "2026-01-31T02:03:04Z", "", "update", "services", "id", "web", {}, changes)
    assert module.shown(event, ["labels.*"]).changes["args"] == [None, "(hidden)"]
    assert module.shown(event, ["*"]).changes == {"content": [None, "(hidden)"], "args": [None, ["a", "b"]]}


@pytest.mark.parametrize(
    ("given", "clean"),
    [
        ("secret/secret-1 ", ["secret/secret-1"]),
        ("secret/SECRET-1", ["secret/secret-1"]),
        ("secret-1", ["secret/secret-1"]),
        ("secret/secret-1 secret/secret-10", ["secret/secret-1", "secret/secret-10"]),
        ("secrets", ["secret"]),
    ],
)
def test_objects_as_people_type_them(tell, given, clean):
    assert tell(objects=given)["events"] == tell(objects=clean)["events"] != []


def test_a_name_that_matches_nothing_is_reported_beside_one_that_does(tell):
    found = tell(objects="secret/secret-1, secret/secert-10")
    assert [event["name"] for event in found["events"]] == ["secret-1"]
    assert [(entry["name"], entry["nearest"][0]) for entry in found["unmatched"]] == [
        ("secret/secert-10", "secret/secret-10")
    ]
    assert "secret/secert-10 matches nothing" in str(found["warnings"])


def test_a_comparison_knows_objects_that_were_removed_before_both_states(tell, monkeypatch):
    removal = ObjectEvent(7, "2026-01-31T02:03:04Z", "", "remove", "services", "id", "web", {}, {})
    finder = module.StateFinder(RaftHistory(events=[removal]), module.Timeline(), now=0)
    monkeypatch.setattr(module, "read_archive", lambda *args, **options: finder)
    found = tell(archive="/new.tar.gz", compared_with="/old.tar.gz", objects="service,service/web,service/other")
    assert found["events"] == []
    assert [entry["name"] for entry in found["unmatched"]] == ["service/other"]


def test_a_log_with_only_creations_has_nothing_to_undo(tell):
    found = tell(undo=True, last_good=["absent", "absent:/data"])
    assert (found["undo"], found["last_good"]) == (None, {})
