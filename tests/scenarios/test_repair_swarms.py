# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repairs in swarms with workers and several managers."""

from __future__ import annotations

import pytest
from helpers import damage
from helpers.backup import archives, engine_started
from helpers.damage import Application, config_names, create_config, keys, state
from helpers.power import prepared
from helpers.restore import engine_off, entries

from quorate_lab import Host
from quorate_lab.process import in_parallel

CONFIRMED = ["-e", "repair_confirmed=true"]


@pytest.mark.parametrize(("managers", "autolock"), [(2, False), (1, True)])
def test_expired_and_missing_certificates_keep_every_node_id(lab_factory, playbook, managers, autolock):
    with lab_factory(managers, 2, autolock) as lab:
        m1, w1, w2 = (lab.hosts[name] for name in ("m1", "w1", "w2"))
        # Only a manager that leads alone parks services.
        application = Application.deploy(m1, w1, *(["--constraint=node.hostname==w1"] if managers > 1 else []))
        in_parallel(Host.kill, [w1, w2])
        in_parallel(engine_off, [host for name, host in lab.hosts.items() if name.startswith("m")])
        for host in lab.hosts.values():
            damage.expire_certificate(host, m1)
        in_parallel(Host.start, [w1, w2])
        engine_off(w2)
        (state(w2) / damage.CERTIFICATE).unlink()
        damage.empty_state_files(w2)
        damage.try_to_start(m1)

        run = playbook(lab, "repair", keys(lab), CONFIRMED)

        application.check()
        assert "PRIVATE KEY" not in run.stdout
        assert sum(len(archives(host)) for host in lab.hosts.values()) == 1


def test_with_a_quorum_elsewhere_no_log_is_edited(lab_factory, playbook):
    with lab_factory(3, 0, autolock=True) as lab:
        m1, m2, m3 = lab.hosts.values()
        application = Application.deploy(m1)
        started = engine_started(m1)
        engine_off(m3)
        damage.garble_entry(m3, 5)
        log = entries(state(m3) / "raft")

        playbook(lab, "repair", keys(lab), CONFIRMED)

        application.check(new_nodes=("m3",))
        assert entries(next(m3.docker_directory.glob("swarm.*")) / "raft") == log

        engine_off(m2)
        damage.zero_task_database(m2)
        damage.remove_certificates(m2)

        playbook(lab, "repair", keys(lab), CONFIRMED)

        application.check(new_nodes=("m3",))
        assert engine_started(m1) == started


def test_an_intact_majority_comes_back_and_the_damaged_manager_rejoins(lab_factory, playbook):
    with lab_factory(3, 0) as lab:
        m1, m2, m3 = prepared(lab, debug=False).hosts.values()
        application = Application.deploy(m1, m1, "--constraint", "node.hostname==m1")
        in_parallel(engine_off, [m1, m2, m3])
        damage.empty_state_files(m2)
        damage.garble_entry(m3, 5)

        playbook(lab, "repair", args=CONFIRMED)

        application.check(new_nodes=("m3",))


def test_without_an_intact_majority_the_longest_log_wins(lab_factory, playbook):
    with lab_factory(3, 0, autolock=True) as lab:
        m1, m2, m3 = prepared(lab, debug=False).hosts.values()
        application = Application.deploy(m1, m3)
        create_config(m1, "late")
        application.identity = damage.identity(m1)
        m1.docker("node", "update", "--label-add", "padding=last", "m1")
        in_parallel(Host.kill, [m1, m2, m3])
        damage.garble_entry(m1, 20)
        damage.garble_entry(m2, -1)
        damage.garble_entry(m3, 30)
        in_parallel(Host.start, [m1, m2, m3])

        run = playbook(lab, "repair", keys(lab), CONFIRMED)

        assert any(line.startswith("m2: ") and "the most of all" in line for line in run.told("Plan the repair"))
        application.check(new_nodes=("m1", "m3"), manager=m2)
        assert config_names(m1) == {"late"}
