# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.lines import brief_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.target import RestoreTarget
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import BindSource, Ledger
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.lost_swarm import (
    DataPlan,
    _with_choices,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.other_content import ContentChoice
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.observation import Observation
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.readers import misplaced_readers
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_swarms import (
    app,
    copy_of,
    data_play,
    fresh,
    mount,
    point_of,
    use,
)

DB = copy_of("db", "w1", use("db", "db", 1), method="dump")


def planned(point, nodes=None, **task_results):
    play = hosts.play({name: fresh(name) for name in ("m1", "w1", "w3")}, task_results=task_results)
    succession = Succession.of(point.nodes, play.infos, nodes or {"w2": "w3"}, "restore_nodes")
    return DataPlan.of(play, ChosenPoint(point, []), succession, {}), play


def test_a_stale_copy_does_not_block_a_host_that_replaces_two_nodes():
    plan, dummy = planned(point_of(DB, copy_of("db", "w2", use("db", "db")), db="load"), {"w1": "w3", "w2": "w3"})
    assert [each.snapshot for each in plan.hosts["w3"].snapshots] == ["db@w1"]
    assert any("swarm_data_from=db=w2" in line for line in plan.lines)


@pytest.mark.parametrize("is_proven", [False, True])
def test_the_plan_says_that_an_old_dump_may_be_short(is_proven):
    plan, dummy = planned(point_of(dataclasses.replace(DB, is_proven=is_proven), db="load"))
    assert any("length of the dump of volume db of w1 is unproven" in line for line in plan.lines) is not is_proven


@pytest.mark.parametrize(
    "fields",
    [
        {"ledger": Ledger(), "bind_sources": [BindSource("id-w2", "/srv/{{.Node.Hostname}}.yml", "proxy")]},
        {"skipped": ["bind mount /srv/w3.yml on w2 (proxy): disposable, shared or read-only"]},
    ],
    ids=["version 2", "version 1"],
)
def test_the_plan_names_a_bind_source_that_a_host_lacks(fields):
    point = dataclasses.replace(point_of(), **fields)
    plan, play = planned(point, data_checked={"w3": {"missing_paths": ["/srv/w3.yml"]}})
    assert plan.hosts["w3"].required_paths == {"/srv/w3.yml": ["proxy"]}
    assert "WARNING: w3 lacks /srv/w3.yml" in plan.checked(play).lines[-1] and not plan.has_work(play)
    plan, play = planned(point, data_checked={"w3": {"failed": True, "msg": "no restic"}})
    assert plan.checked(play).failures == [] and "were not checked: no restic" in plan.checked(play).lines[-1]


@pytest.mark.parametrize("has_work", [False, True])
def test_kept_data_is_work_if_the_host_says_so_although_its_task_reports_no_change(has_work):
    result = {"data": [{"kind": "volume", "source": "db", "action": "kept"}], "changed": False, "has_work": has_work}
    plan, play = planned(point_of(DB, db="load"), data_checked={"w1": result})
    assert plan.has_work(play) is has_work


def test_a_failed_copy_holds_back_its_service_and_does_not_end_the_run():
    result = {"data": [{"kind": "volume", "source": "db", "action": "failed", "problem": "No image."}]}
    plan, play = planned(point_of(DB, db="load"), data_restored={"w1": result})
    found = plan.restored(play)
    assert (found.failures, found.held_back) == ([], ["service/db"])
    assert found.problems[0] == "w1: volume db of db was not restored. No image."


def choice_of(take, keep, **facts):
    point = point_of(DB, db="load")
    dummy, play = planned(point)
    options = {**play.options, "swarm_data_take_backup": take, "swarm_data_keep_content": keep}
    return ContentChoice(dataclasses.replace(play, options=options)).option_for(point, [DB.data], ["db"], **facts)


def test_the_more_exact_choice_wins_and_a_contradiction_is_refused():
    assert choice_of(["volume/other"], []) == "fail"
    assert choice_of(["all"], ["service/db"]) == "keep"
    assert choice_of(["volume/db"], ["service/db"]) == "set_aside"
    with pytest.raises(Refused, match="only one of them"):
        choice_of(["all"], ["all"])


@pytest.mark.parametrize("entry", ["all", "service/db"])
def test_only_the_exact_name_takes_the_backup_of_what_may_be_newer(entry):
    assert choice_of([entry], []) == "set_aside_unrelated"


def test_a_prescribed_copy_replaces_any_content_unless_that_is_named_to_be_kept():
    assert choice_of([], ["all"], is_prescribed=True) == "replace"
    with pytest.raises(Refused, match="both swarm_data_points and swarm_data_keep_content"):
        choice_of([], ["service/db"], is_prescribed=True)


def test_content_that_all_has_spared_gets_the_question():
    side = {"files": 1, "size": 1, "newest": ""}
    content = {"present": side, "backup": side, "may_be_newer": True}
    failed = {"action": "failed", "other_content": content}
    text = " ".join(kept_outcome({"w1": failed, "w2": SURVIVED}, take=["all"]).problems)
    assert "may be NEWER" in text and "-e swarm_data_take_backup=all,volume/logs" in text
    assert "-e swarm_data_keep_content=volume/logs" in text


@pytest.mark.parametrize(("node_id", "choice"), [("id-w1", "fail"), ("id-new", "set_aside_unrelated")])
def test_all_leaves_the_read_only_files_of_a_surviving_node(node_id, choice):
    keys = copy_of("/srv/keys", "w1", use("web", "/srv/keys", 1, read_only=True))
    point = point_of(dataclasses.replace(keys, node_id=node_id))
    play = data_play(app("web", mount("/srv/keys", ReadOnly=True)), swarm_data_take_backup=["all"])
    (target,) = _with_choices(
        play, ChosenPoint(point, []), [RestoreTarget(point.copies[0], "w1", "/srv/keys", is_optional=True)]
    )
    assert target.other_content == choice


def test_other_content_is_shown_beside_the_backup_with_a_command_for_each_choice():
    content = {
        "present": {"files": 3, "size": 2000, "newest": "2026-02-01T00:00:00Z"},
        "backup": {"files": None, "size": 5000000, "newest": "2026-01-31T00:00:00Z"},
        "containers": ["compose-db"],
    }
    result = {"w1": {"data": [{"kind": "volume", "source": "db", "action": "failed", "other_content": content}]}}
    plan, play = planned(point_of(DB, db="load"), data_checked=result, data_restored=result)
    play.command = "ansible-playbook site.yml"
    awaiting = plan.checked(play).lines
    play.options = {**play.options, "confirmed": True}
    play.command += " -e restore_confirmed=true"
    for lines, confirmation in ((awaiting, " -e restore_confirmed=true"), (plan.restored(play).problems, "")):
        text = "\n".join(lines)
        assert "3 files, 2 kB, newest change 2026-02-01" in text and "a dump of 5.0 MB, made 2026-01-31" in text
        assert f"ansible-playbook site.yml -e swarm_data_take_backup=volume/db{confirmation}\n" in text
        assert f"ansible-playbook site.yml -e swarm_data_keep_content=volume/db{confirmation}\n" in text
        assert "stop compose-db" in text
    assert plan.restored(play).held_back == ["service/db"]


def test_a_chosen_backup_that_a_task_blocks_gets_the_command_that_stops_the_service():
    side = {"files": 1, "size": 1, "newest": ""}
    content = {"present": side, "backup": side, "containers": ["db.1"]}
    result = {"w1": {"data": [{"kind": "volume", "source": "db", "action": "failed", "other_content": content}]}}
    point = point_of(DB, db="load")
    plan, play = planned(point, data_checked=result, data_restored=result)
    steps = plan.hosts["w1"]
    steps.snapshots = [dataclasses.replace(snapshot, other_content="set_aside") for snapshot in steps.snapshots]
    for lines in (plan.checked(play).lines, plan.restored(play).problems):
        assert f"restore_data -e restore_data=volume/db -e swarm_recovery_point={point.id}" in " ".join(lines)


def test_the_plan_says_that_an_old_dump_lacks_the_files_of_another_writer():
    shared = copy_of("db", "w1", use("db", "db", 1), use("web", "db", 1), method="dump")
    plan, dummy = planned(point_of(shared, db="load"))
    assert any("db and web write to volume db of w1" in line for line in plan.lines)


def test_only_the_copy_that_a_task_used_becomes_the_current_one():
    alone = copy_of("web", "w2", use("web", "web"))
    plan, dummy = planned(point_of(DB, copy_of("db", "w2", use("db", "db")), alone, db="load"))
    chosen = {each.snapshot: each.data[0].chosen for steps in plan.hosts.values() for each in steps.snapshots}
    assert chosen == {"db@w1": True, "db@w2": False, "web@w2": True}


@pytest.mark.parametrize(("node", "shared", "fails"), [("m1", [], True), ("w1", [], False), ("m1", ["/srv"], False)])
def test_a_reader_on_a_host_without_its_path_fails(node, shared, fails):
    plan, dummy = planned(point_of(copy_of("/srv/music", "w1", use("player", "/srv/music", 1, read_only=True))))
    play = data_play(app("player", mount("/srv/music", ReadOnly=True), on=[node]), swarm_shared_volumes=shared)
    failures = list(misplaced_readers(Observation(play, *swarms_of(play.infos)), plan.read_paths))
    assert len(failures) == fails
    assert all("--constraint-add node.hostname==w1 player" in failure for failure in failures)


@pytest.mark.parametrize("choice", ["fail", "set_aside"])
def test_a_differing_optional_path_fails_only_if_its_backup_was_chosen(choice):
    point = point_of(copy_of("/srv/keys", "w1", use("web", "/srv/keys", 1, read_only=True)))
    result = {"data": [{"kind": "bind mount", "source": "/srv/keys", "action": "kept", "differs": True}]}
    plan, play = planned(point, data_restored={"w1": result})
    steps = plan.hosts["w1"]
    steps.snapshots = [dataclasses.replace(steps.snapshots[0], optional=True, other_content=choice)]
    found = plan.restored(play)
    assert bool(found.problems) == (choice == "set_aside")
    assert f"restore_data=/srv/keys -e swarm_recovery_point={point.id}" in (found.problems or found.closing_warnings)[0]


def kept_outcome(results, take=()):
    """What a restore reports if its hosts have these results for the volume of a global service."""
    copies = [copy_of("logs", node, use("agent", "logs", 0)) for node in ("w1", "w2")]
    data = {host: {"data": [{"kind": "volume", "source": "logs", **result}]} for host, result in results.items()}
    play = hosts.play({name: fresh(name) for name in ("m1", "w1", "w2")}, task_results={"data_restored": data})
    play = dataclasses.replace(play, options={**play.options, "swarm_data_take_backup": list(take)})
    point = point_of(*copies)
    plan = DataPlan.of(play, ChosenPoint(point, []), Succession.of(point.nodes, play.infos, {}, "restore_nodes"), {})
    return plan.restored(play)


SURVIVED = {"action": "kept", "kept_because": "survived"}


@pytest.mark.parametrize(
    ("other", "fails"),
    [
        (SURVIVED, True),
        ({"action": "restored"}, True),
        ({"action": "replaced"}, False),
        ({"action": "kept", "kept_because": "restored"}, True),
    ],
    ids=["all survivors", "a blank host", "the printed command", "a rerun"],
)
def test_a_name_that_answers_the_question_of_another_host_does_not_fail_for_a_survivor(other, fails):
    outcome = kept_outcome({"w1": SURVIVED, "w2": other}, take=["volume/logs"])
    assert (bool(outcome.problems), bool(outcome.closing_warnings)) == (fails, not fails)


def test_the_verdict_has_a_command_for_each_reason_to_keep_data():
    report = Plan(verdict=["swarm blue is restored"])
    outcome = kept_outcome({"w1": SURVIVED, "w2": {"action": "kept", "kept_because": "chosen"}})
    outcome.report_kept(report)
    survived, chosen = report.verdict[1:]
    assert "has survived: volume logs on w1." in survived and "as you chose: volume logs on w2." in chosen
    assert all(
        "restore_data -e restore_data=volume/logs -e swarm_recovery_point=2" in line for line in (survived, chosen)
    )
    assert not outcome.problems and not outcome.closing_warnings


def test_the_advice_names_the_other_hosts_whose_data_its_command_replaces():
    (alone,) = kept_outcome({"w1": SURVIVED, "w2": SURVIVED}).kept
    (mixed,) = kept_outcome({"w1": SURVIVED, "w2": {"action": "restored"}}).kept
    assert "also replaces" not in alone and "also replaces the data of that name on w2" in mixed


def test_differing_files_are_a_warning_and_in_the_verdict_but_identical_ones_are_neither():
    report = Plan(verdict=["swarm blue is restored"])
    outcome = kept_outcome({"w1": {"action": "kept", "differs": True}, "w2": {**SURVIVED, "kept_because": "identical"}})
    outcome.report_kept(report)
    assert report.verdict[1:] == [
        "  Kept instead of restored, because the host has other versions of its files: volume logs on w1"
    ]
    assert len(outcome.closing_warnings) == 1 and not outcome.problems


@pytest.mark.parametrize("since", ["", "2026-01-24T00:00:00Z"])
def test_content_that_has_missed_backups_is_not_offered_as_newer_data(since):
    side = {"files": 1, "size": 1, "newest": "2026-02-01T00:00:00Z"}
    content = {"present": side, "backup": side, "outdated_since": since}
    result = {"w1": {"data": [{"kind": "volume", "source": "db", "action": "failed", "other_content": content}]}}
    plan, play = planned(point_of(DB, db="load"), data_checked=result)
    text = " ".join(plan.checked(play).lines)
    assert (f"missed the backups since {since}" in text, "your own newer data" in text) == (bool(since), not since)


def test_a_confirmed_run_counts_its_ordinary_copies_and_then_names_only_the_previous_data():
    copies = [*(copy_of(name, "w1") for name in "abcd"), copy_of("busy", "w1", method="live")]
    data = [{"kind": "volume", "source": name, "action": "restored"} for name in ("a", "b", "c", "busy")]
    data.append({"kind": "volume", "source": "d", "action": "replaced", "set_aside": "d.before"})
    plan, play = planned(point_of(*copies), data_checked={"w1": {"data": data}}, data_restored={"w1": {"data": data}})

    def rows(lines):
        return [row["DATA"] for line in lines for row in brief_of(line) if isinstance(row, dict)]

    assert len(rows(plan.checked(play).lines)) == 5
    play.options = {**play.options, "confirmed": True}
    assert rows(plan.checked(play).lines) == ["3 volumes", "volume busy", "volume d"]
    assert rows(plan.restored(play).lines) == ["volume d"]
