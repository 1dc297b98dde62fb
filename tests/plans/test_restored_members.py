# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After the restore of an archive, each host has the role and the labels that it had, or the run says otherwise."""

from __future__ import annotations

import pytest
from cases import RED, all_up
from interpreter import Run
from test_own_swarm import output_of, reinstall_with_init, site

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import DataCopy, HostStorage
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service, api_task

__all__ = ["site"]  # a fixture


def lose_swarm(site, archived):
    options = {"swarm_archive": str(site.add_archive(archived)), "restore_confirmed": True, "restore_host": "m1"}
    for host in list(site.world.hosts):
        site.world.lose(host)
    return options


@pytest.mark.parametrize("labels", [{}, {"site": "north"}])
def test_the_archive_of_one_manager_does_not_relabel_another(site, labels):
    site.world.add_swarm(RED, ["m1", "m2"])
    site.world.swarms[RED]["nodes"][site.world.hosts["m2"]["node"]]["labels"] = labels
    options = lose_swarm(site, "m2")
    options["restore_lost_managers"] = [site.world.hosts["m1"]["address"]]
    before = site.everything()
    run = Run(site.world, "restore", {**options, "restore_move_address": True})
    assert "restore_host=m2" in output_of(run)
    assert bool(run.failures) == bool(labels) == (site.everything() == before)


def test_a_worker_in_a_swarm_of_its_own_is_missing(site):
    site.world.add_swarm(RED, ["m1"], ["w1"])
    options = lose_swarm(site, "m1")
    reinstall_with_init(site, "w1")
    run = Run(site.world, "restore", options)
    assert run.failures and "run 'docker swarm leave --force' on w1" in output_of(run)
    site.world.leave("w1")
    assert not Run(site.world, "restore", options).failures
    assert site.world.hosts["w1"]["cluster"] == RED


def test_a_host_in_both_groups_is_a_manager(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    options = lose_swarm(site, "m1")
    assert not Run(site.world, "restore", {**options, "swarm_workers_group": "swarm_managers"}).failures
    assert all_up(site, 3, 3)


def add_waiting_services(monkeypatch, directories, **storage):
    """Add a service for each directory. They are not parked and wait for w1, which reports this storage."""
    applications = []
    for directory in directories:
        name = directory.rpartition("/")[2]
        container = {"Mounts": [{"Type": "bind", "Source": directory, "Target": "/data"}]}
        waiting = Task.from_api(api_task(name, "", state="pending"))
        applications.append((api_service(name, "node.hostname==w1", container=container), [waiting]))

    def applications_of(call):
        return applications if call.world.state(call.name) == "manager" else []

    def storage_facts(call):
        return HostStorage(call.name, call.host["node"] or "", **(storage if call.name == "w1" else {}))

    monkeypatch.setattr("simulated.workloads.applications_of", applications_of)
    monkeypatch.setattr("simulated.info.storage_facts", storage_facts)


@pytest.mark.parametrize(
    ("copies", "undecided", "joins"),
    [
        ([DataCopy("bind mount", "/srv/db")], [], True),
        ([DataCopy("bind mount", "/srv/db", is_empty=True)], [], False),
        ([DataCopy("bind mount", "/srv/db")], ["/srv/db"], False),
        ([], [], False),
    ],
    ids=["restored", "emptied", "other content", "not restored"],
)
def test_a_new_host_joins_if_it_has_the_directory_of_each_waiting_service(site, monkeypatch, copies, undecided, joins):
    site.world.add_swarm(RED, ["m1"], ["w1"])
    options = lose_swarm(site, "m1")
    copies = [DataCopy("bind mount", "/srv/wiki"), *copies]
    add_waiting_services(monkeypatch, ["/srv/wiki", "/srv/db"], copies=copies, undecided=undecided)
    output = output_of(Run(site.world, "restore", options))
    assert (site.world.hosts["w1"]["cluster"] == RED) == joins
    assert ("without the bind mount /srv/db" in output) != joins
    assert "without the bind mount /srv/wiki" not in output
