# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the setup that schedule makes without schedule_inventory: the backup and the verification of the run's own project."""

import dataclasses
import json
import typing as t

from ....module_utils import say
from ...framework.planning.plan import Plan
from .installed import InstalledSchedule
from .invocation import Invocation
from .options import ScheduleOptions
from .trial import ScheduleTrial

VERIFY_BACKUP = "quorate.swarm.verify_backup"
_SUNDAY = {"systemd": "Sun 08:00", "cron": "0 8 * * 0"}
#: The journal then has the verdict of a run, instead of all its tasks.
SUMMARY = {"ANSIBLE_STDOUT_CALLBACK": "quorate.swarm.summary"}


@dataclasses.dataclass(kw_only=True)
class ProjectPlan(Plan):
    """The options that both jobs get in place of the defaults."""

    inventory: str
    user: str
    program: str
    directory: str
    environment: dict[str, t.Any]

    @classmethod
    def of(cls, options: ScheduleOptions, caller: Invocation | None) -> ProjectPlan:
        """Start the jobs as this run was started, except for the options that are given. `caller` is None for another host."""
        defaults = ScheduleOptions()
        given = cls(
            inventory=caller.inventory if caller else "",
            user=options.user,
            program=options.program,
            directory=options.directory,
            environment=options.environment,
        )
        if not caller or options.user not in (defaults.user, caller.user):
            return given
        return dataclasses.replace(
            given,
            user=caller.user or options.user,
            program=caller.program if caller.program and options.program == defaults.program else options.program,
            directory=options.directory or (caller.directory if caller.reads_own_configuration else ""),
            environment={**SUMMARY, "PATH": caller.path, **caller.environment, **options.environment},
        )


@dataclasses.dataclass(kw_only=True)
class VerificationPlan(Plan):
    """The options in which the verification's job differs from the backup's."""

    is_wanted: bool
    name: str
    calendar: str
    arguments: list[str]
    #: What the backup's job has shown, because that of the verification replaces the registered results.
    backup_run: ScheduleTrial | None = None
    gaps: list[str] = dataclasses.field(default_factory=list)

    @classmethod
    def of(
        cls, options: ScheduleOptions, installed: t.Iterable[InstalledSchedule], *, by_cron: bool, secondary: str
    ) -> VerificationPlan:
        """Plan a weekly verification of the `secondary` repository, if there is one: a disaster may leave no other.

        Another schedule replaces it only if that runs the same Ansible, because a former one may no longer start.
        """
        name = f"{options.name}-verification"
        others = [schedule for schedule in installed if schedule.name not in (options.name, name)]
        alike = [schedule.name for schedule in others if schedule.program == options.program]
        source = ["-e", json.dumps({"swarm_data_use_copy": secondary})]
        return cls(
            lines=[f"{alike[0]} already verifies the backups"] if alike else list(map(_other_ansible, others)),
            is_wanted=not (alike or options.playbook),
            name=name,
            calendar=options.verification_calendar or _SUNDAY["cron" if by_cron else "systemd"],
            arguments=[*map(str, options.arguments), *(source if secondary else ())],
        )


def _other_ansible(schedule: InstalledSchedule) -> str:
    removal = say.options({"schedule_name": schedule.name, "schedule_state": "absent"})
    return say.warning(
        t"{schedule.name} verifies with another Ansible, {schedule.program}, which may be too old. "
        t"To remove it, repeat this command with {removal}"
    )


@dataclasses.dataclass(kw_only=True)
class FirstRunsPlan(Plan):
    runs: list[ScheduleTrial]


def gaps_of(*, has_alerts: bool, has_offsite: bool) -> list[str]:
    """Warn of what a production setup lacks."""
    gaps = []
    if not has_alerts:
        gaps.append(say.warning("Nobody will hear of a failed backup. Set swarm_notify_urls and swarm_heartbeat_url"))
    if not has_offsite:
        gaps.append(
            say.warning("The backups would be lost with the controller. Add other storage to swarm_data_copies")
        )
    return gaps
