# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies about the data of a recovery point in restore and replay."""

from __future__ import annotations

import dataclasses
from unittest import mock

from cases import BLUE, DATA, data_of
from simulated_modules import MODULES
from test_cancel_restore import queue_of

from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import ImageInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.image_selection import wanted_images
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import BindSource, Ledger
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.image_outlook import image_outlook
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.lost_swarm import DataPlan
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.settings import Selector
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_swarms import (
    app,
    copy_of,
    data_play,
    fresh,
    point_of,
    swarm_of,
    use,
)
from remedies.listing import no_remedy, remedy, tested_by
from remedies.of_restore_data import back_up, crash_queue_on_corrupt_data, queue_content
from remedies.restore_planner import typed
from remedies.user import Attempt

LOST_SWARM = "plugin_utils/stores/points/restore/lost_swarm.py"
OUTLOOK = "plugin_utils/stores/points/restore/image_outlook.py"
LATEST = {"swarm_recovery_point": "latest"}

no_remedy("what was attempted", "plugin_utils/operations/restore/late_data.py", "in restore_first")
no_remedy(
    "a warning of a plan", "plugin_utils/stores/points/restore/restoring.py", "which the recovery point does not have"
)


def _lose(user, *names):
    for name in names or list(user.world.hosts):
        user.world.lose(name)


@remedy("plugin_utils/stores/points/restore/service_outcome.py", "try older data")
def a_service_of_a_restored_swarm_fails_on_its_data(user, words):
    with crash_queue_on_corrupt_data(user):
        back_up(user, "healthy", days_ago=3)
        back_up(user, "corrupt", days_ago=2)
        _lose(user)
        restored = user.run("restore", **LATEST, restore_confirmed=True)
        queue_of(user)["slots"] = [user.world.hosts[name]["node"] for name in ("m1", "w1")]  # as Swarm would start them
        assert not user.paste(restored.after(words)).failed
    assert queue_content(user) == "healthy"


@remedy("plugin_utils/stores/points/restore/choice_lines.py", "afterwards run")
def a_replay_offers_a_kept_copy_of_the_former_swarm(user, words):
    """The new swarm has a backup of its own by the time that the user takes the offer."""
    back_up(user, "a full queue " * 100, days_ago=3)
    back_up(user, "", days_ago=2)
    (former,) = user.world.swarms.values()
    user.world.hosts = {}
    user.world.swarms = {}
    user.world.add_swarm(BLUE, ["m1", "m2", "m3"], ["w1"])
    replayed = user.run("replay", **LATEST, replay_confirmed=True)
    slots = [user.world.hosts[name]["node"] for name in ("m1", "w1")]
    user.world.swarms[BLUE]["applications"] = {"queue": {**former["applications"]["queue"], "slots": slots}}
    back_up(user, "")
    assert not user.paste(replayed.after(words)).failed
    assert queue_content(user) == "a full queue " * 100


@remedy(LOST_SWARM, "This run cannot replace data that you have named")
def damaged_data_has_survived(user, words):
    back_up(user)
    _lose(user, "m1", "m2", "m3")
    user.world.hosts["w1"]["data"]["db"] = "encrypted"
    user.world.hosts["w1"]["survivors"] = ["db"]
    failed = user.run("restore", **LATEST, swarm_data_take_backup="volume/db", restore_confirmed=True)
    assert not user.paste(failed.after(words)).failed
    assert data_of(user)["w1"]["db"] == "orders"


def _other_content_in_db():
    """Return a patch with which the volume db has content that the user must decide on."""
    restore = MODULES["swarm_data_restore"]
    side = {"files": 1, "size": 5, "newest": "2026-02-01T00:00:00Z"}

    def swarm_data_restore(call):
        choices = {step["data"][0]["source"]: step.get("other_content") for step in call.options["snapshots"]}
        if choices.get("db") == "set_aside" and not call.check:
            call.host["data"].pop("db")
        answer = restore(call)
        for data in answer["data"]:
            if data["source"] == "db" and choices["db"] == "fail":
                data.update(action="failed", other_content={"present": side, "backup": side})
            elif data["source"] == "db" and choices["db"] == "set_aside":
                data.update(action="replaced")
        return answer

    return mock.patch.dict(MODULES, swarm_data_restore=swarm_data_restore)


@remedy("plugin_utils/stores/points/restore/other_content.py", "To take the backup and set the content aside")
def a_new_host_has_other_content(user, words):
    back_up(user)
    _lose(user)
    user.world.hosts["w1"]["data"] = {"db": "fresh"}
    with _other_content_in_db():
        failed = user.run("restore", **LATEST, restore_confirmed=True)
        assert "without restore_confirmed" in failed.after(words) and data_of(user)["w1"]["db"] == "fresh"
        assert not user.add_options(dataclasses.replace(failed, options=LATEST), failed.after(words)).failed
    assert data_of(user) == DATA


tested_by(
    "tests/scenarios/test_newer_than_point.py::test_the_printed_command_brings_the_later_objects_back",
    "plugin_utils/operations/restore/source.py",
    "newer than the recovery point",
    "quorate.swarm.replay",
)


@remedy(LOST_SWARM, "swarm_archive is set too")
def an_archive_and_a_point_are_named(user, words):
    back_up(user)
    _lose(user)
    assert "Set only one" in user.run("restore", **LATEST, swarm_archive="/srv/swarm.tar.gz").after(words)
    assert not user.confirm(user.run("restore", **LATEST)).failed
    assert data_of(user) == DATA


@remedy("plugin_utils/stores/points/choice/succession.py", "Name the host that gets that data")
def the_hosts_have_other_names(user, words):
    back_up(user)
    _lose(user)
    for old, new in (("m1", "m9"), ("w1", "w9")):
        user.world.hosts[new] = {**user.world.hosts.pop(old), "hostname": new}
    refused = user.run("restore", **LATEST, restore_nodes="m1=m9", restore_host="m9")
    assert not user.add_options(refused, refused.after(words), HOST="w9").failed
    assert data_of(user) == {"m9": DATA["m1"], "w9": DATA["w1"]}


@remedy(LOST_SWARM, "If it is rightly empty or its files are lost")
def network_storage_is_empty(user, words):
    copy = dataclasses.replace(copy_of("/mnt/nas", "w1", use("web", "/mnt/nas", 1)), is_network=True)
    point = dataclasses.replace(point_of(copy), ledger=Ledger(), bind_sources=[BindSource("id-w1", "/mnt/nas", "web")])

    def plan_restore(playbook, **options):
        play = hosts.play({name: fresh(name) for name in ("m1", "w1", "w2")}, **typed(options, "restore_"))
        plan = DataPlan.of(
            play, ChosenPoint(point, []), Succession.of(point.nodes, play.infos, {}, "restore_nodes"), {}
        )
        play.register("data_checked", {"w1": {"empty_paths": plan.hosts["w1"].network_paths}})
        failures = plan.checked(play).failures
        return Attempt(playbook, options, "\n".join(failures), bool(failures))

    with mock.patch.object(user, "run", plan_restore):
        refused = user.run("restore")
        assert not user.add_options(refused, refused.after(words)).failed


def _outlook(reference, selected):
    """How blank hosts would get the image of web, which came from a registry that only its node has."""
    images = {
        "w1": [
            ImageInfo(
                f"sha256:{'b' * 64}", ["127.0.0.1:5000/shop:1", f"127.0.0.1:5000/shop@sha256:{'c' * 64}"], ["id-web"]
            )
        ]
    }
    play = data_play(app("web", image=reference), images=images)
    found = wanted_images(DataSelection(swarm_of(play), play.shared), Selector.parse(selected, "swarm_data_images"))
    return image_outlook(
        dataclasses.replace(point_of(images=found.images.values()), image_origins=found.origins), "web"
    )


@remedy(OUTLOOK, "to swarm_data_images in the inventory")
def an_image_is_not_saved(dummy, words):
    """With --resolve-image never, Docker adds no digest to the name of the image."""
    name = "127.0.0.1:5000/shop:1"
    for reference, beginning in ((name, "Add"), (f"{name}@sha256:{'c' * 64}", "Deploy it with --resolve-image never")):
        advice = _outlook(reference, []).remedy
        assert advice.startswith(beginning)
        assert not _outlook(name, [advice.partition(words)[0].split()[-1]]).problem
