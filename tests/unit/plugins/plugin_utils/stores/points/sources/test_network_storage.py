# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node reads network storage, and what stops when it is replaced."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import StandaloneWriter, VolumeInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.volumes import volumes_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup.ledger import LedgerComparison
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Ledger
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.live_restore import LiveRestore
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import SwarmBackups
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
from ansible_collections.quorate.swarm.tests.unit.data_swarms import (
    NODES,
    app,
    copy_of,
    data_play,
    mount,
    point_of,
    swarm_of,
    use,
)

REMOTES = {"media": "/nas/media", "alias": "/nas/media/in", "beside": "/nas/media2", "/mnt/nas": "/nas"}
COPY = dataclasses.replace(copy_of("media", "w1", use("web", "media", 1)), is_network=True)
DUMP = {"dump": "dump", "restore": "load"}


def play_of(*apps, remotes=None, writers=(), **options):
    """C(remotes) are by host, and C(writers) run on m1."""
    facts = {node: {"remotes": (remotes or {}).get(node, REMOTES)} for node in NODES}
    facts["m1"]["writers"] = list(writers)
    volumes = {
        node: ["local", *(VolumeInfo(name, "network volume") for name in own["remotes"] if "/" not in name)]
        for node, own in facts.items()
    }
    return data_play(*apps, volumes=volumes, facts=facts, **options)


def selected(*apps, select="volume/media", **options):
    play = play_of(*apps, swarm_data_select=[select], **options)
    return DataSelection(swarm_of(play), play.shared)


def copies(selection):
    groups = ((key[3:], group) for key, own in selection.groups.items() for group in own)
    return [f"{data.source}@{node} {group.method}" for node, group in groups for data in group.data]


def restore(*apps, wanted=(COPY,), nodes=None, **options):
    play, point = play_of(*apps, **options), point_of(*wanted)
    return LiveRestore(swarm_of(play), point, wanted, Succession.of(point.nodes, play.infos, nodes or {}, "nodes"))


@pytest.mark.parametrize("select", ["all", "service/web", "volume/me*", "/mnt"])
def test_only_its_exact_name_selects_it(select):
    found = selected(app("web", "media", mount("/mnt/nas/x", "/x")), select=select, swarm_data_bind_mounts=True)
    assert not any(item.is_network for item in found.wanted)
    assert any("Give its exact name" in line for line in found.skipped)


@pytest.mark.parametrize(
    ("other", "method"),
    [
        (app("other", mount("media", ReadOnly=True), on=["m1"]), "pause"),
        (app("other", "media"), "pause"),
        (app("other", "beside", on=["w2"]), "pause"),
        (app("other", "media", on=["w2"]), "live"),
        (app("other", "alias"), "live"),
        (app("other", "/mnt", on=["w2"]), "live"),
    ],
)
def test_a_copy_is_called_paused_only_if_all_writers_are(other, method):
    found = selected(app("web", "media", backup="media"), other, select="false")
    assert copies(found) == [f"media@w1 {method}"] and found.failures == []
    assert any("would not stop other on" in note for note in found.notes) is (method == "live")
    assert not any(line.startswith("volume media") for line in found.skipped)


def test_a_container_on_another_node_prevents_the_pause_and_the_dump():
    assert copies(selected(app("db", "media", **DUMP))) == ["media@w1 dump"]
    found = selected(app("db", "media", **DUMP), writers=[StandaloneWriter("cron", "alias", "")])
    assert copies(found) == ["media@w1 live"]


def test_no_dump_ties_it_to_local_data():
    database = app("db", "media", mount("local", "/log"), backup="true", dumped="/data,/log", **DUMP)
    assert {"media@w1 pause", "local@w1 pause"} <= set(copies(selected(database)))


def test_another_export_of_the_same_name_is_copied_if_it_is_in_use():
    remotes = {"w2": {"media": "/other/media"}}
    assert copies(selected(app("web", "media", on=["w1", "w2"]), remotes=remotes)) == [
        "media@w1 pause",
        "media@w2 pause",
    ]
    assert copies(selected(app("web", "media"), remotes=remotes)) == ["media@w1 pause"]


def test_another_node_reads_it_in_place_of_a_silent_one():
    found = selected(app("web", "/mnt/nas/x", on=["w1", "w2"]), select="/mnt/nas/x", down=["w1"])
    assert copies(found) == ["/mnt/nas/x@w2 live"] and found.failures == []


def test_health_finds_its_backup_after_its_task_has_moved():
    volumes = volumes_of(selected(app("web", "media", on=["w2"])), SwarmBackups([point_of(COPY)], []), 0)
    assert [(each.hostname, bool(each.backup)) for each in volumes if not each.skipped] == [("w2", True)]


class TestLedger:
    def compared(self, on, ledger, **options):
        found = selected(app("web", "/mnt/nas/x", on=on), select="/mnt/nas/x", **options)
        comparison = LedgerComparison(found, ledger, [], str(on))
        return comparison.failures, comparison.next_ledger([item.key for item in found.wanted], [])

    @pytest.mark.parametrize("on", [["w2"], ["m1", "w1"], []])
    def test_it_stays_the_same_data_wherever_its_tasks_run(self, on):
        first = self.compared(["w1"], Ledger())[1]
        failures, second = self.compared(on, first)
        assert failures == [] and [each.lineage for each in second.data] == [first.data[0].lineage]

    def test_an_empty_mount_point_fails_the_backup(self):
        (failure,) = self.compared(["w1"], self.compared(["w1"], Ledger())[1], remotes={"w1": {}})[0]
        assert "Mount that network storage again" in failure

    def test_a_new_server_does_not_displace_the_copies_of_the_old_one(self):
        first = self.compared(["w1"], Ledger())[1]
        failures, second = self.compared(["w1"], first, remotes={"w1": {"/mnt/nas": "/new"}})
        assert failures == [] and [each.is_retired for each in second.data] == [True, False]


def test_a_restore_stops_its_users_on_all_nodes_under_any_name():
    found = restore(
        app("web", "media", on=["w2"]),
        app("agent", "alias", on=NODES, is_global=True),
        app("above", "/mnt", on=["m1"]),
        app("pending", "/mnt/nas/media/x", on=[""]),
        app("beside", "beside", mount("/mnt/nas/media2", "/x")),
    )
    assert [each.host for each in found.targets] == ["w2"]
    assert {step.id[3:]: len(step.nodes) for step in found.services} == {"web": 1, "agent": 3, "above": 1, "pending": 1}
    assert {data.source for data in found.network.names["m1"]} == {"media", "alias", "/mnt/nas/media"}


def test_no_task_follows_it_to_the_node_that_restores_it():
    found = restore(app("web", "media", constraints=["node.hostname==w1"]), nodes={"w1": "m1"})
    assert (found.targets[0].host, found.services[0].nodes, found.services[0].constraints) == ("m1", ["id-w1"], None)


@pytest.mark.parametrize(
    ("options", "cause"),
    [
        ({"down": ["w2"]}, "node w2 may still write"),
        ({"remotes": {node: {} for node in NODES}}, "has network storage of that name"),
        ({"remotes": {"m1": {"media": "/other"}}}, "m1, w1 have different storage"),
        ({"wanted": [COPY, dataclasses.replace(COPY, source="alias")]}, "may be the same network storage"),
        ({"wanted": [dataclasses.replace(COPY, is_network=False)]}, "the copy is of local data"),
    ],
)
def test_an_unsafe_restore_is_refused(options, cause):
    with pytest.raises(Refused, match=cause):
        restore(app("web", "media", on=["w1", "m1"]), **options)


def test_two_copies_of_one_name_on_different_servers_are_not_restored_together():
    wanted = [COPY, dataclasses.replace(COPY, node_id="id-w2")]
    with pytest.raises(Refused, match="may be the same network storage"):
        restore(
            app("web", "media", on=["w1", "w2"]),
            wanted=wanted,
            nodes={"w1": "w1", "w2": "w2"},
            remotes={"w2": {"media": "/other"}},
        )
