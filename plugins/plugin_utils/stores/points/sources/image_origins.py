# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the image of each service on the nodes, and where it came from. Pure: no registry is asked."""

import functools
import re
import typing as t

from .....module_utils.parsing.image_reference import ImageReference
from .....module_utils.results.data_info import ImageInfo
from ..point.manifest import ImageOrigin
from .services import Service
from .swarm_data import SwarmData


class SwarmImages:
    """The images on the nodes that have answered."""

    def __init__(self, swarm: SwarmData) -> None:
        self._swarm = swarm
        self._nodes = {node_id: _NodeImages(facts.images) for node_id, facts in swarm.facts.items()}
        #: The repositories that have had each image, by its ID. An image of unknown origin has no entry.
        self._repositories: dict[str, set[str]] = {}
        for facts in swarm.facts.values():
            for image in facts.images:
                # The classic store has a digest only after a pull or a push.
                pulled = [ImageReference.parse(name).repository for name in image.names if "@" in name]
                names = image.repositories if facts.keeps_digests else pulled
                if names is not None:
                    self._repositories.setdefault(image.id, set()).update(names)

    def versions(self, service: Service) -> dict[str, ImageInfo]:
        """Return the image with which each node runs a service, or would run it, by node ID."""
        reference = ImageReference.parse(service.facts.image)
        found = {node_id: images.find(service.facts.id, reference) for node_id, images in self._nodes.items()}
        return {node_id: image for node_id, image in found.items() if image}

    def next_version(self, service: Service, node_id: str) -> ImageInfo | None:
        """Return the image with which a node would start the next task of a service, unless it pulls another."""
        images = self._nodes.get(node_id)
        return images.find("", ImageReference.parse(service.facts.image)) if images else None

    def origin(self, service: Service, versions: t.Collection[ImageInfo]) -> ImageOrigin:
        reference = ImageReference.parse(service.facts.image)
        running = [image for image in versions if service.facts.id in image.services]
        ids = sorted({image.id for image in running or versions})
        host, dummy, port = reference.registry.partition(":")
        is_on_node = bool(host) and host in self._own_addresses
        provider = self._publishers.get(port or "443", self._presumed_registry) if is_on_node else ""
        return ImageOrigin(
            service.facts.image, ids, self._source(reference, ids), is_registry_on_node=is_on_node, provider=provider
        )

    def _source(self, reference: ImageReference, ids: t.Sequence[str]) -> t.Literal["registry", "local", "unknown"]:
        known = [self._repositories[image_id] for image_id in ids if image_id in self._repositories]
        # containerd records a registry without its port.
        names = {reference.repository, re.sub(r":\d+/", "/", reference.repository)}
        is_local = any(map(names.isdisjoint, known))
        if reference.digest:
            # A deployment takes the digest from a registry, but the containerd store also accepts a local image's ID.
            return "unknown" if is_local and reference.digest in ids else "registry"
        if is_local or reference.id:
            return "local"
        return "registry" if ids and len(known) == len(ids) else "unknown"

    @functools.cached_property
    def _own_addresses(self) -> set[str]:
        nodes = self._swarm.nodes.values()
        return {"localhost", "127.0.0.1", *(node.hostname for node in nodes), *(node.address for node in nodes)}

    @functools.cached_property
    def _publishers(self) -> dict[str, str]:
        """Map each published TCP port to the name of its service."""
        found = {}
        for name, service in self._swarm.services.items():
            for port in (service.spec.get("EndpointSpec") or {}).get("Ports") or ():
                if (port.get("Protocol") or "tcp") == "tcp":
                    found[str(port.get("PublishedPort"))] = name
        return found

    @functools.cached_property
    def _presumed_registry(self) -> str:
        """The first service whose image is named like a registry. A registry on the host's network publishes no port that would show it."""
        for name, service in self._swarm.services.items():
            if ImageReference.parse(service.facts.image).name.endswith("registry"):
                return name
        return ""


class _NodeImages:
    """The images of one node."""

    def __init__(self, images: t.Sequence[ImageInfo]) -> None:
        self._images = images
        self._by_service = {service: image for image in reversed(images) for service in image.services}
        self._by_name = {_key(ImageReference.parse(name)): image for image in reversed(images) for name in image.names}

    def find(self, service_id: str, reference: ImageReference) -> ImageInfo | None:
        if service_id in self._by_service:
            return self._by_service[service_id]
        if reference.id:
            return next((image for image in self._images if image.id.startswith(reference.id)), None)
        return self._by_name.get(_key(reference))


def _key(reference: ImageReference) -> str:
    return reference.digest or f"{reference.repository}:{reference.tag or 'latest'}"
