---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: prometheus_metrics
  short_description: Deprecated. Use the variable swarm_metrics_directory
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the variable C(swarm_metrics_directory) instead.
    - Formats results as Prometheus metrics.
    - Returns files for the textfile collector of node_exporter, one per swarm and operation.
  positional: _input, kind
  options:
    _input:
      description:
        - The result of the run. For O(kind=health) the verdict of P(quorate.swarm.health_verdict#filter), for
          O(kind=backup) the result of M(quorate.swarm.swarm_backup), for O(kind=verify) the fact of the role
          P(quorate.swarm.verify_backup#role).
      type: dict
      required: true
    kind:
      description: The operation that produced the result.
      type: str
      choices:
        - health
        - backup
        - verify
      required: true
    now:
      description: Unix time of the check. Defaults to now.
      type: float

EXAMPLES: |
  - name: Show the metrics
    ansible.builtin.debug:
      msg: "{{ health_result | quorate.swarm.prometheus_metrics('health') | map(attribute='text') | join }}"

RETURN:
  _value:
    description: The files, each with its name in C(file) and its content in C(text).
    type: list
    elements: dict
