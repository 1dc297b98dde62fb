# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node whose volumes and bind mounts are temporary directories, for the modules that restore data."""

from __future__ import annotations

import contextlib
import errno
import hashlib
import itertools
import os
import shutil
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.data.containers.docker_command import DockerCommand
from ansible_collections.quorate.swarm.plugins.module_utils.data.files import trees
from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import workspace
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.module_utils.host import mounts as mount_table
from ansible_collections.quorate.swarm.plugins.module_utils.operations.downloads.download import Downloader
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_restore, swarm_storage_info
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_info

NODE_ID = "n" * 25
#: What changes a file system. Before Python 3.11, pathlib does not look up the functions of os.
_CHANGES = (
    *((os, name) for name in ("replace", "unlink", "rmdir", "chown")),
    *((Path, name) for name in ("rename", "mkdir", "rmdir", "unlink")),
)


class Killed(BaseException):
    pass


class Link(str):
    """The target of a symbolic link."""


def write(path, content):
    """A string is a file, and a dictionary a tree."""
    path.parent.mkdir(parents=True, exist_ok=True)
    if isinstance(content, Link):
        path.symlink_to(content)
    elif isinstance(content, str):
        path.write_text(content)
    else:
        path.mkdir(exist_ok=True)
        for name, part in content.items():
            write(path / name, part)


def files(path, *, everything=False):
    """The files and links of a tree by relative path; those that a restore has set aside only with C(everything)."""
    found = {}
    for file in sorted(path.rglob("*")):
        name = str(file.relative_to(path))
        if not everything and (".quorate-swarm-" in name or ".before-restore-" in name):
            continue
        if file.is_symlink():
            found[name] = os.readlink(file)
        elif file.is_file():
            found[name] = file.read_text()
    return found


def bind(path, **more):
    return {"kind": "bind mount", "source": str(path), **more}


def volume(name, device=None, **more):
    options = {"type": "none", "o": "bind", "device": str(device)} if device else {}
    return {"kind": "volume", "source": name, "options": options, **more}


def actions(result):
    assert not result.get("failed"), result["msg"]
    return [each["action"] for each in result["data"]]


class DataNode:
    """C(root) is the data root of its engine, and C(srv) a directory for bind mounts."""

    def __init__(self, folder, api, monkeypatch, run_module):
        self.folder, self.api, self.monkeypatch, self.run_module = folder.resolve(), api, monkeypatch, run_module
        self.root, self.srv = self.folder / "docker", self.folder / "srv"
        self.volumes, self.containers, self.mounts = {}, [], {}
        self.options = {"repository": str(self.folder / "repository"), "password": "repository-password"}
        (self.root / "volumes").mkdir(parents=True)
        info = {**api_info(node_id=NODE_ID, state="active"), "DockerRootDir": str(self.root)}
        api.answers.update(
            {
                "/version": [200, {"Version": "20.10.24"}],
                "/info": [200, info],
                "/volumes": lambda dummy: [200, {"Volumes": list(self.volumes.values())}],
                "/containers/json": lambda dummy: [200, self.containers],
                "POST /volumes/create": self._create,
            }
        )
        monkeypatch.setattr(workspace, "LOCK", self.folder / "lock")
        monkeypatch.setattr(mount_table, "mount_points", lambda: {Path("/"): "ext4", **self.mounts})
        monkeypatch.setattr(trees, "flush", lambda path: None)
        monkeypatch.setattr(os, "fsync", lambda descriptor: None)
        monkeypatch.setattr(Path, "rename", lambda source, target: self._rename(source, Path(target)))

    def restore(self, *snapshots, **options):
        return self.run_module(swarm_data_restore.main, snapshots=list(snapshots), **{**self.options, **options})

    def storage(self, *paths):
        """The volumes, and those of these paths, on which a parked service would be started."""
        found = self.run_module(swarm_storage_info.main, paths=list(map(str, paths)))["storage"]
        return [*found["volumes"], *map(Path, found["paths"])]

    def data(self, name):
        return self.root / "volumes" / name / "_data"

    def add_volume(self, name, content=None, *, options=None, labels=None):
        made = {"Name": name, "Driver": "local", "Mountpoint": str(self.data(name))}
        self.volumes.setdefault(name, {**made, "Options": options, "Labels": labels})
        self.api.answers[f"DELETE /volumes/{name}"] = self._remove
        write(self.data(name), content or {})

    def add_linked_volume(self, name, target, content):
        write(target, content)
        self.add_volume(name)
        self.data(name).rmdir()
        self.data(name).symlink_to(target)

    def mount(self, path, content=None, kind="ext4"):
        write(path, {} if content is None else content)
        self.mounts[path] = kind

    def start(self, name, source, service=""):
        """Run a container that mounts a path, or a volume by its name."""
        mount = (
            {"Type": "bind", "Source": str(source)} if isinstance(source, Path) else {"Type": "volume", "Name": source}
        )
        labels = {"com.docker.swarm.service.id": service} if service else {}
        container = {"Id": name, "Names": [f"/{name}"], "State": "running", "Created": 0, "Labels": labels}
        self.containers.append({**container, "Mounts": [{**mount, "RW": True}]})
        self.api.answers[f"/containers/{name}/json"] = [200, {"State": {"StartedAt": "1970-01-01T00:00:00Z"}}]

    def leftovers(self):
        """The workspaces that exist."""
        return [*self.folder.rglob(".quorate-swarm-restore-*"), *self.root.glob("volumes/quorate-swarm-restore-*")]

    def killed_after(self, changes, work):
        """Let the work make only so many changes to files, so that it cannot clean up. Returns whether it was killed."""
        count = itertools.count()

        def counted(function):
            def call(*arguments, **options):
                if next(count) >= changes:
                    raise Killed
                return function(*arguments, **options)

            return call

        with self.monkeypatch.context() as patch, contextlib.suppress(Killed):
            for owner, name in _CHANGES:
                patch.setattr(owner, name, counted(getattr(owner, name)))
            work()
            return False
        return True

    def _create(self, request):
        body = request.body
        self.add_volume(body["Name"], options=body["DriverOpts"], labels=body["Labels"])
        return [201, self.volumes[body["Name"]]]

    def _remove(self, request):
        """The local driver follows a link, and refuses to leave its directory (moby volume/local/local.go, Remove)."""
        name = request.path.split("/")[2]
        if self.root not in self.data(name).resolve().parents:
            return [500, {"message": "unable to remove a directory outside of the local volume root"}]
        if self.data(name).parent.exists():
            shutil.rmtree(self.data(name).parent)
        self.volumes.pop(name, None)
        return [204, None]

    def _rename(self, source, target):
        """With the errors of rename(2) for the mounts of this node. Nothing may carry a mount along."""

        def mount_of(path):
            return next((each for each in (path.parent.resolve() / "-").parents if each in self.mounts), None)

        if source in self.mounts or target in self.mounts:
            raise OSError(errno.EBUSY, "Device or resource busy")
        if mount_of(source) != mount_of(target):
            raise OSError(errno.EXDEV, "Invalid cross-device link")
        assert not any(source in mount.parents for mount in self.mounts), f"a mount in {source} was moved"
        os.rename(source, target)


class Copies:
    """Snapshots that are downloaded without restic and docker, for tests with many runs."""

    def __init__(self, monkeypatch):
        self.stored, self.damaged, self.downloaded = {}, set(), []
        monkeypatch.setattr(Downloader, "download", lambda dummy, *arguments: self._download(*arguments))
        monkeypatch.setattr(Downloader, "image_problem", lambda dummy, name: "")
        monkeypatch.setattr(DockerCommand, "remove_one_off", lambda dummy: None)
        monkeypatch.setattr(DataRepository, "restores_holes", True)
        monkeypatch.setattr(DataRepository, "repairs_files", True)
        monkeypatch.setattr(DataRepository, "require_open", lambda dummy: None)
        monkeypatch.setattr(DataRepository, "snapshot_ids", lambda dummy: set(self.stored))
        monkeypatch.setattr(DataRepository, "missing_snapshots", lambda dummy, ids: set(ids) - set(self.stored))

    def tree(self, data, content):
        return self._add([data], [content])

    def dump(self, *pairs):
        """Each pair is a destination, and what the restore command builds there."""
        return {**self._add(*map(list, zip(*pairs))), "restore": "cat", "image": "database"}

    def _add(self, data, contents):
        snapshot = hashlib.sha256(str(len(self.stored)).encode()).hexdigest()
        self.stored[snapshot] = contents
        return {"snapshot": snapshot, "data": data}

    def _download(self, snapshot, workspaces):
        self.downloaded.append(snapshot.snapshot)
        for directory, content in zip(workspaces, self.stored[snapshot.snapshot]):
            write(directory / "content", content)
        if snapshot.snapshot in self.damaged:
            raise CopyFailed("run restic restore", "ciphertext verification failed")
