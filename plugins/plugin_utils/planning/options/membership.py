# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/membership/meta/argument_specs.yml by make generate."""

from __future__ import annotations

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class MembershipOptions:
    host: str = ""
    cluster_id: str = ""
    role: t.Literal["manager", "worker"] = "manager"
    former: list[dict[str, t.Any]] = dataclasses.field(default_factory=list)
    info: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    advertise_address: str = ""
    remote_address: str = ""
    service_name: str = "docker"
    wait_timeout: int = 120
