# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the data that restore and replay bring back from a recovery point. Pure."""

import collections
import dataclasses
import posixpath
import typing as t

from .....module_utils import say
from .....module_utils.engine.services.host_storage import DataCopy, HostStorage
from .....module_utils.engine.services.storage import LocalData, is_named, rendered
from .....module_utils.errors import Refused
from .....module_utils.listing import abridged
from .....module_utils.message import Severity
from .....module_utils.results.data_restore import DataRestoreResult, RestoredData
from ....framework.planning.lines import detail
from ....framework.planning.plan import Plan, Play
from ..choice.copy_choice import CopyChoice
from ..choice.left_data import copies_of_strayed_services
from ..choice.moved_data import DataMovedSinceBackup
from ..choice.succession import Succession
from ..choice.target import RestoreTarget
from ..point import version1
from ..point.manifest import Copy, Point, SavedImage
from ..point.path_index import PathIndex
from ..results import ChosenPoint
from . import restoring
from .choice_lines import details_among, kept_copy_offers, point_lines, with_details
from .host_routes import HostRoutes
from .image_outlook import image_outlook
from .moved_tags import older_dump_warnings
from .optional_targets import OptionalTargets
from .other_content import ContentChoice, backup_command
from .read_path import ReadPath
from .restoring import Environments, HostSteps
from .service_outcome import failing_services, kept_copy_advice
from .standalone import recreation_lines

_ATTEMPTED = "restore the data"
_WHY_KEPT = {
    "survived": "because it has survived",
    "chosen": "as you chose",
    "differs": "because the host has other versions of its files",
}


@dataclasses.dataclass(kw_only=True)
class DataRestored(Plan):
    """The outcome of restoring data. Failures end the run at once; problems fail it after everything else is restored."""

    problems: list[str] = dataclasses.field(default_factory=list)
    held_back: list[str] = dataclasses.field(default_factory=list)  #: `service/NAME` of those that lack their data
    older: dict[str, str] = dataclasses.field(default_factory=dict)  #: see HostReports
    kept: list[str] = dataclasses.field(default_factory=list)  #: sentences on the data that stays instead of its backup

    def report_kept(self, report: Plan) -> None:
        """Add the data that was kept instead of restored to a final report, and to its verdict if it has one."""
        report.lines += map(detail, self.kept) if report.verdict else self.kept
        report.verdict += [say.text(t"  {sentence}") for sentence in self.kept if report.verdict]
        report.closing_warnings += self.closing_warnings  # of a dry run: a registered outcome has printed its own


@dataclasses.dataclass
class DataPlan:
    """The plan of which data each host restores."""

    hosts: dict[str, HostSteps] = dataclasses.field(default_factory=dict)
    lines: list[str] = dataclasses.field(default_factory=list)
    details: list[str] = dataclasses.field(default_factory=list)  #: see details_among()
    refusals: list[str] = dataclasses.field(default_factory=list)  #: why some dumps are not restored
    refused_services: list[str] = dataclasses.field(default_factory=list)  #: the names of those that mount them
    outdated: dict[str, list[DataCopy]] = dataclasses.field(default_factory=dict)  #: see DataMovedSinceBackup
    strayed: dict[str, list[DataCopy]] = dataclasses.field(default_factory=dict)  #: see left_data.py
    without_image: list[str] = dataclasses.field(default_factory=list)  #: the services whose local image is not saved
    cluster_id: str = ""  #: of the recovery point
    read_paths: list[ReadPath] = dataclasses.field(default_factory=list)
    dependent: list[str] = dataclasses.field(default_factory=list)  #: the services that need only storage from outside
    kept_offers: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: see kept_copy_offers()

    @classmethod
    def of(
        cls,
        play: Play,
        chosen: ChosenPoint,
        succession: Succession,
        node_ids: t.Mapping[str, str],
        is_wanted: t.Callable[[t.Collection[str]], bool] = lambda services: True,
        environments: Environments | None = None,
    ) -> DataPlan:
        """Plan the restore of the copies and images of the services for which `is_wanted` is true. Raises Refused."""
        point = chosen.point
        wanted: list[Copy] = []
        for stored in point.copies:
            users = {use.service for use in stored.uses}
            if is_wanted(users):
                wanted.append(stored)
        copies = [copy for copy in wanted if not (copy.is_network or copy.is_optional)]
        images: list[SavedImage] = [image for image in point.images if is_wanted(image.services)]
        choice = CopyChoice(point, play.shared.swarm_data_from)
        plan = cls(cluster_id=point.cluster_id)
        targets = choice.resolved(succession.targets(point, copies, node_ids), _ATTEMPTED)
        targets = plan._without_refused(play, point, targets, environments)
        storage = {host: info.facts.storage for host, info in play.infos.items() if info.facts.storage}
        moved = DataMovedSinceBackup(point, targets, storage)
        plan.outdated = moved.outdated
        of_nodes = {
            host: info.facts.applications.storage for host, info in play.infos.items() if info.facts.applications
        }
        plan.strayed = copies_of_strayed_services(chosen, moved.targets, {**of_nodes, **storage})
        optional = OptionalTargets(point, succession, node_ids, choice, targets)
        targets = [*moved.targets, *optional.in_lost_swarm([copy for copy in wanted if copy.is_optional])]
        targets = _with_choices(play, chosen, targets)
        plan.hosts = restoring.host_steps(
            play, point, targets, succession.image_hosts(images), _ATTEMPTED, environments
        )
        plan._add_bind_sources(point, succession, is_wanted)
        plan._add_network_paths(play, wanted)
        plan.dependent = list(_dependent_services(point, succession))
        plan._add_read_paths(moved.targets)
        plan._add_routes(HostRoutes(targets), point, succession, is_wanted)
        restored = list({id(target.copy): target.copy for target in targets}.values())
        plan.kept_offers = kept_copy_offers(play, chosen, restored)
        plan.lines = [
            *point_lines(play, chosen, restored, has_title=True),
            *("Not in the recovery point: " + line for line in point.printed_skipped),
            *map(detail, _declaration_lines(point)),
            *succession.left_out(point, copies),
            *choice.lines,
            *moved.lines,
            *optional.lines,
            *(recreation_lines(point, succession) if is_wanted(()) else ()),
            *map(say.warning, older_dump_warnings(point, copies)),
            *restoring.network_lines(point, wanted),
            *(say.warning(image.limitation) for image in images if image.limitation),
        ]
        plan.details = details_among(plan.lines)
        plan._add_lost_images(point, is_wanted)
        return plan

    def _add_lost_images(self, point: Point, is_wanted: t.Callable[[t.Collection[str]], bool]) -> None:
        """Add warnings to the plan for the images that blank hosts can neither load nor pull."""
        services = collections.defaultdict(list)
        for name, origin in point.image_origins.items():
            if is_wanted([name]) and (problem := image_outlook(point, name).problem):
                services[problem].append(name)
                if not origin.is_registry_on_node:  # an unrecognized service may still bring that registry back
                    self.without_image.append(name)
        for problem, names in services.items():
            self.lines.append(say.warning(f"{problem}. {', '.join(names)} cannot start until you supply that image"))

    def unstartable_services(self, play: Play) -> list[str]:
        """Return the services that lack their image, or for which the dry run found the source of a bind mount missing."""
        names = set(self.without_image)
        for host, steps in self.hosts.items():
            checked = play.outcome("data_checked", DataRestoreResult, host).value or DataRestoreResult()
            for path in checked.missing_paths:
                names.update(steps.required_paths.get(path, ()))
        return sorted(names)

    def _without_refused(
        self, play: Play, point: Point, targets: t.Sequence[RestoreTarget], environments: Environments | None
    ) -> list[RestoreTarget]:
        """Leave out the dumps that cannot be restored correctly, and the copies around them, which have their raw files."""
        paths = PathIndex((candidate.copy.path, candidate) for candidate in targets)
        refused = []
        for target in targets:
            if target.copy.method != "dump":
                continue
            try:
                restoring.snapshot_step(play, point, [target], environments)
            except Refused as error:
                around = [outer for outer in paths.above(target.copy.path) if outer.host == target.host]
                refused += [target, *around]
                self.refusals.append(str(error) + "".join(f" So {outer.data} is left out too." for outer in around))
        self.refused_services = sorted({use.service for omitted in refused for use in omitted.copy.uses})
        return [candidate for candidate in targets if candidate not in refused]

    def _add_bind_sources(
        self, point: Point, succession: Succession, is_wanted: t.Callable[[t.Collection[str]], bool]
    ) -> None:
        """Add to each host's steps the bind mount sources that must exist there for the tasks of its node."""
        for bind in point.bind_sources if point.ledger else version1.bind_sources(point):
            info = succession.infos.get(succession.hosts.get(bind.node_id, ""))
            if info is None or info.is_silent or not is_wanted([bind.service]):
                continue
            path = posixpath.normpath(rendered(bind.source, {"Node.Hostname": info.hostname}))
            if "{{" not in path:
                steps = self.hosts.setdefault(succession.hosts[bind.node_id], HostSteps(hostname=info.hostname))
                steps.required_paths[path] = sorted({*steps.required_paths.get(path, ()), bind.service})

    def _add_network_paths(self, play: Play, copies: t.Iterable[Copy]) -> None:
        """Add to each host's steps the mounted network paths that had files at the backup, and so must not be empty."""
        if play.shared.swarm_allow_empty_volumes:
            return
        filled = {posixpath.normpath(copy.source) for copy in copies if copy.is_network and copy.size}
        needed = {path for path in filled if not is_named(path, play.shared.swarm_disposable_volumes)}
        for steps in self.hosts.values():
            steps.network_paths = sorted(needed.intersection(steps.required_paths))

    def _empty_shares(self, play: Play) -> t.Iterator[str]:
        outcomes = play.outcomes("data_checked", DataRestoreResult)
        empty = sorted({path for outcome in outcomes.values() if outcome.value for path in outcome.value.empty_paths})
        for host, outcome in outcomes.items():
            for path in outcome.value.empty_paths if outcome.value else ():
                option = say.options({"swarm_disposable_volumes": [*play.shared.swarm_disposable_volumes, *empty]})
                yield (
                    say.text(
                        t"{host}: the network storage at {path} is empty, but had files at the backup, so "
                        t"{', '.join(self.hosts[host].required_paths[path])} would start without them. Mount it. "
                        t"If it is rightly empty or its files are lost, add {option}. "
                        t"To get lost files back, run the restore_data command above right after the restore."
                    )
                )

    def _add_read_paths(self, targets: t.Iterable[RestoreTarget]) -> None:
        """Record the hosts on which a service may read each restored path: those that get it, or whose node had mounted it."""
        for target in targets:
            for use in target.copy.uses:
                if target.copy.kind == "volume" or not use.read_only or not any(use.slots) or "{{" in use.template:
                    continue
                hostnames = []
                for host, steps in self.hosts.items():
                    was_there = use.service in steps.required_paths.get(target.source, ())
                    if host == target.host or was_there or is_named(target.source, self.sources(host, "bind mount")):
                        hostnames.append(steps.hostname)
                if all(hostnames):  # a stopped engine reports none
                    self.read_paths.append(ReadPath(use.service, use.slots, use.template, hostnames))

    def _add_routes(
        self, routes: HostRoutes, point: Point, succession: Succession, is_wanted: t.Callable[[t.Collection[str]], bool]
    ) -> None:
        for host, step in routes.of_other_mounts(point, succession, is_wanted):
            steps = self.hosts.setdefault(host, HostSteps(hostname=succession.infos[host].hostname))
            steps.routes.append(step)
            steps.aliased += routes.data_on(host, step)

    def sources(self, host: str, kind: str) -> list[str]:
        """Return the names of the volumes, or the paths of the bind mounts, that are restored on a host."""
        snapshots = self.hosts[host].snapshots if host in self.hosts else []
        return [data.source for snapshot in snapshots for data in snapshot.data if data.kind == kind]

    def added_to(self, host: str, storage: HostStorage) -> HostStorage:
        """Return the storage that a host will have once the data is restored."""
        volumes = sorted({*storage.volumes, *self.sources(host, "volume")})
        return dataclasses.replace(
            storage,
            volumes=volumes,
            paths=[*storage.paths, *self.sources(host, "bind mount")],
            copies=[*storage.copies, *self.outdated.get(host, ()), *self.strayed.get(host, ())],
        )

    def checked(self, play: Play, operation: str = "restore") -> Plan:
        """Return the plan's lines and failures, from the dry run of roles/swarm/tasks/data/check.yml."""
        found = restoring.describe(play, "data_checked", self.hosts, is_done=False)
        kept = self.kept(play, "data_checked", is_done=False)
        problems = [*self.refusals, *found.problems, *kept.problems]
        lines = [
            *with_details(self.lines, self.details),
            *found.lines,
            *kept.closing_warnings,
            *map(say.warning, problems),
        ]
        if problems:
            lines.append(say.warning("everything else will be restored, and the run will then fail"))
        advice = ContentChoice(play).offers(found.undecided, operation, self.cluster_id)
        advice += [data.stopping_advice(self.cluster_id) for data in found.in_use]
        lines += map(detail, advice) if restoring.is_carried_out(play) else advice  # its report has the advice again
        return Plan(lines=lines, failures=[*found.failures, *self._empty_shares(play)])

    def kept(self, play: Play, name: str, *, is_done: bool = True) -> DataRestored:
        """Report the data that hosts keep instead of restoring it, with the command that restores the backup instead."""
        kept = DataRestored()
        for (reason, severity, point), places in self._kept_places(play, name).items():
            names = abridged(f"{data} on {host}" for host, data in places)
            sentence = f"{'Kept' if is_done else 'Will be kept'} instead of restored, {_WHY_KEPT[reason]}: {names}"
            command = backup_command((data for host, data in places), point, self.cluster_id)
            others = self._other_hosts(places)
            caveat = f" (this also replaces the data of that name on {abridged(others)})" if others else ""
            advice = say.text(t"{sentence}. If it is damaged or outdated, take the backup{caveat}: {command}")
            kept.kept.append(advice if severity is Severity.INFO else sentence)
            if severity is Severity.WARNING:
                kept.closing_warnings.append(say.warning(advice))
            elif severity is Severity.ERROR:
                kept.problems.append(say.text(t"This run cannot replace data that you have named. {advice}"))
        return kept

    def _other_hosts(self, places: t.Collection[tuple[str, LocalData]]) -> list[str]:
        """Return the hosts that have data with the name of some kept data, and do not keep it."""
        others = []
        for host, steps in self.hosts.items():
            if any(str(data) in steps.points and (host, data) not in places for dummy, data in places):
                others.append(host)
        return others

    def _kept_places(self, play: Play, name: str) -> dict[tuple[str, Severity, str], list[tuple[str, LocalData]]]:
        """Return the kept data with its hosts, by reason, severity and recovery point."""
        results: list[tuple[str, RestoredData]] = []
        for host in self.hosts:
            result = play.outcome(name, DataRestoreResult, host).value or DataRestoreResult()
            results += [(host, data) for data in result.data]
        # A name applies to all hosts, so it may have been given for the content of another one.
        answered = {data.source for host, data in results if data.other_content or data.action == "replaced"}
        choice = ContentChoice(play)
        places = collections.defaultdict(list)
        for host, data in results:
            reason: str = "differs" if data.differs else data.kept_because
            if reason not in _WHY_KEPT:
                continue
            local = LocalData(data.kind, data.source)
            severity = Severity.WARNING if data.differs else Severity.INFO
            if self.hosts[host].has_choice(data.source, "replace"):
                severity = Severity.ERROR
            elif self.hosts[host].has_choice(data.source, "set_aside", "set_aside_unrelated"):
                is_meant = data.differs or (choice.takes_by_name(local) and data.source not in answered)
                severity = Severity.ERROR if is_meant else Severity.WARNING
            places[reason, severity, self.hosts[host].points[str(local)]].append((host, local))
        return places

    def outcome(self, play: Play) -> DataRestored:
        """Return the final outcome of the data restore, or the data that the dry run has kept if there was nothing to restore.

        For a service that has its data and does not run, it offers a kept copy.
        """
        found = play.outcome("data_outcome", DataRestored).value or self.kept(play, "data_checked")
        failing = [name for name in failing_services(play) if f"service/{name}" not in found.held_back]
        advice = kept_copy_advice(failing, self.kept_offers)
        return dataclasses.replace(found, closing_warnings=[*found.closing_warnings, *advice])

    def has_work(self, play: Play) -> bool:
        """Whether the dry run has found anything to restore."""
        return bool(self.refusals) or (bool(self.hosts) and restoring.has_work(play, "data_checked"))

    def restored(self, play: Play, operation: str = "restore") -> DataRestored:
        """Report which data was restored and what failed, from the results of roles/swarm/tasks/data/restore.yml."""
        found = restoring.describe(play, "data_restored", self.hosts, is_done=True)
        if found.failures:
            found.failures.append("No task was started. Run the same command again: what was restored stays.")
        problems = [*self.refusals, *found.problems]
        names = sorted({*self.refused_services, *found.without_data})
        lines = [*found.lines, *(say.warning(text) for text in problems)]
        waiting = sorted({name for undecided in found.undecided for name in undecided.services})
        if waiting:
            problems.append(
                f"The data of {', '.join(waiting)} is not restored, because other content is in its place. A service waits "
                "for your choice, unless it runs already, only reads the data, or is global."
            )
        problems += ContentChoice(play).offers(found.undecided, operation, self.cluster_id)
        problems += [data.stopping_advice(self.cluster_id) for data in found.in_use]
        if failed := [name for name in names if name not in waiting]:
            problems.append(
                f"{', '.join(failed)} will not start on empty data, unless the service exists already, and is global or "
                "only reads the data. Correct the cause, and run the same command again: what was restored stays."
            )
        kept = self.kept(play, "data_restored")
        return dataclasses.replace(
            kept,
            lines=lines,
            failures=found.failures,
            problems=[*problems, *kept.problems],
            held_back=[f"service/{name}" for name in names],
            older=found.older,
        )


def _dependent_services(point: Point, succession: Succession) -> t.Iterator[str]:
    """Yield the services that were working, get all their local data, and depend on storage that no restore brings."""
    for name, needs in point.needs.services.items() if point.needs else ():
        has_gap = any(need.reason or need.node_id not in succession.hosts for need in needs.data)
        if needs.was_working and needs.dependencies and not has_gap:
            yield name


def _with_choices(play: Play, chosen: ChosenPoint, targets: t.Sequence[RestoreTarget]) -> list[RestoreTarget]:
    """Add to each target the user's choice for other content at its destination, and whether that may lack a lineage record."""
    point = chosen.point
    prescribed = set(chosen.prescribed)
    choice = ContentChoice(play)
    recorded = {known.lineage for known in point.ledger.data if known.is_marked} if point.ledger else set()
    by_snapshot = collections.defaultdict(list)
    for target in targets:
        by_snapshot[target.host, target.copy.snapshot].append(target)
    decided = []
    for target in targets:
        together = by_snapshot[target.host, target.copy.snapshot]
        services = {use.service for part in together for use in part.copy.uses}
        is_prescribed = any(part.copy.lineage in prescribed for part in together)
        option = choice.option_for(point, [part.data for part in together], services, is_prescribed=is_prescribed)
        info = play.infos[target.host]
        is_on_own_node = info.node_id == target.copy.node_id
        has_survived = is_on_own_node and not info.state_directory.origin
        if option == "set_aside_unrelated" and target.is_optional and has_survived:
            option = "fail"  # no lineage record shows the host that its files may be newer
        is_unrecorded = is_on_own_node and target.copy.lineage not in recorded and not target.copy.last_change
        decided.append(dataclasses.replace(target, other_content=option, is_unrecorded=is_unrecorded))
    return decided


def _declaration_lines(point: Point) -> list[str]:
    """Return a line on the storage declarations of the point, which Settings.get() adds to the variables."""
    declared = [f"swarm_{name}={','.join(own)}" for name, own in dataclasses.asdict(point.declarations).items() if own]
    return [f"The recovery point adds to this run: {'; '.join(declared)}"] if declared else []


def chosen_point(play: Play) -> ChosenPoint | None:
    """Return the recovery point that the run has read, if any. Raises Refused if an archive is named too."""
    chosen = play.outcome("point", ChosenPoint).value
    if chosen and play.shared.swarm_archive not in ("", "latest"):
        cause = "swarm_archive is set too, but a recovery point has its own archive"
        raise Refused(f"use recovery point {chosen.point.id}", cause, "Set only one of them")
    return chosen
