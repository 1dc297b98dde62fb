# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which images are saved, and from which node. Pure."""

import collections
import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.data.containers.image_archive import UNSAVABLE_IMAGE
from ....module_utils.listing import size_text
from ....module_utils.parsing.image_reference import ImageReference
from ....module_utils.results.data_info import ImageInfo
from ...stores.points.point.manifest import ImageOrigin, SavedImage
from ...stores.points.sources.image_origins import SwarmImages
from ...stores.points.sources.selection import DataSelection
from ...stores.points.sources.services import Service
from ...stores.points.sources.settings import Selector


@dataclasses.dataclass
class WantedImages:
    """The images to save. Each is read from the first of its nodes, and has no snapshot yet."""

    images: dict[str, SavedImage] = dataclasses.field(default_factory=dict)  #: by key
    selected: set[str] = dataclasses.field(default_factory=set)  #: the services whose image the user has asked for
    #: The services whose files are copied instead of their dump. They still need the image that is saved with a dump.
    undumped: set[str] = dataclasses.field(default_factory=set)
    failures: list[str] = dataclasses.field(default_factory=list)
    notes: list[str] = dataclasses.field(default_factory=list)  #: warnings
    origins: dict[str, ImageOrigin] = dataclasses.field(default_factory=dict)  #: of all services, by name

    def read_from(self, node_id: str) -> list[SavedImage]:
        return [image for image in self.images.values() if image.node_ids[0] == node_id]

    def without_room(self, free: int, stored: t.Iterable[SavedImage]) -> dict[str, str]:
        """Return a warning for each optional image to leave out, by ID. New ones get half of the free bytes, smallest first."""
        stored_ids = {image.id for image in stored}
        new_images = [image for image in self.images.values() if image.is_optional and image.id not in stored_ids]
        room = free // 2
        warnings = {}
        for image in sorted(new_images, key=lambda image: (image.allocated, image.id)):
            room -= image.allocated
            if room < 0:
                warnings[image.id] = (
                    f"The image of {', '.join(image.services)} ({size_text(image.allocated)}) is left out: new images "
                    f"may take only half of the repository's free {size_text(free)}. "
                    f"Free space, or add service/{image.services[0]} to swarm_data_images."
                )
        return warnings


@dataclasses.dataclass(frozen=True)
class _ImageUse:
    service: Service
    node_id: str
    image: ImageInfo
    is_optional: bool


def wanted_images(selection: DataSelection, selectors: t.Sequence[Selector]) -> WantedImages:
    """Choose the images to save: those that are selected, make dumps, or are in no known registry. `image: false` wins.

    A dump needs only the version that makes it. The others are saved in every version that a node has.
    """
    swarm = selection.swarm
    wanted = WantedImages()
    images = SwarmImages(swarm)
    dumping = _dumping_nodes(selection)
    with_database = _database_nodes(selection)
    uses = collections.defaultdict(list)  # by image ID and architecture
    for name, service in swarm.services.items():
        if not service.facts.image:
            continue
        versions = images.versions(service)
        origin = images.origin(service, versions.values())
        setting = selection.settings[name].image
        if setting is False:
            wanted.origins[name] = dataclasses.replace(origin, saving="declined")
            continue
        required = dumping[name] or with_database[name]
        if setting or any(selector.selects_service(service.names) for selector in selectors):
            wanted.selected.add(name)
            required = set(swarm.facts)
            if not versions:
                wanted.failures.append(f"Could not save image {service.facts.image} of service {name}: no node has it.")
        elif lacking := sorted(swarm.nodes[node_id].hostname for node_id in dumping[name].difference(versions)):
            note = say.text(
                t"image {service.facts.image} is not saved from {say.nodes(lacking)}, whose engine does not list it, "
                t"and the dump of service {name} cannot be restored without it. {UNSAVABLE_IMAGE}"
            )
            wanted.notes.append(note)
        elif with_database[name]:
            wanted.undumped.add(name)
        wanted.origins[name] = dataclasses.replace(origin, saving="requested") if required else origin
        for node_id, image in versions.items():
            if node_id in required or origin.source != "registry":
                use = _ImageUse(service, node_id, image, is_optional=node_id not in required)
                uses[image.id, _architecture(selection, node_id)].append(use)
    merged = (_image_for(own, selection, wanted.selected) for own in uses.values())
    wanted.images = {image.key: image for image in merged}
    return wanted


def _architecture(selection: DataSelection, node_id: str) -> str:
    data = selection.swarm
    setup = data.swarm.infos[data.hosts[node_id]].facts.engine_setup
    return setup.architecture if setup else ""


def _image_for(uses: t.Sequence[_ImageUse], selection: DataSelection, selected: t.Container[str]) -> SavedImage:
    """Merge the uses of one image into the image to save. An optional image is preferably read from a node that uploads data anyway."""
    references = {use.service.name: ImageReference.parse(use.service.facts.image) for use in uses}
    required = dict.fromkeys(use.node_id for use in uses if not use.is_optional)
    optional = sorted(
        {use.node_id for use in uses}.difference(required),
        key=lambda node_id: (node_id not in selection.groups, node_id),
    )
    node_ids = [*required, *optional]
    keeps_digests = selection.swarm.facts[node_ids[0]].keeps_digests
    pinned = sorted(name for name, reference in references.items() if reference.digest and name in selected)
    if keeps_digests:  # this store invents a digest for every tag
        digests = {f"{known.name}@{known.digest}" for known in references.values() if known.digest == uses[0].image.id}
    else:
        repositories = {reference.repository for reference in references.values()}
        names = {name for use in uses for name in use.image.names if "@" in name}
        digests = {name for name in names if ImageReference.parse(name).repository in repositories}
    return SavedImage(
        id=uses[0].image.id,
        snapshot="",
        size=0,
        tags=sorted({reference.local_tag for reference in references.values()} - {""}),
        services=sorted(references),
        node_ids=node_ids,
        limitation=_digest_is_lost(pinned) if pinned and not keeps_digests else "",
        digests=sorted(digests),
        allocated=max(use.image.size for use in uses),
        optional_node_ids=optional,
        architecture=_architecture(selection, node_ids[0]),
    )


def _dumping_nodes(selection: DataSelection) -> dict[str, set[str]]:
    """Return the IDs of the nodes on which each service is dumped, by its name."""
    services = {
        replica.task: name for name, service in selection.swarm.services.items() for replica in service.facts.replicas
    }
    found = collections.defaultdict(set)
    for node_id, groups in selection.groups.items():
        for group in groups:
            if group.method == "dump":
                found[services[group.task]].add(node_id)
    return found


def _database_nodes(selection: DataSelection) -> dict[str, set[str]]:
    """Return the IDs of the nodes with selected data of each service that has a dump and no running task, by its name."""
    found = collections.defaultdict(set)
    for item in selection.wanted:
        for name in (use.service for use in item.writers if selection.settings[use.service].method == "dump"):
            if not any(replica.task for replica in selection.swarm.services[name].facts.replicas):
                found[name].add(item.node.id)
    return found


def _digest_is_lost(services: t.Sequence[str]) -> str:
    subject = f"services {', '.join(services)} name their" if services[1:] else f"service {services[0]} names its"
    return (
        f"{subject} image by digest, which the classic image store drops when it saves an image. "
        "Such a service can start again only if its registry is back, or if it is deployed with --resolve-image never"
    )
