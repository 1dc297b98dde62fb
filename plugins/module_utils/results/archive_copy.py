# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_archive_copy."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE


@dataclasses.dataclass(frozen=True)
class ArchiveCopyResult:
    changed: bool = False
    # With a destination:
    checksum: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: absent in check mode
    removed: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    other_series: dict[str, int] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    password_groups: list[list[str]] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    # With former passwords, from the action plugin:
    reencrypted: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    not_reencrypted: dict[str, str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: with the causes
    password_problem: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: of a repository
    # Without a destination, from the action plugin:
    path: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    folder: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)
