# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""bring_back with bring_back_at: which data it restores, and where the commands that it prints lead."""

from __future__ import annotations

import time

import pytest
from cases import RED, swarm_with_data
from remedies.changed_answers import changed_answers
from remedies.user import User
from simulated.call import Failed

from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text

pytestmark = pytest.mark.slow

DB = {"bring_back": "service/db", "bring_back_at": "40"}
CONFIRMED = {"bring_back_confirmed": True}


@pytest.fixture
def user(tmp_path):
    """A swarm with a recovery point, from which the service db is then removed."""
    made = User(tmp_path)
    made.inventory = swarm_with_data(made)
    assert not made.run("backup_data").failed
    made.world.swarms[RED]["applications"]["db"]["slots"] = []
    return made


def data(user):
    return user.world.hosts["w1"]["data"]


def is_back(user):
    return "service/db" in user.world.swarms[RED].get("brought_back", ())


def finding(**fields):
    """Let the manager find these facts about the service db."""

    def change(call, answer):
        answer.update({"sources": ["db"], "point_time": moment_text(time.time() - 600), **fields})
        if "db" in call.options["restored"]:
            answer["newer_data"] = []

    return changed_answers("swarm_bring_back", change)


def volume(**facts):
    """Let w1 report these facts about the volume db."""

    def change(call, answer):
        if call.name == "w1" and answer.get("applications"):
            answer["applications"]["storage"]["copies"] = [{"kind": "volume", "source": "db", **facts}]

    return changed_answers("swarm_info", change)


def newer_image(seconds=600, **facts):
    used = {"service": "db", "kind": "volume", "source": "db", "image": "db:2", "former_image": "db:1"}
    return finding(newer_data=[{**used, "since": moment_text(time.time() + seconds), **facts}])


def test_a_removed_volume_is_restored_before_any_task_starts(user):
    del data(user)["db"]
    with finding(data_users={"db": "id-of-db"}):
        planned = user.run("bring_back", **DB)
        assert "Will first restore db" in planned.output and "db" not in data(user)
        done = user.confirm(planned)
    assert user.world.swarms[RED]["data_at_start"]["w1"]["db"] == "orders"
    assert "Restored db. Created service db." in done.output


@pytest.mark.parametrize(
    ("facts", "options", "content"),
    [
        ({}, {}, "present"),
        ({"is_empty": True}, {}, "orders"),
        ({"is_empty": True, "emptied": 2}, {}, "present"),
        ({"is_empty": True, "emptied": int(time.time()) + 86400}, {}, "orders"),
        ({"is_empty": True, "created": int(time.time()) + 86400, "emptied": 2}, {}, "orders"),
        ({"replacement_size": 2}, {}, "orders"),
        ({"replacement_size": 5}, {}, "present"),
        ({"is_empty": True}, {"swarm_disposable_volumes": "db"}, "present"),
        ({"is_empty": True}, {"swarm_data_keep_content": "volume/db"}, "present"),
        ({"created": int(time.time()) + 86400}, {}, "orders"),
        ({"created": int(time.time()) + 86400, "chosen": 1}, {}, "present"),
        ({"created": 1}, {"swarm_data_take_backup": "all"}, "present"),
    ],
)
def test_only_lost_data_is_replaced(user, facts, options, content):
    data(user)["db"] = "present"
    with finding(used_volumes=["db"]), volume(**facts):
        done = user.run("bring_back", **DB, **CONFIRMED, **options)
    assert not done.failed, done.output
    assert data(user)["db"] == content and "present" in data(user).values()


def test_data_that_was_deleted_under_its_task_is_restored_although_something_has_replaced_it(user):
    def delete(call, answer):
        answer["symptoms"] = {"crashes": [], "deleted_mounts": {"task": ["db"]} if call.name == "w1" else {}}

    data(user)["db"] = "skeleton"
    with finding(), changed_answers("swarm_info", delete):
        assert not user.run("bring_back", **DB, **CONFIRMED).failed
    assert data(user)["db"] == "orders"


def test_no_service_starts_if_its_data_cannot_be_restored(user):
    del data(user)["db"]
    user.world.hosts["w1"]["download_fails"] = "the disk is full"
    with finding():
        assert user.run("bring_back", **DB, **CONFIRMED).failed
    assert not is_back(user)


def test_a_volume_that_was_created_anew_and_has_no_backup_needs_consent(user):
    with finding(used_volumes=["db"]), volume(created=int(time.time()) - 300):
        refused = user.run("bring_back", **DB, **CONFIRMED)
        assert refused.failed and not is_back(user)
        user.add_options(user.run("bring_back", **DB), refused.after("To go on with the present content"))
    assert is_back(user)


@pytest.mark.parametrize(
    ("words", "content"),
    [("An older program can damage data", "converted"), ("To set the present data aside", "orders")],
)
def test_the_first_way_past_a_newer_image_keeps_the_data_and_the_second_takes_the_backup(user, words, content):
    data(user)["db"] = "converted"
    with newer_image():
        refused = user.run("bring_back", **DB)
        assert "swarm_data_take_backup=volume/db" in refused.output and "allow_older_image=true" in refused.output
        user.add_options(refused, refused.after(words))
    assert is_back(user) and data(user)["db"] == content and "converted" in data(user).values()


def test_a_backup_that_the_newer_image_has_written_is_no_way_past_it(user):
    del data(user)["db"]
    with newer_image(seconds=-600):
        refused = user.run("bring_back", **DB, **CONFIRMED, swarm_recovery_point="latest")
    assert "No recovery point from before that time" in refused.output and not is_back(user)


def test_the_plan_offers_to_stop_a_service_in_the_way_and_pins_a_relative_time(user):
    rival = {"name": "twin", "reasons": ["has the published port 80/tcp of service db"], "ports": ["80/tcp"]}
    label = {"node": "w1", "label": "tier", "value": "db", "affected": ["service web may then run there"]}
    with finding(in_the_way=[rival], labels=[label]):
        assert user.run("bring_back", **DB, **CONFIRMED).failed and not is_back(user)
        planned = user.run("bring_back", **DB | {"bring_back_at": "2h"})
        assert "-e bring_back_at=20" in planned.output and "-e bring_back_stop=twin" in planned.output
        assert "will get the label tier=db again; service web may then run there" in planned.output
        assert "Stopped service twin. Put back the label tier of w1." in user.confirm(planned).output


def short_log():
    def refuse(call, answer):
        if not call.options["archive"]:
            raise Failed("Could not go back: the log is too short.", "refused", error_details={"is_unreached": True})

    return changed_answers("swarm_bring_back", refuse)


@pytest.mark.parametrize(("at", "works"), [("now", True), ("latest", True), ("2d", False), ("40", False)])
def test_a_recovery_point_stands_in_for_a_short_log(user, at, works):
    with short_log():
        run = user.run("bring_back", **DB | {"bring_back_at": at}, **CONFIRMED)
    assert (is_back(user), run.failed) == (works, not works), run.output


def test_a_refusal_for_missing_data_leads_to_its_restore(user):
    def refuse(call, answer):
        if not call.options["restored"] and call.options["step"] == "all":
            raise Failed("Could not bring back: volume db was not found.", "refused", error_details={"lacks_data": 40})

    del data(user)["db"]
    with finding(), changed_answers("swarm_bring_back", refuse):
        refused = user.run("bring_back", bring_back="service/db")
        user.add_options(refused, refused.after("To restore the data from a recovery point first"))
    assert is_back(user) and data(user)["db"] == "orders"


@pytest.mark.parametrize("is_pruned", [True, False])
def test_one_command_creates_all_that_is_left_out_of_a_stack(user, is_pruned):
    left_out = [{"kind": "services", "name": name, "reason": "removed_separately"} for name in ("db", "web")]
    with finding(objects=[], left_out=left_out, still_missing=["stack/shop"] * is_pruned):
        run = user.run("bring_back", bring_back="stack/shop")
    assert run.failed is is_pruned and "-e bring_back=stack/shop,service/db,service/web" in run.output


def test_a_recreated_secret_that_a_service_still_lacks_is_no_success(user):
    with finding(detached=["db"]):
        half = user.run("bring_back", bring_back="secret/password", **CONFIRMED)
    assert half.failed and "-e bring_back=service/db -e bring_back_at=now" in half.output


@pytest.mark.parametrize("facts", [{}, {"objects": []}])
def test_a_named_recovery_point_whose_data_stays_leads_to_its_restore(user, facts):
    user.world.swarms[RED]["applications"]["db"]["slots"] = [user.world.hosts["w1"]["node"]]
    data(user)["db"] = "present"
    with finding(**facts):
        assert "restore_data" not in user.run("bring_back", **DB, **CONFIRMED).output
        done = user.run("bring_back", **DB | {"bring_back_at": "latest"}, **CONFIRMED)
    assert not done.failed and data(user)["db"] == "present"
    assert not user.paste(done.after("The data stays as it is now")).failed
    assert data(user)["db"] == "orders"
