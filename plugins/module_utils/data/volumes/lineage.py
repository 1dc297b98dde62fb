# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record which data a volume or a path holds, by an ID that backups and restores pass on (docs/reference/labels_and_host_files.md).

A volume that Swarm creates for a moved task has the name of the original, but no record. A restored one has the record of
its copy, on any node. The record of a volume is removed with it. That of a path counts only while its file system is
mounted: a service that finds an empty mount point starts on other data.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import time
import typing as t
from pathlib import Path

from ...engine.services.storage import LocalData
from ...host import mounts as mount_table
from ...host.disk import replace_file
from ...parsing.json_documents import BadJson, read_json
from ..files.identity import identity_of
from ..files.trees import is_mount_point, mount_point_of
from .locations import Location, Volumes

_VERSION = 1
#: In the directory of a volume, beside its content.
_OF_VOLUME = "quorate-swarm-lineage.json"
#: In the data root, with one file for each path of the host and file system under it.
_OF_PATHS = "quorate-swarm-lineage"


@dataclasses.dataclass(frozen=True)
class Lineage:
    """The record of which data one volume or bind mount holds."""

    kind: str
    source: str
    id: str
    replaced: list[str] = dataclasses.field(default_factory=list)  #: the lineages that restores have set aside here
    mount: str = ""  #: the mount point above a path
    chosen: int = 0  #: when a restore or the user made this copy the current one, in seconds since 1970
    directory: str = ""  #: see recorded_identity(); empty before release 1.4.0, and for a volume before 1.5.0
    snapshot: str = ""  #: the ID of the snapshot that a restore has put here
    #: The tasks, as SERVICE.SLOT, for which it was chosen; empty before release 1.4.0.
    chosen_for: list[str] = dataclasses.field(default_factory=list)

    @property
    def data(self) -> LocalData:
        return LocalData(self.kind, self.source)


def write_lineage(
    volumes: Volumes,
    location: Location,
    lineage: str,
    *,
    is_restore: bool = False,
    is_chosen: bool = False,
    chosen_for: t.Iterable[str] = (),
    snapshot: str = "",
    until: float | None = None,
) -> None:
    """Record the lineage of existing data. Raises OSError.

    Args:
        is_restore: Note the previous lineage as replaced.
        is_chosen: Note this copy as the current one of its tasks, in place of any on another node.
        chosen_for: Those tasks, as SERVICE.SLOT.
        snapshot: The ID of the snapshot that was restored.
        until: The time of the newest backup that the data continues, in seconds since 1970. The default is now.
    """
    before = current_record(volumes.root, location)
    file = lineage_file(volumes, location)
    if before and before.id == lineage and not (is_restore or is_chosen):
        record = before
    else:
        inherits = before and (is_restore or before.id == lineage)
        replaced = {*before.replaced, before.id} - {lineage} if before and inherits else set()
        chosen = int(time.time()) if is_chosen else 0
        tasks = sorted(chosen_for) if is_chosen else []
        data = location.data
        record = Lineage(
            data.kind, data.source, lineage, sorted(replaced), chosen=chosen, snapshot=snapshot, chosen_for=tasks
        )
    record = dataclasses.replace(record, mount=_mount_of(location), directory=recorded_identity(volumes, location))
    if record != before:
        replace_record(file, json.dumps({"version": _VERSION, **dataclasses.asdict(record)}).encode())
    # Unlike a new file, a new time needs no free space, and leaves the volume's CreatedAt as it is.
    with file.open("rb") as opened:
        os.utime(file, None if until is None else (until, until))
        os.fsync(opened.fileno())


def recorded_identity(volumes: Volumes, location: Location) -> str:
    """Return the directory identity to store in a lineage record. A volume beside its record has the same identity on any machine."""
    directory = volumes.directory(location.data.source)
    is_beside_record = location.is_in_data_root and not directory.is_symlink() and not is_mount_point(location.path)
    return identity_of(location.path, may_be_of_image=not is_beside_record)


def vouched_until(volumes: Volumes, location: Location) -> int:
    """Return the time up to which the data is known to descend from all its backups, in nanoseconds since 1970; 0 without a record.

    A disk that was rolled back to a snapshot has an earlier time than the backups that were made since.
    """
    file = lineage_file(volumes, location)
    return file.stat().st_mtime_ns if file.exists() else 0


def is_backdated(volumes: Volumes, location: Location) -> bool:
    """Whether no backup has seen the data since its restore: its record still has the time of the restored copy."""
    file = lineage_file(volumes, location)
    return file.exists() and file.stat().st_mtime_ns < file.stat().st_ctime_ns


def lineage_file(volumes: Volumes, location: Location) -> Path:
    """Return the path of the lineage record of a volume or a bind mount."""
    if location.is_in_data_root:
        return volumes.root / "volumes" / location.data.source / _OF_VOLUME
    return volumes.root / _OF_PATHS / f"{_digest(str(location.data))}-{_digest(_mount_of(location))}.json"


def replace_record(file: Path, content: bytes | None) -> None:
    """Write or remove a lineage record. Its directory keeps its time, which shows when the engine created a volume."""
    file.parent.mkdir(mode=0o700, exist_ok=True)
    directory = file.parent.stat()
    if content is None:
        file.unlink(missing_ok=True)
    else:
        replace_file(file, content)
    os.utime(file.parent, ns=(directory.st_atime_ns, directory.st_mtime_ns))


def _mount_of(location: Location) -> str:
    return "" if location.is_in_data_root else mount_point_of(location.path)


def read_lineage(volumes: Volumes, location: Location) -> str:
    """Return the lineage ID of a volume or a path; empty if it has none."""
    record = current_record(volumes.root, location)
    return record.id if record else ""


def read_lineages(root: Path) -> list[Lineage]:
    """Return the lineage records below a data root, one for each volume and path. Raises OSError.

    The record of a path remains when its content is removed.
    """
    with contextlib.suppress(FileNotFoundError):
        os.listdir(root)  # glob() would take a data root that this user cannot read for an empty one
    return _valid([*root.glob(f"{_OF_PATHS}/*.json"), *root.glob(f"volumes/*/{_OF_VOLUME}")])


def current_record(root: Path, location: Location) -> Lineage | None:
    """Return the lineage record of a volume or a path; None if it has none."""
    if location.is_in_data_root:
        return _read(root / "volumes" / location.data.source / _OF_VOLUME)
    return next(iter(_valid(root.glob(f"{_OF_PATHS}/{_digest(str(location.data))}-*.json"))), None)


def _valid(files: t.Iterable[Path]) -> list[Lineage]:
    """Read these lineage records, and keep for each path the record of its innermost mounted file system."""
    mounts = mount_table.mount_points()
    records = [
        record for record in map(_read, sorted(files)) if record and (not record.mount or Path(record.mount) in mounts)
    ]
    return list({record.data: record for record in sorted(records, key=lambda record: len(record.mount))}.values())


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:24]


def _read(file: Path) -> Lineage | None:
    """Parse a lineage record. A damaged record is ignored, so its data is treated as new."""
    try:
        fields = read_json(file, Lineage)
    except (FileNotFoundError, BadJson):
        return None
    if fields.get("version") != _VERSION or not fields.keys() >= {"mount", "replaced"}:
        return None
    return Lineage(**{field.name: fields[field.name] for field in dataclasses.fields(Lineage) if field.name in fields})
