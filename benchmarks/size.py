# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Counts how much there is to read: lines, options, filters, and the task files that each operation may run.

Usage: make size [ARGS=DIRECTORY]    (another checkout, to compare with)
"""

from __future__ import annotations

import ast
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml


def kinds_of_lines(file: Path) -> Iterator[str]:
    """Say of each line whether it is code, documentation or blank. Comments and docstrings are documentation."""
    text = file.read_text()
    lines = [line.strip() for line in text.splitlines()]
    prose: set[int] = set()
    for node in ast.walk(ast.parse(text)) if file.suffix == ".py" else ():
        if isinstance(node, ast.Constant) and '"""' in lines[node.lineno - 1]:
            prose.update(range(node.lineno, (node.end_lineno or 0) + 1))
    is_page = file.suffix == ".md" or (file.suffix == ".yml" and file.parent.name in ("meta", "filter"))
    for number, line in enumerate(lines, 1):
        is_prose = is_page or number in prose or line.startswith("#")
        yield "blank" if not line else "documentation" if is_prose else "code"


def task_files(file: Path, found: list[Path]) -> list[Path]:
    """Add a task file and all that it includes to those found, in the order in which they are read."""

    def follow(tasks: list[dict[str, Any]]) -> None:
        for task in tasks:
            for key, value in task.items():
                if key in ("block", "rescue", "always"):
                    follow(value)
                elif key.endswith(("include_tasks", "import_tasks")):
                    task_files(file.parent / (value if isinstance(value, str) else value["file"]), found)
                elif key.endswith(("include_role", "import_role")):
                    role = file.parents[2] / value["name"].rpartition(".")[2]
                    task_files((role / "tasks" / value.get("tasks_from", "main")).with_suffix(".yml"), found)

    if file not in found and file.exists():  # the tasks of an operator are named by a variable
        found.append(file)
        follow(yaml.safe_load(file.read_text()))
    return found


def main(root: Path) -> None:
    for folder in ("plugins", "roles"):
        files = [file for file in (root / folder).rglob("*") if file.is_file() and file.suffix != ".pyc"]
        lines = Counter(kind for file in files for kind in kinds_of_lines(file))
        parts = ", ".join(f"{count:,} {kind}" for kind, count in lines.most_common())
        print(f"lines in {folder}/: {lines.total():,} ({parts})")
    specs = [
        yaml.safe_load(file.read_text())["argument_specs"] for file in root.glob("roles/*/meta/argument_specs.yml")
    ]
    options = {name for spec in specs for entry_point in spec.values() for name in entry_point.get("options", ())}
    print(f"options of all roles: {len(options)}")
    print(f"filters: {len(list(root.glob('plugins/filter/*.yml')))}")
    for first in sorted(root.glob("roles/*/tasks/main.yml")):
        files = task_files(first, [])
        roles = {file.parents[1] for file in files}
        names = " ".join(f"{file.parents[1].name}/{file.stem}" for file in files)
        print(f"{first.parents[1].name}: task files {len(files)}, roles {len(roles)}: {names}")


if __name__ == "__main__":
    main(Path(sys.argv[1]) if sys.argv[1:] else Path(__file__).resolve().parents[1])
