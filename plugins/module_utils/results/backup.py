# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_backup."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE
from .interruption import Interruption
from .manifest import Manifest
from .steps import Step


@dataclasses.dataclass(frozen=True)
class BackupResult:
    """The result of a backup. In check mode, the optional fields are absent."""

    archive: str
    checksum: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    size: int | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    manifest: Manifest | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    downtime: float | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    interrupted: list[Interruption] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    removed: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    other_series: dict[str, int] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    steps: list[Step] = dataclasses.field(default_factory=list)
    changed: bool = True
