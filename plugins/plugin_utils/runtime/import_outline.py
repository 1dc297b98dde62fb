# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduce a source file of this collection to the imports by which Ansible finds the files to pack with a module.

Ansible parses every file in full, and looks for a file under every imported name, anew for each module of a run. With
the hundred files that one of our modules imports, that costs as much as running the module.
"""

from __future__ import annotations

import functools
import re
from pathlib import Path

_MODULE_UTILS = Path(__file__).parents[2] / "module_utils"
_OUR_HEADER = re.compile(rb"# Copyright: \(c\) [-\d, ]+ the quorate\.swarm contributors$", re.MULTILINE)
_FROM_IMPORT = re.compile(r"^(?P<indent> *)from (?P<source>[\w.]+) import (?P<names>\([^)]*\)|.*)", re.MULTILINE)
_COMMENT = re.compile(r"#.*")


def import_outline(source: bytes) -> bytes:
    """Return source code for which Ansible packs the same files. Code from outside this collection stays as it is."""
    if not isinstance(source, bytes) or not _OUR_HEADER.search(source[:200]):
        return source
    statements = []
    for found in _FROM_IMPORT.finditer(source.decode()):
        names = [name.split()[0] for name in _COMMENT.sub("", found["names"]).strip("() ").split(",") if name.strip()]
        if _is_own_file(found["source"]):
            names = names[:1]  # all of them lead to that file
        # To Ansible, an import that is not at the top level is optional.
        condition = "if True: " if found["indent"] else ""
        statements.append(f"{condition}from {found['source']} import {', '.join(names)}")
    return "\n".join(statements).encode()


def _is_own_file(imported: str) -> bool:
    """Whether the name is that of a file of this collection, and cannot be that of a package."""
    return imported.startswith(".") and imported.rpartition(".")[2] not in _package_names()


@functools.cache
def _package_names() -> frozenset[str]:
    return frozenset({"", *(path.parent.name for path in _MODULE_UTILS.rglob("__init__.py")), _MODULE_UTILS.name})
