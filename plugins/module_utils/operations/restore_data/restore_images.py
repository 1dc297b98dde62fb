# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the engine of this host the saved images that it lacks.

The engine does not flush the layers that it loads. After a power cut, it lists an image whose files are empty. A marker
in the data root therefore names each image until its layers are on the disk.
"""

from __future__ import annotations

import contextlib
from pathlib import Path

from ... import say
from ...data.containers.image_store import image_store
from ...data.files import trees
from ...data.store.restore_steps import ImageStep, parse_images
from ...data.volumes.locations import name_of, service_of
from ...encoding import Json
from ...errors import CopyFailed, SwarmError
from ...host.disk import replace_file, sync_directory
from ..downloads.download import image_name, images_by_name
from .restore_plan import DownloadPlan, RestoreContext

#: In the data root, followed by the ID of a saved image (docs/reference/labels_and_host_files.md).
_MARKER = "quorate-swarm-loading-"


class HostImages:
    """The images of one run of swarm_data_restore, by name. Only load() changes anything.

    Attributes:
        missing: Those that the engine lacks, or whose load was interrupted. One that fails is taken out.
        problems: Why an image has failed.
    """

    def __init__(self, context: RestoreContext, plan: DownloadPlan) -> None:
        self._context = context
        self._downloader = context.downloader
        self._named = images_by_name(parse_images(context.params["images"])) if context.volumes.is_engine_up else {}
        #: Why an image of another architecture is left out. Swarm may still pull it, with the service's login.
        self._foreign: dict[str, str] = {}
        self.missing: dict[str, ImageStep] = {}
        self.problems: dict[str, SwarmError] = {}
        # A dump needs the very image that has made it, whichever image has its tag by now.
        of_dumps = {entry.download.snapshot.image for entry in (*plan.missing, *plan.postponed)}
        for name, image in self._named.items():
            if image.optional and context.params["state"] in ("saved", "moved"):
                continue
            is_lacking = self._marker(image).exists() or self._downloader.lacks(image)
            if is_lacking or (image.id in of_dumps and not self._downloader.present_id(image)):
                self._add(name, image)

    def _add(self, name: str, image: ImageStep) -> None:
        obstacle = self._downloader.architecture_obstacle(image)
        if obstacle is None:
            self.missing[name] = image
        elif image.optional or self._context.params["keep_going"]:
            self._foreign[name] = str(obstacle)
        else:
            self.problems[name] = obstacle

    @property
    def required(self) -> dict[str, ImageStep]:
        return {name: image for name, image in self.missing.items() if not image.optional}

    def fail(self, name: str, error: SwarmError) -> None:
        self.problems[name] = error
        del self.missing[name]

    def load(self) -> None:
        for name, image in list(self.missing.items()):
            try:
                with self._context.host.steps.step(f"load image {name}"):
                    self._load(image)
            except SwarmError as error:
                if not image.optional:
                    if not isinstance(error, CopyFailed):
                        raise
                    self._context.tolerate(error)
                self.fail(name, error)

    def _marker(self, image: ImageStep) -> Path:
        return self._context.volumes.root / f"{_MARKER}{image.id.rpartition(':')[2]}"

    def _load(self, image: ImageStep) -> None:
        """Load an image and flush it to disk. A marker shows meanwhile that a power cut may have broken it."""
        marker = self._marker(image)
        if marker.exists():
            # Even without the image, the engine may have broken layers. It deletes them only with an image that has them.
            self._discard(image, self._downloader.load(image))
        elif self._downloader.present_id(image):  # it only lacks a name
            self._downloader.load(image)
            return
        replace_file(marker, b"")
        try:
            self._downloader.load(image)
        finally:
            trees.flush(image_store(self._context.host.engine, marker.parent))
            marker.unlink()
            sync_directory(marker.parent)

    def _discard(self, image: ImageStep, local_id: str) -> None:
        """Remove an image, and the ended tasks that would keep its layers. Raises CopyFailed."""
        users = [name_of(user) for user in self._containers_of(local_id) if not _is_ended_task(user)]
        if users:
            raise CopyFailed(
                f"load image {image_name(image)} again",
                f"a power cut may have broken it, and it is in use by {' '.join(users)}",
                f"Remove these containers, and run again. If they work, delete {self._marker(image)} instead",
            )
        self._downloader.docker.discard_image(local_id)
        for task in filter(_is_ended_task, self._containers_of(local_id)):
            with contextlib.suppress(CopyFailed):  # Swarm has removed it meanwhile
                self._downloader.docker.remove_container(task["Id"])

    def _containers_of(self, local_id: str) -> list[Json]:
        return [found for found in self._context.host.engine.containers() if found.get("ImageID") == local_id]

    def failed(self, *, optional: bool = False) -> dict[str, str]:
        """Return the problems by image name: failed loads, and images whose local ID differs from the ID that services use."""
        problems = {}
        for name, image in self._named.items():
            if image.optional != optional:
                continue
            if problem := self.problems.get(name) or self._downloader.renamed_problem(image):
                problems[name] = say.text("{}", problem)
        return problems

    def skipped(self) -> dict[str, str]:
        """Return the problems that are only warnings, by image name. In a running swarm, another image under a saved tag is an ordinary update."""
        problems = {**self.failed(optional=True), **self._foreign}
        for name, image in () if self._context.replaces else self._named.items():
            if not image.optional and (tag := self._downloader.taken_tag(image)):
                command = say.command("docker tag {tag} {tag}-replaced && docker rmi {tag}", tag=tag)
                problems[name] = (
                    f"{tag} is not known to be the saved image here, and is NOT replaced. To get the saved one, run "
                    + say.text("'{}' on that host, repeat this run, and restart its services", command)
                )
        return problems


def _is_ended_task(container: Json) -> bool:
    return bool(service_of(container)) and container["State"] in ("created", "exited", "dead")
