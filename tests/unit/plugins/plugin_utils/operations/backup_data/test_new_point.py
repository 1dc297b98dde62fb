# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import ImageInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.new_point import NewPoint
from ansible_collections.quorate.swarm.tests.unit.data_swarms import CREATED, app, data_play, stored, swarm_of
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE

ARCHIVE = {"archive": "/var/backups/swarm.tar.gz", "checksum": "abc"}
IMAGE = {"id": "sha256:1", "snapshot": "image", "size": 5}
SAVED = {"w1": {"stored": [stored("q1")], "images": [IMAGE]}, "w2": {"stored": [stored("q2", "w2")]}}


def manifest(archived=None, fetched="abc", settings=None, **saved):
    task_results = {
        "archived": {"m1": archived or ARCHIVE},
        "fetched": {"m1": {"checksum": fetched}},
        "saved": {**SAVED, **saved},
    }
    play = data_play(
        app("queue", "q{{.Task.Slot}}", on=["w1", "w2"], backup="true", **(settings or {})),
        volumes={"w1": ["q1", "private"], "w2": ["q2"]},
        images={"w1": [ImageInfo("sha256:1", [], ["id-queue"])]},
        swarm_data_select=[],
        swarm_data_images=["all"],
        task_results=task_results,
    )
    return NewPoint(play, swarm_of(play).swarm, CREATED).manifest()


def test_a_complete_point():
    point = manifest()
    assert (point.id, point.failures, point.snapshots) == ("20260131T020304Z", [], {"q1@w1", "q2@w2", "image"})
    assert [(each.node_id, each.uses[0].slots) for each in point.copies] == [("id-w1", [1]), ("id-w2", [2])]
    assert (point.archive.name, point.archive.sha256, point.archive.node_id) == ("swarm.tar.gz", "abc", "id-m1")


def test_a_result_counts_only_for_what_its_node_was_asked():
    point = manifest(
        m1={"stored": [stored("q2", "m1")]},
        w1={"stored": [stored("q1"), stored("q2"), stored("private"), stored("/etc")]},
        w2={"stored": [], "images": [IMAGE]},
    )
    assert point.snapshots == {"q1@w1"}
    assert [each.partition(" is missing")[0] for each in point.failures] == ["image sha256:1 of w1", "volume q2 of w2"]


@pytest.mark.parametrize(
    ("result", "failure"),
    [
        (UNREACHABLE, "volume q2 of w2 is missing: Failed to connect to the host via ssh."),
        ({"skipped": True}, "volume q2 of w2 is missing: the host did not answer."),
        ({"failed": True, "msg": "The disk is full."}, "volume q2 of w2 is missing: The disk is full."),
        ({**SAVED["w2"], "failed": True, "msg": "Still paused"}, "w2: Still paused."),
        (
            {"failed": True, "msg": "Module result deserialization failed"},
            "volume q2 of w2 is missing: its module was killed or has crashed (Module result deserialization failed). See the journal of w2, "
            "and run again.",
        ),
    ],
)
def test_a_node_that_fails_is_named(result, failure):
    point = manifest(w2=result)
    assert point.failures == [failure] and "q1@w1" in point.snapshots


@pytest.mark.parametrize("changes", [{"fetched": "other"}, {"archived": {"failed": True, "msg": "locked"}}])
def test_a_point_without_its_archive_is_incomplete(changes):
    point = manifest(**changes)
    assert point.archive is None and not point.is_complete


@pytest.mark.parametrize(("method", "recorded"), [("dump", "in"), ("pause", "")])
def test_only_a_service_that_is_dumped_has_a_restore_command(method, recorded):
    """Otherwise it could be given the dump of a service with which it shares a volume."""
    point = manifest(settings={"method": method, "dump": "out", "restore": "in", "check": "test"})
    assert (point.services["queue"].restore, point.services["queue"].check) == (recorded, "test")


@pytest.mark.parametrize(
    "result", [{"failed": True, "msg": "no restic"}, {"skipped_images": {"sha256:1": "no restic"}}]
)
def test_an_image_that_is_saved_by_default_neither_fails_a_point_nor_counts_as_a_selection(result):
    task_results = {"archived": {"m1": ARCHIVE}, "fetched": {"m1": {"checksum": "abc"}}, "saved": {"w1": result}}
    play = data_play(
        app("web"),
        images={"w1": [ImageInfo("sha256:1", [], ["id-web"])]},
        task_results=task_results,
        swarm_data_select=[],
    )
    new = NewPoint(play, swarm_of(play).swarm, CREATED)
    assert new.selects_nothing and new.manifest().is_complete
    assert new.image_notes() == ["The image of web was not saved from w1. no restic"]


@pytest.mark.parametrize(
    ("free", "earlier", "expected"),
    [(None, [], "ab"), (1000, [], "ab"), (999, [], "b"), (100, [], ""), (100, ["a"], "a"), (200, ["a"], "ab")],
)
def test_new_default_images_leave_half_of_the_free_space(free, earlier, expected):
    images = [ImageInfo("a", [], ["id-large"], size=400), ImageInfo("b", [], ["id-small"], size=100)]
    services = app("large"), app("small")
    cluster_id = swarm_of(data_play(*services)).swarm.cluster_id
    saved = [
        {"id": name, "snapshot": "s", "size": 1, "tags": [], "services": [], "node_ids": ["w1"]} for name in earlier
    ]
    opened = {"changed": False, "free": free, "images": {cluster_id: saved}}
    play = data_play(*services, images={"w1": images}, task_results={"opened": {"m1": opened}})
    new = NewPoint(play, swarm_of(play).swarm, CREATED)
    (node_id,) = new.busy_nodes
    assert "".join(image.id for image in new.extra_images_from(node_id)) == expected
    assert sum("free" in note for note in new.image_notes()) == 2 - len(expected)
