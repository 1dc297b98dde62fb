# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host and the name under which a copy is restored. Pure."""

import dataclasses
import posixpath
import re
import typing as t

from .....module_utils.engine.services.storage import LocalData, rendered
from ..point.manifest import Copy, Point


@dataclasses.dataclass(frozen=True)
class RestoreTarget:
    """A copy, with the host and the name under which it is restored."""

    copy: Copy
    host: str
    source: str  #: the name of the volume there, or its path
    is_current: bool = True  #: False if its tasks used another copy, which is restored too
    remote: str = ""  #: of the network storage that it replaces
    is_optional: bool = False  #: whether it is restored only if it is missing, and its failure is only a warning
    other_content: str = "unchecked"  #: see swarm_data_restore, also for the next
    is_unrecorded: bool = False
    tasks: tuple[str, ...] | None = None  #: that will use it, as SERVICE.SLOT. By default, those of the copy

    @property
    def data(self) -> LocalData:
        return LocalData(self.copy.kind, self.source)


def name_on(point: Point, copy: Copy, node_id: str, hostname: str, service_ids: t.Mapping[str, str]) -> str:
    """Return the name that a volume has on another node: a template may have put the node, or the service's ID, into it."""
    source = copy.source
    for use in copy.uses:
        former = point.services[use.service].id
        template = posixpath.normpath(use.template)
        # A volume that no task used has its slot only in its name. The slot of a global task is its node's ID.
        for slot in (*map(str, use.slots), copy.node_id, *re.findall(r"\d+", copy.source)):
            values = {"Service.Name": use.service, "Service.ID": former, "Node.ID": copy.node_id, "Task.Slot": slot}
            if rendered(template, {**values, "Node.Hostname": point.hostname(copy.node_id)}) == source:
                source = rendered(template, {**values, "Node.Hostname": hostname})
                break
        source = source.replace(former, service_ids.get(use.service, former))
    return source.replace(copy.node_id, node_id)
