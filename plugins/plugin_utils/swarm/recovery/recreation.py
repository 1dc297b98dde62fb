# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the manager that recreates objects, and describe its results, for bring_back and replay."""

import dataclasses

from ....module_utils import say
from ....module_utils.engine.services.host_storage import HostStorage
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged
from ....module_utils.results.archive_fetch import FetchedArchive
from ....module_utils.results.bring_back import BringBackResult, ObjectOutcome, SwarmObject
from ...framework.planning.lines import detail, with_brief
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import NO_ANSWER, Plan, Play
from ...framework.planning.swarms import Swarm, quorate_swarms
from ...stores.points.restore.lost_swarm import DataPlan
from ..applications.check import FINISH_RESTORE, Expected

RUN_AGAIN = "Run again to finish."


@dataclasses.dataclass(kw_only=True)
class RecreationPlan(Plan):
    host: str  #: the manager that creates the objects
    cluster_id: str  #: its swarm
    keys_of: str  #: the swarm whose unlock keys it needs, or `any`
    volumes: dict[str, list[str]]  #: the volume names on each node that responded, by node ID
    host_storage: list[HostStorage] = dataclasses.field(default_factory=list)
    has_archive: bool = False  #: whether the objects come from an archive, and not from the manager's log
    read_specs: bool = False  #: whether the plan of the data needs the specs of the archive's services
    nodes: dict[str, str] = dataclasses.field(default_factory=dict)  #: new host names by former ones
    data: DataPlan = dataclasses.field(default_factory=DataPlan)  #: what is restored before services are created
    at: str = ""  #: the point in time in the log or the archive
    names_point: bool = False  #: whether that is a recovery point instead
    restored: list[str] = dataclasses.field(default_factory=list)  #: the mounts whose data a backup replaces
    kept_data: list[str] = dataclasses.field(
        default_factory=list
    )  #: what a named recovery point has, and is not restored
    point: str = ""  #: the ID of that point


@dataclasses.dataclass(kw_only=True)
class Preview(Plan):
    missing: bool = False  #: whether there are objects to create or change
    restore_data: bool = False


def only_swarm(play: Play, attempted: str) -> Swarm:
    """Return the swarm of the play. Raises Refused unless exactly one has a quorum."""
    swarm, *others = quorate_swarms(attempted, play.infos).values()
    if others:
        hosts = ", ".join(str(found.host) for found in (swarm, *others))
        remedy = f"Choose the swarm: add --limit with one of {hosts}, and the other hosts of its swarm"
        raise Refused(attempted, f"this play has {len(others) + 1} swarms", remedy)
    return swarm


def choose_manager(play: Play, attempted: str) -> RecreationPlan:
    """Choose the manager that creates the objects. The one with the archive is preferred, which saves a transfer."""
    swarm = only_swarm(play, attempted)
    volumes = {
        info.node_id: info.facts.volumes
        for info in play.infos.values()
        if info.node_id and info.facts.volumes is not None
    }
    plan = RecreationPlan(host=str(swarm.host), cluster_id=swarm.cluster_id, keys_of=swarm.cluster_id, volumes=volumes)
    plan.host_storage = [info.facts.applications.storage for info in swarm.infos.values() if info.facts.applications]
    if play.shared.swarm_archive:
        plan.keys_of = "any"
        plan.has_archive = True
        archive_host = play.shared.swarm_archive_on or ""
        if archive_host in swarm.infos and swarm.infos[archive_host].state == "manager":
            plan.host = archive_host
    return plan


def manager_outcome(play: Play, name: str) -> Outcome[BringBackResult]:
    """Return a registered result of swarm_bring_back on the manager that creates the objects."""
    host = play.required("plan", RecreationPlan).host
    return play.outcomes(name, BringBackResult).get(host, Outcome(BringBackResult, NO_ANSWER))


def _has_archive(play: Play) -> bool:
    return bool(play.shared.swarm_archive) or play.required("plan", RecreationPlan).has_archive


def dry_run(play: Play) -> Outcome[BringBackResult]:
    """Return the outcome of swarm_bring_back in check mode, or the failure that kept the archive from reaching its host."""
    if _has_archive(play):
        for name in ("archive_taken", "archive_here"):
            transfer = manager_outcome(play, name)
            if transfer.failed:
                return transfer
    return manager_outcome(play, "found")


def source_lines(play: Play, result: BringBackResult) -> list[str]:
    """Return a line that names the source archive and its swarm. Empty if the source is a manager's log."""
    source = result.source_cluster_id
    if not _has_archive(play) or not source:
        return []
    plan = play.required("plan", RecreationPlan)
    fetched = play.outcome("archive_taken", FetchedArchive, plan.host).value
    name = fetched.name if fetched else play.shared.swarm_archive
    if source == plan.cluster_id:
        return [with_brief(f"Archive {name} of this swarm ({source})", f"Archive {name} of this swarm")]
    return [f"Archive {name} of another swarm ({source}; this is {plan.cluster_id})"]


def planned_details(entry: ObjectOutcome) -> list[str]:
    """Describe the substitutions in a service, and where its tasks will start."""
    details = [say.text(t"will use {text}") for text in entry.substitutions]
    if entry.was_failing:
        details.append("did not work before either, and will not be waited for")
    if entry.stops_first:
        details.append("has local data, so all its tasks will stop before the new ones start")
    details += [say.text(t"{'when started' if entry.held else 'will start'}: {text}") for text in entry.data]
    details += [say.text(t"will no longer mount {text}. What it wrote there stays there") for text in entry.left_data]
    if entry.cannot_run:
        details.append(say.text(t"CANNOT RUN: {entry.cannot_run}"))
    lines = [say.text(t"{name_of(entry)} {text}") for text in details]
    if entry.runs_early and not entry.held:
        lines.append(say.warning(f"the periodic job {entry.name} will run again at once, outside its schedule"))
    return lines


def unfinished_work(result: BringBackResult) -> list[str]:
    """Return a plan line on the leftovers of an interrupted run that this run will remove, if there are any."""
    left = [f"the temporary placement of {name_of(entry)}" for entry in result.objects if entry.resumed]
    left += ["the pause of node " + say.node(name) for name in result.resumed_nodes]
    return [say.text(t"Will finish an earlier run, and remove {say.join(', ', left)}.")] if left else []


def omissions(result: BringBackResult) -> list[str]:
    """List the requested objects that are not created, each with a remedy."""
    lines = [
        say.text(t"{name_of(entry)}: LEFT OUT, {_left_out(entry.reason, selector_of(entry))}")
        for entry in result.left_out
    ]
    lines += [
        f"{name_of(entry)}: exists with ANOTHER VALUE, which it keeps. For the old value, give bring_back_at"
        for entry in result.replaced
    ]
    return lines


def _left_out(reason: str, selector: str) -> str:
    """Explain a reason for which swarm_bring_back has left an object out."""
    option = say.options({"bring_back": selector})
    reasons = {
        "job": "because a job would run again. To create it, add " + say.options({"replay_only": selector}),
        "finished": "because this finished job would run again. To create it, add " + option,
        "excluded": "by replay_except",
        "no_data": "because its data was not restored",
        "ingress": "because this swarm has another ingress network, which published ports use. To replace that, remove it first",
        "cluster_volume": "because cluster volumes are not recreated. Create it by hand",
        "setting": "and differs in this swarm. Set it by hand",
        "removed_separately": "because it was not removed together with its stack",
        "restoring": "and STOPPED, because restore_data has not finished. Run restore_data again",
    }
    return reasons[reason]


def result_lines(play: Play, result: BringBackResult) -> list[str]:
    """Describe the outcome for each object."""
    lines = [detail(line) for line in source_lines(play, result)]
    for entry in result.objects:
        is_notable = entry.created is False or entry.substitutions or entry.differences or entry.cannot_run
        lines.append(status_line(entry) if is_notable else detail(status_line(entry)))
        if entry.created is not False and not entry.held:
            lines += [say.text(t"{name_of(entry)}: {text}") for text in entry.data]
    return [*lines, *omissions(result)]


def verdict(result: BringBackResult) -> str:
    """Say which objects were created, reverted or started, and which were not."""
    outcomes: dict[str, list[str]] = {"Created": [], "Reverted": [], "Started": [], "Could not create or revert": []}
    for entry in result.objects:
        if entry.created is False:
            outcomes["Could not create or revert"].append(name_of(entry))
        elif entry.created:
            outcomes["Reverted" if entry.exists else "Created"].append(name_of(entry))
        elif (entry.released or entry.resumed) and not entry.cannot_run:
            outcomes["Started"].append(name_of(entry))
    outcomes["Left out"] = [name_of(entry) for entry in result.left_out]
    sentences = [f"{verb} {abridged(names)}." for verb, names in outcomes.items() if names]
    return " ".join(sentences) or "No object was created."


def status_line(entry: ObjectOutcome) -> str:
    """Describe the outcome for one object. It says "as it was" only if nothing differs."""
    done = "reverted" if entry.exists else "created"
    if entry.created is False:
        return f"{name_of(entry)}: NOT {done.upper()}"
    if entry.created is None:
        done = "started" if (entry.released or entry.resumed) and not entry.differences else "exists"
    remarks = [say.text(t"with {text}") for text in entry.substitutions]
    if entry.held:
        remarks.insert(0, "without tasks until a run with " + say.options({"replay_start": "true"}))
    if entry.differences:
        remarks.append(f"but differs in {', '.join(entry.differences)}")
    if entry.cannot_run:
        remarks.append(say.text(t"but CANNOT RUN: {entry.cannot_run}"))
    if not remarks:
        remarks.append("to its former version" if done == "reverted" else "as it was")
    return f"{name_of(entry)}: {done} " + say.join("; ", remarks)


def name_of(entry: SwarmObject) -> str:
    return f"{entry.kind[:-1]} {entry.name}"


def selector_of(entry: SwarmObject) -> str:
    """Return the `KIND/NAME` that selects an object in an option."""
    return f"{entry.kind[:-1]}/{entry.name}"


def expected_applications(play: Play) -> Expected:
    """Expect the services that this or an earlier run has created or started to work, and none to be left stopped."""
    found = manager_outcome(play, "found").read_as(BringBackResult)
    made = manager_outcome(play, "made").value
    objects = made.objects if made else ()
    entries = [entry for entry in objects if entry.kind == "services"]
    excused = {entry.name: "it did not work before either" for entry in entries if entry.was_failing}
    excused.update({entry.name: "replay_start is false" for entry in entries if entry.held})
    entries = [entry for entry in entries if not entry.was_failing]
    started = [entry.name for entry in entries if not entry.held and (entry.created or entry.released or entry.resumed)]
    excused.update({rival.name: "it was in the way" for rival in found.in_the_way if not rival.returns})
    left_out = {entry.name for entry in found.left_out if entry.kind == "services"}
    requested = [name for name in found.services if name not in left_out]
    return Expected(
        swarms=[play.required("plan", RecreationPlan).cluster_id],
        services=[*started, *requested, *found.lacking_tasks, *left_stopped(found)],
        may_have_no_replicas=True,
        read_paths=play.required("plan", RecreationPlan).data.read_paths,
        excused_services=excused,
    )


def left_stopped(result: BringBackResult) -> list[str]:
    """Return the names of the requested services that an unfinished restore_data keeps stopped."""
    return [entry.name for entry in result.left_out if entry.reason == "restoring"]


def left_stopped_failures(result: BringBackResult) -> list[str]:
    """Return a failure for each requested service that an unfinished restore_data keeps stopped.

    For a run that has nothing to do, and so may end without the check of the applications.
    """
    return [say.text(t"Service {name} is stopped. {FINISH_RESTORE}.") for name in left_stopped(result)]
