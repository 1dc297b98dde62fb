# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ansible-doc shows which names are internal, and docs/reference/removed_names.md lists the plugins that have a tombstone."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from describe import ansible_doc, documentation_of

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/reference/removed_names.md").read_text()
INTERNAL_MODULES = {
    f"swarm_{name}"
    for name in """data_adopt data_services data_verify gossip handlers join_token_info plan reconnect
    recovery_point send_back storage_info unpark worker_identity archive_info data_extract data_files_info heartbeat
    preflight recovery_point_info schedule_trial data_handover data_move data_arrival route_info restart_tasks
    repository_labels entry verdict""".split()
}


def listing(collections_path, kind):
    """The short description of each plugin, as ansible-doc -l prints it in a terminal of the usual width."""
    output = ansible_doc(collections_path, "--list", "--type", kind)
    return dict(re.findall(r"^quorate\.swarm\.(\w+) +(.*)$", output, re.MULTILINE))


def starting_with(mark, descriptions):
    return {name for name, description in descriptions.items() if description.startswith(mark)}


def first_paragraph(documented):
    description = documented["description"]
    return description if isinstance(description, str) else description[0]


def plugins_marked(mark, plugins):
    return starting_with(mark, {name.split(".")[2]: first_paragraph(each["doc"]) for name, each in plugins.items()})


def listed_on_page(heading):
    """The names in the first column of the table below a heading."""
    section = PAGE.partition(f"## {heading}\n")[2].partition("\n## ")[0]
    return set(re.findall(r"`(\w+)`", " ".join(re.findall(r"^\|([^|]*)", section, re.MULTILINE))))


@pytest.fixture
def documentation(collections_path):
    return documentation_of(collections_path)


@pytest.fixture
def entry_points(documentation):
    return {
        (role.split(".")[2], name): entry_point
        for role, documented in documentation["role"].items()
        for name, entry_point in documented["entry_points"].items()
    }


def test_modules_are_marked_in_the_list_and_in_their_documentation(collections_path, documentation):
    modules = listing(collections_path, "module")
    assert starting_with("Internal: ", modules) == INTERNAL_MODULES
    assert plugins_marked("Internal", documentation["module"]) == INTERNAL_MODULES


@pytest.mark.parametrize(("kind", "heading", "count"), [("modules", "Modules", 3), ("filter", "Filters", 37)])
def test_each_removed_plugin_has_a_tombstone(kind, heading, count):
    routes = yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["plugin_routing"][kind]
    tombstones = {name for name, route in routes.items() if "tombstone" in route}
    assert (tombstones, len(tombstones)) == (listed_on_page(heading), count)


def test_summaries_fit_into_forty_characters(documentation, entry_points):
    """A narrow terminal shows no more of them."""
    summaries = [entry_point["short_description"] for entry_point in entry_points.values()]
    for kind in ("module", "filter", "lookup", "test", "callback"):
        summaries += [plugin["doc"]["short_description"] for plugin in documentation[kind].values()]
    assert len(summaries) > 100
    assert [summary for summary in summaries if len(summary) > 40] == []
