# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run that takes days keeps its archive."""

from __future__ import annotations

import os

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime import temporary_directories


def test_only_the_old_directories_of_ended_runs_are_removed(tmp_path, monkeypatch):
    names = "own", f"{os.getpid()}1a2b_3c4", "999999991a2b_3c4"
    directories = [tmp_path / f"ansible-local-{name}/quorate-swarm-archive" for name in names]
    for each in directories:
        each.mkdir(parents=True)
        os.utime(each, (1, 1))
    monkeypatch.setattr(temporary_directories.C, "DEFAULT_LOCAL_TMP", str(directories[0].parent))
    temporary_directories.create_temporary_directory()
    assert [each.exists() for each in directories] == [True, True, False]
