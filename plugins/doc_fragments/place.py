# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options that say where archives are kept. With restic.repository, PLACE_ARGUMENTS of archive/places.py."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  directory:
    description: A directory on this host.
    type: path
  environment:
    description:
      - Environment variables of restic, each as C(NAME=value), such as C(AWS_ACCESS_KEY_ID) and C(AWS_SECRET_ACCESS_KEY),
        or C(RESTIC_REPOSITORY) and C(RESTIC_PASSWORD) instead of the options. They never appear in output.
    type: list
    elements: str
    default: []
requirements:
  - restic 0.14 or newer, for a repository
"""

    STORING = r"""
options:
  checksum:
    description: Expected SHA-256 of the archive, in hexadecimal.
    type: str
  initialize:
    description:
      - Create the repository if it does not exist. By default that is an error, because its disk may not be mounted.
    type: bool
    default: false
  keep_last:
    description: Number of this swarm's newest archives to keep. Without any retention option, all are kept.
    type: int
  keep_hourly:
    description: Keep the newest archive for this many of the most recent hours that have one.
    type: int
  keep_daily:
    description: Keep the newest archive for this many of the most recent days that have one.
    type: int
  keep_weekly:
    description: Keep the newest archive for this many of the most recent weeks that have one.
    type: int
  keep_monthly:
    description: Keep the newest archive for this many of the most recent months that have one.
    type: int
  keep_yearly:
    description: Keep the newest archive for this many of the most recent years that have one.
    type: int
    version_added: 1.1.0
"""
