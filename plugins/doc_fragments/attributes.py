# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What all modules say about themselves. A module has only what is different there."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
author:
  - the quorate.swarm contributors (@quorate)
attributes:
  check_mode:
    description: Can run in C(check_mode) and return changed status prediction without modifying the target.
    support: full
  diff_mode:
    description: Returns what changed, or would change in C(check_mode), when run in diff mode.
    support: none
  idempotent:
    description: When run twice in a row outside check mode with the same arguments, the second run changes nothing.
    support: full
  platform:
    description: Target operating systems that the module can run on.
    platforms: posix
    support: full
notes:
  - Check mode applies the same safety checks as a real run.
  - On failure, C(error) is the kind of error and C(error_details) has related facts. The kinds are V(refused) for a safety check;
    V(not_a_manager), V(locked), V(quorum_lost), V(unsettled), V(unreachable) and V(permission_denied) for the engine's state;
    V(engine_error), V(daemon_failed), V(timed_out) and V(update_failed) for a failed action; V(wrong_key), V(bad_archive),
    V(bad_escrow) and V(copy_failed) for keys and files; and V(missing_library) and V(swarm_error).
"""
