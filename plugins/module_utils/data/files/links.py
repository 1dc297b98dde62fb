# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find symbolic links that restic before 0.16 corrupts: it replaces each byte of a target that is not UTF-8 by U+FFFD."""

from __future__ import annotations

import contextlib
import os
import typing as t
from pathlib import Path

from ...listing import abridged
from .trees import OWN_PREFIX

_MOST_NAMED = 3


def links_not_utf8(top: Path) -> list[str]:
    """List the relative paths of the links that restic before 0.16 would corrupt."""
    return [name for name, target in _links(top) if target.decode(errors="ignore").encode() != target]


def links_with_replacement(top: Path) -> list[str]:
    """List the relative paths of the links that restic before 0.16 has probably corrupted."""
    return [name for name, target in _links(top) if "\ufffd".encode() in target]


def named(links: t.Sequence[str]) -> str:
    return abridged(sorted(links), _MOST_NAMED)


def _links(top: Path) -> t.Iterator[tuple[str, bytes]]:
    """Yield the path and target of each symbolic link in a tree. Vanished and unreadable entries are skipped: restic reports them."""
    start = os.fsencode(top)
    pending = [start]
    while pending:
        entries = []
        with contextlib.suppress(OSError):
            entries = list(os.scandir(pending.pop()))
        for entry in entries:
            if entry.name.startswith(OWN_PREFIX.encode()):
                continue
            with contextlib.suppress(OSError):
                if entry.is_symlink():
                    yield os.path.relpath(entry.path, start).decode(errors="backslashreplace"), os.readlink(entry.path)
                elif entry.is_dir():
                    pending.append(entry.path)
