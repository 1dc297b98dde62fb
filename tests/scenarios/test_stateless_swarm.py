# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A swarm without volumes returns from its recovery point, and a drain leaves each global service a node."""

from __future__ import annotations

from helpers.markers import Site

GLOBAL = "docker service create --quiet --no-resolve-image --stop-grace-period=1s --mode=global"


def test_the_state_returns_from_a_secondary_repository(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        m1 = lab.host("m1")
        m1.run("echo listen | docker config create site -")
        before = m1.docker("config", "inspect", "--format={{.ID}} {{.Spec.Data}}", "site")
        far = tmp_path / "far"
        site.run("backup_data", f"swarm_data_copies={far}")
        site.run("verify_backup", "verify_backup_host=m1")

        lab.rm("m1")
        fresh = lab.add("m1", address=m1.address)
        site.run("restore", f"swarm_data_repository={far}", "swarm_recovery_point=latest", "restore_confirmed=true")
        assert fresh.docker("config", "inspect", "--format={{.ID}} {{.Spec.Data}}", "site") == before


def test_only_a_global_service_without_another_node_prevents_a_drain(lab_factory, playbook):
    with lab_factory(1, 1) as lab:
        m1 = lab.host("m1")
        m1.run(f"{GLOBAL} --name=agent busybox sleep 1d")
        m1.run(f"{GLOBAL} --name=proxy --constraint=node.role==manager busybox sleep 1d")
        running = m1.docker("ps", "--quiet")
        assert "no other node can run: proxy;" in playbook(lab, "drain_managers", check_rc=False).stdout
        assert m1.docker("ps", "--quiet") == running

        m1.docker("service", "rm", "proxy")
        playbook(lab, "drain_managers")
        assert not m1.docker("ps", "--quiet", "--filter=name=agent")
        assert lab.host("w1").docker("ps", "--quiet", "--filter=name=agent")
