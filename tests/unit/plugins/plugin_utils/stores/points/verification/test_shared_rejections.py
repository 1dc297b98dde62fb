# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which results of a verification count in the repositories that it has not read."""

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repositories import (
    all_other_repositories,
    repository_in_use,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.verification_record import (
    VerificationRecord,
    Verified,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification import evidence, sharing
from ansible_collections.quorate.swarm.tests.unit.data_history import History

REJECTED = {"result": "failed", "is_rejected": True}
DAMAGED = {"result": "failed"}
PASSED = {"result": "checked"}
READ = {"result": "restored", "is_only_read": True}


@pytest.fixture
def swarm(tmp_path, monkeypatch):
    """A swarm whose repository has an older and a newer copy."""
    monkeypatch.setattr(f"{Catalog.__module__}.require_restic", lambda where: None)
    history = History(tmp_path)
    history.run("db", "w1")
    for content in ("older", "newer"):
        history.data["w1"]["db"].content = content
        history.back_up()
    return history


def records(point, outcome):
    return [
        VerificationRecord("blue", [Verified("id-w1", "w1", "volume", "db", "2026-01-03T01:00:00Z", point, **outcome)])
    ]


def verify_elsewhere(swarm, outcome, point=""):
    return sharing.share(records(point or swarm.ids()[-1], outcome), [swarm.catalog().repository])


@pytest.mark.parametrize(
    ("here", "elsewhere", "restored"),
    [
        ([], [REJECTED], "older"),
        ([PASSED], [REJECTED], "older"),
        ([], [DAMAGED], "newer"),
        ([], [REJECTED, PASSED], "newer"),
        ([REJECTED], [PASSED], "newer"),
        ([], [REJECTED, READ], "older"),
        ([DAMAGED], [PASSED], "older"),
        ([DAMAGED], [REJECTED, PASSED], "older"),
    ],
)
def test_only_the_verdict_of_a_command_counts_in_another_repository(swarm, here, elsewhere, restored):
    for outcome in here:
        evidence.record(swarm.catalog(), records(swarm.ids()[-1], outcome), check_mode=False)
    for outcome in elsewhere:
        assert not verify_elsewhere(swarm, outcome).problems
    assert [swarm.content_of(copy) for copy in swarm.read().copies] == [restored]


def test_retention_keeps_the_sound_copy_until_a_later_one_passes_elsewhere(swarm):
    sound = swarm.ids()[0]
    verify_elsewhere(swarm, REJECTED)
    swarm.back_up(keep={"keep_last": 1}, takes_all=True)
    assert sound in swarm.ids()
    verify_elsewhere(swarm, PASSED)
    swarm.back_up(keep={"keep_last": 1}, takes_all=True)
    assert sound not in swarm.ids()


@pytest.mark.parametrize(("outcome", "point"), [(PASSED, ""), (REJECTED, "20250101T000000Z")])
def test_an_ordinary_pass_and_a_point_that_it_lacks_leave_a_repository_alone(swarm, outcome, point):
    before = set(swarm.points.stored)
    assert not verify_elsewhere(swarm, outcome, point).changed
    assert set(swarm.points.stored) == before


@pytest.mark.parametrize(("outcome", "warnings"), [(REJECTED, 1), (PASSED, 0)])
def test_an_unreachable_repository_is_named_if_it_misses_a_rejection(swarm, outcome, warnings):
    newest = swarm.ids()[-1]
    with mock.patch.object(swarm.points, "snapshots", side_effect=SwarmError("run restic", "HTTP 503")):
        assert len(verify_elsewhere(swarm, outcome, newest).problems) == warnings


@pytest.mark.parametrize(("used", "others"), [("", ["/near", "/far"]), ("2", ["/main", "/near"])])
def test_results_go_to_the_main_and_the_secondary_repositories(used, others):
    variables = {"swarm_data_repository": "/main", "swarm_data_copies": ["/near", "/far"], "swarm_data_use_copy": used}
    settings = Settings(variables, lambda value: value)
    assert [other.location for other in all_other_repositories(settings, repository_in_use(settings))] == others
