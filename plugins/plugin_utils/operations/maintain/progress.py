# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from the registered results how far a maintenance run has got."""

import dataclasses

from ....module_utils import say
from ....module_utils.moment import moment
from ....module_utils.results.backup_info import BackupInfo
from ....module_utils.results.maintenance import MaintenanceResult
from ...framework.planning.plan import Play
from ...stores.archives.results import BackupReport, SwarmBackup
from .model import Checked, MaintainPlan, RehearsalPlan

#: The results that MaintenanceProgress reads. A host registers them when its turn comes.
NODE_RESULTS = (
    "__maintain_prepared",
    "__maintain_begun",
    "__maintain_mounted",
    "__maintain_ended",
    "__maintain_containers",
    "__maintain_checked",
)


@dataclasses.dataclass(frozen=True)
class FailedTask:
    """The fields of ansible_failed_task that identify the task."""

    name: object = None
    action: object = None


class MaintenanceProgress:
    """The results of the tasks that maintain one host."""

    def __init__(self, play: Play, host: str) -> None:
        self._play = play
        self._host = host
        self._prepared = play.outcome("prepared", object, host)
        self._begun = play.outcome("begun", MaintenanceResult, host)
        self._ended = play.outcome("ended", MaintenanceResult, host)
        self._containers = play.outcome("containers", object, host)
        self._checked = play.outcome("checked", Checked, host).value

    @property
    def has_started(self) -> bool:
        return not (self._prepared.skipped and self._begun.skipped)

    @property
    def has_succeeded(self) -> bool:
        return self._ended.succeeded and not self._containers.cause

    @property
    def awaits_check(self) -> bool:
        """Whether the host is back in service, and the applications have not been checked since."""
        return self.has_succeeded and self._checked is None

    def broken_applications(self, cluster_id: str) -> list[str]:
        """Return a failure for each application that worked before the run, and not after the maintenance of this host."""
        return self._checked.broken.get(cluster_id, []) if self._checked else []

    def failure(self) -> str:
        """Return why the maintenance of the host failed."""
        if missing := missing_mounts(self._play, self._host):
            return f"{', '.join(missing)} is not mounted any more, so tasks would start without their data"
        for outcome in (self._prepared, self._begun, self._ended, self._containers):
            if outcome.cause:
                return outcome.cause
        cause = self._play.outcome("ansible_failed_result", object, self._host).cause
        if not cause:
            return "its host became unreachable, or left the play with an error above"
        task = self._play.outcome("ansible_failed_task", FailedTask, self._host).read_as(FailedTask)
        name = task.name or task.action
        return say.text(t"the task '{name}' failed: {cause}") if name else cause

    def outages(self) -> dict[str, float]:
        """Return the seconds without a running task, by service. The drain saw only the start of outages that lasted until the end."""
        begun = self._begun.value
        ended = self._ended.value
        during_drain = begun.drained.interrupted if begun and begun.drained else []
        until_end = ended.interrupted if ended else []
        seconds: dict[str, float] = {}
        for outage in (*during_drain, *until_end):
            seconds[outage.name] = max(outage.seconds, seconds.get(outage.name, 0))
        return dict(sorted(seconds.items()))


def missing_mounts(play: Play, host: str) -> list[str]:
    return [item.loop_item(str) for item in play.outcome("mounted", object, host).items if item.failed]


def is_out_of_time(decided: MaintainPlan, minutes: float, now: float) -> bool:
    """Whether the minutes that the run may take have passed; 0 is no limit."""
    return 0 < minutes * 60 <= now - moment(decided.run)


def backups(play: Play) -> list[SwarmBackup]:
    """Return the outcome of the backup for each swarm; empty if the backup of this run has left no report."""
    report = play.outcome("backup_result", BackupReport).value
    if report is None or report.decided_at < play.required("plan", MaintainPlan).decided_at:
        return []
    return report.swarms


def backup_problems(play: Play) -> dict[str, str]:
    """Return an error for each swarm whose backup or test restore has failed or is missing, by cluster ID."""
    problems = {
        cluster_id: say.text(t"{say.swarm(cluster_id)} was not backed up: {cause}")
        for cluster_id, cause in _without_backup(play).items()
    }
    rehearsals = play.outcome("rehearsal", RehearsalPlan).value or RehearsalPlan()
    for host, rehearsal in rehearsals.steps.items():
        outcome = play.outcome("rehearsed", BackupInfo, host)
        if outcome.value and outcome.value.archives:
            problem = outcome.value.archives[0].problem
        else:
            problem = outcome.cause or f"{host} did not run it"
        if problem:
            cluster_id = rehearsal.cluster_id
            engine = ", ".join(rehearsal.packages)
            problems[cluster_id] = say.text(
                t"{say.swarm(cluster_id)} failed the test restore on the new engine ({engine}): {problem}"
            )
    return problems


def _without_backup(play: Play) -> dict[str, str]:
    """Return why a swarm has no good backup, by cluster ID. One that only resumes unfinished nodes needs none."""
    decided = play.required("plan", MaintainPlan)
    reported = {swarm.cluster_id: swarm for swarm in backups(play) if swarm.cluster_id}
    causes = {cluster_id: swarm.problem or "" for cluster_id, swarm in reported.items() if not swarm.good}
    if reported:
        why_missing = "the backup has left it out. Unset backup_cluster_id, and check that its managers answer"
    else:
        why_missing = play.outcome("ansible_failed_result", object).cause or "the backup has ended without a report"
    for host, step in decided.nodes.items():
        if host not in decided.turns["begun"] and step.cluster_id not in reported:
            causes[step.cluster_id] = why_missing
    return causes
