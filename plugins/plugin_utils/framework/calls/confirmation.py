# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a role that needs confirmation from changing anything without it.

A plan with an intent ends such a run, and tells the operator what would be done (output/plan_display.py). This guard does not
depend on that: it covers every task of the role and of the roles that it includes, before and after the plan.
"""

import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils.encoding import Json
from ....module_utils.errors import Refused, failure
from ..settings.resolver import Settings
from ..settings.specs import spec_of

#: These modules only read, or write a report. Any other one counts as changing a host, a swarm or a store.
UNGUARDED = frozenset(
    {
        "swarm_archive_info",
        "swarm_backup_info",
        "swarm_data_files_info",
        "swarm_history",
        "swarm_info",
        "swarm_join_token_info",
        "swarm_metrics",
        "swarm_quorum",
        "swarm_storage_info",
    }
)


def missing_confirmation(settings: Settings) -> str:
    """Return the name of the ROLE_confirmed variable that the running role or an including role still needs; else empty."""
    for role in reversed(settings.roles):
        variable = f"{role}_confirmed"
        if spec_of(variable) and not boolean(settings.get(variable), strict=False):
            return variable
    return ""


def run_guarded(task: t.Any, settings: Settings, run: t.Callable[[], Json]) -> Json:
    """Run the work of an action plugin. Without confirmation it runs in check mode, and fails if it predicts a change."""
    if task.check_mode or str(task.action).rpartition(".")[2] in UNGUARDED:
        return run()
    variable = missing_confirmation(settings)
    if not variable:
        return run()
    task.check_mode = True
    try:
        result = run()
    finally:
        task.check_mode = False
    if not result.get("changed"):
        return result
    cause = "it would make a change, and the run is not confirmed"
    refusal = Refused(f'run the step "{task.name}"', cause, f"Nothing was changed. Set {variable} to true to do it")
    return {**failure(refusal), "changed": False}
