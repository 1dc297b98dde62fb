# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters that the first roles were built from. Each is documented in the file of its name beside this one."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime.template_functions import in_templates

#: By module, each filter with the role that replaces it. A filter without one is useful alone, and not deprecated.
FILTERS = {
    "plugin_utils.compat.filters.backups": {"archive_copies": "", "backup_plan": "backup", "copy_plan": "copy_archive"},
    "plugin_utils.compat.filters.health": {
        "health_verdict": "health",
        "prometheus_metrics": "",
        "remedy_plan": "health",
    },
    "plugin_utils.compat.filters.members": {
        "bootstrap_plan": "bootstrap",
        "drain_plan": "drain_managers",
        "rejoin_plan": "rejoin_manager",
        "remove_plan": "remove_node",
        "succession": "rejoin_manager",
    },
    "plugin_utils.compat.filters.recovery": {
        "address_traces": "move_manager",
        "fence_plan": "restore",
        "move_plan": "move_manager",
        "quorum_outlook": "recover_quorum",
        "recovery_plan": "recover_quorum",
    },
    "plugin_utils.compat.filters.reports": {
        "backup_report": "backup",
        "backup_result": "backup",
        "backup_table": "backup",
        "rebalance_report": "rebalance",
        "swarm_report": "bring_nodes_back",
        "verify_report": "verify_backup",
        "verify_result": "verify_backup",
    },
    "plugin_utils.compat.filters.rotation": {
        "rotation_plan": "rotate_unlock_key",
        "rotation_report": "rotate_unlock_key",
        "rotation_result": "rotate_unlock_key",
        "rotation_step": "rotate_unlock_key",
        "rotation_unproven": "rotate_unlock_key",
    },
    "plugin_utils.compat.filters.values": {
        "cron_fields": "",
        "host_addresses": "",
        "name_list": "",
        "needs_become": "",
        "schedule_command": "",
        "time_spent": "",
    },
    "module_utils.archive.retention": {"superseded_copies": ""},
}


class FilterModule:
    """Adapters from the old arguments and results to today's planners."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {
            name: in_templates(name, module, takes_text=True, replacement=role and f"the role quorate.swarm.{role}")
            for module, roles in FILTERS.items()
            for name, role in roles.items()
        }
