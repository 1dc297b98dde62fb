# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_schedule_trial on the host. Its action plugin passes on only the verdict."""

from __future__ import annotations

import dataclasses


@dataclasses.dataclass(frozen=True)
class TrialRun:
    rc: int
    output: str  #: standard output and standard error


@dataclasses.dataclass(frozen=True)
class ScheduleTrialResult:
    loading: TrialRun  #: of the scheduled playbook, of which no task runs unless the option `command` is given
    preflight: TrialRun | None  #: None if loading failed
