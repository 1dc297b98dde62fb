# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_storage_info."""

from __future__ import annotations

import dataclasses

from ..engine.services.host_storage import HostStorage


@dataclasses.dataclass(frozen=True)
class StorageInfo:
    storage: HostStorage
    changed: bool = False
