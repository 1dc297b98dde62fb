# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a service that bring_back has stopped to restore its data. Pure; docs/reference/labels_and_host_files.md has the format."""

from __future__ import annotations

import json
import typing as t

from ...encoding import Json
from .record_label import json_record, read_label
from .spec_edits import with_label, without_label

RETURNING = "quorate.swarm.returning"
_VERSION = 1


def recorded_return(spec: Json) -> tuple[list[str], str]:
    """Return the objects and the log index that an unfinished run was asked for. The index is empty for an archive."""
    record = read_label(spec, RETURNING, lambda value: json_record(value, {"objects": [str], "at": str}, _VERSION))
    return (record["objects"], record["at"]) if record else ([], "")


def with_returning(spec: Json, objects: t.Sequence[str], at: str) -> dict[str, t.Any]:
    """Return a spec with the label. Raises Refused if it has an unreadable one."""
    record = {"version": _VERSION, "objects": list(objects), "at": at}
    return with_label(without_returning(spec), RETURNING, json.dumps(record, separators=(",", ":")))


def without_returning(spec: Json) -> dict[str, t.Any]:
    """Return a spec without the label. The service stays stopped: its data may be half restored. Raises Refused."""
    recorded_return(spec)
    return without_label(spec, RETURNING)
