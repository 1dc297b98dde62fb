# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The links in the Markdown files work in a clone, and the architecture page names files that exist."""

from __future__ import annotations

import collections
import re
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
import yaml

COLLECTION = Path(__file__).resolve().parents[2]
REPOSITORY = yaml.safe_load((COLLECTION / "galaxy.yml").read_text(encoding="utf-8"))["repository"]
PATTERNS = ("*.md", "benchmarks/*.md", "docs/**/*.md", "roles/**/*.md", "tests/*/*.md", "tools/**/*.md")
PAGES = sorted(page.relative_to(COLLECTION).as_posix() for pattern in PATTERNS for page in COLLECTION.glob(pattern))
#: The site's build moves these pages to another directory.
MOVED_TO = {"docs/site/index.md": COLLECTION, "docs/site/roles.md": COLLECTION / "roles"}


def prose(page: Path) -> str:
    return re.sub(r"(?ms)^ *```.*?^ *```", "", page.read_text(encoding="utf-8"))


def anchors(page: Path) -> set[str]:
    """The explicit anchors of a page, and those that GitHub derives from its headings."""
    text = prose(page)
    headings = re.findall(r"(?m)^#+ (.*)", text)
    slugs = collections.Counter(re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings)
    repeats = {f"{slug}-{number}" for slug, count in slugs.items() for number in range(1, count)}
    return {*slugs, *repeats, *re.findall(r'<a id="([^"]+)"', text)}


def works_in_a_clone(link: str, page: Path, directory: Path) -> bool:
    url = urlsplit(link)
    if url.scheme:
        return not link.startswith(tuple(f"{REPOSITORY}/{view}/" for view in ("blob", "tree", "raw")))
    target = directory / unquote(url.path) if url.path else page
    if url.path.startswith("/") or not target.exists():
        return False
    return not url.fragment or url.fragment in anchors(target)


def broken_links(page: Path, directory: Path) -> list[str]:
    text = re.sub(r"`[^`\n]*`", "", prose(page))
    links = re.findall(r'(?m)(?:\]\(|^\[[^]]+\]: +|href=")([^)"\s]+)', text)
    return [link for link in links if not works_in_a_clone(link, page, directory)]


@pytest.mark.parametrize("name", PAGES)
def test_links_work_in_a_clone(name: str) -> None:
    page = COLLECTION / name
    assert broken_links(page, MOVED_TO.get(name, page.parent)) == []


def test_broken_links_are_detected(tmp_path: Path) -> None:
    good = ["page.md", "#cold-or-hot", "page.md#cold-or-hot", f"{REPOSITORY}/issues"]
    bad = ["missing.md", "#comment", "page.md#warm", "/etc", f"{REPOSITORY}/blob/main/README.md"]
    page = tmp_path / "page.md"
    page.write_text("## Cold, or `hot`?\n```\n# comment\n```\n" + " ".join(f"[`x`]({link})" for link in good + bad))
    assert broken_links(page, tmp_path) == bad


def test_readme_links_to_every_topic_page() -> None:
    readme = prose(COLLECTION / "README.md")
    assert [page.name for page in COLLECTION.glob("docs/*.md") if f"](docs/{page.name})" not in readme] == []


def test_architecture_names_existing_paths() -> None:
    paths = re.findall(r"`(\w+/[\w/.]*)`", prose(COLLECTION / "docs/architecture.md"))
    assert paths
    assert [path for path in paths if not any((COLLECTION / base / path).exists() for base in (".", "plugins"))] == []
