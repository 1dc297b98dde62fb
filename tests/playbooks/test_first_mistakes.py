# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages for the mistakes of a first run name what to change."""

from __future__ import annotations

import pytest
from cases import RED

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def swarm(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"])


def test_a_missing_sudo_password_names_the_option(site):
    for host in site.world.hosts.values():
        host["fails"] = "Missing sudo password"
    run = site.play("backup")
    assert run.status != 0 and "give it with -K" in run.output, run.output


def test_an_unknown_restore_host_lists_the_hosts(site):
    run = site.play("restore", "restore_host=manager1", "swarm_archive=latest")
    assert run.status != 0 and "which has m1, m2, m3" in run.output, run.output


def test_managers_outside_the_limit_are_not_missing_from_the_inventory(site):
    run = site.play("health", "--limit=m1")
    assert "Include them in the run" in run.output, run.output


def test_an_upper_case_variable_of_an_ini_inventory_gets_a_warning(site):
    inventory = site.controller / "more.ini"
    inventory.write_text("[all:vars]\nBACKUP_KEEP=30\n")
    run = site.play("backup", f"--inventory={inventory}", "--check")
    assert "Did you mean backup_keep?" in " ".join(run.output.split()), run.output


def test_a_report_without_a_directory_is_refused(site):
    run = site.play("report", "--check")
    assert run.status == 2 and "report_directory is not set" in run.output, run.output
    assert site.play("report", "--check", f"report_directory={site.controller}").status == 0
