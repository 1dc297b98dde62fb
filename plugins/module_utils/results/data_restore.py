# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of swarm_data_restore, swarm_data_arrival, swarm_data_adopt and swarm_data_services."""

from __future__ import annotations

import dataclasses
import typing as t

from ..engine.services.host_storage import HostStorage
from .steps import Step

#: `survived`: it continues the backed-up data. `restored`: an earlier run has restored it. `identical`: it has all
#: files of the copy. `chosen`: the user keeps it. Empty: no proof was asked for.
KeptBecause = t.Literal["", "survived", "restored", "identical", "chosen"]
#: `kept`: existing data stays. `restored`: there was none. `replaced`: existing data is set aside.
#: `failed`: the copy cannot be restored, and nothing is put in its place.
#: `overwritten`: it is restored in place. `postponed`: a later call restores it.
DataAction = t.Literal["kept", "restored", "replaced", "failed", "overwritten", "postponed"]


@dataclasses.dataclass(frozen=True)
class ContentSummary:
    files: int | None  #: regular files; None for a dump
    size: int  #: their bytes
    newest: str  #: when the newest was modified; empty without files


@dataclasses.dataclass(frozen=True)
class OtherContent:
    """Content at a destination that is not known to continue the backed-up data."""

    present: ContentSummary
    backup: ContentSummary
    containers: list[str] = dataclasses.field(default_factory=list)  #: the names of those that use it
    can_wait: bool = False  #: whether its snapshot can be postponed until the services of these containers are stopped
    outdated_since: str = ""  #: the time of its lineage record, if that has missed the backup
    may_be_newer: bool = False  #: whether it has the lineage record of the data, and has missed no backup


@dataclasses.dataclass(frozen=True)
class RestoredData:
    """What happens to a volume or a bind mount."""

    kind: str
    source: str
    action: DataAction
    set_aside: str = ""  #: the volume or path with the previous data, once it has been moved
    problem: str = ""  #: why it failed, with the remedy
    undo: str = ""  #: the ID under which the repository has the overwritten data
    was_postponed: bool = False  #: by an earlier call
    #: The containers because of which a postponed copy has failed. Its download is complete, and is kept.
    used_by: list[str] = dataclasses.field(default_factory=list)
    kept_because: KeptBecause = ""
    other_content: OtherContent | None = None
    was_in_place: bool = False  #: whether a resumed download skips it, because an earlier run has moved it into place
    differs: bool = False  #: whether an optional path keeps other versions of files, which the user has not chosen


@dataclasses.dataclass(frozen=True)
class StagedData:
    """How far an unfinished restore has come with a volume or a bind mount."""

    kind: str
    source: str
    path: str  #: of its content, without symbolic links
    progress: t.Literal["unused", "downloaded", "moving", "moved"]
    set_aside: str = ""  #: the volume or path for the previous data, once the move has begun; empty if there was none
    network: bool = False  #: whether it is network storage
    undo: str = ""  #: as in RestoredData
    files: str = ""  #: the directory in which a restore in place has the partly overwritten files
    is_awaited: bool = False  #: whether the restore of a swarm has postponed its data, which has not arrived


@dataclasses.dataclass
class DataRestoreResult:
    data: list[RestoredData] = dataclasses.field(default_factory=list)
    images: list[str] = dataclasses.field(default_factory=list)  #: the names of those that are loaded
    steps: list[Step] = dataclasses.field(default_factory=list)
    changed: bool = False
    has_work: bool = False  #: like changed, which the keyword changed_when overwrites
    failed_images: dict[str, str] = dataclasses.field(default_factory=dict)  #: the problem of each, by name
    #: The required paths that do not exist afterwards.
    missing_paths: list[str] = dataclasses.field(default_factory=list)
    empty_paths: list[str] = dataclasses.field(default_factory=list)  #: the network paths without files
    notes: list[str] = dataclasses.field(default_factory=list)  #: sentences on the mounts inside the restored data
    staged: list[StagedData] = dataclasses.field(default_factory=list)
    skipped_images: dict[str, str] = dataclasses.field(default_factory=dict)  #: like failed_images, for optional ones
    #: The target of each new link by its path; empty for a new disposable directory.
    created_paths: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass
class ArrivalResult(DataRestoreResult):
    """The result of swarm_data_arrival."""

    storage: list[HostStorage] = dataclasses.field(default_factory=list)  #: that of this host, after a restore
    released: list[str] = dataclasses.field(default_factory=list)  #: names of services


@dataclasses.dataclass(frozen=True)
class AdoptResult:
    changed: bool
    renamed: dict[str, str]  #: new volume names by former ones


@dataclasses.dataclass(frozen=True)
class DataServicesResult:
    changed: bool
    services: list[str]  #: names of those that were stopped or started
