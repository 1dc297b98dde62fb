# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is absent in an ordinary swarm, without any data being missing."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.service_needs import needs_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup.ledger import LedgerComparison
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Ledger
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
from ansible_collections.quorate.swarm.tests.unit.data_history import History
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, data_play, mount, swarm_of
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_task


def select(*apps, searched=None, **more):
    play = data_play(*apps, **{"swarm_data_select": ["all"], **more})
    if searched:
        play.register(
            "searched", {host: {"storage": {"hostname": host, "paths": own}} for host, own in searched.items()}
        )
    return DataSelection(swarm_of(play), play.shared)


def compare(selection, ledger=None):
    return LedgerComparison(selection, ledger or Ledger(), [], "point")


def ledger_after(selection):
    """The nodes of these tests keep no records of lineages."""
    ledger = compare(selection).next_ledger({item.key for item in selection.wanted}, [])
    return dataclasses.replace(ledger, data=[dataclasses.replace(each, is_marked=False) for each in ledger.data])


def with_runs(made, *runs):
    """Give a service ended tasks, oldest first, each as its node and its state."""
    for day, (node, state) in enumerate(runs, 1):
        task = api_task(made.service["Spec"]["Name"], node, state=state, desired="shutdown")
        made.tasks.append({**task, "CreatedAt": f"2020-01-0{day}T00:00:00Z"})
    return made


@pytest.mark.parametrize("had_data", [False, True])
def test_a_worker_that_is_off_fails_the_backups_only_if_it_had_data(tmp_path, had_data):
    swarm = History(tmp_path)
    swarm.run("db", "w1")
    if had_data:
        swarm.run("old", "w2")
        del swarm.services["old"]
    swarm.back_up()
    swarm.down.add("w2")
    for dummy in range(2):
        assert bool(swarm.back_up().point.failures) is had_data
        assert any(note.startswith("w2 had no data") for note in swarm.notes) is not had_data


def test_a_worker_that_has_run_a_task_with_a_volume_since_may_have_data():
    ledger = ledger_after(select(app("db", "db"), volumes={"w1": ["db"]}))
    later = select(with_runs(app("db", "db"), ("w2", "rejected")), volumes={"w1": ["db"]}, down=["w2"])
    assert "the volumes of node w2" in compare(later, ledger).failures[0]


def test_a_service_that_has_never_started_is_named_as_skipped():
    selection = select(app("trial", "new", on=[""]))
    assert selection.skipped == ["volume new (trial): no node has it, and the service has not started"]


def test_a_parked_service_lacks_its_data():
    parked = app("db", "db", on=[""])
    parked.service["Spec"]["Labels"]["quorate.swarm.parked"] = "{}"
    assert "is on no node" in compare(select(parked)).failures[0]


@pytest.mark.parametrize(("label", "has_left"), [("true", False), ("false", True)])
def test_only_a_job_may_run_on_another_node(label, has_left):
    def after(*nodes):
        made = app("dump", "dumps")
        made.service["Spec"]["Labels"]["quorate.swarm.job"] = label
        made.tasks.clear()
        with_runs(made, *((node, "complete") for node in nodes))
        return select(made, volumes={node: ["dumps"] for node in nodes})

    later = after("w1", "w2")
    ledger = ledger_after(after("w1"))
    comparison = compare(later, ledger)
    assert ["has left its volume" in each for each in comparison.failures] == [True] * has_left
    current = [item.node.hostname for item in later.wanted if comparison.uses_of(item)[0].slots]
    assert current == ["w1" if has_left else "w2"]


@pytest.mark.parametrize("found", [[], ["/srv/wiki"]])
def test_the_bind_mount_of_a_stopped_service_is_searched_for(found):
    wiki = app("wiki", "/srv/wiki", on=[], constraints=["node.role==worker"])
    assert select(wiki, swarm_data_bind_mounts=True).searches == {"w1": ["/srv/wiki"], "w2": ["/srv/wiki"]}
    selection = select(wiki, swarm_data_bind_mounts=True, searched={"w1": [], "w2": found})
    assert list(map(str, selection.wanted)) == [f"bind mount {path} on w2" for path in found]
    assert compare(selection).failures == []


def test_a_search_that_a_node_has_not_answered_proves_nothing():
    selection = select(app("wiki", "/srv/wiki", on=[]), swarm_data_bind_mounts=True, searched={"w1": []})
    assert "is unknown" in compare(selection).failures[0]


@pytest.mark.parametrize(
    ("mounted", "options", "is_wanted"),
    [
        (mount("/etc/dokploy"), {}, True),
        (mount("/etc/dokploy", ReadOnly=True), {}, False),
        (mount("/var/run/docker.sock"), {}, False),
        (mount("/etc/dokploy"), {"swarm_data_bind_mounts": False}, False),
        (mount("/etc/dokploy"), {"swarm_disposable_volumes": ["/etc/dokploy"]}, False),
        (mount("/etc/dokploy"), {"swarm_data_select": ["service/app"]}, True),
    ],
)
def test_the_writable_bind_mount_of_a_failing_service_is_backed_up(mounted, options, is_wanted):
    failed = app("app", mounted)
    failed.tasks[0]["Status"]["State"] = "failed"
    assert [str(item) for item in select(failed, **options).wanted] == ["bind mount /etc/dokploy on w1"] * is_wanted


def test_a_declined_bind_mount_of_a_working_service_is_left_to_the_readiness():
    selection = select(app("app", "/etc/dokploy"), swarm_data_bind_mounts=False)
    (need,) = needs_of(selection, compare(selection)).services["app"].data
    assert "swarm_data_bind_mounts" in need.reason and not selection.notes
