# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: play_hosts
author:
  - the quorate.swarm contributors (@quorate)
version_added: 1.0.0
short_description: Choose the hosts of a play
description:
  - Returns the host pattern for the C(hosts) keyword of a play that runs a role of this collection.
  - The groups are C(swarm_managers_group) and C(swarm_workers_group). A single host given as C(-i HOST,) is the manager.
  - Fails if there is no manager, if C(--limit) leaves no host, or if an extra variable is misspelt. It does not fail
    with C(--syntax-check) or the C(--list-*) options.
options:
  _terms:
    description: The name of the role, such as V(backup).
    type: list
    elements: str
    required: true
  workers:
    description: Include the workers.
    type: bool
    default: false
  named_by:
    description: A variable that names the hosts, instead of the groups. With O(workers), the groups apply if it is not set.
    type: str
    default: ""
  default:
    description: The hosts if the variable in O(named_by) is not set.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Check the health of every swarm
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'health', workers=true) }}"
  roles:
    - quorate.swarm.health
"""

RETURN = r"""
_raw:
  description: One host pattern.
  type: list
  elements: str
"""

import typing as t

from ansible import context
from ansible.errors import AnsibleTemplatePluginError
from ansible.plugins.lookup import LookupBase

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.play_hosts import HostChoice
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.spelling import check_extra_vars

#: Options of ansible-playbook that run nothing, and are often used without an inventory.
_INSPECTIONS = ("syntax", "listhosts", "listtasks", "listtags")


class LookupModule(LookupBase):
    """Builds the host pattern of a play, and fails if it matches no host.

    A task could not do this: a play without hosts runs none, and --limit skips a play on localhost.
    """

    def run(self, terms: list[str], variables: t.Any = None, **options: t.Any) -> list[str]:
        self.set_options(direct=options)
        settings = Settings.of(self, variables, role=terms[0])
        try:
            check_extra_vars(settings)
            choice = HostChoice(settings, self._loader)
            variable = self.get_option("named_by")
            if variable and (settings.get(variable) or not self.get_option("workers")):
                return [choice.named_by(variable, self.get_option("default"))]
            return [choice.members(workers=self.get_option("workers"))]
        except AnsibleTemplatePluginError:
            if any(context.CLIARGS.get(option) for option in _INSPECTIONS):
                return ["!all"]
            raise
