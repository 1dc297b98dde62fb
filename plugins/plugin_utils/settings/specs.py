# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documented variables: those of each role, and those of the site, which all operations share."""

from __future__ import annotations

import functools
import typing as t
from pathlib import Path

from ansible.module_utils.common.yaml import yaml_load

from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.old_variables import OLD_NAMES

ROLES = Path(__file__).parents[3] / "roles"
#: The role with the settings of a site.
SITE = "swarm"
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
    """Return the specification of a role's variables, without their old names; by default of all entry points."""
    old = {row.name for row in OLD_NAMES}
    return {
        name: option
        for entry_point in entry_points or _entry_points(role)
        for name, option in _entry_points(role)[entry_point].get("options", {}).items()
        if name not in old
    }


@functools.cache
def spec_of(name: str) -> dict[str, t.Any]:
    """Return the specification of a variable, which is empty if no role documents it."""
    for role in ROLES.iterdir():
        if f"{name}_".startswith(f"{role.name}_") and name in options_of(role.name):
            return dict(options_of(role.name)[name])
    return {}
