# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of a simulated module, and how it fails."""

from __future__ import annotations

import dataclasses
import os
from pathlib import Path
from typing import Any

from simulated_swarm import Json, World

STEPS: list[Json] = [{"step": "all", "seconds": 0.1}]


class Failed(Exception):
    """A module fails, with a message and the kind of the error."""

    def __init__(self, message: str, kind: str = "refused", **facts: Any) -> None:
        super().__init__(message)
        self.answer = {"msg": message, "error": kind, "error_details": {}, **facts}


@dataclasses.dataclass
class Call:
    """One call of a module: the world, the host that it is sent to, and its options."""

    world: World
    name: str
    options: Json
    check: bool

    @property
    def host(self) -> Json:
        return self.world.hosts[self.name]

    def path(self, path: str) -> Path:
        """Where a path of the host really is."""
        return path_on(self.world, self.name, path)

    def require_manager(self) -> None:
        state = self.world.state(self.name)
        if state != "manager":
            raise Failed(f"Could not ask the swarm: the state of this host is {state}.", state)

    def node(self, wanted: str) -> tuple[str, Json | None]:
        """The entry that an ID or a host name means."""
        nodes = self.world.swarm(self.name)["nodes"]
        found = [node for node, entry in nodes.items() if wanted in (node, entry["hostname"])]
        return (found[0], nodes[found[0]]) if found else (wanted, None)


def path_on(world: World, name: str, path: str) -> Path:
    """Where a path of a host really is. The folder of the test and that of Ansible are the same for all."""
    shared = (world.folder.parent, os.environ.get("ANSIBLE_HOME", world.folder))
    is_shared = any(Path(path).is_relative_to(folder) for folder in shared)
    return Path(path) if is_shared else world.root(name) / path.lstrip("/")
