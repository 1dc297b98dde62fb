# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reviews that backup_data wrote on a real host, and the record of a lost pack. Every later release must read them."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.hindsight import review_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.judgement import Judgement
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.damage_check import DamageCheck
from ansible_collections.quorate.swarm.tests.unit.data_history import History

FIXTURES = Path(__file__).parents[5] / "fixtures"
POINT = Point.parse((FIXTURES / "recovery-point-2-review-1.json").read_bytes(), "stored")


def flaws(judgement):
    doubts = judgement.doubts(POINT)
    return {copy.source: doubts[copy.lineage].flaw.value for copy in POINT.copies if copy.lineage in doubts}


def test_a_review_of_version_1_is_read():
    assert flaws(Judgement(POINT.review)) == {"db-data": "stand_in", "slow": "stand_in"}
    assert POINT.review.data[POINT.copies[0].lineage].good.point == "20261228T105715Z"
    review = review_of([POINT])
    kept = {copy.source: [one.point for one in review.of(copy.lineage).kept] for copy in POINT.copies}
    assert kept == {"wiki": [], **{source: ["20261228T105715Z"] for source in ("db-data", "slow", "photos")}}


def test_a_review_of_version_2_is_read():
    """Two volumes had been emptied, the dump of a third had failed, and the service of a directory had been removed."""
    point = Point.parse((FIXTURES / "recovery-point-2-review-2.json").read_bytes(), "stored")
    review = review_of([point])
    kept = {known.source: [one.point for one in review.of(known.lineage).kept] for known in point.ledger.data}
    first = ["20261231T095907Z"]
    assert kept == {"inbox": first, "photos": first, "media": [], "db": [], "/srv/old": []}
    assert [known.source for known in point.ledger.data if known.coverage.is_dropped] == ["/srv/old"]
    assert (review.days, sorted(point.revisions), Judgement(review).doubts(point)) == (90, ["app", "db", "photos"], {})


def test_damage_spoils_a_good_copy():
    assert flaws(Judgement(POINT.review, {POINT.id: [POINT.copies[-1].snapshot]}))["wiki"] == "damaged"


def test_a_damage_record_of_version_1_is_read(tmp_path):
    history, record = History(tmp_path), (FIXTURES / "damage-record-1.json").read_bytes()
    history.points.add(["quorate-swarm-damage", "version=1", "serial=1"], {"damage.json": record})
    damage = DamageCheck(history.catalog().repository).recorded()
    assert ([each[:8] for each in damage.missing_packs], list(damage.by_point("blue"))) == (
        ["15cf02e7"],
        ["20260101T000000Z"],
    )
