# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the anonymous volumes to which the tasks of this host have written.

The engine creates one for each VOLUME of an image, so the spec of a service does not show them.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import posixpath
import re
import stat
import typing as t

from ...data.volumes.locations import ANONYMOUS, is_started, obstacle_of
from ...encoding import Json
from ...engine.client import Engine
from ...engine.services.registry_service import is_registry_cache
from ...engine.services.storage import AnonymousVolume
from ...errors import EngineError
from ...moment import nanoseconds_of
from ...workloads.workload import volumes_of

_TASK_LABEL = "com.docker.swarm.task.id"
_CACHE_PATH = re.compile(r".*/([^/]*[._-])?(caches?|tmp|temp)|(/var/cache|/var/log|(/var)?/run|/var/lib/varnish)(/.*)?")
#: WordPress unpacks its program here at each start, around a mount with the site's own files.
_UNPACKED_PROGRAM = "/var/www/html"
#: Redis and Valkey write this snapshot by default, also when they are only a cache.
_DEFAULT_SNAPSHOT = "dump.rdb"


def anonymous_volumes(engine: Engine) -> list[AnonymousVolume]:
    """List the anonymous volumes of running tasks, except those that are empty or have only the image's own files."""
    found = []
    tasks = [container for container in filter(is_started, engine.containers()) if _writable_volumes(container)]
    volumes = {volume["Name"]: volume for volume in volumes_of(engine)} if tasks else {}
    for container in tasks:
        task_id = container["Labels"][_TASK_LABEL]
        for mount in _writable_volumes(container):
            volume = volumes.get(mount["Name"])
            if volume is None or not _is_new_for_each_task(volume, task_id):
                continue
            target = posixpath.normpath(mount["Destination"])
            details = _inspect(engine, container)
            if details is None:
                continue
            try:
                written = list(itertools.islice(_written_files(volume["Mountpoint"], container, details), 2))
            except OSError:  # a failed read does not prove that it is empty
                written = [target]
            if written:
                is_cache = written == [_DEFAULT_SNAPSHOT] or _is_cache(target, container, details)
                found.append(AnonymousVolume(task_id, target, is_cache))
    return found


def _writable_volumes(container: Json) -> list[Json]:
    """Return the mounts of writable volumes, if the container is that of a task."""
    is_task = _TASK_LABEL in (container.get("Labels") or {})
    mounts = container.get("Mounts") or ()
    return [mount for mount in mounts if is_task and mount["Type"] == "volume" and mount.get("RW")]


def _is_new_for_each_task(volume: Json, task_id: str) -> bool:
    obstacle = obstacle_of(volume, ())
    return obstacle == ANONYMOUS or (not obstacle and task_id in volume["Name"])


def _inspect(engine: Engine, container: Json) -> Json | None:
    """Read the details of a container. None if it has been removed meanwhile."""
    try:
        return dict(engine.call("GET", f"/containers/{container['Id']}/json", attempted="read a task's container"))
    except EngineError as error:
        if error.details.get("status") != 404:
            raise
        return None


def _written_files(root: str, container: Json, details: Json) -> t.Iterator[str]:
    """Yield the relative paths of the files with bytes that are not the image's. Raises OSError.

    The engine copies the image's files before it starts the container, and keeps their modification times.
    """
    started = nanoseconds_of(details["State"]["StartedAt"]) // 10**9 + 1
    pending = os.listdir(root)
    while pending:
        relative = pending.pop()
        path = os.path.join(root, relative)
        with contextlib.suppress(FileNotFoundError):  # the application has just removed it
            status = os.lstat(path)
            is_new = status.st_mtime >= container["Created"] or status.st_ctime >= started
            if stat.S_ISDIR(status.st_mode):
                pending += [os.path.join(relative, name) for name in os.listdir(path)]
            elif stat.S_ISREG(status.st_mode) and status.st_size and is_new:
                yield relative


def _is_cache(target: str, container: Json, details: Json) -> bool:
    if target == _UNPACKED_PROGRAM:
        return any(mount["Destination"].rstrip("/") == f"{target}/wp-content" for mount in container["Mounts"])
    return _CACHE_PATH.fullmatch(target) is not None or is_registry_cache(details["Config"])
