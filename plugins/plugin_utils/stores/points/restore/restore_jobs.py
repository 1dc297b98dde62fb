# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a restore into a running swarm treats the jobs and the broken services that mount its data. Pure.

Stopping and starting a service runs its tasks again. A finished seed job would overwrite what was just restored.
"""

import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.engine.model import is_job
from .....module_utils.engine.services.activity import Activity
from .....module_utils.engine.services.placement import is_active
from .....module_utils.engine.services.purpose import SCHEDULED, Purpose, is_scheduled, purpose_of
from .....module_utils.engine.services.running_tasks import is_restarted
from .....module_utils.workloads.overrides.parking_label import PARKED
from .....module_utils.workloads.overrides.registry import overrides_of
from .....module_utils.workloads.overrides.restoring_label import recorded_notes, restored_point
from ..sources.services import Service


@dataclasses.dataclass(frozen=True)
class Treatment:
    """Whether a restore stops one service, starts it again and waits for it. By default it is stopped, started and waited for."""

    stops: bool = True
    activity: str | None = None  #: for its step in swarm_data_services
    line: str = ""  #: for the plan
    is_obstacle: bool = False  #: whether it is a job that is working on the data


def treatment_of(service: Service, rerun: t.Container[str], *, is_bystander: bool) -> Treatment:
    """Decide how a restore treats one service.

    `rerun` is swarm_rerun_jobs. A bystander only shares data that is restored for another service.
    """
    facts = service.facts
    if restored_point(service.spec):
        return Treatment(activity=recorded_notes(service.spec).get("activity"))
    if facts.runs_to_completion:
        return _of_job(service, rerun)
    if PARKED in overrides_of(service.spec):  # it waits for this data
        return Treatment()
    if facts.may_have_finished:
        return _of_exited_service(service.name, rerun)
    if is_bystander and facts.activity in (Activity.FAILING, Activity.NEVER_STARTED):
        subject = f"service {service.name} does not work now ({facts.activity.value})"
        if not _has_task(service) and not is_restarted(service.spec, "failed"):
            return Treatment(stops=False, line=f"{subject}, and will not be started")
        return Treatment(activity=facts.activity.value, line=f"{subject}, and will not be waited for")
    may_finish = purpose_of(service.spec) is Purpose.UNCLEAR and service.name not in rerun
    return Treatment(activity=Activity.RUNNING.value if may_finish else None)


def _has_task(service: Service) -> bool:
    return any(map(is_active, service.facts.tasks))


def _of_exited_service(name: str, rerun: t.Container[str]) -> Treatment:
    if name in rerun:
        return Treatment(line=f"service {name} has exited, and will be started on the restored data")
    line = say.text(
        t"service {name} has exited with status 0, and will not be started, because it may be a finished job. "
        t"If it is a server, start it on the restored data: add {say.options({'swarm_rerun_jobs': name})}"
    )
    return Treatment(stops=False, line=say.warning(line))


def _of_job(service: Service, rerun: t.Container[str]) -> Treatment:
    name = service.name
    spec = service.spec
    if not is_job(spec) and is_restarted(spec, "complete"):  # its restart delay could end during the restore
        line = f"periodic job {name} will run once the data is in place, and its restart delay will begin anew"
        return Treatment(activity=Activity.RESTING.value, line=line)
    if not is_job(spec) and (name in rerun or PARKED in overrides_of(spec)):
        return Treatment(line=f"job {name} will run again, on the restored data")
    if service.facts.activity is Activity.RUNNING:
        return Treatment(stops=False, is_obstacle=True)
    if not is_job(spec) and _has_task(service):  # Swarm keeps trying it
        line = f"job {name} has not succeeded yet, and will be tried again on the restored data"
        return Treatment(activity=Activity.FAILING.value, line=line)
    if is_scheduled(spec):
        command = say.command(t"docker service update --detach --label-add {SCHEDULED}=false {name}")
        line = say.text(
            t"scheduled job {name} will be left alone. If it is due during the restore, suspend it first: {command}"
        )
        return Treatment(stops=False, line=line)
    how = "add " + say.options({"swarm_rerun_jobs": name})
    if is_job(spec):
        how = say.command(t"docker service update --detach --force {name}")
    line = say.text(t"job {name} will not run again. To run it on the restored data: {how}")
    return Treatment(stops=False, line=line)
