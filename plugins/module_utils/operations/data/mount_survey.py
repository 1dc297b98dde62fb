# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look into the mounts of this host's containers, for what the specs of services do not show."""

from __future__ import annotations

import contextlib
import itertools
import os
import typing as t
from pathlib import Path

from ...data.locations import ANONYMOUS, is_started, service_of
from ...data.trees import entry_sizes
from ...encoding import Json
from ...results.data_info import AnonymousMount, VolumeInfo

_MOST_MEASURED_ENTRIES = 20_000


def anonymous_mounts(
    containers: t.Iterable[Json], volumes: t.Iterable[VolumeInfo], root: Path
) -> t.Iterator[AnonymousMount]:
    """The engine creates a volume for each VOLUME of an image, even if a directory above it is mounted."""
    anonymous = {volume.name for volume in volumes if volume.obstacle == ANONYMOUS}
    for container in filter(is_started, filter(service_of, containers)):
        mounts = container.get("Mounts") or ()
        for mount in (mount for mount in mounts if mount.get("Name") in anonymous):
            target = Path(os.path.normpath(mount["Destination"]))
            if any(Path(other["Destination"]) in target.parents for other in mounts):
                sizes = entry_sizes(root / "volumes" / mount["Name"] / "_data")
                with contextlib.suppress(OSError):
                    if size := sum(itertools.islice(sizes, _MOST_MEASURED_ENTRIES)):
                        yield AnonymousMount(service_of(container), mount["Name"], str(target), size)
