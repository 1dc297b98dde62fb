# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps on one host that cancel an unfinished restore. They need neither its plan nor the repository."""

from __future__ import annotations

import contextlib
import typing as t

from ... import say
from ...data.containers.docker_command import DockerCommand
from ...data.files import network
from ...data.files.shares import is_stalled
from ...data.staged.leftover import Leftover
from ...data.volumes import network_restores
from ...data.volumes.lineage import read_lineages
from ...data.volumes.locations import Location, Volumes
from ...data.volumes.restore_records import RestoreRecords
from ...data.volumes.volume_guard import guard_of
from ...data.volumes.workspace import remove_leftovers
from ...engine.services.storage import LocalData
from ...errors import Refused
from ...host import mounts as mount_table
from ...host.critical import uninterrupted
from ...module import Host
from ...results.data_restore import DataRestoreResult, StagedData
from .restore_checks import require_unused, volumes_here
from .undo_record import UndoRecord

_ATTEMPTED = "cancel the restore on this node"


def list_staged(host: Host) -> DataRestoreResult:
    volumes = volumes_here(host)
    return DataRestoreResult(staged=[_described(volumes, leftover) for leftover in _search(host, volumes)])


def revert(host: Host) -> DataRestoreResult:
    """Put the previous data back into the volumes and bind mounts of the option `data`. With give_up, overwritten data stays as it is."""
    volumes = volumes_here(host)
    on_network = network_restores.unfinished(volumes)
    given = (
        Leftover(volumes, on_network.get(LocalData(data["kind"], data["source"])) or volumes.locate(data))
        for data in host.params["data"]
    )
    begun = [leftover for leftover in given if leftover.progress in ("moving", "moved")]
    overwritten = [leftover for leftover in begun if UndoRecord.read(leftover.workspace.path).id]
    if overwritten and not host.params["give_up"]:
        remedy = say.text("Finish the restore, or undo it. If neither works, {}", say.switch("give_up", "=true"))
        raise Refused(_ATTEMPTED, f"{overwritten[0].location} was overwritten in place", remedy)
    begun = [leftover for leftover in begun if leftover.is_taken or leftover not in overwritten]
    for leftover in begun:
        if leftover not in overwritten and leftover.lacks_previous_data:
            cause = f"the previous data of {leftover.location} is no longer in {leftover.set_aside}"
            raise Refused(_ATTEMPTED, cause, "Put it back there, or finish the restore")
    result = DataRestoreResult(changed=bool(begun), staged=[_described(volumes, leftover) for leftover in begun])
    if host.check:
        return result
    require_unused(volumes, begun, replaces=True, timeout=host.params["wait_timeout"])
    with uninterrupted():
        for leftover in begun:
            require_unused(volumes, [leftover], replaces=True, timeout=0)
            if leftover in overwritten:
                leftover.give_up()
            else:
                leftover.revert()
    return result


def discard(host: Host) -> DataRestoreResult:
    """Remove all downloads and records of restores, and stop waiting for postponed data."""
    volumes = volumes_here(host)
    found = _search(host, volumes)
    for leftover in found:
        if leftover.progress == "moving" and not leftover.is_given_up:
            raise Refused(_ATTEMPTED, f"{leftover.location} is half replaced", "Revert it first")
    result = DataRestoreResult(changed=bool(found), staged=[_described(volumes, leftover) for leftover in found])
    if host.check:
        return result
    if any(
        leftover.progress == "unused" for leftover in found
    ):  # the restore command of a killed run may still write there
        DockerCommand(host.params).remove_one_off()
    for leftover in found:
        if kept := leftover.keep_if_written():
            path = say.literal(network.display_path(kept))
            note = say.text("The restored data of {} has been written to, and is kept in {}.", leftover.location, path)
            result.notes.append(note)
        if leftover.is_given_up and leftover.set_aside:
            path = say.literal(leftover.set_aside)
            result.notes.append(say.text("What was written to {} meanwhile is in {}.", leftover.location, path))
        leftover.discard()
    remove_leftovers(volumes, "restore")  # for volumes that do not exist
    stop_awaiting(volumes, [leftover.location for leftover in found])
    return result


def stop_awaiting(volumes: Volumes, locations: t.Sequence[Location]) -> None:
    """Let containers use these locations without their postponed data. Parked services stay parked."""
    records = RestoreRecords(volumes.root)
    for location in locations:
        records.note_given_up(location.path)
    records.save()
    for location in locations:
        if guard := guard_of(volumes, location):
            guard.lift()


def _is_awaited(volumes: Volumes, location: Location) -> bool:
    guard = guard_of(volumes, location)
    records = RestoreRecords(volumes.root)
    return bool(guard and guard.is_set) or records.is_postponed(location.path) or records.is_undecided(location.path)


CANCEL_STEPS: dict[str, t.Callable[[Host], DataRestoreResult]] = {
    "listed": list_staged,
    "reverted": revert,
    "discarded": discard,
}


def _search(host: Host, volumes: Volumes) -> list[Leftover]:
    """Find the workspaces that restores have left, for all volumes, the given and the backed-up paths, and mounts inside these."""
    locations = {volume.data: volume for volume in volumes.locate_all()}
    recorded = []
    for record in read_lineages(volumes.root):
        if record.kind == "volume" or not is_stalled(record.source):
            recorded.append({"kind": record.kind, "source": record.source})
    for data in (*host.params["data"], *recorded):
        if LocalData(data["kind"], data["source"]) not in locations:
            with contextlib.suppress(Refused):  # no restore can have used it either
                location = volumes.locate(data)
                locations[location.data] = location
    paths = {known.path for known in locations.values()}
    for path in mount_table.mount_points():
        if not paths.isdisjoint(path.parents):
            mount = LocalData("bind mount", str(path))
            locations.setdefault(mount, Location(mount, path))
    locations = {data: location for data, location in locations.items() if not is_stalled(location.path)}
    locations.update(network_restores.unfinished(volumes))
    leftovers = (Leftover(volumes, locations[data]) for data in sorted(locations))
    return [
        leftover
        for leftover in leftovers
        if leftover.workspace.path.exists() or leftover.location.is_network or _is_awaited(volumes, leftover.location)
    ]


def _described(volumes: Volumes, leftover: Leftover) -> StagedData:
    location = leftover.location
    set_aside = network.display_path(leftover.set_aside)
    return StagedData(
        location.data.kind,
        location.data.source,
        str(location.path),
        leftover.progress,
        set_aside,
        location.is_network,
        UndoRecord.read(leftover.workspace.path).id,
        str(leftover.taken_data or ""),
        _is_awaited(volumes, location),
    )
