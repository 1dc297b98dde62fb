# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook prints each name correctly, although hosts, services, volumes and options share their names.

Each runs twice: with host names that mean nothing else, and with names that do. The outputs may differ only in those.
"""

from __future__ import annotations

import re

import pytest
from cases import CASES, RED, replay_with_data, restore_with_data, swarm_with_data
from simulated_site import Site

pytestmark = pytest.mark.slow

#: The names of an option, an ordinary word, services with their volumes, and a host in another swarm.
HOSTNAMES = {"m1": "wait_timeout", "m2": "swarm", "m3": "queue", "w1": "db", "w2": "web", "b1": "m3"}
UNIQUE = "-vm7"
#: The cases that every change has to pass. All playbooks print their names through the same code.
SAMPLE = ("backup_data", "health", "recover_quorum", "restore_with_data")
#: What differs from run to run: times, durations, keys and temporary names.
VARYING = r"\d{8}T\d{6}Z|\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d)?Z?|\[\d\d:\d\d\]|[\d.]+ k?[sB]\b|\b[0-9a-f]{8,}\b|ansible-local-\S+"
#: The places at which a message is about the host name itself.
ABOUT_HOST_NAME = rf"(replaces node |name of |archived manager |node\.hostname==)\w+{UNIQUE}"
ERROR = "lookup of db failed: unknown key replace_state, see ansible-playbook quorate.swarm.health"


def printed(site, playbook, options, *, fails=False):
    """The words of a run, and those of its plan if it needs a confirmation."""
    site.callback = "quorate.swarm.summary"
    site.environment |= {"QUORATE_SUMMARY_WAIT_NOTICE": "3600", "QUORATE_SUMMARY_WIDTH": "0"}
    unconfirmed = {name: value for name, value in options.items() if name != f"{playbook}_confirmed"}
    plan = site.play(playbook, **unconfirmed).output if unconfirmed != options else ""
    run = site.play(playbook, **options)
    assert bool(run.status) == fails, run.output
    text = re.sub(VARYING, "*", (plan + run.output).replace(str(site.controller.parent), ""))
    return [" ".join(line.split()) for line in text.splitlines()]


@pytest.fixture
def sites(tmp_path, ansible):
    for name in "ab":
        (tmp_path / name).mkdir()
    return Site(tmp_path / "a", ansible), Site(tmp_path / "b", ansible)


@pytest.mark.parametrize(
    "prepare",
    [
        pytest.param(case, id=case.__name__, marks=[] if case.__name__ in SAMPLE else pytest.mark.thorough)
        for case in (*CASES.values(), restore_with_data, replay_with_data)
    ],
)
def test_host_names_that_mean_something_else(sites, prepare):
    outputs = []
    for site, ending in zip(sites, (UNIQUE, ""), strict=True):
        site.world.hostnames = {host: hostname + ending for host, hostname in HOSTNAMES.items()}
        outputs.append(printed(site, prepare.__name__.removesuffix("_with_data"), prepare(site).options))
    unique, shared = outputs
    assert [line.replace(UNIQUE, "") for line in unique] == shared
    assert not [line for line in unique if UNIQUE in re.sub(ABOUT_HOST_NAME, "", line)]


def test_the_default_callback_uses_the_inventory_names_in_every_phase(site):
    site.world.hostnames = {host: hostname + UNIQUE for host, hostname in HOSTNAMES.items()}
    options = CASES["restore_data"](site).options | {"restore_data_confirmed": False}
    output = site.play("restore_data", **options).output
    own_lines = [line for line in output.splitlines() if not line.startswith(("fatal:", "[ERROR]"))]
    assert "volume queue-2" in output and "outlines" not in output
    assert not [line for line in own_lines if UNIQUE in line]


def test_a_service_and_a_volume_that_are_named_like_options_and_a_quoted_error(site):
    site.world.hostnames = HOSTNAMES
    options = swarm_with_data(site)
    applications = site.world.swarms[RED]["applications"]
    applications["replace_state"] = applications.pop("db") | {"source": "shared_volumes"}
    site.world.hosts["w1"]["data"]["shared_volumes"] = site.world.hosts["w1"]["data"].pop("db")
    site.add_recovery_point(options)
    for name in site.world.hosts:
        site.world.lose(name)
    site.world.hosts["w1"]["command_fails"] = ERROR
    options |= {"swarm_recovery_point": "latest", "restore_confirmed": True}
    output = "\n".join(printed(site, "restore", options, fails=True))
    assert "volume shared_volumes of replace_state was not restored" in output
    assert ERROR in output
    assert "restore_replace_state" not in output
    assert not re.search(r"volume swarm_shared_volumes|swarm_shared_volumes (of|on) ", output)
