# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""meta/runtime.yml routes the other modules here too: ansible-test requires an action to have the name of a module."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.plugin_utils.module_action import ModuleAction


class ActionModule(ModuleAction):
    """Runs a module of this collection."""
