# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a monitor hears of backups and verifications, and that the calling play notices nothing of it."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

import pytest
import yaml
from cases import RED, swarm_with_data
from simulated_site import Run, Site

from ansible_collections.quorate.swarm.tests.unit.fake_monitor import TOKEN, FakeMonitor, running_monitor

REFUSED: dict[str, Any] = {"swarm_copies": [{"colour": "red"}]}
HOT = "backup_method=hot"


@pytest.fixture
def monitor() -> Iterator[FakeMonitor]:
    with running_monitor() as running:
        yield running


@pytest.fixture
def swarm(site: Site) -> Site:
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    return site


def set_in_inventory(site: Site, host: str, url: str, name: str = "swarm_heartbeat_url") -> None:
    folder = site.world.folder / "host_vars"
    folder.mkdir(exist_ok=True)
    (folder / f"{host}.yml").write_text(yaml.safe_dump({name: url}))


def role(name: str, tasks_from: str = "main", **variables: Any) -> dict[str, Any]:
    return {"import_role": {"name": f"quorate.swarm.{name}", "tasks_from": tasks_from}, "vars": variables}


def mark(word: str) -> dict[str, Any]:
    return {"debug": {"msg": f"@{word} {{{{ inventory_hostname }}}} {{{{ ansible_failed_task.name | default('') }}}}"}}


def own_play(site: Site, tasks: list[Any], url: str = "", **keywords: Any) -> Run:
    plays = [{"hosts": "all", "tasks": tasks, **keywords}, {"hosts": "localhost", "tasks": [mark("next play")]}]
    path = site.controller / "own.yml"
    path.write_text(yaml.safe_dump([{**play, "gather_facts": False} for play in plays]))
    return site.play(path, HOT, **({"swarm_heartbeat_url": url} if url else {}))


def test_a_backup_reports_once_and_never_shows_the_url(swarm: Site, monitor: FakeMonitor) -> None:
    set_in_inventory(swarm, "m2", monitor.healthchecks)
    set_in_inventory(swarm, "m3", monitor.healthchecks)
    run = swarm.play("backup", HOT, "-vvvv")
    assert (run.status, monitor.events) == (0, [("up", "backup succeeded")]), run.output
    assert TOKEN not in run.output + (swarm.world.folder / "results").read_text()


@pytest.mark.slow
def test_a_failure_goes_only_to_the_failure_url(swarm: Site, monitor: FakeMonitor) -> None:
    paths = [f"/ping/{TOKEN}?state=complete", f"/ping/{TOKEN}?state=fail"]
    swarm.variables["swarm_heartbeat_url"] = monitor.base + paths[0]
    set_in_inventory(swarm, "m2", monitor.base + paths[1], "swarm_heartbeat_failure_url")
    runs = [swarm.play("backup", HOT), swarm.play("backup", **REFUSED)]
    assert [target for target, dummy in monitor.requests] == paths, runs
    assert not any(TOKEN in run.output for run in runs)


@pytest.mark.slow
def test_a_backup_of_the_state_does_not_renew_the_heartbeat_of_the_data(swarm: Site, monitor: FakeMonitor) -> None:
    set_in_inventory(swarm, "m2", monitor.healthchecks)
    swarm.variables["swarm_data_repository"] = "/srv/data"
    assert "was not renewed" in swarm.play("backup", HOT).output
    swarm.play("backup", HOT, swarm_heartbeat_url=monitor.kuma)
    assert monitor.states == ["log", "up"]


@pytest.mark.slow
def test_a_refusal_is_reported_with_its_reason(swarm: Site, monitor: FakeMonitor) -> None:
    run = swarm.play("backup", swarm_heartbeat_url=monitor.kuma, **REFUSED)
    assert (run.status, monitor.states) == (2, ["down"]), run.output
    assert monitor.events[0][1].startswith("backup failed: Could not validate destination 1")


@pytest.mark.thorough
@pytest.mark.parametrize("lost", [[], ["w1"], ["m1", "m2", "m3", "w1"]])
def test_a_data_backup_succeeds_only_with_all_hosts(site: Site, monitor: FakeMonitor, lost: list[str]) -> None:
    options = swarm_with_data(site)
    for host in lost:
        site.world.hosts[host]["unreachable"] = "No route to host"
    run = site.play("backup_data", swarm_heartbeat_url=monitor.kuma, **options)
    assert (run.status, monitor.states) == ((2, ["down"]) if lost else (0, ["up"])), run.output
    assert not lost or lost[0] in monitor.events[0][1]


@pytest.mark.thorough
def test_a_failure_after_a_good_report_is_reported(swarm: Site, monitor: FakeMonitor) -> None:
    (swarm.controller / "file").touch()
    metrics = f"swarm_metrics_directory={swarm.controller}/file/metrics"
    run = swarm.play("backup", HOT, metrics, swarm_heartbeat_url=monitor.kuma)
    assert (run.status, monitor.states) == (2, ["down"]), run.output


@pytest.mark.slow
def test_a_verification_renews_only_its_own_heartbeat(swarm: Site, monitor: FakeMonitor) -> None:
    swarm.add_archive("m2")
    set_in_inventory(swarm, "m2", monitor.healthchecks)
    own_play(swarm, [role("verify_backup"), role("verify_backup", swarm_heartbeat_url=monitor.kuma)], hosts="m2")
    swarm.play("verify_backup", verify_backup_host="m2", swarm_archive="/var/gone.tar.gz")
    assert monitor.states == ["log", "up", "down"]


@pytest.mark.thorough
def test_a_lost_verification_host_is_no_success(swarm: Site, monitor: FakeMonitor) -> None:
    swarm.add_archive("m2")
    swarm.world.hosts["m3"]["unreachable"] = "No route to host"
    for hosts in ("m2,m3", "m3"):
        assert swarm.play("verify_backup", verify_backup_host=hosts, swarm_heartbeat_url=monitor.kuma).status
    assert set(monitor.states) == {"down"}


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("around", "keywords"),
    [
        ({}, {}),
        ({}, {"any_errors_fatal": True}),
        ({"rescue": [mark("rescue")], "always": [mark("always")]}, {}),
        ({"ignore_errors": True}, {}),
    ],
)
def test_the_calling_play_goes_on_as_with_the_bare_steps(
    swarm: Site, monitor: FakeMonitor, around: dict[str, Any], keywords: dict[str, Any]
) -> None:
    seen = []
    for entry in ("steps", "main"):
        tasks = [{"block": [role("backup", entry, backup_cluster_id="other")], **around}, mark("next task")]
        if "ignore_errors" in around:  # the steps cannot go on without a plan, so let the report fail
            tasks[0]["block"] = [role("backup", entry, swarm_copies=[f"{swarm.controller}/own.yml/copies"])]
        run = own_play(swarm, tasks, monitor.kuma, **keywords)
        seen.append((run.status, sorted(re.findall(r'"@.*"|failed=\d+|rescued=\d+', run.output))))
    assert seen[0] == seen[1]
    assert monitor.states == ["down"]


@pytest.mark.thorough
def test_each_use_of_a_role_has_its_own_outcome(swarm: Site, monitor: FakeMonitor) -> None:
    rescued = {"block": [role("backup", **REFUSED)], "rescue": [mark("rescue")]}
    own_play(swarm, [role("backup", swarm_copies=[]), rescued, role("backup", swarm_copies=[])], monitor.kuma)
    assert monitor.states == ["up", "down", "up"]


@pytest.mark.thorough
def test_check_mode_sends_nothing(swarm: Site, monitor: FakeMonitor) -> None:
    assert swarm.play("backup", "--check", swarm_heartbeat_url=monitor.kuma).status == 0
    assert own_play(swarm, [role("backup")], monitor.kuma, check_mode=True).status == 0
    assert monitor.requests == []


@pytest.mark.thorough
def test_the_backup_of_another_role_sends_nothing(swarm: Site, monitor: FakeMonitor) -> None:
    maintain = role("maintain", maintain_engine_version="newest", maintain_confirmed=True)
    run = own_play(swarm, [maintain, role("backup")], monitor.kuma)
    assert run.output.count("Back up the selected manager") == 2
    assert (run.status, monitor.states) == (0, ["up"]), run.output


@pytest.mark.thorough
@pytest.mark.parametrize("url", ["BASE/wrong/TOKEN", "BASE/TOKEN x", "BASE/TOKEN/{{ missing }}", "BASE/TOKEN/{{ ("])
def test_a_bad_url_is_a_warning_that_does_not_quote_it(swarm: Site, monitor: FakeMonitor, url: str) -> None:
    set_in_inventory(swarm, "m1", url.replace("BASE", monitor.base).replace("TOKEN", TOKEN))
    run = swarm.play("backup", HOT, "-vvvv")
    assert (run.status, monitor.events) == (0, []), run.output[-3000:]
    assert re.search(r"WARNING\]: Could not \w+ (the heartbeat|swarm_heartbeat_url)", run.output)
    assert TOKEN not in run.output + (swarm.world.folder / "results").read_text()
