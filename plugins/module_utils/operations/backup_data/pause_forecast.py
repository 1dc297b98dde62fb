# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse a pause that could not succeed, before any container is frozen."""

from __future__ import annotations

import collections
import dataclasses
import os
import time
import typing as t
from pathlib import Path

from ... import say
from ...data.files import trees
from ...data.volumes.locations import Location
from ...errors import CopyFailed, Refused
from ...host.disk import require_room
from ...listing import duration_text, size_text
from .local_copy import Cost, LocalCopy
from .pause import WAYS_OUT

#: The share of a tree's size that must be free for a reflink copy: blocks that change during the upload exist twice.
_CHANGING_SHARE = 0.1
#: Bytes per second that even a slow disk copies.
_SLOW = 25e6
#: How many times longer than its estimate a copy may well take.
_OPTIMISM = 4


@dataclasses.dataclass(frozen=True)
class Need:
    """The cost of one of the copies that are made during a pause."""

    location: Location
    cost: Cost
    disk: Path  #: a directory on the file system of the copy
    is_clone: bool

    @classmethod
    def of(cls, copy: LocalCopy) -> Need:
        disk = copy.path.parent
        return cls(copy.location, copy.cost(), disk, trees.can_clone(copy.location.path, disk))

    @property
    def space(self) -> int:
        """The bytes that the copy takes until it is uploaded."""
        shared = int(self.cost.file_bytes * (1 - _CHANGING_SHARE)) if self.is_clone else 0
        return self.cost.allocated - shared + self.cost.stand_in_bytes


class Forecast:
    """The time and the space of one pause. `reason` says why so much is copied, as a sentence."""

    def __init__(self, needs: t.Sequence[Need], reason: str) -> None:
        self._needs = needs
        self._reason = reason
        self._attempted = f"make a local copy of {', '.join(str(need.location) for need in needs)}"
        self.copied = sum(need.cost.allocated for need in needs if not need.is_clone)
        self.entries = sum(need.cost.entries for need in needs)

    def require_room(self) -> None:
        """Raise Refused if the copies would not fit on disk."""
        needed: t.Counter[int] = collections.Counter()
        inodes: t.Counter[int] = collections.Counter()
        for need in self._needs:
            cost = need.cost
            device = need.disk.stat().st_dev
            needed[device] += need.space
            inodes[device] += cost.entries + cost.stand_ins
            attempted = f"make a local copy of {need.location} in {need.disk}"
            try:
                require_room(need.disk, needed[device], attempted=attempted)
            except Refused as error:
                reason = ""
                if cost.stand_in_bytes > cost.allocated:
                    reason = f"Most of it is for listing {cost.stand_ins} unchanged directories and files"
                raise self._refusal(attempted, error.cause, "Free space on that file system", reason) from None
            disk = os.statvfs(need.disk)
            if disk.f_files and disk.f_favail < inodes[device]:  # Btrfs has no such limit
                cause = f"{disk.f_favail} inodes are available, {inodes[device]} are needed"
                raise self._refusal(attempted, cause, "Remove files from that file system")

    def require_time(self, limit: int) -> None:
        """Raise Refused if even the optimistic estimate exceeds the pause limit."""
        seconds = self._seconds()
        if seconds > limit:
            raise self._too_slow(f"at least {duration_text(seconds)}", limit)

    def rehearse(self, copies: t.Sequence[LocalCopy], limit: int) -> None:
        """Test without pausing whether slow copies fit into the pause limit. Raises Refused if they exceed it."""
        if self.copied < limit * _SLOW and self._seconds() * _OPTIMISM < limit:
            return
        deadline = time.monotonic() + limit
        try:
            for copy in copies:
                try:
                    copy.make(attempted=self._attempted, timeout=deadline - time.monotonic())
                except CopyFailed as error:  # files vanish while the application runs
                    if error.details.get("expired"):
                        raise self._too_slow("too long in a test", limit) from None
        finally:
            for copy in copies:
                trees.remove_tree(copy.path)

    def flush(self) -> None:
        """Write the data that will be cloned to disk now, because the clone would otherwise do so during the pause."""
        for need in self._needs:
            if need.is_clone:
                trees.flush(need.location.path)

    def _seconds(self) -> float:
        return sum(need.cost.seconds(is_clone=need.is_clone) for need in self._needs)

    def _too_slow(self, duration: str, limit: int) -> Refused:
        amount = f"{size_text(self.copied)} in {self.entries} entries"
        cause = f"copying {amount} takes {duration}, so the pause limit of {limit} s would be reached"
        return self._refusal(self._attempted, cause, "Raise " + say.option("pause_limit"))

    def _refusal(self, attempted: str, cause: str, remedy: str, reason: str = "") -> Refused:
        if not reason:
            largest = max(self._needs, key=lambda need: need.cost.allocated).cost.largest
            reason = self._reason + (f"; the largest file is {largest}" if largest else "")
        return Refused(attempted, cause + ". " + reason, "Nothing was paused for it. " + remedy + ", " + WAYS_OUT)
