# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide where saved images are loaded in a running swarm, without any data. Pure."""

import collections
import dataclasses
import functools
import itertools
import re
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.placement import may_run
from ....module_utils.engine.services.storage import local_data
from ....module_utils.errors import Refused
from ....module_utils.parsing.lists import parse_list
from ....module_utils.workloads.data_location import TaskData
from ....module_utils.workloads.overrides.placing_label import recorded_slots
from ....module_utils.workloads.overrides.registry import original_spec, overrides_of
from ....module_utils.workloads.overrides.restoring_label import excluded_nodes
from ...stores.points.choice.copy_choice import has_copies
from ...stores.points.choice.kept_choice import IMAGE_ONLY, recorded_choice
from ...stores.points.choice.succession import Succession
from ...stores.points.point.manifest import Point, SavedImage
from ...stores.points.restore.live_restore import ServiceStep
from ...stores.points.sources.services import Service
from ...stores.points.sources.settings import Selector
from ...stores.points.sources.swarm_data import SwarmData

_IMAGE = re.compile(r"images?/", re.IGNORECASE)


def parse_request(values: t.Iterable[t.Any]) -> tuple[list[Selector], list[Selector]]:
    """Parse restore_data into selectors of data, and selectors of the services in its entries `image/SERVICE`. Raises Refused."""
    texts = list(map(str, parse_list(list(values))))
    data = [text for text in texts if not _IMAGE.match(text)]
    services = [_IMAGE.sub("service/", text) for text in texts if _IMAGE.match(text)]
    return Selector.parse(data, "restore_data"), Selector.parse(services, "restore_data")


def current_image(point: Point, service: Service, node_ids: t.Collection[str]) -> SavedImage | None:
    """Return the saved version of the image that a service uses now, preferably the one that one of these nodes had."""
    own = (image for image in point.images_of.get(service.name, ()) if image.matches(service.facts.image))
    digest = service.facts.image.partition("@")[2]
    return max(
        own, key=lambda image: (image.id == digest, any(key in node_ids for key in image.node_ids)), default=None
    )


class ImageRestore:
    """Plans to load saved images, and to give new tasks to the services that have none running. Methods raise Refused.

    Attributes:
        images: Pairs of a host and what it loads.
        services: What is started anew, because Swarm may have given up, or may try nodes that lack the data.
        names: The services that have to work afterwards.
    """

    def __init__(self, swarm: SwarmData, point: Point, succession: Succession) -> None:
        self._swarm = swarm
        self._point = point
        self._former_ids = succession.replaced_by()
        self.images: list[tuple[str, SavedImage]] = []
        self.services: list[ServiceStep] = []
        self.names: list[str] = []
        self.lines: list[str] = []

    def has_only_images(self, selector: Selector) -> bool:
        """Whether the selected services have a saved image, and neither a copy nor local data."""
        services = [] if has_copies(selector, self._point) else self._selected(selector)
        return any(service.name in self._point.images_of for service in services) and not any(
            map(self._has_data, services)
        )

    def add(self, selectors: t.Iterable[Selector], with_data: t.Container[str]) -> None:
        """Plan the loading of the selected images.

        `with_data` has the IDs of the services that get their image with their data.
        """
        services = {selected.name: selected for selector in selectors for selected in self._with_saved_image(selector)}
        for service in services.values():
            if service.facts.id in with_data:
                continue
            self._require_data(service)
            nodes = self._nodes_for(service)
            for host in dict.fromkeys(self._swarm.hosts[key] for key in nodes):
                image = t.cast(SavedImage, current_image(self._point, service, self._former_ids.get(host, ())))
                self.images.append((host, dataclasses.replace(image, optional_node_ids=[])))
            self.lines += [say.warning(image.limitation)] if image.limitation else []
            self._add_start(service, nodes)

    def _selected(self, selector: Selector) -> list[Service]:
        return [service for service in self._swarm.services.values() if selector.selects_service(service.names)]

    def _with_saved_image(self, selector: Selector) -> list[Service]:
        attempted = f"restore the image of {selector.text}"
        point = self._point
        selected = self._selected(selector)
        saved = [candidate for candidate in selected if candidate.name in point.images_of]
        if not saved:
            cause = f"recovery point {point.id} has none" if selected else "the swarm has no such service"
            known = ", ".join(f"image/{name}" for name in sorted(point.images_of))
            raise Refused(attempted, cause, f"The point has: {known}" if known else "Pull or build the image again")
        saved = self._without_unrequested(saved)
        for service in saved:
            if current_image(point, service, ()):
                continue
            names = ", ".join(next(iter(image.tags), image.id[:19]) for image in point.images_of[service.name])
            cause = f"service {service.name} uses {service.facts.image}, but recovery point {point.id} has {names}"
            raise Refused(
                attempted, cause, "Deploy the service with that image first, or choose another recovery point"
            )
        return saved

    def _without_unrequested(self, services: list[Service]) -> list[Service]:
        """Drop the services whose image was saved only by default, if the pattern also matches requested images. They may be broken."""
        origins = self._point.image_origins
        names = {service.name for service in services}
        unrequested = {name for name in names & origins.keys() if origins[name].saving == "default"}
        unrequested.difference_update(self._point.ledger.images if self._point.ledger else ())
        if not unrequested or unrequested == names:
            return services
        selectors = ",".join(f"image/{name}" for name in sorted(unrequested))
        self.lines.append(f"Images that were saved by default will not be loaded. To load them, name {selectors}")
        return [service for service in services if service.name not in unrequested]

    def _has_data(self, service: Service) -> bool:
        return bool(local_data(service.spec, self._swarm.workloads.policy))

    def _require_data(self, service: Service) -> None:
        """Refuse to start a service whose backed-up volume is gone.

        The cleanup that has removed an image may have taken the volumes too.
        """
        if service.name in self._lost and not self._swarm.workloads.policy.allow_empty:
            remedy = (
                t"To restore the image and the data, add {say.options({'restore_data': f'service/{service.name}'})}. "
                t"To start the service on an empty volume, add {say.options({'swarm_allow_empty_volumes': 'true'})}"
            )
            raise Refused(f"restore only the image of service {service.name}", self._lost[service.name], remedy)

    @functools.cached_property
    def _lost(self) -> dict[str, str]:
        """The services that mount a backed-up volume which no node has, each with a clause that says so."""
        present = {(use.service, use.template) for item in self._swarm.items for use in item.uses}
        mounted = {
            (name, mount["Source"]) for name, service in self._swarm.services.items() for mount in service.mounts
        }
        absent = mounted - present
        lost = {}
        for copy in self._point.copies:
            if copy.kind != "volume" or copy.is_network or copy.is_retired:
                continue
            for use in copy.uses:
                if (use.service, use.template) in absent:
                    lost[use.service] = f"its {copy.data} is on no node that answers"
        return lost

    def _nodes_for(self, service: Service) -> list[str]:
        """Return the nodes that load the image of a service.

        A task with local data gets its image only where that is. Elsewhere it would start on an empty volume.
        """
        swarm = self._swarm
        attempted = f"restore the image of service {service.name}"
        template = original_spec(service.spec)["TaskTemplate"]
        eligible = [place.node.id for place in swarm.workloads.places if may_run(place, template)]
        eligible = [key for key in eligible if key in swarm.facts]
        homes = self._homes(service)
        if away := sorted({swarm.workloads.hostname(key) for key in homes.values() if key not in eligible}):
            cause = t"its data is on {say.nodes(away)}, where it cannot run or which does not answer"
            raise Refused(
                attempted,
                cause,
                t"Bring that node back, or restore the data too: add {say.options({'restore_data': f'service/{service.name}'})}",
            )
        if not eligible:
            raise Refused(attempted, "no host of this run can take its tasks", "Check its constraints, and the nodes")
        if service.is_global:
            return eligible
        nodes_with_image = {key for image in self._point.images_of[service.name] for key in image.node_ids}
        former = [key for key in eligible if nodes_with_image.intersection(self._former_ids.get(swarm.hosts[key], ()))]
        return list(homes.values()) or former or eligible

    def _homes(self, service: Service) -> dict[int, str]:
        """Return the node of each slot that has local data, or for which an interrupted run has chosen a node."""
        if recorded := recorded_slots(service.spec):
            return recorded
        located = self._located[service.name]
        if unclear := next((task for task in located if not task.home and task.candidates), None):
            hostnames = map(self._swarm.workloads.hostname, unclear.candidates)
            cause = t"{say.join(' and ', map(say.node, hostnames))} have data of {unclear.name}"
            remedy = "Pin the service to the node with its current data first"
            raise Refused(f"restore the image of service {service.name}", cause, remedy)
        return {task.slot: task.home for task in located if task.home}

    @functools.cached_property
    def _located(self) -> dict[str, list[TaskData]]:
        found = collections.defaultdict(list)
        for task in self._swarm.locate():
            found[task.service].append(task)
        return found

    def _add_start(self, service: Service, nodes: t.Sequence[str]) -> None:
        name = service.name
        facts = service.facts
        if recorded_choice(service.spec) == IMAGE_ONLY:
            nodes = [key for dummy, key in sorted(recorded_slots(service.spec).items())] or excluded_nodes(service.spec)
        elif reason := self._why_left_alone(service):
            self.lines.append(f"service {name} will not be restarted: {reason}")
            if facts.replicas and not (facts.runs_to_completion or overrides_of(service.spec)):
                self.names.append(name)
            return
        elif not service.is_global:
            homes = self._homes(service)
            free = itertools.cycle(nodes)
            slots = sorted(replica.slot for replica in facts.replicas)
            nodes = [homes.get(slot) or next(free) for slot in slots]
        self.names.append(name)
        self.services.append(ServiceStep(facts.id, list(nodes), choice=dict(IMAGE_ONLY)))
        where = say.nodes(map(self._swarm.workloads.hostname, nodes))
        self.lines.append(say.text(t"service {name} is down, and will start on {where}"))

    def _why_left_alone(self, service: Service) -> str:
        facts = service.facts
        slots = sorted(replica.slot for replica in service.facts.replicas)
        if overrides_of(service.spec):
            return "another operation has changed it, see quorate.swarm.health"
        if facts.runs_to_completion:
            return "it is a job"
        if any(replica.task for replica in facts.replicas):
            return "it has running tasks"
        if service.is_global:
            return ""
        if slots != list(range(1, len(slots) + 1)) and any("Task.Slot" in mount["Source"] for mount in service.mounts):
            return "that would renumber its slots, which have volumes of their own"
        return "" if slots else "it is scaled to 0"
