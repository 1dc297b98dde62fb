# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of the modules that park and release services."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  host_storage:
    description:
      - The C(storage) that M(quorate.swarm.swarm_storage_info) has returned on other hosts.
      - It locates tasks that have moved since a backup, and data on hosts that have rejoined with a new node ID.
    type: list
    elements: dict
    default: []
"""

    KEEP = r"""
options:
  keep_parked:
    description:
      - Services with local data are parked before the swarm starts, so that no task starts on an empty volume. By default the
        module then releases those whose nodes reconnect, and warns about the others.
      - V(true) leaves the release to M(quorate.swarm.swarm_unpark), for when other nodes have to be brought back first.
    type: bool
    default: false
"""
