# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_archive_info."""

from __future__ import annotations

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class StoredArchive:
    name: str
    cluster_id: str
    created: str
    size: int | None  #: bytes
    state: t.Literal["complete", "damaged", "unchecked"] = "unchecked"
    content: list[str] = dataclasses.field(default_factory=list)  #: such as `3 services`
    problem: str = ""


@dataclasses.dataclass(frozen=True)
class StoredArchives:
    archives: list[StoredArchive]  #: newest first
    exists: bool = True  #: False for a directory that is missing
    problem: str = ""  #: why the list may be incomplete
    changed: bool = False
