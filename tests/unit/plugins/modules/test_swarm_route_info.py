# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With real restic."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.modules.swarm_route_info import main
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository


def test_an_absent_repository_is_no_failure_but_a_wrong_password_is(tmp_path, run_module):
    options = Repository(tmp_path).options
    assert run_module(main, **options)["exists"] is True
    assert run_module(main, **{**options, "repository": str(tmp_path / "new")})["exists"] is False
    assert "wrong password" in run_module(main, **{**options, "password": "mistaken"})["msg"]
