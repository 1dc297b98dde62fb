# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse the variables that release 2.0 has removed, which Ansible would ignore. After a change, run make generate."""

import typing as t

from ansible.errors import AnsibleError

from ....module_utils.errors import Refused
from ..runtime import ansible_internals
from .resolver import Settings, is_set
from .specs import INCLUDED_ROLES

#: In place of a role: every role and module read these variables.
ESCROW = "unlock_key_escrow"


class Removed(t.NamedTuple):
    """A removed variable."""

    role: str  #: the role that read it
    new: str  #: the variable that replaces it
    how: str = ""  #: what to give the new variable, if not the same value


def _removed(roles: str, suffix: str, new: str, how: str = "") -> dict[str, Removed]:
    return {f"{role}_{suffix}": Removed(role, new, how) for role in roles.split()}


_WITH_WORKERS = "bootstrap bring_nodes_back health move_manager recover_quorum remove_node restore"
_WITH_MANAGERS = f"{_WITH_WORKERS} backup drain_managers rebalance rejoin_manager rotate_unlock_key unlock"
_WITH_WAIT = (
    "backup bootstrap bring_nodes_back drain_managers move_manager rebalance recover_quorum rejoin_manager "
    "remove_node restore rotate_unlock_key unlock verify_backup"
)
_ARCHIVE_HOST = "with a host name, such as localhost"

REMOVED = {
    **_removed(_WITH_MANAGERS, "managers_group", "swarm_managers_group"),
    **_removed(_WITH_WORKERS, "workers_group", "swarm_workers_group"),
    **_removed(f"{_WITH_WORKERS} backup rejoin_manager", "service_name", "swarm_engine_service"),
    **_removed(_WITH_WAIT, "wait_timeout", "swarm_wait_timeout"),
    **_removed("health", "remedy_timeout", "swarm_wait_timeout"),
    **_removed("backup recover_quorum restore unlock", "dead_man_timeout", "swarm_dead_man_timeout"),
    **_removed("backup copy_archive verify_backup", "directory", "swarm_backup_directory"),
    **_removed("health", "backup_directory", "swarm_backup_directory"),
    **_removed("backup health verify_backup", "metrics_directory", "swarm_metrics_directory"),
    **_removed("backup health verify_backup", "metrics_host", "swarm_metrics_host"),
    **_removed("bootstrap health", "zone_label", "swarm_zone_label"),
    **_removed("health restore", "expect", "swarm_expect"),
    **_removed("move_manager restore", "interface", "swarm_interface"),
    **_removed("move_manager restore", "prefix", "swarm_interface", "with a value such as eth0/24"),
    **_removed("backup", "collect_to", "swarm_copies"),
    **_removed("backup", "collect_keep", "swarm_copies", "with keep_last in the destination"),
    **_removed("backup copy_archive", "copies", "swarm_copies", "without 'to': 'to: controller' is 'host: localhost'"),
    **_removed("bootstrap", "allow_leased_addresses", "swarm_accepted_findings", "with address_dynamic if it is true"),
    **_removed("health", "backups_on", "health_archives_on", _ARCHIVE_HOST),
    **_removed("health", "remedy_confirmed", "health_confirmed"),
    **_removed("health", "remedy_reboot_command", "health_reboot_command"),
    **_removed("move_manager", "host", "move_manager_hosts"),
    **_removed("rebalance", "all", "rebalance_services", "with '*' if it is true"),
    **_removed("recover_quorum restore", "unlock_key", "swarm_unlock_keys"),
    **_removed("unlock", "keys", "swarm_unlock_keys"),
    **_removed("verify_backup", "unlock_keys", "swarm_unlock_keys"),
    **_removed("restore verify_backup", "archive", "swarm_archive"),
    **_removed("restore verify_backup", "age_identity", "swarm_archive_age_identity"),
    **_removed(
        "restore verify_backup",
        "restic",
        "swarm_archive_restic",
        "without 'to', and with its 'host' in swarm_archive_on",
    ),
    **_removed("restore", "archive_on", "swarm_archive_on", _ARCHIVE_HOST),
    **_removed("verify_backup", "archives_on", "swarm_archive_on", _ARCHIVE_HOST),
    **_removed(ESCROW, "file", "swarm_escrow_file"),
    **_removed(ESCROW, "tasks", "swarm_escrow_program", "or swarm_escrow_file, after copying the keys"),
}


def removed_names(settings: Settings) -> set[str]:
    """Return the removed variables that a host sets for the running roles, or for a role that they may include."""
    roles = {ESCROW, *settings.roles}
    for role in settings.roles:
        roles.update(INCLUDED_ROLES.get(role, ()))
    defined = [name for name, removed in REMOVED.items() if removed.role in roles and name in settings.variables]
    return {
        name for name in defined if name not in settings.get("swarm_unrelated_variables") and _has_value(settings, name)
    }


def removed_names_of_hosts(settings: Settings, hosts: t.Iterable[str]) -> set[str]:
    """Return the removed variables that any of these hosts of the play sets."""
    names = set()
    is_set_for_task = not REMOVED.keys().isdisjoint(settings.variables)
    for host in hosts:
        if is_set_for_task or not REMOVED.keys().isdisjoint(
            ansible_internals.raw_host_variables(settings.variables, host)
        ):
            names.update(removed_names(settings.for_host(host)))
    return names


def _has_value(settings: Settings, name: str) -> bool:
    try:
        return is_set(settings.unparsed(name))
    except AnsibleError:  # it is in a closed vault, or its template fails
        return True


def refuse_removed(names: t.Collection[str], attempted: str) -> None:
    """Raise Refused if any removed variables are given. The error names each with its replacement, and shows no value."""
    if not names:
        return
    replacements = [f"{name} by {REMOVED[name].new} {REMOVED[name].how}".rstrip() for name in sorted(names)]
    raise Refused(
        attempted,
        "it was given variables that quorate.swarm 2.0 has removed",
        f"Replace {'; '.join(replacements)}. See docs/reference/removed_names.md in the collection. "
        "If a variable belongs to another role, add its name to swarm_unrelated_variables",
    )
