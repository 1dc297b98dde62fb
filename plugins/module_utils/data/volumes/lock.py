# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data lock of a host: one backup, restore or verification of data at a time.

A module holds it with flock, which ends with the process. The file names the run of that module. A restore has several steps,
so it leaves its name there in between, as a reservation that expires (docs/reference/labels_and_host_files.md).
"""

from __future__ import annotations

import contextlib
import dataclasses
import fcntl
import json
import math
import os
import time
import typing as t

from ... import say
from ...encoding import Json
from ...errors import Refused
from ...host.file_lock import try_lock, wait_for_lock
from ...moment import moment_text
from ...parsing.json_documents import BadJson, load_json
from . import progress, workspace

#: The option `run` of the modules that take the lock. With suboptions, ansible-core crashes on a value of another type.
RUN_OPTION: dict[str, t.Any] = {"run": {"type": "dict"}}
_RUN_KEYS = ("id", "operation", "controller")
_VERSION = 1
_RECORD = {"version": int, "id": str, "operation": str, "controller": str, "since": str, "until?": float}
#: Seconds to wait for a module. One whose controller has died ends well within them.
_PATIENCE = 60
#: Seconds for which a reservation lasts.
_RESERVED_FOR = 180


@dataclasses.dataclass(frozen=True)
class Holder:
    """The run that has the lock."""

    id: str
    operation: str
    controller: str
    since: str
    expires_in: int | None = None  #: seconds of a reservation; None while a module runs

    def refusal(self, attempted: str, host: str) -> Refused:
        cause = say.text(
            "{}, run by {}, has had the data lock of {} since {}", self.operation, self.controller, host, self.since
        )
        remedy = (
            "Run again when that run has ended. If it was interrupted, the lock ends by itself "
            f"within {self.expires_in or _RESERVED_FOR} s"
        )
        return Refused(attempted, cause, remedy)


def holder() -> Holder | None:
    """Return the run that holds the lock; None if the lock is free or its holder is anonymous. Changes nothing."""
    try:
        with open(workspace.LOCK, "rb") as file:
            return _recorded(file, is_locked=not try_lock(file, fcntl.LOCK_SH))
    except (FileNotFoundError, PermissionError):
        return None


@contextlib.contextmanager
def hold_data_lock(
    run: Json | None = None, *, reserve: bool = False, check: bool = False, attempted: str = "get the data lock"
) -> t.Iterator[None]:
    """Hold the host's data lock for the block, so that no other backup, restore or verification of data runs. Raises Refused.

    Args:
        run: The option `run` of the module.
        reserve: Whether the run keeps the lock for its next step, if this one succeeds.
        check: Whether the file must stay as it is.
        attempted: What a refusal says could not be done.
    """
    if run and not _is_run(run):
        remedy = f"Give it the strings {', '.join(_RUN_KEYS)}, and optionally the list of strings replaces"
        raise Refused(attempted, "the option run is malformed", remedy)
    with os.fdopen(os.open(workspace.LOCK, os.O_RDWR | os.O_CREAT, 0o600), "r+b", buffering=0) as file:
        _acquire(file, attempted)
        earlier = _recorded(file, is_locked=False)
        if earlier and not (run and earlier.id in (run["id"], *(run.get("replaces") or ()))):
            raise earlier.refusal(attempted, "this host")
        record: dict[str, t.Any] = {}
        if run:
            since = earlier.since if earlier and earlier.id == run["id"] else moment_text()
            record = {
                "version": _VERSION,
                "since": since,
                **{key: run[key] for key in _RUN_KEYS},
            }
        left: Json = {}
        if not check:
            _write(file, record)
            progress.publish("")
        try:
            yield
            if record and reserve:
                left = {**record, "until": time.time() + _RESERVED_FOR}
        finally:
            if not check:
                _write(file, left)
                progress.publish("")


def _is_run(run: Json) -> bool:
    replaces = run.get("replaces") or []
    if not isinstance(replaces, list) or run.keys() - {*_RUN_KEYS, "replaces"}:
        return False
    return all(isinstance(value, str) for value in (*map(run.get, _RUN_KEYS), *replaces))


def _acquire(file: t.IO[bytes], attempted: str) -> None:
    if wait_for_lock(lambda: try_lock(file), _PATIENCE):
        return
    other = _recorded(file, is_locked=True)
    if other:
        raise other.refusal(attempted, "this host")
    cause = "another backup, restore or verification is running on this host"
    raise Refused(attempted, cause, "Run again when it has finished; lslocks shows it")


def _recorded(file: t.IO[bytes], *, is_locked: bool) -> Holder | None:
    """Read the holder from the lock file. If no process holds the lock, only an unexpired reservation counts."""
    file.seek(0)
    try:
        record = load_json(file, _RECORD, str(file.name))
    except BadJson:
        return None
    if record["version"] != _VERSION:
        return None
    left = math.ceil(record.get("until", 0) - time.time())
    found = Holder(record["id"], record["operation"], record["controller"], record["since"])
    if is_locked:
        return found
    if 0 < left <= 2 * _RESERVED_FOR:  # with more, the clock has been set back
        return dataclasses.replace(found, expires_in=left)
    return None


def _write(file: t.IO[bytes], record: Json) -> None:
    file.seek(0)
    file.truncate()
    if record:
        file.write(json.dumps(record).encode())
