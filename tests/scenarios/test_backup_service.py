# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service that is stopped is that of the engine, however the site starts it."""

from __future__ import annotations

from contextlib import contextmanager

import pytest
from helpers.backup import archives, unit, wait_until_healthy

UNITS = "/etc/systemd/system"
DUMPS = "[Service]\nExecStart=/bin/sleep infinity\nExecStop=/bin/true\n"
ONESHOT = "[Service]\nType=oneshot\nRemainAfterExit=yes\n"
OVERRIDE = "docker.service.d/zz-site.conf"
REPLACED = "[Service]\nNotifyAccess=all\nKillMode=control-group\nExecStart=\nExecStart="
#: The value of service_name, and the unit files.
SETUPS = {
    "a wrapper that stays": ("docker", {OVERRIDE: f"{REPLACED}/bin/sh -c 'dockerd; true'\n"}),
    "a wrapper with a scope": ("docker", {OVERRIDE: f"{REPLACED}systemd-run --scope dockerd\n"}),
    "the name of the snap": (
        "snap.docker.dockerd",
        {"snap.docker.dockerd.service": "[Service]\nType=notify\nExecStart=/bin/sh -c 'exec dockerd'\n"},
    ),
    "a unit that calls systemctl": (
        "site",
        {"site.service": f"{ONESHOT}ExecStart=systemctl start docker\nExecStop=systemctl stop docker.socket docker\n"},
    ),
    "a unit that the engine is part of": (
        "site",
        {
            "site.service": f"[Unit]\nWants=docker.service\n{ONESHOT}ExecStart=/bin/true\n",
            "docker.socket.d/site.conf": "[Unit]\nPartOf=site.service\n",
        },
    ),
}


@pytest.fixture(scope="module")
def lab(lab_factory):
    return lab_factory(managers=1, workers=0)


@contextmanager
def running(host, service, files):
    for name, text in files.items():
        host.run(["install", "-D", "-m644", "/dev/null", f"{UNITS}/{name}"])
        (host.disk / UNITS[1:] / name).write_text(text)
    host.run(f"systemctl daemon-reload; systemctl reset-failed; systemctl start {service}")
    try:
        yield
    finally:
        host.run(f"systemctl stop {service}; cd {UNITS}; rm {' '.join(files)}; systemctl daemon-reload")


@pytest.fixture
def host(lab):
    host = lab.host("m1")
    host.run("systemctl reset-failed; systemctl restart docker.socket docker.service")
    wait_until_healthy(host)
    return host


def engine_pid(host):
    return (host.disk / "run/docker.pid").read_text()


def test_a_variable_of_another_role_does_not_stop_its_service(lab, host, playbook):
    site = {"backup_service_name": "dumps", "backup_directory": "/srv/dumps", "backup_allow_control_plane_outage": True}
    play = {"hosts": "m1", "gather_facts": False, "vars": site, "roles": ["quorate.swarm.backup"]}
    with running(host, "dumps", {"dumps.service": DUMPS}):
        dumps = unit(host, "dumps", "MainPID")
        engine = engine_pid(host)
        refused = playbook(lab, [play], check_rc=False)
        assert (refused.rc, unit(host, "dumps", "MainPID"), engine_pid(host)) == (2, dumps, engine)
        said = " ".join(refused.stdout.split())
        assert "backup_service_name by swarm_engine_service" in said
        assert "swarm_unrelated_variables" in said
        before = archives(host)
        playbook(lab, [play], {"swarm_unrelated_variables": ["backup_service_name", "backup_directory"]})
        assert unit(host, "dumps", "MainPID") == dumps
    assert engine_pid(host) != engine
    assert len(archives(host)) == len(before) + 1


def test_no_module_stops_or_starts_another_service(lab, host, module):
    archive = module(lab, "m1", "swarm_backup", method="hot")["archive"]
    calls = [
        ("swarm_engine", {"state": "stopped", "allow_unstartable": True}),
        ("swarm_engine", {"state": "restarted"}),
        ("swarm_backup", {"allow_control_plane_outage": True, "check_mode": True}),
        ("swarm_restore", {"archive": archive, "replace_state": True}),
    ]
    with running(host, "dumps", {"dumps.service": DUMPS}):
        before = unit(host, "dumps", "MainPID")
        for name, options in calls:
            result = module(lab, "m1", name, service_name="dumps", **options)
            assert "the engine runs in docker.service" in result.get("msg", ""), result
        assert unit(host, "dumps", "MainPID") == before


def test_a_backup_fails_if_the_engine_survives_the_stop(lab, host, module):
    before = archives(host)
    with running(host, "site", {"site.service": f"{ONESHOT}ExecStart=/bin/true\nExecStop=/bin/true\n"}):
        result = module(lab, "m1", "swarm_backup", service_name="site", allow_control_plane_outage=True)
        assert unit(host, "site", "ActiveState") == {"ActiveState": "active"}
    assert "is still running" in result.get("msg", ""), result
    assert archives(host) == before


@pytest.mark.parametrize("setup", SETUPS)
def test_an_engine_that_is_started_in_another_way_is_restarted(lab, host, module, setup):
    service, files = SETUPS[setup]
    host.run("systemctl stop docker.socket docker.service")
    with running(host, service, files):
        host.run("until docker info; do sleep 0.2; done")
        before = engine_pid(host)
        result = module(lab, "m1", "swarm_engine", state="restarted", service_name=service)
        assert not result.get("failed"), result
        assert engine_pid(host) != before


def test_an_alias_names_the_same_service(lab, host, module):
    host.run(f"ln -s /lib/systemd/system/docker.service {UNITS}/moby.service; systemctl daemon-reload")
    before = engine_pid(host)
    assert not module(lab, "m1", "swarm_engine", state="restarted", service_name="moby").get("failed")
    assert engine_pid(host) != before


def test_a_stopped_engine_is_neither_refused_nor_started_by_check_mode(lab, host, module):
    host.run("systemctl stop docker.service")
    started = unit(host, "docker", "ExecMainStartTimestampMonotonic")
    assert module(lab, "m1", "swarm_engine", state="stopped", check_mode=True)["changed"]
    assert unit(host, "docker", "ExecMainStartTimestampMonotonic") == started
    for has_socket in (True, False):
        result = module(lab, "m1", "swarm_engine", state="stopped")
        assert (result["changed"], result["failed"], result.get("warnings")) == (has_socket, False, None), result
    assert unit(host, "docker.socket", "ActiveState") == {"ActiveState": "inactive"}
