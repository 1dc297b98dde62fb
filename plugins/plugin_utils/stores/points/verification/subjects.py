# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide from its settings what a verification tests. Pure."""

import dataclasses
import typing as t

from ....framework.planning.options.verify_backup import VerifyBackupOptions

#: Weekly runs read the whole repository in a quarter of a year.
_DEFAULT_PARTS = 12


@dataclasses.dataclass(frozen=True)
class Subjects:
    points: bool  #: whether recovery points are tested, with their data
    listed_archives: bool  #: whether the archives of a directory or a restic repository are tested
    parts: int  #: of which the next one of the whole repository is read; 0 for none

    @classmethod
    def of(cls, options: VerifyBackupOptions, is_set: t.Callable[[str], bool]) -> Subjects:
        """Derive what is tested from the settings. `is_set` tells whether a shared variable has a value."""
        is_narrow = bool(options.data_select) or is_set("swarm_recovery_point")
        is_asked = bool(options.data or options.read_parts) or is_narrow or is_set("swarm_data_use_copy")
        names_archive = is_set("swarm_archive")
        names_place = is_set("swarm_archive_on") or is_set("swarm_archive_restic")
        points = is_asked or (options.data is None and not names_archive and is_set("swarm_data_repository"))
        default_parts = _DEFAULT_PARTS if points and not is_narrow else 0
        return cls(
            points=points,
            listed_archives=not (is_asked or names_archive) and (names_place or not points),
            parts=default_parts if options.read_parts is None else options.read_parts,
        )
