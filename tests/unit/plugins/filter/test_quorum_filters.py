# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters and the test as a playbook uses them. What they decide is tested with the functions that they are."""

from __future__ import annotations

import importlib
import inspect
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.errors import AnsibleTemplatePluginError

from ansible_collections.quorate.swarm.plugins.filter.quorum import FILTERS as MODULES
from ansible_collections.quorate.swarm.plugins.filter.quorum import FilterModule
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.test import quorate

FOLDER = Path(__file__).resolve().parents[4] / "plugins/filter"
FILTERS = FilterModule().filters()
FACTS: dict[str, Any] = {"nodes": [{"id": "m1"}]}


@pytest.mark.parametrize(
    ("name", "arguments", "answer"),
    [
        ("swarm_query", (FACTS, "length(nodes)"), 1),
        ("unmet_expectations", (FACTS, [{"query": "length(nodes)", "at_least": 1}]), []),
    ],
)
def test_what_they_answer(name: str, arguments: tuple[Any, ...], answer: object) -> None:
    assert FILTERS[name](*arguments) == answer


def test_the_layout_of_managers() -> None:
    assert FILTERS["manager_layout"]("3", ["a", "b", "c"])["spread"] == [1, 1, 1]
    assert FILTERS["manager_layout"](3, zones={"a": ["m1", "m2"], "b": ["m3"]})["hosts"] == ["m1", "m3", "m2"]


@pytest.mark.parametrize(
    ("name", "arguments"),
    [
        ("manager_layout", ("many", ["a"])),
        ("manager_layout", (3, None)),
        ("manager_layout", (3, {"a": None})),
        ("unmet_expectations", (FACTS, None)),
        ("unmet_expectations", (FACTS, 3)),
    ],
)
def test_what_makes_no_sense_is_an_error_of_the_filter(name: str, arguments: tuple[Any, ...]) -> None:
    with pytest.raises(AnsibleTemplatePluginError, match=f"quorate.swarm.{name}: invalid input"):
        FILTERS[name](*arguments)


def test_an_error_of_the_function_is_told_as_it_is() -> None:
    with pytest.raises(
        AnsibleTemplatePluginError, match="quorate.swarm.manager_layout: Could not place 3 manager"
    ) as caught:
        FILTERS["manager_layout"](3, zones={"a": ["m1"], "b": ["m2"]})
    assert isinstance(caught.value.__cause__, SwarmError)


def test_quorate() -> None:
    ((name, is_quorate),) = quorate.TestModule().tests().items()
    assert name == "quorate"
    assert is_quorate({"state": "manager", "quorum": {"leader": "m1", "reachable": 2, "majority": 2}}) is True
    with pytest.raises(AnsibleTemplatePluginError, match="quorate.swarm.quorate: invalid input"):
        is_quorate("m1")


def test_each_filter_is_documented_with_its_options() -> None:
    modules = {name: module for module, names in MODULES.items() for name in names}
    assert sorted(path.stem for path in FOLDER.glob("*.yml")) == sorted(modules)
    for name, module in modules.items():
        documentation = yaml.safe_load((FOLDER / f"{name}.yml").read_text(encoding="utf-8"))["DOCUMENTATION"]
        function = getattr(importlib.import_module(f"ansible_collections.quorate.swarm.plugins.{module}"), name)
        assert documentation["name"] == name
        assert list(documentation["options"])[1:] == list(inspect.signature(function).parameters)[1:]


def test_nothing_is_imported_before_a_filter_is_used() -> None:
    """For any one of them, Ansible loads all in the process of each task for each host."""
    load = "from ansible_collections.quorate.swarm.plugins.filter.quorum import FilterModule; FilterModule().filters()"
    tell = "print([name for name in sys.modules if '.swarm.plugins.module_utils.' in name])"
    told = subprocess.run(
        [sys.executable, "-c", f"import sys; {load}; {tell}"],
        stdout=subprocess.PIPE,
        check=True,
        text=True,
    )
    assert told.stdout == "[]\n"
