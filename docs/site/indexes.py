# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Sphinx extension that completes the index pages. Public names come before internal ones."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any, NamedTuple

#: A line of the index that antsibull-docs writes.
ENTRY = re.compile(r"(?m)^\* :ansplugin:`(\w+) (\w+) <[^>]+>` -- ?(.*)$")
#: The sections of the reference, and their introductions.
SECTIONS = {
    "Roles": "A playbook takes the options of the role of the same name.",
    "Modules": "For your own tasks.",
    "Other plugins": "",
    "Internal": "Steps of the roles, not meant for your playbooks.",
}


class Entry(NamedTuple):
    """A role or plugin in the reference."""

    name: str
    kind: str
    summary: str

    @property
    def page(self) -> str:
        return f"{self.name}_{self.kind}"

    @property
    def section(self) -> str:
        if self.summary.startswith("Internal"):
            return "Internal"
        return {"role": "Roles", "module": "Modules"}.get(self.kind, "Other plugins")


def read_entries(reference: Path) -> list[Entry]:
    return [Entry(*fields) for fields in ENTRY.findall((reference / "index.rst").read_text())]


def reference_index(entries: list[Entry]) -> str:
    """Return the page that replaces the alphabetical index. Sphinx warns of any page that it misses."""
    title = "Options and return values"
    lines = [".. _plugins_in_quorate.swarm:", "", title, "=" * len(title)]
    for section, introduction in SECTIONS.items():
        members = [entry for entry in entries if entry.section == section]
        lines += ["", section, "-" * len(section), "", introduction, ""]
        lines += [f"* :doc:`{entry.name} <{entry.page}>` {entry.kind} -- {entry.summary}" for entry in members]
        lines += ["", ".. toctree::", "    :hidden:", ""]
        lines += [f"    {entry.name} <{entry.page}>" for entry in members]
    return "\n".join(lines)


def toctree(option: str, pages: Iterable[str]) -> str:
    return "\n".join(["", "```{toctree}", option, "", *pages, "```", ""])


def complete_index(app: Any, page: str, source: list[str]) -> None:
    reference = Path(app.srcdir, "reference")
    if page == "reference/index":
        source[0] = reference_index(read_entries(reference))
    elif page == "roles/index":
        names = [entry.name for entry in read_entries(reference) if entry.section == "Roles"]
        source[0] += toctree(":maxdepth: 1", (f"{name} <{name}/README>" for name in names))


def setup(app: Any) -> None:
    """Called by Sphinx."""
    app.connect("source-read", complete_index)
