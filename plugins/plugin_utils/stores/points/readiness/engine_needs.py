# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the engine settings, plugins, networks and volumes that a service needs and a newly installed engine lacks. Pure."""

import typing as t

from .....module_utils.results.engine_setup import EngineSetup, EngineUse
from ..point.manifest import Point


def engine_dependencies(point: Point, service: str) -> set[str]:
    """Return the dependencies of a service on the engines of the nodes on which it may run."""
    use = (point.engine_uses or {}).get(service)
    if use is None:
        return set()
    found = {f"node-local network {name}" for name in use.networks}
    found.update(f"generic resource {kind}" for kind in use.resources)
    for node_id, setup in point.engines.items():
        if use.node_ids is None or node_id in use.node_ids:
            found.update(_provided_by(setup, use))
    return found


def _provided_by(setup: EngineSetup, use: EngineUse) -> t.Iterator[str]:
    for label in (setup.settings or {}).get("labels", ()):
        if label.partition("=")[0] in use.labels:
            yield f"engine label {label}"
    for plugin in setup.plugins:
        if use.needs_plugin(plugin, setup):
            yield f"plugin {plugin}"
    for volume in use.volumes:
        if volume in (setup.volumes or ()):
            yield f"the definition of volume {volume}"
