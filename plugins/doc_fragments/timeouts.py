# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of WAIT, SETTLE and DEAD_MAN in module_utils/argspec.py. Some modules have another default."""

from __future__ import annotations


class ModuleDocFragment:
    WAIT = r"""
options:
  wait_timeout:
    description:
      - Seconds to wait for a change to take effect, such as a node becoming ready or a manager becoming reachable.
    type: int
    default: 120
"""

    SETTLE = r"""
options:
  settle_timeout:
    description:
      - Seconds to wait for a stable state. During an election, which takes up to 30 seconds, the quorum appears lost.
      - V(0) checks once.
    type: int
    default: 30
"""

    DEAD_MAN = r"""
options:
  dead_man_timeout:
    description:
      - Seconds that the engine may take to stop or start before the operation is rolled back.
      - If the module is killed, or the connection or the controller is lost, the host rolls back and starts the
        engine by itself. If the module hangs, the host does so after three times this timeout.
      - This dead man's switch needs systemd. V(0) disables it.
    type: int
    default: 300
"""
