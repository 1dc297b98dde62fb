# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the user how to undo a restore in place. Pure."""

from __future__ import annotations

import shlex
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.text import unquoted
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_restore import RestoredData, StagedData
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.point.manifest import created_of


def parse_undo(given: str) -> str:
    """The ID in restore_data_undo; empty if none is given. Raises Refused."""
    identifier = unquoted(given).upper()
    if identifier and not created_of(identifier):
        remedy = "Use the ID that the restore in place has printed. The report of each backup repeats it"
        raise Refused("use restore_data_undo", f"{given} is not an ID such as 20260131T020304Z", remedy)
    return identifier


def undo_lines(data: t.Iterable[RestoredData | StagedData]) -> list[str]:
    """Empty if none of this data was stored for an undo. Each attempt of an interrupted restore has its own ID."""
    stored = [each for each in data if each.undo]
    if not stored:
        return []
    names = sorted({f"volume/{each.source}" if each.kind == "volume" else each.source for each in stored})
    options = shlex.join(
        [
            "-e",
            f"restore_data={shlex.quote(','.join(names))}",
            "-e",
            f"restore_data_undo={min(each.undo for each in stored)}",
        ]
    )
    return [f"The previous data is in the repository. To get it back, run quorate.swarm.restore_data {options}"]
