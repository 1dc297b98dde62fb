# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes what follows from other files.

From roles/NAME/meta/argument_specs.yml, the defaults and typed options of each role, its description for Galaxy, and the table in its README.
From plugins/module_utils/engine/releases.py, the table in docs/reference/engine_defects.md.
From plugins/plugin_utils/framework/settings/removed_names.py, the table in docs/reference/removed_names.md.

Usage: .venv/bin/python tools/generate.py [--check]

With --check it changes nothing, and fails when a file is not what it would write.
"""

from __future__ import annotations

import collections
import json
import re
import sys
import types
from pathlib import Path
from typing import Any

import yaml
from generate_options import options_source

ROOT = Path(__file__).parent.parent
WRITTEN = "--- # written from meta/argument_specs.yml by make generate\n"
HEAD = "| variable | default | meaning |\n| --- | --- | --- |\n"
REMOVED_HEAD = "| variables | replacement |\n| --- | --- |\n"
DEFECTS_HEAD = "| name | severity | engines | what happens | source |\n| --- | --- | --- | --- | --- |\n"
#: Markup of Ansible's documentation: O(name=value), V(value), M(name), RV(name) and the like.
MARKUP = re.compile(r"\b(?:O|V|C|M|P|RV|E)\((?:[\w.]+#\w+:)?(?:main:)?((?:[^()]|\([^()]*\))*?)(?:#\w+)?\)")
#: These are read without Settings.get(), so a default would hide the value in the defaults of the user's own role.
UNDEFINED = ("maintain_handlers",)
#: The roles whose options are also read outside the folder of their operation.
SHARED_OPTIONS = ("backup", "bring_nodes_back", "move_data", "rotate_unlock_key", "swarm", "verify_backup")


def metadata(description: str) -> str:
    """meta/main.yml, from which Galaxy takes the description of a role."""
    return f"{WRITTEN}galaxy_info:\n  description: {description}\n  standalone: false\n"


def defaults(role: str, options: dict[str, dict[str, Any]]) -> str:
    """defaults/main.yml. A variable that is required is empty there, so that a run fails by its specification."""
    remark = {role: " # noqa var-naming[no-role-prefix] -- it is the name of the role"}
    shown = {name: option for name, option in options.items() if "default" in option or option.get("required")}
    shown = {name: option for name, option in shown.items() if name not in UNDEFINED}
    lines = [f"{name}: {value_of(option)}{remark.get(name, '')}\n" for name, option in shown.items()]
    return WRITTEN + "".join(lines)


def value_of(option: dict[str, Any]) -> str:
    value = option.get("default", "")
    if (
        isinstance(value, str)
        and re.fullmatch(r"[A-Za-z/][\w/.-]*", value)
        and value not in ("yes", "no", "true", "false")
    ):
        return value
    return json.dumps(value)


def table(options: dict[str, dict[str, Any]]) -> str:
    """The table of the README: each variable with its default and its summary. ansible-doc has the details."""
    rows = ""
    for name, option in options.items():
        shown = "required" if option.get("required") else f"`{value_of(option)}`" if "default" in option else ""
        rows += f"| `{name}` | {shown} | {summary(option)} |\n"
    return HEAD + rows


def summary(option: dict[str, Any]) -> str:
    """The first sentence of an option's description, and the choices if that does not name them all."""
    description = option["description"]
    text = description if isinstance(description, str) else description[0]
    text = MARKUP.sub(r"`\1`", " ".join(text.split())).replace("|", "\\|")
    sentence = re.split(r"(?<=\.) ", text)[0]
    choices = [f"`{choice}`" for choice in option.get("choices", ())]
    if all(choice in sentence for choice in choices):
        return sentence
    return f"{sentence} Choices: {', '.join(choices)}."


def defects() -> str:
    """The table of the known defects of the engine."""
    from ansible_collections.quorate.swarm.plugins.module_utils.engine.releases import DEFECTS

    rows = ""
    for defect in DEFECTS:
        versions = ", ".join(
            f"< {fixed}" if first == "0" else f"≥ {first} < {fixed}".removesuffix(" < ")
            for first, fixed in defect.versions
        )
        text = f"{defect.consequence[0].upper()}{defect.consequence[1:]}."
        rows += f"| `{defect.id}` | {defect.severity} | {versions} | {text} | [{defect.seen}]({defect.source}) |\n"
    return DEFECTS_HEAD + rows


def removed_variables() -> str:
    """The table of the removed variables, with one row for each replacement."""
    from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.removed_names import REMOVED

    by_replacement = collections.defaultdict(list)
    for name, removed in sorted(REMOVED.items()):
        by_replacement[f"`{removed.new}` {removed.how}".rstrip()].append(f"`{name}`")
    rows = [f"| {', '.join(names)} | {replacement} |\n" for replacement, names in sorted(by_replacement.items())]
    return REMOVED_HEAD + "".join(rows)


def make_importable() -> None:
    """Let Python import the working tree as the collection, although it is not installed."""
    for name in ("ansible_collections", "ansible_collections.quorate", "ansible_collections.quorate.swarm"):
        sys.modules[name] = types.ModuleType(name)
        sys.modules[name].__path__ = [str(ROOT)]


def with_table(path: Path, rows: str) -> str:
    """The text of a file, with these rows in place of the table that has the same head."""
    head, text = "".join(rows.splitlines(keepends=True)[:2]), path.read_text()
    found = re.search(re.escape(head) + r"(\|.*\n)*", text)
    if not found:
        sys.exit(f"{path.relative_to(ROOT)} has to have a table that begins with\n{head}")
    return text[: found.start()] + rows + text[found.end() :]


def options_file(role: str) -> Path | None:
    """Return where the class with the options of a role belongs, or None if no planner reads them."""
    if role in SHARED_OPTIONS:
        return ROOT / f"plugins/plugin_utils/framework/planning/options/{role}.py"
    folder = ROOT / "plugins/plugin_utils/operations" / role
    is_read = any("from .options import" in path.read_text() for path in folder.glob("*.py"))
    return folder / "options.py" if is_read else None


def main() -> int:
    """Write the files, or name those that are not up to date."""
    check, files = sys.argv[1:] == ["--check"], {}
    make_importable()
    for role in sorted(path.parents[1] for path in (ROOT / "roles").glob("*/meta/argument_specs.yml")):
        specs = yaml.safe_load((role / "meta/argument_specs.yml").read_text())["argument_specs"]
        options = {name: option for entry_point in specs.values() for name, option in entry_point["options"].items()}
        files[role / "meta/main.yml"] = metadata(specs.get("main", next(iter(specs.values())))["short_description"])
        if role.name != "swarm":  # its defaults would apply only to those steps of a run that include it
            files[role / "defaults/main.yml"] = defaults(role.name, options)
        files[role / "README.md"] = with_table(role / "README.md", table(options))
        if path := options_file(role.name):
            files[path] = options_source(role.name, options if role.name == "swarm" else specs["main"]["options"])
    page = ROOT / "docs/reference/engine_defects.md"
    files[page] = with_table(page, defects())
    page = ROOT / "docs/reference/removed_names.md"
    files[page] = with_table(page, removed_variables())
    stale = [path for path, text in files.items() if not path.exists() or path.read_text() != text]
    for path in stale if not check else ():
        path.parent.mkdir(exist_ok=True)
        path.write_text(files[path])
    if stale and check:
        print("Not up to date, run make generate:", *(path.relative_to(ROOT) for path in stale), sep="\n  ")
    return int(bool(stale) and check)


if __name__ == "__main__":
    sys.exit(main())
