# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps in which swarm_unlock_key replaces the raft keys."""

from __future__ import annotations

import contextlib

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import AUTOLOCK_NOTE
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.operations.keys import raft_key
from ansible_collections.quorate.swarm.plugins.modules import swarm_unlock_key
from ansible_collections.quorate.swarm.tests.unit.fake_engine import NO_LEADER
from ansible_collections.quorate.swarm.tests.unit.fake_host import NODE_KEY, OTHER_UNLOCK_KEY, UNLOCK_KEY, FakeHost


@pytest.fixture
def finishers(monkeypatch):
    """What a child process would do after a kill."""
    noted = []
    monkeypatch.setattr(raft_key, "finished_if_killed", lambda finish: contextlib.nullcontext(noted.append(finish)))
    return noted


@pytest.fixture(params=[UNLOCK_KEY, ""], ids=["autolock", "open"])
def host(request, tmp_path, api, clock, finishers):
    host = FakeHost(tmp_path / "docker", api).join(unlock_key=request.param)
    host.enabled_key = OTHER_UNLOCK_KEY
    host.next_raft_key = b"N" * 32
    return host


@pytest.fixture
def step(run_module):
    return lambda **options: run_module(swarm_unlock_key.main, **options)


def has_autolock(host):
    return bool(host.store["unlock_key"])


def switch(host):
    Engine().set_autolock(not has_autolock(host), usual=has_autolock(host))


@pytest.mark.parametrize("was_interrupted", [False, True])
def test_the_raft_key_is_replaced_and_autolock_is_as_usual(host, step, was_interrupted):
    usual = has_autolock(host)
    copy = host.state.path.parent / "quorate-swarm-node.key"
    original = (host.state.path / NODE_KEY).read_bytes()
    former = step(raft_key="prepare")["key_file"]["raft_key"]
    assert not step(former_raft_key=former, keep_key_file=False)["key_file"]["proven"]
    if was_interrupted:
        switch(host)
    assert step(raft_key="replace")["change"] == "replace_raft_key"
    assert (has_autolock(host), host.store["labels"], copy.read_bytes()) == (usual, {}, original)
    assert step(former_raft_key=former, keep_key_file=False)["key_file"]["proven"]
    assert not copy.exists()


def test_check_mode_changes_nothing(host, step):
    before = host.tree()
    assert step(raft_key="replace", check=True)["changed"]
    assert host.tree() == before


def test_it_is_not_combined_with_another_change(host, step):
    assert step(raft_key="replace", autolock=not has_autolock(host))["error"] == "refused"
    assert host.effects == []


def test_a_key_that_is_being_replaced_proves_nothing(host, step):
    pem = (host.state.path / NODE_KEY).read_bytes()
    host.write(NODE_KEY, pem.replace(b"\n\n", b"\nraft-dek-needs-rotation: true\n\n"))
    key_file = step(former_raft_key="rk1:other")["key_file"]
    assert (key_file["proven"], key_file["raft_key"]) == (False, None)


def test_an_election_does_not_leave_autolock_switched(host, step, api):
    usual = has_autolock(host)
    update = api.answers["POST /swarm/update"]
    answers = [update, lambda request: [500, {"message": NO_LEADER}], update]
    api.answers["POST /swarm/update"] = lambda request: answers.pop(0)(request)  # noqa: PLW0108 -- another answer each time
    assert not step(raft_key="replace").get("failed")
    assert (has_autolock(host), answers) == (usual, [])


def test_the_child_of_a_killed_module_switches_autolock_back(host, step, finishers):
    usual = has_autolock(host)
    step(raft_key="replace")
    switch(host)
    assert AUTOLOCK_NOTE in host.store["labels"]
    with pytest.raises(Refused, match="quorate.swarm.renew_trust"):
        raft_key.require_usual_autolock(Engine().cluster(), "back up")
    finishers[0]()
    assert (has_autolock(host), host.store["labels"]) == (usual, {})
