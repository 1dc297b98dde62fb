# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An engine drops the fields that the API version of a request lacks. No pinned version makes our updates lose one."""

from __future__ import annotations

import copy

import pytest
from helpers.backup import ask
from helpers.every_field import CONTAINER_COUNT, JOBS, deploy, provision

from quorate_lab.process import wait_until

OLD = "1.41"
#: The newest engine of the lab, unless the run is given the program of another.
NEWEST = "28.5"


@pytest.fixture(scope="module")
def lab(lab_factory, engine):
    lab = lab_factory(managers=1, workers=1, engine=engine if engine.startswith("/") else NEWEST)
    manager = lab.hosts["m1"]
    for host in lab.hosts.values():
        provision(host)
    wait_until(lambda: manager.docker("node", "ls").count("Ready") == 2, timeout=120, what="both nodes")
    deploy(manager, lab.hosts["w1"])
    wait_until(lambda: len(running_tasks(manager)) == CONTAINER_COUNT, timeout=180, what="all tasks")
    manager.docker("service", "rm", *JOBS)  # no hold is possible for them
    manager.docker("node", "update", "--label-add=zone=a", "m1")  # so the services on w1 need a hold
    return lab


def running_tasks(manager):
    return [task for task in ask(manager, "GET", "/tasks") if task["Status"]["State"] == "running"]


def specs(manager):
    return {service["Spec"]["Name"]: service["Spec"] for service in ask(manager, "GET", "/services")}


@pytest.mark.parametrize(
    ("options", "environment"),
    [({"api_version": OLD}, {}), ({}, {"DOCKER_API_VERSION": OLD})],
    ids=["option", "environment"],
)
def test_a_hold_and_its_release_keep_every_field(lab, playbook, options, environment):
    manager = lab.hosts["m1"]
    before = specs(manager)

    def set_hold(state):
        task = {"quorate.swarm.swarm_hold": {"node": "w1", "state": state, **options}, "environment": environment}
        playbook(lab, [{"hosts": "m1", "gather_facts": False, "become": True, "tasks": [task]}])

    set_hold("present")
    held = specs(manager)["full"]
    assert "quorate.swarm.hold" in held["Labels"]
    assert held["TaskTemplate"]["ContainerSpec"] == before["full"]["TaskTemplate"]["ContainerSpec"]
    set_hold("absent")
    assert specs(manager) == before


def test_the_engine_itself_drops_fields_at_that_version(lab):
    """Without this, the other tests would prove nothing."""
    manager = lab.hosts["m1"]
    twin = copy.deepcopy(specs(manager)["full"])
    twin.update(Name="twin", Mode={"Replicated": {"Replicas": 0}}, EndpointSpec={})
    ask(manager, "POST", f"/v{OLD}/services/create", twin)
    kept = specs(manager)["twin"]["TaskTemplate"]["ContainerSpec"]
    assert twin["TaskTemplate"]["ContainerSpec"]["OomScoreAdj"] == 100
    assert not kept.get("OomScoreAdj")
