# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which links, disposable directories and system files a point records, and which hosts get them."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files.routes import Waypoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.new_point import NewPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import MountRoute
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.lost_swarm import DataPlan
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_swarms import (
    CREATED,
    app,
    copy_of,
    data_play,
    fresh,
    mount,
    point_of,
    swarm_of,
    use,
)

LINKED = [Waypoint("/www", link="/site"), Waypoint("/site")]


def new_point(mounted, facts, **options):
    options = {"swarm_data_select": ["all"], "swarm_data_bind_mounts": True, **options}
    play = data_play(app("web", mounted), facts={"w1": facts}, **options)
    return NewPoint(play, swarm_of(play).swarm, CREATED)


def steps_of(point, names=("m1", "w1", "w2"), **nodes):
    play = hosts.play({name: fresh(name) for name in names})
    succession = Succession.of(point.nodes, play.infos, nodes, "restore_nodes")
    return DataPlan.of(play, ChosenPoint(point, []), succession, {}).hosts


def created(steps):
    return {host: [step.source for step in own.routes] for host, own in steps.items() if own.routes}


def site_copy(source, node, route=()):
    return dataclasses.replace(copy_of(source, node, use(node, source, 1)), path="/site", route=list(route))


def test_a_disposable_directory_is_no_gap_and_follows_its_tasks():
    facts = {"routes": {"/w1_cache": [Waypoint("/w1_cache")]}}
    point = new_point(mount("/{{.Node.Hostname}}_cache"), facts, swarm_disposable_volumes=["*_cache"]).manifest()
    assert not point.needs.services["web"].data
    assert created(steps_of(point, ("m1", "w3"), w1="w3")) == {"w3": ["/w3_cache"]}
    assert created(steps_of(point, ("m1",))) == {"m1": ["/m1_cache"]}


@pytest.mark.parametrize(
    ("is_read_only", "route", "options"),
    [
        (False, [Waypoint("/site")], {"swarm_shared_volumes": ["web:/site"]}),
        (False, [Waypoint("/site")], {"swarm_data_bind_mounts": False}),
        (True, [Waypoint("/site")], {"swarm_disposable_volumes": ["/site"]}),
        (False, [], {"swarm_disposable_volumes": ["/site"]}),
    ],
    ids=["shared", "not selected", "only read", "file"],
)
def test_no_empty_directory_stands_in_for_content(is_read_only, route, options):
    point = new_point(mount("/site", ReadOnly=is_read_only), {"routes": {"/site": route}}, **options).manifest()
    assert not created(steps_of(point))


def test_the_link_of_a_reader_needs_its_copy_and_keeps_that_from_coming_late():
    routes = {"id-w1": [MountRoute("/www", ["web"], "/site", LINKED, False)]}
    assert not created(steps_of(dataclasses.replace(point_of(site_copy("/site", "w2")), routes=routes)))
    steps = steps_of(dataclasses.replace(point_of(site_copy("/site", "w1")), routes=routes))
    assert created(steps) == {"w1": ["/www"]} and "bind mount /site" in steps["w1"].aliased


def test_no_link_merges_the_data_of_two_nodes():
    point = point_of(site_copy("/www", "w1", LINKED), site_copy("/site", "w2"))
    assert steps_of(point)["w1"].snapshots[0].data[0].route == LINKED
    merged = steps_of(point, ("m1", "w1"), w1="w1", w2="w1")["w1"]
    assert [snapshot.data[0].route for snapshot in merged.snapshots] == [[], []]


@pytest.mark.parametrize("is_read_only", [True, False])
@pytest.mark.parametrize(
    ("path", "examined", "options", "is_stored"),
    [
        ("/etc/ssl/certs/site.crt", "", {}, True),
        ("/etc/timezone", "", {"swarm_data_select": ["all", "/etc/*"]}, True),
        ("/etc/timezone", "", {"swarm_data_bind_mounts": False}, False),
        ("/etc/timezone", "", {"swarm_disposable_volumes": ["/etc/timezone"]}, False),
        ("/usr/bin/docker", "it is larger than 10.0 MB", {}, False),
        ("/etc/machine-id", "", {}, False),
    ],
)
def test_a_system_file_gets_at_most_an_optional_copy(is_read_only, path, examined, options, is_stored):
    selection = new_point(
        mount(path, ReadOnly=is_read_only), {"read_only_paths": {path: examined}}, **options
    ).selection
    assert bool(selection.optional) is is_stored and not selection.wanted and not selection.skipped
