# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the manual quotes as output of the collection occurs in one of its messages.

A quotation is code in quotation marks, "`like this`", with a placeholder such as HOST, or …, for a variable part.
A table column headed "message" has only quotations, and none of them is a scrap of one or two words.
"""

from __future__ import annotations

import ast
import functools
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.swarm.tests.unit.documented import parse_yaml
from ansible_collections.quorate.swarm.tests.unit.source_strings import LABELS, strings_in

ROOT = Path(__file__).resolve().parents[2]
PAGES = sorted(path for pattern in ("README.md", "docs/**/*.md", "roles/*/README.md") for path in ROOT.glob(pattern))
QUOTATION = re.compile(r'(?<![^\s(])"`([^`]+)`"')
VARIABLE_PART = re.compile(
    r"…|\b(?:ADDRESS|CHECKSUM|COMMAND|CONSTRAINT|CONTAINER|FINGERPRINT|HOST|(?<!node )(?<!its )ID|IMAGE|MODE|N|NAME|NODE|PACKAGE"
    r"|PATH|PATTERN|PLAYBOOK|POINT|PORT|PROGRAM|REASON|SERVICE|SIZE|SUBNET|TASK|TIME|VERSION|VOLUME)\b"
)
TABLE = re.compile(r"^\|(.*)\|\n\| --- .*\n((?:\|.*\n)+)", re.MULTILINE)
PLUGIN_DOCUMENTATION = re.compile(r'^(?:DOCUMENTATION|EXAMPLES|RETURN) = r?""".*?"""', re.MULTILINE | re.DOTALL)


def task_messages(value: Any) -> Iterator[str]:
    """The messages of debug, fail and assert in a list of tasks or plays."""
    if isinstance(value, list):
        for item in value:
            yield from task_messages(item)
    elif isinstance(value, dict):
        for key, item in value.items():
            if key in ("msg", "fail_msg"):
                yield str(item)
            else:
                yield from task_messages(item)


@functools.cache
def messages_in(source: str, suffix: str) -> list[str]:
    if suffix == ".yml":
        return list(task_messages(parse_yaml(source)))
    return list(strings_in(ast.parse(PLUGIN_DOCUMENTATION.sub("", source)), {}))


@functools.cache
def sources() -> list[tuple[str, str]]:
    """The text and the suffix of each file that can print."""
    patterns = ("plugins/**/*.py", "roles/*/tasks/**/*.yml", "playbooks/*.yml")
    paths = [path for pattern in patterns for path in ROOT.glob(pattern) if path.parent.name != "doc_fragments"]
    return [(path.read_text(encoding="utf-8"), path.suffix) for path in paths]


def is_printed(quotation: str, files: list[tuple[str, str]]) -> bool:
    """Whether one message has all parts of the quotation, in order."""
    parts = [part.strip() for part in VARIABLE_PART.split(" ".join(quotation.split()))]
    pattern = re.compile(".*".join(map(re.escape, parts)))
    words = sorted(
        (word for word in " ".join(parts).split() if f"{word} " not in LABELS.values()), key=len, reverse=True
    )
    likeliest_first = sorted(files, key=lambda file: max(parts, key=len) not in file[0])
    for source, suffix in likeliest_first:
        if all(word in source for word in words) and any(map(pattern.search, messages_in(source, suffix))):
            return True
    return False


def message_cells(page: str) -> Iterator[str]:
    """The cells of the columns headed "message"."""
    for head, body in TABLE.findall(page):
        if head.split("|")[0].strip().lower() == "message":
            yield from (row.split("|")[1].strip() for row in body.splitlines())


def paraphrases_in(page: str) -> Iterator[str]:
    """The message cells that have anything but quotations."""
    return (cell for cell in message_cells(page) if QUOTATION.sub("", cell).strip(", "))


def scraps_in(page: str) -> Iterator[str]:
    """The quotations in message cells that are too short to be a clause."""
    for cell in message_cells(page):
        yield from (quotation for quotation in QUOTATION.findall(cell) if len(quotation.split()) < 3)


@pytest.mark.parametrize("path", PAGES, ids=lambda path: path.relative_to(ROOT).as_posix())
def test_a_page_quotes_only_what_is_printed(path: Path) -> None:
    page = path.read_text(encoding="utf-8")
    assert list(paraphrases_in(page)) == []
    assert list(scraps_in(page)) == []
    assert [quotation for quotation in QUOTATION.findall(page) if not is_printed(quotation, sources())] == []


MODULE = """
"in a docstring"
DOCUMENTATION = r\"""in the documentation\"""
# in a comment
fail(f"the disk of {host} is "
     "full", "Free some space")
"""
TASKS = "- name: in a task name\n  block:\n    - fail: {msg: in a task}\n"


@pytest.mark.parametrize(
    ("quotation", "expected"),
    [
        ("the disk of … is full", True),
        ("the disk of HOST is full", True),
        ("the disk of HOST is empty", False),
        ("the disk of HOST is FULL", False),
        ("in a task", True),
        ("is full … the disk", False),
        ("is full … Free some space", False),
        ("in a docstring", False),
        ("in the documentation", False),
        ("in a comment", False),
        ("in a task name", False),
    ],
)
def test_only_the_text_of_one_message_counts(quotation: str, expected: bool) -> None:
    assert is_printed(quotation, [(MODULE, ".py"), (TASKS, ".yml")]) is expected


def test_a_paraphrase_in_a_table_of_messages_is_found() -> None:
    page = '| Message | what to do |\n| --- | --- |\n| "`one`", "`two`" | Wait. |\n| "`one`" or similar | Wait. |\n'
    assert list(paraphrases_in(page)) == ['"`one`" or similar']


def test_a_scrap_in_a_table_of_messages_is_found() -> None:
    page = '| message | what to do |\n| --- | --- |\n| "`is full`", "`PATH is full`" | See "`this`". |\n'
    assert list(scraps_in(page)) == ["is full"]
