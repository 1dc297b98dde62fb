# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Completes the options of a module from the shared settings, and names the variable that sets each."""

import typing as t

from ansible.module_utils.secrets import register_secret

from ....module_utils.parsing.keys import secret_parts, split_unlock_keys
from .resolver import Settings, is_set
from .specs import SHARED_ROLE, options_of

#: The modules that stop or move tasks.
_WITH_VOLUMES = frozenset(
    "backup bring_back data_arrival hold maintenance move node rebalance recover repair restore unlock unpark".split()
)
#: The modules that control the engine, or read its files.
_WITH_ENGINE = frozenset(
    "address backup backup_info bring_back engine history info maintenance member move reconnect recover "
    "repair restore unlock unlock_key storage_info unpark worker_identity data_adopt data_backup data_restore "
    "data_arrival data_extract data_move data_verify gossip".split()
)
#: Options of modules that one shared variable sets: the variable, and the modules that have the option.
SHARED_OPTIONS: dict[str, tuple[str, frozenset[str]]] = {
    "service_name": ("swarm_engine_service", _WITH_ENGINE),
    "state_directory": ("swarm_state_directory", _WITH_ENGINE),
    "wait_timeout": (
        "swarm_wait_timeout",
        frozenset(
            "backup backup_info bring_back ca hold maintenance member move node rebalance reconnect recover "
            "repair restore unlock unlock_key storage_info unpark data_backup data_restore data_services send_back "
            "data_arrival data_handover data_move gossip restart_tasks".split()
        ),
    ),
    "unlock_keys": (
        "swarm_unlock_keys",
        frozenset(
            "backup_info bring_back history move recover repair restore unlock unlock_key worker_identity".split()
        ),
    ),
    "disposable_volumes": ("swarm_disposable_volumes", _WITH_VOLUMES),
    "shared_volumes": ("swarm_shared_volumes", _WITH_VOLUMES),
    "allow_empty_volumes": ("swarm_allow_empty_volumes", _WITH_VOLUMES),
    "directory": ("swarm_backup_directory", frozenset({"backup", "backup_info"})),
    "prune_all_series": ("swarm_prune_all_series", frozenset({"archive_copy", "backup"})),
    "dead_man_timeout": (
        "swarm_dead_man_timeout",
        frozenset("backup data_backup engine move reconnect recover repair restore unlock".split()),
    ),
}


def module_options(module: str, arguments: t.Mapping[str, t.Any], settings: Settings) -> dict[str, t.Any]:
    """Return the arguments of a task for the module swarm_MODULE, with the shared settings where the task has none.

    Unlock keys become a list with one key per item, because Ansible masks only whole values as the module got them.
    """
    options = dict(arguments)
    if "unlock_key" in options:
        options["unlock_keys"] = [options.pop("unlock_key"), options.get("unlock_keys")]
    for option, (variable, modules) in SHARED_OPTIONS.items():
        if option == "directory" and options.get("archive"):
            continue  # unused then, and it may be a relative path on the controller
        if module in modules and option not in options and settings.is_given(variable):
            value = settings.get(variable)
            if is_set(value):
                options[option] = value
    if "unlock_keys" in options:
        keys = options["unlock_keys"]
        for secret in secret_parts(keys):
            register_secret(secret)
        if not isinstance(keys, dict):  # Ansible refuses that, and names the option
            options["unlock_keys"] = split_unlock_keys(keys)
    return options


def variable_of(option: str, role: str) -> str:
    """Return the variable by which a role sets a module's option, such as restore_replace_state. Empty if it has none."""
    if not role:
        return ""
    if role != SHARED_ROLE and f"{role}_{option}" in options_of(role):
        return f"{role}_{option}"
    return SHARED_OPTIONS[option][0] if option in SHARED_OPTIONS else ""
