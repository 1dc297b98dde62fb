# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide from its settings what a verification tests. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

#: Weekly runs read the whole repository in a quarter of a year.
_DEFAULT_PARTS = 12


@dataclasses.dataclass(frozen=True)
class Subjects:
    points: bool  #: whether recovery points are tested, with their data
    listed_archives: bool  #: whether the archives of a directory or a restic repository are tested
    parts: int  #: of which the next one of the whole repository is read; 0 for none

    @classmethod
    def of(cls, value: t.Callable[[str], t.Any]) -> Subjects:
        """Return the subjects, given a function that returns the value of a variable."""
        is_narrow = bool(value("verify_backup_data_select") or value("swarm_recovery_point"))
        parts = value("verify_backup_read_parts")
        wants_data = value("verify_backup_data")
        is_asked = bool(wants_data or is_narrow or parts or value("swarm_data_use_copy"))
        is_named = bool(value("swarm_archive"))
        points = is_asked or (wants_data is None and not is_named and bool(value("swarm_data_repository")))
        has_place = bool(value("swarm_archive_on") or value("swarm_archive_restic"))
        if parts is None:
            parts = _DEFAULT_PARTS if points and not is_narrow else 0
        return cls(points, not (is_asked or is_named) and (has_place or not points), parts)
