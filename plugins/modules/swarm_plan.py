#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Documentation only: the action plugin of the same name does the work, on the controller.

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_plan
short_description: "Internal: plan an operation"
version_added: 0.1.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Reads the registered results of all hosts, decides each host's next step, and prints
    the plan with its reasons.
  - It runs on the controller, once for all hosts of the play, and changes nothing.
  - The task needs C(run_once), and the play must not use C(serial).
extends_documentation_fragment:
  - quorate.swarm.attributes
attributes:
  platform:
    details:
      - It runs on the controller, whatever the hosts of the play are.
options:
  operation:
    description: Name of the operation, which is that of its role. The options are the variables of the role.
    type: str
    required: true
  phase:
    description: The planning phase to run.
    type: str
    default: plan
"""

EXAMPLES = r"""
- name: Find out the state of every manager
  quorate.swarm.swarm_info:
    gather: [nodes, identity, containers]
  register: __drain_managers_info
  ignore_unreachable: true

- name: Decide which managers are drained, and who does it
  quorate.swarm.swarm_plan:
    operation: drain_managers
  register: drain_managers_plan
  run_once: true
"""

RETURN = r"""
lines:
  description: The printed plan or report.
  returned: when a decision was made
  type: list
  elements: str
steps:
  description: What each host does next, by its name in the inventory.
  returned: when a decision was made
  type: dict
borrowed_settings:
  description: The settings that the later tasks of a host take from other hosts. Its structure may change in any release.
  returned: when the hosts of the play have different settings
  type: dict
  version_added: 1.4.0
confirmation_required:
  description: All checks passed, and the task failed only because the operation is not confirmed.
  returned: when the operation is not confirmed
  type: bool
digest:
  description: What the callback P(quorate.swarm.summary#callback) prints. Its structure may change in any release.
  returned: with that callback
  type: dict
  version_added: 1.2.0
decided_at:
  description: When the decision was made, in seconds since 1970 by the clock of the controller.
  returned: when a decision was made
  type: float
failures:
  description: Why the run fails.
  returned: when a decision was made
  type: list
  elements: str
severities:
  description: V(warning) or V(error) for each such line of this result, by its path of keys and indexes.
  returned: when there are such lines
  type: dict
"""
