# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/recover_quorum/meta/argument_specs.yml by make generate."""

import dataclasses


@dataclasses.dataclass(frozen=True)
class RecoverQuorumOptions:
    lost_managers: list[str] = dataclasses.field(default_factory=list)
    confirmed: bool = False
    force: bool = True
    move_address: bool = False
    join: bool = True
    worker_timeout: int = 90
    bring_back: bool = True
    settle_timeout: int = 60
    return_timeout: int = 120
