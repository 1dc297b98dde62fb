# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Download snapshots as images into this engine, and as files into a workspace. Restores and verifications share it."""

from __future__ import annotations

import contextlib
import functools
import os
import typing as t
from pathlib import Path

from ... import say
from ...data.containers.docker_command import DockerCommand, OneOff
from ...data.containers.image_store import has_containerd_store, pull_problem
from ...data.files.routes import ROUTE_OPTION
from ...data.files.selinux import apply_label
from ...data.staged.staging import CONTENT, DOWNLOAD
from ...data.store.repository import DataRepository
from ...data.store.restore_steps import ImageStep, ImageVariant, SnapshotStep, VolumeStep, parse_images
from ...data.store.streams import deliver
from ...data.volumes.locations import DATA_OPTIONS
from ...data.volumes.owed_hooks import HOOK_OPTIONS
from ...engine.client import Engine
from ...errors import BadCopy, CopyFailed, Refused
from ...host.id_ranges import id_range_of, range_problem
from ...parsing.excludes import Excludes
from ...parsing.image_reference import ImageReference, restored_tag
from .trimming import trim

#: The suboptions of one snapshot. That of a dump may have several volumes.
_SNAPSHOT: dict[str, t.Any] = {
    "snapshot": {"type": "str", "required": True},
    "entry": {"type": "str", "default": "data"},
    "optional": {"type": "bool", "default": False},
    "other_content": {
        "type": "str",
        "choices": ["unchecked", "fail", "keep", "set_aside", "set_aside_unrelated", "replace"],
        "default": "unchecked",
    },
    "hooks": {"type": "list", "elements": "dict", "default": [], "options": HOOK_OPTIONS},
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
            "id_range": {"type": "str", "default": ""},
            "mode": {"type": "int", "default": 0o755},
            "selinux_label": {"type": "str", "default": ""},
            "route": ROUTE_OPTION,
            "mount_point": {"type": "str", "default": ""},
            "parents": {"type": "list", "elements": "str", "default": []},
            "options": {"type": "dict", "default": {}},
            "labels": {"type": "dict", "default": {}},
            "lineage": {"type": "str", "default": ""},
            "created": {"type": "str", "default": ""},
            "directories": {"type": "list", "elements": "str", "default": []},
            "last_change": {"type": "int", "default": 0},
            "unrecorded": {"type": "bool", "default": False},
            "chosen": {"type": "bool", "default": False},
            "chosen_for": {"type": "list", "elements": "str", "default": []},
            "excludes": {"type": "list", "elements": "str", "default": []},
            "network": {"type": "bool", "default": False},
        },
    },
}
#: The suboptions of one image.
_IMAGE: dict[str, t.Any] = {
    "id": {"type": "str", "required": True},
    "snapshot": {"type": "str", "required": True},
    "size": {"type": "int", "default": 0},
    "tags": {"type": "list", "elements": "str", "default": []},
    "digests": {"type": "list", "elements": "str", "default": []},
    "allocated": {"type": "int", "default": 0},
    "optional": {"type": "bool", "default": False},
    "architecture": {"type": "str", "default": ""},
    "variants": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "architecture": {"type": "str", "required": True},
            "snapshot": {"type": "str", "required": True},
            "size": {"type": "int", "default": 0},
        },
    },
}
#: doc_fragments/data_repository.py
DOWNLOAD_OPTIONS: dict[str, t.Any] = {
    "snapshots": {"type": "list", "elements": "dict", "default": [], "options": _SNAPSHOT},
    "images": {"type": "list", "elements": "dict", "default": [], "options": _IMAGE},
}


class Downloader:
    """Reads from the repository of a module's options."""

    def __init__(self, params: t.Mapping[str, t.Any], own_cache: str = "") -> None:
        self.repository = DataRepository(params, own_cache)
        self.docker = DockerCommand(params)
        self._engine = Engine.from_params(params)
        self.saved: dict[str, ImageStep] = {image.id: image for image in parse_images(params["images"])}
        self._loaded: dict[str, str] = {}  # the IDs here, by recorded ID

    def needed_bytes(self, snapshot: SnapshotStep, data: VolumeStep) -> int:
        """Return the disk space that one volume of a snapshot will take."""
        if snapshot.restore or self.repository.restores_holes:
            return data.allocated
        return max(data.allocated, data.size)

    def lacks(self, image: ImageStep) -> bool:
        """Whether the engine lacks a saved image under the names that services use. A local image with its tag counts as newer."""
        if names := [*image.tags, *self._kept_digests(image)]:
            return not all(map(self.docker.image_id, names))
        return not self.present_id(image)

    def taken_tag(self, image: ImageStep) -> str:
        """Return a saved image's tag that belongs to an unrelated image on this host; empty if there is none."""
        for tag in image.tags:
            local_id = self.docker.image_id(tag)
            namesakes = (other for other in self.saved.values() if tag in other.tags)
            if local_id not in ("", image.id) and local_id not in map(self.present_id, namesakes):
                return tag
        return ""

    @functools.cached_property
    def _has_containerd_store(self) -> bool:
        return has_containerd_store(self._engine.info())

    @functools.cached_property
    def _architecture(self) -> str:
        return str(self._engine.version().get("Arch") or "")

    def _native_variant(self, image: ImageStep) -> ImageStep | ImageVariant | None:
        """Return the image or its variant, whichever is known to be saved for this engine's architecture."""
        variants: list[ImageStep | ImageVariant] = [image, *image.variants]
        known = (variant for variant in variants if variant.architecture)
        return next((variant for variant in known if variant.architecture == self._architecture), None)

    def is_foreign(self, image: ImageStep) -> bool:
        """Whether an image was saved only for other architectures, so that it must be pulled instead."""
        return bool(image.architecture) and not self._native_variant(image)

    def pullable_name(self, image: ImageStep) -> str:
        """Return the `NAME@DIGEST` under which a registry has a foreign image for this architecture. Raises Refused."""
        # In the containerd store, the ID of a pulled image is its digest.
        names = image.digests or [f"{ImageReference.parse(tag).name}@{image.id}" for tag in image.tags]
        problem = "no registry is known to have it"
        for name in names:
            problem = pull_problem(self._engine, name, self._architecture)
            if not problem:
                return name
        raise Refused(
            f"get image {image_name(image)}",
            f"the image was saved for {image.architecture}, but this engine needs {self._architecture}; " + problem,
            f"Use a host with {image.architecture}, or make the registry available. Or build or load an image that "
            "runs on this host, and mark it as the replacement: "
            + say.command("docker tag IMAGE {}", restored_tag(image.id)),
        )

    def architecture_obstacle(self, image: ImageStep) -> Refused | None:
        """Return why this host cannot get a saved image for its architecture; None if it can. Changes nothing."""
        try:
            if self.is_foreign(image) and not self.present_id(image):
                self.pullable_name(image)
        except Refused as error:
            return error
        return None

    def _kept_digests(self, image: ImageStep) -> list[str]:
        """Return the names `NAME@DIGEST` that can resolve to an image after a load. That takes the containerd store on both hosts."""
        return [name for name in image.digests if name.endswith(image.id) and self._has_containerd_store]

    def present_id(self, image: ImageStep) -> str:
        """Return the ID that a saved image has here; empty if it is not known to be here."""
        names = [self._loaded.get(image.id) or image.id, restored_tag(image.id)]
        if self.is_foreign(image):
            names += image.digests
        return next(filter(None, map(self.docker.image_id, names)), "")

    def image_problem(self, name: str) -> str:
        """Say why this host neither has an image nor could pull it, as a clause; empty if it can. Changes nothing."""
        if name in self.saved and (obstacle := self.architecture_obstacle(self.saved[name])):
            return obstacle.cause
        name = self.local_name(name)
        if self.docker.image_id(name):
            return ""
        return pull_problem(self._engine, name)

    def load(self, image: ImageStep) -> str:
        """Load or pull a saved image, and give it each of its tags that is still free. Returns the image's ID on this host."""
        image_id = self.present_id(image) or self._fetch(image)
        for tag in [*image.tags, *([restored_tag(image.id)] if image_id != image.id else [])]:
            if not self.docker.image_id(tag):
                self.docker.tag(image_id, tag)
        for name in self._kept_digests(image):
            if not self.docker.image_id(name):  # a digest resolves only if the image has a name in that repository
                self.docker.tag(image_id, ImageReference.parse(name).digest_tag)
        return image_id

    def _fetch(self, image: ImageStep) -> str:
        """Get an image for this engine's architecture, and return its ID here. Raises CopyFailed."""
        if self.is_foreign(image):
            try:
                return self.pull_instead(image, self.pullable_name(image))
            except Refused as error:
                raise CopyFailed(error.attempted, error.cause, error.remedy) from error
        if self._native_variant(image):
            self._pull_lost_digests(image)
        else:  # releases before 1.4.0 recorded no architecture, so the registry is the safer source
            for name in image.digests:
                with contextlib.suppress(CopyFailed):
                    return self.pull_instead(image, name)
        return self.load_untagged(image)

    def pull_instead(self, image: ImageStep, name: str) -> str:
        """Pull a `NAME@DIGEST` in place of a saved image, and return its ID here. Raises CopyFailed."""
        self.docker.pull(name)
        self._loaded[image.id] = self.docker.image_id(name)
        return self._loaded[image.id]

    def _pull_lost_digests(self, image: ImageStep) -> None:
        """Pull the original of an image from the classic store into the containerd store, if its registry answers.

        Swarm would pull it after the load, and skip the unpacked layers. No later backup could save it (moby#49784).
        """
        for name in image.digests:
            if not name.endswith(image.id) and self._has_containerd_store and not self.docker.image_id(name):
                with contextlib.suppress(CopyFailed):
                    self.docker.pull(name)

    def load_untagged(self, image: ImageStep, on_id: t.Callable[[str], None] | None = None) -> str:
        """Load a saved image without its tags, and return its ID here. `on_id` gets the likely IDs before the engine has the image."""
        variant = self._native_variant(image) or image
        repository = self.repository.for_transfer(f"image {image_name(image)}", variant.size)
        self._loaded[image.id] = self.docker.load(
            lambda write: deliver(repository, variant.snapshot, write, size=variant.size),
            attempted=f"load image {image_name(image)}",
            on_id=on_id,
        )
        return self._loaded[image.id]

    def renamed_problem(self, image: ImageStep) -> str:
        """Say why services cannot start with a loaded image that they name by its ID; empty if they can."""
        if image.tags or self.docker.image_id(image.id) or not self.docker.image_id(restored_tag(image.id)):
            return ""
        return (
            f"Image {image.id[:19]} has another ID on this host, which uses the other image store, so a service that "
            "names it by ID cannot start. Pin a service with local data to this node first, then run: "
            + say.command("docker service update --no-resolve-image --image {} SERVICE", restored_tag(image.id))
        )

    def local_name(self, name: str) -> str:
        """Return the name of an image on this host. The caller may refer to a saved image by its recorded ID.

        A saved image that is not loaded has the name under which it could be pulled.
        """
        if name not in self.saved:
            return name
        image = self.saved[name]
        return self.present_id(image) or [*image.digests, *image.tags, name][0]

    def repository_for(self, snapshot: SnapshotStep) -> DataRepository:
        """Return the repository, set up to show progress under the names of a snapshot's data."""
        self.repository.require_program()
        return self.repository.for_transfer(data_names(snapshot), max(data.size for data in snapshot.data))

    def download(self, snapshot: SnapshotStep, workspaces: t.Sequence[Path], paths: t.Sequence[str] = ()) -> None:
        """Download a snapshot into CONTENT in the workspace of each of its volumes. `paths` limit the download, except for a dump.

        A download of files resumes from what the workspace has in DOWNLOAD.
        """
        if snapshot.restore:
            self._from_dump(snapshot, [workspace / CONTENT for workspace in workspaces])
            return
        directory = workspaces[0] / DOWNLOAD
        data = snapshot.data[0]
        root = directory / snapshot.entry
        repository = self.repository_for(snapshot)
        is_repair = os.path.lexists(root)
        if is_repair:
            has_holes = data.size > data.allocated * 1.1
            trim(root, repository, snapshot.snapshot, kept=Excludes(data.excludes), has_holes=has_holes)
        included = [Path("/", snapshot.entry, path) for path in paths]
        repository.restore_tree(snapshot.snapshot, directory, included, verify=is_repair)
        if os.listdir(directory) != [snapshot.entry] or root.is_symlink():
            cause = f"it does not contain only the file or directory {snapshot.entry}"
            raise BadCopy(f"restore snapshot {snapshot.snapshot[:8]}", cause, "Choose another recovery point")
        root.rename(workspaces[0] / CONTENT)

    def _from_dump(self, snapshot: SnapshotStep, directories: t.Sequence[Path]) -> None:
        """Run the restore command of a dump in a one-off container, so that the service never runs on empty volumes."""
        for data, directory in zip(snapshot.data, directories):
            user, group = map(int, data.owner.split(":"))
            directory.mkdir(exist_ok=True)  # two destinations may be one directory
            os.chown(directory, user, group)
            directory.chmod(data.mode)
            apply_label(directory, data.selinux_label)
        names = data_names(snapshot)
        attempted = f"run the restore command for {names}"
        remedy = "Correct it in swarm_data_services, and run again"
        mounts = {data.target: directory for data, directory in zip(snapshot.data, directories)}
        size = max(data.size for data in snapshot.data)
        self.docker.restore(
            OneOff(self.local_name(snapshot.image), snapshot.user, mounts, snapshot.environment),
            snapshot.restore,
            lambda write: deliver(self.repository_for(snapshot), snapshot.snapshot, write, size=size),
            attempted=attempted,
            remedy=remedy,
        )
        if not any(map(os.listdir, directories)):
            raise BadCopy(attempted, "it wrote nothing to the volumes", remedy)


def require_same_ids(snapshot: SnapshotStep, data_root: Path) -> None:
    """Refuse data that the containers of this host could not read, because restic restores numeric owners."""
    for data in snapshot.data:
        if problem := range_problem(data.id_range, id_range_of(data_root)):
            raise Refused(f"use {data_names(snapshot)} on this host", problem)


def data_names(snapshot: SnapshotStep) -> str:
    return ", ".join(f"{data.kind} {data.source}" for data in snapshot.data)


def image_name(image: ImageStep) -> str:
    return image.tags[0] if image.tags else image.id[:19]


def images_by_name(images: t.Sequence[ImageStep]) -> dict[str, ImageStep]:
    """Return the images by their names in a report. The versions of one tag are told apart by their IDs."""
    named: dict[str, ImageStep] = {}
    for image in images:
        name = image_name(image)
        named[f"{name} ({image.id[:19]})" if name in named else name] = image
    return named


def bytes_to_load(image: ImageStep) -> int:
    """Return the disk space for loading an image: its archive, which may be compressed, and its unpacked layers."""
    return max(2 * image.size, image.allocated)
