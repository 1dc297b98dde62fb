# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the class with the typed variables of a role, from its argument specification."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

LICENCE = "".join(Path(__file__).read_text().splitlines(keepends=True)[:3])
TYPES = {"path": "str", "raw": "t.Any", "dict": "dict[str, t.Any]"}


def options_source(role: str, options: dict[str, dict[str, Any]]) -> str:
    """Return the class with the options of a role. Only the site's variables keep their prefix. Planners never get secrets."""
    prefix = "" if role == "swarm" else f"{role}_"
    fields = "".join(
        f"    {_field(name.removeprefix(prefix), option)}\n"
        for name, option in options.items()
        if not option.get("no_log")
    )
    imports = "import dataclasses\n" + ("import typing as t\n" if "t.Any" in fields or "t.Literal" in fields else "")
    return (
        f'{LICENCE}"""Written from roles/{role}/meta/argument_specs.yml by make generate."""\n\n'
        f"{imports}\n\n"
        f"@dataclasses.dataclass(frozen=True)\nclass {role.title().replace('_', '')}Options:\n{fields}"
    )


def _field(name: str, option: dict[str, Any]) -> str:
    name = f"{name}_" if name in ("except", "from") else name
    annotation, default = _annotation(option), option.get("default")
    if default is None and option.get("required"):
        default = {"list": [], "dict": {}}.get(option["type"], "")
    if default is None:
        return f"{name}: {annotation} | None = None"
    if isinstance(default, (list, dict)):
        factory = f"lambda: {json.dumps(default)}" if default else type(default).__name__
        return f"{name}: {annotation} = dataclasses.field(default_factory={factory})"
    return f"{name}: {annotation} = {json.dumps(default) if isinstance(default, str) else default}"


def _annotation(option: dict[str, Any]) -> str:
    kind: str = option["type"]
    if kind == "list":
        return f"list[{_annotation({'type': option['elements']})}]"
    if "choices" in option and "default" in option:
        return f"t.Literal{json.dumps(option['choices'])}"
    return TYPES.get(kind, kind)
