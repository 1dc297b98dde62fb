# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No message has a typed label in place of a severity. The summary callback would neither list nor count it."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

PLUGINS = Path(__file__).parents[2] / "plugins"
LABEL = re.compile(r"\bWARNING[: ]|\bWarning: |^FAILED: ")


def typed_labels(node: ast.AST) -> Iterator[int]:
    """The line numbers of the labels outside docstrings and calls of with_severity()."""
    is_docstring = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
    is_rated = isinstance(node, ast.Call) and ast.unparse(node.func) == "say.with_severity"
    if isinstance(node, ast.Constant) and LABEL.search(str(node.value)):
        yield node.lineno
    elif not (is_docstring or is_rated):
        for child in ast.iter_child_nodes(node):
            yield from typed_labels(child)


@pytest.mark.parametrize("source", ['a = "WARNING: old"', 'a = f"{host}; WARNING: {b}"', 'a = ["FAILED: off"]'])
def test_a_typed_label_is_found(source: str) -> None:
    assert list(typed_labels(ast.parse(source))) == [1]


def test_no_message_has_a_typed_label() -> None:
    found = []
    for path in sorted(PLUGINS.rglob("*.py")):
        source = path.read_text(encoding="utf-8")
        if path.name != "say.py" and re.search("WARNING|Warning|FAILED", source):
            found += [f"{path.relative_to(PLUGINS)}:{number}" for number in typed_labels(ast.parse(source))]
    assert not found, "Use say.warning() or say.failed()"
