# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each playbook has one runbook and is listed in the contents. No page names a playbook or option that does not exist."""

from __future__ import annotations

import functools
import re
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.tests.unit.documented import parse_yaml

COLLECTION = Path(__file__).resolve().parents[2]
DOCS = COLLECTION / "docs"
RUNBOOKS = sorted((DOCS / "runbooks").glob("*.md"))
PLAYBOOKS = sorted(path.stem for path in (COLLECTION / "playbooks").glob("*.yml"))
ROLES = sorted(path.name for path in (COLLECTION / "roles").iterdir() if path.is_dir())
#: Pages for those who run the playbooks.
PAGES = [COLLECTION / "README.md", *sorted(DOCS.glob("*/*.md")), *sorted(COLLECTION.glob("roles/*/README.md"))]
#: A role's README links to its runbook like this.
RUNBOOK_LINK = re.compile(r"\[runbook\]\(\.\./\.\./docs/(\w+/\w+\.md)")


def ids(path: Path) -> str:
    return path.parent.name if path.stem == "README" else path.stem


@functools.cache
def known_variables() -> set[str]:
    """The options and results of all roles, the settings of hosts, the hosts that playbooks take, the modules and filters."""
    found = {
        name
        for path in (COLLECTION / "playbooks").glob("*.yml")
        for name in re.findall(r"\w+_host\b", path.read_text())
    }
    found |= set(re.findall(r"`(swarm_\w+)`", (COLLECTION / "roles/swarm/README.md").read_text()))
    found |= {path.stem for kind in ("modules/*.py", "filter/*.yml") for path in (COLLECTION / "plugins").glob(kind)}
    found |= set(PLAYBOOKS)  # backup_data begins like an option of backup
    found |= {f"{role}_result" for role in ROLES}
    for path in (COLLECTION / "roles").glob("*/meta/argument_specs.yml"):
        for entry_point in parse_yaml(path.read_text(encoding="utf-8"))["argument_specs"].values():
            found |= set(entry_point["options"])
    return found


@pytest.mark.parametrize("path", RUNBOOKS, ids=ids)
def test_a_runbook_says_when_to_use_it_before_its_first_command(path: Path) -> None:
    introduction, fence, dummy = path.read_text(encoding="utf-8").partition("```console\n")
    assert fence
    assert re.match(r"# .+\n\n[^#\n]", introduction)


@pytest.mark.parametrize("path", RUNBOOKS, ids=ids)
def test_tables_of_errors_are_headed_so_that_their_quotations_are_tested(path: Path) -> None:
    heads = re.findall(r"^\| (.+?) \| what to do \|$", path.read_text(encoding="utf-8"), re.MULTILINE | re.IGNORECASE)
    assert set(heads) <= {"message"}


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_a_role_links_to_the_runbook_that_has_its_command_and_links_back(playbook: str) -> None:
    (name,) = RUNBOOK_LINK.findall((COLLECTION / "roles" / playbook / "README.md").read_text(encoding="utf-8"))
    runbook = (DOCS / name).read_text(encoding="utf-8")
    assert re.search(rf"^ *ansible-playbook .*quorate\.swarm\.{playbook}\b", runbook, re.MULTILINE)
    assert f"](../../roles/{playbook}/README.md)" in runbook


def names_in(page: str, heading: str) -> set[str]:
    return set(re.findall(r"`(\w+)`", (DOCS / page).read_text(encoding="utf-8").partition(f"## {heading}\n")[2]))


def test_the_contents_name_every_playbook() -> None:
    assert set(PLAYBOOKS) - names_in("start/concepts.md", "All playbooks") == set()


def test_the_contents_name_every_module_that_is_not_marked_as_internal() -> None:
    mark = re.compile(r'(?m)^short_description: "?Internal:')
    paths = (COLLECTION / "plugins/modules").glob("swarm_*.py")
    modules = {path.stem for path in paths if not mark.search(path.read_text(encoding="utf-8"))}
    assert "swarm_info" in modules
    assert modules - names_in("integration/your_own_plays.md", "Modules and filters") == set()


@pytest.mark.parametrize("path", [page for page in PAGES if page.stem != "removed_names"], ids=ids)
def test_commands_run_and_options_exist(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    called = set(re.findall(r"ansible-playbook[^\n]* quorate\.swarm\.(\w+)", text))
    assert called <= set(PLAYBOOKS)
    text = re.sub(r"\]\([^)]*\)|[\w/]+\.(vault\.yml|json|py)\b|docs/[\w/]+", "", text)
    # neither the name of an archive, nor a field of its manifest
    words = re.findall(r"\b(?!unlock_key)[a-z]+(?:_[a-z]+)+\b", text)
    names = {name for name in words if name.startswith(tuple(f"{role}_" for role in ROLES))}
    assert names - known_variables() - findings() == set()


def findings() -> set[str]:
    """What the role health may find."""
    readme = (COLLECTION / "roles/health/README.md").read_text(encoding="utf-8")
    return set(re.findall(r"`(\w+)`", readme.partition("## Findings")[2].partition("## What is checked")[0]))
