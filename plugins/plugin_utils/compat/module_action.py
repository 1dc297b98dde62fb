# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base of the action plugins that run modules. It gives ModuleAction the deprecated variables and escrow."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.plugin_utils.calls.module_action import ModuleAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.escrow_choice import escrow_of_task
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.settings import CompatSettings
from ansible_collections.quorate.swarm.plugins.plugin_utils.keys.escrow import Escrow
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings


class CompatModuleAction(ModuleAction):
    """Runs the task's module, and accepts deprecated variables."""

    def _settings(self, task_vars: t.Any) -> Settings:
        return CompatSettings.of(self, task_vars)

    def _escrow(self, settings: Settings) -> Escrow | None:
        return escrow_of_task(self, settings)
