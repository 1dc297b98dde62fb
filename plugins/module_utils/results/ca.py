# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_ca."""

from __future__ import annotations

import dataclasses


@dataclasses.dataclass
class RootCa:
    """The current root CA. A failure returns it too, once it is known."""

    cluster_id: str
    root_ca_sha256: str
    root_ca_issued: str


@dataclasses.dataclass
class CaResult(RootCa):
    changed: bool = False
