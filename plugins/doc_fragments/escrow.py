# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of ESCROW and UNLOCK_KEYS in module_utils/argspec.py."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  escrow_cluster_id:
    description:
      - Cluster ID whose unlock keys are read from the escrow, or V(any) for all swarms.
      - Has no effect unless an escrow is configured, for example with C(swarm_escrow_file). See
        P(quorate.swarm.swarm#role).
    type: str
"""

    UNLOCK_KEYS = r"""
options:
  unlock_keys:
    description:
      - Unlock keys as printed by C(docker swarm unlock-key), newest first. The first matching key is used.
      - Required with autolock, unless O(escrow_cluster_id) supplies the keys. Output shows only their fingerprints.
    type: list
    elements: str
    default: []
    aliases: [unlock_key]
"""
