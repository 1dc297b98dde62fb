# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: load_planners
author:
  - the quorate.swarm contributors (@quorate)
version_added: 1.5.0
short_description: "Internal: load a role's planners"
description:
  - Internal. The roles of this collection use it in a keyword that Ansible renders in its main process, from which the
    process of each task is forked.
  - Ansible keeps no bytecode of collections, so otherwise every planning task would compile its planner again.
"""

EXAMPLES = r"""
- name: Load the planners once
  ansible.builtin.debug:
    msg: The planners are loaded.
  run_once: "{{ lookup('quorate.swarm.load_planners') }}"
"""

RETURN = r"""
_raw:
  description: One value, which is always V(true).
  type: list
  elements: bool
"""

import contextlib
import importlib
import typing as t

from ansible.plugins.lookup import LookupBase

_OPERATIONS = "ansible_collections.quorate.swarm.plugins.plugin_utils.operations"
#: The planners that a role uses besides its own, without entering their roles.
_FURTHER_PLANNERS = {
    "maintain": ("health",),
    "recover_quorum": ("bring_nodes_back",),
    "restore": ("bring_nodes_back",),
}


class LookupModule(LookupBase):
    """Imports planners into the process that renders the template."""

    def run(self, terms: list[str], variables: t.Any = None, **options: t.Any) -> list[bool]:
        role = variables.get("ansible_role_name", "").rpartition(".")[2]
        for operation in (role, *_FURTHER_PLANNERS.get(role, ())):
            with contextlib.suppress(ModuleNotFoundError):  # not every role has one
                importlib.import_module(f"{_OPERATIONS}.{operation}.planner")
        return [True]
