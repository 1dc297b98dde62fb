# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the strings that Python source can print, without running it."""

from __future__ import annotations

import ast
import string
from collections.abc import Iterator

#: Stands for the part of a message that is known only at run time.
UNKNOWN = "{}"
#: What these functions of say.py put before their argument.
LABELS = {"warning": "WARNING: ", "failed": "FAILED: "}
#: The functions of say.py whose wording text_of() knows.
_WORDED = frozenset("text command option switch literal capitalized swarm swarm_label options playbook".split())
_TEMPLATES = ("JoinedStr", "TemplateStr")  # by name, because Python 3.9 lacks the second
_FIELDS = ("FormattedValue", "Interpolation")


def said(node: ast.AST) -> str:
    """The name of the function of say.py that a node calls, or an empty string."""
    module, dummy, name = ast.unparse(node.func).partition(".") if isinstance(node, ast.Call) else ("", "", "")
    return name if module == "say" else ""


def is_message(node: ast.AST) -> bool:
    """Whether a node builds a string that text_of() reads as a whole."""
    return type(node).__name__ in _TEMPLATES or said(node) in _WORDED or _is_joined(node)


def _is_joined(node: ast.AST) -> bool:
    """Whether a node adds a call of say.py to other text."""
    is_sum = isinstance(node, ast.BinOp) and isinstance(node.op, ast.Add)
    return is_sum and any(said(side) in _WORDED or _is_joined(side) for side in (node.left, node.right))


def text_of(node: ast.AST, constants: dict[str, str]) -> str:
    if type(node).__name__ in _TEMPLATES:
        return "".join(text_of(part, constants) for part in node.values)
    if type(node).__name__ in _FIELDS:
        return _value_of(node.value, constants)
    if said(node) in _WORDED:
        return _said_text(node, constants)
    if _is_joined(node):
        return text_of(node.left, constants) + text_of(node.right, constants)
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else UNKNOWN


def _value_of(node: ast.AST, constants: dict[str, str]) -> str:
    if isinstance(node, ast.Name):
        return constants.get(node.id, UNKNOWN)
    return _said_text(node, constants) if said(node) in _WORDED else UNKNOWN


def _said_text(call: ast.Call, constants: dict[str, str]) -> str:
    name = said(call)
    first, *others = call.args
    text = _value_of(first, constants) if isinstance(first, ast.Name) else text_of(first, constants)
    if name in ("text", "command") and isinstance(first, (ast.Constant, ast.Name)):
        values = iter(others)
        named = {keyword.arg: keyword.value for keyword in call.keywords}
        return "".join(
            constant + ("" if field is None else _value_of(named.get(field) or next(values, None), constants))
            for constant, field, *dummy in string.Formatter().parse(text)
        )
    ending = "".join(text_of(other, constants) for other in others)
    return {
        "capitalized": text[:1].upper() + text[1:],
        "switch": f"set {text}{ending}",
        "swarm": f"swarm {UNKNOWN}",
        "swarm_label": f"swarm {UNKNOWN}{ending or ': '}",
        "options": _options(first),
        "playbook": " ".join([f"ansible-playbook quorate.swarm.{text}", *map(_options, others)]),
    }.get(name, text)


def _options(variables: ast.AST) -> str:
    """The options -e for a dictionary, as far as the source names them."""
    if not isinstance(variables, ast.Dict):
        return UNKNOWN
    return " ".join(
        f"-e {key.value}={text_of(value, {})}" if isinstance(key, ast.Constant) else UNKNOWN
        for key, value in zip(variables.keys, variables.values)
    )


def strings_in(node: ast.AST, constants: dict[str, str]) -> Iterator[str]:
    """The strings of a module without its docstrings, with the strings that were assigned before filled in."""
    if said(node) in LABELS:
        yield LABELS[said(node)] + constants.get(ast.unparse(node.args[0]), text_of(node.args[0], constants))
    if is_message(node) or isinstance(node, ast.Constant):
        yield text_of(node, constants)
    if type(node).__name__ in _TEMPLATES:
        for part in node.values:
            if type(part).__name__ in _FIELDS:
                yield from strings_in(part.value, constants)
    elif not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)):
        for child in ast.iter_child_nodes(node):
            yield from strings_in(child, constants)
    if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name):
        constants[node.targets[0].id] = text_of(node.value, constants)
