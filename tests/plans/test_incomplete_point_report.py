# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of backup_data on a point whose failures have passed through a template."""

from __future__ import annotations

import time
from unittest import mock

from cases import swarm_with_data
from interpreter import Run
from test_plans import Site

from ansible_collections.quorate.swarm.plugins.module_utils.message import Kind, kind_of, walk
from ansible_collections.quorate.swarm.plugins.module_utils.message_json import unpack


def test_a_stored_failure_keeps_its_node_and_its_command(tmp_path):
    site = Site(tmp_path, None)
    options = swarm_with_data(site)
    with mock.patch("time.time", return_value=time.time() - 60):
        assert not Run(site.world, "backup_data", options).failures
    del site.world.hosts["w1"]["data"]["db"]
    run = Run(site.world, "backup_data", options)
    (failure,) = [line for line in unpack(run.known["m1"]["__backup_data_report"])["failures"] if "has lost" in line]
    assert [part for part in walk(failure) if kind_of(part) is Kind.NODE] == ["w1"]
    commands = [part for part in walk(failure) if kind_of(part) is Kind.COMMAND]
    assert commands[0].endswith(" quorate.swarm.restore_data -e restore_data=service/db")
