# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A sound copy remains after a corruption that only a check command finds, and after the loss of the controller."""

from __future__ import annotations

import datetime

import pytest
from years.repositories import MAIN, SECONDARY, TwoRepositories
from years.shortcuts import quick_backups
from years.site import MB, Site

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice import history
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.verification_record import (
    VerificationRecord,
    Verified,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.choice_lines import point_lines
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.verification_store import (
    VerificationStore,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification import sharing
from ansible_collections.quorate.swarm.tests.unit import hosts

pytestmark = pytest.mark.slow


class Shop(Site):
    """A database and a web server, with no random events."""

    def __init__(self):
        super().__init__(0)
        self._lives = []
        self.services = []
        self.data = []
        self.selects_all = False
        self.rules = {"keep_last": 3}
        self.rows = self._create("rows", "w1", 400 * MB, 100)
        self.database = self._deploy("db", "pause", self.rows)
        self._deploy("web", "pause", self._create("photos", "m1", 40 * MB, 100))


class Story:
    def __init__(self, backups):
        self.backups = backups
        self.shop = backups.site
        self.is_corrupt = False
        self.sound = set()

    def pass_nights(self, count):
        for dummy in range(count):
            self.shop.live_a_day()
            self.point, copies, self.lines = self.backups.run_backup()
            assert not self.backups.run_copy(self.point).problems
            if not self.is_corrupt:
                self.sound |= {copy for copy in copies if copy.source == "rows"}

    def verify(self, result, place=MAIN):
        is_rejected = result == "failed" or None
        entry = Verified("id-w1", "w1", "volume", "rows", self.point.created, self.point.id, result, None, is_rejected)
        record = VerificationRecord("blue", [entry])
        repositories = {name: self.backups.site_catalog(name).repository for name in (MAIN, SECONDARY)}
        VerificationStore(repositories.pop(place)).add(record, self.backups.staging, self.points(place))
        assert not sharing.share([record], list(repositories.values())).problems

    def plan(self, wanted):
        chosen = history.read_chosen(self.backups.site_catalog(), history.Wanted(wanted), [])
        return "\n".join(point_lines(hosts.play({}), chosen, chosen.point.copies))

    def points(self, place):
        return self.backups.point_ids(self.backups.storage[place]["points"])

    def sound_places(self):
        return {place for place in (MAIN, SECONDARY) if self.sound & self.backups.held(place)}

    def find_corruption(self, place=MAIN):
        self.verify("checked", place)
        self.is_corrupt = True
        self.pass_nights(7)
        self.verify("failed", place)
        self.pass_nights(1)


@pytest.fixture
def story(tmp_path):
    with quick_backups(Shop(), tmp_path, TwoRepositories) as backups:
        backups.rules[SECONDARY] = {"keep_last": 3}
        story = Story(backups)
        story.pass_nights(4)
        yield story


def test_the_checked_copy_outlasts_the_time_between_verifications(story):
    checked = story.point.id
    story.find_corruption()
    assert story.sound_places() == {MAIN, SECONDARY}
    assert any(checked in line and "SUSPECT" in line for line in story.lines)
    story.pass_nights(100)
    assert story.sound_places() == {MAIN, SECONDARY}


@pytest.mark.parametrize("place", [MAIN, SECONDARY])
def test_it_stays_for_a_time_after_a_new_database_has_passed(story, place):
    story.find_corruption(place)
    story.shop.rows.fill(MB, 5)
    story.pass_nights(1)
    story.verify("checked", place)
    story.pass_nights(80)
    assert place in story.sound_places()
    story.pass_nights(20)
    assert len(story.points(MAIN)) == len(story.points(SECONDARY)) == 3


def test_a_restore_warns_of_an_untested_copy_and_offers_the_checked_one(story):
    checked = story.point.id
    story.find_corruption()
    assert "may have the same defect" in story.plan("latest")
    assert f"-e swarm_data_points=volume/rows={checked}" in story.plan("latest")
    assert "WARNING" not in story.plan(checked)
    story.verify("checked")
    assert "WARNING" not in story.plan("latest")


def test_it_survives_the_loss_of_the_controller(story):
    story.verify("checked")
    story.is_corrupt = True
    story.pass_nights(1)
    story.backups.start_empty(MAIN)
    story.pass_nights(6)
    story.verify("failed")
    story.pass_nights(100)
    assert story.sound_places() == {SECONDARY}


def test_removing_the_service_leaves_the_copies_from_before_the_failure(story):
    story.is_corrupt = True
    story.pass_nights(2)
    story.verify("failed")
    story.shop.services.remove(story.shop.database)
    story.pass_nights(5)
    assert story.sound_places() == {MAIN, SECONDARY}


def test_a_failed_copy_does_not_stand_in_for_an_expired_checked_one(story):
    story.backups.rules[MAIN] = {"keep_last": 3, "keep_monthly": 12}
    story.pass_nights(1)
    while (story.backups.now + datetime.timedelta(days=1)).day != 1:
        story.pass_nights(1)
    end_of_month = story.point.id
    story.verify("failed")
    story.pass_nights(1)
    story.verify("checked")
    story.pass_nights(100)
    story.verify("failed")
    story.pass_nights(1)
    kept = [copy.point for baseline in story.point.review.data.values() for copy in baseline.kept]
    assert end_of_month in story.points(MAIN) and kept and end_of_month not in kept


def test_passing_verifications_cost_one_point(story):
    for dummy in range(4):
        story.verify("checked")
        story.pass_nights(7)
        assert len(story.points(MAIN)) == len(story.points(SECONDARY)) == 4


def test_a_new_controller_goes_on_holding_the_copies_from_before_a_failure(story):
    story.is_corrupt = True
    story.pass_nights(1)
    story.verify("failed")
    story.pass_nights(5)
    story.backups.start_empty(MAIN)
    story.pass_nights(5)
    assert story.sound_places() == {SECONDARY}


@pytest.mark.parametrize("loss", ["node", "volume"])
def test_a_new_controller_does_not_forget_data_that_was_lost_with_the_old_one(story, loss):
    last_point = story.point.id
    story.backups.start_empty(MAIN)
    if loss == "node":
        story.shop.down = {"w1"}
    else:
        story.shop.rows.fill(MB, 5)
        del story.backups.records[story.shop.rows]
    story.pass_nights(5)
    assert not story.point.is_complete
    latest = history.read_chosen(story.backups.site_catalog(SECONDARY), history.Wanted("latest"), []).point
    assert [copy.point for copy in latest.copies if copy.source == "rows"] == [last_point]
