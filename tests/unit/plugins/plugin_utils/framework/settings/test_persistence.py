# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which paths of the controller outlive a job."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings import persistence
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.persistence import (
    escrow_refusal,
    require_persistent,
    volatile_refusal,
    warn_of_volatile_output,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings


def job(**variables):
    return Settings({"awx_job_id": 7, **variables}, lambda value: value)


@pytest.mark.parametrize(
    ("name", "value", "is_refused"),
    [
        ("AWX_PRIVATE_DATA_DIR", "/tmp/awx_7_k2j1", True),
        ("AWX_ISOLATED_DATA_DIR", "/runner/artifacts/7", True),
        ("AWX_ISOLATED_DATA_DIR", "/home/admin/runner/artifacts/7", False),  # ansible-runner without a container
        ("JOB_ID", "7", False),
    ],
)
def test_a_job_is_recognized_by_its_environment(monkeypatch, name, value, is_refused):
    monkeypatch.setenv(name, value)
    assert bool(volatile_refusal(Settings({}, str), "/srv/backups")) is is_refused


@pytest.mark.parametrize(
    ("path", "is_refused"),
    [
        ("mount", False),
        ("mount/new/data", False),
        ("into/data", False),
        ("mounted", True),
        ("mount/../data", True),
        ("mount/out/data", True),
    ],
)
def test_only_what_is_really_inside_a_declared_directory_is_persistent(tmp_path, path, is_refused):
    (tmp_path / "mount").mkdir()
    (tmp_path / "into").symlink_to("mount")
    (tmp_path / "mount/out").symlink_to(tmp_path)
    settings = job(swarm_persistent_paths=f"/elsewhere, {tmp_path}/mount/")
    assert bool(volatile_refusal(settings, f"{tmp_path}/{path}")) is is_refused


def test_a_declared_directory_that_is_not_mounted_is_refused(tmp_path):
    with pytest.raises(Refused, match="this job has no such directory"):
        require_persistent(job(swarm_persistent_paths=[f"{tmp_path}/mount"]), f"{tmp_path}/mount/data")


@pytest.mark.parametrize(
    ("operation", "variables", "remedy"),
    [
        ("report", {"report_directory": "/srv"}, "Set report_host"),
        ("report", {"report_directory": "/srv", "report_host": "web1"}, ""),
        ("backup", {"swarm_metrics_directory": "/srv"}, "Set swarm_metrics_host"),
        ("backup", {}, ""),
        ("unlock", {"swarm_metrics_directory": "/srv"}, ""),
    ],
)
def test_a_warning_is_only_about_what_the_operation_writes_on_the_controller(operation, variables, remedy):
    settings, warnings = job(**variables), []
    settings.warn = warnings.append
    warn_of_volatile_output(settings, operation)
    assert [remedy in warning for warning in warnings] == ([True] if remedy else [])


def test_nothing_is_stored_where_an_upgrade_would_delete_it(tmp_path, monkeypatch):
    monkeypatch.setattr(persistence, "ROLES", tmp_path / "swarm/roles", raising=False)
    (tmp_path / "swarm").mkdir()
    settings = Settings({}, lambda value: value)
    inside = f"{tmp_path}/swarm/playbooks/../backups"
    assert not volatile_refusal(settings, inside), "a checkout is not replaced"
    (tmp_path / "swarm/MANIFEST.json").touch()
    assert "an upgrade deletes" in str(volatile_refusal(settings, inside))
    assert not volatile_refusal(settings, f"{tmp_path}/swarm-backups")


def test_an_escrow_program_is_accepted_in_a_job():
    assert escrow_refusal(job(swarm_escrow_file="/runner/keys.yml")).remedy.startswith("Use swarm_escrow_program")
    assert escrow_refusal(job(swarm_escrow_program="/usr/local/bin/escrow")) is None
