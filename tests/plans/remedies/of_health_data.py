# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of health about backups and local data."""

from __future__ import annotations

import contextlib
import json
import re
import time
from unittest import mock

from ansible.parsing.splitter import parse_kv
from cases import DATA, RED, data_of, swarm_with_data
from interpreter import Killed, Run
from simulated_modules import MODULES
from test_job_data import App, Restart, warnings

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_verify import DataVerifyResult, TrialResult
from remedies.findings import (
    APPLICATIONS,
    CHECKS,
    FOLLOWED,
    change_facts,
    cured_in,
    cures,
    paste,
    paste_module,
    printed,
    record_calls,
    swarm,
)
from remedies.listing import no_remedy, remedy

BACKUPS = CHECKS + "data_backups.py"
OVERRIDES = CHECKS + "overrides.py"
MOVES = CHECKS + "moves.py"
ADVICE = APPLICATIONS + "data_advice.py"
LEDGER = "plugin_utils/stores/points/backup/ledger.py"
RESTORING = "quorate.swarm.restoring"


def with_data(user):
    """Add a swarm with the services db and queue, and return its applications."""
    user.inventory.update(swarm_with_data(user))
    return user.world.swarms[RED]["applications"]


def back_up(user, *, minutes_ago):
    """Run backup_data earlier than the remedy, because two points cannot have the same second."""
    now = time.time
    with mock.patch("time.time", lambda: now() - 60 * minutes_ago):
        return user.run("backup_data")


def backed_up(user):
    with_data(user)
    attempt = back_up(user, minutes_ago=2)
    assert not attempt.failed, attempt.output
    return user.world.swarms[RED]["applications"]


def interrupt(user, playbook, options, service):
    """Kill a confirmed run once it has stopped a service."""

    def is_due():
        return RESTORING in user.world.swarms[RED]["applications"][service]

    def watch(host, module):
        if module and is_due():
            raise Killed

    with contextlib.suppress(Killed):
        Run(user.world, playbook, {**user.inventory, **options, f"{playbook}_confirmed": True}, on_step=watch)
    assert is_due()


# Archives


@cures("backup_missing", CHECKS + "backups.py", "ansible-playbook quorate.swarm.backup")
def the_first_archive_is_made(user):
    swarm(user)
    user.inventory["health_backup_hours"] = 26
    paste(user, (yield))


@cures("backup_old", CHECKS + "backups.py", "Find out why no backup has run")
def a_newer_archive_is_made(user):
    swarm(user)
    user.run("backup")
    (file,) = user.world.folder.glob("hosts/*/var/backups/quorate-swarm/*")
    content = json.loads(file.read_text())
    content["manifest"]["created"] = "2026-01-02T00:00:00Z"
    file.write_text(json.dumps(content))
    file.rename(file.with_name(file.name.rpartition("_")[0] + "_20260102T000000Z.tar.gz"))
    user.inventory["health_backup_hours"] = 26
    paste(user, (yield))


# Backups of data


@cures("data_backup_missing", BACKUPS, "ansible-playbook quorate.swarm.backup_data")
def new_data_is_backed_up(user):
    applications = backed_up(user)
    applications["wiki"] = {**applications["queue"], "source": "wiki", "slots": [user.world.hosts["w1"]["node"]]}
    user.world.hosts["w1"]["data"]["wiki"] = "pages"
    paste(user, (yield))


@cures("data_backup_old", BACKUPS, "Find out why no backup has run")
def old_copies_are_renewed(user):
    with_data(user)
    back_up(user, minutes_ago=27 * 60)
    paste(user, (yield))


@cures("recovery_gap", BACKUPS, "Back up the data")
def the_first_point_is_made(user):
    backed_up(user)
    for snapshot in user.controller.glob("repository/points/*.json"):
        snapshot.unlink()
    user.world.swarms[RED]["services"] = []
    paste(user, (yield))


@cures("recovery_point_incomplete", BACKUPS, "Correct that, and back up again")
def an_incomplete_point_is_followed_by_a_complete_one(user):
    backed_up(user)
    user.world.hosts["w1"]["unreachable"] = "it is off"
    assert back_up(user, minutes_ago=1).failed
    user.world.hosts["w1"]["unreachable"] = ""
    paste(user, (yield))


@cures("data_repository_unreadable", BACKUPS, "Check swarm_data_repository")
def the_password_of_the_repository_is_corrected(user):
    backed_up(user)
    right = user.inventory["swarm_data_repository"]
    user.inventory["swarm_data_repository"] = {**right, "password": "a wrong one"}
    yield
    user.inventory["swarm_data_repository"] = right


@cures("data_not_selected", BACKUPS, "Add it to swarm_data_select")
def overlooked_data_is_selected(user):
    backed_up(user)["queue"]["labels"] = {}
    user.inventory["swarm_data_select"] = []
    yield
    user.inventory["swarm_data_select"] = ["service/queue"]


@remedy(BACKUPS, "Otherwise the plan of quorate.swarm.restore_data offers")
def the_plan_offers_a_kept_copy(user, words):
    with_data(user)
    full = "a long queue" * 200_000
    user.world.hosts["m1"]["data"]["queue-1"] = full
    back_up(user, minutes_ago=2)
    user.world.hosts["m1"]["data"]["queue-1"] = "x"
    back_up(user, minutes_ago=1)
    assert words in printed(user, "data_copy_kept")
    (kept,) = re.findall(r"its copy in (\S+) is kept", printed(user, "data_copy_kept"))
    assert kept in user.run("restore_data", restore_data="service/queue").output


@cures("data_copy_suspect", BACKUPS, "To prefer the files")
def the_files_of_a_crashed_service_are_preferred(user):
    backed_up(user)
    simulated = MODULES["swarm_data_backup"]

    def without_dumps(call):
        result = simulated(call)
        for stored in result["stored"]:
            stored["method"] = "pause"
        return result

    MODULES["swarm_data_backup"] = without_dumps
    back_up(user, minutes_ago=1)
    paste(user, (yield))


@cures("data_verification_failed", BACKUPS, "Check the live data, back it up")
def a_new_copy_passes_its_verification(user):
    backed_up(user)

    def verify(call, trial):
        trials = [] if call.check else [trial for dummy in call.options["trials"]]
        return encode(DataVerifyResult(not trial.problem, trials, []))

    MODULES["swarm_data_verify"] = lambda call: verify(call, TrialResult("failed", "it is corrupt", is_rejected=True))
    user.run("verify_backup", verify_backup_data=True)
    text = yield
    MODULES["swarm_data_verify"] = lambda call: verify(call, TrialResult("checked"))
    back_up(user, minutes_ago=1)
    user.paste(text)  # the simulation cannot read the archive of a point, so only the data passes


# Missing data


def lose_the_volume(user):
    backed_up(user)
    del user.world.hosts["w1"]["data"]["db"]


def remove_the_worker(user):
    """Its data has changed since the backup."""
    backed_up(user)
    user.world.hosts["w1"]["data"]["db"] = "more orders"
    del user.world.swarms[RED]["nodes"][user.world.hosts["w1"]["node"]]


@cures("data_lost", BACKUPS, "Restore it: ")
def lost_data_is_restored(user):
    lose_the_volume(user)
    paste(user, (yield))
    assert data_of(user)["w1"]["db"] == DATA["w1"]["db"]


@cures("data_lost", BACKUPS, "Or give up all missing data")
def lost_data_is_given_up(user):
    lose_the_volume(user)
    paste(user, (yield))


@cures("data_lost", LEDGER, "again, and return the service to its data")
def a_removed_node_brings_its_data_back(user):
    remove_the_worker(user)
    assert "give up" not in printed(user, "data_lost") and "has lost" not in printed(user, "data_lost")
    paste(user, (yield))
    assert user.world.role("w1") == "worker" and data_of(user)["w1"]["db"] == "more orders"


@remedy(LEDGER, "again, and return the service to its data")
def a_backup_points_to_the_removed_node(user, words):
    remove_the_worker(user)
    paste(user, back_up(user, minutes_ago=1).after(words))
    assert user.world.role("w1") == "worker" and data_of(user)["w1"]["db"] == "more orders"


@remedy(LEDGER, "Restore it: ")
def a_backup_passes_after_the_restore(user, words):
    lose_the_volume(user)
    paste(user, back_up(user, minutes_ago=1).after(words))
    assert not user.run("backup_data").failed


@remedy(LEDGER, "To give up all missing data")
def a_backup_passes_without_the_lost_data(user, words):
    lose_the_volume(user)
    failed = back_up(user, minutes_ago=1)
    assert not user.add_options(failed, failed.after(words)).failed


@remedy(LEDGER, "If the task has the right data")
def the_new_volume_of_a_one_shot_is_accepted(user, words):
    app = App(user.controller, Restart("none"))
    app.back_up()
    app.start_on("m1")
    (warning,) = warnings(app.back_up())
    option = warning[warning.index(words) :].partition(" -e ")[2].split()[0]
    app.orchestrator.now += 1
    app.swarm.run("backup_data", **parse_kv(option))
    assert not warnings(app.back_up())


# Tasks and their data


def leave_the_data(user):
    """db ran on w1, and now runs on m2."""
    ended = {"ID": "old", "ServiceID": "db", "Slot": 1, "DesiredState": "shutdown", "Status": {"State": "failed"}}
    swarm(user).update(
        services=["db"],
        databases={"db": user.world.hosts["m2"]["node"]},
        ended_tasks=[{**ended, "NodeID": user.world.hosts["w1"]["node"]}],
    )
    for host in ("w1", "m2"):
        user.world.hosts[host]["volumes"] = ["db-data"]


def host_of_db(user):
    return user.world.host_of(user.world.swarms[RED]["databases"]["db"])


@cures("task_left_data", ADVICE, "ansible-playbook quorate.swarm.bring_nodes_back")
@cures(
    "task_left_data",
    "plugin_utils/stores/points/backup/service_commands.py",
    "ansible-playbook quorate.swarm.bring_nodes_back -e",
)
def a_task_is_sent_back(user):
    leave_the_data(user)
    paste(user, (yield))
    assert host_of_db(user) == "w1"


@cures("task_may_have_left_data", APPLICATIONS + "data.py", "To send it back")
def a_task_is_sent_back_to_a_node_that_was_not_inspected(user):
    leave_the_data(user)
    user.world.hosts["w1"]["unreachable"] = "no route"
    text = yield
    user.world.hosts["w1"]["unreachable"] = ""
    paste(user, text)
    assert host_of_db(user) == "w1"


@remedy(ADVICE, "Otherwise start its host, and run")
def the_node_with_the_data_comes_back(user, words):
    leave_the_data(user)
    user.world.stop("w1")
    paste(user, user.run("health").after(words))
    assert user.world.is_up(user.world.hosts["w1"]["node"])


def with_database(user):
    own = swarm(user)
    own.update(services=["db"], databases={"db": user.world.hosts["w1"]["node"]})
    user.world.hosts["w1"]["volumes"] = ["db-data"]
    return own


@cures("service_unpinned", CHECKS + "services.py", "Or list the volumes in swarm_shared_volumes")
def a_volume_is_declared_shared(user):
    with_database(user)
    yield
    user.inventory["swarm_shared_volumes"] = ["db-data"]


@cures("service_parked", OVERRIDES, "Release it")
def a_parked_service_is_released(user):
    with_database(user)["parked"] = ["db"]
    paste(user, (yield))


@cures("hold_left", OVERRIDES, "or bring the node back and run")
def a_hold_is_released(user):
    own = with_database(user)
    own["held"] = [own["databases"]["db"]]
    paste_module(user, (yield))


# Interrupted operations


def interrupt_a_restore(user):
    backed_up(user)
    user.world.hosts["m1"]["data"]["queue-1"] = "spoilt"
    interrupt(user, "restore_data", {"restore_data": "service/queue"}, "queue")


@cures("data_restore_unfinished", OVERRIDES, "Unless it is still running, run it again")
@cures("data_restore_unfinished", OVERRIDES, "quorate.swarm.restore_data {} {}", is_in_remedy=False)
def a_restore_is_finished(user):
    interrupt_a_restore(user)
    paste(user, (yield))
    assert data_of(user)["m1"]["queue-1"] == DATA["m1"]["queue-1"]


@cures("data_restore_unfinished", OVERRIDES, "Or cancel it")
def a_restore_is_cancelled(user):
    interrupt_a_restore(user)
    paste(user, (yield))
    assert data_of(user)["m1"]["queue-1"] == "spoilt"


@cures("data_restore_unfinished", OVERRIDES, "Unless the restore is still running")
def a_volume_gets_the_data_that_it_awaits(user):
    lose_the_volume(user)

    def guard(call, facts):
        if call.name == "w1" and facts.get("applications") and "db" not in call.host["data"]:
            facts["applications"]["storage"]["guarded"] = ["db"]

    change_facts(guard)
    paste(user, (yield))
    assert data_of(user)["w1"]["db"] == DATA["w1"]["db"]


@cures("temporary_change_left", OVERRIDES, "ansible-playbook quorate.swarm.replay")
def a_replayed_service_is_started(user):
    """The real swarm_bring_back removes the label only with the option start."""
    with_database(user)
    user.run("backup")
    (archive,) = user.world.folder.glob("hosts/*/var/backups/quorate-swarm/*")
    calls = record_calls("swarm_bring_back")

    def label(call, facts):
        if not any(options["start"] and options["objects"] == ["service/db"] for dummy, host, options in calls):
            for service in (facts.get("workloads") or {}).get("services", ()):
                service["Spec"]["Labels"] = {"quorate.swarm.held": ""}

    change_facts(label)
    paste(user, (yield), ARCHIVE=str(archive))


@cures("data_restore_unfinished", OVERRIDES, "Unless that run is still going on")
@cures("data_restore_unfinished", OVERRIDES, "ansible-playbook quorate.swarm.bring_back")
def an_interrupted_return_is_finished(user):
    """The real swarm_bring_back removes the label with its last step."""
    with_database(user)

    def label(call, facts):
        if "service/db" not in user.world.swarms[RED].get("brought_back", ()):
            for service in (facts.get("workloads") or {}).get("services", ()):
                record = {"version": 1, "objects": ["service/db"], "at": "40"}
                service["Spec"]["Labels"] = {"quorate.swarm.returning": json.dumps(record)}

    change_facts(label)
    paste(user, (yield))


def interrupt_a_move(user):
    backed_up(user)
    interrupt(user, "move_data", {"move_data": "service/db", "move_data_target": "m2"}, "db")


@cures("data_move_unfinished", MOVES, "Unless it is still running")
def a_move_is_finished(user):
    interrupt_a_move(user)
    paste(user, (yield))
    assert "db" in data_of(user)["m2"]


@cures("data_move_unfinished", MOVES, "Restore its data")
def the_data_of_an_abandoned_move_is_restored(user):
    interrupt_a_move(user)
    user.world.swarms[RED]["labels"].clear()
    paste(user, (yield))


no_remedy("the problem of a finding", MOVES, "move_data has moved its data")
no_remedy(
    "the problem of a finding", OVERRIDES, "restore_data has stopped the service", "bring_back has stopped the service"
)
no_remedy("a note on the status page", "plugin_utils/operations/report/planner.py", "There is no secondary repository")
FOLLOWED.add("data_copy_kept")  # it lasts as long as the copy
cured_in(
    "test_data_choice.py::test_a_pruned_image_is_restored_without_the_older_data",
    "service_below_replicas",
    "plugin_utils/operations/health/revision.py",
    "quorate.swarm.restore_data",
)
