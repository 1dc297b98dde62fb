# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the current copy for restore and replay, if a task ran on a node without its data at the time of the backup. Pure.

The archive has such a task on the node with the substitute, and the hosts were inspected before they got either copy.
"""

import dataclasses
import typing as t

from .....module_utils.engine.services.host_storage import DataCopy, HostStorage
from .....module_utils.moment import moment
from ..point.manifest import Flaw
from ..point.task_names import task_names
from ..results import ChosenPoint
from .target import RestoreTarget


def copies_of_strayed_services(
    chosen: ChosenPoint, targets: t.Iterable[RestoreTarget], hosts: t.Mapping[str, HostStorage]
) -> dict[str, list[DataCopy]]:
    """Return by host the data copies that a restore gives to the services whose tasks may have left their data.

    Those that the point counts for a task were current at its time. A later decision on a surviving host outranks that.
    """
    stored = [*chosen.point.copies, *(passed.copy for passed in chosen.passed_over)]
    services = {use.service for copy in stored if copy.flaw is Flaw.SUBSTITUTE for use in copy.uses}
    if not chosen.point.is_complete:
        # A replica that has moved to the volume of another one has no substitute.
        services.update(use.service for copy in stored for use in copy.uses if max(use.slots, default=0) > 1)
    created = int(moment(chosen.point.created))
    found: dict[str, list[DataCopy]] = {}
    for target in targets:
        uses = [use for use in target.copy.uses if use.service in services]
        if not uses:
            continue
        copy = hosts[target.host].copy_of(target.data) if target.host in hosts else None
        # Other content is replaced, or becomes this data by the user's choice. No task starts on it before.
        if copy is None or copy.is_empty or target.copy.lineage not in (copy.lineage, *copy.replaced):
            copy = DataCopy(target.data.kind, target.source, filled=created, lineage=target.copy.lineage)
        tasks = task_names(uses)
        if tasks and target.is_current and copy.lineage == target.copy.lineage:
            copy = dataclasses.replace(copy, claimed_by=tasks)
            if copy.chosen < created:
                copy = dataclasses.replace(copy, chosen=created, chosen_for=())
        found.setdefault(target.host, []).append(copy)
    return found
