---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: host_addresses
  short_description: Deprecated. Use the variable hostvars
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the variable C(hostvars) instead.
    - Lists the names and addresses of an inventory host.
    - Reads C(inventory_hostname), C(ansible_host) and C(swarm_advertise_address).
  options:
    _input:
      description: The variables of the host.
      type: dict
      required: true

EXAMPLES: |
  - name: Gather swarm facts
    ansible.builtin.debug:
      msg: "{{ hostvars['m1'] | quorate.swarm.host_addresses }}"

RETURN:
  _value:
    description: The names and addresses, without duplicates.
    type: list
    elements: str
