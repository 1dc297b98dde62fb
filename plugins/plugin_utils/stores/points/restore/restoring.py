# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the copies of a recovery point into the work of each host, and describe what the hosts report. Pure."""

import collections
import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.data.store.restore_steps import ImageStep, ImageVariant, SnapshotStep, VolumeStep
from .....module_utils.engine.services.storage import LocalData, bound_path, is_named
from .....module_utils.errors import Refused
from .....module_utils.listing import counted, size_text
from .....module_utils.results.data_restore import DataRestoreResult, RestoredData
from ....framework.planning.lines import condensed, detail, with_brief
from ....framework.planning.plan import Plan, Play
from ..choice.target import RestoreTarget
from ..point.manifest import Copy, Point, SavedImage, excluding
from ..point.task_names import task_names
from ..sources.commands import has_restore_command, hooks_after_restore, restore_command
from .choice_lines import older_data
from .commands import restore_data_command
from .host_routes import HostRoutes, RouteStep
from .other_content import UndecidedData

ORIGINS = {"pause": "copy", "dump": "dump", "live": "LIVE copy"}
#: The ordinary rows of a host that the plan of a confirmed run still prints one by one.
_MOST_ROWS = 2
_KEPT = {
    "survived": "has survived, and {} kept instead of the backup",
    "restored": "is already restored",
    "identical": "has all files of the backup, and {} kept with its own owners, modes and further files",
    "chosen": "{} kept instead of the backup, as you chose",
    "": "exists, and {} kept",
}
#: The variables of services that say where their data is, by service name.
Environments = t.Mapping[str, t.Mapping[str, str]]


def image_step(point: Point, image: SavedImage) -> ImageStep:
    return ImageStep(
        id=image.id,
        snapshot=image.snapshot,
        size=image.size,
        tags=image.tags,
        digests=image.digests or [],
        allocated=image.allocated,
        optional=image.is_optional,
        architecture=image.architecture,
        variants=_variants(point, image),
    )


def _variants(point: Point, image: SavedImage) -> list[ImageVariant]:
    """Return the saved images of other architectures with the same ID or digest."""
    return [
        ImageVariant(other.architecture, other.snapshot, other.size)
        for other in point.images_like(image)
        if other.architecture not in ("", image.architecture)
    ]


@dataclasses.dataclass
class HostSteps:
    """The data, images and paths that one host restores: the options of swarm_data_restore."""

    snapshots: list[SnapshotStep] = dataclasses.field(default_factory=list)
    images: list[ImageStep] = dataclasses.field(default_factory=list)
    origins: dict[str, str] = dataclasses.field(default_factory=dict)  #: for the report, by the data's name
    hostname: str = ""
    users: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: the services, by the name of their data
    points: dict[str, str] = dataclasses.field(default_factory=dict)  #: the ID of each point, by the data's name
    required_paths: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: the services that bind each
    network_paths: list[str] = dataclasses.field(default_factory=list)  #: those whose network storage had files
    routes: list[RouteStep] = dataclasses.field(default_factory=list)
    partial: list[str] = dataclasses.field(default_factory=list)  #: the names of the data whose copy excludes paths
    inconsistent: list[str] = dataclasses.field(default_factory=list)  #: of the data that was copied while in use
    aliased: list[str] = dataclasses.field(default_factory=list)  #: of the data that may be mounted by another path
    older: dict[str, dict[str, str]] = dataclasses.field(default_factory=dict)  #: older_data(), by the data's name

    @property
    def optional_paths(self) -> list[str]:
        return [snapshot.data[0].source for snapshot in self.snapshots if snapshot.optional]

    def has_choice(self, source: str, *choices: str) -> bool:
        """Whether the option other_content of a volume or path is one of these choices."""
        chosen = (snapshot for snapshot in self.snapshots if snapshot.other_content in choices)
        return any(data.source == source for snapshot in chosen for data in snapshot.data)

    @property
    def has_only_optional_work(self) -> bool:
        work = [*(snapshot.optional for snapshot in self.snapshots), *(image.optional for image in self.images)]
        return bool(work) and all(work)


def host_steps(
    play: Play,
    point: Point,
    targets: t.Iterable[RestoreTarget],
    images: t.Iterable[tuple[str, SavedImage]],
    attempted: str,
    environments: Environments | None = None,
) -> dict[str, HostSteps]:
    """Build the restore steps of each host from its targets and images. Raises Refused if two copies have one target."""
    by_snapshot: dict[tuple[str, str], list[RestoreTarget]] = collections.defaultdict(list)
    taken: dict[tuple[str, LocalData], Copy] = {}
    steps: dict[str, HostSteps] = collections.defaultdict(HostSteps)
    for target in _with_current_marked(HostRoutes(targets).without_merging_links()):
        copy = target.copy
        first = taken.setdefault((target.host, target.data), target.copy)
        if first is not copy:
            cause = t"{point.describe(first)} and {point.describe(copy)} would both be restored on {target.host}"
            raise Refused(attempted, cause, "Map these nodes to different hosts, or one of them to none")
        by_snapshot[target.host, copy.snapshot].append(target)
        details = f"{size_text(copy.size)}, {'copy' if copy.is_optional else ORIGINS[copy.method]} of {copy.created}"
        if copy.method == "live" and not copy.is_optional:
            details += ", which may be inconsistent"
            steps[target.host].inconsistent.append(str(target.data))
        if path := bound_path(copy.options):
            details += f", bound to {path}"
        named_path = bound_path(copy.options) if copy.kind == "volume" else copy.source
        if named_path not in ("", copy.path) or len({use.template for use in copy.uses}) > 1:
            steps[target.host].aliased.append(str(target.data))
        if copy.excludes:
            details += excluding(copy.excludes)
            steps[target.host].partial.append(str(target.data))
        node = say.node(point.hostname(copy.node_id))
        steps[target.host].origins[str(target.data)] = say.text(t"from {node} ({details})")
        steps[target.host].older[str(target.data)] = older_data(point, copy)
        steps[target.host].points[str(target.data)] = copy.point or point.id
        steps[target.host].users[str(target.data)] = sorted({use.service for use in copy.uses})
    by_host = collections.defaultdict(list)
    for host, wanted in images:
        by_host[host].append(wanted)
    for (host, dummy), own in by_snapshot.items():
        steps[host].snapshots.append(snapshot_step(play, point, own, environments))
        if image := saved_image(point, dumping_service(point, own[0].copy), own[0].copy):
            by_host[host].append(dataclasses.replace(image, optional_node_ids=[]))
    for host, saved in by_host.items():
        steps[host].images = _image_steps(point, saved)
    return {host: dataclasses.replace(own, hostname=play.infos[host].hostname) for host, own in steps.items()}


def _image_steps(point: Point, images: t.Iterable[SavedImage]) -> list[ImageStep]:
    """Merge images into one step for each ID. The first image gets a shared tag, so those that are named by digest come last."""

    def is_pinned(image: SavedImage) -> bool:
        return all(origin and "@" in origin.reference for origin in map(point.image_origins.get, image.services))

    steps: dict[str, ImageStep] = {}
    for image in sorted(images, key=is_pinned):
        step = image_step(point, image)
        first = steps.get(step.id, step)
        steps[step.id] = dataclasses.replace(
            first,
            tags=list(dict.fromkeys([*first.tags, *step.tags])),
            digests=sorted({*first.digests, *step.digests}),
            optional=first.optional and step.optional,
        )
    return list(steps.values())


def _with_current_marked(targets: t.Sequence[RestoreTarget]) -> list[RestoreTarget]:
    """Mark which targets become the current data of their tasks.

    A copy that no task used is the current one only if no other copy of its mounts is restored.
    """
    counts = collections.Counter((use.service, use.template) for target in targets for use in target.copy.uses)
    copies_per_task = collections.Counter(task for target in targets for task in _mounts_of_tasks(target.copy))
    marked = []
    for target in targets:
        undisputed = {task for task, mount in _mounts_of_tasks(target.copy) if copies_per_task[task, mount] == 1}
        tasks = undisputed if target.tasks is None else target.tasks
        is_used_or_alone = any(use.slots or counts[use.service, use.template] == 1 for use in target.copy.uses)
        marked.append(
            dataclasses.replace(target, is_current=target.is_current and is_used_or_alone, tasks=tuple(sorted(tasks)))
        )
    return marked


def _mounts_of_tasks(copy: Copy) -> set[tuple[str, str]]:
    """Return each task that was using this copy's data, with the source of its mount."""
    return {(task, use.template) for use in copy.uses for task in task_names([use])}


def dumping_service(point: Point, copy: Copy) -> str:
    """Return the name of the service that has made a dump; empty for any other copy."""
    uses = [use for use in copy.uses if use.slots] or copy.uses  # none has slots if the task had left its data
    writers = (use.service for use in uses if not use.read_only and copy.method == "dump")
    return next((name for name in writers if has_restore_command(point.services[name])), "")


def snapshot_step(
    play: Play, point: Point, targets: t.Sequence[RestoreTarget], environments: Environments | None = None
) -> SnapshotStep:
    """Build the step that restores one snapshot to all its targets. Raises Refused for a dump that cannot be restored correctly."""
    first = targets[0].copy
    name = dumping_service(point, first)
    data = [_volume_step(target, name) for target in targets]
    hooks = [hook for target in targets for hook in hooks_after_restore(play, point, target.copy)]
    step = SnapshotStep(first.snapshot, first.entry, data, other_content=targets[0].other_content, hooks=hooks)
    if not name:
        return dataclasses.replace(step, optional=targets[0].is_optional)
    command = restore_command(play, point, name, (environments or {}).get(name))
    if command.refusal:
        raise Refused(t"restore the dump of {point.describe(first)}", command.refusal)
    image = image_of(point, name, first)
    return dataclasses.replace(
        step, restore=command.script, image=image, user=command.user, environment=command.environment
    )


def _volume_step(target: RestoreTarget, dumped_by: str) -> VolumeStep:
    """Build the options for one volume or path. `dumped_by` names the service that has made the dump; empty for any other copy."""
    copy = target.copy
    return VolumeStep(
        kind=copy.kind,
        source=target.source,
        size=copy.size,
        allocated=copy.allocated,
        target=next((use.target for use in copy.uses if use.service == dumped_by and not use.read_only), ""),
        owner=copy.owner,
        mode=copy.mode,
        parents=copy.parents,
        route=[] if target.remote else copy.route,
        mount_point="" if target.remote else copy.mount_point,
        selinux_label="" if target.remote else copy.selinux_label,
        options=copy.options,
        labels=copy.labels,
        lineage="" if target.remote or copy.is_optional else copy.lineage,
        network=bool(target.remote),
        chosen=target.is_current,
        chosen_for=list(target.tasks or ()),
        excludes=copy.excludes,
        id_range="" if target.remote else copy.id_range,
        created=copy.created,
        directories=copy.directories,
        last_change=copy.last_change,
        unrecorded=target.is_unrecorded,
    )


def saved_image(point: Point, service: str, copy: Copy) -> SavedImage | None:
    """Return the saved image of a service, preferably the version of a copy's node. A dump gets only the one that has made it."""
    images = (image for image in point.images_of.get(service, ()) if image.id in copy.image_ids or not copy.image_ids)
    return max(
        images,
        key=lambda image: (image.matches(point.services[service].image), copy.node_id in image.node_ids),
        default=None,
    )


def image_of(point: Point, service: str, copy: Copy) -> str:
    """Return the image that restores and checks a copy. A saved one is named by its ID, because its tag may have moved."""
    saved = saved_image(point, service, copy)
    return saved.id if saved else point.services[service].image


def network_lines(point: Point, copies: t.Iterable[Copy]) -> list[str]:
    """Name the copies of network storage among these, which a restore leaves out."""
    lines = []
    for copy in copies:
        if not copy.is_network:
            continue
        variables = {"restore_data_network": "true", "swarm_recovery_point": copy.point or point.id}
        command = restore_data_command([copy.data], variables)
        lines.append(
            say.warning(t"{copy.data} is network storage, and is NOT restored. To replace its content: {command}")
        )
    return lines


@dataclasses.dataclass(kw_only=True)
class HostReports(Plan):
    """The report on what the hosts have restored, or would restore. Its failures concern whole hosts."""

    problems: list[str] = dataclasses.field(default_factory=list)  #: the single images and copies that have failed
    without_data: list[str] = dataclasses.field(default_factory=list)  #: the services that mount those copies
    undecided: list[UndecidedData] = dataclasses.field(default_factory=list)  #: those of them that need a choice
    in_use: list[UndecidedData] = dataclasses.field(default_factory=list)  #: those whose containers must stop first
    older: dict[str, str] = dataclasses.field(default_factory=dict)  #: a sentence on each service with older data


def is_carried_out(play: Play) -> bool:
    """Whether the run is confirmed and not in check mode, so that it goes on after its plan."""
    return bool(play.options.get("confirmed")) and not play.check


def describe(play: Play, name: str, steps: t.Mapping[str, HostSteps], *, is_done: bool) -> HostReports:
    """Build the report from a registered result of swarm_data_restore. Each host that has work and did not succeed is a failure."""
    described = HostReports()
    for host, own in steps.items():
        outcome = play.outcome(name, DataRestoreResult, host)
        if outcome.value:
            add_result(described, host, own, outcome.value, is_done=is_done, is_brief=is_carried_out(play))
        elif own.has_only_optional_work:
            missing = [*own.optional_paths, *(["its saved images"] if own.images else [])]
            described.lines.append(say.warning(t"{host} cannot get {', '.join(missing)}: {outcome.cause}"))
        elif (own.required_paths or own.routes) and not (own.snapshots or own.images):
            described.lines.append(
                say.warning(t"{host}: the sources of its bind mounts were not checked: {outcome.cause}")
            )
        else:
            described.failures.append(say.text(t"{host}: {outcome.cause or 'the host did not answer'}."))
    return described


def add_result(
    reports: HostReports,
    host: str,
    steps: HostSteps,
    result: DataRestoreResult,
    *,
    is_done: bool,
    is_brief: bool = False,
) -> None:
    """Add a host's result of swarm_data_restore to the report. With `is_brief`, one row counts the ordinary rows of a long plan."""
    reports.lines += _table_lines(host, steps, result, is_done=is_done, is_brief=is_brief)
    reports.problems += [say.text(t"{host}: {problem}") for problem in result.failed_images.values()]
    reports.lines += [say.warning(t"{host}: {problem}") for problem in result.skipped_images.values()]
    for data in result.data:
        if data.action == "postponed":
            continue
        name = str(LocalData(data.kind, data.source))
        if data.action != "failed":
            reports.older.update({} if data.action == "kept" else steps.older.get(name, {}))
            continue
        users = steps.users.get(name, [])
        subject = f"{name} of {', '.join(users)}" if users else name
        problem = say.text(t"{host}: {subject} {'was not' if is_done else 'cannot be'} restored. {data.problem}")
        if data.other_content:
            undecided = UndecidedData(
                host, LocalData(data.kind, data.source), data.other_content, users, steps.points[name]
            )
            is_spared = data.other_content.may_be_newer and steps.has_choice(data.source, "set_aside_unrelated")
            if is_spared or steps.has_choice(data.source, "fail"):
                reports.undecided.append(undecided)
                problem = str(undecided)
            elif data.other_content.containers and not data.other_content.can_wait:
                reports.in_use.append(undecided)
        if data.source in steps.optional_paths:
            reports.lines.append(say.warning(problem))
        else:
            reports.problems.append(problem)
            reports.without_data += users
    reports.lines += [say.prefixed(f"{host}: ", note) for note in result.notes]
    failed = [restored.source for restored in result.data if restored.action == "failed"]
    for path in result.missing_paths:
        if is_named(path, failed):
            continue
        users = steps.required_paths.get(path, [])
        reports.lines.append(
            say.warning(
                f"{host} lacks {path}, which the recovery point does not have. "
                f"{', '.join(users)} cannot start there until you put its content there. If it may be empty, create it, and "
                "list it under swarm_disposable_volumes in the inventory"
            )
        )


def _table_lines(host: str, steps: HostSteps, result: DataRestoreResult, *, is_done: bool, is_brief: bool) -> list[str]:
    """Return a line for each image, volume and path. A result repeats no row of the plan, unless it names previous data."""
    ordinary = []
    notable = []

    def line_of(verb: str, name: str, rest: str = "") -> str:
        row = {"NODE": host, "DATA": name, "RESULT" if is_done else "PLAN": say.join(" ", filter(None, (verb, rest)))}
        return with_brief(say.join(" ", filter(None, (f"{host}:", verb, name, rest))), row)

    images = dict.fromkeys(loaded for loaded in result.images if loaded not in result.failed_images)
    for image in images:
        ordinary.append(line_of("loaded" if is_done else "will load", f"image {image}"))
    counts = collections.Counter({"image": len(images)})
    for data in result.data:
        if data.action in ("postponed", "failed"):
            continue
        name = str(LocalData(data.kind, data.source))
        line = line_of(*_data_sentence(data, steps, is_done))
        is_plain = data.action == "restored" and (data.was_in_place or name not in steps.inconsistent)
        if data.set_aside or not (is_done or is_plain):
            notable.append(line)
        else:
            ordinary.append(line)
            counts[data.kind] += 1
    for path, target in result.created_paths.items():
        name = f"link {path} -> {target}" if target else f"empty directory {path}"
        line = line_of("created" if is_done else "will create", name)
        notable.append(detail(line) if is_done else line)
    if is_done:
        ordinary = condensed(ordinary)
    elif is_brief and len(ordinary) > _MOST_ROWS:
        summary = ", ".join(counted(number, kind) for kind, number in counts.items() if number)
        ordinary = condensed(ordinary, {"NODE": host, "DATA": summary, "PLAN": "will restore"})
    return [*ordinary, *notable]


def report_older_data(report: Plan, older: t.Mapping[str, str]) -> None:
    """Name the services that got older data in a final report, and in its verdict if it has one."""
    for name in sorted(older):
        line = say.warning(older[name])
        report.lines.append(detail(line) if report.verdict else line)
        report.verdict += [f"  {older[name]}"] if report.verdict else []


def has_work(play: Play, name: str) -> bool:
    """Whether any host has changed something in a registered result of swarm_data_restore, or would try to."""
    results = (outcome.value for outcome in play.outcomes(name, DataRestoreResult).values() if outcome.value)
    for result in results:
        if result.has_work or result.failed_images:
            return True
        if any(data.action != "kept" or data.was_postponed for data in result.data):
            return True
    return False


def _data_sentence(data: RestoredData, steps: HostSteps, is_done: bool) -> tuple[str, str, str]:
    """Say what happens to a volume or path, as the words before its name, the name, and the words after it."""
    name = str(LocalData(data.kind, data.source))
    if data.was_in_place:
        return "", name, "was put in place by an earlier run, and will NOT be restored again"
    if data.action == "kept":
        return "", name, _KEPT[data.kept_because].format("was" if is_done else "will be")
    line = steps.origins.get(name, "")
    if data.action == "overwritten":
        line += ", IN PLACE" + (". The excluded paths stay as they are" if name in steps.partial else "")
        line += f". What was written meanwhile is in {data.set_aside}" if data.set_aside else ""
    if data.action == "replaced":
        line += f"; its previous data is in {data.set_aside}" if is_done else ", and set its current data aside"
        if name in steps.partial:
            line += f". The excluded paths {'are' if is_done else 'will be'} ONLY in the data that is set aside"
    return "restored" if is_done else "will restore", name, line
