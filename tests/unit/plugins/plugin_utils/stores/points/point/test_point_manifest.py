# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""recovery-point-N.json are manifests that backup_data wrote on real hosts. Every later release must read them."""

from __future__ import annotations

import dataclasses
import json
from pathlib import Path
from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.names import Names
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.render import RenderContext, render
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.layout import wrap
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point import manifest, needs
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.contents import contents_of, digest_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.data_snapshots import DATA_TAG
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.restoring import host_steps
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored import catalog
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, fresh, point_of

STORED = (Path(hosts.__file__).with_name("fixtures") / "recovery-point-1.json").read_bytes()


def test_a_manifest_of_version_1_is_restored():
    point = Point.parse(STORED, "stored")
    assert (point.id, point.is_complete, len(point.snapshots)) == ("20261226T020844Z", True, 14)
    assert point.hostname(point.archive.node_id) == "m1"
    play = hosts.play({"m1": fresh("m1"), "w1": fresh("w1"), "w3": fresh("w3")})
    succession = Succession.of(point.nodes, play.infos, {"w2": "w3"}, "restore_nodes")
    targets = succession.targets(point, point.copies, {"w3": "new"})
    steps = host_steps(play, point, targets, succession.image_hosts(point.images), "restore")
    assert [data.source for each in steps["w3"].snapshots for data in each.data] == ["g-new", "h-w3", "slot-1"]
    assert [(each.id[:15], each.tags) for each in steps["w3"].images] == [("sha256:e293be02", ["busybox:latest"])]
    dump = steps["m1"].snapshots[0]
    assert (dump.snapshot[:8], dump.entry, dump.restore) == ("aec8ced1", "stream", "tar -C /data -x")
    assert (dump.data[0].target, dump.data[0].owner, dump.data[0].mode) == ("/data", "0:0", 0o755)


def test_a_manifest_of_version_2_is_read():
    point = Point.parse((Path(hosts.__file__).with_name("fixtures") / "recovery-point-2.json").read_bytes(), "stored")
    assert (point.id, point.is_complete, point.caveats) == ("20261226T160651Z", True, [])
    claimed = {each.lineage: (each.hostname, each.claims[0].service) for each in point.ledger.data}
    assert [claimed[copy.lineage] for copy in point.copies] == [
        ("m1", "near"),
        ("w1", "far"),
        ("w1", "files"),
        ("w1", "saved"),
    ]
    assert [(each.service, each.source) for each in point.bind_sources] == [("proxy", "/srv/proxy.yml")]
    assert digest_of(contents_of(point)) == "e139e54bf5f7b8ef96138151"  # the tag of its snapshot


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        (json.dumps({**json.loads(STORED), "version": 4}).encode(), "it has version 4"),
        (STORED[:1000], "damaged"),
        (b"[]", "damaged"),
        (STORED.replace(b'"failures"', b'"other"'), "damaged"),
    ],
)
def test_any_other_manifest_is_refused(text, cause):
    with pytest.raises(BadArchive, match=cause):
        Point.parse(text, "stored")


def test_the_tags_are_those_of_stored_snapshots():
    tags = [
        catalog.POINT_TAG,
        *manifest.tags_of("b2ui", manifest.point_id("2026-12-26T02:08:44Z")),
        catalog.COMPLETE_TAG,
    ]
    assert tags == ["quorate-swarm-point", "swarm=b2ui", "point=20261226T020844Z", "complete"]
    assert (DATA_TAG, catalog.MANIFEST) == ("quorate-swarm-data", "manifest.json")
    assert manifest.created_of(manifest.tag_value({"tags": tags}, "point")) == "2026-12-26T02:08:44Z"
    assert manifest.tag_value({"tags": None}, "point") == ""


def test_a_snapshot_that_the_repository_does_not_list_once_makes_a_point_incomplete():
    point = point_of(copy_of("a", "w1"), copy_of("b", "w1"), copy_of("c", "w1"))
    found = catalog.with_full_ids(point, {"volumes": ["a@w1-full", "c@w1-one", "c@w1-two"]})
    assert found.snapshots == {"a@w1-full"}
    assert found.failures == [f"The repository does not list the snapshot of volume {name} of w1." for name in "bc"]


def on_screen(failure):
    """The lines for a failure, in a run with another inventory in which the host w1 has the host name db."""
    names = Names()
    names.learn_hosts([("db", "w1")])
    commands = mock.Mock(playbook=lambda name: f"ansible-playbook -i new quorate.swarm.{name}")
    return wrap(render(failure, RenderContext(commands=commands, names=names)), 1000)


@pytest.mark.parametrize("options", ["", "-i '/my site' -u root --vault-password-file /key "])
def test_the_commands_that_an_earlier_release_has_stored_can_be_pasted(options):
    start = f"ansible-playbook {options}quorate.swarm."
    point = dataclasses.replace(
        point_of(), failures=[f"Run: {start}restore_data -e restore_data=volume/a.b. Or: {start}health."]
    )
    assert point.printed_failures == [point.failures[0].replace(options, "")]
    assert on_screen(point.printed_failures[0]) == [
        "Run: ansible-playbook -i new quorate.swarm.restore_data -e restore_data=volume/a.b",
        "    Or: ansible-playbook -i new quorate.swarm.health",
    ]


def test_the_recorded_mounts_and_left_data_of_a_point_are_read():
    recorded = json.loads((Path(__file__).parents[5] / "fixtures/recovery-point-3-mounts.json").read_text())
    point = manifest.Point.parse(json.dumps({**encode(point_of()), **recorded}).encode(), "point")
    assert encode(point.ledger.mounts) == recorded["ledger"]["mounts"]
    assert [(need.kind, need.source) for need in point.needs.services["db"].data] == [(needs.UNMOUNTED, "shop_data")]


def test_a_stored_failure_keeps_its_typed_values():
    recorded = json.loads((Path(__file__).parents[5] / "fixtures/recovery-point-3-outlines.json").read_text())
    error = say.quoted("see ansible-playbook quorate.swarm.health on db")
    failure = say.text(
        "volume db of db on {}: {}. Run: {}.",
        say.node("db"),
        error,
        say.playbook("restore_data", {"restore_data": "db"}),
    )
    stored = encode(dataclasses.replace(point_of(), failures=[failure], skipped=[]).with_outlines())
    assert {name: stored[name] for name in recorded} == recorded
    assert type(stored["failures"][0]) is str, "the task would store the options of its run"
    (read,) = manifest.Point.parse(json.dumps({**stored, **recorded}).encode(), "point").printed_failures
    assert on_screen(read) == [
        "volume db of db on w1: see ansible-playbook quorate.swarm.health on db. "
        "Run: ansible-playbook -i new quorate.swarm.restore_data -e restore_data=db"
    ]


@pytest.mark.parametrize(
    ("stored", "printed"),
    [
        ("volume db on db (db): not selected", "volume db on w1 (db): not selected"),
        ("bind mount /db on db: no recovery point has it", "bind mount /db on w1: no recovery point has it"),
        ("the image of db: it depends on db", "the image of db: it depends on db"),
    ],
)
def test_only_the_node_of_skipped_data_gets_its_inventory_name(stored, printed):
    names = Names()
    names.learn_hosts([("db", "w1")])
    assert render(manifest.with_typed_node(stored), RenderContext(names=names)) == printed
