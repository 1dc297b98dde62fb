# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the links of the packaged pages absolute. Galaxy shows each page alone, so relative ones would be dead."""

from __future__ import annotations

import posixpath
import re
from pathlib import Path

#: The target of a Markdown link or image that has no scheme and is not just an anchor.
RELATIVE_TARGET = re.compile(r"(?<=\]\()(?![a-z]+:|#)[^)\s]+(?=\))")


def make_links_absolute(root: Path, repository: str) -> None:
    """Point the relative links of all pages below the root at the hosted repository."""
    for page in (*root.glob("*.md"), *root.glob("docs/**/*.md"), *root.glob("roles/*/*.md")):
        page.write_text(_with_absolute_links(page.read_text(), page.parent.relative_to(root), repository))


def _with_absolute_links(text: str, directory: Path, repository: str) -> str:
    def absolute(target: re.Match[str]) -> str:
        view = "raw" if target[0].endswith((".png", ".svg")) else "blob"
        return f"{repository}/{view}/main/{posixpath.normpath(f'{directory}/{target[0]}')}"

    return RELATIVE_TARGET.sub(absolute, text)
