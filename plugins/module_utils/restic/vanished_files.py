# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell from the errors of restic backup --json whether it missed only files that were removed while it ran."""

from __future__ import annotations

import os
import typing as t
from pathlib import Path

from ..parsing.json_documents import BadJson, parse_json

_ERROR = '{"message_type":"error"'
_REPORT = {"error?": ({"message?": str}, None), "item?": (str, None)}
_ENOENT = 2


def only_vanished(stderr: str, directory: Path) -> bool:
    """Whether restic, run in this directory, reported errors, and each was for a file that no longer existed."""
    lines = [line[line.index(_ERROR) :] for line in stderr.split("\n") if _ERROR in line]
    try:
        reports = [parse_json(line, _REPORT, "an error of restic") for line in lines]
    except BadJson:
        return False
    return bool(reports) and all(_has_vanished(report, directory) for report in reports)


def _has_vanished(report: t.Mapping[str, t.Any], directory: Path) -> bool:
    """Whether an error of restic is about a file that no longer exists.

    Since 0.17 an error has a message. Before, it has the number of the error, or is empty.
    """
    error = report.get("error")
    if not error:
        return _is_gone(report.get("item") or "", directory)
    return error.get("Err") == _ENOENT or "no such file or directory" in error.get("message", "").rpartition(": ")[2]


def _is_gone(item: str, directory: Path) -> bool:
    if "\ufffd" in item:  # it replaces bytes that are not UTF-8, so the real name is unknown
        return False
    try:
        os.lstat(directory / item)
    except OSError as error:
        return isinstance(error, (FileNotFoundError, NotADirectoryError))
    return False
