#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Documentation only: the action plugin of the same name does the work, on the controller.

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_entry
short_description: "Internal: check how a role was called"
version_added: 1.3.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - It refuses keywords with which the role cannot work, validates the role's options, and records for the later steps
    which hosts take part.
extends_documentation_fragment:
  - quorate.swarm.attributes
attributes:
  platform:
    details:
      - It runs on the controller, whatever the hosts of the play are.
options:
  check:
    description:
      - V(host) checks the keywords and options of the task's host.
      - V(removed_variables) refuses the removed variables of all hosts that have passed that check. It needs C(run_once).
    type: str
    choices: [host, removed_variables]
    default: host
    version_added: 2.0.0
"""

EXAMPLES = r"""
- name: Check the role's keywords and options
  quorate.swarm.swarm_entry:
  register: __swarm_entry
"""

RETURN = r"""
role: {description: The outermost role of this collection that is running., returned: with O(check=host), type: str}
run: {description: Identifies this call of the role., returned: with O(check=host), type: str}
host: {description: The host that ran the task., returned: with O(check=host), type: str}
dropped: {description: The hosts that had left the play., returned: with O(check=host), type: list, elements: str}
settings: {description: The values of a wrapper role or the play that later steps would not see., returned: with O(check=host), type: dict}
"""
