# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the messages in the source that have a command or name a variable, and what tests each of them."""

from __future__ import annotations

import ast
import functools
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from ansible.module_utils.common.yaml import yaml_load
from interpreter import COLLECTION

from ansible_collections.quorate.swarm.tests.unit.source_strings import is_message, said, text_of
from remedies.user import User

_COMMAND = r"ansible-playbook |[Rr]un quorate\.swarm\.|(?<![\w-])-e |docker [a-z]+ [a-z-]+|systemctl |journalctl "
#: These have generated classes and the recovery sheet, which scenarios follow.
_LEFT_OUT = ("plugin_utils/framework/planning/options/", "plugin_utils/stores/archives/sheet/")

Follow = Callable[[User, str], None]


@dataclass(frozen=True)
class Message:
    """A string in the source. Each {} stands for a value."""

    file: str
    text: str


@dataclass(frozen=True)
class Entry:
    """What is known about the messages of one file that contain some words."""

    file: str  #: below plugins/
    words: str
    follow: Follow | None = None  #: reaches the state on a simulated swarm, and follows the remedy
    test: str = ""  #: the test that does so instead, with real hosts or the real ansible-playbook
    reason: str = ""  #: why it is neither the remedy of a finding nor that of a refusal

    def covers(self, message: Message) -> bool:
        return message.file == self.file and self.words in message.text


ENTRIES: list[Entry] = []


def remedy(file: str, words: str) -> Callable[[Follow], Follow]:
    """Declare a function that follows a remedy. It gets a User and the words, by which it finds the remedy."""

    def declare(follow: Follow) -> Follow:
        ENTRIES.append(Entry(file, words, follow=follow))
        return follow

    return declare


def tested_by(test: str, file: str, *words: str) -> None:
    """Declare remedies that another test follows, such as tests/scenarios/test_unlock.py::test_it."""
    ENTRIES.extend(Entry(file, part, test=test) for part in words)


def no_remedy(reason: str, file: str, *words: str) -> None:
    """Declare messages that are neither the remedy of a finding nor that of a refusal."""
    ENTRIES.extend(Entry(file, part, reason=reason) for part in words)


@functools.cache
def messages() -> list[Message]:
    """Return those of the controller, and those of each further file that has an entry."""
    plugins = COLLECTION / "plugins"
    files = {str(path.relative_to(plugins)) for path in plugins.glob("plugin_utils/**/*.py")}
    files = {file for file in files if not file.startswith(_LEFT_OUT)} | {entry.file for entry in ENTRIES}
    advice = re.compile(rf"{_COMMAND}|\b({'|'.join(_variable_names())})\b")
    return [
        Message(file, text)
        for file in sorted(files)
        for text in strings_of(plugins / file)
        if " " in text and advice.search(text)
    ]


def strings_of(path: Path) -> Iterator[str]:
    """Yield the strings of a Python file, without its docstrings."""
    pending: list[ast.AST] = [ast.parse(path.read_text())]
    while pending:
        node = pending.pop()
        if is_message(node) and said(node) != "options":  # those are a part of a message
            yield text_of(node, {})
        elif isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node.value
        elif not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)):
            pending += ast.iter_child_nodes(node)


def _variable_names() -> set[str]:
    names = set()
    for path in COLLECTION.glob("roles/*/meta/argument_specs.yml"):
        for entry_point in yaml_load(path.read_text())["argument_specs"].values():
            names.update(name for name in entry_point.get("options") or () if "_" in name)
    return names
