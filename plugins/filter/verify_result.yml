---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: verify_result
  short_description: Deprecated. Use the role verify_backup
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.verify_backup#role) instead.
    - Turns what the role P(quorate.swarm.verify_backup#role) found on each host into
      one result.
  positional: _input
  options:
    _input:
      description: For each host, its C(verify_backup_result).
      type: dict
      required: true

EXAMPLES: |
  - name: Show which archives are good
    ansible.builtin.debug:
      msg: "{{ (results | quorate.swarm.verify_result).archives | selectattr('good') | map(attribute='archive') }}"

RETURN:
  _value:
    description:
      - C(good), whether there are archives, and all of them are good.
      - C(archives), each with C(host), C(archive), C(cluster_id), C(level), C(good)
        and C(problem).
    type: dict
