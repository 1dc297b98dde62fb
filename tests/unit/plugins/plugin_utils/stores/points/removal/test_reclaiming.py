# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a repository is pruned. The tags are those of docs/reference/recovery_point_format.md."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.notes import Notes
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.removal import pruning, reclaiming
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit.data_history import History


@pytest.fixture(name="swarm")
def _swarm(tmp_path):
    swarm = History(tmp_path)
    swarm.run("db", "w1")
    return swarm


def pruning_nights(swarm, count):
    found = []
    for night in range(1, count + 1):
        swarm.volumes.verbs.clear()
        swarm.back_up(keep={"keep_last": 1})
        found += [night] * ("prune" in swarm.volumes.verbs)
    return found


def add_upload(swarm, kind, cluster="other"):
    run = f"{swarm.now:%Y%m%dT%H%M}01Z"
    swarm.volumes.add([kind, "upload=0123456789abcdef", f"swarm={cluster}", f"point={run}"], {})
    return run


def test_unused_data_waits_for_a_week(swarm):
    assert pruning_nights(swarm, 17) == [9, 17]
    assert len(swarm.volumes.stored) == 2


def test_a_short_disk_and_a_large_change_do_not_wait(swarm, monkeypatch):
    point = dataclasses.replace(swarm.back_up().point, added=10**9)
    reclaiming.reclaim_if_due(swarm.catalog(), Notes(), point, has_removed=True)
    assert "prune" in swarm.volumes.verbs
    monkeypatch.setattr(Catalog, "free_bytes", lambda catalog: 10**8)
    add_upload(swarm, "quorate-swarm-upload-1")
    assert pruning_nights(swarm, 3)[-2:] == [2, 3]


@pytest.mark.parametrize(("finishes", "nights"), [(True, [1]), (False, [5])])
def test_the_unfinished_upload_of_any_swarm_postpones_it(swarm, finishes, nights):
    pruning_nights(swarm, 8)
    add_upload(swarm, "quorate-swarm-upload-1")
    assert pruning_nights(swarm, 3) == []
    if finishes:
        add_upload(swarm, "quorate-swarm-data")
    assert pruning_nights(swarm, 5) == nights
    assert not swarm.volumes.snapshots("--tag", "quorate-swarm-upload-1")


def test_a_run_that_is_still_uploading_keeps_its_small_data(swarm):
    run = add_upload(swarm, "quorate-swarm-upload-1", "blue")
    small = swarm.volumes.add(["quorate-swarm-data", "sealing=1", "swarm=blue", f"point={run}"], {})
    pruning_nights(swarm, 3)
    assert small in swarm.volumes.stored


def test_only_the_user_removes_undo_data_or_gives_an_upload_up(swarm, monkeypatch):
    undo = swarm.volumes.add(["quorate-swarm-undo-1", "swarm=blue", "point=20251201T000000Z"], {})
    pruning_nights(swarm, 10)
    assert undo in swarm.volumes.stored and "20251201T000000Z" in str(swarm.back_up().retention_lines)
    run = add_upload(swarm, "quorate-swarm-upload-1", "blue")
    monkeypatch.setattr(pruning, "moment_text", lambda: f"{swarm.now:%Y-%m-%dT%H:%M:%SZ}")
    (warning,) = pruning.remove_points(swarm.catalog(), ["20251201T000000Z"], [], check_mode=False).lines
    assert undo not in swarm.volumes.stored and run in warning and "prune" not in swarm.volumes.verbs
    pruning.remove_points(swarm.catalog(), [run], [], check_mode=False)
    assert "prune" in swarm.volumes.verbs


@pytest.mark.parametrize(("added", "has_removed"), [(10**9, False), (0, True)])
def test_neither_a_large_change_nor_a_removal_alone_prunes(swarm, monkeypatch, added, has_removed):
    monkeypatch.setattr(Catalog, "free_bytes", lambda catalog: 10**12)
    point = dataclasses.replace(swarm.back_up().point, added=added)
    reclaiming.reclaim_if_due(swarm.catalog(), Notes(), point, has_removed=has_removed)
    assert "prune" not in swarm.volumes.verbs
