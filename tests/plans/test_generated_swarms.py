# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The roles on swarms of the soak's generator. What is right follows from what the owner of each service intends.

Each test and seed has a swarm of its own. The first seeds run with `make check`, and all others with `make thorough`.
"""

from __future__ import annotations

from dataclasses import replace

import pytest
from generated.inspection import Engine, gather
from generated.store import stored_workloads
from generated.swarm import Swarm
from soak.services import DISPOSABLE, GLOBAL_JOB, Intent, Kind

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import Policy
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.park import ParkingPlan
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.impact import Event, Fate, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.move_record import Move
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import read_workloads

pytestmark = pytest.mark.slow

STACKS = 4
#: Findings about how a service is set up, not about whether it works.
ADVICE = ("start_first_with_data", "service_unpinned", "service_purpose_unclear")
POLICY = Policy(disposable=tuple(DISPOSABLE))


def seeds(quick, thorough):
    more = (pytest.param(seed, marks=pytest.mark.thorough) for seed in range(quick, thorough))
    return pytest.mark.parametrize("seed", [*range(quick), *more])


@pytest.fixture
def empty(request, tmp_path, seed):
    return Swarm(tmp_path, f"{request.node.originalname} {seed}")


@pytest.fixture
def swarm(empty):
    """Its jobs have run up to three times."""
    empty.deploy(empty.generator.swarm(STACKS))
    for dummy in range(empty.rng.randrange(3)):
        empty.next_day()
    return empty


def add_stack(swarm, condition, *, alone=False):
    """Deploy a further stack whose main service meets a condition, and return that service."""
    while True:
        stack = swarm.generator.stack(len(swarm.services))
        if condition(stack[0]):
            swarm.deploy(stack[:1] if alone else stack)
            return stack[0]


def names(swarm, *intents):
    return {each.name for each in swarm.services if each.intent in intents}


def assert_passes(run):
    assert not run.failures, "\n".join([run.failures["m1"], *run.lines])


def contents(swarm):
    return {key: stored.content for key, stored in swarm.data().items() if stored.content}


def may_have_data(swarm, host):
    """Whether a host has a volume, or was given a task that would create one."""
    tasks = (task for history in swarm.orchestrator.tasks.values() for task in history if task.host == host)
    mounts = [each.mount for each in swarm.disks[host].values()] + [
        each for task in tasks for each in task.service.mounts
    ]
    return any(mount.has_data for mount in mounts)


def assert_copies_are_back(swarm, copies, said):
    """Each is on the host that it came from. Of a job that runs on any node, only the copy of its last run is current."""
    jobs = (each for each in swarm.services if each.is_job and each.replicas and not each.pin)
    roaming = {mount.source for job in jobs for mount in job.data}
    expected = {key: content for key, content in copies.items() if key[1] not in roaming}
    assert {key: swarm.restored.get(key) for key in expected} == expected, said
    last_runs = {key[1]: copies[key] for key in sorted(copies, key=copies.get) if key[1] in roaming}
    assert not set(last_runs.values()).difference(swarm.restored.values()), said


def assert_latest_restores(swarm, expected):
    """The copies come back, the servers run on them, and no finished job has run again."""
    orchestrator = swarm.orchestrator
    servers = [each for each in swarm.services if each.data and orchestrator.running(each)]

    def places():
        return {(each.name, task.slot, task.host) for each in servers for task in orchestrator.running(each)}

    swarm.next_day()
    starts, before = orchestrator.starts.copy(), places()
    run = swarm.run("restore_data", restore_data="all", restore_data_confirmed=True)
    assert_copies_are_back(swarm, expected, "\n".join([*run.failures.values(), *run.lines]))
    assert not names(swarm, Intent.FINISHED, Intent.STOPPED).intersection(orchestrator.starts - starts)
    assert places() == before and not swarm.stopped
    # A service that is to be restored and still crashes is a true alarm.
    crashing = {name for name, status in orchestrator.exit_status.items() if status}
    blamed = swarm.named_in(run.failures.values())
    assert not run.failures or (blamed and blamed <= crashing), run.failures["m1"]


@seeds(3, 150)
def test_a_swarm_that_works_as_intended_raises_no_alarm(empty):
    empty.deploy(each for each in empty.generator.swarm(STACKS) if not each.is_broken)
    add_stack(empty, lambda each: each.writes, alone=True)
    for dummy in range(3):
        run = empty.run("backup_data")
        assert_passes(run)
        assert [line for line in run.lines if "SUSPECT" in line] == []
        empty.next_day()
    # Only its owner knows that a service which restarts on failure is a job.
    finished = (service for service in empty.services if service.intent == Intent.FINISHED)
    for service in [service for service in finished if service.restart.condition == "on-failure"]:
        empty.orchestrator.services[service.name] = replace(
            service, labels={**service.labels, "quorate.swarm.job": "true"}
        )
    assert_passes(empty.run("health"))


@seeds(10, 500)
def test_health_names_exactly_the_broken_services(swarm):
    victim = add_stack(swarm, lambda each: each.runs)
    status = swarm.rng.choice((0, 1))
    if not status and not (victim.port or victim.has_dump or "health check" in victim.uses):
        swarm.orchestrator.services[victim.name] = replace(
            victim, labels={**victim.labels, "quorate.swarm.job": "false"}
        )
    swarm.orchestrator.end(victim, status)
    swarm.orchestrator.pass_time(swarm.rng.randrange(100, 4000))
    del swarm.variables["swarm_data_repository"]
    run = swarm.run("health")
    (judged,) = run.answers["quorate_health"]["swarms"]
    findings = [each for each in judged["findings"] if each["id"] not in ADVICE]
    warned = [each["object"] for each in judged["findings"] if each["id"] == "start_first_with_data"]
    assert all(swarm.orchestrator.services[name].update["Order"] == "start-first" for name in warned)
    alarms = [each["object"] for each in findings]
    assert swarm.named_in(alarms) == {victim.name, *names(swarm, Intent.FAILING, Intent.NEVER_STARTED)}, findings


@seeds(3, 150)
def test_the_final_check_blames_only_the_service_that_broke_during_the_run(swarm):
    add_stack(swarm, lambda each: each.runs and each.writes and not each.labels)
    victim = add_stack(swarm, lambda each: each.runs)

    def meanwhile(host, module):
        if module == "swarm_data_backup" and swarm.orchestrator.running(victim):
            swarm.next_day()
            swarm.orchestrator.end(victim, 1)

    run = swarm.run("backup_data", on_step=meanwhile)
    problems = run.answers["quorate_applications"]["problems"]
    assert {each["service"] for each in problems if each["failed"]} == {victim.name}, problems
    assert run.failures


@seeds(3, 150)
def test_latest_has_the_last_backup_whatever_else_is_broken(swarm):
    add_stack(swarm, lambda each: each.runs and each.writes)
    for dummy in range(2):
        swarm.next_day()
        swarm.deploy(swarm.generator.stack(len(swarm.services)))
        assert_passes(swarm.run("backup_data"))
    assert_latest_restores(swarm, contents(swarm))


@seeds(1, 10)
def test_a_global_job_gets_its_data_back_on_every_node(empty):
    add_stack(empty, lambda each: each.mode == GLOBAL_JOB and each.writes and not each.rules)
    assert_passes(empty.run("backup_data"))
    assert_latest_restores(empty, contents(empty))


@seeds(2, 100)
def test_retention_keeps_the_copy_from_before_a_loss(swarm, seed):
    """A database crashes, and latest takes its dump. Or a volume is emptied, and comes back if it is named."""
    crashes = bool(seed % 2)
    victim = add_stack(
        swarm,
        lambda each: each.runs and each.writes and each.pin and each.replicas == 1 and each.has_dump == crashes,
        alone=True,
    )
    first = swarm.run("backup_data")
    good = contents(swarm)
    swarm.next_day()
    keys = [(victim.homes[0], mount.source) for mount in victim.data]
    if crashes:
        swarm.orchestrator.end(victim, 1)
    else:
        stored = swarm.data()[keys[0]]
        stored.content, stored.is_frozen = "", True
    said = []
    for dummy in range(2):
        swarm.next_day()
        said += swarm.run("backup_data").lines
    warnings = [
        line
        for text in said
        for line in text.splitlines()
        if f"{keys[0][1]} of" in line and "WARNING: The copy" in line
    ]
    is_dumped = crashes and not any("instead of the dump" in line and keys[0][1] in line for line in first.lines)
    assert ["SUSPECT" in line for line in warnings] == ([True, True] if is_dumped else [False]), said
    if is_dumped:
        dumped = [
            key for key, mount in zip(keys, victim.data, strict=False) if mount.target == "/data" or len(keys) == 1
        ]
        assert_latest_restores(swarm, contents(swarm) | {key: good[key] for key in dumped})
    elif crashes:
        assert_latest_restores(swarm, contents(swarm))
    else:
        assert_latest_restores(swarm, contents(swarm) if any(contents(swarm).values()) else good)
        swarm.run("restore_data", restore_data=keys[0][1], restore_data_confirmed=True)
        assert swarm.restored[keys[0]] == good[keys[0]]


@seeds(2, 100)
def test_an_unreachable_node_costs_only_its_own_newest_copies(swarm):
    add_stack(swarm, lambda each: each.runs and each.writes and "m1" in each.homes)
    assert_passes(swarm.run("backup_data"))
    older = {key: content for key, content in contents(swarm).items() if key[0] == "w1"}
    swarm.world.hosts["w1"]["unreachable"] = True
    for dummy in range(2):
        swarm.next_day()
        run = swarm.run("backup_data")
        if any(host == "w1" for host, source in contents(swarm)):
            assert "w1" in run.failures["m1"]
        elif not may_have_data(swarm, "w1"):
            assert_passes(run)
    swarm.world.hosts["w1"]["unreachable"] = False
    newer = {key: content for key, content in contents(swarm).items() if key[0] != "w1"}
    assert_latest_restores(swarm, older | newer)


@seeds(10, 350)
def test_a_move_takes_every_mount_along_or_refuses(swarm):
    service = add_stack(
        swarm, lambda each: each.runs and each.data and each.replicas == 1 and not each.rules and each.pin != "label"
    )
    source = service.homes[0]
    target = swarm.rng.choice([host for host in swarm.disks if host != source])
    options = {"move_data_target": target, "move_data_bind_mounts": swarm.rng.random() < 0.8}
    run = swarm.run("move_data", check=True, move_data=service.name, **options)
    if run.failures:
        stack = [each for each in swarm.services if each.stack == service.stack]
        assert any(may_hinder_a_move(each, options["move_data_bind_mounts"]) for each in stack), run.failures["m1"]
        return
    (step,) = run.known["m1"]["__swarm_moves"]["moves"]
    move = Move.parse(step["move"])
    moved, taken = {each.source for each in move.data}, {each.name for each in move.services}
    assert service.name in taken
    for each in swarm.services:
        needed = {mount.source for mount in each.mounts if mount.has_data or mount.kind == Kind.PROVIDED}
        if each.name in taken:
            assert needed <= moved.union(swarm.disks[target]), run.lines
        elif needed & moved:
            assert not each.runs and each.name in swarm.named_in(run.lines), run.lines
    assert not {each.name for each in move.services if each.is_restarted} & names(swarm, Intent.FINISHED)
    assert {each.name for each in move.services if each.is_awaited} == taken & names(swarm, Intent.RUNNING)


def may_hinder_a_move(service, moves_paths):
    kinds = {mount.kind for mount in service.mounts}
    return Kind.PROVIDED in kinds or (Kind.BIND in kinds and not moves_paths)


@seeds(20, 500)
def test_a_drain_names_the_servers_that_would_leave_their_data_and_no_finished_job(swarm):
    for host, node_id in swarm.orchestrator.node_ids.items():
        with swarm.simulated():
            impact = impact_of(read_workloads(Engine(swarm, "m1"), POLICY), [node_id], Event.DRAIN)
        here = [each for each in swarm.services if any(task.host == host for task in swarm.orchestrator.running(each))]
        unpinned = {each.name for each in here if each.data and each.replicas and len(each.eligible(swarm.disks)) > 1}
        leaving = {effect.service for effect in impact.with_fate(Fate.LEAVES_DATA)}
        assert leaving - names(swarm, Intent.RESTING) == unpinned
        assert {each.name for each in here} <= {effect.service for effect in impact.effects}
        assert not names(swarm, Intent.FINISHED, Intent.STOPPED).intersection(impact.interrupted)


@seeds(20, 500)
def test_a_recovery_parks_each_server_at_its_data_and_gives_no_finished_job_a_task(swarm):
    with swarm.simulated():
        here, *others = (gather(swarm, host, ["storage"])["storage"] for host in swarm.disks)
        plan = ParkingPlan(stored_workloads(swarm.orchestrator), POLICY, node_id=here.node_id, here=here, hosts=others)
        parked = {service["Spec"]["Name"]: parking for service, parking in plan.parked if parking.slots}
    assert not names(swarm, Intent.FINISHED, Intent.STOPPED).intersection(parked)
    for each in swarm.services:
        if each.runs and each.replicas and any(not mount.read_only for mount in each.data):
            homes = {task.slot: task.host for task in swarm.orchestrator.running(each)}
            assert parked[each.name].blocked
            assert {slot.number: slot.hostname for slot in parked[each.name].slots} == homes
        if each.name in parked:
            assert parked[each.name].unawaited != each.runs
