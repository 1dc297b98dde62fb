# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Load or pull images for a verification, and remove them again."""

from __future__ import annotations

import contextlib

from ...data.containers.image_store import image_store
from ...data.store.restore_steps import ImageStep
from ...data.volumes.locations import Volumes
from ...data.volumes.workspace import Workspace
from ...engine.client import Engine
from ...errors import CopyFailed, Refused
from ...host.disk import replace_file, require_room
from .download import Downloader, bytes_to_load, image_name


class BorrowedImages:
    """The images that this host lacked. A scratch volume lists them, so that the run after a kill removes them too."""

    def __init__(self, engine: Engine, volumes: Volumes, downloader: Downloader) -> None:
        self._engine = engine
        self._volumes = volumes
        self._downloader = downloader
        self._docker = downloader.docker
        self._workspace = Workspace.in_data_root(volumes, "verify", "images")
        self._list = self._workspace.path / "images"

    def provide(self, name: str) -> None:
        """Load or pull an image if this host lacks it. A saved image is named by its recorded ID, and gets no tag.

        Raises Refused if this host cannot get it, which says nothing about the data that the image would test.
        """
        image = self._downloader.saved.get(name)
        if image and not image.optional:
            if not self._downloader.present_id(image):
                fetch = self._pull_instead if self._downloader.is_foreign(image) else self._load
                fetch(image)
            return
        name = self._downloader.local_name(name)
        if self._docker.image_id(name):
            return
        if image and self._downloader.is_foreign(image):
            self._pull_instead(image)
            return
        if image:
            with contextlib.suppress(Refused):
                self._load(image)
                return
        self._note(name)
        try:
            self._docker.pull(name)
        except CopyFailed as error:
            remedy = "Pull it on this host, or save it with the backups: see swarm_data_images"
            raise Refused(error.attempted, error.cause, remedy) from error

    def give_back(self) -> None:
        for name in self._names():
            with contextlib.suppress(CopyFailed):  # it never arrived, or a container uses it by now
                self._docker.remove_image(name)
        self._workspace.remove()

    def _pull_instead(self, image: ImageStep) -> None:
        """Pull an image that was saved only for other architectures. Raises Refused."""
        name = self._downloader.pullable_name(image)
        if not self._docker.image_id(name):
            self._note(name)
        try:
            self._downloader.pull_instead(image, name)
        except CopyFailed as error:
            raise Refused(error.attempted, error.cause, error.remedy) from error

    def _load(self, image: ImageStep) -> None:
        """Load a saved image. Raises Refused.

        An image from the other image store may turn out to exist here already, and is then not removed later.
        """
        store = image_store(self._engine, self._volumes.root)
        require_room(store, bytes_to_load(image), attempted=f"load image {image_name(image)} in {store}")
        known = self._docker.image_ids()

        def note_if_new(image_id: str) -> None:
            if image_id not in known:
                self._note(image_id)

        try:
            note_if_new(self._downloader.load_untagged(image, note_if_new))
        except CopyFailed as error:
            raise Refused(error.attempted, error.cause, error.remedy) from error

    def _names(self) -> list[str]:
        return self._list.read_text(encoding="utf-8").split() if self._list.exists() else []

    def _note(self, name: str) -> None:
        if not self._list.exists():
            self._workspace.create()
        replace_file(self._list, "\n".join(dict.fromkeys([*self._names(), name])).encode())
