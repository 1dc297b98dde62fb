# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restart brings back: standalone containers, and a manager that stays down."""

from __future__ import annotations

import os
import shutil

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import EngineError, Refused, TimedOut, WrongKey
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts.restart import (
    heal_down_node,
    restart_engine,
)
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts.standalone import (
    RECORD,
    remember_containers,
    start_containers,
)
from ansible_collections.quorate.swarm.plugins.module_utils.raft import store
from ansible_collections.quorate.swarm.plugins.module_utils.results.engine import ContainerStarts
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FIXTURES
from ansible_collections.quorate.swarm.tests.unit.fake_host import (
    NODE_KEY,
    OTHER_UNLOCK_KEY,
    UNLOCK_KEY,
    FakeHost,
    node_key_pem,
    raft_position,
)

OVERLAY, BRIDGE = "2jt0p6gm4hn0gyvm1wtvzf0f5", "f" * 64


class Machine(FakeHost):
    """A host whose containers stop with its engine, and whose node is down while is_down() says so."""

    def __init__(self, folder, api):
        super().__init__(folder, api)
        self.containers, self.errors, self.starts = {}, {}, 0
        self.is_down = lambda: False
        api.answers["/containers/json"] = lambda dummy: [200, [self.containers[name] for name in self.up]]

    @property
    def up(self):
        return sorted(name for name, each in self.containers.items() if each["State"]["Running"])

    def add(self, name, *, network=BRIDGE, auto_remove=False, labels=None):
        def inspect(dummy):
            return [200, self.containers[name]] if name in self.containers else [404, {"message": "No such container"}]

        self.containers[name] = {
            "Id": f"id-{name}",
            "Name": f"/{name}",
            "Labels": labels,
            "HostConfig": {"AutoRemove": auto_remove},
            "NetworkSettings": {"Networks": {"net": {"NetworkID": network}}},
        }
        self.api.answers[f"/containers/id-{name}/json"] = self.api.answers[f"/containers/{name}/json"] = inspect
        self.api.answers[f"POST /containers/id-{name}/start"] = lambda dummy: self.start(name)
        self.start(name)

    def start(self, name):
        if name in self.errors:
            return [500, {"message": self.errors[name]}]
        self.starts += 1
        self.containers[name]["State"] = {"Running": True, "StartedAt": f"2026-01-01T00:00:{self.starts:02}Z"}
        return [204, None]

    def stop_containers(self):
        self.containers = {name: each for name, each in self.containers.items() if not each["HostConfig"]["AutoRemove"]}
        for container in self.containers.values():
            container["State"]["Running"] = False

    def _switch_engine(self, action):
        self.stop_containers()
        return super()._switch_engine(action)

    def _nodes(self):
        nodes = super()._nodes()
        if self.is_down():
            self.me({"nodes": nodes})["Status"]["State"] = "down"
        return nodes

    def seen(self, **options):
        return self.as_seen(dead_man_timeout=300, **options)


@pytest.fixture
def machine(tmp_path, api, clock, monkeypatch):
    monkeypatch.setattr(store, "position", raft_position)
    return Machine(tmp_path, api).join()


def test_containers_start_in_their_original_order_and_lost_ones_are_named(machine):
    machine.add("vpn")
    machine.add("client", network=OVERLAY)
    machine.add("shell", auto_remove=True)
    machine.add("web.1", labels={"com.docker.swarm.task.id": "1"})
    restart_engine(machine.seen())
    warnings = []
    assert start_containers(machine.seen(warnings=warnings)) == ContainerStarts(
        started=["vpn", "client"], removed=["shell"]
    )
    assert machine.up == ["client", "vpn"]
    assert "shell was created with --rm" in warnings[0]
    assert RECORD not in machine.tree()


def test_an_attached_container_waits_for_unlock_and_activation_across_restarts(machine):
    machine.join(unlock_key=UNLOCK_KEY)
    machine.add("tool", network=OVERLAY)
    machine.change(lambda swarm: machine.me(swarm)["Spec"].update(Availability="drain"))
    restart_engine(machine.seen())
    assert "locked" in start_containers(machine.seen()).waiting["tool"]
    restart_engine(machine.seen(), unlock_key=UNLOCK_KEY)
    assert "drained" in start_containers(machine.seen()).waiting["tool"]
    machine.change(lambda swarm: machine.me(swarm)["Spec"].update(Availability="active"))
    assert (start_containers(machine.seen(check=True)).started, machine.up) == (["tool"], [])
    assert (start_containers(machine.seen()).started, machine.up) == (["tool"], ["tool"])


def test_a_container_that_the_user_has_started_and_stopped_since_stays_stopped(machine):
    machine.add("tool")
    restart_engine(machine.seen())
    machine.start("tool")
    machine.stop_containers()
    assert (start_containers(machine.seen()), machine.up) == (ContainerStarts(), [])


def test_a_container_that_ends_without_an_engine_stop_is_not_run_again(machine):
    machine.pid = os.getpid()
    machine.add("migration")
    remember_containers(machine.seen())
    machine.stop_containers()
    assert (start_containers(machine.seen()), machine.up) == (ContainerStarts(), [])
    assert RECORD not in machine.tree()


def test_a_failed_start_is_named_and_tried_again_by_the_next_run(machine):
    machine.add("proxy")
    machine.add("tool")
    restart_engine(machine.seen())
    machine.errors["proxy"] = "port is already allocated"
    with pytest.raises(EngineError, match="port is already allocated.*docker start proxy"):
        start_containers(machine.seen()).require_started()
    assert machine.up == ["tool"]
    machine.errors.clear()
    assert start_containers(machine.seen()).started == ["proxy"]


def test_the_dead_mans_switch_starts_containers_after_the_engine(machine):
    machine.add("tool")
    host = machine.seen()
    remember_containers(host)
    host.daemon.arm(seconds=300)
    assert machine.switch.index("systemctl start docker.service") < machine.switch.index("start id-tool")
    host.daemon.release()


def test_a_record_of_format_1_opens(machine, tmp_path):
    machine.add("tool")
    machine.stop_containers()
    shutil.copy(FIXTURES / "standalone-containers-1.json", tmp_path / RECORD)
    assert start_containers(machine.seen()).started == ["tool"]


@pytest.mark.parametrize("content", ['{"version": 2, "containers": []}', "", "[]"])
def test_an_unknown_record_is_refused_before_the_stop(machine, tmp_path, content):
    (tmp_path / RECORD).write_text(content)
    with pytest.raises(Refused, match=RECORD):
        restart_engine(machine.seen())
    assert machine.effects == []


def test_the_only_manager_is_healed_with_autolock(machine):
    machine.hostname = "m1"
    machine.join(managers=1, unlock_key=UNLOCK_KEY)
    machine.is_down = lambda: "start" not in machine.effects
    hidden = []
    assert (heal_down_node(machine.seen(check=True)), machine.effects) == (True, [])
    assert heal_down_node(machine.seen(hidden=hidden))
    assert (machine.effects, hidden) == (["arm", "stop", "start", "unlock", "disarm"], [UNLOCK_KEY])


def test_a_node_that_is_ready_for_a_moment_and_then_down_is_healed(machine, clock):
    written = clock.now + 0.3
    machine.is_down = lambda: clock.now > written and "start" not in machine.effects
    assert heal_down_node(machine.seen())


def test_a_node_that_reconnects_by_itself_is_left_alone(machine, clock):
    back = clock.now + 13
    machine.is_down = lambda: clock.now < back
    assert (heal_down_node(machine.seen()), machine.effects) == (False, [])


@pytest.mark.parametrize(
    "trouble, error, restarts",
    [
        (lambda machine: None, TimedOut, 2),
        (lambda machine: machine.write("state.json", b""), Refused, 0),
        (lambda machine: machine.write(NODE_KEY, node_key_pem(OTHER_UNLOCK_KEY)), WrongKey, 0),
        (
            lambda machine: machine.change(
                lambda swarm: swarm["nodes"][2]["ManagerStatus"].update(Reachability="unreachable")
            ),
            Refused,
            0,
        ),
    ],
)
def test_healing_gives_up_rather_than_making_it_worse(machine, trouble, error, restarts):
    machine.join(unlock_key=UNLOCK_KEY)
    machine.is_down = lambda: True
    trouble(machine)
    with pytest.raises(error):
        heal_down_node(machine.seen())
    assert (machine.effects.count("stop"), machine.condition) == (restarts, "manager")
