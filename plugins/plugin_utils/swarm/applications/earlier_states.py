# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Word what has changed since an earlier state, and the command that returns to it."""

from ....module_utils import say
from ....module_utils.raft.timeline.earlier_state import EarlierState, StateDifference

_MOST_DIFFERENCES = 12


def return_command(state: EarlierState, **source: str) -> str:
    """Return the command that brings the objects back from the raft log, or from the backup that these variables name."""
    return say.playbook("bring_back", {"bring_back": state.objects, "bring_back_at": state.at, **source})


def describe(state: EarlierState, subject: str = "") -> str:
    """List the differences. Those of the service `subject` do not repeat its name."""
    phrases = [_phrase(difference, subject) for difference in state.differences[:_MOST_DIFFERENCES]]
    if further := len(state.differences) - len(phrases):
        phrases.append(f"{further} more")
    return say.join("; ", phrases)


def _phrase(difference: StateDifference, subject: str) -> str:
    if difference.field in ("removed", "replaced"):
        return f"{difference.kind} {difference.name} was {difference.field}"
    name = say.node(difference.name) if difference.kind == "node" else difference.name
    owner = "" if (difference.kind, name) == ("service", subject) else say.text(t" of {name}")
    if difference.field == "other":
        return say.text(t"{difference.after}{owner}")
    return say.text(t"{difference.field}{owner} ({difference.before or 'none'} -> {difference.after or 'none'})")
