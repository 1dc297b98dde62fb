# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect a frozen host before running a module without a time limit, in roles that do not start with swarm_info."""

import typing as t

from .module_action import ModuleAction


class FirstContactAction(ModuleAction):
    """Base class of the actions whose module may be the first that a run sends to its host."""

    def _require_answer(self, task_vars: t.Any) -> None:
        """Run an empty command under a time limit. Raises AnsibleConnectionFailure."""
        if self._task.timeout:  # Ansible's task timeout uses SIGALRM too
            return
        with self._unreachable_if_frozen(self._answer_timeout(0, task_vars), task_vars):
            self._low_level_execute_command("true", sudoable=False)
