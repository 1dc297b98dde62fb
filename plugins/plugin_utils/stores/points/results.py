# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the action swarm_recovery_point."""

import dataclasses

from .access.repository import Repository
from .point.manifest import Copy, Ledger, Point, PointNode, Review, SavedImage
from .point.points import ListedPoint
from .point.readiness import Readiness
from .point.verification_record import Verified


@dataclasses.dataclass(frozen=True)
class RepositorySummary:
    """The facts on a repository that reports print."""

    label: str = ""
    directory: str = ""  #: on the controller; empty for a remote backend
    has_own_password: bool = False

    @classmethod
    def of(cls, repository: Repository) -> RepositorySummary:
        return cls(repository.label, repository.local_path, repository.has_own_password)


@dataclasses.dataclass(frozen=True)
class OpenedRepository:
    changed: bool  #: whether it was created
    ledgers: dict[str, Ledger] = dataclasses.field(default_factory=dict)  #: by cluster ID
    notes: list[str] = dataclasses.field(default_factory=list)
    place: RepositorySummary = RepositorySummary()
    reviews: dict[str, Review] = dataclasses.field(default_factory=dict)  #: by cluster ID
    reminders: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: of the newest point, by cluster ID
    images: dict[str, list[SavedImage]] = dataclasses.field(default_factory=dict)  #: of the newest point, by cluster ID
    free: int | None = None  #: bytes; known only for a directory
    stores: dict[str, str] = dataclasses.field(default_factory=dict)  #: into which each host stores its data
    password_change: str = ""  #: the line that reports one


@dataclasses.dataclass
class Pruned:
    """The outcome of applying retention."""

    removed: list[str] = dataclasses.field(default_factory=list)  #: IDs of points
    lines: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class RemovedPoints:
    removed: list[str]  #: IDs
    last_copies: list[str]  #: sentences on the data that no other point has
    points: list[ListedPoint]  #: all points before the removal, newest first
    changed: bool = True
    lines: list[str] = dataclasses.field(default_factory=list)  #: why their space is not free yet
    undo: list[str] = dataclasses.field(default_factory=list)  #: the IDs of the data that restores in place have stored


@dataclasses.dataclass(frozen=True)
class StoredPoint:
    point: Point
    removed: list[str]  #: IDs of the points that retention has removed
    retention_problem: str = ""  #: why retention failed
    is_retention_postponed: bool = False  #: whether that is only because another restic was at work, or a check failed
    retention_lines: list[str] = dataclasses.field(default_factory=list)  #: what else it has removed, or has kept
    sheet_line: str = ""  #: where the recovery sheet is
    damage: str = ""  #: what is known to be damaged, with the commands that repair it
    changed: bool = True
    readiness: Readiness | None = None  #: None in check mode


@dataclasses.dataclass
class CopyOutcome:
    """The points that one run has copied to, and removed from, one secondary repository."""

    place: RepositorySummary
    is_created: bool = False
    copied: list[str] = dataclasses.field(default_factory=list)  #: IDs of points, newest first
    removed: list[str] = dataclasses.field(default_factory=list)
    lines: list[str] = dataclasses.field(default_factory=list)  #: on retention, the sheet and risks
    sheet_line: str = ""  #: the one among them that says where the recovery sheet is
    problems: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class CopiedPoints:
    copies: list[CopyOutcome]
    changed: bool
    new_labels: list[str] = dataclasses.field(default_factory=list)  #: by which the swarm is to remember repositories


@dataclasses.dataclass(frozen=True)
class ReadPart:
    """The result of reading one part of a repository's data to verify it."""

    repository: str
    part: int  #: from 1
    parts: int
    problem: str = ""  #: why it has not passed
    warning: str = ""  #: why the next run will not read the next part
    changed: bool = False
    is_damaged: bool = False  #: whether the problem is proven damage, and not just a failed read


@dataclasses.dataclass(frozen=True)
class PassedOver:
    """The newest copy of some data, which a restore skips in favour of an older copy."""

    copy: Copy
    point: str  #: ID
    instead: str  #: the lineage of the copy that is restored
    reason: str  #: a clause
    is_suspect: bool = True  #: False if only the data that belongs to it is missing or suspect


@dataclasses.dataclass(frozen=True)
class EarlierSwarm:
    """Another swarm of the repository, whose backups ended before those of the chosen swarm began."""

    newest: ListedPoint
    nodes: list[PointNode]  #: empty if its manifest cannot be read


@dataclasses.dataclass(frozen=True)
class ChosenPoint:
    point: Point
    points: list[ListedPoint]  #: all of its swarm, newest first
    archive: str = ""  #: the path of its archive on the controller, if that was requested
    archive_point: str = ""  #: the ID of the point of that archive, if it is an older one
    is_exact: bool = True  #: whether the user has named the point by its ID
    passed_over: list[PassedOver] = dataclasses.field(default_factory=list)
    problems: list[str] = dataclasses.field(default_factory=list)  #: sentences on bad manifests and archives
    changed: bool = False
    unarchived_services: list[str] = dataclasses.field(default_factory=list)  #: those that an older archive lacks
    earlier_swarms: list[EarlierSwarm] = dataclasses.field(default_factory=list)  #: read only with the archive
    uses_other_points: bool = False  #: whether its archive, a copy or an image is from another point
    #: The lineages whose point swarm_data_points prescribes, with those that were copied together with them.
    prescribed: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class ChosenPoints:
    chosen: list[ChosenPoint]  #: at most one of each swarm
    problems: list[str]  #: why a swarm has none, or one without its archive
    #: Points with only the copies that `latest` or a time passes over. They are verified too.
    passed_over: list[Point] = dataclasses.field(default_factory=list)
    failed_archives: list[str] = dataclasses.field(default_factory=list)  #: in earlier runs; IDs of points
    changed: bool = False


@dataclasses.dataclass(frozen=True)
class RecordedResults:
    problems: list[str]  #: why the record of a swarm was not written
    changed: bool
    readiness: list[Readiness] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class SwarmBackups:
    """The recovery points, verifications and problems of one swarm in a repository."""

    points: list[Point]  #: what `latest` can restore by name, and then the newest complete one if that is another
    verified: list[Verified]
    problem: str = ""  #: why the points could not be read
    record_problem: str = ""  #: why the verifications could not be read
    incomplete: list[str] = dataclasses.field(default_factory=list)  #: the IDs of all incomplete points
    newest: Point | None = None  #: as it is stored
    archive_point: str = ""  #: the ID of the newest point with an archive that has not failed verification
    damage: str = ""  #: what is known to be damaged, with the commands that repair it
    readiness: Readiness | None = None  #: None without points
    review: Review = dataclasses.field(default_factory=Review)


@dataclasses.dataclass(frozen=True)
class BackupStatus:
    swarms: dict[str, SwarmBackups]  #: by cluster ID
    changed: bool = False
