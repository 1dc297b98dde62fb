---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: copy_plan
  short_description: Deprecated. Use the role copy_archive
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.copy_archive#role) instead.
    - Plans the copies of an archive.
    - Validates the destinations and returns a plan that contains no secrets.
  positional: _input
  options:
    _input:
      description: C(copy_archive_copies) of the role P(quorate.swarm.copy_archive#role).
      type: list
      elements: dict
      required: true
    hosts:
      description: The hosts of the inventory.
      type: list
      elements: str
      required: true

EXAMPLES: |
  - name: Show where the copies go
    ansible.builtin.debug:
      msg: "{{ copies | quorate.swarm.copy_plan(hosts=groups.all) | map(attribute='target') }}"

RETURN:
  _value:
    description:
      - For each copy C(index), C(to), C(host), C(become), C(directory), C(recipients), C(keep), and C(target), a
        description of the destination.
    type: list
    elements: dict
