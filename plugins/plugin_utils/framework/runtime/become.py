# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Privilege escalation on the controller."""

import typing as t


def disable_become_on_controller(plugin: t.Any, task_vars: t.Any) -> None:
    """Run a task that another host delegates to the controller without become: a job runner cannot become root."""
    if plugin._task.delegate_to == "localhost" != task_vars["inventory_hostname"]:
        plugin._connection.set_become_plugin(None)
