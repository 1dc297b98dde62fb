# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: setting
author:
  - the quorate.swarm contributors (@quorate)
version_added: 1.0.0
short_description: Read a setting as the roles do
description:
  - Returns the value of a variable, or its documented default. Lists and paths on the controller are parsed.
options:
  _terms:
    description: Names of variables.
    type: list
    elements: str
    required: true
  default:
    description: The value of an undefined variable that has no documented default.
    type: raw
"""

EXAMPLES = r"""
- name: List the archives
  ansible.builtin.find:
    paths: "{{ lookup('quorate.swarm.setting', 'swarm_backup_directory') }}"
"""

RETURN = r"""
_raw:
  description: The value of each variable.
  type: list
  elements: raw
"""

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings


class LookupModule(LookupBase):
    """Gives role YAML the same values that planners and modules get."""

    def run(self, terms: list[str], variables: t.Any = None, **options: t.Any) -> list[t.Any]:
        settings = Settings.of(self, variables)
        return [settings.get(name, options.get("default")) for name in terms]
