# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore volumes, services or stacks of a running swarm from a recovery point."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine.restoring_label import restored_point
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.object_names import ObjectName, names_of
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_restore import (
    DataRestoreResult,
    DataServicesResult,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils import recreation
from ansible_collections.quorate.swarm.plugins.plugin_utils.data import restoring
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.holdings import SwarmData
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.live_restore import ATTEMPTED, LiveRestore, ServiceStep
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Copy, Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.restoring import HostSteps
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.settings import Selector
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.succession import Succession
from ansible_collections.quorate.swarm.plugins.plugin_utils.options.restore_data import RestoreDataOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Plan, Play

SETTINGS = ("data",)
_RUN_AGAIN = "The services stay stopped until you run the same command again."


@dataclasses.dataclass(kw_only=True)
class Request(Plan):
    manager: str
    cluster_id: str


@dataclasses.dataclass(kw_only=True)
class RestoreDataPlan(Plan):
    steps: dict[str, HostSteps] = dataclasses.field(default_factory=dict)
    point: str
    services: list[ServiceStep]
    resume: bool  #: whether an earlier run has stopped services for this point, and not started them
    description: list[str]  #: shown with what the hosts find


@dataclasses.dataclass(frozen=True)
class RestoreDataStats:
    """The statistic quorate_restore_data."""

    good: bool
    recovery_point: str
    services: list[str]  #: those that were started again
    set_aside: dict[str, list[str]]  #: the volumes and paths with the previous data, by host


def _selectors(play: Play) -> list[Selector]:
    selectors = Selector.parse(play.options_for(RestoreDataOptions).restore_data, "restore_data")
    if not selectors:
        raise Refused(ATTEMPTED, "no data is named", "Add -e restore_data=service/NAME, stack/NAME or volume/NAME")
    return selectors


def begin(play: Play) -> Request:
    """Validate the options, and choose a manager."""
    _selectors(play)
    swarm = recreation.only_swarm(play, ATTEMPTED)
    return Request(manager=str(swarm.host), cluster_id=swarm.cluster_id)


def plan(play: Play) -> RestoreDataPlan:
    """Decide which host gets which data, and which services stop for it."""
    swarm, chosen = SwarmData(play, recreation.only_swarm(play, ATTEMPTED)), play.required("point", ChosenPoint)
    point = chosen.point
    succession = Succession.of(
        point.nodes, swarm.swarm.infos, play.options_for(RestoreDataOptions).nodes, "restore_data_nodes"
    )
    selected = selected_copies(point, _selectors(play))
    omitted = [copy for copy in selected if copy.node_id in succession.given - succession.hosts.keys()]
    if omitted == selected:
        raise Refused(ATTEMPTED, "restore_data_nodes leaves out all selected data", "Map at least one node to a host")
    live = LiveRestore(swarm, point, [copy for copy in selected if copy not in omitted], succession)
    images = [
        (target.host, image)
        for target in live.targets
        for use in target.copy.uses
        if (image := restoring.saved_image(point, use.service, target.copy.node_id))
    ]
    stopped = {step.id for step in live.services}
    unfinished = {name: found for name, each in swarm.services.items() if (found := restored_point(each.spec))}
    others = [name for name in unfinished if swarm.services[name].facts.id not in stopped]
    lines = [*restoring.point_lines(chosen), *succession.left_out(point, omitted), *live.lines]
    lines += [f"WARNING: service {name} stays stopped until its own restore is run again" for name in others]
    return RestoreDataPlan(
        steps=restoring.host_steps(play, point, live.targets, images, ATTEMPTED),
        point=point.id,
        services=live.services,
        resume=any(found == point.id for name, found in unfinished.items() if name not in others),
        description=lines,
    )


def selected_copies(point: Point, selectors: t.Iterable[Selector]) -> list[Copy]:
    """The copies that are named, with those of the same dump. Raises Refused for a name that selects none."""
    wanted: set[str] = set()
    for selector in selectors:
        found = [copy for copy in point.copies if _selects(selector, point, copy)]
        if not found:
            known = sorted({str(name) for copy in point.copies for name in _names_of(point, copy)})
            paths = sorted({copy.source for copy in point.copies if copy.kind != "volume"})
            cause = f"recovery point {point.id} has no data of {selector.text}"
            raise Refused(ATTEMPTED, cause, f"It has: {', '.join([*known, *paths]) or 'nothing'}")
        # A volume of the same name that no task used is an old copy. It is restored only for lack of a current one.
        used = {use.service for copy in found for use in copy.uses if use.slots}
        is_stale = [
            bool(copy.uses) and all(not use.slots and use.service in used for use in copy.uses) for copy in found
        ]
        wanted.update(copy.snapshot for copy, stale in zip(found, is_stale) if not stale)
    return [copy for copy in point.copies if copy.snapshot in wanted]


def _names_of(point: Point, copy: Copy) -> list[ObjectName]:
    names = [name for use in copy.uses for name in names_of("services", use.service, point.services[use.service].stack)]
    return names + ([ObjectName("volume", copy.source)] if copy.kind == "volume" else [])


def _selects(selector: Selector, point: Point, copy: Copy) -> bool:
    return selector.names_data(copy.data) or selector.selects_service(_names_of(point, copy))


def ask(play: Play) -> Plan:
    """Show what the hosts would do, and ask for confirmation."""
    planned = play.required("plan", RestoreDataPlan)
    checked = restoring.describe(play, "checked", planned.steps, is_done=False)
    if checked.failures:
        return Plan(lines=planned.description, failures=[*checked.failures, "Nothing was changed."])
    intent = f"The restore will replace this data with that of recovery point {planned.point}. Nothing will be deleted."
    return Plan(lines=[*planned.description, *checked.lines], intent=intent)


def downloaded(play: Play) -> Plan:
    """Go on only if every host has all its data at hand."""
    planned = play.required("plan", RestoreDataPlan)
    failures = restoring.describe(play, "downloaded", planned.steps, is_done=False).failures
    return Plan(failures=[*failures, _RUN_AGAIN if planned.resume else "No service was stopped."] if failures else [])


def replaced(play: Play) -> Plan:
    """Start no task unless all data is in place."""
    failures = restoring.describe(play, "restored", play.required("plan", RestoreDataPlan).steps, is_done=True).failures
    return Plan(failures=[*failures, _RUN_AGAIN] if failures else [])


def report(play: Play) -> Plan:
    """Report what was restored, where the previous data is, and whether the services run."""
    planned, started = play.required("plan", RestoreDataPlan), play.outcome("started", DataServicesResult)
    summary = restoring.describe(play, "restored", planned.steps, is_done=True)
    services = started.value.services if started.value else []
    if services:
        summary.lines.append(f"Running again: {', '.join(services)}")
    if planned.services and started.value is None:
        summary.failures.append(f"{started.cause or 'The manager did not answer'}.")
    results = {host: outcome.value for host, outcome in play.outcomes("restored", DataRestoreResult).items()}
    set_aside = {
        host: [each.set_aside for each in result.data if each.set_aside] for host, result in results.items() if result
    }
    if any(set_aside.values()):
        summary.lines.append("Remove the previous data when you no longer need it: docker volume rm NAME, on its node")
    summary.stats = RestoreDataStats(not summary.failures, planned.point, services, set_aside)
    return summary
