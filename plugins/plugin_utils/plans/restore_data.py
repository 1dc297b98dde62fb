# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore volumes, services or stacks of a running swarm from a recovery point."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine.storage import LocalData
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_restore import (
    DataRestoreResult,
    DataServicesResult,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.restoring_label import restored_point
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.check import Expected
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.phases import (
    ApplicationsPlan,
    add_application_check,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data import restoring
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.choice_lines import point_lines
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.copy_choice import CopyChoice
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.live_restore import ATTEMPTED, LiveRestore, ServiceStep
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Copy, Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.restoring import HostSteps, Target
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.runs import Run, overlap, this_run
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.settings import Selector
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.swarm_data import SwarmData
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.unfinished_restore import (
    UnfinishedRestores,
    places_to_search,
    stopped_services,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.options.restore_data import RestoreDataOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.planner import Planner
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.swarm_workloads import require_no_move_on
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery import recreation

PLANNER = Planner(settings=["data"])
#: SwarmData reads the settings of each host if a role has collected them, which this one does not.
_HOST_SETTINGS = ("__restore_data_settings",)
_RUN_AGAIN = "The services stay stopped until you run the same command again, or with restore_data_cancel=true."


@dataclasses.dataclass(kw_only=True)
class Request(Plan):
    """Its steps are the places in which each host looks for an unfinished restore."""

    cancels: bool
    manager: str
    cluster_id: str
    run: Run


@dataclasses.dataclass(kw_only=True)
class Restarted(Plan):
    """The services that a run starts again."""

    point: str
    services: list[ServiceStep]
    names: list[str]  #: of these services


@dataclasses.dataclass(kw_only=True)
class CancelPlan(Restarted):
    """Its steps are the data that each host reverts."""

    outcome: list[str]  #: the lines for the report


@dataclasses.dataclass(kw_only=True)
class RestoreDataPlan(Restarted):
    steps: dict[str, HostSteps] = dataclasses.field(default_factory=dict)
    resume: bool  #: whether an earlier run has stopped services for this point, and not started them
    description: list[str]  #: shown with what the hosts find
    #: By host, the names of the network storage that is replaced. No container there may use them.
    network: dict[str, list[LocalData]] = dataclasses.field(default_factory=dict)
    reminders: list[str] = dataclasses.field(default_factory=list)  #: lines that the report repeats


@dataclasses.dataclass(frozen=True)
class RestoreDataStats:
    """The statistic quorate_restore_data."""

    good: bool
    recovery_point: str
    services: list[str]  #: those that were started again
    set_aside: dict[str, list[str]]  #: the volumes and paths with the previous data, by host


def _selectors(options: RestoreDataOptions) -> list[Selector]:
    selectors = Selector.parse(options.restore_data, "restore_data")
    if not selectors:
        raise Refused(ATTEMPTED, "no data is named", "Add -e restore_data=service/NAME, stack/NAME or volume/NAME")
    return selectors


@PLANNER.phase(required=["__restore_data_info"], ignored=_HOST_SETTINGS)
def begin(play: Play) -> Request:
    """Validate the options, refuse to overlap with another run, and choose a manager."""
    options = play.options_for(RestoreDataOptions)
    selectors = Selector.parse(options.restore_data, "restore_data") if options.cancel else _selectors(options)
    swarm = recreation.only_swarm(play, ATTEMPTED)
    run = this_run("restore_data", swarm.infos)
    if refusal := overlap(run, swarm.infos, ATTEMPTED):
        raise refusal
    require_no_move_on(ATTEMPTED, swarm.view, [node.id for node in swarm.view.nodes])
    request = Request(cancels=options.cancel, manager=str(swarm.host), cluster_id=swarm.cluster_id, run=run)
    data = SwarmData(play, swarm)
    if options.cancel or stopped_services(data):
        request.steps = places_to_search(data, [each.text for each in selectors if each.text.startswith("/")])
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
    swarm, chosen = SwarmData(play, recreation.only_swarm(play, ATTEMPTED)), play.required("point", ChosenPoint)
    point = chosen.point
    succession = Succession.of(
        point.nodes, swarm.swarm.infos, play.options_for(RestoreDataOptions).nodes, "restore_data_nodes"
    )
    choice, omitted_nodes = CopyChoice(point, play.shared.swarm_data_from), succession.given - succession.hosts.keys()
    selected = choice.selected(_selectors(play.options_for(RestoreDataOptions)), omitted_nodes, ATTEMPTED)
    reminders = []
    if not play.options_for(RestoreDataOptions).network:
        reminders, selected = restoring.network_lines(point, selected), _without_network(selected)
    omitted = [copy for copy in selected if copy.node_id in omitted_nodes]
    if omitted == selected:
        raise Refused(ATTEMPTED, "restore_data_nodes leaves out all selected data", "Map at least one node to a host")
    live = LiveRestore(swarm, point, [copy for copy in selected if copy.node_id not in omitted_nodes], succession)
    targets = choice.resolved(live.targets, ATTEMPTED)
    _refuse_dumps_of_subpaths(swarm, point, targets)
    environments = {name: service.facts.environment for name, service in swarm.services.items()}
    images = [
        (target.host, image)
        for target in targets
        for use in target.copy.uses
        if (image := restoring.saved_image(point, use.service, target.copy.node_id))
    ]
    stopped = {step.id for step in live.services}
    unfinished = {name: found for name, each in swarm.services.items() if (found := restored_point(each.spec))}
    _refuse_mixtures(_unfinished(play.outcomes("staged", DataRestoreResult), swarm), point, targets)
    others = [name for name in unfinished if swarm.services[name].facts.id not in stopped]
    lines = point_lines(play, chosen, [each.copy for each in targets])
    lines += [*succession.left_out(point, omitted), *choice.lines, *reminders, *live.lines]
    lines += [f"WARNING: service {name} stays stopped until its own restore is run again" for name in others]
    return RestoreDataPlan(
        steps=restoring.host_steps(play, point, targets, images, ATTEMPTED, environments),
        point=point.id,
        services=live.services,
        names=[name for name, each in swarm.services.items() if each.facts.id in stopped],
        resume=any(found == point.id for name, found in unfinished.items() if swarm.services[name].facts.id in stopped),
        description=lines,
        network={host: sorted(names) for host, names in live.network.names.items()},
        reminders=reminders,
    )


def _without_network(copies: t.Sequence[Copy]) -> list[Copy]:
    local = [copy for copy in copies if not copy.is_network]
    if not local:
        cause = f"{', '.join(str(copy.data) for copy in copies)} is network storage, which other clients may use"
        raise Refused(ATTEMPTED, cause, "To replace its content, add -e restore_data_network=true")
    return local


def _refuse_mixtures(unfinished: UnfinishedRestores, point: Point, targets: t.Iterable[Target]) -> None:
    """No service may start on data that an interrupted run has half replaced."""
    remedy = "Finish that restore first, or cancel it with restore_data_cancel=true"
    if mixed := unfinished.mixed_with_other_point(point.id):
        cause = f"the restore of another recovery point has replaced only a part of the data of {', '.join(mixed)}"
        raise Refused(ATTEMPTED, cause, remedy)
    if half := unfinished.half_replaced_on_network().difference(each.data for each in targets):
        cause = f"a restore with restore_data_network=true has replaced only a part of {min(half)}"
        raise Refused(ATTEMPTED, cause, remedy)


def _refuse_dumps_of_subpaths(swarm: SwarmData, point: Point, targets: t.Iterable[Target]) -> None:
    """Such a dump would be restored at the top of the volume, in place of all its parts."""
    for target in targets:
        service = swarm.services.get(restoring.dumping_service(point, target.copy))
        if service is None:
            continue
        templates = {use.template for use in target.copy.uses if use.service == service.name}
        uses = (service.use_of(mount, []) for mount in service.mounts if mount["Source"] in templates)
        if subpath := next((use.subpath for use in uses if use.subpath and not use.read_only), ""):
            cause = (
                f"{point.describe(target.copy)} is a dump, and service {service.name} mounts only its subpath {subpath}"
            )
            remedy = "Extract the dump by hand (docs/data_format.md), and make a new recovery point, which has the whole volume"
            raise Refused(ATTEMPTED, cause, remedy)


@PLANNER.phase(required=["__restore_data_plan", "__restore_data_checked", "__restore_data_users"])
def ask(play: Play) -> Plan:
    """Show what the hosts would do, and ask for confirmation."""
    planned = play.required("plan", RestoreDataPlan)
    checked = restoring.describe(play, "checked", planned.steps, is_done=False)
    checked.failures += _host_failures(play.outcomes("users", DataRestoreResult))
    if checked.failures:
        return Plan(lines=planned.description, failures=[*checked.failures, "Nothing was changed."])
    intent = f"The restore will replace this data with that of recovery point {planned.point}. Nothing will be deleted."
    return Plan(lines=[*planned.description, *checked.lines], intent=intent)


@PLANNER.phase(required=["__restore_data_plan", "__restore_data_downloaded", "__restore_data_reserved"])
def downloaded(play: Play) -> Plan:
    """Go on only if every host has all its data at hand, and is reserved for this run."""
    planned = play.required("plan", RestoreDataPlan)
    failures = restoring.describe(play, "downloaded", planned.steps, is_done=False).failures
    if not failures and len(planned.steps) > 1:  # a single host has only just been reserved by its download
        failures = restoring.describe(play, "reserved", planned.steps, is_done=False).failures
    return Plan(failures=[*failures, _RUN_AGAIN if planned.resume else "No service was stopped."] if failures else [])


@PLANNER.phase(required=["__restore_data_released"])
def released(play: Play) -> Plan:
    """Go on only if no container of any node uses the network storage."""
    failures = _host_failures(play.outcomes("released", DataRestoreResult))
    return Plan(failures=[*failures, _RUN_AGAIN] if failures else [])


def _last_move(play: Play) -> str:
    """The name of the result that says where the data is now."""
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
    """Start no task unless all data is in place."""
    planned, stopped = play.required("plan", RestoreDataPlan), play.outcome("stopped_again", DataServicesResult)
    failures = restoring.describe(play, _last_move(play), planned.steps, is_done=True).failures
    if planned.services and stopped.value is None:
        failures.append(f"{stopped.cause or 'The manager did not answer'}.")
    if failures:
        return Plan(failures=[*failures, _RUN_AGAIN])
    return Plan(
        lines=[
            f"WARNING: service {name} was deployed or scaled during the restore, and was stopped again. What its tasks "
            "wrote meanwhile may not be in the restored data"
            for name in (stopped.value.services if stopped.value else ())
        ]
    )


def expected_applications(play: Play) -> Expected:
    """Every service that was stopped must work on its data, even if it did not before."""
    cluster_id, names = play.required("begin", Request).cluster_id, play.required("plan", Restarted).names
    return Expected(swarms=[cluster_id], services=names)


add_application_check(
    PLANNER, expected_applications, required=["__restore_data_info", "__restore_data_begin", "__restore_data_plan"]
)


@PLANNER.phase(
    required=["__restore_data_plan", "__restore_data_restored", "__restore_data_moved_again", "__restore_data_started"],
    optional=["__swarm_applications"],
)
def report(play: Play) -> Plan:
    """Report what was restored, where the previous data is, and whether the services run."""
    planned, started = play.required("plan", RestoreDataPlan), play.outcome("started", DataServicesResult)
    summary = restoring.describe(play, _last_move(play), planned.steps, is_done=True)
    services = started.value.services if started.value else []
    if services:
        summary.lines.append(f"Running again: {', '.join(services)}")
    if planned.services and started.value is None:
        summary.failures.append(f"{started.cause or 'The manager did not answer'}.")
    elif checked := play.outcome("applications", ApplicationsPlan).value:
        summary.failures += checked.failures
    results = {host: outcome.value for host, outcome in play.outcomes(_last_move(play), DataRestoreResult).items()}
    set_aside = {
        host: [each.set_aside for each in result.data if each.set_aside] for host, result in results.items() if result
    }
    if any(set_aside.values()):
        how = "delete that directory or volume" if planned.network else "docker volume rm NAME, on its node"
        summary.lines.append(f"Remove the previous data when you no longer need it: {how}")
    summary.lines += planned.reminders
    summary.stats = RestoreDataStats(not summary.failures, planned.point, services, set_aside)
    return summary


@PLANNER.phase(required=["__restore_data_info", "__restore_data_staged"], ignored=_HOST_SETTINGS)
def cancel(play: Play) -> CancelPlan:
    """Decide which data gets its previous content back, and where the stopped services start."""
    swarm = SwarmData(play, recreation.only_swarm(play, ATTEMPTED))
    unfinished = _unfinished(play.outcomes("staged", DataRestoreResult), swarm)
    planned = CancelPlan(point="", services=[], names=[], outcome=unfinished.data_lines(is_done=True))
    planned.failures = _host_failures(play.outcomes("staged", DataRestoreResult))
    planned.failures += [
        f"Service {name} has been deployed, and uses partly restored data. Finish the restore instead of cancelling it."
        for name in unfinished.running_on_mixture()
    ]
    if planned.failures:
        return planned
    planned.lines = unfinished.data_lines()
    for service, step, line in unfinished.restarts():
        planned.point = restored_point(service.spec)
        planned.services.append(step)
        planned.names.append(service.name)
        planned.lines.append(line)
    for node_id, data in unfinished.to_revert():
        planned.steps.setdefault(swarm.hosts[node_id], []).append({"kind": data.kind, "source": data.source})
    if planned.lines:
        planned.intent = "The unfinished restore will be cancelled."
    else:
        planned.lines.append("No restore is unfinished")
    unseen = sorted(node.hostname for node in swarm.nodes.values() if node.id not in swarm.facts)
    planned.lines += [f"WARNING: {name} was not searched for downloads" for name in unseen]
    return planned


@PLANNER.phase(required=["__restore_data_reverted"])
def reverted(play: Play) -> Plan:
    """Start no task while any data is half replaced."""
    failures = _host_failures(play.outcomes("reverted", DataRestoreResult))
    return Plan(failures=[*failures, "The services stay stopped."] if failures else [])


def _host_failures(outcomes: t.Mapping[str, Outcome[DataRestoreResult]]) -> list[str]:
    return [
        f"{host}: {each.cause or 'the host did not answer'}." for host, each in outcomes.items() if each.value is None
    ]


@PLANNER.phase(required=["__restore_data_plan", "__restore_data_discarded", "__swarm_applications"])
def cancelled(play: Play) -> Plan:
    """Report which data is in place, and whether the services run."""
    planned = play.required("plan", CancelPlan)
    summary = Plan(lines=list(planned.outcome), failures=_host_failures(play.outcomes("discarded", DataRestoreResult)))
    for host, outcome in play.outcomes("discarded", DataRestoreResult).items():
        summary.lines += [f"{host}: {note}" for note in (outcome.value.notes if outcome.value else ())]
    if planned.names:
        summary.lines.append(f"Running again: {', '.join(planned.names)}")
    if checked := play.outcome("applications", ApplicationsPlan).value:
        summary.failures += checked.failures
    summary.stats = RestoreDataStats(not summary.failures, "", planned.names, {})
    return summary
