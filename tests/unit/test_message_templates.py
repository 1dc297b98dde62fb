# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages are built from constant text and typed values."""

from __future__ import annotations

import ast
import string
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.tests.unit.source_strings import said

PLUGINS = Path(__file__).parents[2] / "plugins"
#: These write the plain form of a command: the builder itself, and a page that is stored.
WITH_PLAIN_COMMANDS = ("module_utils/say.py", "plugin_utils/stores/archives/sheet/")
DOCUMENTATION = ("DOCUMENTATION", "EXAMPLES", "RETURN")
#: A task must render these. The others mark text that is true without that.
RENDERED = {"playbook", "ad_hoc", "module", "option", "switch", "node", "nodes", "swarm", "swarm_label", "key"}


def mistakes(node):
    """Yield the line and the kind of each mistake, outside docstrings and documentation."""
    if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
        return
    if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) in DOCUMENTATION:
        return
    if isinstance(node, ast.Constant) and "ansible-playbook quorate.swarm." in str(node.value):
        yield node.lineno, "use say.playbook()"
    if isinstance(node, ast.FormattedValue) and said(node.value) in RENDERED:
        yield node.lineno, "an f-string loses this value"
    if said(node) in ("text", "command") and not is_constant_with_its_values(node):
        yield node.lineno, "the template is no constant, or does not match its values"
    for child in ast.iter_child_nodes(node):
        yield from mistakes(child)


def is_constant_with_its_values(call):
    template, *values = call.args
    if not isinstance(template, ast.Constant):
        return not isinstance(template, (ast.JoinedStr, ast.BinOp))
    if any(isinstance(value, ast.Starred) for value in values) or any(not named.arg for named in call.keywords):
        return True
    fields = [field for dummy, field, *dummy_rest in string.Formatter().parse(template.value) if field is not None]
    return fields.count("") == len(values) and set(fields) - {""} == {named.arg for named in call.keywords}


@pytest.mark.parametrize(
    "source",
    [
        'a = "Run ansible-playbook quorate.swarm.health"',
        'a = f"on {say.node(name)}"',
        'a = say.text(f"{name} is {{}}", state)',
        'a = say.command("docker node rm {}")',
        'a = say.text("{one} is down", other=name)',
    ],
)
def test_each_kind_of_mistake_is_found(source):
    assert len(list(mistakes(ast.parse(source)))) == 1


def test_no_message_has_such_a_mistake():
    found = []
    for path in sorted(PLUGINS.rglob("*.py")):
        name = str(path.relative_to(PLUGINS))
        if not name.startswith(WITH_PLAIN_COMMANDS):
            found += [f"{name}:{line}: {kind}" for line, kind in mistakes(ast.parse(path.read_text(encoding="utf-8")))]
    assert not found, "\n".join(found)
