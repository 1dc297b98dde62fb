# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record in a manifest what each service needs on a new host. docs/reference/recovery_point_format.md describes the format."""

import dataclasses

from .....module_utils.engine.services.storage import LocalData

VERSION = 1
#: The kind of a need whose source is the path of an anonymous volume in the container.
HIDDEN = "anonymous volume at"
#: The kind of a need whose source is the directory of a registry's images in the container.
IMAGE_STORE = "image store at"
#: The kind of a need whose source is a volume or a path that the service has left by changing its mounts.
UNMOUNTED = "unmounted"


@dataclasses.dataclass(frozen=True)
class DataNeed:
    """A volume or a path without which some tasks would not start, or would lack their data."""

    node_id: str  #: empty if the data is on no node
    kind: str
    source: str
    template: str = ""  #: the source as the service has it
    slots: list[int] = dataclasses.field(default_factory=list)
    path: str = ""  #: on its node, without symbolic links
    reason: str = ""  #: why the backup left it out; empty if it was selected
    remedy: str = ""
    is_disposable: bool = False  #: whether the path must only exist

    @property
    def data(self) -> LocalData:
        return LocalData(self.kind, self.source)


@dataclasses.dataclass(frozen=True)
class ServiceNeeds:
    was_working: bool
    data: list[DataNeed] = dataclasses.field(default_factory=list)
    dependencies: list[str] = dataclasses.field(default_factory=list)  #: storage that no restore brings
    loses_images: bool = False  #: whether it is a registry that would return empty; false before release 1.4.0


@dataclasses.dataclass(frozen=True)
class Needs:
    services: dict[str, ServiceNeeds]  #: all services of the swarm, by name
    version: int = VERSION
