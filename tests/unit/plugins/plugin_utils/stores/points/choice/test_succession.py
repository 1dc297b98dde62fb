# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import SavedImage
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, fresh, point_of
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, info

POINT = point_of(copy_of("a", "w1"), copy_of("b", "w2"))


def match(typed=None, **infos):
    return Succession.of(POINT.nodes, hosts.play(infos).infos, typed or {}, "restore_nodes")


def targets(succession):
    return {each.source: each.host for each in succession.targets(POINT, POINT.copies, {})}


def test_the_node_id_counts_before_the_host_name_and_that_before_the_inventory():
    survivor = info("w1", "worker", node={"id": "id-w1", "hostname": "renamed"})
    found = match(w7=survivor, w1=fresh("w1"), w8=fresh("w2"), w2=fresh("other"), m1=fresh("cloud-1"))
    assert found.hosts == {"id-w1": "w7", "id-w2": "w8", "id-m1": "m1"}
    assert found.renamed() == {"id-w1": "renamed", "id-m1": "cloud-1"}
    assert found.lines() == ["m1 replaces node m1", "w8 replaces node w2"]
    assert found.lines()[1].brief == ({"HOST": "w8", "REPLACES THE NODE": "w2"},)


@pytest.mark.parametrize("typed", [{"w1": "w8"}, {" W1": "NEW "}, {"id-w1": "10.0.0.128"}])
def test_the_map_counts_before_all(typed):
    assert targets(match(typed, w1=fresh("w1"), w2=fresh("w2"), w8=fresh("new"))) == {"a": "w8", "b": "w2"}


def test_one_host_can_replace_two_nodes():
    assert match({"w1": "w2"}, w2=fresh("w2")).replaced_by() == {"w2": ["id-w1", "id-w2"]}


@pytest.mark.parametrize("nothing", ["none", "None", None])
def test_data_is_left_out_only_on_request(nothing):
    with pytest.raises(Refused, match=r"replace no node: w8\).*-e restore_nodes=w1=HOST"):
        targets(match(w2=fresh("w2"), w8=fresh("new"), w1=UNREACHABLE))
    found = match({"w1": nothing}, w1=fresh("w1"), w2=fresh("w2"))
    assert targets(found) == {"b": "w2"}
    assert found.left_out(POINT, POINT.copies) == ["Left out by restore_nodes: volume a of w1"]


@pytest.mark.parametrize(
    ("typed", "cause"),
    [
        ({"w5": "w2"}, "has no node w5"),
        ({"w1": "w5"}, "w5 is not one host"),
        ({"w1": "twin"}, "twin is not one host"),
        ({"w1": "w9"}, "w9: the host cannot be reached"),
    ],
)
def test_a_wrong_map_is_refused(typed, cause):
    with pytest.raises(Refused, match=cause):
        targets(match(typed, w2=fresh("w2"), w7=fresh("twin"), w8=fresh("twin"), w9=UNREACHABLE))


@pytest.mark.parametrize(("node", "expected"), [("id-w2", ["w2"]), ("id-w1", ["w2", "w8"])])
def test_an_image_follows_its_node_or_goes_everywhere(node, expected):
    image = SavedImage("sha256:1", "snapshot", 1, [], ["web"], [node])
    found = match(w2=fresh("w2"), w8=fresh("new"), w9=UNREACHABLE).image_hosts([image])
    assert [host for host, dummy in found] == expected
