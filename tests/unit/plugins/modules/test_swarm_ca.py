# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
import yaml

from ansible_collections.quorate.swarm.plugins.module_utils.moment import days_since
from ansible_collections.quorate.swarm.plugins.module_utils.state import certificates
from ansible_collections.quorate.swarm.plugins.modules import swarm_ca as module
from ansible_collections.quorate.swarm.tests.unit.conftest import RunModule
from ansible_collections.quorate.swarm.tests.unit.fake_engine import (
    NO_LEADER,
    FakeApi,
    FakeSwarm,
    Request,
    api_node,
    managers,
    recorded,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock

#: Two root CAs of real swarms.
OLD, NEW = (recorded(engine, "leader")["/swarm"][1]["TLSInfo"]["TrustRoot"] for engine in ("20.10", "28.5"))  # type: ignore[index]


class RotatingSwarm(FakeSwarm):
    """A swarm whose nodes have followed a rotation after so many looks.

    Attributes:
        asked: The parameters and the settings of the root CA of each request for a rotation.
    """

    def __init__(self, nodes: list[dict[str, Any]]) -> None:
        super().__init__(nodes)
        self.root_ca, self.looks, self.rotates = OLD, 3, False
        self.config: dict[str, Any] = {"NodeCertExpiry": 9}
        self.asked: list[tuple[dict[str, Any], dict[str, Any]]] = []

    def install(self, api: FakeApi) -> RotatingSwarm:
        super().install(api)
        api.answers.update({"GET /swarm": self.tell, "/swarm": self.tell, "POST /swarm/update": self.rotate})
        return self

    def tell(self, dummy: Request) -> list[Any]:
        if self.rotates:
            self.looks -= 1
            if not self.looks:
                self.root_ca, self.rotates = NEW, False
        return [
            200,
            {
                "ID": "the-cluster",
                "Version": {"Index": 7},
                "Spec": {"CAConfig": self.config},
                "TLSInfo": {"TrustRoot": self.root_ca},
                "RootRotationInProgress": self.rotates,
            },
        ]

    def rotate(self, request: Request) -> list[Any]:
        self.asked.append((request.params, request.body["CAConfig"]))
        self.rotates, self.looks = True, self.looks or 3
        return [200, None]


@pytest.fixture
def swarm(api: FakeApi, clock: Clock) -> RotatingSwarm:
    return RotatingSwarm([*managers(3), api_node("w1")]).install(api)


def age(pem: str) -> float:
    return days_since(certificates.issued(pem.encode()))


def test_a_rotation_replaces_both_join_tokens_and_is_waited_for(swarm: RotatingSwarm, run_module: RunModule) -> None:
    result = run_module(module.main, older_than=0)
    assert result["changed"]
    assert result["root_ca_sha256"] == certificates.digest(NEW.encode())
    assert set(result) - {"invocation", "changed"} == set(yaml.safe_load(module.RETURN))
    tokens = {"rotateWorkerToken": "true", "rotateManagerToken": "true"}
    assert swarm.asked == [({"version": 7, **tokens}, {"NodeCertExpiry": 9, "ForceRotate": 1})]


def test_a_young_root_ca_stays(swarm: RotatingSwarm, run_module: RunModule) -> None:
    result = run_module(module.main, older_than=age(OLD) + 1)
    assert (result["changed"], result["root_ca_issued"]) == (False, certificates.issued(OLD.encode()))
    assert swarm.asked == []


def test_one_that_runs_is_waited_for_first(swarm: RotatingSwarm, run_module: RunModule) -> None:
    """Another one only follows when the new root CA is old as well, as after a rotation that had waited for a node."""
    swarm.rotates = True
    assert run_module(module.main, older_than=age(NEW) + 1)["changed"]
    assert swarm.asked == []
    swarm.rotates, swarm.looks = True, 3
    assert run_module(module.main, older_than=0)["changed"]
    assert len(swarm.asked) == 1


def test_check_mode(swarm: RotatingSwarm, run_module: RunModule) -> None:
    assert run_module(module.main, check=True, older_than=0)["changed"]
    assert swarm.asked == []


@pytest.mark.parametrize(
    ("nodes", "cause"),
    [
        ([*managers(3), api_node("w1", state="down")], "w1 (id-w1) is down"),
        ([*managers(3, reachability="unreachable")], "m3 (id-m3) is unreachable"),
    ],
)
def test_a_node_that_is_not_there(api: FakeApi, clock: Clock, run_module: RunModule, nodes: Any, cause: str) -> None:
    swarm = RotatingSwarm(nodes).install(api)
    result = run_module(module.main, older_than=0)
    assert (result["failed"], result["error"]) == (True, "refused")
    assert cause in result["msg"]
    assert "quorate.swarm.remove_node" in result["msg"]
    assert swarm.asked == []


def test_an_external_ca(swarm: RotatingSwarm, run_module: RunModule) -> None:
    swarm.config = {"ExternalCAs": [{"Protocol": "cfssl", "URL": "https://ca"}]}
    result = run_module(module.main, older_than=0)
    assert "an external CA issues the certificates" in result["msg"]
    assert swarm.asked == []


def test_a_node_that_does_not_follow(swarm: RotatingSwarm, run_module: RunModule) -> None:
    swarm.looks = -1
    result = run_module(module.main, older_than=0, wait_timeout=9)
    assert (result["failed"], result["error"]) == (True, "timed_out")
    assert "not all have a new certificate after 9 s" in result["msg"]
    assert "BEGIN" not in result["msg"]
    swarm.nodes["id-w1"]["Status"]["State"] = "down"
    assert "w1 (id-w1) is down" in run_module(module.main, older_than=0, wait_timeout=9)["msg"]


def test_no_rotation_begins_without_a_list_of_the_nodes(api, swarm, run_module):
    api.answers["/nodes"] = [500, {"message": NO_LEADER}]
    assert run_module(module.main, older_than=0)["failed"]
    assert swarm.asked == []
