# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the checks of swarm_quorum. Pure."""

from __future__ import annotations

import typing as t

from .. import say
from ..host.network.own_addresses import OwnAddresses
from .quorum import Reason, Reasons, address_reasons, odd_reasons, stop_reasons, tolerance_reasons, zone_reasons
from .survey import Survey


def verdict(
    found: Survey,
    *,
    stopping: t.Sequence[str] = (),
    minimum_fault_tolerance: int | None = None,
    require_odd: bool = False,
    zone_label: str | None = None,
    host_addresses: OwnAddresses | None = None,
    expected_address: str | None = None,
) -> Reasons:
    """Yield every problem that the checks of swarm_quorum find. The arguments are that module's options.

    `host_addresses` are those of this host, if they are to be checked. Without a node list, the only problem is
    the reason why the engine cannot provide one.
    """
    if found.health is None:
        if found.error is not None:
            message = say.text("could not {}: {}", found.error.attempted, found.error.cause)
            yield Reason(found.error.kind, message, found.error.remedy)
        return
    yield from found.health.reasons
    yield from stop_reasons(found.nodes, stopping)
    if minimum_fault_tolerance is not None:
        yield from tolerance_reasons(found.health, minimum_fault_tolerance)
    if require_odd:
        yield from odd_reasons(found.health.managers)
    if zone_label is not None:
        yield from zone_reasons(found.nodes, zone_label)
    if host_addresses is not None and found.this_node is not None:
        yield from address_reasons(found.this_node, host_addresses=host_addresses, expected=expected_address)
