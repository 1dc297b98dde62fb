# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the strings that Python source can print, without running it."""

from __future__ import annotations

import ast
from collections.abc import Iterator

#: Stands for the part of a message that is known only at run time.
UNKNOWN = "{}"
#: What these functions put before their argument.
LABELS = {"warning": "WARNING: ", "failed": "FAILED: "}


def options_in(node: ast.AST) -> str:
    """The options that a call of as_options() prints, if it names each variable; else an empty string."""
    if not (
        isinstance(node, ast.Call) and ast.unparse(node.func) == "as_options" and isinstance(node.args[0], ast.Dict)
    ):
        return ""
    keys = node.args[0].keys
    names = [key.value for key in keys if isinstance(key, ast.Constant)]
    return " ".join(f"-e {name}={UNKNOWN}" for name in names) if len(names) == len(keys) else ""


def text_of(node: ast.AST, constants: dict[str, str]) -> str:
    if isinstance(node, ast.JoinedStr):
        return "".join(text_of(part, constants) for part in node.values)
    if isinstance(node, ast.FormattedValue) and isinstance(node.value, ast.Name):
        return constants.get(node.value.id, UNKNOWN)
    if isinstance(node, ast.FormattedValue):
        return options_in(node.value) or UNKNOWN
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else UNKNOWN


def strings_in(node: ast.AST, constants: dict[str, str]) -> Iterator[str]:
    """The strings of a module without its docstrings, with the strings that were assigned before filled in."""
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in LABELS and node.args:
        yield LABELS[node.func.id] + constants.get(ast.unparse(node.args[0]), text_of(node.args[0], constants))
    if isinstance(node, (ast.JoinedStr, ast.Constant)):
        yield text_of(node, constants)
        for part in ast.iter_child_nodes(node):
            if isinstance(part, ast.FormattedValue):
                yield from strings_in(part.value, constants)
    elif not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)):
        for child in ast.iter_child_nodes(node):
            yield from strings_in(child, constants)
    if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name):
        constants[node.targets[0].id] = text_of(node.value, constants)
