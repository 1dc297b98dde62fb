# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the phases of the deprecated roles and entry points are."""

from __future__ import annotations

#: For each operation and phase, the module of this package that declares it. It is imported only if it is used.
MODULES = {
    ("membership", "delegated_join"): "membership",
    ("membership", "delegated_leave"): "membership",
    ("membership", "delegated_report"): "membership",
    ("rotate_unlock_key", "delegated_plan"): "delegated_rotation",
    ("rotate_unlock_key", "delegated_change"): "delegated_rotation",
    ("rotate_unlock_key", "delegated_ready"): "delegated_rotation",
    ("rotate_unlock_key", "delegated_retire"): "delegated_rotation",
    ("rotate_unlock_key", "delegated_report"): "delegated_rotation",
}
