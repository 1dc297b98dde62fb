# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recovery point that has only the swarm state is stored, copied, verified, restored and retained like any other."""

from __future__ import annotations

import json

import pytest
from cases import DATA, RED, data_of
from interpreter import Run
from test_best_copies import verify
from test_own_swarm import NEW, output_of
from test_point_copy_runs import Scene


@pytest.fixture
def scene(tmp_path):
    return Scene(tmp_path)


def remove_data(scene):
    scene.options["swarm_data_select"] = ["all"]
    scene.site.world.swarms[RED]["applications"] = {}
    for host in scene.site.world.hosts.values():
        host["data"] = {}


def stored_points(scene, repository, cluster_id=RED):
    manifests = [
        json.loads(point["files"]["manifest.json"]) for point in scene.snapshots(repository, "points").values()
    ]
    return sorted(manifest["id"] for manifest in manifests if manifest["cluster_id"] == cluster_id)


def stored_days(scene, repository):
    return [int(point[6:8]) for point in stored_points(scene, repository)]


def restore_from(scene, repository, point):
    for host in scene.site.world.hosts:
        scene.site.world.lose(host)
    place = {key: repository[key] for key in ("repository", "password")}
    options = {**scene.options, "swarm_data_repository": place, "swarm_recovery_point": point}
    assert not Run(scene.site.world, "restore", {**options, "restore_confirmed": True}).failures


def test_a_swarm_without_data_comes_back_from_its_secondary_repository(scene, monkeypatch):
    remove_data(scene)
    scene.options["swarm_data_repository"]["keep_last"] = 2
    far = scene.copy("far", keep_last=1)
    for day in (1, 2, 3):
        assert not scene.back_up(day, far, swarm_require_readiness=True).failures
    assert (stored_days(scene, "repository"), stored_days(scene, "far")) == ([2, 3], [3])
    verified = verify(scene.site, scene.options, monkeypatch, {})
    for host in scene.site.world.hosts.values():
        host["unreachable"] = "it is off"
    listed = Run(scene.site.world, "list_backups", {**scene.options, "list_backups_require_all": False})
    for host in scene.site.world.hosts.values():
        host["unreachable"] = ""
    for run in (verified, listed):
        assert not run.failures
        assert stored_points(scene, "far")[0] in output_of(run)
    restore_from(scene, far, "latest")
    assert {host["cluster"] for host in scene.site.world.hosts.values()} == {RED}


@pytest.mark.parametrize("selection", [["all"], []])
def test_a_swarm_without_data_is_backed_up_beside_another(scene, selection):
    scene.site.world.add_swarm(NEW, ["b1"])
    assert not scene.back_up(1, swarm_data_select=selection).failures
    assert len(stored_points(scene, "repository", NEW)) == 1


@pytest.mark.parametrize("selection", [[], ["service/misspelled"]])
def test_a_run_that_selects_nothing_is_refused(scene, selection):
    remove_data(scene)
    assert "no data is selected" in scene.back_up(1, swarm_data_select=selection).failures["m1"]
    assert not stored_points(scene, "repository")


def test_points_without_data_do_not_displace_the_last_copy(scene):
    scene.options["swarm_data_repository"]["keep_last"] = 1
    far = scene.copy("far", keep_last=1)
    scene.back_up(1, far)
    remove_data(scene)
    for day in (2, 3, 31):
        assert not scene.back_up(day, far, backup_data_kept_copy_days=1).failures
    assert stored_days(scene, "repository") == stored_days(scene, "far") == [1, 31]
    restore_from(scene, far, stored_points(scene, "far")[0])
    assert data_of(scene.site) == DATA
