# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How an engine is set up, and which parts of that a service relies on. Recovery points store both."""

from __future__ import annotations

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class Limit:
    soft: int
    hard: int


@dataclasses.dataclass(frozen=True)
class EngineSetup:
    version: str
    min_api_version: str
    image_store: str = ""  #: `classic` or `containerd`; empty if unknown
    plugins: dict[str, str] = dataclasses.field(default_factory=dict)  #: the image of each enabled plugin, by its name
    open_files: Limit | None = None  #: of a container that sets no limit; None if unknown
    settings: dict[str, t.Any] | None = None  #: see host/public_settings.py; None if unknown
    #: For each config-only network, the options of `docker network create` that are no secret. None if unknown.
    networks: dict[str, list[str]] | None = None
    #: The driver of each volume whose definition no restore brings: of a plugin, a device or a share. None if unknown.
    volumes: dict[str, str] | None = None
    shares: list[str] | None = None  #: the mount points of network file systems and of the automounter; None if unknown
    architecture: str = ""  #: for which it pulls images, such as `arm64`; empty before release 1.4.0


@dataclasses.dataclass(frozen=True)
class EngineUse:
    """What a service takes from the engine of its node."""

    node_ids: list[str] | None = None  #: the nodes on which it may run; None for all
    mounts_socket: bool = False
    registry: str = ""
    drivers: list[str] = dataclasses.field(default_factory=list)  #: of its volumes, its networks and its log
    labels: list[str] = dataclasses.field(default_factory=list)  #: names of the engine labels in its constraints
    resources: list[str] = dataclasses.field(default_factory=list)  #: kinds of the generic resources that it reserves
    #: The engine's settings and ulimits that it replaces.
    overrides: list[str] = dataclasses.field(default_factory=list)
    networks: list[str] = dataclasses.field(default_factory=list)  #: the config-only networks behind its networks
    volumes: list[str] = dataclasses.field(default_factory=list)  #: those that its spec names, but does not define
    paths: list[str] = dataclasses.field(default_factory=list)  #: of the host, which it mounts

    def needs_plugin(self, name: str, setup: EngineSetup) -> bool:
        """Whether a plugin is a driver in the spec, or that of a volume which the engine defines for the service."""
        defined = setup.volumes or {}
        drivers = [*self.drivers, *(defined[volume] for volume in self.volumes if volume in defined)]
        return any(name in (driver, f"{driver}:latest") for driver in drivers)
