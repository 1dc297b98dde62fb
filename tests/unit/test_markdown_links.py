# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The links in the Markdown files work in a clone and in an installed copy, and the architecture page names files that exist."""

from __future__ import annotations

import collections
import fnmatch
import re
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
import yaml

COLLECTION = Path(__file__).resolve().parents[2]
#: ansible-galaxy replaces galaxy.yml with a manifest.
NOT_INSTALLED = ["galaxy.yml", *yaml.safe_load((COLLECTION / "galaxy.yml").read_text(encoding="utf-8"))["build_ignore"]]
PATTERNS = ("*.md", "benchmarks/*.md", "docs/**/*.md", "roles/**/*.md", "tests/*/*.md", "tools/**/*.md")
PAGES = sorted(page.relative_to(COLLECTION).as_posix() for pattern in PATTERNS for page in COLLECTION.glob(pattern))
TOPICS = [name for name in PAGES if re.match(r"docs/(?!site/)\w+/", name)]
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
        return "quorate" not in link  # the project has no hosted pages
    target = directory / unquote(url.path) if url.path else page
    if url.path.startswith("/") or not target.exists():
        return False
    return not url.fragment or url.fragment in anchors(target)


def is_installed(path: Path) -> bool:
    relative = path.resolve().relative_to(COLLECTION)
    return not any(fnmatch.filter(map(str, (relative, *relative.parents)), pattern) for pattern in NOT_INSTALLED)


def links_of(page: Path) -> list[str]:
    text = re.sub(r"`[^`\n]*`", "", prose(page))
    return re.findall(r'(?m)(?:\]\(|^\[[^]]+\]: +|href=")([^)"\s]+)', text)


def broken_links(page: Path, directory: Path) -> list[str]:
    return [link for link in links_of(page) if not works_in_a_clone(link, page, directory)]


@pytest.mark.parametrize("name", PAGES)
def test_links_work_in_a_clone(name: str) -> None:
    page = COLLECTION / name
    assert broken_links(page, MOVED_TO.get(name, page.parent)) == []


@pytest.mark.parametrize("name", PAGES)
def test_code_blocks_end_with_a_bare_fence(name: str) -> None:
    """A fence with text after it closes nothing, so the following prose would be shown as code."""
    fences = re.findall(r"(?m)^ *(```.*)", (COLLECTION / name).read_text(encoding="utf-8"))
    opening = fences[::2]
    closing = fences[1::2]
    assert closing == ["```"] * len(opening)


def test_installed_pages_link_only_to_installed_files() -> None:
    pages = [COLLECTION / name for name in PAGES if is_installed(COLLECTION / name)]
    assert COLLECTION / "README.md" in pages
    links = [(page, urlsplit(link)) for page in pages for link in links_of(page)]
    targets = [(page, page.parent / unquote(url.path)) for page, url in links if url.path and not url.scheme]
    assert [(page.name, target.name) for page, target in targets if not is_installed(target)] == []


def test_broken_links_are_detected(tmp_path: Path) -> None:
    good = ["page.md", "#cold-or-hot", "page.md#cold-or-hot", "https://semver.org/"]
    bad = ["missing.md", "#comment", "page.md#warm", "/etc", "https://github.com/quorate/quorate.swarm/issues"]
    page = tmp_path / "page.md"
    page.write_text("## Cold, or `hot`?\n```\n# comment\n```\n" + " ".join(f"[`x`]({link})" for link in good + bad))
    assert broken_links(page, tmp_path) == bad


def linked_pages(name: str) -> set[str]:
    page = COLLECTION / name
    paths = (urlsplit(link).path for link in links_of(page) if not urlsplit(link).scheme)
    return {(page.parent / path).resolve().relative_to(COLLECTION).as_posix() for path in paths if path.endswith(".md")}


def test_every_page_is_at_most_two_links_from_the_readme() -> None:
    near = linked_pages("README.md")
    reached = near.union(*map(linked_pages, near))
    assert TOPICS
    assert [name for name in TOPICS if name not in reached] == []


@pytest.mark.parametrize("name", TOPICS)
def test_the_sidebar_has_every_page(name: str) -> None:
    sidebar = (COLLECTION / "docs/site/index.md").read_text(encoding="utf-8").partition("```{toctree}")[2]
    assert name.removesuffix(".md") in re.findall(r"docs/[\w/-]+", sidebar)


@pytest.mark.parametrize("name", [name for name in TOPICS if not re.match("docs/(examples|runbooks)/", name)])
def test_title_of_a_topic_begins_with_its_file_name(name: str) -> None:
    title = prose(COLLECTION / name).partition("\n")[0]
    assert re.sub(r"\W", "", title.lower()).startswith(Path(name).stem.replace("_", ""))


def test_architecture_names_existing_paths() -> None:
    paths = re.findall(r"`(\w+/[\w/.]*)`", prose(COLLECTION / "docs/development/architecture.md"))
    assert paths
    bases = (
        ".",
        "plugins",
        "plugins/plugin_utils",
        "plugins/plugin_utils/framework",
        "plugins/plugin_utils/stores/points",
        "plugins/module_utils",
        "plugins/module_utils/operations",
    )
    assert [path for path in paths if not any((COLLECTION / base / path).exists() for base in bases)] == []
