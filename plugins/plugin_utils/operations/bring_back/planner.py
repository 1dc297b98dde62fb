# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the return of services, networks, secrets and configs that were removed from a swarm, or changed."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.storage import TEMPLATE, LocalData
from ....module_utils.errors import Refused
from ....module_utils.parsing.text import unquoted
from ....module_utils.parsing.times import is_relative, parse_time
from ....module_utils.results.bring_back import BringBackResult, NewerData, ObjectOutcome, RestoredLabel, Rival
from ....module_utils.workloads.impact import impact_of_stop
from ...framework.planning.lines import detail, to_do
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...framework.planning.repetition import repetition
from ...framework.planning.swarm_workloads import SITE_PREFIX, workloads_of
from ...stores.points.point.points import is_id
from ...stores.points.restore.lost_swarm import DataRestored
from ...stores.points.results import ChosenPoint
from ...swarm.applications.phases import add_application_check
from ...swarm.recovery import recreation
from ...swarm.recovery.recreation import Preview, RecreationPlan, name_of
from .lost_data import DataSearch, copies_before, deleted_sources, recreated_volumes, storage_by_host
from .options import BringBackOptions

PLANNER = Planner(subject=Subject.of_managers("__swarm_info"))
_SURVEYS = ["__swarm_surveyed", "__swarm_in_point"]
#: The newest recovery point, or the end of an archive's log.
_LATEST = "latest"


@dataclasses.dataclass(kw_only=True)
class NeededPoint(Plan):
    """The recovery point to read."""

    point: str = ""  #: empty for none
    with_archive: bool = False  #: whether the objects come from it, too
    requested: list[str] = dataclasses.field(default_factory=list)  #: the data that the services had


def _options(play: Play) -> BringBackOptions:
    return play.options_for(BringBackOptions)


def _attempted(play: Play) -> str:
    return f"bring back {', '.join(_options(play).bring_back)}"


def _has_repository(play: Play) -> bool:
    return play.is_set("swarm_data_repository") or play.is_set("swarm_data_use_copy")


def _again(play: Play, variables: t.Mapping[str, object]) -> str:
    """Say how to get the plan of this run with other variables."""
    return repetition(play, variables, ["bring_back_confirmed"] if _options(play).confirmed else [])


@PLANNER.phase(required=["__swarm_info"])
def choose(play: Play) -> RecreationPlan:
    """Choose the manager that creates the objects."""
    decided = recreation.choose_manager(play, _attempted(play))
    given = _options(play).at
    decided.at = "" if given in (None, "") else unquoted(given)
    is_point = is_id(decided.at) or decided.at == _LATEST
    decided.names_point = is_point and _has_repository(play) and not decided.has_archive
    return decided


def _time_of(at: str) -> str:
    """Return the time that bring_back_at gives; empty for its other forms."""
    try:
        return parse_time(at)
    except Refused:
        return ""


@PLANNER.phase(required=["__swarm_info", "__swarm_surveyed"], settings=["data"])
def locate(play: Play) -> NeededPoint:
    """Choose the recovery point that has the state if the log lacks it, or else the one that has the data."""
    decided = choose(play)
    if decided.names_point:
        return NeededPoint(point=decided.at, with_archive=True)
    outcome = play.outcome("surveyed", BringBackResult, decided.host)
    survey = outcome.value
    if survey is None:
        is_unreached = outcome.error_details.get("is_unreached") and not decided.has_archive
        if is_unreached and _has_repository(play) and _time_of(decided.at):
            return NeededPoint(point=_time_of(decided.at), with_archive=True)
        return NeededPoint(failures=[say.text(t"{outcome.cause or 'The manager did not answer'}.")])
    if not survey.sources or not _has_repository(play):
        return NeededPoint()
    recreated = recreated_volumes(play, survey, recreation.only_swarm(play, _attempted(play)).infos)
    last_good = min([*(newer.since for newer in survey.newer_data), *recreated.values()], default=_LATEST)
    requested = [name if name.startswith("/") else f"volume/{name}" for name in survey.sources if "{{" not in name]
    return NeededPoint(point=unquoted(play.shared.swarm_recovery_point or last_good), requested=requested)


def _chosen_point(play: Play) -> ChosenPoint | None:
    read = play.outcome("point", ChosenPoint)
    return None if read.error else read.value


def _survey(play: Play, host: str) -> Outcome[BringBackResult]:
    """Return what the manager has found at the point in time: in a recovery point's archive, or else in the log."""
    in_point = play.outcome("in_point", BringBackResult, host)
    return play.outcome("surveyed", BringBackResult, host) if in_point.skipped else in_point


@PLANNER.phase(required=["__swarm_info"], optional=["__swarm_way_back"])
def plan(play: Play) -> RecreationPlan:
    """Return what plan_return() has decided, or else what choose() has. Only the former needs the settings of the data."""
    way_back = play.outcome("way_back", RecreationPlan).value
    return dataclasses.replace(way_back, lines=[]) if way_back else choose(play)


@PLANNER.phase(
    required=["__swarm_info", "__swarm_surveyed", "__swarm_in_point", "__swarm_point", "__swarm_stored"],
    settings=["data"],
)
def plan_return(play: Play) -> RecreationPlan:
    """Plan the return to a point in time, with the restore of data that is gone."""
    decided = choose(play)
    read = play.outcome("point", ChosenPoint)
    outcome = _survey(play, decided.host)
    chosen = _chosen_point(play)
    if outcome.value is None or (read.error and play.shared.swarm_recovery_point):
        causes = [say.text(t"{outcome.cause}.") if outcome.cause else "", read.message if read.error else ""]
        decided.failures = list(filter(None, causes)) or ["The manager did not answer."]
        return decided
    if chosen and chosen.archive:
        decided.has_archive = True
    # The log goes on, so a time could mean another entry in the next step.
    decided.at = str(outcome.value.point_index)
    infos = recreation.only_swarm(play, _attempted(play)).infos
    decided.host_storage = list(storage_by_host(play, infos).values())
    if chosen:
        DataSearch(play, chosen, outcome.value, infos).add_restore(decided)
    elif read.error not in ("", Refused.kind):
        decided.lines.append(say.warning(t"the data was not compared with its backup. {read.message}"))
    decided.failures = _unrestored_losses(play, outcome.value, decided.restored)
    return decided


def _unrestored_losses(play: Play, survey: BringBackResult, restored: t.Container[str]) -> list[str]:
    """Return the refusal for data that is known to be gone, and that this run would not restore."""
    infos = recreation.only_swarm(play, _attempted(play)).infos
    for host, sources in deleted_sources(survey, infos).items():
        if deleted := ", ".join(source for source in sources if source not in restored):
            return [
                f"{deleted} on {host} was deleted under its task, and no backup of it would be restored. "
                "Nothing was changed.",
                say.text(t"Put its files back, and restart the task. For the command, run: {say.playbook('health')}"),
            ]
    lost = [name for name in recreated_volumes(play, survey, infos) if name not in restored]
    if not lost or play.shared.swarm_allow_empty_volumes:
        return []
    kept = [*play.shared.swarm_data_keep_content, *(f"volume/{name}" for name in lost)]
    return [
        f"The data of that time is gone: volume {', '.join(lost)} was created anew since, and no recovery point "
        "from before was found. Nothing was changed.",
        say.text(t"To go on with the present content, {_again(play, {'swarm_data_keep_content': kept})}"),
    ]


@PLANNER.phase(
    required=["__swarm_info", "__swarm_plan", "__swarm_found", "__swarm_point"],
    optional=["__swarm_archive_taken", "__swarm_archive_here", "__swarm_data_checked", *_SURVEYS],
)
def ask(play: Play) -> Preview:
    """List what will be stopped, restored, created and reverted, and ask for confirmation."""
    outcome = recreation.dry_run(play)
    found = outcome.value
    if found is None:
        return Preview(failures=[say.text(t"{outcome.cause}."), *_data_offer(play, outcome)])
    decided = play.required("plan", RecreationPlan)
    checked = decided.data.checked(play, "bring_back") if decided.restored else Plan()
    lines = [*recreation.source_lines(play, found), *_point_lines(found), *checked.lines]
    for entry in found.objects:
        lines += [f"{name_of(entry)}: {_origin(entry)}", *recreation.planned_details(entry)]
    lines += map(_label_line, found.labels)
    lines += map(_rival_line, found.in_the_way)
    lines += [*_check_anonymous_volumes(play, found), *recreation.omissions(found)]
    intent = _intent(found, decided)
    if not intent:
        return _nothing_to_do(play, found, lines)
    preview = Preview(lines=lines, intent=intent, missing=True, restore_data=bool(decided.restored) and not play.check)
    preview.failures = [*checked.failures, *decided.data.refusals, *_image_refusal(play, found, decided)]
    options = _options(play)
    if decided.at and is_relative(options.at):
        preview.pinned["bring_back_at"] = _time_of(options.at)
    unnamed = [rival.name for rival in found.in_the_way if not rival.returns and rival.name not in options.stop]
    if unnamed:
        preview.pinned["bring_back_stop"] = [*options.stop, *unnamed]
        if options.confirmed and not play.check and not preview.failures:
            offer = _again(play, preview.pinned)
            preview.failures.append(say.text(t"Nothing was changed. To stop {', '.join(unnamed)} and go on, {offer}"))
    return preview


def _check_anonymous_volumes(play: Play, found: BringBackResult) -> list[str]:
    """Name the anonymous volumes of the tasks that will end. Raises Refused if one has files that matter.

    A path at which the service gets its data back is only named, because the volume there has hidden that data.
    """
    reverted = {entry.name: entry.mounted for entry in found.objects if entry.replaces_tasks}
    swarm = recreation.only_swarm(play, _attempted(play))
    workloads = workloads_of(play, swarm.view, swarm.infos.values())
    impact = impact_of_stop(workloads, {*reverted, *found.data_users, *(rival.name for rival in found.in_the_way)})
    lines = {
        say.warning(
            f"what service {effect.service} has written to the anonymous volume at {target} will be deleted with "
            "its ended container. If you need that, copy it first"
        )
        for effect in impact.effects
        for target in effect.lost
        if target in reverted.get(effect.service, ())
    }
    impact = impact.without_targets(reverted)
    impact.require_no_loss(_attempted(play), prefix=SITE_PREFIX)
    return [*sorted(lines), *impact.emptied_volumes()]


def _data_offer(play: Play, refusal: Outcome[BringBackResult]) -> list[str]:
    """Offer the recovery points for a removed service whose data is gone."""
    index = refusal.error_details.get("lacks_data")
    if not index or not _has_repository(play):
        return []
    return [say.text(t"To restore the data from a recovery point first, {_again(play, {'bring_back_at': index})}")]


def _image_refusal(play: Play, found: BringBackResult, decided: RecreationPlan) -> list[str]:
    """Refuse to run a former image on data that another one has used, and offer the two ways to go on."""
    chosen = _chosen_point(play)
    backed_up: list[NewerData] = []
    newer = list(found.newer_data)
    for data in (_survey(play, decided.host).value or BringBackResult()).newer_data:
        if chosen and copies_before(chosen.point, data):
            backed_up.append(data)
        elif data.source in decided.restored:  # from a later backup
            newer.append(data)
    if not newer or _options(play).allow_older_image:
        return []
    lines = [
        f"Service {data.service} would run {data.former_image.partition('@')[0]} on {data.kind} {data.source}, which "
        f"{data.image.partition('@')[0]} has used since {data.since}."
        for data in newer
    ]
    lines.append("An older program can damage data that a newer one has converted. Nothing was changed.")
    word = _again(play, {"bring_back_allow_older_image": "true"})
    ways = [say.text(t"If the former image can read the present data, {word}")]
    if all(data in backed_up for data in newer) and chosen:
        copies = [copy for data in backed_up for copy in copies_before(chosen.point, data)]
        names = list(dict.fromkeys(LocalData(copy.kind, copy.source).selector for copy in copies))
        backup = _again(play, {"swarm_data_take_backup": names})
        way = f"To set the present data aside, and take that of recovery point {chosen.point.id}, which lacks all later writes, "
        ways.append(way + backup)
    elif not decided.at and _has_repository(play):
        ways.append("To take the data of an earlier recovery point instead, give its ID as bring_back_at.")
    else:
        ways.append("No recovery point from before that time was found for this data.")
    return [*lines, *ways]


def _nothing_to_do(play: Play, found: BringBackResult, lines: list[str]) -> Preview:
    """End a run that would change nothing. It fails unless the requested services work."""
    verdict = "All requested objects exist, so nothing was changed."
    if recreation.omissions(found):
        verdict = "Nothing was created."
    elif found.point_index:
        verdict = "All requested objects are as they were, so nothing was changed."
    preview = Preview(lines=[*lines, detail(verdict)], verdict=[verdict, *_kept_data_offer(play)])
    preview.failures = recreation.left_stopped_failures(found)
    _add_next_steps(play, found, preview)
    if found.lacking_tasks and not preview.failures and not _options(play).confirmed:  # else the check waits for them
        names = ", ".join(found.lacking_tasks)
        preview.failures.append(
            say.text(t"Nothing is to be changed, but {names} does not work. To see why: {say.playbook('health')}")
        )
    if not found.point_index and not preview.failures:
        preview.lines.append("To revert a changed service, add " + say.options({"bring_back_at": "TIME"}))
    return preview


def _add_next_steps(play: Play, found: BringBackResult, summary: Plan) -> None:
    """Add one command for all that was left out, and one for the services that refer to a removed object."""
    separate = [recreation.selector_of(entry) for entry in found.left_out if entry.reason == "removed_separately"]
    if separate:
        command = _again(play, {"bring_back": [*_options(play).bring_back, *separate]})
        if found.still_missing and not found.objects:
            stacks = ", ".join(found.still_missing)
            summary.failures.append(say.text(t"Services of {stacks} are still missing. To create them, {command}"))
        else:
            summary.lines.append(say.text(t"To create all that is left out, {command}"))
    if found.detached:
        services = [f"service/{name}" for name in found.detached]
        command = _again(play, {"bring_back": services, "bring_back_at": "now"})
        names = ", ".join(found.detached)
        summary.failures.append(
            say.text(t"{names} refers to a removed object by its former ID. To attach the new one, {command}")
        )


def _point_lines(found: BringBackResult) -> list[str]:
    if not found.point_index:
        return []
    return [
        f"Point in time: raft log entry {found.point_index}, last change at {found.point_time or 'an unknown time'}"
    ]


def _label_line(label: RestoredLabel) -> str:
    change = f"lose the label {label.label}" if label.value is None else f"get the label {label.label}={label.value}"
    return say.join("; ", [say.text(t"node {say.node(label.node)} will {change} again"), *label.affected])


def _rival_line(rival: Rival) -> str:
    ending = "It will stop first" if rival.returns else "It will be stopped, and not removed"
    if rival.ports and not rival.returns:
        ending += f", and give up the port {', '.join(rival.ports)}"
    return say.text(t"service {rival.name} is IN THE WAY: it {say.join(', and ', rival.reasons)}. {ending}")


def _origin(entry: ObjectOutcome) -> str:
    if entry.resumed:
        return "an earlier run has not finished placing its tasks"
    time = (entry.time or "").replace("T", " ").rstrip("Z")
    if entry.exists:
        return f"differs from its version of {time} UTC in {', '.join(entry.differences)}"
    when = f"removed at {time} UTC or later" if entry.was_removed else f"last changed at {time} UTC"
    return when if entry.asked_for else f"{when}; a service needs it"


def _intent(found: BringBackResult, decided: RecreationPlan) -> str:
    created = [name_of(entry) for entry in found.objects if not entry.exists]
    reverted = [name_of(entry) for entry in found.objects if entry.exists and not entry.resumed]
    stopped = [f"service {rival.name}" for rival in found.in_the_way if not rival.returns]
    sentences = []
    if stopped:
        sentences.append(f"Will stop {', '.join(stopped)}.")
    if decided.restored:
        paused = f", while {', '.join(found.data_users)} is stopped" if found.data_users else ""
        sentences.append(f"Will first restore {_without_templates(decided.restored)}{paused}.")
    if found.labels:
        sentences.append("Will put back labels of nodes.")
    if created:
        sentences.append(
            f"Will recreate {', '.join(created)}. IDs, virtual IPs, and automatically assigned ports and subnets "
            "will be new, and jobs will run again."
        )
    if reverted:
        version = "at that point" if found.point_index else "in the archive"
        sentences.append(f"Will revert to the version {version}: {', '.join(reverted)}.")
    return say.join(" ", [*sentences, *recreation.unfinished_work(found)])


@PLANNER.phase(required=["__swarm_plan", "__swarm_data_restored"])
def data_restored(play: Play) -> DataRestored:
    """Report the restored data. Unless all of it is in place, the run ends before any service starts."""
    restored = play.required("plan", RecreationPlan).data.restored(play, "bring_back")
    restored.failures += restored.problems
    return restored


@PLANNER.phase(required=["__swarm_plan", "__swarm_found", "__swarm_made"], optional=["__swarm_archive_taken"])
def report(play: Play) -> Plan:
    """Report what was stopped, restored, created and reverted, and what differs from the original."""
    outcome = recreation.manager_outcome(play, "made")
    result = outcome.read_as(BringBackResult)
    planned = recreation.manager_outcome(play, "found").value or BringBackResult()
    summary = Plan(lines=recreation.result_lines(play, result))
    summary.verdict = _verdict(play, result, planned if outcome.succeeded else BringBackResult())
    if outcome.cause:
        # By name: once a part of a stack is back, the rest looks as if it had been dropped from the stack.
        remaining = [recreation.selector_of(entry) for entry in result.objects if entry.created is False]
        create = "To create the rest, add " + say.options({"bring_back": remaining})
        next_step = create if remaining and not result.point_index else recreation.RUN_AGAIN
        summary.failures.append(say.text(t"{outcome.cause}. {next_step}"))
        return summary
    _add_next_steps(play, result, summary)
    if result.point_index and any(entry.exists for entry in planned.objects):
        summary.closing_warnings.append(to_do("correct your stack file, or the next deployment repeats the change"))
    return summary


def _without_templates(sources: t.Iterable[str]) -> str:
    """List volumes and paths by their real names."""
    return ", ".join(source for source in sources if not TEMPLATE.search(source))


def _verdict(play: Play, result: BringBackResult, prepared: BringBackResult) -> list[str]:
    """Say what was done. `prepared` has the services that were stopped and the labels that were put back."""
    restored = play.required("plan", RecreationPlan).restored
    sentences = [f"Restored {_without_templates(restored)}."] if restored else []
    remarks = []
    sentences += [f"Stopped service {rival.name}." for rival in prepared.in_the_way if not rival.returns]
    sentences += [say.text(t"Put back the label {item.label} of {say.node(item.node)}.") for item in prepared.labels]
    if result.objects or not sentences:
        sentences.append(recreation.verdict(result))
    for entry in result.objects:
        for data in entry.left_data if entry.created else ():
            remarks.append(say.text(t"  What {name_of(entry)} wrote to {data} stays there."))
    return [say.join(" ", sentences), *remarks, *_kept_data_offer(play)]


def _kept_data_offer(play: Play) -> list[str]:
    """Offer the data of a recovery point that the user has named, as far as this run leaves it alone."""
    decided = play.required("plan", RecreationPlan)
    if not decided.kept_data:
        return []
    command = say.playbook("restore_data", {"restore_data": decided.kept_data, "swarm_recovery_point": decided.point})
    lead = "The other data" if decided.restored else "The data"
    return [say.text(t"  {lead} stays as it is now. To roll it back too: {command}")]


add_application_check(
    PLANNER,
    recreation.expected_applications,
    required=["__swarm_info", "__swarm_plan", "__swarm_found", "__swarm_made"],
)
