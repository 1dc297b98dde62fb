# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of the modules, as their documentation has them."""

from __future__ import annotations

import functools
import importlib
from pathlib import Path
from typing import Any

import yaml

PLUGINS = "ansible_collections.quorate.swarm.plugins."
MODULES = sorted(path.stem for path in (Path(__file__).parents[2] / "plugins/modules").glob("*.py"))


@functools.cache
def parse_yaml(text: str) -> Any:
    """Like yaml.safe_load, but quick. Callers share the result, and must not change it."""
    return yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))


def fragment(name: str) -> dict[str, Any]:
    """The options of a fragment, such as quorate.swarm.timeouts.wait."""
    file, dummy, section = name.split(".", 2)[2].partition(".")
    found = importlib.import_module(f"{PLUGINS}doc_fragments.{file}").ModuleDocFragment
    options: dict[str, Any] = parse_yaml(getattr(found, section.upper() or "DOCUMENTATION")).get("options", {})
    return options


def module_of(name: str) -> Any:
    return importlib.import_module(f"{PLUGINS}modules.{name}")


@functools.cache
def options_of(module: str) -> dict[str, Any]:
    """The options of a module. What it says itself of one comes before what a fragment says."""
    documentation = parse_yaml(module_of(module).DOCUMENTATION)
    found: dict[str, Any] = {}
    for name in documentation["extends_documentation_fragment"]:
        found.update(fragment(name))
    for option, about in documentation.get("options", {}).items():
        found[option] = {**found.get(option, {}), **about}
    return found
