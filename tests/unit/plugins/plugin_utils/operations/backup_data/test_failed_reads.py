# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup that cannot read the earlier points does not forget that a volume was lost."""

from __future__ import annotations

import contextlib
from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, SwarmError
from ansible_collections.quorate.swarm.tests.unit.data_history import History


@pytest.fixture
def swarm(tmp_path):
    """A swarm with two points, whose service has since started on a new volume."""
    history = History(tmp_path)
    history.run("wiki", "m1")
    history.data["m1"]["wiki"].content = "the pages"
    history.back_up()
    history.back_up()
    del history.data["m1"]["wiki"]
    history.run("wiki", "m1")
    return history


def assert_loss_is_known(swarm):
    (failure,) = swarm.back_up().point.failures
    assert "has lost its volume wiki" in failure
    assert "the pages" in [swarm.content_of(copy) for copy in swarm.read().copies]


def failing_reads(swarm):
    return mock.patch.object(swarm.points, "read", side_effect=SwarmError("run restic", "HTTP 503"))


def skipped_points(swarm):
    return mock.patch.object(swarm.points, "unreadable", set(swarm.points.stored))


def skipped_newest_point(swarm):
    return mock.patch.object(swarm.points, "unreadable", {list(swarm.points.stored)[-1]})


@contextlib.contextmanager
def skipped_points_and_seals(swarm):
    with skipped_points(swarm), mock.patch.object(swarm.volumes, "unreadable", set(swarm.volumes.stored)):
        yield


def newer_format(swarm):
    return mock.patch.object(swarm.points, "read", return_value=b'{"version": 99}')


@pytest.mark.parametrize(
    "fault", [failing_reads, skipped_points, skipped_newest_point, skipped_points_and_seals, newer_format]
)
def test_no_point_is_stored_while_the_previous_one_cannot_be_read(swarm, fault):
    before = swarm.ids()
    with fault(swarm), pytest.raises(CopyFailed, match="compare the swarm with"):
        swarm.back_up()
    assert swarm.ids() == before
    assert_loss_is_known(swarm)


def test_the_point_before_a_damaged_manifest_takes_its_place(swarm):
    list(swarm.points.stored.values())[-1]["files"]["manifest.json"] = b"{"
    assert_loss_is_known(swarm)


def test_a_skipped_older_point_does_not_prevent_a_backup_even_after_a_killed_run(swarm):
    swarm.back_up(is_killed=True)
    swarm.points.unreadable.add(next(iter(swarm.points.stored)))
    assert_loss_is_known(swarm)
