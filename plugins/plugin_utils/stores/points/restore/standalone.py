# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the standalone containers of a recovery point, which no restore recreates. Pure."""

import typing as t

from .....module_utils import say
from .....module_utils.engine.services.storage import is_named, is_system_path
from .....module_utils.results.data_info import StandaloneContainer
from ..choice.succession import Succession
from ..point.manifest import Point


def describe_container(point: Point, node_id: str, container: StandaloneContainer) -> str:
    copies = (copy for copy in point.copies if copy.node_id == node_id or copy.is_network)
    stored = [name for copy in copies for name in (copy.source, copy.path)]
    parts = [f"image {container.image}"]
    for mount in container.mounts:
        is_lacking = not is_named(mount.source, stored) and not is_system_path(mount.source)
        parts.append(f"mount {mount}{' (NOT backed up)' if is_lacking else ''}")
    return say.text(t"standalone container {container.name} of {say.node(point.hostname(node_id))}: {', '.join(parts)}")


def recreation_lines(point: Point, succession: Succession) -> t.Iterator[str]:
    """Warn of each standalone container that is not running on the host that replaces its node."""
    for node_id, containers in point.standalone.items():
        info = succession.infos.get(succession.hosts.get(node_id, ""))
        running = info.facts.storage.containers if info and info.facts.storage else ()
        has_survived = info is not None and info.node_id == node_id
        for container in containers:
            if not has_survived and container.name not in running:
                yield say.warning(t"recreate by hand the {describe_container(point, node_id, container)}")
