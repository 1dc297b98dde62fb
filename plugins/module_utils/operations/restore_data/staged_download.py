# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Download one snapshot into the workspaces beside its destinations."""

from __future__ import annotations

import contextlib
import os
import typing as t
from pathlib import Path

from ... import say
from ...data.files import trees
from ...data.staged.staging import CONTENT, Staging
from ...data.volumes.locations import Volumes
from ...data.volumes.parent_directories import count_missing_parents, create_parents, restore_parents
from ...data.volumes.workspace import Workspace
from ...errors import CopyFailed
from ...host.disk import require_room
from ..downloads.download import Downloader
from .layout import Download, RestoreLayout

#: A larger download uses the link and the disk well enough by itself.
_SMALL_BYTES = 64 << 20


class StagedDownloads:
    """Downloads the snapshots in a module's options into their workspaces."""

    def __init__(
        self, params: t.Mapping[str, t.Any], volumes: Volumes, downloader: Downloader, layout: RestoreLayout
    ) -> None:
        self._params = params
        self._volumes = volumes
        self._downloader = downloader
        self._layout = layout

    def may_overlap(self, download: Download) -> bool:
        """Whether a download mostly waits for restic to start, and can neither affect nor need another one.

        Each restic has its own bandwidth limit.
        """
        if download.snapshot.restore or self._params["limit_download"]:
            return False
        is_small = all(data.size <= _SMALL_BYTES for data in download.snapshot.data)
        return is_small and not download.stagings[0].holes and self._layout.stands_alone(download)

    def begin(self, download: Download, stagings: t.Sequence[Staging]) -> None:
        """Create the workspaces for these parts of a download, and the directories above them. Raises CopyFailed."""
        can_continue = not download.snapshot.restore and self._downloader.repository.repairs_files
        if download.snapshot.restore:
            self._downloader.docker.remove_one_off()
        with disk_errors(f"restore {download}"):
            self._create_parents(download)
            for staging in stagings:
                if can_continue and staging is download.stagings[0]:
                    staging.begin_or_continue()
                else:
                    staging.begin()

    def fill(self, download: Download, stagings: t.Sequence[Staging]) -> None:
        """Download a snapshot into its workspaces, and mark them ready. Raises CopyFailed, or Refused if a disk lacks the room."""
        try:
            with disk_errors(f"restore {download}"):
                self._fetch(download)
                for staging in download.stagings:
                    self._layout.require_same_approaches(staging)
                for staging in stagings:
                    if staging in download.mounts:
                        self._copy_to_mount(download.mounts[staging], staging)
                for staging in stagings:
                    staging.mark_ready()
        except CopyFailed as error:
            if error.attempted.startswith("run restic"):
                error.attempted += f" for {download}"
            raise

    def _create_parents(self, download: Download) -> None:
        for destination in self._layout.requested_for(download):
            if destination.download is download and (missing := count_missing_parents(destination.location)):
                create_parents(destination.location.path)
                restore_parents(destination.location, destination.given.parents[:missing])

    def _fetch(self, download: Download) -> None:
        """Download a snapshot into its workspaces.

        A restore command cannot see a private mount, so it builds the files in the data root.
        """
        snapshot = download.snapshot
        workspaces = self._workspaces(download)
        if not snapshot.restore or not any(staging.location.is_private_mount for staging in download.stagings):
            self._downloader.download(snapshot, workspaces)
            return
        attempted = f"restore {download}"
        timeout = self._params["transfer_timeout"]
        with Workspace.in_data_root(self._volumes, "restore", str(download)).create_temporarily() as scratch:
            require_room(scratch, sum(data.allocated for data in snapshot.data), attempted=attempted)
            directories = [scratch / str(number) for number in range(len(workspaces))]
            for directory in directories:
                directory.mkdir()
            self._downloader.download(snapshot, directories)
            for directory, workspace in zip(directories, workspaces):
                trees.copy_tree(directory / CONTENT, workspace / CONTENT, attempted=attempted, timeout=timeout)

    def _workspaces(self, download: Download) -> list[Path]:
        """Return a workspace for each destination of a snapshot.

        Files that a dump builds for a path owned by another copy are discarded.
        """
        workspaces = []
        for number, destination in enumerate(self._layout.requested_for(download)):
            if destination.download is download:
                workspaces.append(destination.staging.workspace.path)
            else:
                workspaces.append(download.stagings[0].workspace.path / f"unused-{number}")
                workspaces[-1].mkdir()
        return workspaces

    def _copy_to_mount(self, outer: Staging, mount: Staging) -> None:
        """Stage a part of a download on the file system that is mounted there. Without such a part, the mount stays as it is."""
        source = outer.staged(mount.location.path)
        if source.is_dir() and os.path.realpath(source) == str(source):
            attempted = f"restore {mount.location.path} of {outer.location}"
            require_room(mount.workspace.path, trees.allocated_bytes(source), attempted=attempted)
            trees.copy_tree(source, mount.content, attempted=attempted, timeout=self._params["transfer_timeout"])
            self._layout.require_same_approaches(mount)


@contextlib.contextmanager
def disk_errors(attempted: str) -> t.Iterator[None]:
    try:
        yield
    except OSError as error:
        raise CopyFailed(attempted, say.quoted(error), "Check the path, its permissions and the free space") from error
