# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The public results of the roles backup and copy_archive."""

import dataclasses
import typing as t

from ..metrics.metrics_places import ReportWithMetrics


@dataclasses.dataclass(frozen=True)
class CopyResult:
    """The outcome of copying an archive to one destination."""

    to: t.Literal["restic", "controller", "host"]
    target: str  #: the destination, for messages and metrics
    path: str  #: empty for a restic repository
    problem: str | None


@dataclasses.dataclass(frozen=True)
class SwarmBackup:
    """The outcome of the backup of one swarm."""

    cluster_id: str | None
    host: str | None  #: the manager that was chosen
    good: bool
    problem: str | None  #: empty if good
    collected: str | None = None  #: the first good copy in a directory of the controller
    archive: str | None = None  #: None if the backup failed
    checksum: str | None = None  #: this and the following are also None in check mode
    size: int | None = None
    downtime: float | None = None


@dataclasses.dataclass(frozen=True)
class BackupStats:
    good: bool
    swarms: list[SwarmBackup]
    retry: list[str]


@dataclasses.dataclass(kw_only=True)
class BackupReport(ReportWithMetrics):
    """The variable `backup_result`."""

    stats: BackupStats | None = None
    good: bool
    swarms: list[SwarmBackup]
    retry: list[str]  #: the hosts to which another run can be limited
    good_hosts: list[str] = dataclasses.field(default_factory=list)  #: the hosts of the swarms without any failure
