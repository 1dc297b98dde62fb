# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages and sections of the manual that messages, module documentation and comments cite exist."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

COLLECTION = Path(__file__).resolve().parents[2]
#: The forms are PATH, PATH#anchor, 'Heading' in PATH, and (PATH, Heading).
CITATION = re.compile(
    r"(?:'(?P<quoted>[^']+)' in )?(?<![\w/])(?P<path>(?:docs/[\w/-]+\.\w+|roles/\w+/README\.md))(?:#(?P<anchor>[\w-]+)|, (?P<named>[A-Z][^);]*))?"
)


def anchor_of(heading: str) -> str:
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def exists(citation: re.Match[str]) -> bool:
    page = COLLECTION / citation["path"]
    if not page.is_file():
        return False
    section = citation["quoted"] or citation["anchor"] or citation["named"]
    if not section:
        return True
    anchors = {anchor_of(heading) for heading in re.findall(r"(?m)^#+ (.*)", page.read_text(encoding="utf-8"))}
    return anchor_of(section) in anchors or all(anchor_of(part) in anchors for part in section.split(" and "))


def broken_citations(source: str) -> list[str]:
    if "docs/" not in source and "README.md" not in source:
        return []
    unwrapped = re.sub(r"\n *(#:? )?", " ", source)
    return [citation[0] for citation in CITATION.finditer(unwrapped) if not exists(citation)]


@pytest.mark.parametrize("directory", ["plugins", "roles", "playbooks", "docs/examples", "docs/metrics"])
def test_cited_pages_and_sections_exist(directory: str) -> None:
    files = [path for path in (COLLECTION / directory).rglob("*") if path.is_file() and path.suffix != ".pyc"]
    assert files
    broken = [(path.name, cited) for path in files for cited in broken_citations(path.read_text(encoding="utf-8"))]
    assert broken == []


@pytest.mark.parametrize(
    "citation",
    [
        "See docs/runbooks/repair.md.",
        "docs/runbooks/repair.md#only-one-host",
        "'Only one host' in docs/runbooks/repair.md",
        "(docs/runbooks/repair.md, What is repaired and Only\n    # one host)",
    ],
)
def test_a_moved_page_or_renamed_section_is_detected(citation: str) -> None:
    assert broken_citations(citation) == []
    assert broken_citations(citation.replace("runbooks/", ""))
    if "host" in citation:
        assert broken_citations(citation.replace("host", "node"))


@pytest.mark.parametrize(
    "citation",
    [
        "docs/runbooks/controller_lost.md",
        "docs/operations/moving_data.md",
        "docs/reference/recovery_point_format.md",
        "'Only one host' in docs/runbooks/repair.md",
        "'The engine has cut the log' in docs/runbooks/repair.md",
    ],
)
def test_what_releases_have_printed_or_stored_keeps_its_path(citation: str) -> None:
    assert broken_citations(citation) == []


def test_the_changelog_cites_existing_pages() -> None:
    assert broken_citations((COLLECTION / "changelogs/changelog.yaml").read_text(encoding="utf-8")) == []
