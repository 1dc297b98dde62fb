# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every use of ansible-core's private API in modules.

The controller's uses are in plugin_utils/framework/runtime/ansible_internals.py.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from .parsing.options import parse_option


class ParsingModule(AnsibleModule):
    """An AnsibleModule that sees only the clean form of its options.

    Parsing afterwards would be too late: Ansible masks the string `KEY1,KEY2`, splits it, and then prints the parts.
    """

    def _load_params(self) -> None:
        super()._load_params()
        for name, argument in self.argument_spec.items():
            for spelling in (name, *argument.get("aliases", ())):
                if self.params.get(spelling) is not None:
                    self.params[spelling] = parse_option(name, argument, self.params[spelling])

    @property
    def task_directory(self) -> str:
        """The directory with the module's file. Empty if the module was pipelined, or the user wants to keep the file."""
        return "" if self._keep_remote_files else str(self._tmpdir or "")

    @property
    def remote_tmp(self) -> str:
        """Where Ansible makes the temporary directories of tasks, as it is configured."""
        return str(self._remote_tmp or "~/.ansible/tmp")

    @property
    def diff_mode(self) -> bool:
        """Whether the run has --diff."""
        return bool(self._diff)
