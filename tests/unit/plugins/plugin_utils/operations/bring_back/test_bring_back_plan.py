# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from dataclasses import asdict
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.bring_back import ObjectOutcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.bring_back import planner as bring_back
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.recovery import recreation
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, fleet, info, node, play

WORDS: dict[str, Any] = {"bring_back": ["stack/shop"], "swarm_archive": ""}


def entry(word: str, **changes: Any) -> dict[str, Any]:
    kind, dummy, name = word.partition("/")
    facts = {
        "time": "2026-01-31T02:03:04Z",
        "was_removed": True,
        "asked_for": True,
        "exists": False,
        "created": False,
        "differences": [],
    }
    return {**asdict(ObjectOutcome(f"{kind}s", name)), **facts, **changes}


def task_results(name: str, answer: dict[str, Any]) -> Any:
    return play(
        fleet(), task_results={"plan": {"m1": {"host": "m2"}}, name: {"m2": {"resumed_nodes": [], **answer}}}, **WORDS
    )


def test_one_manager_of_one_swarm_does_it() -> None:
    infos = fleet(m1=UNREACHABLE, m3={**info("m3"), "volumes": ["db"]})
    data = {
        "hosts": {},
        "lines": [],
        "details": [],
        "refusals": [],
        "refused_services": [],
        "outdated": {},
        "strayed": {},
        "without_image": [],
        "read_paths": [],
        "kept_offers": {},
        "dependent": [],
        "cluster_id": "",
    }
    known = {"cluster_id": "blue", "volumes": {"id-m3": ["db"]}, "nodes": {}, "data": data, "host_storage": []}
    known |= {"at": "", "names_point": False, "restored": [], "kept_data": [], "point": ""}
    assert bring_back.plan(play(infos, **WORDS)).result_fields() == {
        "host": "m2",
        "keys_of": "blue",
        "has_archive": False,
        "read_specs": False,
        **known,
    }
    for place, host in {"localhost": "m2", "m3": "m3", "m1": "m2"}.items():
        options = {**WORDS, "swarm_archive": "/a", "swarm_archive_on": place}
        assert bring_back.plan(play(infos, **options)).result_fields() == {
            "host": host,
            "keys_of": "any",
            "has_archive": True,
            "read_specs": False,
            **known,
        }
    with pytest.raises(Refused, match="--limit with one of m1, r1"):
        bring_back.plan(play(fleet(r1=info("r1", of="red", nodes=[node("r1")])), **WORDS))


def test_what_would_be_created_is_told_with_its_time() -> None:
    objects = [entry("secret/password", asked_for=False), entry("service/shop_web", was_removed=False)]
    found = bring_back.ask(task_results("found", {"objects": objects}))
    assert found.lines == [
        "secret password: removed at 2026-01-31 02:03:04 UTC or later; a service needs it",
        "service shop_web: last changed at 2026-01-31 02:03:04 UTC",
    ]
    assert found.intent.startswith("Will recreate secret password, service shop_web.")
    assert found.result_fields() == {"missing": True, "restore_data": False}


def test_what_a_service_was_is_given_back_to_it() -> None:
    changed = entry("service/web", exists=True, was_removed=False, differences=["TaskTemplate.ContainerSpec.Env"])
    found = bring_back.ask(task_results("found", {"objects": [changed]}))
    assert found.lines == [
        "service web: differs from its version of 2026-01-31 02:03:04 UTC in TaskTemplate.ContainerSpec.Env"
    ]
    assert found.intent == "Will revert to the version in the archive: service web."
    done = {**changed, "created": True, "differences": []}
    told = bring_back.report(
        task_results("made", {"objects": [done, changed], "failed": True, "msg": "It broke."})
    ).lines
    assert told == ["service web: reverted to its former version", "service web: NOT REVERTED"]


def test_nothing_is_done_where_nothing_is_missing_or_it_cannot_be_found() -> None:
    nothing = bring_back.ask(task_results("found", {"objects": []}))
    assert (nothing.result_fields(), nothing.intent) == ({"missing": False, "restore_data": False}, "")
    failed = bring_back.ask(task_results("found", {"failed": True, "msg": "No such name."}))
    assert (failed.failures, failed.intent) == (["No such name."], "")


def test_what_was_created_is_told_also_after_a_failure() -> None:
    objects = [
        entry("secret/a", created=True),
        entry("service/b", created=True, differences=["Mode"]),
        entry("service/c"),
    ]
    found = bring_back.report(task_results("made", {"objects": objects, "failed": True, "msg": "It broke."}))
    assert found.lines == [
        "secret a: created as it was",
        "service b: created but differs in Mode",
        "service c: NOT CREATED",
    ]
    assert found.failures == ["It broke. To create the rest, add -e bring_back=service/c"]


def test_an_archive_that_could_not_be_fetched_is_the_reason_of_the_failure():
    results = {"plan": {"m1": {"host": "m2"}}, "archive_taken": {"m2": {"failed": True, "msg": "No archive."}}}
    assert bring_back.ask(play(fleet(), task_results=results, swarm_archive="latest")).failures == ["No archive."]


@pytest.mark.parametrize(("reason", "failures"), [("restoring", 1), ("removed_separately", 0)])
def test_a_service_that_stays_stopped_fails_a_run_with_nothing_to_do(reason: str, failures: int) -> None:
    left_out = [{"kind": "services", "name": "shop_db", "reason": reason}]
    assert len(bring_back.ask(task_results("found", {"objects": [], "left_out": left_out})).failures) == failures


def test_a_rerun_that_creates_nothing_still_expects_the_services_to_work() -> None:
    rerun = task_results("found", {"objects": [], "lacking_tasks": ["web"]})
    rerun.register("plan", {"m1": bring_back.plan(rerun).result_fields() | {"host": "m2"}})
    assert recreation.expected_applications(rerun).services == ["web"]
