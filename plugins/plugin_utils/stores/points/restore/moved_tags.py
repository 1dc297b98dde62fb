# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the services whose image tag names another image than at their backup, and say how to get the former one. Pure."""

import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.engine.services.activity import Activity
from .....module_utils.parsing.image_reference import ImageReference, restored_tag
from ..point.manifest import Copy, Point, SavedImage
from ..sources.image_origins import SwarmImages
from ..sources.services import Service
from ..sources.swarm_data import SwarmData
from .restoring import dumping_service, saved_image


@dataclasses.dataclass(frozen=True)
class MovedTag:
    service: str
    host: str
    tag: str
    current_id: str
    recorded_id: str
    local_name: str  #: of the recorded image on the host; empty if it is not there
    saved: SavedImage | None

    @property
    def image_to_load(self) -> SavedImage | None:
        """The saved image, with a tag that is free on the host."""
        if self.saved is None or self.local_name:
            return None
        return dataclasses.replace(self.saved, tags=[*self.saved.tags, restored_tag(self.saved.id)])

    def __str__(self) -> str:
        text = (
            f"Image {self.tag} of service {self.service} has changed on {self.host} since the backup, from "
            f"{self.recorded_id[:19]} to {self.current_id[:19]}. If the new version cannot use the data, "
        )
        if not (self.local_name or self.saved):
            return text + "deploy the former version"
        command = say.command(t"docker tag {self.local_name or restored_tag(self.recorded_id)} {self.tag}")
        if self.local_name:
            text += "run"
        else:
            variables = {"restore_data": f"image/{self.service}"}
            text += say.text(t"load the former one: {say.playbook('restore_data', variables)}. Then run")
        return say.text(t"{text} on {self.host}: {command}. A pull moves the tag again, so deploy a fixed version too")


class MovedTags:
    """Compares the images of a running swarm with those of a point."""

    def __init__(self, swarm: SwarmData, point: Point) -> None:
        self._swarm = swarm
        self._point = point
        self._images = SwarmImages(swarm)
        #: By service. A dump may be older than the point, whose own record is then that of the failing version.
        self._dump_images: dict[str, list[SavedImage]] = {}
        for copy in point.copies:
            name = dumping_service(point, copy)
            if not copy.is_retired and (image := saved_image(point, name, copy)):
                self._dump_images.setdefault(name, []).append(image)

    def find(self, name: str, *, gets_data: bool = False) -> t.Iterator[MovedTag]:
        """Yield each node on which a service's image tag has moved since the backup. Only services that fail or get data are checked."""
        service = self._swarm.services.get(name)
        if service is None or not (gets_data or _is_failing(service)):
            return
        reference = ImageReference.parse(service.facts.image)
        recorded = self._recorded_ids(service)
        if reference.digest or reference.id or not recorded:
            return
        names = {*recorded, *map(restored_tag, recorded)}
        for node_id in sorted({replica.node_id for replica in service.facts.replicas}):
            current = self._images.next_version(service, node_id)
            if current is None or names.intersection([current.id, *current.names]):
                continue
            present = {known for image in self._swarm.facts[node_id].images for known in (image.id, *image.names)}
            former = max(recorded, key=present.__contains__)
            yield MovedTag(
                service=name,
                host=self._swarm.hosts[node_id],
                tag=reference.local_tag,
                current_id=current.id,
                recorded_id=former,
                local_name=min(present & {former, restored_tag(former)}, default=""),
                saved=next((image for image in self._point.images_of.get(name, ()) if image.id == former), None),
            )

    def _recorded_ids(self, service: Service) -> list[str]:
        if saved := self._dump_images.get(service.name) or self._point.images_of.get(service.name):
            return [image.id for image in saved if image.matches(service.facts.image)]
        origin = self._point.image_origins.get(service.name)
        return origin.ids if origin and origin.reference == service.facts.image else []


def older_dump_warnings(point: Point, copies: t.Iterable[Copy]) -> t.Iterator[str]:
    """Warn of each dump that was made with an older image than the one that its service will get on blank hosts."""
    for copy in copies:
        name = dumping_service(point, copy)
        origin = point.image_origins.get(name)
        image = saved_image(point, name, copy)
        if image and origin and origin.ids and image.id not in origin.ids and image.matches(origin.reference):
            yield (
                say.text(
                    t"the dump of {point.describe(copy)} will be restored with image {image.id[:19]}, but service {name} "
                    t"had {origin.ids[0][:19]} at its last backup. If that cannot use the data, deploy the former version"
                )
            )


def _is_failing(service: Service) -> bool:
    return service.facts.activity is Activity.FAILING or service.facts.has_just_crashed
