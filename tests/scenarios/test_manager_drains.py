# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drain of several managers."""

from __future__ import annotations

from helpers.backup import create_service


def test_a_task_moves_once_although_the_next_manager_is_the_emptiest_node(lab_factory, playbook):
    with lab_factory(managers=2, workers=1) as lab:
        manager = lab.hosts["m1"]
        create_service(manager, "ballast", "--replicas", "3", "--constraint", "node.role==worker")
        for node in ("m2", "w1"):
            manager.docker("node", "update", "--availability", "pause", node)
        create_service(manager, "first")
        manager.docker("node", "update", "--availability", "active", "m2")
        create_service(manager, "second")
        manager.docker("node", "update", "--availability", "active", "w1")

        playbook(lab, "drain_managers")

        for name, origin in (("first", "m1"), ("second", "m2")):
            assert manager.docker("service", "ps", "--format={{.Node}}", name).split() == ["w1", origin]
        assert manager.docker("node", "ls", "--format={{.Availability}}").split() == ["Drain", "Drain", "Active"]
