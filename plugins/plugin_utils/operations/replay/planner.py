# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the recreation of an archived swarm's services, networks, secrets and configs in another swarm."""

import dataclasses
import itertools
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.listing import counted
from ....module_utils.parsing.object_names import ObjectName, names_of, parse_object_names
from ....module_utils.results.backup_info import BackupInfo
from ....module_utils.results.bring_back import BringBackResult, ObjectOutcome
from ...framework.planning.lines import detail, to_do
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...stores.points.choice.succession import Succession
from ...stores.points.point.manifest import Point
from ...stores.points.restore.lost_swarm import DataPlan, DataRestored, chosen_point
from ...stores.points.restore.restoring import report_older_data
from ...stores.points.results import ChosenPoint
from ...stores.points.sources.commands import needs_service_environment
from ...swarm.applications.phases import add_application_check
from ...swarm.recovery import recreation
from ...swarm.recovery.recreation import Preview, RecreationPlan, name_of
from .options import ReplayOptions

PLANNER = Planner(settings=["data"], subject=Subject.of_managers("__swarm_info"))
_ATTEMPTED = "replay an archive"
_START = say.options({"replay_start": "true"})


@PLANNER.phase(required=["__swarm_info", "__swarm_point"])
def choose(play: Play) -> RecreationPlan:
    """Choose the manager that gets the archive and creates the objects."""
    chosen = chosen_point(play)
    if not play.shared.swarm_archive and not chosen:
        point = say.options({"swarm_recovery_point": "latest"})
        remedy = t"Add {say.options({'swarm_archive': 'ARCHIVE'})}. To get the data too, add {point} instead"
        raise Refused(_ATTEMPTED, "no archive is named", remedy)
    decided = recreation.choose_manager(play, _ATTEMPTED)
    decided.nodes = play.options_for(ReplayOptions).nodes
    if chosen:
        decided.keys_of = "any"
        decided.has_archive = True
        decided.read_specs = needs_service_environment(chosen.point)
    return decided


@PLANNER.phase(required=["__swarm_info", "__swarm_point", "__swarm_specs"])
def plan(play: Play) -> RecreationPlan:
    """Choose the manager that creates the objects, and plan the restore of a recovery point's data."""
    decided = choose(play)
    chosen = chosen_point(play)
    if chosen:
        _add_data(decided, play, chosen)
    return decided


def _environments(decided: RecreationPlan, outcome: Outcome[BackupInfo]) -> dict[str, dict[str, str]] | None:
    """Return the variables that say where each service has its data, if the point lacks them. Raises Refused."""
    if not decided.read_specs:
        return None
    archive = outcome.value.archives[0] if outcome.value else None
    if archive is None or archive.specs is None:
        cause = (archive.problem if archive else outcome.cause) or f"it could not be read on {decided.host}, see above"
        raise Refused("read the services of the archive", cause, "Nothing was changed")
    return archive.specs.data_environments


def _add_data(decided: RecreationPlan, play: Play, chosen: ChosenPoint) -> None:
    """Plan to restore the data of the replayed services, and let their tasks be placed as if that data were there already."""
    point = chosen.point
    options = play.options_for(ReplayOptions)
    infos = recreation.only_swarm(play, _ATTEMPTED).infos
    succession = Succession.of(point.nodes, infos, options.nodes, "replay_nodes")
    if len(point.nodes) == len(infos) == 1 and not succession.given:
        succession.hosts[point.nodes[0].id] = decided.host
    replayed = _replayed_services(point, options)
    required_uses = (use for copy in point.copies if not copy.is_optional for use in copy.uses)
    for use in required_uses:
        if use.service in replayed and ".Service.ID" in use.template:
            cause = f"a volume of service {use.service} is named after its ID, which a new service does not have yet"
            remedy = t"Deploy it yourself afterwards, and restore its data. {_to_leave_out(play, [use.service])}"
            raise Refused(_ATTEMPTED, cause, remedy)

    def is_wanted(services: t.Collection[str]) -> bool:
        return not replayed.isdisjoint(services) if services else not options.only

    node_ids = {host: info.node_id for host, info in infos.items() if info.node_id}
    environments = _environments(decided, play.outcome("specs", BackupInfo, decided.host))
    decided.data = DataPlan.of(play, chosen, succession, node_ids, is_wanted, environments=environments)
    decided.nodes = {point.hostname(key): name for key, name in succession.renamed().items()}
    for host in decided.data.hosts.keys() & node_ids.keys():
        known = decided.volumes.get(node_ids[host], [])
        decided.volumes[node_ids[host]] = sorted({*known, *decided.data.sources(host, "volume")})
    strayed = {node_ids.get(host): copies for host, copies in decided.data.strayed.items()}
    decided.host_storage = [
        dataclasses.replace(storage, copies=[*storage.copies, *strayed.get(storage.node_id, ())])
        for storage in decided.host_storage
    ]


def _to_leave_out(play: Play, services: t.Iterable[str]) -> str:
    names = [*play.options_for(ReplayOptions).except_, *(f"service/{name}" for name in services)]
    return say.text(t"To leave it out, add {say.options({'replay_except': ','.join(names)})}")


def _stuck_remedy(play: Play, entries: t.Iterable[ObjectOutcome]) -> str:
    return say.text(
        t"Provide what the service needs, and run again. {_to_leave_out(play, (entry.name for entry in entries))}"
    )


def _replayed_services(point: Point, options: ReplayOptions) -> set[str]:
    only = parse_object_names(options.only)
    but = parse_object_names(options.except_)

    def is_among(name: str, words: t.Iterable[ObjectName]) -> bool:
        own = names_of("services", name, point.services[name].stack)
        return any(word.selects(own_name, ignore_case=True) for word in words for own_name in own)

    return {name for name in point.services if (not only or is_among(name, only)) and not is_among(name, but)}


@PLANNER.phase(
    required=["__swarm_plan", "__swarm_found"],
    optional=["__swarm_archive_taken", "__swarm_archive_here", "__swarm_data_checked"],
)
def ask(play: Play) -> Preview:
    """List what will be restored, created, changed and left out, and ask for confirmation."""
    preview = _preview(play)
    data = play.required("plan", RecreationPlan).data
    checked = data.checked(play, "replay")
    preview.lines = [*checked.lines, *preview.lines]
    preview.failures = [*preview.failures, *checked.failures]
    if data.has_work(play):
        preview.restore_data = not play.check
        preview.verdict = []
        preview.intent = say.text(t"{preview.intent} The data above will be restored first.").strip()
    found = recreation.dry_run(play).value
    if found and not preview.intent:
        preview.failures += [*recreation.left_stopped_failures(found), *data.kept(play, "data_checked").problems]
    return preview


@PLANNER.phase(required=["__swarm_plan", "__swarm_data_restored"])
def data_restored(play: Play) -> DataRestored:
    """Report the restored data. A host that fails ends the run; a single copy that fails holds back its services."""
    return play.required("plan", RecreationPlan).data.restored(play, "replay")


def _preview(play: Play) -> Preview:
    outcome = recreation.dry_run(play)
    options = play.options_for(ReplayOptions)
    found = outcome.value
    if found is None:
        return Preview(failures=[say.text(t"{outcome.cause}.")])
    details = [*_object_lines(found.objects), *recreation.omissions(found), *_setting_lines(found, "will get")]
    lines = [*recreation.source_lines(play, found), *details]
    intent = _intent(found, start=options.start)
    if intent:
        return Preview(lines=lines, intent=intent, missing=True)
    if details:
        verdict = "Nothing to do. The differences above remain."
    else:
        verdict = f"All objects in {'replay_only' if options.only else 'the archive'} exist in this swarm."
    held = [entry for entry in found.objects if options.start and entry.held]
    stuck = [entry for entry in held if entry.cannot_run and not entry.was_failing]
    failures = [
        say.text(t"Could not start {name_of(entry)}: {entry.cannot_run}. {_stuck_remedy(play, stuck)}")
        for entry in stuck
    ]
    return Preview(lines=[*lines, detail(verdict)], failures=failures, verdict=[verdict])


def _object_lines(objects: t.Sequence[ObjectOutcome]) -> t.Iterator[str]:
    new = [entry for entry in objects if not entry.exists]
    for kind, entries in itertools.groupby(new, key=lambda entry: entry.kind):
        names = [entry.name + ("" if entry.asked_for else " (a service needs it)") for entry in entries]
        yield f"Will create {kind}: {', '.join(names)}"
    released = [entry.name for entry in objects if entry.released]
    if released:
        yield f"Will start services: {', '.join(released)}"
    for entry in objects:
        if not entry.exists or entry.released or entry.resumed:
            yield from recreation.planned_details(entry)
        elif entry.differences or entry.held or entry.cannot_run:
            yield recreation.status_line(entry)


def _setting_lines(result: BringBackResult, verb: str) -> t.Iterator[str]:
    """Name the changed settings of the nodes and the swarm, and the missing nodes."""
    for node in result.nodes or ():
        if not node.exists:
            yield f"node {node.name} is not in this swarm; name its replacement in replay_nodes"
        elif node.changes:
            yield say.text(t"node {say.node(node.name)} {verb} the archived {', '.join(node.changes)}")
    if result.settings:
        yield f"the swarm {verb} the archived {', '.join(result.settings)}"


def _intent(found: BringBackResult, *, start: bool) -> str:
    new = sum(not entry.exists for entry in found.objects)
    released = sum(entry.released for entry in found.objects)
    sentences = []
    if new:
        sentences.append(f"Will create {counted(new, 'object')} of the archive in this swarm.")
        held = say.text(t"No service will start, unless you add {_START}.")
        sentences.append("Services will start." if start else held)
    if released:
        sentences.append(f"Will start {counted(released, 'service')}.")
    if found.settings or any(node.changes for node in found.nodes or ()):
        sentences.append("Will change settings of nodes or of the swarm.")
    return say.join(" ", [*sentences, *recreation.unfinished_work(found)])


@PLANNER.phase(
    required=["__swarm_plan", "__swarm_asked", "__swarm_made"],
    optional=["__swarm_archive_taken", "__swarm_data_checked", "__swarm_data_outcome"],
)
def report(play: Play) -> Plan:
    """Report the replayed objects, and fail for data that was not restored."""
    asked = play.outcome("asked", Preview).value
    data = play.required("plan", RecreationPlan).data.outcome(play)
    summary = Plan() if asked and not asked.missing else _object_report(play, data.held_back)
    if asked and asked.restore_data:
        restored = "Not all data was restored." if data.problems else "The data was restored."
        summary.verdict = [say.join(" ", [restored, *summary.verdict])]
    summary.failures += data.problems
    report_older_data(summary, data.older)
    data.report_kept(summary)
    return summary


def _object_report(play: Play, held_back: t.Container[str]) -> Plan:
    """Report for each object whether it matches the archive."""
    outcome = recreation.manager_outcome(play, "made")
    result = outcome.read_as(BringBackResult)
    left_out = [
        dataclasses.replace(entry, reason="no_data") if recreation.selector_of(entry) in held_back else entry
        for entry in result.left_out
    ]
    result = dataclasses.replace(result, left_out=left_out)
    summary = Plan(lines=[*recreation.result_lines(play, result), *_setting_lines(result, "got")])
    summary.verdict = [recreation.verdict(result)]
    if any(entry.held for entry in result.objects) and not play.options_for(ReplayOptions).start:
        summary.closing_warnings.append(
            to_do(t"start the services once their data is in place: run the same command, and add {_START}")
        )
    if outcome.cause:
        stuck = [entry for entry in result.objects if entry.cannot_run]
        summary.failures.append(
            say.text(t"{outcome.cause}. {_stuck_remedy(play, stuck) if stuck else recreation.RUN_AGAIN}")
        )
    return summary


add_application_check(
    PLANNER,
    recreation.expected_applications,
    required=["__swarm_info", "__swarm_plan", "__swarm_found", "__swarm_made"],
)
