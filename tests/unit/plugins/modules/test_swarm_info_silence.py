# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""swarm_info with an engine that hangs, is busy, or leaves one request unanswered."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import QUICK
from ansible_collections.quorate.swarm.plugins.module_utils.host.daemon import Daemon
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts import responsiveness
from ansible_collections.quorate.swarm.tests.unit.fake_engine import ENGINES
from ansible_collections.quorate.swarm.tests.unit.plugins.modules.test_swarm_info import (
    DOWN,
    HANG,
    LISTS,
    info,
    recorded,
)

pytestmark = pytest.mark.usefixtures("clock")


@pytest.fixture
def engine(api, monkeypatch, clock):
    """An engine whose service has long been active. Like the SDK, the client asks for the version when it connects."""
    state = SimpleNamespace(active_for=3600.0, latency=0.0)
    api.answers = {**recorded(ENGINES[-1], "leader"), "/containers/json": [200, []], "/volumes": [200, {}]}

    def connect(**options):
        if options["version"] == "auto":
            clock.now += min(state.latency, options["timeout"])
            if state.latency > options["timeout"]:
                raise HANG
        return api.connect(**options)

    monkeypatch.setattr("docker.APIClient", connect)
    monkeypatch.setattr(Daemon, "active_for", lambda daemon: state.active_for)
    monkeypatch.setattr(responsiveness, "time", SimpleNamespace(monotonic=clock.time))
    return state


@pytest.mark.parametrize(
    ("ping", "process"),
    [([200, "OK"], "containerd"), ([400, {"message": "too old"}], "containerd"), (HANG, "dockerd"), (DOWN, "dockerd")],
)
def test_a_hung_engine_is_asked_once(engine, api, run_module, clock, ping, process):
    engine.latency = 3600
    api.answers["/_ping"] = ping
    started = clock.now
    result = info(run_module, gather=[*LISTS, "disk"])
    assert (result["state"], result["engine"]["hung_process"]) == ("unsettled", process)
    assert [request.path for request in api.requests] == ["/_ping"]
    assert clock.now - started <= 15


def test_a_pinned_api_version_does_not_hide_it(engine, api, run_module):
    api.answers.update({"/version": HANG, "/_ping": [200, "OK"]})
    assert info(run_module, api_version="1.41")["engine"]["hung_process"] == "containerd"


@pytest.mark.parametrize(("active_for", "timeout"), [(0, 30), (3, 30), (3600, 5)])
def test_a_starting_engine_and_a_short_wait_prove_no_hang(engine, run_module, active_for, timeout):
    engine.latency = 3600
    engine.active_for = active_for
    result = info(run_module, settle_timeout=timeout)
    assert result["state"] == "unsettled" and "hung_process" not in result["engine"]


def test_a_busy_engine_gets_more_time(engine, api, run_module):
    engine.latency = QUICK + 3
    result = info(run_module)
    assert result["state"] == "manager" and "hung_process" not in result["engine"] and "unanswered" not in result
    assert min(request.timeout for request in api.requests) > engine.latency


def test_each_unanswered_request_shows_in_the_result(engine, api, run_module):
    gather = [*LISTS, "tasks", "containers", "workloads", "volumes", "applications"]
    complete = info(run_module, gather=gather)
    assert "unanswered" not in complete
    answers = dict(api.answers)
    paths = {request.path for request in api.requests}
    assert len(paths) > 8
    for path in paths:
        api.answers = {**{key: value for key, value in answers.items() if key.partition("?")[0] != path}, path: HANG}
        result = info(run_module, gather=gather)
        assert result["state"] == "unsettled" or "did not answer in time" in result["unanswered"][0], path
