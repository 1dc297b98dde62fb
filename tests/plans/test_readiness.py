# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""backup_data, verify_backup, health and the sheet give one answer, and a gap fails a run unless it is accepted."""

from __future__ import annotations

import pytest
from cases import RED, snapshots, swarm_with_data
from interpreter import Run
from test_best_copies import verify
from test_plans import Site


@pytest.mark.parametrize(
    ("settings", "is_failure"),
    [
        ({}, True),
        ({"swarm_require_readiness": False}, False),
        ({"swarm_accepted_findings": ["recovery_gap:queue"]}, False),
    ],
)
def test_a_service_whose_volume_is_left_out(tmp_path, monkeypatch, settings, is_failure):
    site = Site(tmp_path, None)
    options = {**swarm_with_data(site), **settings}
    site.world.swarms[RED]["applications"]["queue"]["labels"] = {"quorate.swarm.backup": "false"}
    backup = Run(site.world, "backup_data", options)
    health = Run(site.world, "health", options)
    (stats,) = backup.answers["quorate_backup_data"]["swarms"]
    lost = [service["name"] for service in stats["readiness"]["services"] if service["outcome"] != "returns"]
    assert lost == ["queue"]
    assert stats["complete"] and snapshots(site, "points")
    assert (bool(backup.failures), bool(health.failures)) == (is_failure, is_failure)
    assert health.answers["quorate_health"]["swarms"][0]["readiness"] == stats["readiness"]
    verification = verify(site, options, monkeypatch, {})
    (verified,) = verification.answers["quorate_verify_backup"]["readiness"]
    assert bool(verification.failures) == is_failure
    assert [service["outcome"] for service in verified["services"]] == ["returns", "will not return"]
    assert verified["services"][0]["tested"] == "checked"
    (sheet,) = site.controller.rglob("RECOVERY-*")
    assert "queue will not return" in sheet.read_text()


def test_a_tolerated_gap_does_not_fail_a_health_check_that_fails_on_warnings(tmp_path):
    site = Site(tmp_path, None)
    options = {**swarm_with_data(site), "swarm_require_readiness": False}
    site.world.swarms[RED]["applications"]["queue"]["labels"] = {"quorate.swarm.backup": "false"}
    assert not Run(site.world, "backup_data", options).failures
    health = Run(site.world, "health", {**options, "health_fail_on": "warning"}).answers["quorate_health"]
    assert "recovery_gap" in [finding["id"] for finding in health["swarms"][0]["findings"]]
    assert [failure for failure in health["failures"] if "recovery_gap" in failure] == []


@pytest.mark.parametrize("method", ["cold", "hot"])
def test_an_archive_passes_and_says_what_it_lacks_and_then_data_is_missed(tmp_path, method):
    site = Site(tmp_path, None)
    options = swarm_with_data(site)
    backup = Run(site.world, "backup", {**options, "backup_method": method, "swarm_disposable_volumes": ["queue-*"]})
    assert not backup.failures
    assert "NOT stored: the volumes of 1 service." in " ".join(backup.output)
    assert Run(site.world, "verify_backup", options).failures
    assert Run(site.world, "health", options).failures
