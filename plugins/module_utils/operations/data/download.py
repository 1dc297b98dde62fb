# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn snapshots into images of this engine, and into files in a workspace. Restores and verifications share it."""

from __future__ import annotations

import os
import re
import typing as t
from pathlib import Path

from ...data.docker_command import DockerCommand
from ...data.locations import DATA_OPTIONS
from ...data.repository import DataRepository
from ...data.staging import CONTENT
from ...engine.client import Engine
from ...engine.model import Json
from ...errors import CopyFailed, SwarmError, Unsettled

_IMAGE_ID = re.compile(r"(sha256:)?[0-9a-f]{12,64}")
#: The suboptions of one snapshot. That of a dump may have several volumes.
_SNAPSHOT: dict[str, t.Any] = {
    "snapshot": {"type": "str", "required": True},
    "entry": {"type": "str", "default": "data"},
    "restore": {"type": "str", "default": ""},
    "image": {"type": "str", "default": ""},
    "user": {"type": "str", "default": ""},
    "environment": {"type": "dict", "default": {}},
    "data": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            **DATA_OPTIONS,
            "size": {"type": "int", "default": 0},
            "allocated": {"type": "int", "default": 0},
            "target": {"type": "str", "default": ""},
            "owner": {"type": "str", "default": "0:0"},
            "mode": {"type": "int", "default": 0o755},
            "options": {"type": "dict", "default": {}},
            "labels": {"type": "dict", "default": {}},
            "lineage": {"type": "str", "default": ""},
        },
    },
}
#: The suboptions of one image.
_IMAGE: dict[str, t.Any] = {
    "id": {"type": "str", "required": True},
    "snapshot": {"type": "str", "required": True},
    "size": {"type": "int", "default": 0},
    "tags": {"type": "list", "elements": "str", "default": []},
}
#: doc_fragments/data_repository.py
DOWNLOAD_OPTIONS: dict[str, t.Any] = {
    "snapshots": {"type": "list", "elements": "dict", "default": [], "options": _SNAPSHOT},
    "images": {"type": "list", "elements": "dict", "default": [], "options": _IMAGE},
}


class Downloader:
    """Reads from the repository of a module's options."""

    def __init__(self, params: t.Mapping[str, t.Any]) -> None:
        self.repository, self.docker = DataRepository(params), DockerCommand(params)
        self._engine = Engine.from_params(params)

    def needed_bytes(self, snapshot: Json, data: Json) -> int:
        """The disk space that one volume of a snapshot will take."""
        if snapshot["restore"] or self.repository.restores_holes:
            return int(data["allocated"])
        return int(max(data["allocated"], data["size"]))

    def lacks(self, image: Json) -> bool:
        """Whether an image has to be loaded. One that has the same tag is newer, and stays."""
        return not all(map(self.docker.image_id, image["tags"] or [image["id"]]))

    def image_problem(self, name: str) -> str:
        """Why this host neither has an image nor could pull it, as a clause; empty if it can. Changes nothing."""
        if self.docker.image_id(name):
            return ""
        if _IMAGE_ID.fullmatch(name):
            return f"this host lacks image {name}, and an image cannot be pulled by its ID"
        try:
            self._engine.distribution(name)
        except Unsettled:
            return f"this host lacks image {name}, and its registry did not answer in time"
        except SwarmError as error:
            return f"this host lacks image {name}, and cannot pull it ({error.cause})"
        return ""

    def load(self, image: Json) -> None:
        if not self.docker.image_id(image["id"]):
            with self.docker.load(attempted=f"load image {image_name(image)}") as stream:
                self.repository.restore_stream(image["snapshot"], stream)
        for tag in image["tags"]:
            if not self.docker.image_id(tag):
                self.docker.tag(image["id"], tag)

    def download(self, snapshot: Json, workspaces: t.Sequence[Path]) -> None:
        """Create CONTENT in the empty workspace of each volume of a snapshot."""
        if snapshot["restore"]:
            self._from_dump(snapshot, [workspace / CONTENT for workspace in workspaces])
            return
        directory = workspaces[0] / "download"
        self.repository.restore_tree(snapshot["snapshot"], directory)
        root = directory / snapshot["entry"]
        if os.listdir(directory) != [snapshot["entry"]] or root.is_symlink():
            cause = f"it does not contain only the file or directory {snapshot['entry']}"
            raise CopyFailed(f"restore snapshot {snapshot['snapshot'][:8]}", cause, "Choose another recovery point")
        root.rename(workspaces[0] / CONTENT)

    def _from_dump(self, snapshot: Json, directories: t.Sequence[Path]) -> None:
        """Let the restore command build the files, so that the service never runs on empty volumes."""
        for data, directory in zip(snapshot["data"], directories):
            user, group = map(int, data["owner"].split(":"))
            directory.mkdir()
            os.chown(directory, user, group)
            directory.chmod(data["mode"])
        names = ", ".join(f"{data['kind']} {data['source']}" for data in snapshot["data"])
        attempted, remedy = f"run the restore command for {names}", "Correct it in swarm_data_services, and run again"
        with self.docker.one_off(
            snapshot["restore"],
            image=snapshot["image"],
            user=snapshot["user"],
            mounts={data["target"]: directory for data, directory in zip(snapshot["data"], directories)},
            environment=snapshot["environment"],
            attempted=attempted,
            remedy=remedy,
        ) as stream:
            self.repository.restore_stream(snapshot["snapshot"], stream)
        if not any(map(os.listdir, directories)):
            raise CopyFailed(attempted, "it wrote nothing to the volumes", remedy)


def image_name(image: Json) -> str:
    return str(image["tags"][0] if image["tags"] else image["id"][:19])
