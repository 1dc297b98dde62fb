# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check in advance that the backup at the end of the run is possible."""

import dataclasses
import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ....module_utils import say
from ....module_utils.engine.quorum import quorum_health, stop_reasons
from ....module_utils.errors import Refused
from ....module_utils.workloads.other_runs import run_in_progress
from ...framework.planning.options.backup import BackupOptions
from ...framework.planning.plan import Play
from ...framework.planning.swarm_workloads import workloads_of
from ...framework.planning.swarms import Swarm
from ...framework.settings.specs import options_of
from ...stores.archives.manager_choice import choose
from ...stores.archives.protection import protected_copy_plan


def require_possible_backup(play: Play, swarm: Swarm, attempted: str) -> None:
    """Raise Refused if the settings of the role backup, or swarm_copies, do not allow a backup of this swarm."""
    protected_copy_plan(play, str(swarm.host), swarm.view.nodes)
    of_backup = dataclasses.replace(play, options={**play.options, **_backup_options(play, str(swarm.host), attempted)})
    options = of_backup.options_for(BackupOptions)
    problem = _problem(of_backup, swarm, options)
    if not problem:
        return
    remedy = "Nothing was changed"
    if options.method == "cold":
        remedy += ". For a backup that stops nothing, add " + say.options({"backup_method": "hot"})
    raise Refused(attempted, t"the backup afterwards would fail: {problem}", remedy)


def _backup_options(play: Play, host: str, attempted: str) -> dict[str, t.Any]:
    """Read the variables of the role backup, and return them without their prefix. Raises Refused for an invalid one."""
    if play.settings is None or play.settings.read is None:
        return {}
    specs = options_of("backup", "main")
    given = {name: play.settings.read(host, name) for name in specs}
    checked = ArgumentSpecValidator(specs).validate({name: value for name, value in given.items() if value is not None})
    if checked.error_messages:
        raise Refused(attempted, say.quoted("; ".join(checked.error_messages)), "Nothing was changed")
    return {name.removeprefix("backup_"): value for name, value in checked.validated_parameters.items()}


def _problem(play: Play, swarm: Swarm, options: BackupOptions) -> str:
    """Return why the swarm cannot be backed up now; empty if it can."""
    if unknown := [host for host in options.hosts if host not in play.infos]:
        return f"{', '.join(unknown)} is named for it, but is not a manager of this play"
    choice = choose(swarm, play)
    if choice.swarm.problem or choice.method != "cold":
        return choice.swarm.problem.rstrip(".")
    nodes = swarm.view.nodes
    if other_run := run_in_progress("stop a manager", nodes, workloads_of(play, swarm.view, ()).services, play.now):
        return other_run.cause
    health = quorum_health(nodes)
    if options.allow_control_plane_outage and health.reachable == health.managers <= 2:
        return ""
    return say.join("; ", (reason.message for reason in stop_reasons(nodes, [choice.swarm.view.node_id])))
