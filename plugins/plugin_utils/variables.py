# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables that an operator sets: those of a role, and those of the site, which all operations share."""

from __future__ import annotations

import functools
import re
import typing as t
from pathlib import Path

from ansible.module_utils.common.yaml import yaml_load

ROLES = Path(__file__).parents[2] / "roles"
#: The role with the settings of a site.
SITE = "swarm"
#: Variables of a host that say how its swarm knows it, or what it should be there.
HOST_VARIABLES = frozenset(
    "ansible_host health_reboot_command swarm_advertise_address swarm_availability swarm_labels swarm_zone "
    "swarm_listen_address swarm_data_path_address".split()
)
#: The modules that stop or move tasks.
_WITH_VOLUMES = frozenset("backup bring_back hold maintenance node rebalance recover restore unpark".split())
#: Options of modules that a site sets once: the variable, and the modules that have the option.
SITE_OPTIONS: dict[str, tuple[str, frozenset[str]]] = {
    "service_name": (
        "swarm_engine_service",
        frozenset(
            "address backup backup_info bring_back engine history info maintenance member recover restore unlock "
            "unlock_key storage_info unpark".split()
        ),
    ),
    "wait_timeout": (
        "swarm_wait_timeout",
        frozenset(
            "backup backup_info bring_back ca hold maintenance member node rebalance recover restore unlock "
            "storage_info unpark".split()
        ),
    ),
    "unlock_keys": (
        "swarm_unlock_keys",
        frozenset("backup_info bring_back history recover restore unlock unlock_key".split()),
    ),
    "disposable_volumes": ("swarm_disposable_volumes", _WITH_VOLUMES),
    "shared_volumes": ("swarm_shared_volumes", _WITH_VOLUMES),
    "allow_empty_volumes": ("swarm_allow_empty_volumes", _WITH_VOLUMES),
    "directory": ("swarm_backup_directory", frozenset({"backup", "backup_info"})),
    "dead_man_timeout": ("swarm_dead_man_timeout", frozenset("backup engine recover restore".split())),
}


@functools.cache
def options_of(role: str, entry_point: str = "main") -> dict[str, t.Any]:
    """Return the variables of a role, as its argument specification has them."""
    specification = yaml_load((ROLES / role / "meta/argument_specs.yml").read_text(encoding="utf-8"))
    options: dict[str, t.Any] = specification["argument_specs"][entry_point]["options"]
    return options


def as_typed(text: str, role: str) -> str:
    """Name options in what a module says as variables of its role: C(replace_state) is C(restore_replace_state)."""
    names = {option: variable for option, (variable, dummy) in SITE_OPTIONS.items()}
    names.update({name[len(role) + 1 :]: name for name in options_of(role)} if role != SITE else {})
    # One word alone, such as archive, is mostly no option.
    words = sorted((name for name in names if "_" in name), key=len, reverse=True)
    return re.sub(rf"(?<![\w.])({'|'.join(words)})s?\b", lambda match: names[match[1]], text)
