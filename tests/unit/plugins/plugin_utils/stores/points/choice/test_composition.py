# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which copies latest takes from a history of points, and what the plan says of them."""

from __future__ import annotations

import dataclasses
import random
import shlex

import pytest
from ansible.module_utils.common.validation import check_type_dict

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, Refused, SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice import history
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.history import PointHistory, Wanted
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.judgement import Judgement
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    CopyBaseline,
    Flaw,
    ImageOrigin,
    KnownData,
    Ledger,
    Review,
    SavedImage,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.points import ListedPoint, choose
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.choice_lines import point_lines
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.image_outlook import image_outlook
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.moved_tags import older_dump_warnings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.restoring import image_of
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_history import History as Backups
from ansible_collections.quorate.swarm.tests.unit.recovery_points import copy, point, use

#: The service of each volume. Those of one service are paused together.
OWNERS = {"rows": "db", "wal": "db", "pages": "wiki", "mail": "post", "index": "post", "queue": "post"}


def day(number):
    return f"202601{number:02}T000000Z"


class Shelf:
    """The points of consecutive days, in place of a catalog."""

    def __init__(self):
        self.points, self.known, self.errors, self.bad_archives, self.reads = [], {}, {}, set(), set()
        self.judgement = Judgement()

    def add(self, sources, *, method="pause", **fields):
        """A volume that ends with ! is suspect. A known volume that is neither stored nor skipped has failed."""
        identifier, copies = day(len(self.points) + 1), []
        for word in sources.split():
            name = word.rstrip("!")
            own = copy(name, use(OWNERS[name], name), method=method, snapshot=f"{name}@{identifier}")
            self.known[name] = KnownData(own.lineage, own.kind, name, own.node_id, "m1", own.uses)
            copies.append(
                own if word == name else dataclasses.replace(own, size=0, suspect="it is torn", flaw=Flaw.IN_TRANSIT)
            )
        failures = [f"{name} is missing." for name in self.known if name not in f"{sources} {fields.get('skipped')}"]
        made = point(*copies, identifier=identifier, failures=failures, hostnames={"id-m1": "m1"})
        self.points.append(dataclasses.replace(made, ledger=Ledger(list(self.known.values())), **fields))

    def read(self, listed):
        self.reads.add(listed.id)
        if listed.id in self.errors:
            raise self.errors[listed.id]
        return next(each for each in self.points if each.id == listed.id)

    def extract_archive(self, listed, archive, directory):
        if listed.id in self.bad_archives:
            raise BadArchive("read the archive", "its SHA-256 differs")
        return listed.id

    def history(self, wanted="latest", **more):
        listed = [
            ListedPoint(
                each.id,
                "blue",
                each.is_complete,
                each.id,
                contents=str([*(one.source for one in each.copies), *each.images_of]),
            )
            for each in reversed(self.points)
        ]
        return PointHistory(self, choose(listed, wanted, []), listed, Wanted(wanted, **more))

    def days(self, *args, **more):
        return {each.source: int(each.snapshot[-10:-8]) for each in self.history(*args, **more).best().point.copies}


@pytest.fixture
def shelf(monkeypatch):
    made = Shelf()
    monkeypatch.setattr(history, "read_judgement", lambda catalog, listed: made.judgement)
    return made


def plan_of(chosen, **options):
    play = dataclasses.replace(hosts.play({}, **options), now=moment("2026-01-05T00:00:00Z"))
    return "\n".join(point_lines(play, chosen, chosen.point.copies))


@pytest.mark.parametrize(
    ("nights", "days"),
    [
        (["rows pages", "rows"], {"rows": 2, "pages": 1}),
        (["rows pages", "rows pages!", "rows pages!"], {"rows": 3, "pages": 1}),
        (["rows wal pages", "rows pages"], {"rows": 1, "wal": 1, "pages": 2}),
        (["rows wal", "rows! wal", "rows", "rows wal!"], {"rows": 1, "wal": 1}),
        (["rows wal", "rows", "wal"], {"rows": 1, "wal": 1}),
        (["rows", "rows wal!"], {"rows": 1, "wal": 2}),
        (["rows", "rows! wal"], {"rows": 1, "wal": 2}),
        (["rows! wal", "rows wal!"], {"rows": 2, "wal": 1}),
        (["pages!", "pages!"], {"pages": 2}),
    ],
)
def test_the_newest_good_copies_that_belong_together(shelf, nights, days):
    for each in nights:
        shelf.add(each)
    assert shelf.days() == days


@pytest.mark.parametrize("seed", range(100))
def test_each_service_gets_its_last_night_without_a_fault(shelf, seed):
    chance, last_good = random.Random(seed), dict.fromkeys(OWNERS.values(), 1)
    failed, damaged, expected = {name: [] for name in OWNERS}, {}, {}
    shelf.add(" ".join(OWNERS))
    for night in range(2, chance.randint(3, 12)):
        fates = {name: chance.choice(["good"] * 8 + ["missing", "torn", "failed", "damaged"]) for name in OWNERS}
        shelf.add(" ".join(name + "!" * (fate == "torn") for name, fate in fates.items() if fate != "missing"))
        damaged[day(night)] = [f"{name}@{day(night)}" for name in OWNERS if fates[name] == "damaged"]
        for name in (each for each in OWNERS if fates[each] == "failed"):
            failed[name].append(day(night))
        troubled = {OWNERS[name] for name in OWNERS if fates[name] != "good"}
        last_good.update(dict.fromkeys(last_good.keys() - troubled, night))
        expected["latest"] = expected[f"2026-01-{night:02}T12:00Z"] = {name: last_good[OWNERS[name]] for name in OWNERS}
    review = Review({f"lineage-id-m1-{name}": CopyBaseline(failed=own) for name, own in failed.items()})
    shelf.judgement = Judgement(review, damaged)
    assert {wanted: shelf.days(wanted) for wanted in expected} == expected
    newest = {each.source: one.id for one in shelf.points for each in one.copies}
    offered = {each.copy.source: each.point for each in shelf.history().best().passed_over}
    assert offered == {name: key for name, key in newest.items() if key != day(expected["latest"][name])}


def test_a_volume_that_is_no_longer_selected_does_not_hold_its_partner_back(shelf):
    shelf.add("rows wal pages")
    shelf.add("rows", skipped=["volume wal on m1 (db): not selected"])
    assert shelf.days() == {"rows": 2, "wal": 1, "pages": 1}
    assert "volume rows of m1 and volume wal of m1 are used together, but" in plan_of(shelf.history().best())


def test_the_plan_offers_all_newer_copies_with_one_option(shelf):
    shelf.add("rows wal pages mail")
    shelf.add("rows! wal pages! mail!")
    earlier = {"service/post": day(1)}
    plan = plan_of(shelf.history(named=earlier).best(), swarm_data_points=earlier)
    assert f"From the older recovery point {day(1)} (4 days old): volume rows of m1" in plan
    reason = next(line for line in plan.splitlines() if "volume rows of m1 comes from" in line)
    assert f"{day(1)} (1 kB, 4 days old)" in reason and f"{day(2)} (0 B, 3 days old) is not used: it is torn" in reason
    (offer,) = (line for line in plan.splitlines() if "swarm_data_points" in line)
    named = check_type_dict(shlex.split(offer)[-1].removeprefix("swarm_data_points="))
    assert shelf.days(named=named) == {"rows": 2, "wal": 2, "pages": 2, "mail": 1}
    assert plan_of(shelf.history(named=named).best(), swarm_data_points=named).count("SUSPECT") == 2


@pytest.mark.parametrize(
    ("named", "cause"), [({"db": day(9)}, "no such recovery point"), ({"dv": day(1)}, "no data of dv")]
)
def test_a_mistyped_choice_is_refused(shelf, named, cause):
    shelf.add("rows")
    with pytest.raises(Refused, match=cause):
        shelf.days(named=named)


def test_a_copy_that_release_1_2_0_marked_as_shrunk_is_taken(shelf):
    shelf.add("rows wal")
    rows, wal = shelf.points[0].copies
    shrunk = dataclasses.replace(rows, size=0, suspect="it is empty", flaw=Flaw.SHRUNK, snapshot=f"rows@{day(2)}")
    shelf.add("rows wal", copies=[shrunk, dataclasses.replace(wal, snapshot=f"wal@{day(2)}")])
    assert shelf.days() == {"rows": 2, "wal": 2} and "WARNING" not in plan_of(shelf.history().best())


def test_an_id_takes_exactly_its_point_and_warns(shelf):
    shelf.add("rows pages")
    shelf.add("rows!")
    assert shelf.days(day(2)) == {"rows": 2} and "is SUSPECT: it is torn" in plan_of(shelf.history(day(2)).best())


def test_a_suspect_copy_is_better_than_a_damaged_one(shelf):
    shelf.add("rows!")
    shelf.add("rows")
    shelf.judgement = Judgement(damaged={day(2): [f"rows@{day(2)}"]})
    assert shelf.days() == {"rows": 1} and "is SUSPECT" in plan_of(shelf.history().best())


def test_an_older_dump_comes_with_its_command_and_its_image(shelf):
    images = [SavedImage(f"sha256:{each}", each, 1, [f"db:{each}"], ["db"], ["id-m1"], digests=[]) for each in "12"]
    shelf.add("rows", method="dump", images=images[:1])
    upgraded = dataclasses.replace(shelf.points[0].services["db"], image="db:2", restore="")
    shelf.add("rows!", images=images[1:], services={"db": upgraded})
    found = shelf.history().best().point
    assert (found.services["db"].restore, image_of(found, "db", found.copies[0])) == ("restore-db", "sha256:1")
    assert found.images == images[::-1]


def test_the_newest_good_archive_goes_with_the_newest_data(shelf, tmp_path):
    for dummy in range(3):
        shelf.add("rows")
    shelf.add("rows", archive=None)
    shelf.bad_archives.add(day(3))
    chosen = shelf.history().best_with_archive(tmp_path, failed=[day(2)])
    assert (chosen.archive, chosen.point.copies[0].snapshot) == (day(1), f"rows@{day(4)}")
    for words in (f"older recovery point {day(1)} (4 days old)", f"{day(2)} failed verification", "SHA-256 differs"):
        assert words in plan_of(chosen)
    with pytest.raises(Refused, match="has no raft archive"):
        shelf.history(day(4)).best_with_archive(tmp_path)


def test_a_successful_fallback_does_not_ask_for_another_point(shelf):
    shelf.add("rows")
    shelf.add("rows")
    shelf.errors[day(2)] = BadArchive("read it", "it is damaged", "Choose another recovery point")
    plan = plan_of(shelf.history().best())
    assert "it is damaged" in plan and "Choose another" not in plan


def test_a_damaged_manifest_is_passed_over_but_not_one_behind_a_broken_connection(shelf):
    shelf.add("rows")
    shelf.add("rows")
    shelf.errors[day(2)] = failure("dump", 1, "ciphertext verification failed")
    assert shelf.days() == {"rows": 1} and f"{day(2)} cannot be read" in plan_of(shelf.history().best())
    shelf.errors[day(2)] = failure("dump", 1, "dial tcp 127.0.0.1:8000: connect: connection refused")
    with pytest.raises(SwarmError, match="connection refused"):
        shelf.days()


def test_points_that_cannot_help_are_not_read(shelf):
    for each in ["rows pages"] * 3 + ["rows"] * 20:
        shelf.add(each)
    assert shelf.days() == {"rows": 23, "pages": 3} and shelf.reads == {day(23), day(3)}


@pytest.mark.parametrize("event", ["pruned", "node removed", "node down", "node down in 1.0.0"])
def test_a_task_on_a_new_empty_volume_gets_its_real_data(tmp_path, event):
    swarm = Backups(tmp_path)
    swarm.run("db", "w1")
    swarm.run("wiki", "m1")
    swarm.back_up()
    real, swarm.data["m1"]["wiki"].content = swarm.data["w1"]["db"].content, "new pages"
    if event == "pruned":
        del swarm.data["w1"]["db"]
    elif event == "node removed":
        swarm.remove_node("w1")
    else:
        swarm.down.add("w1")
    swarm.run("db", "w1" if event == "pruned" else "w2")
    assert swarm.back_up().point.failures and swarm.back_up().point.failures
    if "1.0.0" in event:
        swarm.downgrade()
    used = [each for each in swarm.read().copies if any(one.slots for one in each.uses)]
    assert sorted(map(swarm.content_of, used)) == [real, "new pages"]


def version(number):
    """The fields of a point that has saved a version of the local image db:1."""
    image = SavedImage(f"sha256:{number}", str(number), 1, ["db:1"], ["db"], ["id-m1"])
    return {"images": [image], "image_origins": {"db": ImageOrigin("db:1", [image.id], "local")}}


def test_an_older_dump_keeps_its_image_when_the_tag_has_moved(shelf):
    shelf.add("rows", method="dump", **version(17))
    shelf.add("rows!", **version(18))
    found = shelf.history().best().point
    assert image_of(found, "db", found.copies[0]) == "sha256:17"
    assert "had sha256:18" in next(older_dump_warnings(found, found.copies))


@pytest.mark.parametrize(("now", "image"), [(17, "sha256:17"), (18, "db:1")])
def test_the_image_of_an_older_point_counts_only_with_the_same_id(shelf, now, image):
    shelf.add("rows", method="dump", **version(17))
    shelf.add("rows", method="dump", image_origins=version(now)["image_origins"])
    found = shelf.history().best().point
    assert image_of(found, "db", found.copies[0]) == image
    assert bool(image_outlook(found, "db").problem) == (now == 18)
    assert not list(older_dump_warnings(found, found.copies))
