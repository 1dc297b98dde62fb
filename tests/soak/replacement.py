# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the hosts that replace lost ones have on their disks before the restore."""

from __future__ import annotations

import shutil
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from enum import StrEnum
from pathlib import Path

from soak import preparation
from soak.world import World

from quorate_lab import Host
from quorate_lab.process import in_parallel


class Content(StrEnum):
    BLANK = "no data"
    STOCK = "stock files"
    DEPLOYED = "the data of a new deployment"
    OLD_DISK = "the old disks with the volumes"


@contextmanager
def furnished(world: World, names: Sequence[str], content: Content) -> Iterator[None]:
    """Give this content to the hosts that the block replaces."""
    if content == Content.OLD_DISK:
        in_parallel(Host.kill, [world.lab.hosts[name] for name in names])
        for name in names:
            (world.lab.hosts[name].docker_directory / "volumes").rename(_detached(world, name))
    yield
    for name in names:
        if content == Content.OLD_DISK:
            _attach(world, name)
        elif content != Content.BLANK:
            world.prepare(name, _commands(world, name, content))


def _commands(world: World, name: str, content: Content) -> Iterator[str]:
    for service in world.services.values():
        if service.eligible([name]):
            yield from preparation.stock_files(service)
            if content == Content.DEPLOYED:
                yield from preparation.initialized_data(service, name)


def _detached(world: World, name: str) -> Path:
    return world.lab.files.directory / f"volumes-of-{name}"


def _attach(world: World, name: str) -> None:
    host = world.lab.hosts[name]
    world.stop_engine(name)
    shutil.rmtree(host.docker_directory / "volumes")
    _detached(world, name).rename(host.docker_directory / "volumes")
    host.run("systemctl start docker.service")
