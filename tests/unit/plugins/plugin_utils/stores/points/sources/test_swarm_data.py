# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, data_play, mount, swarm_of
from ansible_collections.quorate.swarm.tests.unit.workloads import volume

TASK = "kzrip8fgtwjk06yeeed7dm171"


def items(*apps, **more):
    return {str(each): each for each in swarm_of(data_play(*apps, **more)).items}


def slots(*apps, **more):
    return {name: {use.service: use.slots for use in each.uses} for name, each in items(*apps, **more).items()}


def test_volumes_belong_to_the_slots_that_mount_them():
    queue = app("queue", "q-{{.Task.Slot}}", on=["w1", "w2", "w1"])
    assert slots(queue, volumes={"w1": ["q-1", "q-2", "q-3", "q-old"], "w2": ["q-2"]}) == {
        "volume q-1 on w1": {"queue": [1]},
        "volume q-2 on w1": {"queue": []},
        "volume q-3 on w1": {"queue": [3]},
        "volume q-old on w1": {},
        "volume q-2 on w2": {"queue": [2]},
    }


@pytest.mark.parametrize(
    ("template", "name"),
    [
        ("{{.Service.Name}}-{{ .Node.Hostname }}", "agent-w1"),
        ("v-{{.Node.ID}}", "v-id-w1"),
        ("v-{{.Task.Slot}}", "v-id-w1"),
        ("v-{{.Service.ID}}", "v-id-agent"),
        ('v-{{index .Service.Labels "tier"}}', "v-gold"),
    ],
)
def test_templates_of_a_global_service(template, name):
    found = slots(app("agent", template, is_global=True), volumes={"w1": [name, "other"]})
    assert found == {f"volume {name} on w1": {"agent": [0]}, "volume other on w1": {}}


@pytest.mark.parametrize(
    ("template", "name"), [("{{.Task.Name}}", f"job.1.{TASK}"), ("job-{{ .Task.ID }}", f"job-{TASK}")]
)
def test_a_volume_for_each_task_does_not_make_others_anonymous(template, name):
    found = items(app("job", template), app("db", "job-results"), volumes={"w1": [name, "job-results"]})
    assert [each.obstacle for each in found.values()] == ["anonymous volume", ""]


def test_bind_mounts_are_where_tasks_are_and_not_of_the_system():
    found = items(app("web", "/srv/files/", "/var/run/docker.sock", mount("/srv/static", "/s", ReadOnly=True)))
    assert {name: each.is_expendable for name, each in found.items()} == {
        "bind mount /srv/files on w1": False,
        "bind mount /srv/static on w1": True,
    }


def test_a_silent_node_holds_what_its_tasks_mount():
    found = items(app("db", "db", volume("nas", type="nfs")), down=["w1"])
    assert {name: each.obstacle for name, each in found.items()} == {
        "volume db on w1": "",
        "volume nas on w1": "network volume",
    }


def test_a_volume_is_expendable_only_if_it_is_for_all_its_services():
    apps, volumes = (app("a", "cache"), app("b", "cache")), {"w1": ["cache"]}
    for declared, expected in ((["a:cache"], False), (["a:cache", "b:cache"], True), (["ca*"], True)):
        (found,) = items(*apps, volumes=volumes, swarm_disposable_volumes=declared).values()
        assert found.is_expendable is expected


@pytest.mark.parametrize(("data_root", "count"), [("/data/docker", 0), ("/var/lib/docker", 2)])
def test_an_agent_has_no_data_on_a_silent_node_either(data_root, count):
    agent = app("agent", "/data/docker/volumes", on=["w1", "w2"], is_global=True)
    assert len(items(agent, down=["w2"], data_root=data_root)) == count
