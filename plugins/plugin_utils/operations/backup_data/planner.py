# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the backup of every swarm's data and raft archive, as one recovery point for each swarm."""

import dataclasses

from ....module_utils import say
from ....module_utils.engine.services.storage import BACKUP
from ....module_utils.errors import Refused
from ....module_utils.file_names import point_directory
from ....module_utils.moment import moment_text
from ...framework.planning.plan import CHECK_HEALTH, Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.planning.swarms import describe_states, swarms_of
from ...stores.archives.sheet.facts import SwarmFacts
from ...stores.points.point.manifest import Point
from ...stores.points.runs import Run, overlap, this_run
from ...stores.points.sources.settings import Selector
from ...swarm.applications.check import Expected
from ...swarm.applications.phases import add_application_check
from .copy_lines import plan_lines
from .new_point import NewPoint
from .node_steps import NodeBackupStep, Room, node_steps
from .options import BackupDataOptions
from .oversights import label_notes
from .reminders import reminders_of, sheet_facts
from .report import BackupDataReport, report_run, unmatched_entries

PLANNER = Planner(settings=["data"], subject=EACH_SWARM)
#: The results that _opened_points() reads.
_OPENED = ("__backup_data_info", "__backup_data_plan", "__backup_data_searched", "__backup_data_opened")


@dataclasses.dataclass(kw_only=True)
class TransfersPlan(Plan):
    steps: dict[str, NodeBackupStep] = dataclasses.field(default_factory=dict)
    measuring: list[str] = dataclasses.field(default_factory=list)  #: the hosts that measure their new data first


@dataclasses.dataclass(kw_only=True)
class BackupDataPlan(Plan):
    managers: dict[str, str]  #: the cluster ID of each manager that is archived
    directories: dict[str, str]  #: where it keeps that archive
    run: Run
    #: By manager, the hosts that need a store.
    uploading: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    #: The bind mounts that each host looks for.
    searches: dict[str, list[str]] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(kw_only=True)
class ManifestsPlan(Plan):
    steps: dict[str, Point] = dataclasses.field(default_factory=dict)  #: by the manager that stands for each swarm
    sheets: dict[str, SwarmFacts] = dataclasses.field(default_factory=dict)  #: likewise, if it was archived


def _new_points(play: Play, run: Run, began: float) -> tuple[list[NewPoint], dict[str, str]]:
    """Return the point of each swarm that can have one, and the problem of each other swarm, by cluster ID.

    Raises Refused instead of a problem in the settings of the only swarm.
    """
    swarms = swarms_of(play.infos)
    points = []
    problems = {}
    for swarm in swarms:
        problem = overlap(run, swarm.infos, "back up data") or swarm.problem
        if problem or not swarm.host:
            problems[swarm.cluster_id] = say.text(t"{problem}")
            continue
        try:
            _check_options(play.adopt_settings(swarm.infos, must_agree=False).options_for(BackupDataOptions))
            points.append(NewPoint(play, swarm, moment_text(began)))
        except Refused as error:
            if len(swarms) == 1:
                raise
            problems[swarm.cluster_id] = str(error)
    return points, problems


def _check_options(options: BackupDataOptions) -> None:
    Selector.parse(options.give_up, "backup_data_give_up")
    if options.kept_copy_days < 1:
        raise Refused("back up data", f"backup_data_kept_copy_days is {options.kept_copy_days}", "Set it to 1 or more")


def _opened_points(play: Play) -> list[NewPoint]:
    """Return the planned points whose repository is open."""
    planned = play.required("plan", BackupDataPlan)
    opened = play.outcomes("opened", object)
    points, dummy = _new_points(play, planned.run, planned.decided_at)
    return [point for point in points if point.manager in planned.managers and opened[point.manager].succeeded]


@PLANNER.phase(required=["__backup_data_info"], compared=["repository"])
def plan(play: Play) -> BackupDataPlan:
    """Choose the manager to archive in each swarm, and the nodes that upload data. Raises Refused if nothing is selected."""
    run = this_run("backup_data", play.infos)
    points, problems = _new_points(play, run, play.now)
    if not points:
        if refusal := overlap(run, play.infos, "back up data"):
            raise refusal
        causes = say.join("; ", problems.values()) or describe_states(play.infos)
        raise Refused("back up data", t"no swarm can be used ({causes})", t"To find out why: {CHECK_HEALTH.command}")
    if all(point.selects_nothing for point in points):
        remedy = say.text(
            t"Give services the label {BACKUP}=true. Or, to back up all data, add {say.options({'swarm_data_select': 'all'})}"
        )
        skipped = [say.text(t"skipped {line}") for point in points for line in point.selection.skipped]
        labels = [note for point in points for note in label_notes(point.selection.swarm)]
        reasons = say.join("; ", [*unmatched_entries(points), *labels, *skipped])
        raise Refused("back up data", "no data is selected" + (say.text(t" ({reasons})") if reasons else ""), remedy)
    decided = BackupDataPlan(managers={}, directories={}, run=run)
    for point in points:
        decided.managers[point.manager] = point.cluster_id
        decided.directories[point.manager] = point_directory(point.shared.swarm_backup_directory)
        busy_hosts = (point.selection.swarm.hosts[node_id] for node_id in point.busy_nodes)
        decided.uploading[point.manager] = sorted({*busy_hosts, *point.selection.searches})
        decided.searches.update(point.selection.searches)
        if play.check:
            decided.lines += plan_lines(point)
        decided.lines += [say.warning(image.limitation) for image in point.images.images.values() if image.limitation]
    return decided


@PLANNER.phase(required=_OPENED, optional=["__backup_data_measured"])
def transfers(play: Play) -> TransfersPlan:
    """Assign each node its uploads, now that the lineages are known from the repository."""
    decided = TransfersPlan()
    for point in _opened_points(play):
        decided.steps.update(node_steps(point))
        decided.measuring += Room(point).hosts_sharing_room
    return decided


@PLANNER.phase(required=[*_OPENED, "__backup_data_archived", "__backup_data_fetched", "__backup_data_saved"])
def manifests(play: Play) -> ManifestsPlan:
    """Build each swarm's manifest from its archive and the snapshots that its nodes have stored."""
    decided = ManifestsPlan()
    for point in _opened_points(play):
        manifest = point.manifest()
        fingerprints = [reminder.fingerprint for reminder in reminders_of(play, point)]
        decided.steps[point.manager] = dataclasses.replace(manifest, reminders=fingerprints).with_outlines()
        if sheet := sheet_facts(play, point):
            decided.sheets[point.manager] = sheet
    return decided


def expected_applications(play: Play) -> Expected:
    """Select the swarms for the application check: those in which containers may have been paused."""
    return Expected(swarms=list(play.required("plan", BackupDataPlan).managers.values()))


add_application_check(PLANNER, expected_applications, required=["__backup_data_info", "__backup_data_plan"])


@PLANNER.phase(
    required=[
        *_OPENED,
        "__backup_data_archived",
        "__backup_data_saved",
        "__backup_data_stored",
        "__backup_data_copied",
        "__swarm_applications",
        "__swarm_now_running",
    ],
    compared=["repository"],
)
def report(play: Play) -> BackupDataReport:
    """Report the recovery point of each swarm. Anything that is selected and not in it fails the run."""
    planned = play.required("plan", BackupDataPlan)
    points, problems = _new_points(play, planned.run, planned.decided_at)
    return report_run(play, points, problems)
