# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of bring_back and replay."""

from __future__ import annotations

import contextlib
from collections.abc import Callable
from unittest import mock

from cases import BLUE, RED, swarm_with_data
from simulated.call import Call, Failed
from simulated_modules import MODULES
from simulated_site import Site
from simulated_swarm import Json

from remedies.changed_answers import changed_answers
from remedies.listing import no_remedy, remedy, tested_by
from remedies.user import User

BRING_BACK = "plugin_utils/operations/bring_back/planner.py"
REPLAY = "plugin_utils/operations/replay/planner.py"
RECREATION = "plugin_utils/swarm/recovery/recreation.py"


def archived_swarm(user: User) -> str:
    user.world.add_swarm(RED, ["m1"])
    return str(Site.add_archive(user, "m1"))


def created(user: User) -> list[str]:
    return user.world.swarms[RED].get("brought_back", [])


def leaving_out_job(reason: str) -> contextlib.AbstractContextManager[object]:
    """Like the module, leave service/job out unless it is requested by that name."""
    original = MODULES["swarm_bring_back"]

    def answer(call: Call) -> Json:
        if "service/job" in call.options["objects"]:
            call.options["everything"] = False
            return original(call)
        return {**original(call), "left_out": [{"kind": "services", "name": "job", "reason": reason}]}

    return mock.patch.dict(MODULES, swarm_bring_back=answer)


def follow_left_out(user: User, words: str, reason: str, playbook: str, **options: object) -> None:
    with leaving_out_job(reason):
        first = user.confirm(user.run(playbook, **options))
        assert "Left out service job." in first.output
        del first.options[f"{playbook}_confirmed"]
        user.add_options(first, first.after(words))
    assert "service/job" in created(user)


@remedy(RECREATION, "because this finished job would run again")
def finished_job(user, words):
    archived_swarm(user)
    follow_left_out(user, words, "finished", "bring_back", bring_back="service/web")


@remedy(BRING_BACK, "Put its files back")
def directory_deleted_under_its_task(user, words):
    def delete(call, answer):
        answer["symptoms"] = {"crashes": [], "deleted_mounts": {"task": ["/srv/web"]}}

    archived_swarm(user)
    with (
        changed_answers("swarm_bring_back", lambda call, answer: answer.update(sources=["/srv/web"])),
        changed_answers("swarm_info", delete),
    ):
        failed = user.run("bring_back", bring_back="service/web", bring_back_at="40", bring_back_confirmed=True)
    assert failed.failed and not created(user) and user.paste(failed.after(words)).playbook == "health"


@remedy(BRING_BACK, "To see why")
def service_that_is_there_and_sick(user, words):
    archived_swarm(user)
    with changed_answers("swarm_bring_back", lambda call, answer: answer.update(objects=[], lacking_tasks=["web"])):
        failed = user.run("bring_back", bring_back="service/web")
    assert failed.failed and user.paste(failed.after(words)).playbook == "health"


@remedy(RECREATION, "because a job would run again")
def replayed_job(user, words):
    follow_left_out(user, words, "job", "replay", swarm_archive=archived_swarm(user))


no_remedy(
    "a line of a report", RECREATION, "replay_start is false", "by replay_except", "restore_data has not finished"
)
no_remedy("a line of the plan", REPLAY, "name its replacement in replay_nodes")
tested_by(
    "tests/scenarios/test_realistic_replay.py::test_a_new_swarm_on_the_same_hosts_runs_on_the_old_data",
    RECREATION,
    "without tasks until a run with -e replay_start=true",
)
no_remedy("a line of a report", RECREATION, "For the old value, give bring_back_at")
no_remedy("the last line of a refusal, after its command", BRING_BACK, "give its ID as bring_back_at")
tested_by(
    "tests/scenarios/test_bring_back.py::test_a_removed_stack_comes_back", BRING_BACK, "To revert a changed service"
)


@remedy(BRING_BACK, "To create the rest")
def creation_that_breaks_off(user, words):
    def break_off(call, answer):
        if not call.check:
            created(user).remove("service/web")
            answer["objects"][-1]["created"] = False
            raise Failed("Could not create the service web: the leader has changed.", **answer)

    archived_swarm(user)
    with changed_answers("swarm_bring_back", break_off):
        failed = user.run("bring_back", bring_back="secret/password,service/web", bring_back_confirmed=True)
    assert "Created secret password. Could not create or revert service web." in failed.output
    user.add_options(failed, failed.after(words))
    assert created(user) == ["secret/password", "service/web"]


@remedy(REPLAY, "Add -e swarm_archive=ARCHIVE")
def no_archive_named(user, words):
    archive = archived_swarm(user)
    refused = user.run("replay")
    replayed = user.add_options(refused, refused.after(words), ARCHIVE=archive)
    assert "service/web" in created(user) and "Created secret password, service web." in replayed.output


def lost_swarm_with_data(user: User, prepare: Callable[[], None] = lambda: None) -> None:
    """Make a recovery point, and replace all hosts by a new swarm."""
    user.inventory = swarm_with_data(user)
    prepare()
    backup = user.run("backup_data")
    assert not backup.failed, backup.output
    user.world.hosts = {}
    user.world.swarms = {}
    user.world.add_swarm(BLUE, ["m1", "m2", "m3"], ["w1"])


@remedy(REPLAY, "To get the data too")
def no_point_named(user, words):
    lost_swarm_with_data(user)
    refused = user.run("replay")
    replayed = user.add_options(refused, refused.after(words))
    assert user.world.hosts["w1"]["data"]["db"] == "orders" and "The data was restored. Created" in replayed.output


@remedy(REPLAY, "Deploy it yourself afterwards")
def volume_named_after_the_service_id(user, words):
    def name_after_id():
        user.world.swarms[RED]["applications"]["db"]["source"] = "{{.Service.ID}}"
        user.world.hosts["w1"]["data"]["id-of-db"] = user.world.hosts["w1"]["data"].pop("db")

    lost_swarm_with_data(user, name_after_id)
    refused = user.run("replay", swarm_recovery_point="latest", replay_except="config/old")
    assert "replay_except=config/old,service/db" in refused.output
    user.add_options(refused, refused.after(words))
    assert user.world.hosts["w1"]["data"] == {"queue-2": "second queue"}


@remedy(REPLAY, "No service will start, unless")
@remedy(REPLAY, "start the services once their data is in place")
def services_without_tasks(user, words):
    def hold(call, answer):
        if not call.options["start"]:
            answer["objects"][-1]["held"] = True
        elif not answer["objects"]:
            answer["objects"] = [{"kind": "services", "name": "web", "exists": True, "released": True}]

    with changed_answers("swarm_bring_back", hold):
        held = user.run("replay", swarm_archive=archived_swarm(user), replay_confirmed=True)
        assert "Started service web." in user.add_options(held, held.after(words)).output


@remedy(REPLAY, "Provide what the service needs")
@remedy(REPLAY, "To leave it out, add")
def service_that_cannot_run(user, words):
    def add_stuck_service(call, answer):
        if "service/gpu" not in call.options["but"]:
            stuck = {"kind": "services", "name": "gpu", "exists": True, "held": True, "cannot_run": "no node fits"}
            answer["objects"].append(stuck)

    options = {"swarm_archive": archived_swarm(user), "replay_start": True}
    user.run("replay", **options, replay_confirmed=True)
    with changed_answers("swarm_bring_back", add_stuck_service):
        failed = user.run("replay", **options)
        assert failed.failed and not user.add_options(failed, failed.after(words)).failed


tested_by(
    "tests/plans/test_return_to_a_point.py::test_a_named_recovery_point_whose_data_stays_leads_to_its_restore",
    BRING_BACK,
    "quorate.swarm.restore_data",
    "To roll it back too",
)
