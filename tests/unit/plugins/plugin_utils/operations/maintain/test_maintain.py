# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.engine.releases import Profile
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.lines import brief_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import NO_ANSWER, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.maintain import planner as maintain
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, defaults, info, node
from ansible_collections.quorate.swarm.tests.unit.partial_results import PartialPlay
from ansible_collections.quorate.swarm.tests.unit.workloads import database, running, with_workloads

NOW = 1_800_000_000.0  # 2027-01-15
BEGUN = {"quorate.swarm.maintenance": "manager drain 2027-01-15T07:00:00Z some-run"}
TAKEOVER = "in maintenance since 2027-01-15T07:00:00Z; will take over from that run, which must have ended"


def swarm(*nodes: dict[str, Any], of: str = "blue", **changes: Any) -> dict[str, Any]:
    """What the role health says of a swarm; each host has the name of its node."""
    members = [
        {
            "node_id": entry["id"],
            "host": entry["hostname"],
            "state": "manager" if entry["manager"] else "worker",
            "reachable": bool(entry["manager"]) and entry["state"] == "ready",
            "zone": entry["labels"].get("zone"),
        }
        for entry in nodes
    ]
    facts = {"cluster_id": of, "host": nodes[0]["hostname"], "autolock": False, "findings": [], "services": []}
    facts["profile"] = dataclasses.asdict(Profile.of(decode(list[Node], nodes)))
    return {**facts, "nodes": list(nodes), "members": members, **changes}


def three(**changes: Any) -> dict[str, Any]:
    """Three managers, of which m1 leads, and two workers."""
    names = [node("m1"), node("m2"), node("m3"), node("w1", role="worker"), node("w2", role="worker")]
    return swarm(*names, **changes)


def play(*swarms: dict[str, Any], task_results: dict[str, Any] | None = None, **options: Any) -> Play:
    hosts = [member["host"] for found in swarms for member in found["members"] if member["host"]]
    result: dict[str, Any] = {host: {"swarms": list(swarms)} for host in hosts}
    return PartialPlay(
        hosts=hosts,
        groups={"all": hosts},
        options={**defaults("swarm"), **defaults("maintain"), "tasks": "/srv/patch.yml", **options},
        task_results={"health_result": result, **(task_results or {})},
        variables={host: {} for host in hosts},
        now=NOW,
    )


def order(answer: Plan) -> list[list[str]]:
    """The hosts of each round."""
    rounds = []
    for turn in maintain.TURNS:
        hosts = answer.turns[turn]
        numbers = sorted({number for given in hosts.values() for number in given})
        rounds += [[host for host, given in hosts.items() if number == given[-1]] for number in numbers]
    return rounds


def test_managers_come_first_and_the_leader_last_of_them() -> None:
    answer = maintain.plan(play(three()))
    assert order(answer) == [["m2"], ["m3"], ["m1"], ["w1"], ["w2"]]
    assert answer.lines == ["swarm blue: m2, m3, m1, w1, w2"]
    through = {host: (step.through, step.back_through) for host, step in answer.nodes.items()}
    assert through == {
        "m1": ("m2", "m1"),
        "m2": ("m1", "m2"),
        "m3": ("m1", "m3"),
        "w1": ("m1", "m1"),
        "w2": ("m1", "m1"),
    }


def test_swarms_are_maintained_side_by_side() -> None:
    red = swarm(node("r1", manager={**node("r1")["manager"], "leader": True}), node("r2"), of="red")
    assert order(maintain.plan(play(three(), red, allow_outage=True))) == [
        ["m2", "r2"],
        ["m3"],
        ["m1", "r1"],
        ["w1"],
        ["w2"],
    ]


def test_what_was_begun_comes_first_and_what_is_done_is_not_done_again() -> None:
    found = three(findings=[finding("manager_unreachable")])
    found["nodes"][2]["labels"] = BEGUN
    found["nodes"][1]["labels"] = {"quorate.swarm.maintained": "2027-01-14T08:00:00Z 48 patch.yml"}
    found["nodes"][3]["labels"] = {"quorate.swarm.maintained": "2027-01-14T08:00:00Z 48 other.yml"}
    found["nodes"][4]["labels"] = {"quorate.swarm.maintained": "2026-12-14T08:00:00Z 48 patch.yml"}
    answer = maintain.plan(play(found))
    assert order(answer) == [["m3"], ["m1"], ["w1"], ["w2"]]
    assert answer.nodes["m1"].together == ["id-m1"], "m3 is back by then, and may take tasks"
    assert answer.fresh


def plan_with(services, tasks, **options):
    infos = with_workloads({"m1": info("m1")}, services, tasks)
    return maintain.plan(play(three(), task_results={"health_info": infos}, **options))


def test_how_long_it_takes_is_said_beforehand():
    found = three()
    found["nodes"][3]["labels"] = {"quorate.swarm.maintained": "2026-12-14T08:00:00Z 48 patch.yml"}
    assert "w1: its last maintenance took 48 s" in maintain.plan(play(found)).lines


def test_the_outage_of_a_database_is_refused_before_the_first_node():
    answer = plan_with([database()], running("db", "w2"))
    assert order(answer) == []
    (problem,) = answer.left_out
    assert "service db has volume data on w2" in problem and "maintain_allow_outage=true" in problem


def test_interruptions_are_planned_and_start_first_is_advised_only_without_data():
    services = [database(), api_service("web"), api_service("sum", mode={"ReplicatedJob": {}})]
    tasks = [task for name in ("db", "web", "sum") for task in running(name, "w1")]
    lines = plan_with(services, tasks, allow_outage=True).lines
    assert "w1: db will be down until the node is back, held on its data (volume data)" in lines
    assert "w1: web will be down and move to another node" in lines
    assert any(line.startswith("w1: sum (running job)") for line in lines)
    (advice,) = [line for line in lines if "start-first" in line]
    assert advice.startswith("To move web without")


def test_workers_with_data_of_one_service_never_go_together():
    options = {"allow_outage": True, "workers_at_a_time": "2"}
    assert order(plan_with([database()], running("db", "w1", "w2"), **options))[3:] == [["w1"], ["w2"]]
    assert order(plan_with([database()], running("db", "w1", "m2"), **options))[3:] == [["w1", "w2"]]


def test_nothing_is_due() -> None:
    found = three()
    for entry in found["nodes"]:
        entry["labels"] = {"quorate.swarm.maintained": "2027-01-14T08:00:00Z 48 patch.yml"}
    answer = maintain.plan(play(found))
    reason, summary = answer.lines
    assert (summary, answer.intent, answer.fresh) == ("swarm blue: no node is due", "", [])
    assert reason.startswith("m1, m2, m3, w1, w2 had the same work") and "--label-rm" in reason


def test_a_task_file_is_due_again_when_its_content_has_changed(tmp_path) -> None:
    tasks = tmp_path / "patch.yml"
    tasks.write_text("- command: touch /one")
    found = three()
    work = maintain.plan(play(found, tasks=str(tasks))).nodes["m1"].work
    for entry in found["nodes"]:
        entry["labels"] = {"quorate.swarm.maintained": f"2027-01-14T08:00:00Z 48 {work}"}
    (tmp_path / "checkout").mkdir()
    moved = tasks.rename(tmp_path / "checkout/patch.yml")
    assert not maintain.plan(play(found, tasks=str(moved))).nodes
    tasks.write_text("- command: touch /two")
    assert len(maintain.plan(play(found, tasks=str(tasks))).nodes) == 5


def finding(name: str, severity: str = "error") -> dict[str, str]:
    return {"id": name, "severity": severity, "object": "m3", "what": "it is wrong", "remedy": "Mend it"}


@pytest.mark.parametrize(
    ("changes", "options", "words"),
    [
        ({"findings": [finding("disk_space")]}, {}, "disk_space (m3): it is wrong. Mend it."),
        ({"findings": [finding("disk_space", "warning")]}, {}, ""),
        ({"findings": [finding("backup_missing"), finding("encrypted_networks_split")]}, {}, ""),
        ({"findings": [finding("fault_tolerance_too_low")]}, {}, "fault_tolerance_too_low"),
        ({"findings": [finding("fault_tolerance_too_low")]}, {"allow_outage": True}, ""),
        ({"autolock": True}, {}, "there is no escrow"),
        ({"autolock": True}, {"swarm_escrow_file": "/srv/escrow.yml"}, ""),
    ],
)
def test_a_swarm_with_errors_is_left_alone(changes: dict[str, Any], options: dict[str, Any], words: str) -> None:
    answer = maintain.plan(play(three(**changes), **options))
    assert words in " ".join(answer.left_out)
    assert bool(answer.nodes) is not bool(words)


@pytest.mark.parametrize("managers", [["m1"], ["m1", "m2"]])
def test_a_needed_manager_is_refused_by_the_plan_even_if_health_accepts_it(managers: list[str]) -> None:
    found = swarm(*map(node, managers), node("w1", role="worker"))
    answer = maintain.plan(play(found))
    assert not answer.intent
    assert answer.left_out[0].endswith("add -e maintain_allow_outage=true.")
    assert maintain.plan(play(found, allow_outage=True)).intent


def test_the_workers_of_a_single_manager_need_no_outage() -> None:
    found = swarm(node("m1"), node("w1", role="worker"))
    found["nodes"][0]["labels"] = {"quorate.swarm.maintained": "2027-01-14T08:00:00Z 48 patch.yml"}
    assert order(maintain.plan(play(found))) == [["w1"]]


def test_allowing_an_outage_does_not_help_while_a_manager_is_down() -> None:
    found = three()
    found["nodes"][2]["manager"]["reachability"] = "unreachable"
    answer = maintain.plan(play(found, allow_outage=True))
    assert not answer.nodes
    assert "1 of 3 managers are reachable, 2 are needed" in answer.left_out[0]


def test_hosts_that_do_not_answer_are_left_out() -> None:
    found = three()
    found["members"][2]["state"] = "unreachable"
    found["members"][4]["host"] = ""
    answer = maintain.plan(play(found))
    assert order(answer) == [["m2"], ["m1"], ["w1"]]
    assert answer.left_out == ["m3 is skipped: the host cannot be reached"]
    assert "w2 (id-w2) is skipped: it is not a host of this run" in answer.lines


def test_without_a_swarm_it_refuses() -> None:
    result: dict[str, Any] = {"m1": {"swarms": []}}
    with pytest.raises(Refused, match="no swarm was found"):
        options = {**defaults("maintain"), "tasks": "/srv/patch.yml"}
        maintain.plan(
            PartialPlay(hosts=["m1"], groups={}, options=options, task_results={"health_result": result}, variables={})
        )


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"tasks": ""}, "no work was requested"),
        ({"tasks": "", "reboot": "always"}, ""),
        ({"engine_version": "28.5", "packages": "all"}, "Unset maintain_packages or maintain_engine_version"),
        ({"engine_version": "newest", "packages": "all"}, ""),
    ],
)
def test_it_needs_work(options: dict[str, Any], words: str) -> None:
    if not words:
        assert maintain.plan(play(three(), **options)).intent
        return
    with pytest.raises(Refused, match=words):
        maintain.plan(play(three(), **options))


def many(*zones: str) -> dict[str, Any]:
    """A manager, and a worker in each of these zones."""
    return swarm(
        node("m1"),
        *(node(f"w{number}", role="worker", labels={"zone": zone}) for number, zone in enumerate(zones, 1)),
    )


@pytest.mark.parametrize(
    ("wanted", "rounds"),
    [
        ("1", [["w1"], ["w2"], ["w3"], ["w4"], ["w5"]]),
        ("2", [["w1", "w3"], ["w4"], ["w2", "w5"]]),
        ("50%", [["w1", "w3"], ["w4"], ["w2", "w5"]]),
        ("5%", [["w1"], ["w2"], ["w3"], ["w4"], ["w5"]]),
        ("100%", [["w1", "w3", "w4"], ["w2", "w5"]]),
    ],
)
def test_workers_of_one_zone_may_go_together(wanted: str, rounds: list[list[str]]) -> None:
    answer = maintain.plan(play(many("a", "b", "a", "a", "b"), workers_at_a_time=wanted, allow_outage=True))
    assert order(answer) == [["m1"], *rounds]
    assert answer.nodes["w2"].together == [f"id-{host}" for host in next(each for each in rounds if "w2" in each)]


@pytest.mark.parametrize("wanted", ["0", "0%", "half", "-1", ""])
def test_a_number_of_workers_that_makes_no_sense(wanted: str) -> None:
    with pytest.raises(Refused, match="Give a number, or a percentage"):
        maintain.plan(play(three(), workers_at_a_time=wanted))


def test_the_run_ends_after_some_nodes() -> None:
    found = three()
    found["nodes"][4]["labels"] = BEGUN
    answer = maintain.plan(play(found, pause_after=2))
    assert order(answer) == [["w2"], ["m2"], ["m3"]]
    assert answer.lines == ["swarm blue: w2, m2, m3; in the next run m1, w1", f"w2: {TAKEOVER}"]
    assert [(row["HOST"], row["PLAN"]) for row in brief_of(answer.lines[0])[1:]] == [
        ("w2", "resume an earlier run, which must have ended; run patch.yml"),
        ("m2", "run patch.yml"),
        ("m3", "run patch.yml"),
        ("m1", "waits for the next run"),
        ("w1", "waits for the next run"),
    ]
    assert list(answer.nodes) == ["w2", "m2", "m3"]


def packages(*, version: str, held: bool = False, reboot: bool = False) -> dict[str, Any]:
    """What a host with 28.5.2 says of its packages, which could have another version."""
    releases = [{"version": each, "packages": [f"docker-ce-{each}-1.el9"]} for each in (version, "28.5.2")]
    facts = {
        "manager": "dnf",
        "names": ["docker-ce"],
        "installed": releases[1],
        "available": releases,
        "upgrades": ["docker-ce"],
    }
    return {"state": "manager", "packages": {**facts, "held": ["docker-ce"] if held else []}, "reboot_required": reboot}


def test_engines_are_upgraded_where_they_can_be() -> None:
    found = three()
    found["nodes"][0]["labels"] = BEGUN
    hosts = ("m1", "m2", "m3", "w1", "w2")
    task_results = {
        host: packages(version="28.5.2" if host == "w1" else "28.6.0", held=host in ("m1", "m3")) for host in hosts
    }
    answer = maintain.plan(play(found, task_results={"packages": task_results}, tasks="", engine_version="newest"))
    assert order(answer) == [["m1"], ["m2"], ["w2"]]
    assert answer.lines[1:4] == [
        f"m1: {TAKEOVER}",
        "m2: Docker Engine 28.5.2 -> 28.6.0",
        "w2: Docker Engine 28.5.2 -> 28.6.0",
    ]
    assert [text.partition(" on hold")[0] for text in answer.left_out] == [
        "m1 is skipped: docker-ce is",
        "m3 is skipped: docker-ce is",
    ]
    assert {host: step.packages for host, step in answer.nodes.items()} == {
        "m1": [],  # it was begun, and is put back into service
        "m2": ["docker-ce-28.6.0-1.el9"],
        "w2": ["docker-ce-28.6.0-1.el9"],
    }


@pytest.mark.parametrize(
    ("options", "reboot"),
    [
        ({"reboot": "always"}, "yes"),
        ({"engine_version": "newest"}, "no"),  # an engine needs none
        ({"engine_version": "newest", "wanted_before": True}, "yes"),
        ({"engine_version": "newest", "wanted_before": True, "reboot": "never"}, "no"),
        ({"engine_version": "newest", "tasks": "/srv/patch.yml"}, "ask"),
        ({"packages": "all"}, "ask"),
    ],
)
def test_which_hosts_are_rebooted(options: dict[str, Any], reboot: str) -> None:
    task_results = {"m2": packages(version="28.6.0", reboot=options.pop("wanted_before", False))}
    answer = maintain.plan(
        play(
            swarm(node("m1"), node("m2"), node("m3")),
            task_results={"packages": task_results},
            **{"tasks": "", **options},
        )
    )
    assert answer.nodes["m2"].reboot == reboot


def test_no_swarm_gets_a_defect_by_an_upgrade() -> None:
    found = three()
    found["profile"]["snapshot_size"] = 5 << 20
    task_results = {host: packages(version="29.1.0") for host in ("m1", "m2", "m3", "w1", "w2")}
    options: dict[str, Any] = {"task_results": {"packages": task_results}, "tasks": "", "engine_version": "29"}
    answer = maintain.plan(play(found, **options))
    assert not answer.nodes
    assert "with engine 29.1.0, when another manager joins" in answer.left_out[0]
    answer = maintain.plan(
        play(found, swarm_accepted_findings=["snapshot_corrupted", "names_lost_after_outage"], **options)
    )
    assert len(answer.nodes) == 5


def test_an_upgrade_to_29_names_the_clients_of_the_socket_and_a_line_that_the_old_engine_accepts() -> None:
    facts = {**packages(version="29.10.1"), "engine_setup": {"version": "28.5.2", "min_api_version": "1.24"}}
    hosts = {"m1": {**facts, "engine_uses": {"proxy": {"mounts_socket": True}, "web": {}}}, "w1": facts}
    answer = maintain.plan(play(three(), task_results={"packages": hosts}, tasks="", engine_version="29"))
    assert order(answer) == [["m1"], ["w1"]]
    (line,) = [line for line in answer.lines if line.startswith("WARNING: on m1, w1, engine 29.10.1 refuses")]
    assert "may affect proxy." in line
    assert line.endswith("Environment=DOCKER_MIN_API_VERSION=1.24")


# -- meanwhile and afterwards ------------------------------------------------------------------------------------

GOOD = {"changed": True}
BAD = {"failed": True, "msg": "the disk is full"}


def later(found: dict[str, Any], options=None, **task_results: dict[str, Any]) -> Play:
    """The play after its plan was made, in which hosts have said more."""
    begun = play(found)
    plan = {host: maintain.plan(begun).result_fields() for host in begun.hosts}
    backed_up = {"m1": {"swarms": [ARCHIVE]}}
    names = ("begun", "ended", "given_up", "ansible_failed_result", "now", "rest")
    more = {name: {host: task_results.get(name, {}).get(host, NO_ANSWER) for host in begun.hosts} for name in names}
    return play(
        found,
        task_results={"plan": plan, "backup_result": task_results.get("backup_result", backed_up), **more},
        **(options or {}),
    )


@pytest.mark.parametrize(
    ("task_results", "goes_on"),
    [
        ({}, True),
        ({"begun": {"m2": GOOD}, "ended": {"m2": GOOD}}, True),
        ({"begun": {"m2": BAD}}, False),
        ({"begun": {"m2": GOOD}}, False),
        ({"begun": {"m2": GOOD}, "ended": {"m2": BAD}}, False),
        ({"backup_result": {"m1": {"swarms": [{"cluster_id": "blue", "good": False, "problem": "no space"}]}}}, False),
        ({"backup_result": {}}, False),
        ({"backup_result": {"m1": {"swarms": [{"cluster_id": "other", "good": True, "problem": ""}]}}}, False),
    ],
)
def test_after_a_failure_no_further_node_has_its_turn(task_results: dict[str, Any], goes_on: bool) -> None:
    assert bool(maintain.proceed(later(three(), **task_results)).hosts) is goes_on


def test_no_node_begins_when_the_time_is_over() -> None:
    later_on = later(three(), {"minutes": 10})
    later_on.now += 599
    assert maintain.proceed(later_on).hosts
    later_on.now += 1
    assert maintain.proceed(later_on).hosts == []
    answer = maintain.report(later_on)
    assert answer.lines == ["not started: m2, m3, m1, w1, w2, because 10 minutes have passed. Run again to continue"]
    assert not answer.failures


ARCHIVE = {"cluster_id": "blue", "host": "m2", "archive": "/srv/a.tar.gz", "good": True, "problem": ""}


def upgrading(**task_results: Any) -> Play:
    """The play after the backup of a swarm whose engines are upgraded, in which hosts have said more."""
    known = {host: packages(version="28.6.0") for host in ("m1", "m2", "m3", "w1", "w2")}
    begun = play(three(), task_results={"packages": known}, tasks="", engine_version="newest")
    plan = {host: maintain.plan(begun).result_fields() for host in begun.hosts}
    return play(three(), task_results={"plan": plan, "backup_result": {"m1": {"swarms": [ARCHIVE]}}, **task_results})


@pytest.mark.parametrize(
    ("task_results", "problem"),
    [
        ({"archives": [{"good": True, "problem": None}]}, ""),
        ({"archives": [{"good": False, "problem": "a service is missing"}]}, "a service is missing"),
        ({"failed": True, "msg": "no room"}, "no room"),
        (NO_ANSWER, "m2 did not run it"),
    ],
)
def test_the_new_engine_starts_the_archive_before_any_node_is_touched(
    task_results: dict[str, Any], problem: str
) -> None:
    rehearsal = encode(maintain.rehearse(upgrading()).steps)
    assert rehearsal == {
        "m2": {"cluster_id": "blue", "archive": "/srv/a.tar.gz", "packages": ["docker-ce-28.6.0-1.el9"]}
    }
    later = upgrading(rehearsal={"m1": {"steps": rehearsal}}, rehearsed={"m2": task_results}, now={}, rest={})
    assert bool(maintain.proceed(later).hosts) is not bool(problem)
    assert [problem in failure for failure in maintain.report(later).failures] == [True] * bool(problem)


def test_nodes_of_lost_hosts_are_put_back_by_one_manager() -> None:
    found = three()
    nodes = [*found["nodes"][:2], {**found["nodes"][2], "labels": BEGUN}]
    answer = maintain.clean_up(
        later(
            found,
            now={
                "m1": {"state": "manager", "nodes": nodes},
                "m2": {"state": "manager", "nodes": nodes},
                "m3": UNREACHABLE,
            },
        )
    )
    assert {host: [step.id for step in steps] for host, steps in answer.steps.items()} == {"m1": ["id-m3"]}


@pytest.mark.parametrize("wanted", [True, False])
def test_services_are_spread_anew_when_all_nodes_are_done(wanted: bool) -> None:
    names = ("m1", "m2", "m3", "w1", "w2")
    done = later(three(), {"rebalance": wanted}, begun=dict.fromkeys(names, GOOD), ended=dict.fromkeys(names, GOOD))
    assert maintain.report(done).result_fields() == {"rebalance": ["m1", "m2", "m3", "w1", "w2"] if wanted else []}


def test_check_mode_reports_no_node_as_maintained() -> None:
    checked = dataclasses.replace(later(three(), begun={"m2": GOOD}, ended={"m2": GOOD}), check=True)
    assert maintain.report(checked).lines[0] == "m2 would be maintained"


def test_the_report_says_how_each_node_is() -> None:
    found = three()
    done = {**node("m2"), "labels": {"quorate.swarm.maintained": "2027-01-15T08:00:00Z 48 patch.yml"}}
    out = {**node("m3"), "labels": BEGUN}
    drained = {"drained": {"interrupted": [{"name": "db", "seconds": 4.5}]}}
    task_results: dict[str, Any] = {
        "begun": {"m2": {**GOOD, **drained}, "m3": GOOD, "m1": BAD},
        "ended": {"m2": GOOD},
        "ansible_failed_result": {"m3": {"failed": True, "msg": "the kernel panics"}},
        "now": {"m1": {"state": "manager", "nodes": [node("m1"), done, out]}},
    }
    answer = maintain.report(later(found, **task_results))
    assert answer.lines == ["m2 was maintained in 48 s; no task of db ran for 4.5 s", "not started: w1, w2"]
    assert answer.verdict == ["1 node was maintained: m2.", "  m2: no task of db ran for 4.5 s"]
    assert answer.closing_warnings == ["To do: correct the error, and repeat this command to maintain w1, w2."]
    assert answer.result_fields() == {"rebalance": []}
    assert answer.failures == [
        "m3 is out of service: the kernel panics. Repair it and run again to resume with this node.",
        "m1 is in service as before: the disk is full.",
    ]


@pytest.mark.parametrize(("down", "state"), [("w1", "restarted"), ("w2", "ready"), (None, "ready")])
def test_only_a_worker_that_is_listed_as_down_is_restarted_again(down, state):
    seen = {"w1": info("m1", nodes=[node(down, role="worker", state="down")])} if down else {}
    on_worker = upgrading(seen=seen)
    on_worker.hosts = ["w1"]
    assert maintain.host_start(on_worker).engine_state == state


def test_allowing_an_outage_does_not_allow_a_database_to_leave_its_data():
    answer = plan_with([database(update="updating")], running("db", "w2"), allow_outage=True)
    assert order(answer) == []
    assert "without their data" in answer.left_out[0]


@pytest.mark.parametrize("is_retired", [False, True])
def test_a_silent_host_fails_the_run_if_it_may_be_a_skipped_node(is_retired):
    found = three()
    if not is_retired:
        found["members"].pop()
    stray = {"host": "worker2", "state": "unreachable", "problem": "the host cannot be reached"}
    health = {"m1": {"swarms": [found], "others": [stray]}}
    answer = maintain.plan(play(found, task_results={"health_result": health}))
    assert answer.left_out == ([] if is_retired else ["worker2 is skipped: the host cannot be reached"])


def test_a_retired_host_is_not_taken_for_a_node_that_the_limit_leaves_out():
    found = three()
    excluded = found["members"].pop()["host"]
    health = {"m1": {"swarms": [found], "others": [{"host": "w9", "state": "unreachable"}]}}
    limited = play(found, task_results={"health_result": health})
    limited.groups["all"] = [*limited.hosts, excluded]
    assert not maintain.plan(limited).left_out


@pytest.mark.parametrize(("constraints", "is_refused"), [(["node.id==id-w1"], True), ([], False)])
def test_a_paused_node_is_refused_if_a_task_has_to_return_to_it(constraints, is_refused):
    found = three()
    found["nodes"][3]["availability"] = "pause"
    infos = with_workloads({"m1": info("m1")}, [api_service("web", *constraints)], running("web", "w1"))
    answer = maintain.plan(play(found, task_results={"health_info": infos}, allow_outage=True))
    assert any("--availability active id-w1" in problem for problem in answer.left_out) is is_refused
