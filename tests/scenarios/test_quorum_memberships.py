# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The number of managers that may fail is exact in memberships that were made by hand.

That many voting managers lose power, the leader first, and a write must succeed. After one more, it must fail.
"""

from __future__ import annotations

from collections.abc import Callable

import pytest
from conftest import LabFactory
from helpers.memberships import HandMade
from helpers.runner import RunModule

from quorate_lab.process import wait_until


def rejoined(swarm: HandMade) -> None:
    swarm.rejoin("m3")


def just_rejoined(swarm: HandMade) -> None:
    """The long heartbeat keeps the old entry ready, as it is for the first seconds in any swarm."""
    swarm.manager.docker("swarm", "update", "--dispatcher-heartbeat", "60s")
    swarm["m3"].run("systemctl restart docker.service")
    swarm.settle()
    swarm.rejoin("m3")


def rejoined_twice(swarm: HandMade) -> None:
    swarm.rejoin("m3")
    swarm.rejoin("m3")


def leader_rejoined(swarm: HandMade) -> None:
    swarm.rejoin(swarm.leader_first()[0])


def rejoined_as_worker(swarm: HandMade) -> None:
    swarm.rejoin("m3", "worker")


def founded_another_swarm(swarm: HandMade) -> None:
    swarm.leave("m3")
    swarm["m3"].docker("swarm", "init")


def promotion_interrupted(swarm: HandMade) -> None:
    swarm.lab.add("w1")
    swarm.join("w1", "worker")
    node_id = swarm.node_id("w1")
    swarm["w1"].kill()
    swarm.manager.docker("node", "promote", node_id)


def demotion_interrupted(swarm: HandMade) -> None:
    """The host never learns of its demotion, and comes back with the state of a manager."""
    swarm.lose("m3").kill()
    swarm.manager.docker("node", "demote", "m3")
    wait_until(lambda: len(swarm.members()) == len(swarm.voters), timeout=60, what="the demotion")
    swarm["m3"].start()


def reinstalled_with_new_name(swarm: HandMade) -> None:
    address = swarm.lose("m3").address
    swarm.lab.rm("m3")
    swarm.lab.add("m9", address)
    swarm.join("m9")


def cloned(swarm: HandMade) -> None:
    swarm["m3"].stop()
    swarm.lab.add("copy", disk_from="m3")
    swarm["m3"].start()


def locked(swarm: HandMade) -> None:
    swarm.lose("m3").run("systemctl restart docker.service")


def frozen(swarm: HandMade) -> None:
    swarm.lose("m3").pause()


def paused_and_drained(swarm: HandMade) -> None:
    swarm.manager.docker("node", "update", "--availability", "pause", "m2")
    swarm.manager.docker("node", "update", "--availability", "drain", "m3")


def leader_partitioned(swarm: HandMade) -> None:
    swarm.lab.partition([swarm.lose(swarm.leader_first()[0]).name])


def cannot_send(swarm: HandMade) -> None:
    """The leader's messages arrive, so Docker lists the manager as reachable, but its votes never leave."""
    swarm.lose("m3").run("iptables -A OUTPUT -p tcp --dport 2377 -j DROP")


@pytest.mark.parametrize(
    ("stage", "managers", "may_fail"),
    [
        (rejoined, 3, 0),
        (just_rejoined, 3, 0),
        (cannot_send, 3, 0),
        (rejoined_twice, 5, 1),
        (leader_rejoined, 4, 1),
        (rejoined_as_worker, 3, 0),
        (founded_another_swarm, 3, 0),
        (promotion_interrupted, 3, 1),
        (demotion_interrupted, 4, 1),
        (reinstalled_with_new_name, 4, 1),
        (cloned, 3, 1),
        (locked, 5, 1),
        (frozen, 5, 1),
        (paused_and_drained, 5, 2),
        (leader_partitioned, 5, 1),
    ],
)
def test_exactly_as_many_managers_may_fail_as_reported(
    lab_factory: LabFactory, module: RunModule, stage: Callable[[HandMade], None], managers: int, may_fail: int
) -> None:
    with lab_factory(managers, 0, stage is locked) as lab:
        swarm = HandMade(lab)
        stage(swarm)
        if stage is not just_rejoined:
            swarm.settle()
        reported = module(lab, swarm.manager.name, "swarm_info")["quorum"]["can_lose"]
        print(swarm.manager.docker("node", "ls"), f"\n{reported} may fail")
        if stage is just_rejoined:
            assert [node["Status"]["State"] for node in swarm.members()] == ["ready"] * 4

        for name in swarm.leader_first()[:reported]:
            swarm.lose(name).kill()
        swarm.await_write()

        swarm.lose(swarm.leader_first()[-1]).kill()  # a follower, so that no election can explain the failure
        assert not swarm.writes(), "one more manager could fail"
        assert reported == may_fail
