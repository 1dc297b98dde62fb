---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: health_verdict
  short_description: Deprecated. Use the role health
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.health#role) instead.
    - Evaluates the facts of all managers, and returns the findings of each swarm with severity and remedy.
  requirements:
    - jmespath, on the controller, for O(expect)
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info), by inventory host.
        - The entry of an unreachable host has C(unreachable) set to V(true).
      type: dict
      required: true
    addresses:
      description: For each inventory host, the names and addresses by which a swarm
        may know it.
      type: dict
      required: true
    expected:
      description: For each inventory host, the address that it should have in its swarm,
        or an empty string.
      type: dict
    wanted:
      description:
        - The thresholds. C(fault_tolerance) is the required fault tolerance, C(zone_label) the node label for zones,
          C(managers_drained) whether managers must be drained, C(certificate_days) and C(root_ca_days) the minimum
          remaining validity, C(free_space) and C(snapshot_size) limits in bytes, and C(backup_hours) the maximum age
          of the newest valid archive.
      type: dict
    archives:
      description: The archives that M(quorate.swarm.swarm_backup_info) returned.
      type: list
      elements: dict
    escrow:
      description:
        - For each cluster ID, C(current), the fingerprint of its unlock key, and C(known),
          those in the escrow; or C(problem).
      type: dict
    expect:
      description: Expectations in the format of P(quorate.swarm.unmet_expectations#filter).
      type: list
      elements: dict
      default: []
    fail_on:
      description: The lowest severity that fails the run.
      type: str
      choices:
        - error
        - warning
        - never
      default: error
    now:
      description: Unix time of the check. Defaults to now.
      type: float

EXAMPLES: |
  - name: Fail if no fault tolerance is left
    ansible.builtin.assert:
      that: verdict.worst != 'error'
      fail_msg: "{{ verdict.lines | join('\n') }}"
    vars:
      verdict: "{{ infos | quorate.swarm.health_verdict(addresses=addresses, wanted={'fault_tolerance': 1}) }}"

RETURN:
  _value:
    description: The verdict.
    type: dict
    contains:
      unsettled:
        description: The reason to query the managers again. Empty if they agree.
        type: list
        elements: str
      swarms:
        description:
          - For each swarm its C(cluster_id), its C(findings) (each with C(id), C(severity),
            C(object), C(what) and C(remedy)), the C(worst) severity, a C(summary),
            and its numbers.
        type: list
        elements: dict
      others:
        description: Hosts that are in none of them, each with C(host), C(state) and
          C(problem).
        type: list
        elements: dict
      worst:
        description: The worst severity of all; null when nothing was found.
        type: str
      lines:
        description: The verdict as readable lines.
        type: list
        elements: str
      failures:
        description: The reasons for which the run fails.
        type: list
        elements: str
