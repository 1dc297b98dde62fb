# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/restore/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class RestoreOptions:
    host: str = ""
    nodes: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    at: str = ""
    rotate_unlock_key: bool = True
    rotate_join_tokens: bool = True
    keep_nodes: list[str] = dataclasses.field(default_factory=list)
    confirmed: bool = False
    lost_managers: list[str] = dataclasses.field(default_factory=list)
    replace_state: bool = False
    allow_other_cluster: bool = False
    allow_missing_manifest: bool = False
    allow_engine_downgrade: bool = False
    move_address: bool = False
    first: list[str] = dataclasses.field(default_factory=list)
    join: bool = True
    worker_timeout: int = 90
    reissue_certificate: t.Literal["auto", "never"] = "auto"
