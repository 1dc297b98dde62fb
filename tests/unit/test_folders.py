# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The folders of plugins/ stay small, and each operation has one. pyproject.toml has the rules for their imports."""

from __future__ import annotations

import collections
from pathlib import Path

COLLECTION = Path(__file__).parents[2]
PLUGINS = COLLECTION / "plugins"
MOST_FILES = 25
#: These have one file for each thing of a kind, so a reader looks a name up.
PLAIN_LISTS = {"module_utils/results"}


def test_no_folder_has_too_many_files() -> None:
    files = (path for path in PLUGINS.glob("*_utils/**/*") if path.is_file() and path.suffix != ".pyc")
    counts = collections.Counter(str(path.parent.relative_to(PLUGINS)) for path in files)
    assert {folder for folder, count in counts.items() if count > MOST_FILES} == PLAIN_LISTS


def test_each_folder_of_an_operation_has_a_planner_and_the_name_of_a_role() -> None:
    folders = {path.parent for path in PLUGINS.glob("plugin_utils/operations/*/*.py")}
    assert folders
    assert [folder.name for folder in folders if not (folder / "planner.py").exists()] == []
    assert [folder.name for folder in folders if not (COLLECTION / "roles" / folder.name).is_dir()] == []
