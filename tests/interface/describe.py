# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints the public interface of the collection, one line a name, as ansible-doc reports it.

Usage: python tests/interface/describe.py COLLECTIONS_PATH > tests/interface/released/VERSION.txt

A line is a name, and for an option or return value a tab and its type, default and "required" in JSON.
"""

from __future__ import annotations

import functools
import json
import os
import re
import subprocess
import sys
from pathlib import Path

import yaml

COLLECTION = "quorate.swarm"
PLUGIN_TYPES = ("module", "filter", "test", "lookup", "callback")


def describe(collections_path):
    """Return the properties of every public name of the collection that is installed there."""
    root = Path(collections_path, "ansible_collections/quorate/swarm")
    documentation = documentation_of(collections_path)
    return dict(sorted([*_plugins(documentation), *_roles(documentation), *_other_names(root)], key=lambda row: row[0]))


def read_record(path):
    """Read what this program has printed."""
    rows = (line.partition("\t") for line in path.read_text().splitlines())
    return {name: json.loads(properties or "{}") for name, dummy, properties in rows}


@functools.cache
def documentation_of(collections_path):
    """Return the documentation of all plugins and roles, by type and name."""
    return json.loads(ansible_doc(collections_path, "--metadata-dump"))["all"]


def ansible_doc(collections_path, *arguments):
    """Return what ansible-doc prints about the collection."""
    run = subprocess.run(
        [sys.executable, "-m", "ansible.cli.doc", *arguments, COLLECTION],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(collections_path)},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    if run.returncode:
        raise RuntimeError(f"ansible-doc failed: {run.stderr}")
    return run.stdout


def _plugins(documentation):
    for kind in PLUGIN_TYPES:
        for full_name, plugin in documentation[kind].items():
            name = f"{kind} {full_name.rpartition('.')[2]}"
            yield name, {}
            yield from _fields(f"{name} option ", plugin["doc"].get("options"))
            yield from _fields(f"{name} return ", plugin["return"])


def _roles(documentation):
    for full_name, role in documentation["role"].items():
        for entry_point, specification in role["entry_points"].items():
            name = f"role {full_name.rpartition('.')[2]}/{entry_point}"
            yield name, {}
            yield from _fields(f"{name} option ", specification.get("options"))


def _fields(prefix, fields):
    for main_name, field in (fields or {}).items():
        properties = {key: field[key] for key in ("type", "default", "choices") if field.get(key) is not None}
        if field.get("required"):
            properties["required"] = True
        children = field.get("suboptions") or field.get("options") or field.get("contains")
        for name in (main_name, *field.get("aliases", ())):
            yield prefix + name, properties
            yield from _fields(f"{prefix}{name}.", children)


def _other_names(root):
    for playbook in root.glob("playbooks/*.yml"):
        yield f"playbook {playbook.stem}", {}
    for group, members in yaml.safe_load((root / "meta/runtime.yml").read_text())["action_groups"].items():
        for member in members:
            yield f"group {group} member {member}", {}
    for metric in re.findall(r"^[-|] `(quorate_\w+)", (root / "docs/integration/metrics.md").read_text(), re.MULTILINE):
        yield f"metric {metric}", {}
    for readme in root.glob("roles/*/README.md"):
        if f"`quorate_{readme.parent.name}`" in readme.read_text():
            yield f"stats quorate_{readme.parent.name}", {}


def main():
    for name, properties in describe(sys.argv[1]).items():
        print(f"{name}\t{json.dumps(properties)}" if properties else name)


if __name__ == "__main__":
    main()
