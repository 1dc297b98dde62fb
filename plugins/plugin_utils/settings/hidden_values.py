# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the user's settings that some steps of a run would not see.

Ansible ranks a role's own defaults above those of a role that wraps it. Our roles keep their defaults all the same: without
them, any unrelated role of the play that has a backup_keep would decide which archives are deleted.
"""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.template import Templar

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime import ansible_internals
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.specs import (
    HOST_VARIABLES,
    SHARED_ROLE,
    options_of,
)

#: For each role, the roles with a playbook that it includes.
INCLUDED_ROLES = {
    "drain_managers": ("move_data",),
    "maintain": ("backup", "health", "move_data", "rebalance"),
    "rebalance": ("move_data",),
    "remove_node": ("move_data",),
    "renew_trust": ("backup",),
    "repair": ("backup", "rejoin_manager"),
    "report": ("health",),
    "restore": ("rotate_unlock_key",),
}


def wrapper_options(task: t.Any, settings: Settings) -> dict[str, t.Any]:
    """Return the value of each option that has a default in a wrapper role. Raises Refused."""
    role = settings.roles[0]
    options = {name for owner in (role, *INCLUDED_ROLES.get(role, ())) for name in options_of(owner, "main")}
    options.difference_update(settings.get("swarm_unrelated_variables"))
    defaults = {name: value for name, value in ansible_internals.wrapper_defaults(task).items() if name in options}
    if not defaults:
        return {}
    variables = ansible_internals.variables_with_defaults(task, settings.variables["inventory_hostname"], defaults)
    templar = Templar(loader=task.get_loader(), variables=variables)
    values = {}
    for name in defaults:
        try:
            values[name] = templar.template(variables[name])
        except AnsibleError as error:
            raise Refused(f"read {name}", str(error), "Correct it in the defaults of your role") from None
    return values


def host_variables_of_play(settings: Settings) -> dict[str, t.Any]:
    """Return the variables such as swarm_zone that the play or a role sets. A planner reads hostvars, which lacks them."""
    variables = settings.variables
    inventory = ansible_internals.raw_host_variables(variables, variables["inventory_hostname"])
    values = {}
    for name in sorted(HOST_VARIABLES.difference(settings.get("swarm_unrelated_variables"))):
        if name.startswith("swarm_") and variables.get(name) != inventory.get(name):
            try:
                values[name] = settings.template(variables[name])
            except AnsibleUndefinedVariable:
                settings.warn(f"{name} is ignored, because its value uses an undefined variable.")
    return values


def warn_of_manager_settings(settings: Settings, hosts: t.Sequence[str]) -> None:
    """Warn if a host that is no manager plans for these hosts, and lacks settings that the inventory gives the managers."""
    variables = settings.variables
    planning_host = variables["inventory_hostname"]
    managers = [host for host in variables["groups"].get(settings.get("swarm_managers_group"), ()) if host in hosts]
    if not managers or planning_host in managers:
        return
    own = ansible_internals.raw_host_variables(variables, planning_host)
    theirs = ansible_internals.raw_host_variables(variables, managers[0])
    options = [name for role in (*settings.roles, SHARED_ROLE) for name in options_of(role)]
    if unseen := sorted({name for name in options if name in theirs and name not in own}):
        settings.warn(
            f"The plan uses the variables of {planning_host}, the first host of the play, which lacks these settings of "
            f"{managers[0]}: {', '.join(unseen)}. Name the managers first in 'hosts', or set them for all hosts."
        )
