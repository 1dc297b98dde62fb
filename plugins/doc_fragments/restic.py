# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of RESTIC_ARGUMENTS in module_utils/archive/restic_options.py."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  environment:
    description:
      - Environment variables of restic, such as C(AWS_ACCESS_KEY_ID) and C(AWS_SECRET_ACCESS_KEY), or C(RESTIC_REPOSITORY)
        and C(RESTIC_PASSWORD) instead of the options. All values are treated as secrets.
    type: dict
requirements:
  - restic 0.14 or newer
"""

    #: The options that it shares with the fragment `place`.
    REPOSITORY = r"""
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
