# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of maintain, including those that it takes from health and backup."""

from __future__ import annotations

from unittest import mock

from cases import KEY, PATCH, RED
from simulated import workloads
from simulated_swarm import NEW

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from remedies.changed_answers import changed_answers
from remedies.listing import no_remedy, remedy, tested_by
from remedies.node_states import add_database, refusal, succeeds, usual_swarm
from remedies.user import User

CHECKS = "plugin_utils/operations/maintain/checks.py"
WORK = "plugin_utils/operations/maintain/work.py"
SCHEDULER = "plugin_utils/operations/maintain/scheduler.py"
UPGRADE = {"maintain_engine_version": "newest"}


def is_upgraded(user: User) -> bool:
    return all(host["version"] == NEW for host in user.world.hosts.values())


def task_file(user: User) -> str:
    file = user.controller / "patch.yml"
    file.write_text(PATCH)
    return str(file)


def _accept_outage(user: User, words: str, **options: object) -> None:
    attempt = refusal(user, "maintain", words, **UPGRADE, **options)
    assert "All checks passed" not in attempt.output
    succeeds(user.add_options(attempt, attempt.after("is skipped")))
    assert is_upgraded(user)


@remedy(CHECKS, "To accept that, add")
def one_manager(user: User, words: str) -> None:
    user.world.add_swarm(RED, ["m1"])
    _accept_outage(user, words)


@remedy(CHECKS, "To accept that, add")
def two_managers_whose_risk_health_accepts(user: User, words: str) -> None:
    user.world.add_swarm(RED, ["m1", "m2"])
    _accept_outage(user, words, health_fault_tolerance=0)


@remedy(CHECKS, "To accept that, add")
def task_that_cannot_move(user: User, words: str) -> None:
    usual_swarm(user)
    add_database(user, "w1")
    _accept_outage(user, words)


@remedy(CHECKS, "To continue without waiting for")
def running_job(user: User, words: str) -> None:
    usual_swarm(user)
    job = {"ID": "sum", "Spec": {"Name": "sum", "Mode": {"ReplicatedJob": {}}, "TaskTemplate": {"ContainerSpec": {}}}}
    state = {"Status": {"State": "running"}, "DesiredState": "complete"}
    task = Task.from_api({"ID": "sum.1", "ServiceID": "sum", "NodeID": user.world.hosts["w1"]["node"], **state})
    with mock.patch.object(workloads, "applications_of", lambda call: [(job, [task])]):
        attempt = user.run("maintain", **UPGRADE)
        done = succeeds(user.add_options(attempt, attempt.after(words)))
    assert "If sum does not end within" in done.output and is_upgraded(user)


@remedy(CHECKS, "in the inventory, and store the key")
def autolock_without_escrow(user: User, words: str) -> None:
    usual_swarm(user, key=KEY)
    attempt = refusal(user, "maintain", words, **UPGRADE)
    user.inventory["swarm_escrow_file"] = str(user.controller / "escrow.yml")
    succeeds(user.paste(attempt.after(words)))
    succeeds(user.confirm(user.run("maintain", **UPGRADE)))
    assert is_upgraded(user)


@remedy(CHECKS, "If that is a known failure, add ")
def broken_service(user: User, words: str) -> None:
    usual_swarm(user)
    add_database(user, "w1")
    user.world.swarms[RED]["running"] = {"db": {"state": "failing"}}

    def fail_tasks(call, answer):
        for key in ("local_tasks", "running"):
            if (answer.get("applications") or {}).get(key):
                answer["applications"][key] = []

    with changed_answers("swarm_info", fail_tasks):
        attempt = refusal(user, "maintain", words, **UPGRADE, maintain_allow_outage=True)
        user.inventory["swarm_accepted_findings"] = attempt.after(words).removeprefix(words).split()[0]
        succeeds(user.confirm(user.run("maintain", **attempt.options)))
    assert is_upgraded(user)


@remedy(CHECKS, " to swarm_accepted_findings (")
def defect_of_the_new_engine(user: User, words: str) -> None:
    usual_swarm(user)
    for host in user.world.hosts.values():
        host.update(version="28.5.2", installed="28.5.2")

    def offer_old_release(call, answer):
        if answer.get("packages"):
            answer["packages"]["available"] = [{"version": "29.7.0", "packages": ["docker-ce=5:29.7.0-1"]}]

    with changed_answers("swarm_info", offer_old_release):
        attempt = refusal(user, "maintain", words, **UPGRADE)
        user.inventory["swarm_accepted_findings"] = [text.split()[-1] for text in attempt.output.split(words)[:-1]]
        assert "All checks passed" in user.run("maintain", **UPGRADE).output


@remedy("plugin_utils/operations/maintain/progress.py", "Unset backup_cluster_id")
def backup_of_another_swarm(user: User, words: str) -> None:
    user.world.add_swarm(RED, ["m1"])
    user.world.add_swarm("blue".ljust(25, "0"), ["b1"])
    options = {**UPGRADE, "maintain_allow_outage": True, "maintain_confirmed": True}
    refusal(user, "maintain", words, **options, backup_cluster_id=RED)
    succeeds(user.run("maintain", **options))
    assert is_upgraded(user)


@remedy("plugin_utils/operations/maintain/rounds.py", "maintain_workers_at_a_time is")
def invalid_number_of_workers(user: User, words: str) -> None:
    usual_swarm(user)
    attempt = refusal(user, "maintain", words, **UPGRADE, maintain_workers_at_a_time="half")
    example = attempt.after("such as ").split()[2].rstrip(".")
    succeeds(user.confirm(user.run("maintain", **UPGRADE, maintain_workers_at_a_time=example)))
    assert is_upgraded(user)


@remedy("plugin_utils/operations/maintain/upgrades.py", "Unset maintain_engine_version for this host")
def engine_without_package(user: User, words: str) -> None:
    usual_swarm(user)
    with changed_answers("swarm_info", lambda call, answer: (answer.get("packages") or {}).update(installed=None)):
        refusal(user, "maintain", words, **UPGRADE)
        succeeds(user.confirm(user.run("maintain", maintain_tasks=task_file(user))))
    assert (user.world.root("w1") / "var/patched").exists()


@remedy(WORK, "To upgrade the engine, add")
@remedy(WORK, "To upgrade all packages, add")
def no_work(user: User, words: str) -> None:
    user.world.add_swarm(RED, ["m1", "m2", "m3"])
    attempt = refusal(user, "maintain", words)
    succeeds(user.add_options(attempt, attempt.after(words)))
    assert is_upgraded(user)


@remedy(WORK, "For your own tasks, add")
def no_tasks(user: User, words: str) -> None:
    user.world.add_swarm(RED, ["m1", "m2", "m3"])
    attempt = refusal(user, "maintain", words)
    succeeds(user.add_options(attempt, attempt.after(words), FILE=task_file(user)))
    assert (user.world.root("m1") / "var/patched").exists()


@remedy(WORK, "Unset maintain_packages or")
def contradicting_work(user: User, words: str) -> None:
    user.world.add_swarm(RED, ["m1", "m2", "m3"])
    refusal(user, "maintain", words, maintain_packages="all", maintain_engine_version=NEW)
    succeeds(user.confirm(user.run("maintain", maintain_engine_version=NEW)))
    assert is_upgraded(user)


ON_HOSTS = "tests/scenarios/test_maintain.py::test_the_printed_docker_commands_work"
tested_by(ON_HOSTS, CHECKS, "--update-order start-first", "--availability active")
tested_by(ON_HOSTS, SCHEDULER, "--label-rm")
HANDLERS = "tests/playbooks/test_maintain_handlers.py::test_a_missing_handler_is_refused_before_any_change"
tested_by(HANDLERS, "action/swarm_handlers.py", "-e maintain_handlers=FILE")
no_remedy("a cause", SCHEDULER, "maintain_confirmed is not true")
no_remedy("a cause", WORK, "installs the newest engine")
