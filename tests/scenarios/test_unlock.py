# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The managers of a swarm with autolock lose their power and are unlocked: all of them, all but one, and only one."""

from __future__ import annotations

import base64
import re

import pytest
from conftest import LabFactory
from helpers.backup import SWITCH, engine_started, is_healthy, nodes, wait_until_healthy
from helpers.power import cut_power, prepared, state
from helpers.runner import AnsibleRun, RunModule, RunPlaybook

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

WRONG_KEY = "SWMKEY-1-" + base64.b64encode(bytes(32)).decode().rstrip("=")
FINGERPRINT = r"uk1:[0-9a-f]{32}"
MANAGERS = ("m1", "m2", "m3")


@pytest.fixture(scope="module")
def lab(lab_factory: LabFactory) -> Lab:
    """Three managers with autolock; every test begins with a power cut."""
    return prepared(lab_factory(managers=3, workers=0, autolock=True))


def unlock(
    lab: Lab, playbook: RunPlaybook, *keys: str | None, check_rc: bool = True, check: bool = False
) -> AnsibleRun:
    """Run the playbook, with the key of the swarm when no other is given."""
    args = ["--check"] if check else []
    return playbook(lab, "unlock", {"swarm_unlock_keys": list(keys or (WRONG_KEY, lab.unlock_key))}, args, check_rc)


def report(run: AnsibleRun) -> dict[str, str]:
    """What was said of each swarm and host, by "swarm" or the name of the host; one swarm only."""
    lines = [line.split(": ", 1) for line in run.told("Report the result for each swarm and host")]
    assert lines, run.readable()[-4000:]
    return {"swarm" if about.startswith("swarm ") else about.replace("host ", ""): words for about, words in lines}


def changed(run: AnsibleRun) -> set[str]:
    return {name for name, numbers in run.recap.items() if numbers["changed"]}


def unlock_requests(host: Host) -> int:
    """How many requests to unlock the engine of *host* has got since its boot, by its log."""
    log = host.run(["journalctl", "--boot", "--unit=docker", "--output=cat"]).stdout
    assert re.search(r"GET.*/v[\d.]+/info", log), "the engine does not log its requests"
    return len(re.findall(r"POST.*/v[\d.]+/swarm/unlock", log))


def is_stuck(host: Host) -> bool:
    """Whether an unlock without a key, which an engine refuses at once, hangs."""
    try:
        status, dummy = host.api("POST", "/swarm/unlock", {"UnlockKey": ""}, timeout=3)
    except TimeoutError:
        return True
    assert status in (400, 409)
    return False


def survive_a_power_cut(lab: Lab, playbook: RunPlaybook) -> None:
    cut_power(lab, *MANAGERS)
    run = unlock(lab, playbook)
    wait_until_healthy(lab.hosts["m1"])
    told = report(run)
    assert re.fullmatch(r"has a quorum, [23] of 3 managers reachable", told.pop("swarm"))
    assert sorted(told) == list(MANAGERS)
    assert all(re.fullmatch(f"unlocked with key {FINGERPRINT}", words) for words in told.values()), told
    assert changed(run) == set(MANAGERS)
    assert all(unlock_requests(host) for host in lab.hosts.values())

    before = {name: engine_started(host) for name, host in lab.hosts.items()}
    run = unlock(lab, playbook)
    assert changed(run) == set()
    assert report(run) == {
        "swarm": "has a quorum, 3 of 3 managers reachable",
        **dict.fromkeys(MANAGERS, "was not locked"),
    }
    assert {name: engine_started(host) for name, host in lab.hosts.items()} == before
    assert is_healthy(lab.hosts["m1"])


@pytest.mark.recovery
def test_power_cut(lab: Lab, playbook: RunPlaybook) -> None:
    survive_a_power_cut(lab, playbook)


@pytest.mark.matrix
def test_power_cut_on_the_newest_engine(lab_factory: LabFactory, playbook: RunPlaybook) -> None:
    with lab_factory(managers=3, workers=0, autolock=True, engine="28.5") as newest:
        survive_a_power_cut(prepared(newest), playbook)


def test_wrong_key_is_refused_before_the_engine_is_asked(lab: Lab, playbook: RunPlaybook) -> None:
    cut_power(lab, *MANAGERS)
    run = unlock(lab, playbook, WRONG_KEY, check_rc=False)
    assert run.rc != 0
    told = report(run)
    assert told.pop("swarm") == "FAILED: no quorum: 0 of 3 managers known to be unlocked, 2 needed"
    for words in told.values():
        assert re.match(f"FAILED: .*none of these keys matches: {FINGERPRINT}. Add the key", words)
    assert changed(run) == set()
    assert [unlock_requests(host) for host in lab.hosts.values()] == [0, 0, 0]
    assert {state(host) for host in lab.hosts.values()} == {"locked"}

    # check mode tells which key would fit, and asks the engines as little
    run = unlock(lab, playbook, check=True)
    told = report(run)
    assert told.pop("swarm") == "3 of 3 managers would be unlocked"
    assert all(re.fullmatch(f"would be unlocked with key {FINGERPRINT}", words) for words in told.values()), told
    assert [unlock_requests(host) for host in lab.hosts.values()] == [0, 0, 0]


def test_the_key_is_read_on_a_manager_that_has_the_quorum(lab: Lab, playbook: RunPlaybook) -> None:
    cut_power(lab, *MANAGERS)
    for_two = ["--limit", "m1,m2"]
    playbook(lab, "unlock", {"swarm_unlock_keys": [lab.unlock_key]}, for_two)
    refused = unlock(lab, playbook, WRONG_KEY, check_rc=False)
    host, command = re.findall(r"Print it on (\w+): ([\w -]+)\.", refused.stdout)[0]
    (key,) = re.findall(r"SWMKEY-1-\S+", lab.hosts[host].run(command).stdout)
    unlock(lab, playbook, key)
    assert state(lab.hosts["m3"]) != "locked"


def test_one_manager_is_missing(lab: Lab, playbook: RunPlaybook) -> None:
    cut_power(lab, "m1", "m2")
    run = unlock(lab, playbook)
    told = report(run)
    assert (told["swarm"], told["m3"]) == (
        "has a quorum, 2 of 3 managers reachable",
        "skipped, it cannot be reached",
    )
    standings = nodes(lab.hosts["m1"])
    assert sorted((standings["m1"], standings["m2"])) in (["leader", "reachable"], ["leader", "unknown"])

    # the one that comes late is unlocked like any other, here by a playbook of somebody else, with names of their own
    lab.hosts["m3"].start()
    role = {
        "role": "quorate.swarm.unlock",
        "vars": {"swarm_unlock_keys": "{{ our_keys.values() | list }}"},
    }
    plays = [{"hosts": "masters", "gather_facts": False, "tags": ["boot"], "roles": [role]}]
    run = playbook(lab, plays, {"our_keys": {"new": WRONG_KEY, "old": lab.unlock_key}}, groups={"masters": MANAGERS})
    assert changed(run) == {"m3"}
    assert re.fullmatch(f"unlocked with key {FINGERPRINT}", report(run)["m3"])
    wait_until_healthy(lab.hosts["m3"])


def test_only_one_manager_is_left(lab: Lab, playbook: RunPlaybook, module: RunModule) -> None:
    cut_power(lab, "m1")
    host = lab.hosts["m1"]
    run = unlock(lab, playbook, check_rc=False)
    assert run.rc != 0
    told = report(run)
    assert told["swarm"] == "FAILED: no quorum: 1 of 3 managers known to be unlocked, 2 needed"
    assert re.match(f"unlocked with key {FINGERPRINT} and waits for the others; until they are unlocked", told["m1"])
    assert told["m2"] == told["m3"] == "skipped, it cannot be reached"

    # it is unlocked and works on the request that nobody waits for; containers do not mind
    assert (state(host), is_stuck(host)) == ("pending", True)
    assert host.docker("ps", "--all", "--quiet", timeout=5) == ""
    again = module(lab, "m1", "swarm_unlock", unlock_keys=[lab.unlock_key], wait_timeout=0)
    assert (again["changed"], again["outcome"], again["stuck"]) == (False, "already_unlocked", True)
    assert (again["state"], again["quorum"]) == ("quorum_lost", {"managers": 3, "majority": 2, "reachable": None})

    # a second manager brings the quorum, and that frees the first one, whose engine was not touched
    started = engine_started(host)
    lab.hosts["m2"].start()
    run = unlock(lab, playbook)
    assert report(run)["swarm"] == "has a quorum, 2 of 3 managers reachable"
    assert changed(run) == {"m2"}
    wait_until(lambda: not is_stuck(host), timeout=10, what="the control lock of m1")
    assert engine_started(host) == started


def test_restart_if_stuck(lab: Lab, playbook: RunPlaybook) -> None:
    cut_power(lab, "m1")
    host = lab.hosts["m1"]
    options = {"swarm_unlock_keys": [lab.unlock_key], "unlock_restart_if_stuck": True}
    run = playbook(lab, "unlock", options, check_rc=False)
    assert report(run)["m1"] == "FAILED: locked again by the restart of its engine"
    assert report(run)["swarm"] == "FAILED: no quorum: 0 of 3 managers known to be unlocked, 2 needed"
    assert changed(run) == {"m1"}
    assert (state(host), is_stuck(host)) == ("locked", False)
    assert host.run(f"systemctl list-units --all --plain --no-legend '{SWITCH}*'").stdout == ""


def test_the_module_restarts_an_engine_that_waits_for_a_quorum(lab_factory, module):
    lab = lab_factory(managers=2, workers=0, autolock=True)
    for host in lab.hosts.values():
        host.kill()
    lab.hosts["m1"].start()
    result = module(lab, "m1", "swarm_unlock", unlock_key=lab.unlock_key, wait_timeout=0, restart_if_stuck=True)
    assert (result.get("outcome"), result["state"], result.get("stuck")) == ("locked_again", "locked", False), result
    assert state(lab.hosts["m1"]) == "locked"
