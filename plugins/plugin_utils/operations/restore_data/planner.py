# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the restore of volumes, services or stacks from a recovery point into a running swarm."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.storage import LocalData
from ....module_utils.errors import Refused
from ....module_utils.moment import moment_text
from ....module_utils.results.data_restore import DataRestoreResult, DataServicesResult
from ....module_utils.workloads.impact import impact_of_stop
from ....module_utils.workloads.other_runs import require_no_move
from ....module_utils.workloads.overlaps import Operation
from ....module_utils.workloads.overrides.restoring_label import restored_point
from ...framework.planning.lines import Line, detail
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import CHECK_HEALTH, Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...framework.planning.swarm_workloads import SITE_PREFIX, unfinished_move
from ...stores.points.choice.copy_choice import CopyChoice, optional_copies_of
from ...stores.points.choice.kept_choice import KeptChoice, kept_points
from ...stores.points.choice.succession import Succession
from ...stores.points.choice.target import RestoreTarget
from ...stores.points.point.manifest import Copy, Point, SavedImage, point_id
from ...stores.points.restore import restoring
from ...stores.points.restore.choice_lines import (
    changed_services,
    details_among,
    kept_copy_offers,
    point_lines,
    with_details,
)
from ...stores.points.restore.live_restore import ATTEMPTED, LiveRestore, ServiceStep
from ...stores.points.restore.moved_tags import MovedTag, MovedTags
from ...stores.points.restore.optional_targets import OptionalTargets, has_only_optional
from ...stores.points.restore.restoring import HostSteps
from ...stores.points.restore.service_outcome import failing_services, kept_copy_advice
from ...stores.points.restore.undoing import CANCEL, GIVE_UP, abandoned_undos, in_place_request, parse_undo, undo_lines
from ...stores.points.restore.unfinished_restore import UnfinishedRestores, places_to_search, stopped_services
from ...stores.points.results import ChosenPoint
from ...stores.points.runs import Run, overlap, this_run
from ...stores.points.sources.swarm_data import SwarmData
from ...swarm.applications.check import Expected
from ...swarm.applications.phases import ApplicationsPlan, add_application_check
from ...swarm.recovery import recreation
from .image_restore import ImageRestore, current_image, parse_request
from .live_coverage import (
    absent_services,
    coverage_lines,
    recreate_command,
    refuse_missed_tasks,
    refuse_substitutes,
    refuse_unmounted,
    with_renamed_services,
)
from .options import RestoreDataOptions
from .verdict import HostResults, failure_clause, outcome_sentence, previous_data_lines, service_lines

PLANNER = Planner(settings=["data"], subject=Subject.of_managers("__restore_data_info"))
#: SwarmData reads the settings of each host if a role has collected them, which this one does not.
_HOST_SETTINGS = ("__restore_data_settings",)
_RESUMED = (
    "was restored by an earlier run, and NOT again. It keeps any changes that tasks have made since, unless you repeat "
    "the restore"
)
_FINISH_OR_UNDO = "The services stay stopped until you run the same command again, or undo the restore as shown above."
_RUN_AGAIN = "The services stay stopped until you run the same command again, or cancel the restore: " + CANCEL


@dataclasses.dataclass(kw_only=True)
class RestoreDataRequest(Plan):
    """The validated request. Its steps are the locations where each host looks for an unfinished restore."""

    cancels: bool
    manager: str
    cluster_id: str
    run: Run
    resumed: dict[str, str] = dataclasses.field(
        default_factory=dict
    )  #: the points of an unfinished restore, by lineage
    requested: list[str] = dataclasses.field(default_factory=list)  #: the names of the data


@dataclasses.dataclass(kw_only=True)
class Restarted(Plan):
    """The services that a run starts again."""

    point: str
    services: list[ServiceStep]
    names: list[str]  #: of those among them that have to work afterwards


@dataclasses.dataclass(kw_only=True)
class CancelPlan(Restarted):
    """The plan of a cancellation. Its steps are the data that each host reverts."""

    outcome: list[str]  #: the lines for the report
    gives_up: bool = False  #: whether data that a restore in place has overwritten may stay as it is


@dataclasses.dataclass(kw_only=True)
class RestoreDataPlan(Restarted):
    steps: dict[str, HostSteps] = dataclasses.field(default_factory=dict)
    resume: bool  #: whether an earlier run has stopped services for this point, and their writers are unchanged
    description: list[str]  #: shown with what the hosts find
    details: list[str] = dataclasses.field(default_factory=list)  #: see details_among()
    #: By host, the names of the network storage that is replaced. No container there may use them.
    network: dict[str, list[LocalData]] = dataclasses.field(default_factory=dict)
    reminders: list[str] = dataclasses.field(default_factory=list)  #: lines that the report repeats
    in_place: bool = False
    undo_id: str = ""  #: under which this run stores the data that it overwrites
    undo: str = ""  #: that of the run which it undoes
    node_ids: dict[str, str] = dataclasses.field(default_factory=dict)  #: by host, for an undo
    #: By the data's selector and the node of each copy, the host that gets it; empty for a copy that is left out.
    destinations: dict[str, dict[str, str]] = dataclasses.field(default_factory=dict)
    #: Whether the hosts are checked in a call of their own. A download begins with the same checks, which is enough
    #: if the run is confirmed and no other host could start in vain.
    checks_first: bool = True
    kept_offers: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: see kept_copy_offers()
    absent: list[str] = dataclasses.field(default_factory=list)  #: the named services that do not exist


@dataclasses.dataclass(frozen=True)
class RestoreDataStats:
    """The statistic quorate_restore_data."""

    good: bool
    recovery_point: str
    services: list[str]  #: those that were started again
    set_aside: dict[str, list[str]]  #: the volumes and paths with the previous data, by host


@PLANNER.phase(required=["__restore_data_info"], ignored=_HOST_SETTINGS)
def begin(play: Play) -> RestoreDataRequest:
    """Validate the options, refuse to overlap with another run, and choose a manager."""
    options = play.options_for(RestoreDataOptions)
    selectors, images = parse_request(options.restore_data)
    if not (selectors or images or options.cancel):
        remedy = t"Name a service, or else stack/NAME, volume/NAME, a path or image/SERVICE: add {say.options({'restore_data': 'service/NAME'})}"
        raise Refused(ATTEMPTED, "no data is named", remedy)
    swarm = recreation.only_swarm(play, ATTEMPTED)
    run = this_run("restore_data", swarm.infos)
    if refusal := overlap(run, swarm.infos, ATTEMPTED):
        raise refusal
    request = RestoreDataRequest(cancels=options.cancel, manager=str(swarm.host), cluster_id=swarm.cluster_id, run=run)
    data = SwarmData(play, swarm)
    if options.cancel and not stopped_services(data):  # the user may mean the services that a move has stopped
        labelled = [name for name, service in data.services.items() if restored_point(service.spec)]
        require_no_move(Operation.RESTORE_DATA, ATTEMPTED, unfinished_move(swarm.view), services=labelled)
    if options.cancel or stopped_services(data):
        request.steps = places_to_search(
            data, [selector.text for selector in selectors if selector.text.startswith("/")]
        )
    request.resumed = kept_points(stopped_services(data), play.shared.swarm_recovery_point)
    request.requested = [selector.text for selector in selectors]
    return request


def _unfinished(staged: t.Mapping[str, Outcome[DataRestoreResult]], swarm: SwarmData) -> UnfinishedRestores:
    results = {host: outcome.value for host, outcome in staged.items()}
    return UnfinishedRestores(swarm, {host: result.staged for host, result in results.items() if result})


@PLANNER.phase(
    required=["__restore_data_info", "__restore_data_staged", "__restore_data_point"],
    ignored=_HOST_SETTINGS,
)
def plan(play: Play) -> RestoreDataPlan:
    """Decide which host gets which data, and which services stop for it."""
    swarm = SwarmData(play, recreation.only_swarm(play, ATTEMPTED))
    chosen = play.required("point", ChosenPoint)
    recorded = chosen.point
    deployed = {name: service.facts for name, service in swarm.services.items()}
    revisions = {name: service.revision for name, service in deployed.items()}
    chosen = dataclasses.replace(chosen, point=dataclasses.replace(chosen.point, revisions=revisions))
    point = chosen.point
    options = play.options_for(RestoreDataOptions)
    succession = Succession.of(point.nodes, swarm.swarm.infos, options.nodes, "restore_data_nodes")
    alone = ImageRestore(swarm, point, succession)
    (named, of_images) = parse_request(options.restore_data)
    of_images += filter(alone.has_only_images, named)
    requested = named
    named = [name for name in named if not (alone.has_only_images(name) or has_only_optional(name, point, swarm))]
    choice = CopyChoice(point, play.shared.swarm_data_from)
    omitted_nodes = succession.given - succession.hosts.keys()
    with_data = with_renamed_services(swarm, point, named)
    selected = choice.selected(with_data, omitted_nodes, ATTEMPTED)
    reminders = []
    if selected and not options.network:
        reminders = restoring.network_lines(point, selected)
        selected = _without_network(selected)
    omitted = [copy for copy in selected if copy.node_id in omitted_nodes]
    if selected and omitted == selected:
        raise Refused(ATTEMPTED, "restore_data_nodes leaves out all selected data", "Map at least one node to a host")
    selected = [copy for copy in selected if copy.node_id not in omitted_nodes]
    live = LiveRestore(swarm, point, selected, succession, named=named, rerun=play.shared.swarm_rerun_jobs)
    targets = choice.resolved(live.targets, ATTEMPTED)
    _refuse_dumps_of_subpaths(swarm, point, targets)
    undo = parse_undo(options.undo)
    if not (undo or chosen.is_exact):
        refuse_substitutes(point, targets, play.shared.swarm_data_points)
    if not undo:
        refuse_unmounted(swarm, point, targets, named)
        refuse_missed_tasks(swarm, point, live, succession, play)
        reminders += dict.fromkeys(coverage_lines(swarm, point, live, [*named, *with_data]))
    in_place = in_place_request((selector.text for selector in named), undo) if options.in_place or undo else None
    kept = KeptChoice(point, [target.copy for target in targets], play.shared.swarm_recovery_point, in_place)
    by_id = {service.facts.id: service for service in swarm.services.values()}
    steps = [dataclasses.replace(step, choice=kept.of(by_id[step.id])) for step in live.services if targets]
    alone.add(of_images, {step.id for step in steps})
    steps += alone.services
    stopped = {by_id[step.id].name: by_id[step.id] for step in steps}
    users = {use.service for target in targets for use in target.copy.uses}
    require_no_move(Operation.RESTORE_DATA, ATTEMPTED, unfinished_move(swarm.swarm.view), services={*stopped, *users})
    identifier = kept.point_id(stopped.values())
    if targets:
        _refuse_mixtures(_unfinished(play.outcomes("staged", DataRestoreResult), swarm), identifier, targets)
    node_ids = {host: node_id for node_id, host in swarm.hosts.items()}
    optional = OptionalTargets(point, succession, node_ids, choice, targets)
    missing = [] if undo else optional.in_running_swarm(swarm, requested, steps)
    if not (named or of_images or missing):
        cause = "the recovery point has only read-only bind mounts of that name, and none of them is missing"
        paths = sorted({copy.source for copy in optional_copies_of(requested, point)})
        raise Refused(ATTEMPTED, cause, t"To replace them, add {say.options({'restore_data': paths})}")
    impact = impact_of_stop(swarm.workloads, {by_id[step.id].name for step in steps})
    impact.require_no_loss(ATTEMPTED, prefix=SITE_PREFIX)
    lines = [] if undo else point_lines(play, chosen, [target.copy for target in targets])
    reminders += [] if undo else changed_services(recorded, (target.copy for target in targets), deployed)
    unfinished = [service for service in stopped.values() if restored_point(service.spec) == identifier]
    updated = kept.updated_writers(unfinished)
    if updated and not undo:
        _refuse_second_rollback(updated, stopped.keys() - {service.name for service in unfinished}, targets)
        lines.append(
            say.warning(
                t"the unfinished restore starts over, because {', '.join(updated)} has changed since. To keep the data that it "
                t"has put in place, with all later changes, run instead: {CANCEL}"
            )
        )
    reminders += live.scaled_down_lines()
    reminders += abandoned_undos((service.spec for service in stopped.values()), undo)
    if not undo and any(kept_points([service], play.shared.swarm_recovery_point) for service in stopped.values()):
        option = say.options({"swarm_data_points": "service/NAME=ID"})
        lines.append(say.text(t"The unfinished restore keeps its copies. For others, add {option}"))
    lines += [
        *succession.left_out(point, omitted),
        *choice.lines,
        *reminders,
        *(live.lines if targets else ()),
        *alone.lines,
        *impact.emptied_volumes(),
    ]
    others = [service.name for service in stopped_services(swarm) if service.name not in stopped]
    lines += [say.warning(f"service {name} stays stopped until its own restore is run again") for name in others]
    images = [*_images_for(swarm, point, targets), *alone.images]
    for moved in _moved_tags(swarm, point, targets, {*users, *alone.names}):
        lines.insert(0, say.warning(str(moved)))
        reminders.append(say.warning(str(moved)))
        if image := moved.image_to_load if moved.service in alone.names else None:
            images.append((moved.host, image))
    environments = {name: service.facts.environment for name, service in swarm.services.items()}
    by_host = restoring.host_steps(play, point, [*targets, *missing], images, ATTEMPTED, environments)
    for own in by_host.values() if undo else ():
        own.origins = dict.fromkeys(own.origins, f"as it was before the restore {undo}")
        own.inconsistent = []
        own.partial = []  # only the hosts know what the stored data excludes
    return RestoreDataPlan(
        steps=by_host,
        in_place=bool(in_place),
        undo_id=point_id(moment_text(play.now)),
        undo=undo,
        node_ids={host: node_id for node_id, host in swarm.hosts.items()} if undo else {},
        point=identifier,
        services=steps,
        names=list(dict.fromkeys([*(by_id[step.id].name for step in steps if step.is_awaited), *alone.names])),
        resume=bool(unfinished) and not updated,
        destinations=_destinations(succession, live.targets, omitted) if in_place else {},
        description=lines,
        details=details_among(lines),
        network={host: sorted(names) for host, names in live.network.names.items()},
        reminders=reminders,
        absent=[] if undo else absent_services(swarm, point, live, named),
        kept_offers={} if undo else kept_copy_offers(play, chosen, [target.copy for target in targets]),
        checks_first=play.check or play.needs_confirmation or len(by_host) > 1 or bool(in_place),
    )


def _destinations(
    succession: Succession, targets: t.Iterable[RestoreTarget], omitted: t.Iterable[Copy]
) -> dict[str, dict[str, str]]:
    found: dict[str, dict[str, str]] = {}
    for copy in omitted:
        found.setdefault(copy.selector, {})[succession.name_of(copy.node_id)] = ""
    for target in targets:
        found.setdefault(target.data.selector, {})[succession.name_of(target.copy.node_id)] = target.host
    return found


def _images_for(
    swarm: SwarmData, point: Point, targets: t.Iterable[RestoreTarget]
) -> t.Iterator[tuple[str, SavedImage]]:
    """Yield the images to load, each with its host. Older data may need another image than its service has now."""
    for target in targets:
        node_id = target.copy.node_id
        for name in (use.service for use in target.copy.uses):
            current = current_image(point, swarm.services[name], [node_id]) if name in swarm.services else None
            for image in filter(None, (current, restoring.saved_image(point, name, target.copy))):
                yield target.host, image.as_on(node_id)


def _moved_tags(
    swarm: SwarmData, point: Point, targets: t.Iterable[RestoreTarget], names: t.Iterable[str]
) -> list[MovedTag]:
    with_data = {use.service for target in targets for use in target.copy.uses if not use.read_only}
    tags = MovedTags(swarm, point)
    return [moved for name in sorted(names) for moved in tags.find(name, gets_data=name in with_data)]


def _without_network(copies: t.Sequence[Copy]) -> list[Copy]:
    local = [copy for copy in copies if not copy.is_network]
    if not local:
        cause = f"{', '.join(str(copy.data) for copy in copies)} is network storage, which other clients may use"
        raise Refused(ATTEMPTED, cause, t"To replace its content, add {say.options({'restore_data_network': 'true'})}")
    return local


def _refuse_second_rollback(updated: t.Sequence[str], released: set[str], targets: t.Iterable[RestoreTarget]) -> None:
    """Refuse to start an unfinished restore over if that would roll back a service that runs again and shares no data with an updated one."""
    for target in targets:
        writers = released & {use.service for use in target.copy.uses if not use.read_only}
        if writers and not any(use.service in updated for use in target.copy.uses):
            cause = (
                f"{', '.join(updated)} has changed since its unfinished restore, and starting over would also roll back "
                f"{min(writers)}, which runs again"
            )
            names = ",".join(f"service/{name}" for name in updated)
            remedy = (
                t"To restore only the data of {', '.join(updated)} again, add {say.options({'restore_data': names})}. "
                t"To keep all data as it is, or before you restore all of it again, run: {CANCEL}"
            )
            raise Refused(ATTEMPTED, cause, remedy)


def _refuse_mixtures(unfinished: UnfinishedRestores, point: str, targets: t.Iterable[RestoreTarget]) -> None:
    """Refuse to start a service on data that an interrupted run has half replaced."""
    remedy = t"Finish that restore first, or cancel it: {CANCEL}"
    if mixed := unfinished.mixed_with_other_point(point):
        cause = f"the restore of another recovery point has replaced only a part of the data of {', '.join(mixed)}"
        raise Refused(ATTEMPTED, cause, remedy)
    if half := unfinished.half_replaced_on_network().difference(target.data for target in targets):
        cause = f"another restore has replaced only a part of {min(half)}, which is network storage"
        raise Refused(ATTEMPTED, cause, remedy)


def _refuse_dumps_of_subpaths(swarm: SwarmData, point: Point, targets: t.Iterable[RestoreTarget]) -> None:
    """Refuse the dump of a volume's subpath, which would be restored over the whole volume."""
    for target in targets:
        service = swarm.services.get(restoring.dumping_service(point, target.copy))
        if service is None:
            continue
        templates = {use.template for use in target.copy.uses if use.service == service.name}
        uses = (service.use_of(mount, []) for mount in service.mounts if mount["Source"] in templates)
        if subpath := next((use.subpath for use in uses if use.subpath and not use.read_only), ""):
            cause = (
                t"{point.describe(target.copy)} is a dump, and service {service.name} mounts only its subpath {subpath}"
            )
            remedy = "Extract the dump by hand (docs/reference/recovery_point_format.md), and make a new recovery point, which has the whole volume"
            raise Refused(ATTEMPTED, cause, remedy)


@PLANNER.phase(required=["__restore_data_plan", "__restore_data_checked", "__restore_data_users"])
def ask(play: Play) -> Plan:
    """Show what the restore would change on each host, and ask for confirmation."""
    planned = play.required("plan", RestoreDataPlan)
    checked = restoring.describe(play, "checked", planned.steps if planned.checks_first else {}, is_done=False)
    checked.failures += _host_failures(play.outcomes("users", DataRestoreResult))
    if checked.failures:
        return Plan(lines=planned.description, failures=[*checked.failures, "Nothing was changed."])
    intent = f"The restore will replace this data with that of recovery point {planned.point}. Nothing will be deleted."
    if planned.in_place:
        source = f"from before the restore {planned.undo}" if planned.undo else f"of recovery point {planned.point}"
        intent = f"The restore will stop the services, store their current data in the repository, and OVERWRITE it with that {source}."
    if all(snapshot.optional for steps in planned.steps.values() for snapshot in steps.snapshots):
        intent = f"What is missing will be restored from recovery point {planned.point}. No data will be replaced."
    if not any(step.snapshots for step in planned.steps.values()):
        intent = f"The saved images of recovery point {planned.point} will be loaded where they are missing. No data will be changed."
    return Plan(lines=[*with_details(planned.description, planned.details), *checked.lines], intent=intent)


@PLANNER.phase(required=["__restore_data_plan", "__restore_data_downloaded", "__restore_data_reserved"])
def downloaded(play: Play) -> Plan:
    """Fail the run unless every host has downloaded all its data, and is reserved for this run."""
    planned = play.required("plan", RestoreDataPlan)
    reports = restoring.describe(play, "downloaded", planned.steps, is_done=False)
    failures = reports.failures
    if not failures and len(planned.steps) > 1:  # a single host has only just been reserved by its download
        failures = restoring.describe(play, "reserved", planned.steps, is_done=False).failures
    if failures:
        return Plan(failures=[*failures, _RUN_AGAIN if planned.resume else "No service was stopped."])
    return Plan(lines=[] if planned.checks_first else reports.lines)


@PLANNER.phase(required=["__restore_data_released"])
def released(play: Play) -> Plan:
    """Fail the run unless every node confirms that none of its containers uses the network storage that will be replaced."""
    failures = _host_failures(play.outcomes("released", DataRestoreResult))
    return Plan(failures=[*failures, _RUN_AGAIN] if failures else [])


@PLANNER.phase(required=["__restore_data_plan", "__restore_data_saved"])
def saved(play: Play) -> Plan:
    """Fail the run unless every host has stored the data that will be overwritten in the repository. Say how to undo the restore."""
    if failures := _host_failures(play.outcomes("saved", DataRestoreResult)):
        return Plan(failures=[*failures, _RUN_AGAIN])
    return Plan(lines=_undo_lines(play, "saved"))


def _undo_lines(play: Play, result_name: str, applied: str = "") -> list[str]:
    """Return the lines that say how to undo the restore.

    The undo of an interrupted restore stores nothing new, so the ID that it has `applied` is not offered again.
    """
    stored = {}
    for host, outcome in play.outcomes(result_name, DataRestoreResult).items():
        for data in outcome.value.data if outcome.value else ():
            if data.undo not in ("", applied):
                stored[host, LocalData(data.kind, data.source).selector] = data
    untouched = {}
    for name, hosts in play.required("plan", RestoreDataPlan).destinations.items():
        untouched[name] = sorted(node for node, host in hosts.items() if (host, name) not in stored)
    return undo_lines(stored.values(), untouched)


def _last_move(play: Play) -> str:
    """Return the name of the registered result that says where the data is now."""
    return "moved_again" if play.outcomes("moved_again", DataRestoreResult) else "restored"


@PLANNER.phase(
    required=[
        "__restore_data_plan",
        "__restore_data_restored",
        "__restore_data_stopped_again",
        "__restore_data_moved_again",
    ]
)
def replaced(play: Play) -> Plan:
    """Fail the run before the tasks start, unless all restored data is in place."""
    planned = play.required("plan", RestoreDataPlan)
    stopped = play.outcome("stopped_again", DataServicesResult)
    failures = restoring.describe(play, _last_move(play), planned.steps, is_done=True).failures
    if planned.services and stopped.value is None:
        failures.append(say.text(t"{stopped.cause or 'The manager did not answer'}."))
    if failures:
        return Plan(failures=[*failures, *([_FINISH_OR_UNDO, GIVE_UP] if planned.in_place else [_RUN_AGAIN])])
    names = stopped.value.services if stopped.value else ()
    lines = [
        say.warning(
            f"service {name} was deployed or scaled during the restore, and was stopped again. What its tasks "
            "wrote meanwhile may not be in the restored data"
        )
        for name in names
    ]
    return Plan(lines=lines)


def expected_applications(play: Play) -> Expected:
    """Return the services to check: each one that was stopped must work on its data, even if it did not before."""
    cluster_id = play.required("begin", RestoreDataRequest).cluster_id
    names = play.required("plan", Restarted).names
    return Expected(swarms=[cluster_id], services=names)


add_application_check(
    PLANNER, expected_applications, required=["__restore_data_info", "__restore_data_begin", "__restore_data_plan"]
)


@PLANNER.phase(
    required=[
        "__restore_data_plan",
        "__restore_data_restored",
        "__restore_data_moved_again",
        "__restore_data_started",
        "__restore_data_downloaded",
    ],
    optional=["__swarm_applications"],
)
def report(play: Play) -> Plan:
    """Report what was restored, where the previous data is, and whether the services run."""
    planned = play.required("plan", RestoreDataPlan)
    started = play.outcome("started", DataServicesResult)
    summary = restoring.describe(play, _last_move(play), planned.steps, is_done=True)
    summary.lines = [detail(line) if isinstance(line, Line) else line for line in summary.lines]  # the rows
    images = []
    for host, outcome in play.outcomes("downloaded", DataRestoreResult).items():
        if outcome.value:
            images += [(host, image) for image in outcome.value.images if image not in outcome.value.failed_images]
            summary.lines += [detail(f"{host}: loaded image {image}") for image in outcome.value.images]
            summary.lines += [say.warning(t"{host}: {failure}") for failure in outcome.value.failed_images.values()]
            summary.lines += [say.warning(t"{host}: {problem}") for problem in outcome.value.skipped_images.values()]
            summary.lines += [
                say.warning(f"{host}: {data.kind} {data.source} {_RESUMED}")
                for data in outcome.value.data
                if data.was_in_place
            ]
    services = started.value.services if started.value else []
    failing = failing_services(play).intersection(planned.names)
    service_states = service_lines([name for name in services if name not in failing], planned.names)
    summary.lines += map(detail, service_states)
    if planned.services and started.value is None:
        summary.failures += [say.text(t"{started.cause or 'The manager did not answer'}."), _RUN_AGAIN]
    elif checked := play.outcome("applications", ApplicationsPlan).value:
        summary.failures += checked.failures
    if planned.absent:
        failing.update(planned.absent)
        names = ", ".join(planned.absent)
        summary.failures.append(
            say.text(t"No service runs on the data. Recreate {names}: {recreate_command(planned.absent)}")
        )
    results = {host: outcome.value for host, outcome in play.outcomes(_last_move(play), DataRestoreResult).items()}
    if all(steps.has_only_optional_work for steps in planned.steps.values()):
        for host, result in results.items():
            if result is None or any(data.action == "failed" for data in result.data):
                summary.failures.append(f"{host} did not get all its missing files, see above.")
    moved: HostResults = {host: result for host, result in results.items() if result}
    set_aside = {host: [data.set_aside for data in result.data if data.set_aside] for host, result in moved.items()}
    previous = [*previous_data_lines(moved, planned.steps), *_undo_lines(play, _last_move(play), planned.undo)]
    summary.lines += [*map(detail, previous), *planned.reminders]
    summary.stats = RestoreDataStats(not summary.failures, planned.point, services, set_aside)
    source = f"as it was before the restore {planned.undo}" if planned.undo else f"from recovery point {planned.point}"
    summary.verdict = [
        outcome_sentence(moved, images, source, sorted(failing), has_failed=bool(summary.failures)),
        *(say.prefixed("  ", line) for line in (*service_states, *previous)),
    ]
    restoring.report_older_data(summary, {} if planned.undo else summary.older)
    summary.closing_warnings = kept_copy_advice(failing, planned.kept_offers)
    summary.next_step = CHECK_HEALTH
    return summary


@PLANNER.phase(required=["__restore_data_info", "__restore_data_staged"], ignored=_HOST_SETTINGS)
def cancel(play: Play) -> CancelPlan:
    """Plan to cancel an unfinished restore: which data gets its previous content back, and where the stopped services start."""
    swarm = SwarmData(play, recreation.only_swarm(play, ATTEMPTED))
    unfinished = _unfinished(play.outcomes("staged", DataRestoreResult), swarm)
    planned = CancelPlan(point="", services=[], names=[], outcome=unfinished.data_lines(is_done=True))
    planned.failures = _host_failures(play.outcomes("staged", DataRestoreResult))
    overwritten = [(swarm.hosts[node_id], data) for node_id, data in unfinished.to_revert() if data.undo]
    undo = undo_lines(data for dummy, data in overwritten)
    planned.gives_up = bool(overwritten) and play.options_for(RestoreDataOptions).give_up
    if planned.gives_up:
        planned.outcome += undo
    else:
        planned.failures += [
            f"Service {name} has been deployed, and uses partly restored data. Finish the restore instead of cancelling it."
            for name in unfinished.running_on_mixture()
        ]
    if overwritten and not planned.gives_up:
        planned.failures += [
            "A restore in place has begun to overwrite data, so it has to be finished or undone.",
            *(
                f"{host}: the files of {data.kind} {data.source} are in {data.files or data.path}"
                for host, data in overwritten
            ),
            *undo,
            GIVE_UP,
        ]
    if planned.failures:
        return planned
    planned.lines = unfinished.data_lines()
    for service, step, line in unfinished.restarts():
        planned.point = restored_point(service.spec)
        planned.services.append(step)
        if step.is_awaited:
            planned.names.append(service.name)
        planned.lines.append(line)
    for node_id, data in unfinished.to_revert():
        planned.steps.setdefault(swarm.hosts[node_id], []).append({"kind": data.kind, "source": data.source})
    if planned.lines:
        planned.intent = "The unfinished restore will be cancelled."
    else:
        planned.lines.append(detail("No restore is unfinished"))
        planned.verdict = ["No restore is unfinished, so nothing was cancelled."]
    unseen = sorted(node.hostname for node in swarm.nodes.values() if node.id not in swarm.facts)
    planned.lines += [say.warning(t"{say.node(name)} was not searched for downloads") for name in unseen]
    return planned


@PLANNER.phase(required=["__restore_data_reverted"])
def reverted(play: Play) -> Plan:
    """Fail the cancellation before the tasks start, unless every host has reverted its half-replaced data."""
    failures = _host_failures(play.outcomes("reverted", DataRestoreResult))
    return Plan(failures=[*failures, "The services stay stopped."] if failures else [])


def _host_failures(outcomes: t.Mapping[str, Outcome[DataRestoreResult]]) -> list[str]:
    return [
        say.text(t"{host}: {outcome.cause or 'the host did not answer'}.")
        for host, outcome in outcomes.items()
        if outcome.value is None
    ]


@PLANNER.phase(required=["__restore_data_plan", "__restore_data_discarded", "__swarm_applications"])
def cancelled(play: Play) -> Plan:
    """Report the cancellation: which data is in place, and whether the services run."""
    planned = play.required("plan", CancelPlan)
    summary = Plan(lines=list(planned.outcome), failures=_host_failures(play.outcomes("discarded", DataRestoreResult)))
    for host, outcome in play.outcomes("discarded", DataRestoreResult).items():
        summary.lines += [say.prefixed(f"{host}: ", note) for note in (outcome.value.notes if outcome.value else ())]
    failing = failing_services(play).intersection(planned.names)
    service_states = service_lines([name for name in planned.names if name not in failing], planned.names)
    summary.lines += map(detail, service_states)
    if checked := play.outcome("applications", ApplicationsPlan).value:
        summary.failures += checked.failures
    summary.stats = RestoreDataStats(not summary.failures, "", planned.names, {})
    caveat = failure_clause(sorted(failing), has_failed=bool(summary.failures))
    summary.verdict = [f"The unfinished restore was cancelled{caveat}.", *(f"  {line}" for line in service_states)]
    return summary
