# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the steps of one run of swarm_data_restore share: its access to the host, and the decision for each snapshot."""

from __future__ import annotations

import dataclasses

from ...data.staged.login_files import find_login_files
from ...data.staged.staging import Staging
from ...data.store.restore_steps import parse_snapshots
from ...data.volumes.locations import Volumes
from ...data.volumes.restore_records import RestoreRecords
from ...errors import SwarmError
from ...module import Host
from ...results.data_restore import OtherContent
from ..downloads.download import Downloader
from .in_place import Overwrite, undo_snapshots
from .layout import Download, RestoreDestination, RestoreLayout
from .restore_choice import DataDecision, FoundContent
from .restore_routes import RouteRestore
from .survival import SurvivalProofs


class RestoreContext:
    """The options of one run, with the repository and the places on this host that they name."""

    def __init__(self, host: Host) -> None:
        self.host = host
        self.params = host.params
        self.replaces = host.params["existing"] == "set_aside"
        self.volumes = Volumes(host.engine, host.state.path.parent)
        self.downloader = Downloader(host.params)
        snapshots = parse_snapshots(host.params["snapshots"])
        if host.params["undo"]:
            snapshots = undo_snapshots(host, self.downloader.repository, snapshots)
        self.login_files = find_login_files()
        spared = () if host.params["in_place"] else self.login_files
        self.layout = RestoreLayout(self.volumes, snapshots, spared, replaces=self.replaces)
        self.routes = RouteRestore(self.layout, host.params["routes"], check=host.check)
        self.records = RestoreRecords(self.volumes.root)
        self.proofs = SurvivalProofs(self.volumes, self.layout, self.records, self.downloader)

    def tolerate(self, error: SwarmError, *, is_optional: bool = False) -> None:
        """Raise the error of one item, unless the run may skip the item and the engine and the repository still answer."""
        if not self.params["keep_going"] and not is_optional:
            raise error
        self.host.engine.version()
        self.downloader.repository.require_open()


@dataclasses.dataclass(eq=False)
class PlannedDownload:
    """The decision for one snapshot. Later steps set only `problem` and `used_by`."""

    download: Download
    found: FoundContent
    decision: DataDecision
    parts: list[Staging] = dataclasses.field(default_factory=list)  #: the places that get the snapshot
    #: Those whose content is set aside even with existing=keep.
    reserved: set[Staging] = dataclasses.field(default_factory=set)
    replaced: set[Staging] = dataclasses.field(default_factory=set)  #: those with previous data
    is_downloaded: bool = False  #: by an earlier run
    overwrite: Overwrite | None = None
    #: The content without proof, unless it is kept.
    other_content: dict[RestoreDestination, OtherContent] = dataclasses.field(default_factory=dict)
    problem: SwarmError | None = None
    used_by: list[str] = dataclasses.field(default_factory=list)  #: the containers that keep its download out

    @property
    def is_wanted(self) -> bool:
        """Whether this run puts the snapshot in place."""
        return self.decision.action in ("restore", "overwrite", "add") and not self.problem


@dataclasses.dataclass
class DownloadPlan:
    entries: dict[Download, PlannedDownload]
    awaited: set[RestoreDestination]  #: the destinations whose snapshot an earlier call has postponed
    #: Those whose content is kept, although the records of this host do not count it as their data.
    unrecorded: list[RestoreDestination]

    @property
    def wanted(self) -> list[PlannedDownload]:
        return [entry for entry in self.entries.values() if entry.is_wanted]

    @property
    def missing(self) -> list[PlannedDownload]:
        return [entry for entry in self.wanted if not entry.is_downloaded]

    @property
    def postponed(self) -> list[PlannedDownload]:
        return [entry for entry in self.entries.values() if entry.decision.action == "postpone"]

    @property
    def overwrites(self) -> list[Overwrite]:
        """The restores in place that are not finished."""
        return [entry.overwrite for entry in self.missing if entry.overwrite]

    @property
    def exclusive(self) -> list[Staging]:
        """The destinations that no container may use during the restore. A container keeps running on a deleted mounted file."""
        return [part for entry in self.wanted if not entry.download.is_optional for part in entry.parts]
