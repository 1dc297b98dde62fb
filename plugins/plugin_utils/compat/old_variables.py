# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of renamed variables. No row is ever removed. After a change, run make generate."""

from __future__ import annotations

import dataclasses

from ansible_collections.quorate.swarm.plugins.plugin_utils.compat import conversions as to


@dataclasses.dataclass(frozen=True)
class OldName:
    """A variable of an earlier release, and its replacement."""

    role: str  #: the role that documents it, and in which it applies
    suffix: str  #: its name after that of the role
    new: str
    convert: to.Conversion = to.same
    merges: bool = False  #: it adds to the new variable instead of replacing it
    everywhere: bool = False  #: it applies outside its role too
    inherited: bool = True  #: it applies in the roles that its role includes

    @property
    def name(self) -> str:
        """The variable as users type it."""
        return f"{self.role}_{self.suffix}"


def _renamed(suffix: str, new: str, roles: str) -> list[OldName]:
    return [OldName(role, suffix, new) for role in roles.split()]


_WITH_WORKERS = "bootstrap bring_nodes_back health move_manager recover_quorum remove_node restore"

#: Rows with the same new variable are applied in this order.
OLD_NAMES: tuple[OldName, ...] = (
    *_renamed(
        "managers_group",
        "swarm_managers_group",
        f"{_WITH_WORKERS} backup drain_managers rebalance rejoin_manager rotate_unlock_key unlock",
    ),
    *_renamed("workers_group", "swarm_workers_group", _WITH_WORKERS),
    *_renamed("service_name", "swarm_engine_service", f"{_WITH_WORKERS} backup rejoin_manager"),
    *_renamed(
        "wait_timeout",
        "swarm_wait_timeout",
        "backup bootstrap bring_nodes_back drain_managers move_manager rebalance recover_quorum rejoin_manager "
        "remove_node restore rotate_unlock_key unlock verify_backup",
    ),
    *_renamed("dead_man_timeout", "swarm_dead_man_timeout", "backup recover_quorum restore unlock"),
    *_renamed("directory", "swarm_backup_directory", "backup copy_archive verify_backup"),
    *_renamed("metrics_directory", "swarm_metrics_directory", "backup health verify_backup"),
    *_renamed("metrics_host", "swarm_metrics_host", "backup health verify_backup"),
    *_renamed("zone_label", "swarm_zone_label", "bootstrap health"),
    *_renamed("expect", "swarm_expect", "health restore"),
    *_renamed("interface", "swarm_interface", "move_manager restore"),
    *_renamed("age_identity", "swarm_archive_age_identity", "restore verify_backup"),
    OldName("backup", "collect_to", "swarm_copies", to.collected_copy, merges=True),
    OldName("backup", "collect_keep", "swarm_copies", to.collected_retention, merges=True),
    OldName("backup", "copies", "swarm_copies", to.more_copies, merges=True),
    OldName(
        "bootstrap",
        "allow_leased_addresses",
        "swarm_accepted_findings",
        to.item_if_true("address_dynamic"),
        merges=True,
    ),
    OldName("copy_archive", "copies", "swarm_copies", to.more_copies, merges=True),
    OldName("health", "backup_directory", "swarm_backup_directory"),
    OldName("health", "backups_on", "health_archives_on", to.archive_host()),
    OldName("health", "remedy_confirmed", "health_confirmed"),
    OldName("health", "remedy_reboot_command", "health_reboot_command"),
    OldName("health", "remedy_timeout", "swarm_wait_timeout"),
    # The role passes one host at a time to the shared tasks, in the new variable.
    OldName("move_manager", "host", "move_manager_hosts", inherited=False),
    OldName("move_manager", "prefix", "swarm_interface", to.interface_prefix, merges=True),
    OldName("rebalance", "all", "rebalance_services", to.item_if_true("*"), merges=True),
    OldName("recover_quorum", "unlock_key", "swarm_unlock_keys", to.more_keys, merges=True),
    OldName("restore", "archive", "swarm_archive", to.archive_path("restore_archive_on", "controller")),
    OldName("restore", "archive_on", "swarm_archive_on", to.archive_host("restore_restic")),
    OldName("restore", "prefix", "swarm_interface", to.interface_prefix, merges=True),
    OldName("restore", "restic", "swarm_archive_restic", to.restic_repository("restore_archive_on")),
    OldName("restore", "unlock_key", "swarm_unlock_keys", to.more_keys, merges=True),
    OldName("unlock", "keys", "swarm_unlock_keys", to.more_keys, merges=True),
    OldName("unlock_key_escrow", "file", "swarm_escrow_file", everywhere=True),
    # This only tells planners that there is an escrow. escrow_of_task() does not run the tasks file as a program.
    OldName("unlock_key_escrow", "tasks", "swarm_escrow_program", everywhere=True),
    OldName("verify_backup", "archive", "swarm_archive", to.archive_path("verify_backup_archives_on", "host")),
    OldName("verify_backup", "archives_on", "swarm_archive_on", to.archive_host("verify_backup_restic")),
    OldName("verify_backup", "restic", "swarm_archive_restic", to.restic_repository("verify_backup_archives_on")),
    OldName("verify_backup", "unlock_keys", "swarm_unlock_keys", to.more_keys, merges=True),
)


def deprecation(old: str, new: str) -> str:
    """Return the warning for an old name. It promises no removal, because there will be none."""
    return f"{old} is deprecated. Use {new} instead."
