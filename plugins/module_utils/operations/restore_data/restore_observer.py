# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look at the destinations of a restore, and plan each snapshot by the rules of restore_choice.py. It changes nothing."""

from __future__ import annotations

import dataclasses
import os
import typing as t

from ...data.files import trees
from ...data.staged.login_files import controls_logins, has_logins
from ...data.staged.staging import Staging
from ...data.volumes.locations import name_of, service_of
from ...errors import Refused, SwarmError
from ...results.data_restore import KeptBecause, OtherContent
from .in_place import Overwrite, obstacle_of
from .layout import Download, RestoreDestination
from .restore_checks import users_of
from .restore_choice import DataDecision, FoundContent, SnapshotOptions, decide
from .restore_plan import DownloadPlan, PlannedDownload, RestoreContext


class DestinationObserver:
    """Inspects the destinations of a restore once per run. It reads the repository only to compare content that needs a proof."""

    def __init__(self, context: RestoreContext) -> None:
        self._context = context
        self._params = context.params
        self._layout = context.layout
        self._records = context.records
        self._proofs = context.proofs
        parts = [part for download in self._layout.downloads for part in download.parts]
        self._users = users_of(context.volumes, parts, replaces=context.replaces)
        self._awaited = {
            destination
            for destination in self._layout.destinations
            if self._records.is_postponed(destination.location.path) and not destination.staging.is_in_place
        }
        self._reserved = {destination.staging for destination in self._awaited if self._is_reserved(destination)}

    def plan(self) -> DownloadPlan:
        entries = {}
        for download in self._layout.downloads:
            try:
                entries[download] = self._plan_download(download)
            except SwarmError as error:
                entries[download] = PlannedDownload(download, FoundContent(), DataDecision("fail"), problem=error)
        unrecorded = [
            destination
            for destination in self._layout.destinations
            if self._is_unrecorded(destination, entries[destination.download].decision)
        ]
        return DownloadPlan(entries, self._awaited, unrecorded)

    def _plan_download(self, download: Download) -> PlannedDownload:
        """Inspect the destinations of one snapshot, and decide what happens to each."""
        options = SnapshotOptions(
            choice=self._choice_for(download),
            is_optional=download.is_optional,
            is_postponed=download.snapshot.snapshot in self._params["postponed"],
            in_place=self._params["in_place"] and self._context.replaces,
        )
        observe = self._observe_optional if download.is_optional else self._observe
        found, occupied = observe(download, options)
        decision = decide(found, options)
        entry = PlannedDownload(download, found, decision, problem=_refusal(download, found, decision))
        if entry.problem or (decision.sets_aside and not download.is_optional):
            for destination in self._layout.destinations:
                if destination.download is download:
                    present, backup = self._proofs.sides(destination)
                    entry.other_content[destination] = OtherContent(
                        present,
                        backup,
                        list(found.containers),
                        found.can_wait,
                        self._proofs.outdated_since(destination),
                        self._proofs.may_be_newer(destination),
                    )
        if entry.is_wanted:
            entry.reserved = self._reserved.intersection(download.parts).union(occupied if decision.sets_aside else ())
            entry.parts = download.stagings if download.is_optional else self._free_parts(download, entry.reserved)
            entry.replaced = {part for part in entry.parts if self._has_previous_data(part, entry.reserved)}
            entry.is_downloaded = self._is_downloaded(download, entry.parts)
            entry.overwrite = self._overwrite_of(download) if decision.action == "overwrite" else None
        return entry

    def _choice_for(self, download: Download) -> str:
        """Decide how existing content at a snapshot's destinations is treated, by the suboption other_content."""
        choice = "unchecked" if self._context.replaces else download.snapshot.other_content
        if choice == "set_aside_unrelated":
            destinations = (found for found in self._layout.destinations if found.download is download)
            return "fail" if any(map(self._proofs.may_be_newer, destinations)) else "set_aside"
        return "set_aside" if choice == "replace" else choice

    def _proof_of(self, download: Download, choice: str) -> KeptBecause:
        """Return why the existing content may stay in place of an ordinary snapshot; empty without a proof."""
        if _replaces_survivors(download):
            return "restored" if self._proofs.has_just_restored(download) else ""
        compares = choice == "fail" or (choice == "set_aside" and download.stagings[0] in self._users)
        return self._proofs.find(download, compares=compares)

    def _observe(self, download: Download, options: SnapshotOptions) -> tuple[FoundContent, list[Staging]]:
        """Inspect the destinations of an ordinary snapshot. Also returns the occupied ones, which need a proof or a choice."""
        staging = download.stagings[0]
        needs_proof = options.choice != "unchecked"
        other_mounts = []
        for mount in download.mounts if needs_proof else ():
            may_stay = self._proofs.is_original(download, mount) and not _replaces_survivors(download)
            if self._is_occupied(mount) and not mount.is_in_place and not may_stay:
                other_mounts.append(mount)
        is_occupied = self._is_any_occupied(download)
        occupied = [*other_mounts, *download.stagings] if is_occupied else other_mounts
        containers = [container for part in occupied for container in self._users.get(part, ())]
        found = FoundContent(
            is_occupied=is_occupied,
            proof=self._proof_of(download, options.choice) if is_occupied and needs_proof else "",
            has_other_mounts=bool(other_mounts),
            containers=sorted(set(map(name_of, containers))),
            has_only_tasks=all(map(service_of, containers)),
            stands_alone=self._layout.stands_alone(download),
            controls_logins=controls_logins(staging.location.path),
            is_overwritable=options.in_place and self._is_overwritable(download),
        )
        return found, occupied

    def _observe_optional(self, download: Download, options: SnapshotOptions) -> tuple[FoundContent, list[Staging]]:
        """Inspect the destination of an optional copy, and compare its files with the snapshot. Such a copy has no lineage record."""
        staging = download.stagings[0]
        found = FoundContent(is_occupied=not self._is_absent(download))
        if not found.is_occupied or options.choice == "unchecked":
            return found, []
        if self._records.has_optional(staging.location.path, download.snapshot.snapshot):
            return dataclasses.replace(found, proof="restored"), []
        (destination,) = self._layout.requested_for(download)
        has_survived = destination.given.unrecorded or self._proofs.has_original_files(destination)
        if has_survived and not _replaces_survivors(download):
            return dataclasses.replace(found, proof="survived"), []
        comparison = self._proofs.compare(download)
        found = FoundContent(
            is_occupied=True,
            containers=list(map(name_of, self._users.get(staging, ()))),
            stands_alone=self._layout.stands_alone(download),
            controls_logins=has_logins(staging.location.path),
            different=list(map(str, comparison.find_different())),
            missing=list(map(str, comparison.missing)),
        )
        return found, [staging]

    def _is_reserved(self, destination: RestoreDestination) -> bool:
        """Whether a place was empty when this very snapshot was postponed, so that it has no surviving data now."""
        path = destination.location.path
        staging = destination.staging
        is_recorded = self._records.awaited_snapshot(path) == destination.download.snapshot.snapshot
        return (is_recorded or staging.is_partial or staging.is_ready) and not self._records.is_undecided(path)

    def _is_occupied(self, staging: Staging) -> bool:
        if self._context.replaces or staging in self._reserved or staging.is_half_moved:
            return False
        return staging in self._users or staging.has_content

    def _is_any_occupied(self, download: Download) -> bool:
        """Whether any destination of a snapshot has content. The volumes of a dump belong together."""
        stagings = self._free_parts(download)
        if any(staging.is_half_moved for staging in stagings):
            return False
        if all(staging.is_ready for staging in stagings):  # what an interrupted run has moved has not survived
            stagings = [staging for staging in stagings if not staging.is_in_place] or stagings
        return any(map(self._is_occupied, stagings))

    def _free_parts(self, download: Download, reserved: t.Container[Staging] = ()) -> list[Staging]:
        """Return the places of a snapshot, without the mounts inside them that keep their content."""
        mounts = (mount for mount in download.mounts if mount in reserved or not self._is_occupied(mount))
        return [*download.stagings, *mounts]

    def _is_absent(self, download: Download) -> bool:
        """Whether this host lacks an optional copy. In a running swarm, an empty file may be what its owner wants."""
        staging = download.stagings[0]
        path = staging.location.path
        if not os.path.lexists(path) or staging.is_half_moved:
            return True
        if self._context.replaces and staging.is_in_place:
            return bool(self._params["resume"])
        if self._context.replaces:  # the download of an inner copy has created the directory
            return bool(staging.holes) and staging.is_ready and not staging.has_content
        is_empty = not staging.has_content and (path.is_file() or staging.holes or trees.has_only_directories(path))
        return bool(download.snapshot.data[0].size and is_empty) and staging not in self._users

    def _is_downloaded(self, download: Download, parts: t.Sequence[Staging]) -> bool:
        """Whether an earlier run has completed a download. Data in place counts only until an application uses it."""
        if all(part.is_in_place for part in parts) and (not self._params["resume"] or self._was_emptied(download)):
            return False
        return all(part.is_ready for part in parts)

    def _was_emptied(self, download: Download) -> bool:
        """Whether the files that an earlier run has put in place are gone, while they can still be downloaded again."""
        if self._params["state"] not in ("downloaded", "restored") or not download.snapshot.data[0].size:
            return False
        return not any(trees.has_content(staging.location.path) for staging in download.stagings)

    def _is_overwritable(self, download: Download) -> bool:
        """Whether a snapshot is restored in place. Empty locations and finished downloads are not, because they need no extra space."""
        staging = download.stagings[0]
        if obstacle_of(download):
            return False
        if self._is_downloaded(download, download.parts):
            return staging.is_taken or bool(self._overwrite_of(download).undo_id)
        return staging.is_taken or staging.has_content

    def _overwrite_of(self, download: Download) -> Overwrite:
        return Overwrite(self._context.host, self._context.volumes, self._context.downloader, download)

    def _has_previous_data(self, staging: Staging, reserved: t.Container[Staging]) -> bool:
        if staging.is_in_place and self._params["resume"]:
            return bool(staging.set_aside)
        may_replace = self._context.replaces or staging in reserved
        return may_replace and (staging.has_content or (staging.is_ready and bool(staging.set_aside)))

    def _is_unrecorded(self, destination: RestoreDestination, decision: DataDecision) -> bool:
        path = destination.location.path
        if decision.action != "keep" or not destination.given.lineage or not path.exists():
            return False
        is_held_back = self._records.is_undecided(path) or self._records.is_postponed(path)
        proof = self._proofs.by_record(destination)
        return is_held_back or not proof or (decision.kept_because == "chosen" and proof != "chosen")


def _replaces_survivors(download: Download) -> bool:
    return download.snapshot.other_content == "replace"


def _refusal(download: Download, found: FoundContent, decision: DataDecision) -> Refused | None:
    attempted = f"restore {download}"
    if decision.action == "ask":
        cause = "it has other content, which is not known to continue the backed-up data"
        return Refused(attempted, cause, "Set other_content to set_aside or keep")
    if decision.action == "fail":
        users = "their services" if found.has_only_tasks else "these containers"
        return Refused(attempted, f"it is in use by {' '.join(found.containers)}", f"Stop {users}, and run again")
    return None
