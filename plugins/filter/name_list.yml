---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: name_list
  short_description: Deprecated. Use the filter ansible.builtin.split
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the filter C(ansible.builtin.split) instead.
    - Splits a string at commas, as Ansible does for list options. A list is returned unchanged.
  positional: _input
  options:
    _input:
      description: Names, as a list or as one string.
      type: raw
      required: true

EXAMPLES: |
  - name: Query all managers except the lost ones, also with -e lost=m2,m3
    ansible.builtin.debug:
      msg: "{{ groups['swarm_managers'] | difference(lost | quorate.swarm.name_list) }}"

RETURN:
  _value:
    description: The names.
    type: list
    elements: str
