# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tests of node code must load on Python 3.9. This static check finds the usual mistake without that interpreter."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PACKAGE = "ansible_collections.quorate.swarm."
NODE_CODE = ("plugins/modules/", "plugins/module_utils/")


def imported_names(tree):
    """The full name of everything that a file imports when it is loaded, by its name in that file."""
    names = {}
    for node in tree.body:
        if isinstance(node, (ast.Import, ast.ImportFrom)):
            prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
            names.update({alias.asname or alias.name: prefix + alias.name for alias in node.names})
    return names


def imported_files(tree):
    """The files of this collection that a file imports, relative to its root."""
    for name in imported_names(tree).values():
        if name.startswith(PACKAGE):
            path = Path(*name.removeprefix(PACKAGE).split("."))
            yield from (file for file in (f"{path}.py", f"{path.parent}.py") if (ROOT / file).exists())


@pytest.fixture(scope="module")
def trees():
    """The syntax trees of the node tests and their helpers. Newer syntax raises SyntaxError."""
    pending = ["tests/unit/conftest.py", "tests/unit/plugins/conftest.py"]
    for directory in NODE_CODE:
        pending += [str(path.relative_to(ROOT)) for path in ROOT.glob(f"tests/unit/{directory}**/*.py")]
    found = {}
    while pending:
        file = pending.pop()
        if file.startswith("tests/") and file not in found:
            found[file] = ast.parse((ROOT / file).read_bytes(), file, feature_version=(3, 9))
            pending += imported_files(found[file])
    assert "tests/unit/fake_host.py" in found
    return found


def test_node_tests_import_no_controller_code(trees):
    imports = [(file, imported) for file, tree in trees.items() for imported in imported_files(tree)]
    assert [(file, imported) for file, imported in imports if not imported.startswith(("tests/", *NODE_CODE))] == []
