# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits beyond which an archive is refused (docs/reference/archive_format.md, Limits)."""

from __future__ import annotations

#: Files and directories, including those outside the state directory. A swarm state has a few dozen.
MEMBERS = 1_000
#: Levels and characters of a member's path.
PATH_DEPTH = 32
PATH_LENGTH = 1_024
#: Bytes of all members, unpacked, including the holes of sparse files.
CONTENT_SIZE = 64 << 30
MANIFEST_SIZE = 16 << 20
#: Bytes of tar headers: those of one member, and all together. The latter also limits the index of a zip file.
MEMBER_HEADERS_SIZE = 64 << 10
HEADERS_SIZE = 2 << 20
#: Bytes of zeros after the end mark of a tar file.
PADDING_SIZE = 16 << 20
