# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record that a task is owed its command `after`, until that has succeeded (docs/reference/labels_and_host_files.md).

The record is on the disk, so that it outlasts a power cut.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import re
import typing as t
from pathlib import Path

from ...host.disk import replace_file
from ...moment import moment_text
from ...parsing.json_documents import BadJson, read_json

#: The suboptions of a TaskHook.
HOOK_OPTIONS: dict[str, t.Any] = {
    "service": {"type": "str", "required": True},
    "slot": {"type": "int", "default": 0},
    "before": {"type": "str", "default": ""},
    "after": {"type": "str", "default": ""},
    "timeout": {"type": "int", "default": 300},
    "sources": {"type": "list", "elements": "str", "default": []},
}
DEFAULT_TIMEOUT: int = HOOK_OPTIONS["timeout"]["default"]
_VERSION = 1
_PREFIX = "quorate-swarm-after-"
_RECORD = {"version": int, "service": str, "slot": int, "after": str, "timeout": int, "since": str}


@dataclasses.dataclass(frozen=True)
class TaskHook:
    """The commands that run in a task before and after its data is copied."""

    service: str
    slot: int  #: 0 for any task of the service on this host
    before: str = ""
    after: str = ""
    timeout: int = DEFAULT_TIMEOUT  #: seconds for each
    sources: list[str] = dataclasses.field(default_factory=list)  #: the volumes and paths that the task writes to

    def __str__(self) -> str:
        return f"{self.service}.{self.slot}" if self.slot else self.service

    @property
    def name(self) -> str:
        """The name of its record, and of its guard."""
        return _PREFIX + hashlib.sha256(f"{self.service}/{self.slot}".encode()).hexdigest()[:16]

    @property
    def container_pattern(self) -> str:
        """A regular expression for the name of this task's container, and for those of its successors."""
        return "^/?" + re.escape(f"{self}.")

    def record_in(self, data_root: Path) -> Path:
        return data_root / f"{self.name}.json"


def owe(hook: TaskHook, data_root: Path) -> None:
    record = {"service": hook.service, "slot": hook.slot, "after": hook.after, "timeout": hook.timeout}
    replace_file(
        hook.record_in(data_root), json.dumps({"version": _VERSION, **record, "since": moment_text()}).encode()
    )


def owed_hooks(data_root: Path) -> t.Iterator[tuple[TaskHook, str]]:
    """Yield each hook that is owed on this host, with the time since when. The next backup replaces an unreadable record."""
    for file in sorted(data_root.glob(f"{_PREFIX}*.json")):
        with contextlib.suppress(BadJson, OSError):
            record = read_json(file, _RECORD)
            hook = TaskHook(record["service"], record["slot"], after=record["after"], timeout=record["timeout"])
            yield hook, record["since"]
