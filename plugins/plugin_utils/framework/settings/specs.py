# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documented variables: those of each role, and those that all operations share."""

import functools
import typing as t
from pathlib import Path

from ansible.module_utils.common.yaml import yaml_load

ROLES = Path(__file__).parents[4] / "roles"
#: The role with the settings that all operations share.
SHARED_ROLE = "swarm"
#: For each role, the roles with a playbook that it includes.
INCLUDED_ROLES = {
    "drain_managers": ("move_data",),
    "maintain": ("backup", "health", "move_data", "rebalance"),
    "rebalance": ("move_data",),
    "remove_node": ("move_data",),
    "renew_trust": ("backup",),
    "repair": ("backup", "rejoin_manager"),
    "report": ("health",),
}
#: Variables of a host that say how its swarm knows it, or what it should be there.
HOST_VARIABLES = frozenset(
    "ansible_host health_reboot_command swarm_advertise_address swarm_availability swarm_labels swarm_zone "
    "swarm_listen_address swarm_data_path_address".split()
)


@functools.cache
def _entry_points(role: str) -> dict[str, t.Any]:
    text = (ROLES / role / "meta/argument_specs.yml").read_text(encoding="utf-8")
    return dict(yaml_load(text)["argument_specs"])


@functools.cache
def options_of(role: str, *entry_points: str) -> dict[str, t.Any]:
    """Return the specification of a role's variables; by default of all entry points."""
    return {
        name: option
        for entry_point in entry_points or _entry_points(role)
        for name, option in _entry_points(role)[entry_point].get("options", {}).items()
    }


@functools.cache
def spec_of(name: str) -> dict[str, t.Any]:
    """Return the specification of a variable, which is empty if no role documents it."""
    # The name of a variable starts with that of its role, except for one of the shared role.
    roles = [role.name for role in ROLES.iterdir() if f"{name}_".startswith(f"{role.name}_")]
    for role in (*roles, SHARED_ROLE):
        if name in options_of(role):
            return dict(options_of(role)[name])
    return {}
