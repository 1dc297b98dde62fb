# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The action plugin that most modules of this collection share.

meta/runtime.yml routes the other modules here too: ansible-test requires an action to have the name of a module.
"""

from __future__ import annotations

import time
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.module_action import ModuleAction


class ActionModule(ModuleAction):
    """Runs a module of this collection."""

    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        """Run the module, and add the controller's time to a reading of the host's clock, so that the two can be compared."""
        before = time.time()
        result = super().run(tmp, task_vars)
        if isinstance(result.get("clock"), dict):
            result["clock"] = {**result["clock"], "controller_before": before, "controller_after": time.time()}
        return result
