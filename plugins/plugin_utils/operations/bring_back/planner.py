# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the recreation of services, networks, secrets and configs that were removed from a swarm."""

from __future__ import annotations

from ....module_utils import say
from ....module_utils.results.bring_back import BringBackResult, ObjectOutcome
from ...framework.planning.lines import detail
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...swarm.applications.phases import add_application_check
from ...swarm.recovery import recreation
from ...swarm.recovery.recreation import Preview, RecreationPlan, name_of
from .options import BringBackOptions

PLANNER = Planner(subject=Subject.of_managers("__swarm_info"))


@PLANNER.phase(required=["__swarm_info"])
def plan(play: Play) -> RecreationPlan:
    """Choose the manager that creates the objects."""
    return recreation.choose_manager(play, f"bring back {', '.join(play.options_for(BringBackOptions).bring_back)}")


@PLANNER.phase(required=["__swarm_info"])
def choose(play: Play) -> RecreationPlan:
    """Choose the manager that creates the objects. Same as plan(), because the choice does not depend on the archive."""
    return plan(play)


@PLANNER.phase(required=["__swarm_plan", "__swarm_found"], optional=["__swarm_archive_taken", "__swarm_archive_here"])
def ask(play: Play) -> Preview:
    """List what will be created, and ask for confirmation."""
    outcome = recreation.dry_run(play)
    found = outcome.value
    if found is None:
        return Preview(failures=[say.text(t"{outcome.cause}.")])
    lines = recreation.source_lines(play, found)
    for entry in found.objects:
        lines += [f"{name_of(entry)}: {_origin(entry)}", *recreation.planned_details(entry)]
    omissions = recreation.omissions(found)
    intent = _intent(found)
    lines += omissions
    if not intent:
        verdict = "Nothing was created." if omissions else "All requested objects exist, so nothing was changed."
        revert = say.options({"bring_back": "service/NAME", "swarm_archive": "ARCHIVE"})
        lines += [detail(verdict), "To revert a changed service, add " + revert]
        return Preview(lines=lines, failures=recreation.left_stopped_failures(found), verdict=[verdict])
    return Preview(lines=lines, intent=intent, missing=True)


def _origin(entry: ObjectOutcome) -> str:
    if entry.resumed:
        return "an earlier run has not finished placing its tasks"
    time = (entry.time or "").replace("T", " ").rstrip("Z")
    if entry.exists:
        return f"differs from its version of {time} UTC in {', '.join(entry.differences)}"
    when = f"removed at {time} UTC or later" if entry.was_removed else f"last changed at {time} UTC"
    return when if entry.asked_for else f"{when}; a service needs it"


def _intent(found: BringBackResult) -> str:
    created = [name_of(entry) for entry in found.objects if not entry.exists]
    reverted = [name_of(entry) for entry in found.objects if entry.exists and not entry.resumed]
    sentences = []
    if created:
        sentences.append(
            f"Will recreate {', '.join(created)}. IDs, virtual IPs, and automatically assigned ports and subnets "
            "will be new, and jobs will run again."
        )
    if reverted:
        sentences.append(f"Will revert to the version in the archive: {', '.join(reverted)}.")
    return say.join(" ", [*sentences, *recreation.unfinished_work(found)])


@PLANNER.phase(required=["__swarm_plan", "__swarm_made"], optional=["__swarm_archive_taken"])
def report(play: Play) -> Plan:
    """Report what was created, and what differs from the original."""
    outcome = recreation.manager_outcome(play, "made")
    result = outcome.read_as(BringBackResult)
    summary = Plan(lines=recreation.result_lines(play, result), verdict=[recreation.verdict(result)])
    if outcome.cause:
        # By name: once a part of a stack is back, the rest looks as if it had been dropped from the stack.
        remaining = ",".join(recreation.selector_of(entry) for entry in result.objects if entry.created is False)
        create = "To create the rest, add " + say.options({"bring_back": remaining})
        summary.failures.append(say.text(t"{outcome.cause}. {create if remaining else recreation.RUN_AGAIN}"))
    return summary


add_application_check(
    PLANNER,
    recreation.expected_applications,
    required=["__swarm_info", "__swarm_plan", "__swarm_found", "__swarm_made"],
)
