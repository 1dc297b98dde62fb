# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/rotate_unlock_key/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class RotateUnlockKeyOptions:
    policy: t.Literal["auto", "always", "older_than", "never"] = "auto"
    older_than: int = 90
    only: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    autolock: t.Literal["unchanged", "enabled", "disabled"] = "unchanged"
    missing_managers: list[str] = dataclasses.field(default_factory=list)
