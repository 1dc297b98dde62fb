#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Documentation only: the action plugin of the same name does the work, on the controller.

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_heartbeat
short_description: "Internal: report a run to a monitor"
version_added: 1.1.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - It requests the URL in the variable C(swarm_heartbeat_url), with the outcome that the role has registered.
    A failure goes to C(swarm_heartbeat_failure_url) instead, if that is set.
  - It sends a failure, and the next success, to the Apprise URLs in C(swarm_notify_urls).
  - A request that fails is a warning. In check mode nothing is sent.
extends_documentation_fragment:
  - quorate.swarm.attributes
attributes:
  platform:
    details:
      - It runs on the controller, whatever the hosts of the play are.
options:
  operation:
    description: The role that has ended.
    type: str
    choices: [backup, backup_data, verify_backup]
    required: true
"""

EXAMPLES = r"""
- name: Send the heartbeat
  quorate.swarm.swarm_heartbeat:
    operation: backup
  run_once: true
"""

RETURN = r"""#"""
