# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns a plan into the lines that the operator reads and the result of its task."""

import dataclasses
import re

from ....module_utils import say
from ....module_utils.encoding import Json, encode
from ....module_utils.message import Message, Severity, severity_of
from ..planning.plan import Plan, Play

CHECKS_PASSED = "All checks passed."
#: The plan goes on without a swarm or a host.
SOME_CHECKS_FAILED = "Some checks have FAILED."
#: Key in the result of a task that fails only because the operation is not confirmed.
CONFIRMATION_REQUIRED = "confirmation_required"


@dataclasses.dataclass(frozen=True)
class Presentation:
    """What the task of a plan returns, and how the plan is introduced."""

    result: Json
    heading: str = ""  #: the line above a plan; empty for a report


def present(operation: str, plan: Plan, play: Play) -> Presentation:
    """Present a plan. The task fails if the plan has failures but no statistics, or still needs confirmation."""
    lines = [printable(line) for line in (*plan.lines, *plan.closing_warnings)]
    intent = printable(plan.intent)
    result = _result(operation, plan, play)
    heading = ""
    if plan.failures and plan.stats is None:
        result = {"failed": True, "msg": say.join("\n", result["failures"])}
    elif intent and play.check:
        heading = "Plan (check mode):"
    elif intent and play.needs_confirmation:
        skips = any(severity_of(line) is Severity.ERROR for line in plan.lines)
        verdict = say.join(" ", result["failures"]) or (SOME_CHECKS_FAILED if skips else CHECKS_PASSED)
        message = say.text(
            t"{verdict} Checked, and nothing changed. {intent} Set {operation}_confirmed to true to do it."
        )
        heading = verdict + " The plan needs your confirmation:"
        result = {"failed": True, "msg": message, CONFIRMATION_REQUIRED: not plan.failures}
    elif intent and "confirmed" in play.options:
        heading = "Plan: " + intent
    elif intent and lines:
        heading = "Plan:"
    return Presentation(result, heading)


def printable(text: str) -> str:
    """Replace what a host could use to write over the terminal: line breaks and other control characters."""
    if isinstance(text, Message):
        return text.with_parts(map(printable, text.parts))
    return re.sub(r"[\x00-\x1f\x7f-\x9f]+", " ", text)


def _result(operation: str, plan: Plan, play: Play) -> Json:
    result = {
        **plan.result_fields(),
        "changed": play.check and bool(plan.intent),
        "lines": [printable(line) for line in plan.lines],
        "steps": encode(plan.steps),
        "failures": [printable(failure) for failure in plan.failures],
        "decided_at": play.now,
    }
    if plan.stats is not None:
        result["ansible_stats"] = {
            "data": {f"quorate_{plan.STATS_NAME or operation}": encode(plan.stats)},
            "per_host": False,
            "aggregate": False,
        }
    return result
