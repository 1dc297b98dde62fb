# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan for hosts that are not in the play, and that the tasks in roles/swarm/tasks/delegated reach by delegation.

A role lists them in the fact __swarm_delegates. Where the hosts of the play register __ROLE_NAME, a loop over the delegates
registers __swarm_NAME_delegated. Planners see both alike.
"""

import typing as t

from ....module_utils.encoding import Json

#: The operations whose roles all set the fact first. For any other it may be left over from an earlier role.
_OPERATIONS = frozenset({"bring_nodes_back", "move_manager", "recover_quorum", "restore"})


def requested(operation: str, task_vars: t.Mapping[str, t.Any]) -> list[str]:
    """Return the hosts outside the play that the running role reaches by delegation."""
    return list(task_vars.get("__swarm_delegates", ())) if operation in _OPERATIONS else []


def answers(name: str, variables: t.Iterable[t.Mapping[str, t.Any]], delegates: t.Container[str]) -> Json:
    """Return the latest result of each delegate for a name such as `info`, from the variables of the hosts that run the tasks."""
    results = (
        result for known in variables for result in known.get(f"__swarm_{name}_delegated", {}).get("results", ())
    )
    return {result["__swarm_delegate"]: result for result in results if result["__swarm_delegate"] in delegates}
