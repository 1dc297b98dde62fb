# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of swarm_archive_fetch."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE


@dataclasses.dataclass(frozen=True)
class ArchiveListing:
    """The list of archives, which is the result without the option `archive`."""

    archives: list[str]  #: newest first
    renamed: dict[str, str]  #: the original file name of each renamed archive, by its path
    place: str  #: the directory or repository, for messages
    changed: bool = False


@dataclasses.dataclass(frozen=True)
class FetchedArchive:
    """The fetched archive, which is the result with the option `archive`."""

    name: str
    source: str  #: the path at which the archive was found, or its name in the repository
    cluster_id: str  #: empty if unknown
    path: str  #: where the archive is now
    checksum: str  #: empty in check mode
    #: The newest archive of each swarm that `latest` may also mean, by cluster ID.
    earlier_swarms: dict[str, str] = dataclasses.field(default_factory=dict)
    #: Whether the path is on the host instead of the controller. The action plugin adds this field.
    remote_src: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    changed: bool = False
