# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_data_verify."""

from __future__ import annotations

import dataclasses
import typing as t

from .steps import Step


@dataclasses.dataclass(frozen=True)
class TrialResult:
    """What became of one test restore."""

    #: `checked`: its check command passed. `restored`: it has none. `failed`: the restore or the check failed.
    #: `untested`: this host could not try it, or was in check mode; that says nothing about the backup.
    #: `read`: it does not fit on this host, so its content was only downloaded and compared with its hashes.
    result: t.Literal["checked", "restored", "read", "failed", "untested"]
    problem: str = ""
    limitation: str = ""  #: what a check that passed has not covered
    is_rejected: bool = False  #: whether the restore or check command has failed on data that arrived intact


@dataclasses.dataclass(frozen=True)
class DataVerifyResult:
    good: bool  #: no trial has a problem
    trials: list[TrialResult]  #: in the order of the option
    steps: list[Step]
    changed: bool = False
