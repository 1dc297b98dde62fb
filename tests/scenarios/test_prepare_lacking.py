# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that lack crc32c and dnspython: what needs one says so before any change, and the rest names its skipped check."""

from __future__ import annotations

from helpers.backup import engine_started, wait_until_healthy
from helpers.health import Scene
from helpers.power import cut_power
from test_overlay import deploy

from quorate_lab.process import wait_until

REMEDY = "crc32c is not installed. Install python3-crc32c by running the playbook quorate.swarm.prepare"


def purge(lab, package, *names):
    for name in names:
        lab.host(name).run(["dpkg", "--purge", package])


def test_an_outage_on_hosts_without_the_libraries(lab_factory, playbook, module):
    with lab_factory(managers=2, workers=1, autolock=True) as lab:
        deploy(lab)
        keys = {"swarm_unlock_keys": [lab.unlock_key]}
        playbook(lab, "backup", {"backup_allow_control_plane_outage": True, **keys})
        positions = {name: module(lab, name, "swarm_info")["state_directory"]["raft"] for name in ("m1", "m2")}
        scene = Scene(lab, playbook)
        usual = scene.findings().keys()
        purge(lab, "python3-dnspython", *lab.hosts)
        lab.host("m1").run("cp -a /usr/lib/python3/dist-packages/crc32c* /srv")
        purge(lab, "python3-crc32c", *lab.hosts)

        for name, before in positions.items():
            stored = module(lab, name, "swarm_info")["state_directory"]
            assert stored["problems"] == []
            assert stored["raft"]["last_index"] >= before["last_index"]
        assert scene.findings().keys() <= usual
        run = playbook(lab, "health", {"health_fail_on": "never"})
        assert "names of services were not checked: dnspython is not installed" in run.stdout + run.stderr
        assert REMEDY in run.stdout + run.stderr

        started = [engine_started(host) for host in lab.hosts.values()]
        for name in ("backup", "verify_backup", "repair"):
            run = playbook(lab, name, {"backup_allow_control_plane_outage": True, **keys}, check_rc=False)
            assert run.rc != 0 and REMEDY in run.stdout, run.readable()[-3000:]
            assert "is damaged" not in run.stdout
        assert [engine_started(host) for host in lab.hosts.values()] == started

        cut_power(lab, "m1", "m2")
        lab.host("w1").start()
        run = playbook(lab, "unlock", keys)
        assert REMEDY in run.stdout + run.stderr
        manager = lab.host("m1")
        wait_until_healthy(manager)

        lab.host("m2").kill()
        wait_until(lambda: "does not have a leader" in manager.docker("info"), timeout=90, what="the outage")
        recovery = {"recover_quorum_lost_managers": ["m2"], "recover_quorum_confirmed": True, **keys}
        started = engine_started(manager)
        run = playbook(lab, "recover_quorum", recovery, check_rc=False)
        assert run.rc != 0 and REMEDY in run.stdout, run.readable()[-3000:]
        assert engine_started(manager) == started

        # Only the survivor writes raft records, and no host needs dnspython.
        manager.run("cp -a /srv/crc32c* /usr/lib/python3/dist-packages")
        run = playbook(lab, "recover_quorum", recovery)
        assert "dnspython is not installed" in run.stdout
        manager.docker("node", "update", "--label-add=writes=yes", "m1")
