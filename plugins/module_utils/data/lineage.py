# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record on a node which data a volume or a path holds, since its name does not tell (docs/data_format.md).

A volume that Swarm creates for a moved task has the name of the original, but no record. A restored one has the record of
its copy, on any node. The record of a volume is removed with it.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
import typing as t
from pathlib import Path

from ..engine.storage import LocalData
from ..host.disk import replace_file
from .locations import Location, Volumes

_VERSION = 1
#: In the directory of a volume, beside its content.
_OF_VOLUME = "quorate-swarm-lineage.json"
#: In the data root, with one file for each path of the host.
_OF_PATHS = "quorate-swarm-lineage"


@dataclasses.dataclass(frozen=True)
class Lineage:
    """The record of one volume or bind mount."""

    kind: str
    source: str
    id: str
    replaced: list[str] = dataclasses.field(default_factory=list)  #: the lineages that restores have set aside here

    @property
    def data(self) -> LocalData:
        return LocalData(self.kind, self.source)


def write_lineage(volumes: Volumes, location: Location, lineage: str, *, is_restore: bool = False) -> None:
    """Record the lineage of existing data. After a restore, the previous one is noted as replaced. Raises OSError."""
    file = _file(volumes.root, location)
    before = _read(file)
    if before and before.id == lineage:
        return
    replaced = {*before.replaced, before.id} - {lineage} if before and is_restore else set()
    record = Lineage(location.data.kind, location.data.source, lineage, sorted(replaced))
    file.parent.mkdir(mode=0o700, exist_ok=True)
    replace_file(file, json.dumps({"version": _VERSION, **dataclasses.asdict(record)}).encode())


def read_lineage(volumes: Volumes, location: Location) -> str:
    """The lineage of a volume or a path; empty if it has none."""
    record = _read(_file(volumes.root, location))
    return record.id if record else ""


def read_lineages(root: Path) -> list[Lineage]:
    """All records below a data root. That of a path stays when its content is removed."""
    files = [*root.glob(f"{_OF_PATHS}/*.json"), *root.glob(f"volumes/*/{_OF_VOLUME}")]
    return [record for record in map(_read, sorted(files)) if record]


def _file(root: Path, location: Location) -> Path:
    if location.is_in_data_root:
        return root / "volumes" / location.data.source / _OF_VOLUME
    return root / _OF_PATHS / f"{hashlib.sha256(str(location).encode()).hexdigest()[:32]}.json"


def _read(file: Path) -> Lineage | None:
    """A damaged record counts as none, so the data counts as new."""
    try:
        fields: t.Any = json.loads(file.read_bytes())
        if fields["version"] != _VERSION:
            return None
        return Lineage(str(fields["kind"]), str(fields["source"]), str(fields["id"]), list(fields["replaced"]))
    except (FileNotFoundError, ValueError, TypeError, KeyError):
        return None
