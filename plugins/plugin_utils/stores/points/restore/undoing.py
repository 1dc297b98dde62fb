# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the user how to finish or undo a restore in place. Pure."""

import typing as t

from .....module_utils import say
from .....module_utils.encoding import Json
from .....module_utils.engine.services.storage import LocalData
from .....module_utils.errors import Refused
from .....module_utils.parsing.text import unquoted
from .....module_utils.results.data_restore import RestoredData, StagedData
from ..choice.kept_choice import recorded_choice
from ..point.manifest import created_of

CANCEL = say.playbook("restore_data", {"restore_data_cancel": "true"})
GIVE_UP = (
    "If the restore can be neither finished nor undone, start the services on the partly overwritten data, in which "
    "files may be missing or incomplete: "
    + say.playbook("restore_data", {"restore_data_cancel": "true", "restore_data_give_up": "true"})
)


def parse_undo(given: str) -> str:
    """Parse the ID in restore_data_undo; empty if none is given. Raises Refused."""
    identifier = unquoted(given).upper()
    if identifier and not created_of(identifier):
        remedy = "Use the ID that the restore in place has printed. The report of each backup repeats it"
        raise Refused("use restore_data_undo", f"{given} is not an ID such as 20260131T020304Z", remedy)
    return identifier


def undo_lines(
    data: t.Iterable[RestoredData | StagedData], untouched: t.Mapping[str, t.Sequence[str]] | None = None
) -> list[str]:
    """Return the lines that say how to undo the restore.

    Empty if none of this data was stored for an undo. Each attempt of an interrupted restore has its own ID.
    `untouched` has, by the data's selector, the nodes of the recovery point whose copy has overwritten nothing.
    """
    stored = [item for item in data if item.undo]
    by_nodes: dict[tuple[str, ...], list[str]] = {}
    for name in sorted({LocalData(item.kind, item.source).selector for item in stored}):
        by_nodes.setdefault(tuple((untouched or {}).get(name, ())), []).append(name)
    lines = []
    for nodes, names in by_nodes.items():
        variables = _variables(in_place_request(names, min(item.undo for item in stored)))
        if nodes:
            variables["restore_data_nodes"] = dict.fromkeys(nodes, "none")
        lines.append(
            "The previous data is in the repository. To get it back: " + say.playbook("restore_data", variables)
        )
    return lines


def in_place_request(data: t.Iterable[str], undo: str) -> Json:
    """Return the values of restore_data and restore_data_undo, as recorded in the label of a stopped service."""
    return {"data": list(data), "undo": undo}


def _recorded_request(spec: Json) -> Json:
    request = recorded_choice(spec).get("in_place")
    return request if isinstance(request, dict) and isinstance(request.get("data"), list) else {}


def options_to_finish(spec: Json) -> str:
    """Return the options of the restore in place or the undo that has stopped a service; empty if none has."""
    request = _recorded_request(spec)
    return say.options(_variables(request)) if request else ""


def abandoned_undos(specs: t.Iterable[Json], undo: str) -> list[str]:
    """Warn if this run takes over these services from another, unfinished undo."""
    requests = (request for request in map(_recorded_request, specs) if request.get("undo") not in (None, "", undo))
    lines = {
        "this run gives up an unfinished undo. For the data of that undo: "
        + say.playbook("restore_data", _variables(request))
        for request in requests
    }
    return list(map(say.warning, sorted(lines)))


def _variables(request: Json) -> dict[str, object]:
    mode = {"restore_data_undo": request["undo"]} if request.get("undo") else {"restore_data_in_place": "true"}
    return {"restore_data": request["data"], **mode}
