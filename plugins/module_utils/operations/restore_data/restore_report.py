# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe what a restore has done on this host, or would do. It decides nothing and changes nothing."""

from __future__ import annotations

import os
import typing as t
from pathlib import Path

from ... import say
from ...data.files import network, trees
from ...data.files.shares import is_stalled, real_path
from ...data.staged.staging import Staging
from ...data.volumes.volume_guard import guard_of
from ...listing import abridged
from ...results.data_restore import DataAction, DataRestoreResult, RestoredData
from ...results.steps import steps_taken
from .in_place import obstacle_of
from .layout import RestoreDestination
from .restore_images import HostImages
from .restore_plan import DownloadPlan, PlannedDownload, RestoreContext


def report(context: RestoreContext, plan: DownloadPlan, images: HostImages, *, has_work: bool) -> DataRestoreResult:
    network_paths = context.params.get("network_paths", ())
    return DataRestoreResult(
        data=[_outcome(context, plan, destination) for destination in context.layout.destinations],
        images=list(images.missing),
        steps=steps_taken(context.host.steps),
        changed=has_work,
        has_work=has_work,
        failed_images=images.failed(),
        skipped_images=images.skipped(),
        created_paths=context.routes.created,
        missing_paths=_missing_paths(context, plan),
        empty_paths=[path for path in network_paths if not trees.has_content(real_path(path)) and os.path.exists(path)],
        notes=[
            *(note for entry in plan.wanted for note in _mount_notes(entry)),
            *_in_place_notes(context, plan),
            *_guard_notes(context, plan),
            *context.routes.notes({entry.download for entry in (*plan.wanted, *plan.postponed)}),
            *_login_notes(context, plan),
            *(note for entry in plan.entries.values() for note in _content_notes(entry)),
        ],
    )


def _outcome(context: RestoreContext, plan: DownloadPlan, destination: RestoreDestination) -> RestoredData:
    entry = plan.entries[destination.download]
    staging = destination.staging
    action = _action(entry, staging)
    has_moved = staging.is_in_place and action not in ("failed", "postponed")
    return RestoredData(
        kind=destination.location.data.kind,
        source=destination.location.data.source,
        action=action,
        set_aside=network.display_path(staging.set_aside) if has_moved else "",
        problem=str(entry.problem or ""),
        undo=entry.overwrite.undo_id if entry.overwrite and not entry.problem else "",
        was_postponed=destination in plan.awaited and action in ("kept", "restored", "replaced"),
        used_by=entry.used_by,
        kept_because=entry.decision.kept_because,
        other_content=entry.other_content.get(destination),
        was_in_place=context.params["resume"] and context.params["state"] == "downloaded" and staging.was_moved,
        differs=entry.decision.differs,
    )


def _action(entry: PlannedDownload, staging: Staging) -> DataAction:
    if entry.problem:
        return "failed"
    if not entry.is_wanted:
        return "postponed" if entry.decision.action == "postpone" else "kept"
    if entry.overwrite:
        return "overwritten"
    return "replaced" if staging in entry.replaced else "restored"


def _content_notes(entry: PlannedDownload) -> t.Iterator[str]:
    """Yield notes on existing content that is kept, where it differs from the backup."""
    download = entry.download
    found = entry.found
    decision = entry.decision
    location = download.stagings[0].location
    if found.different and not decision.sets_aside:
        yield say.warning(f"The backup has another version of {abridged(found.different)}, which is NOT restored")
    if decision.action == "add":
        yield f"The {download} exists, and gets only what it lacks: {abridged(found.missing)}"
    if decision.action != "keep" or download.is_optional:
        return
    if not decision.kept_because:
        yield say.warning(
            f"The backup of {download} is NOT taken, because it controls who can log in to this host. "
            "quorate.swarm.restore_files fetches the backed-up version."
        )
    owner = download.snapshot.data[0].owner.partition(":")[0]
    if (
        found.proof == "identical"
        and not found.controls_logins
        and owner not in ("0", str(location.path.stat().st_uid))
    ):
        command = say.playbook("restore_data", {"restore_data": location.data.selector})
        yield say.warning(
            f"The {download} belonged to user {owner}, and has another owner now. If its service cannot write there, run: "
            + command
        )


def _login_notes(context: RestoreContext, plan: DownloadPlan) -> t.Iterator[str]:
    for staging in (part for entry in plan.wanted for part in entry.parts):
        if spared := ", ".join(map(str, sorted(context.login_files & staging.holes))):
            yield say.warning(
                f"In {staging.location}, Ansible needs {spared}. These stay as they are, and so do the owners and modes "
                "of the directories above them. quorate.swarm.restore_files fetches their backed-up versions."
            )


def _guard_notes(context: RestoreContext, plan: DownloadPlan) -> t.Iterator[str]:
    for destination in context.layout.destinations:
        guard = guard_of(context.volumes, destination.location)
        if guard and guard.is_set and not context.host.check and not plan.entries[destination.download].is_wanted:
            yield (
                f"{destination.location} cannot be mounted until its data has arrived. If you give up the restore, "
                "run on that host: " + guard.lifting_command
            )


def _in_place_notes(context: RestoreContext, plan: DownloadPlan) -> t.Iterator[str]:
    for entry in plan.wanted if context.params["in_place"] else ():
        if entry.parts[0] in entry.replaced and obstacle_of(entry.download):
            yield f"The copy of {entry.download} is not restored in place, because {obstacle_of(entry.download)}."
    overwritten = [download for download, entry in plan.entries.items() if entry.overwrite]
    for download in overwritten if context.params["undo"] else ():
        if patterns := ", ".join(download.snapshot.data[0].excludes):
            yield f"The paths of {download} that match {patterns} were not stored for the undo, and stay as they are."
    if overwritten and not context.downloader.repository.repairs_files:
        yield "restic is older than 0.17 here, so a restore in place downloads all files while the services are stopped."


def _mount_notes(entry: PlannedDownload) -> list[str]:
    """Return a sentence on each file system that is mounted inside the destinations of a download."""
    download = entry.download
    outcomes = {path: f"is not restored, because {reason}" for path, reason in download.left.items()}
    for mount in download.mounts:
        if mount not in entry.parts:
            outcome = "keeps its content"
        elif mount.is_in_place and not mount.was_moved:
            outcome = "keeps its content, because the copy does not have that directory"
        elif mount.is_in_place and mount.set_aside:
            outcome = f"has its part of the copy, and its previous content in {mount.set_aside}"
        elif mount in entry.replaced:
            outcome = "gets its part of the copy, and its content is set aside"
        else:
            outcome = "gets its part of the copy"
        outcomes[mount.location.path] = outcome
    return [f"The mount {path} inside {download} {outcome}." for path, outcome in sorted(outcomes.items())]


def _missing_paths(context: RestoreContext, plan: DownloadPlan) -> list[str]:
    coming = [part for entry in plan.wanted for part in entry.parts]
    coming += [staging for entry in plan.postponed for staging in entry.download.stagings]
    pending = {staging.location.path: staging for staging in coming if not staging.is_in_place}
    ends = {path: str(context.layout.routes.follow(path)[-1]) for path in context.params["required_paths"]}
    return [path for path, end in ends.items() if not (end in context.routes.created or _will_exist(end, pending))]


def _will_exist(given: str, pending: t.Mapping[Path, Staging]) -> bool:
    """Whether a path will exist after the restore. A path inside a copy that is not downloaded yet is assumed to."""
    path = real_path(given)
    staging = next((pending[directory] for directory in (path, *path.parents) if directory in pending), None)
    if staging is None or not staging.covers(path):
        return is_stalled(path) or path.exists() or any(path in pending_path.parents for pending_path in pending)
    is_known = staging.is_ready and not staging.is_half_moved
    return not is_known or os.path.lexists(staging.staged(path)) or any(path in hole.parents for hole in staging.holes)
