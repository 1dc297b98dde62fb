# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import socket
import urllib.request

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, SwarmError
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output import heartbeat
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.heartbeat import (
    Monitor,
    Signal,
    monitor_for,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.heartbeat_verdict import (
    STATE,
    failures_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.heartbeat_urls import MonitorUrls
from ansible_collections.quorate.swarm.tests.unit.fake_monitor import TOKEN, running_monitor

UNKNOWN = TOKEN.replace("beef", "dead")


@pytest.fixture
def monitor(monkeypatch):
    monkeypatch.setattr(heartbeat, "RETRY_DELAYS", (0, 0))
    with running_monitor() as running:
        yield running


def error_of(url):
    with pytest.raises(SwarmError) as raised:
        Monitor.parse(url).send(Signal.FAILURE, "full")
    assert TOKEN[:8] not in str(raised.value)
    return str(raised.value)


@pytest.mark.parametrize(
    "path", ["ping/{}", "ping/{}/", "ping/{}?create=1#x", "api/push/{}", "api/push/{}?status=up&msg=OK&ping="]
)
def test_the_monitor_records_the_outcome_and_the_message(monitor, path):
    message = "Größe: 100% &status=up #1"
    for signal in Signal:
        Monitor.parse(f" '{monitor.base}/{path.format(TOKEN)}'\n").send(signal, message)
    logged = [("log", message)] if path.startswith("ping") else []
    assert monitor.events == [("up", message), ("down", message), *logged]


@pytest.mark.parametrize("failure", ["/ping/{}?state=fail&a=%7e+", "/api/push/{}?status=down&msg=own&ping="])
def test_a_failure_url_is_requested_unchanged_and_no_path_is_guessed(monitor, failure):
    paths = [f"/ping/{TOKEN}?state=complete", failure.format(TOKEN)]
    urls = MonitorUrls(*(monitor.base + path for path in paths))
    for signal in (Signal.SUCCESS, Signal.FAILURE):
        monitor_for(urls, signal).send(signal, "full")
    assert [target for target, dummy in monitor.requests] == paths
    assert monitor_for(urls, Signal.LOG) is None


def test_an_error_names_the_failure_url(monitor):
    with pytest.raises(SwarmError, match="Set swarm_heartbeat_failure_url to the URL"):
        monitor_for(MonitorUrls("", f"{monitor.base}/ping/{UNKNOWN}"), Signal.FAILURE).send(Signal.FAILURE, "full")
    assert monitor_for(MonitorUrls("", monitor.kuma), Signal.SUCCESS) is None


def test_the_message_is_one_short_line_without_secrets(monitor):
    key = "SWMKEY-1-" + "A" * 43
    Monitor.parse(monitor.kuma).send(Signal.FAILURE, f"rest:https://me:hunter2@nas/\n{key} " + "x" * 5000)
    message = monitor.events[0][1]
    assert len(message) == 300
    assert not any(word in message for word in ("hunter2", key, "\n"))


def test_credentials_in_the_url_are_sent_as_in_rfc_7617(monitor):
    Monitor.parse(monitor.healthchecks.replace("//", "//Aladdin:open%20sesame@")).send(Signal.SUCCESS, "")
    assert monitor.requests == [(f"/ping/{TOKEN}", "Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==")]


@pytest.mark.parametrize(
    ("path", "words"),
    [
        (f"ping/{UNKNOWN}", "HTTP 404 Not Found"),
        (f"hosted/{UNKNOWN}", "no active check"),
        (f"api/push/{UNKNOWN}", "HTTP 404"),
        (f"api/psuh/{TOKEN}?status=up", "a web page"),
        (f"api/psuh/{TOKEN}", "HTTP 404"),
    ],
)
def test_an_unknown_url_is_an_error_and_is_not_repeated(monitor, path, words):
    assert words in error_of(f"{monitor.base}/{path}")
    assert len(monitor.requests) == 1


def test_a_redirect_does_not_turn_a_failure_into_a_success(monitor):
    monitor.next_answers = [(302, "")]
    assert "HTTP 302" in error_of(monitor.kuma)
    assert monitor.events == []


def test_a_busy_monitor_is_tried_three_times(monitor):
    monitor.next_answers = [(503, "")] * 3 + [(429, ""), (200, "OK (rate limited)")]
    assert "HTTP 503" in error_of(monitor.healthchecks)
    Monitor.parse(monitor.healthchecks).send(Signal.SUCCESS, "")
    assert monitor.states == ["up"]


def test_connection_errors_are_named(monitor, monkeypatch):
    assert "TLS failed" in error_of(monitor.kuma.replace("http:", "https:"))
    monkeypatch.setattr(heartbeat, "TIMEOUT", 0.05)
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{silent.getsockname()[1]}/{TOKEN}"
        assert "Connection refused" in error_of(url)
        silent.listen()
        assert "no answer within" in error_of(url)


@pytest.mark.parametrize("url", ["monitor/x", "file:///x", "http://", "http://[", "http://a:b/", "http://a/ b", ["x"]])
def test_other_values_are_refused(url):
    with pytest.raises(Refused, match="not an http or https URL"):
        Monitor.parse(url)


GOOD = {
    "__backup_info": {"failed": True, "msg": "tolerated"},
    "__backup_plan": {"decided_at": 1},
    "backup_result": {"decided_at": 2, "failures": []},
    STATE: "finished",
}


@pytest.mark.parametrize(
    ("hosts", "reason"),
    [
        ({"m1": GOOD, "outside the role": {}}, ""),
        ({"m1": {**GOOD, "backup_result": {"decided_at": 2, "failures": ["Full.", "Locked."]}}}, "Full. Locked."),
        ({"m1": {**GOOD, "__backup_plan": {"failed": True, "msg": "refused"}}}, "refused"),
        ({"m1": {**GOOD, "__backup_info": {}, "__backup_plan": {"decided_at": 3}}}, "the run ended without a report."),
        ({"m1": GOOD, "m2": {STATE: "failed"}}, "a task failed on m2. See the output of the run."),
        ({"m1": GOOD, "m2": {"__backup_info": {}}}, "m2 failed or became unreachable."),
        ({"m1": {}}, "the run ended without a report."),
    ],
)
def test_success_needs_a_current_report_and_every_host(hosts, reason):
    assert " ".join(failures_of("backup", hosts, ["m1"])) == reason


def test_the_system_is_not_asked_for_proxies(monitor, monkeypatch):
    """On macOS, that crashes a forked process; see the warning in the documentation of urllib.request."""
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.setattr(urllib.request, "getproxies", lambda: pytest.fail("the system was asked"))
    Monitor.parse(monitor.healthchecks).send(Signal.SUCCESS, "")
    assert monitor.states == ["up"]
