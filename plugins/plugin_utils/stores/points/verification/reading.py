# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a whole repository over several runs, one part in each. It runs restic on the controller."""

import contextlib
import dataclasses
import secrets
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.errors import Refused, SwarmError
from .....module_utils.restic.proof import shows_damage, suspects_index
from .....module_utils.restic.restic_program import NoRepository, ResticFailed, ResticProgram
from ..access.repository import POINTS, Repository
from ..access.stores import is_host_store
from ..point.manifest import tag_value
from ..results import ReadPart
from ..stored.damage_check import DamageCheck
from ..stored.losses import find_losses
from ..stored.stores import all_stores, for_each

#: The tag of the snapshot that says which part was read last. docs/reference/recovery_point_format.md describes it.
TAG = "quorate-swarm-reading"
VERSION = 1
#: restic assigns a pack to a part by the first byte of its ID.
_MOST_PARTS = 256


def read_next_part(repository: Repository, parts: int, directory: Path, *, check_mode: bool) -> ReadPart:
    """Verify the next part of the repository's data.

    A part that fails is read again until it passes. `directory` is empty and temporary. Raises SwarmError.
    """
    if not 1 <= parts <= _MOST_PARTS:
        remedy = f"Set it to a number from 1 to {_MOST_PARTS}, or to 0 to read none"
        raise Refused("use verify_backup_read_parts", f"it is {parts}", remedy)
    restic = repository.restic(POINTS)
    records = restic.snapshots("--no-lock", "--tag", f"{TAG},version={VERSION},parts={parts}")
    serial = next_serial(records, parts)
    part = serial % parts + 1
    if check_mode:
        return ReadPart(repository.label, part, parts)
    everything = [POINTS, *all_stores(repository)]
    failures = for_each(lambda name: _read(repository, name, part, parts), everything)
    errors = {which: failure for which, failure in zip(everything, failures, strict=True) if failure}
    of_stores = " ".join(error.messages for which, error in errors.items() if which != POINTS)
    problems = [
        say.text(t"restic check of {which} failed: {error.cause.rstrip('.')}.") for which, error in errors.items()
    ]
    is_damaged = any(map(shows_damage, errors.values()))
    with contextlib.suppress(SwarmError):
        if POINTS in errors and find_losses(restic, errors[POINTS].messages):
            is_damaged = True
    with contextlib.suppress(SwarmError):
        if errors.keys() <= {POINTS}:
            DamageCheck(repository).recheck()
        elif damage := DamageCheck(repository).check(of_stores):
            problems.append(damage.describe(repository))
            is_damaged = True
    problems += [error.remedy for error in errors.values() if suspects_index(error.messages)]
    read = ReadPart(repository.label, part, parts, say.join(" ", problems), is_damaged=is_damaged)
    try:
        _record(restic, records, parts, serial - 1 if problems else serial, directory)
    except SwarmError as error:
        warning = say.text(t"The next run may not read the next part, because this one was not recorded. {error}")
        return dataclasses.replace(read, warning=warning)
    return dataclasses.replace(read, changed=True)


def next_serial(records: t.Iterable[t.Mapping[str, t.Any]], parts: int) -> int:
    """Return the serial number of the next read, which selects the part of the repository.

    Without a record the rotation starts anywhere, so that a repository that is read-only is at least sampled.
    """
    values = [tag_value(record, "serial") for record in records]
    serials = [int(value) for value in values if value.isdecimal()]
    return max(serials) + 1 if serials else parts + secrets.randbelow(parts)


def _read(repository: Repository, which: str, part: int, parts: int) -> ResticFailed | None:
    try:
        repository.restic(which).run(["check", "--quiet", "--no-lock", f"--read-data-subset={part}/{parts}"])
    except ResticFailed as error:
        return None if isinstance(error, NoRepository) and is_host_store(which) else error
    return None


def _record(
    restic: ResticProgram, older: t.Sequence[t.Mapping[str, t.Any]], parts: int, serial: int, directory: Path
) -> None:
    (directory / "reading").write_text(f"{serial}\n", encoding="utf-8")
    tags = f"{TAG},version={VERSION},parts={parts},serial={serial}"
    restic.run(["backup", "--quiet", "--force", "--tag", tags, "--", "reading"], directory=directory)
    with contextlib.suppress(SwarmError):  # append-only, or locked. Only the highest serial counts
        restic.forget([record["id"] for record in older], prune=False, wait=False)
