# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The shell scripts with which an operator prepares a host for a service."""

from __future__ import annotations

from collections.abc import Iterator

from soak.records import SUFFIX
from soak.services import BUSYBOX, PROVIDED_FILE, VOLUMES, Kind, Mount, Service

from quorate_lab.profiles import DEFAULT_DATA_ROOT, Profile

#: The writer of the records that a service only reads.
_OPERATOR = "0" * 12
#: The writer of the records that a deployment on a new host has left.
_HASTY = "f" * 12


def link_to_volumes(profile: Profile) -> Iterator[str]:
    """An agent's stack file has one path for all hosts, whatever their data roots are."""
    if profile.data_root != DEFAULT_DATA_ROOT:
        yield f"mkdir -p {DEFAULT_DATA_ROOT}; ln -sfn {profile.data_root}/volumes {VOLUMES}"


def for_profile(script: str, profile: Profile) -> str:
    """With userns-remap, the directories that a script creates must belong to the containers. No others change."""
    if not profile.container_root:
        return script
    owner = f"{profile.container_root}:{profile.container_root}"
    return f'mkdir() {{ [ -e "$2" ] || {{ command mkdir "$@"; chown {owner} "$2"; }}; }}\n{script}'


def provided_files(service: Service) -> Iterator[str]:
    for mount in service.provided:
        file = mount.source if mount.is_file else f"{mount.source}/{PROVIDED_FILE}"
        yield f"mkdir -p {file.rpartition('/')[0]}; echo settings > {file}"


def empty_directories(service: Service) -> Iterator[str]:
    for mount in service.data:
        if mount.kind in (Kind.BIND, Kind.BOUND):
            yield f"mkdir -p {mount.directories()[0]}"


def stock_files(service: Service) -> Iterator[str]:
    """What a clone of the stack's repository has in the directories for data."""
    for mount in service.data:
        if mount.kind in (Kind.BIND, Kind.BOUND):
            yield f"mkdir -p {mount.directories()[0]}; touch {mount.directories()[0]}/.gitkeep"


def initialized_data(service: Service, host: str) -> Iterator[str]:
    """What its first task writes to empty volumes."""
    streams = service.streams(host if service.has_data_per_host else "1")
    for mount, stream in zip(service.data, streams, strict=True):
        yield from volume(mount)
        file = f"{mount.directories()[-1]}/{service.name}{SUFFIX}"
        yield f"echo record {stream} 1 {_HASTY} > {file}; chmod 666 {file}"


def image(service: Service) -> Iterator[str]:
    if service.is_built:
        yield f"docker create --name build {BUSYBOX}; docker commit build {service.image}; docker rm build"


def volume(mount: Mount, slot: str = "1") -> Iterator[str]:
    if mount.kind != Kind.BIND:
        options = "".join(f" --opt {name}={value}" for name, value in mount.driver_options().items())
        yield f"docker volume create{options} {mount.name(slot)}"
    yield f"mkdir -p {mount.directories(slot)[0]}"


def first_data(service: Service) -> Iterator[str]:
    """What its home needs before the first deployment. Swarm creates ordinary volumes."""
    for mount, stream in zip(service.data, service.streams("1"), strict=True):
        directory, *links = mount.directories()
        if mount.subpath or links or not service.writes:
            yield from volume(mount)
        for link in links:
            yield f"[ -L {link} ] || {{ rmdir {link}; ln -s {directory} {link}; }}"
        if not service.writes:
            yield f"echo record {stream} 1 {_OPERATOR} > {directory}/{service.name}{SUFFIX}"
