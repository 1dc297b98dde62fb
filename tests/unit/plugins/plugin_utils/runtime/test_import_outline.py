# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible's own search for imports finds the same files in an outline as in the source."""

from __future__ import annotations

import ast
from pathlib import Path

from ansible.executor.module_common import ModuleDepFinder

from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime import import_outline as outlining

PLUGINS = Path(outlining.__file__).parents[2]
PACKAGE = ("ansible_collections", "quorate", "swarm", "plugins")
SOURCES = {
    (*PACKAGE, *path.relative_to(PLUGINS).with_suffix("").parts): path
    for directory in ("modules", "module_utils")
    for path in (PLUGINS / directory).rglob("*.py")
}


def needed_files(name, source):
    """The files that the source imports at all, and those that it requires."""
    finder = ModuleDepFinder(".".join(name), ast.parse(source))

    def files(imports):
        return {imported[:-1] if imported[:-1] in SOURCES else imported for imported in imports}

    return files(finder.submodules), files(finder.submodules - finder.optional_imports)


def test_every_file_keeps_its_imports():
    assert len(SOURCES) > 100
    for name, path in SOURCES.items():
        source = path.read_bytes()
        outline = outlining.import_outline(source)
        assert b"def " not in outline, path
        (packed, required), (expected, expected_required) = needed_files(name, outline), needed_files(name, source)
        assert packed == expected and required >= expected_required, path


def test_code_of_others_is_left_alone():
    source = b"# Copyright: Ansible Project\nimport ansible.module_utils.basic\nprint(1)\n"
    assert outlining.import_outline(source) == source
