# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predict how blank hosts would get the image of a service. Pure."""

import dataclasses

from .....module_utils.parsing.image_reference import ImageReference
from ..point.manifest import ImageOrigin, Point


@dataclasses.dataclass(frozen=True)
class ImageOutlook:
    """How a blank host would get a service's image. All fields are empty if the point has the image, or lacks its origin."""

    problem: str = ""  #: a clause: why the hosts could neither load nor pull it
    remedy: str = ""  #: what closes that gap in later backups
    dependency: str = ""  #: such as `registry ghcr.io`, if it must be pulled
    provider: str = ""  #: the name of the swarm's own service that is that registry


def image_outlook(point: Point, service: str) -> ImageOutlook:
    """Predict how a service of a composed point gets its image. The cost does not depend on the number of services."""
    origin = point.image_origins.get(service)
    if origin is None or _is_loadable(point, service, origin):
        return ImageOutlook()
    reference = ImageReference.parse(origin.reference)
    name = origin.reference.partition("@")[0]
    if origin.source == "local":
        return ImageOutlook(f"image {name} came from no registry, and is not saved", _remedy(service, origin))
    if origin.is_registry_on_node and origin.provider in ("", service):
        problem = f"image {name} needs registry {reference.registry}, which is on a node and no other service provides"
        return ImageOutlook(problem, _remedy(service, origin))
    provider_needs = point.needs.services.get(origin.provider) if point.needs else None
    if provider_needs and provider_needs.loses_images:
        problem = f"image {name} is only in service {origin.provider}, whose images are in no volume that is backed up"
        alternative = f"give {origin.provider} a named volume for its images, select that, and push them again"
        return ImageOutlook(problem, f"{_remedy(service, origin)}; or {alternative}")
    return ImageOutlook(dependency=f"registry {reference.registry}", provider=origin.provider)


def _is_loadable(point: Point, service: str, origin: ImageOrigin) -> bool:
    """Whether the point has the exact image versions that a service ran, even if they were saved for another service."""
    digest = ImageReference.parse(origin.reference).digest
    ids = [digest] if digest else origin.ids  # only the containerd store keeps a digest, as the image's ID
    if not ids:  # a cleanup had removed it from the nodes
        return any(image.matches(origin.reference) for image in point.images_of.get(service, ()))
    own = {image.id: image for image in point.images_of.get(service, ())}
    saved = (own.get(image_id) or point.images_by_id.get(image_id) for image_id in ids)
    return all(image and image.matches(origin.reference) for image in saved)


def _remedy(service: str, origin: ImageOrigin) -> str:
    digest = ImageReference.parse(origin.reference).digest
    if origin.saving == "declined":
        return f"Remove the backup setting image: false from {service}, or push the image to an external registry"
    if digest and digest not in origin.ids:
        return f"Deploy it with --resolve-image never, and add service/{service} to swarm_data_images in the inventory"
    if origin.saving == "default" and origin.source == "registry":
        return f"Add service/{service} to swarm_data_images in the inventory"
    return "Correct what kept backup_data from saving the image, or push it to an external registry"
