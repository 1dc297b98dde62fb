# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore copies into scratch volumes, and run the check commands of their services on them."""

from __future__ import annotations

import contextlib
import os
import shutil
import typing as t
from pathlib import Path

from ...data.containers.docker_command import OneOff
from ...data.staged.staging import CONTENT
from ...data.store.repository import STREAM
from ...data.store.restore_steps import SnapshotStep, parse_snapshots
from ...data.volumes.locations import Volumes
from ...data.volumes.lock import hold_data_lock
from ...data.volumes.workspace import Workspace, remove_leftovers
from ...encoding import Json
from ...engine.services.storage import LocalData
from ...errors import BadCopy, CopyFailed, Refused
from ...host.critical import ended_with_controller
from ...host.disk import require_room
from ...host.mounts import is_within
from ...listing import abridged
from ...module import Host
from ...restic.proof import rejects_copy, shows_damage
from ...results.data_verify import DataVerifyResult, TrialResult
from ...results.steps import steps_taken
from ..downloads.borrowed_images import BorrowedImages
from ..downloads.download import Downloader, data_names, require_same_ids


class DataVerification:
    """Test-restores snapshots and runs their check commands, for swarm_data_verify."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._params = host.params
        self._snapshots = parse_snapshots(host.params["snapshots"])
        self._volumes = Volumes(host.engine, host.state.path.parent)
        self._downloader = Downloader(host.params, own_cache="quorate-swarm-verify")
        self._images = BorrowedImages(host.engine, self._volumes, self._downloader)

    def run(self) -> DataVerifyResult:
        if not self._volumes.is_engine_up:
            raise Refused("verify data", "the engine of this host does not answer", "Start it, or use another host")
        with ended_with_controller(), hold_data_lock():
            self._downloader.repository.require_open()
            self._clean()
            try:
                results = [self._result_of(trial) for trial in self._params["trials"]]
            finally:
                self._clean()
        return DataVerifyResult(not any(result.problem for result in results), results, steps_taken(self._host.steps))

    def _clean(self) -> None:
        """Remove the temporary objects of this run and of killed runs. A cache would hide damage that a new host meets."""
        shutil.rmtree(self._downloader.repository.cache, ignore_errors=True)
        if not self._host.check:
            self._downloader.docker.remove_one_off()
            self._images.give_back()
            remove_leftovers(self._volumes, "verify")

    def _result_of(self, trial: Json) -> TrialResult:
        snapshots = [self._snapshots[index] for index in trial["snapshots"]]
        try:
            with self._host.steps.step(f"verify {_names(snapshots)}"):
                if self._host.check:
                    self._downloader.repository.require_snapshots(
                        {snapshot.snapshot: _names([snapshot]) for snapshot in snapshots}
                    )
                    shortage = self._shortage(snapshots)
                    return TrialResult("untested", limitation=shortage)
                if shortage := self._shortage(snapshots):
                    return self._read(trial, snapshots, shortage)
                limitations = self._try(trial, snapshots)
        except Refused as error:
            return TrialResult("untested", str(error))
        except CopyFailed as error:
            is_rejected = isinstance(error, BadCopy) and rejects_copy(error)
            return TrialResult("failed" if shows_damage(error) else "untested", str(error), is_rejected=is_rejected)
        return TrialResult(
            "checked" if trial["check"] else "restored", limitation=abridged(limitations, separator="; ")
        )

    def _shortage(self, snapshots: t.Sequence[SnapshotStep]) -> str:
        """Say why these snapshots do not fit on this host, as a clause; empty if they do."""
        try:
            self._require_room(snapshots)
        except Refused as error:
            return error.cause
        return ""

    def _read(self, trial: Json, snapshots: t.Sequence[SnapshotStep], shortage: str) -> TrialResult:
        for snapshot in snapshots:
            entry = STREAM if snapshot.restore else snapshot.entry
            self._downloader.repository_for(snapshot).read_all(snapshot.snapshot, entry)
        untested = ["the restore command" if any(snapshot.restore for snapshot in snapshots) else "writing the files"]
        untested += ["the check command"] if trial["check"] else []
        return TrialResult("read", limitation=shortage + f", so this did NOT test {' or '.join(untested)}")

    def _require_room(self, snapshots: t.Sequence[SnapshotStep]) -> None:
        needed = sum(self._downloader.needed_bytes(snapshot, data) for snapshot in snapshots for data in snapshot.data)
        disk = self._volumes.root / "volumes"
        require_room(disk, needed, attempted=f"restore {_names(snapshots)} in {disk}")

    def _try(self, trial: Json, snapshots: t.Sequence[SnapshotStep]) -> list[str]:
        """Run one test restore and its check command. Returns what the check has not covered."""
        for snapshot in snapshots:
            if trial["check"] or snapshot.restore:
                require_same_ids(snapshot, self._volumes.root)
        images = [snapshot.image for snapshot in snapshots if snapshot.restore]
        for image in [*images, trial["image"]] if trial["check"] else images:
            self._images.provide(image)
        self._require_room(snapshots)
        with contextlib.ExitStack() as scratch:
            contents: dict[LocalData, Path] = {}
            for snapshot in snapshots:
                workspaces = {}
                for data in (LocalData(volume.kind, volume.source) for volume in snapshot.data):
                    workspace = Workspace.in_data_root(self._volumes, "verify", str(data))
                    workspaces[data] = scratch.enter_context(workspace.create_temporarily())
                self._downloader.download(snapshot, list(workspaces.values()))
                contents.update((data, path / CONTENT) for data, path in workspaces.items())
            if not trial["check"]:
                return []
            return self._check(
                trial, {mount["target"]: _part(contents[_data(mount)], mount) for mount in trial["mounts"]}
            )

    def _check(self, trial: Json, mounts: t.Mapping[str, Path]) -> list[str]:
        return self._downloader.docker.check(
            OneOff(self._downloader.local_name(trial["image"]), trial["user"], mounts, trial["environment"]),
            trial["check"],
            attempted="pass the check command",
            remedy="Check the live data with the same command, and back it up again",
        )


def require_consistent(params: t.Mapping[str, t.Any]) -> None:
    """Refuse trials that refer to what the option snapshots does not have."""
    known = dict(enumerate(params["snapshots"]))
    for number, trial in enumerate(params["trials"]):
        attempted = f"use trial {number}"
        if not trial["snapshots"] or not set(trial["snapshots"]) <= known.keys():
            raise Refused(attempted, "it names no snapshot, or one that is not given", "Count the snapshots from 0")
        restored = {_data(data) for index in trial["snapshots"] for data in known[index]["data"]}
        if not restored.issuperset(map(_data, trial["mounts"])):
            raise Refused(attempted, "it mounts data that none of its snapshots has", "Correct its mounts")
        if trial["check"] and not (trial["image"] and trial["mounts"]):
            raise Refused(attempted, "it has a check command without an image or mounts", "Give both")


def _part(content: Path, mount: Json) -> Path:
    """Return the part of the restored data that a mount shows. As for the engine, a subpath must exist, and no link may lead outside."""
    root = Path(os.path.realpath(content))
    part = Path(os.path.realpath(root / mount["subpath"]))
    if not is_within(part, root) or not part.exists():
        cause = f"the copy does not contain the subpath {mount['subpath']}"
        raise BadCopy(f"mount {_data(mount)}", cause, "Check the service's mounts, and back it up again")
    return part


def _data(given: Json) -> LocalData:
    return LocalData(given["kind"], given["source"])


def _names(snapshots: t.Iterable[SnapshotStep]) -> str:
    return ", ".join(map(data_names, snapshots))
