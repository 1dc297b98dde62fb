# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe a host for module_utils/workloads/node_map.py, which decides which nodes it replaces."""

import typing as t

from ....module_utils.workloads.node_map import Machine
from .host_info import HostInfo


def machine_of(info: HostInfo, *, host: str = "", former_ids: t.Iterable[str] = ()) -> Machine:
    """Describe a host by the IDs, names and addresses that match it to nodes. Aliases replace the host name of a stopped engine."""
    return Machine(
        node_id=info.node_id,
        hostname=info.hostname,
        host=host,
        addresses=frozenset({*info.aliases, *info.own_addresses, info.address} - {""}),
        former_ids=frozenset(former_ids),
        aliases=frozenset() if info.hostname else info.aliases,
    )
