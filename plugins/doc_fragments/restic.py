# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of the options for a restic repository in PLACE_ARGUMENTS of module_utils/archive/places.py."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  repository:
    description:
      - A restic repository on any supported backend. A URL that contains a password is refused, because it would be
        logged. Put such a URL in O(repository_file) or O(environment).
    type: str
  repository_file:
    description: File on this host that contains the repository location.
    type: path
  password:
    description: Repository password. It is passed to restic only through the environment.
    type: str
  password_file:
    description: File on this host that contains the repository password.
    type: path
  timeout:
    description:
      - Timeout for each restic command, in seconds. The wait for a locked repository is limited to five minutes.
    type: int
    default: 3600
"""
