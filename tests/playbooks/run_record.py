# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records what simulated runs have done, in a form in which one run can be compared with several others."""

from __future__ import annotations

import difflib
import json
import re
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

from ansible.parsing.vault import VaultLib, VaultSecret
from simulated_site import Run, Site

#: What differs between two equal runs.
VOLATILE = {
    "TIME": r"\d{4}-?\d\d-?\d\d[T ]\d\d:?\d\d(:?\d\d)?(\.\d+)?Z?|\b[12]\d{9}(\.\d+)?\b",
    "AGE": r"\b\d+\.\d (hours|days)\b|(less than )?\b\d+ minutes\b",
    "TEMPORARY": r"(ansible-(tmp|local)-|\.?quorate-swarm[-.](?!html|md))[^/\"' ]+(/tmp\w{8}\b)?|(?<=_original_basename = ).*",
    "HASH": r"(?<!uk1:)\b[0-9a-f]{24,64}\b",  # the fingerprints of unlock keys stay
    "PROCESS": r"\bprocess \d+|\b[0-9a-f]{16}-\d+",
}


class Fact(NamedTuple):
    """A module call, a file or the like, with a line for each plain value in it."""

    name: str
    lines: tuple[str, ...]

    @classmethod
    def of(cls, name: str, value: Any) -> Fact:
        return cls(_without_volatile(name), tuple(map(_without_volatile, _lines(value, ""))))


def _without_volatile(text: str) -> str:
    text = re.sub(r" --limit [\w,]+", "", text)  # a printed command keeps to its swarm by that option
    for name, pattern in VOLATILE.items():
        text = re.sub(pattern, name, text)
    return text


def _lines(value: Any, path: str) -> Iterator[str]:
    if isinstance(value, dict):
        for key in sorted(value):
            yield from _lines(value[key], f"{path}.{key}")
    elif isinstance(value, list):
        for item in value:
            yield from _lines(item, f"{path}[]")
    else:
        yield from (f"{path} = {line}" for line in str(value).split("\n"))


def describe_changes(expected: list[Fact], found: list[Fact]) -> Iterator[str]:
    """Yield lines that begin with - for what is missing, and with + for what is additional."""
    matcher = difflib.SequenceMatcher(None, expected, found, autojunk=False)
    for dummy, start, end, found_start, found_end in matcher.get_opcodes():
        missing = expected[start:end]
        additional = found[found_start:found_end]
        if [fact.name for fact in missing] != [fact.name for fact in additional]:
            yield from (f"- {fact.name}" for fact in missing)
            yield from (f"+ {fact.name}" for fact in additional)
            continue
        for old, new in zip(missing, additional, strict=True):
            changed = (line for line in difflib.ndiff(old.lines, new.lines) if line[0] in "-+")
            yield from (f"{line[:2]}{old.name}{line[2:]}" for line in changed)


class RunRecord:
    """The runs on a site from now on.

    Attributes:
        runs: How each has ended.
        facts: By their subject, such as "calls of m1".
    """

    def __init__(self, site: Site) -> None:
        self._site = site
        self.runs: list[Run] = []
        self.facts: dict[str, list[Fact]] = defaultdict(list)

    def play(self, playbook: str, *arguments: str, **options: Any) -> None:
        """Run a playbook, and add its module calls and its statistics."""
        log = self._site.world.folder / "all_calls"
        log.write_text("")
        # With more forks, chance would decide which manager acts first.
        self.runs.append(self._site.play(playbook, "--forks=1", *arguments, **options))
        for host, module, given in map(json.loads, log.read_text().splitlines()):
            if given.get("host_storage"):  # it has the order of the inventory
                given["host_storage"].sort(key=json.dumps)
            self.facts[f"calls of {host}"].append(Fact.of(module, given))
        self.facts["calls of localhost"].sort()  # the swarms take turns on the controller
        self.facts["statistics"] = sorted({*self.facts["statistics"], *self._statistics()})

    def add_final_state(self) -> None:
        """Add the hosts, the swarms and all files as they are now."""
        for name, value in self._site.everything().items():
            if isinstance(value, bytes):
                self.facts["files"].append(
                    Fact.of(name.removeprefix(f"{self._site.controller.parent}/"), self._content(Path(name)))
                )
            else:
                self.facts[f"state of {name}"] = [Fact.of(name, value)]
        self.facts["files"].sort()

    def _statistics(self) -> Iterator[Fact]:
        """Yield the entries that the last run has published for swarms, hosts and backups, but not their totals."""
        published: dict[str, Any] = {}
        for dummy, result in map(json.loads, (self._site.world.folder / "results").read_text().splitlines()):
            published.update(result.get("ansible_stats", {}).get("data", {}))
        for name, fields in published.items():
            for field, entries in fields.items():
                if isinstance(entries, dict):
                    yield from (Fact.of(f"{name}.{field}.{key}", entry) for key, entry in entries.items())
                elif isinstance(entries, list):
                    yield from (Fact.of(f"{name}.{field}", entry) for entry in entries)

    def _content(self, file: Path) -> Any:
        """Return the keys of an escrow, and the text of a file that is written for the user."""
        if file.read_bytes().startswith(b"$ANSIBLE_VAULT"):
            password = VaultSecret((self._site.world.folder / "vault-password").read_bytes())
            return json.loads(VaultLib([("default", password)]).decrypt(file.read_bytes()))
        return file.read_text() if file.suffix in (".jsonl", ".md", ".txt") else None
