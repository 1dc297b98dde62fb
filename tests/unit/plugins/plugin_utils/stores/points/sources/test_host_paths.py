# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import Lineage
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import ContainerMount, StandaloneContainer
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.oversights import standalone_notes
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
from ansible_collections.quorate.swarm.tests.unit.data_history import History, Stored
from ansible_collections.quorate.swarm.tests.unit.data_swarms import NODES, app, data_play, swarm_of


def select(*entries, **more):
    play = data_play(app("web", "/srv/web"), swarm_data_select=list(entries), **more)
    return DataSelection(swarm_of(play), play.shared)


@pytest.mark.parametrize(
    ("entry", "searched"),
    [("/opt/edge/", "/opt/edge"), ("/srv/.", "/srv"), ("/srv", ""), ("/srv/web", ""), ("/opt/*", ""), ("/etc", "")],
)
def test_only_a_path_without_mounts_is_looked_for(entry, searched):
    assert select(entry).searches == ({node: [searched] for node in NODES} if searched else {})


def test_a_node_that_could_not_look_fails_the_backup():
    results = {node: {"storage": {"hostname": node, "paths": ["/opt/edge"]}} for node in NODES}
    selection = select("/opt/edge", task_results={"searched": {**results, "w2": {"failed": True, "msg": "lost"}}})
    assert [item.node.hostname for item in selection.wanted] == ["m1", "w1"]
    assert ["on w2" in failure for failure in selection.failures] == [True]


def test_a_host_path_stays_selected_when_a_service_mounts_a_part_and_is_missed_on_a_silent_node(tmp_path):
    history = History(tmp_path)
    history.data["w1"]["/opt/edge"] = Stored("keys", Lineage("bind mount", "/opt/edge", "1" * 24))
    history.run("web", "m1", source="/opt/edge/web")
    assert [copy.source for copy in history.back_up("/opt/edge").point.copies] == ["/opt/edge/web", "/opt/edge"]
    history.down.add("w1")
    for dummy in range(2):
        assert "/opt/edge of node w1" in "".join(history.back_up("/opt/edge").point.failures)


@pytest.mark.parametrize(
    ("source", "entry"),
    [
        ("/opt/edge", "/opt/edge"),
        ("/srv", "/srv/."),
        ("/srv/web/a", ""),
        ("/run/docker.sock", ""),
        ("/cache", ""),
        ("db", ""),
    ],
)
def test_all_warns_of_what_a_standalone_container_writes(source, entry):
    facts = {"w1": {"standalone": [StandaloneContainer("proxy", "traefik", [ContainerMount(source, "/data", False)])]}}
    notes = standalone_notes(select("all", "/srv/web", facts=facts, swarm_disposable_volumes=["/cache"]))
    assert [f"Add {entry} to" in note for note in notes] == ([True] if entry else [])
