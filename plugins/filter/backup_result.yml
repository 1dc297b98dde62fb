---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: backup_result
  short_description: Deprecated. Use the role backup
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.backup#role) instead.
    - Turns the plan of P(quorate.swarm.backup_plan#filter) and the outcomes on the
      hosts into one result.
  positional: _input, outcomes
  options:
    _input:
      description: The plan.
      type: dict
      required: true
    outcomes:
      description:
        - For each chosen host, the C(result) of M(quorate.swarm.swarm_backup) or a C(problem), and C(collected) and
          C(copies).
      type: dict
      required: true

EXAMPLES: |
  - name: Show which swarms have an archive
    ansible.builtin.debug:
      msg: "{{ (plan | quorate.swarm.backup_result(outcomes)).swarms | map(attribute='archive') }}"

RETURN:
  _value:
    description:
      - C(good), whether nothing failed.
      - C(swarms), each with C(cluster_id), C(host), C(good), C(problem), C(archive), C(checksum), C(size),
        C(downtime) and C(collected).
      - C(retry), the hosts to pass to C(--limit) to retry the failures.
    type: dict
