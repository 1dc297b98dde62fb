# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook, module and variable that a message names exists, and a printed command has its required variables."""

from __future__ import annotations

import ast
import functools
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import HOST_VARIABLES
from ansible_collections.quorate.swarm.tests.unit.source_strings import UNKNOWN, strings_in

ROOT = Path(__file__).parents[2]
PLAYBOOKS = {path.stem for path in (ROOT / "playbooks").glob("*.yml")}
ROLES = {path.name for path in (ROOT / "roles").iterdir()}
MODULES = {path.stem for path in (ROOT / "plugins/modules").glob("*.py")}
COMMAND = re.compile(r"(ansible-playbook )?quorate\.swarm\.(\w+)((?:(?: with)? -e \S+| \{\})*)")
VERB = re.compile(r"\b(?:[Rr]un|[Ss]ee|playbook|with|and|or|then|first)\b:? quorate\.swarm\.(\w+)(?![\w=-]|\.\w)")


@functools.cache
def options_of(role: str) -> dict[str, Any]:
    text = (ROOT / "roles" / role / "meta/argument_specs.yml").read_text(encoding="utf-8")
    entry_points = yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))["argument_specs"]
    options = {name: option for entry in entry_points.values() for name, option in (entry.get("options") or {}).items()}
    if role in PLAYBOOKS:  # the variable that names the host of the play
        playbook = (ROOT / "playbooks" / f"{role}.yml").read_text(encoding="utf-8")
        options.update({name: {} for name in re.findall(r"named_by='(\w+)'", playbook)})
    if role == "swarm":
        options.update({name: {} for name in HOST_VARIABLES})
    return options


def mistakes_in(text: str) -> Iterator[str]:
    for name in VERB.findall(text):
        if name not in PLAYBOOKS | ROLES | MODULES:
            yield f"there is no quorate.swarm.{name}"
    variables = {name for role in ROLES for name in options_of(role)}
    yield from (f"there is no variable {name}" for name in re.findall(r"-e (\w+)=", text) if name not in variables)
    for program, playbook, arguments in COMMAND.findall(text):
        given = set(re.findall(r"-e (\w+)=", arguments))
        if not program and not given:
            continue
        if playbook not in PLAYBOOKS:
            yield f"there is no playbook {playbook}"
            continue
        own = options_of(playbook)
        for name in given.intersection(variables).difference(own, options_of("swarm")):
            yield f"{playbook} ignores {name}"
        for name, option in own.items():
            if option.get("required") and name not in given and not arguments.endswith(f" {UNKNOWN}"):
                yield f"{playbook} needs {name}"


@pytest.mark.parametrize(
    "text",
    [
        "Run quorate.swarm.heal first",
        "ansible-playbook quorate.swarm.swarm_info",
        "Add -e restore_replace=true",
        "ansible-playbook quorate.swarm.repair -e restore_confirmed=true",
        "ansible-playbook quorate.swarm.remove_node -e remove_node_confirmed=true",
    ],
)
def test_each_kind_of_mistake_is_found(text: str) -> None:
    assert len(list(mistakes_in(text))) == 1


def test_the_commands_in_all_messages() -> None:
    mistakes, commands = [], 0
    for path in sorted((ROOT / "plugins").rglob("*.py")):
        source = path.read_text(encoding="utf-8")
        if not re.search(r"-e \w|[ \"]quorate\.swarm\.\w|say\.(options|playbook)", source):
            continue
        for text in strings_in(ast.parse(source), {}):
            if "quorate.swarm." in text or "-e " in text:
                commands += text.count("ansible-playbook quorate.swarm.")
                mistakes += [f"{path.relative_to(ROOT)}: {mistake}" for mistake in mistakes_in(text)]
    assert commands > 20
    assert not mistakes, "\n".join(mistakes)


def test_only_a_plan_prints_a_confirmed_command() -> None:
    """The recovery sheet prints the command for the plan first. Plans build their commands in swarm_plan.py."""
    found = []
    for path in sorted((ROOT / "plugins").glob("*_utils/**/*.py")):
        source = path.read_text(encoding="utf-8")
        if "_confirmed" in source:
            texts = strings_in(ast.parse(source), {})
            found += [path.name for text in texts if re.search(r"_confirmed(=true| to true)", text)]
    assert sorted(set(found)) == ["page.py", "plan_display.py"]


def test_only_say_options_puts_a_value_into_an_option() -> None:
    """A shell and Ansible both split a value at blanks, so quoting it once is not enough."""
    handmade = []
    for path in sorted((ROOT / "plugins").rglob("*.py")):
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if type(node).__name__ not in ("JoinedStr", "TemplateStr"):
                continue
            text = "".join(part.value if isinstance(part, ast.Constant) else UNKNOWN for part in node.values)
            if re.search(r"(?<![\w-])-e \w+=\S*\{\}", text):
                handmade.append(f"{path.relative_to(ROOT)}:{node.lineno}")
    assert not handmade
