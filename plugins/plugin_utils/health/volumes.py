# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Match the volumes and bind mounts of a swarm with their last backups and verifications. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_map import Machine, Match
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.holdings import ANONYMOUS, Holding
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import SwarmBackups
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.selection import Selection
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.result import (
    LastBackup,
    LastVerification,
    VolumeHealth,
)


def volumes_of(selection: Selection, backups: SwarmBackups) -> list[VolumeHealth]:
    """All but the anonymous volumes that nothing uses."""
    return [
        VolumeHealth(
            node_id=holding.node.id,
            hostname=holding.node.hostname,
            kind=holding.data.kind,
            source=holding.data.source,
            services=sorted({use.service for use in holding.uses}),
            skipped=selection.why_skipped(holding),
            is_overlooked=_is_overlooked(selection, holding),
            backup=_last_backup(selection, holding, backups),
            verification=_last_verification(selection, holding, backups),
        )
        for holding in selection.swarm.holdings
        if holding.obstacle != ANONYMOUS or holding.containers
    ]


def _is_overlooked(selection: Selection, holding: Holding) -> bool:
    if holding.obstacle or holding.is_expendable or not selection.why_skipped(holding):
        return False
    is_declined = bool(holding.uses) and all(
        selection.settings[use.service].is_selected is False for use in holding.uses
    )
    return not is_declined and (bool(holding.containers) or any(use.slots for use in holding.uses))


def _is_origin(selection: Selection, holding: Holding, node_id: str, hostname: str, source: str) -> bool:
    """Whether a copy was made of a holding. After a restore a node has its former host name, and another ID.

    A name may contain the ID of its node. No name of a volume is the path of a bind mount.
    """
    has_name = Machine.of(holding.node).match(Machine(node_id, hostname)) >= Match.HOSTNAME
    is_successor = has_name and node_id not in selection.swarm.facts
    is_same_node = node_id == holding.node.id or is_successor
    return is_same_node and holding.data.source in (source, source.replace(node_id, holding.node.id))


def _last_backup(selection: Selection, holding: Holding, backups: SwarmBackups) -> LastBackup | None:
    found = (
        LastBackup(copy.created, copy.method, copy.size, copy.point or point.id, point.is_complete)
        for point in backups.points
        for copy in point.copies
        if _is_origin(selection, holding, copy.node_id, point.hostname(copy.node_id), copy.source)
    )
    return next(found, None)


def _last_verification(selection: Selection, holding: Holding, backups: SwarmBackups) -> LastVerification | None:
    found: t.Iterator[LastVerification] = (
        LastVerification(each.time, each.point, each.result)
        for each in backups.verified
        if _is_origin(selection, holding, each.node_id, each.hostname, each.source)
    )
    return max(found, key=lambda each: each.time, default=None)
