# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide the labels and the availability of a host that replaces the nodes of several hosts. Pure."""

import typing as t

from ....module_utils.engine.model import Node
from ....module_utils.results.backup_info import ArchivedNodeSpec
from ....module_utils.workloads.node_rules import changed_spec
from ....module_utils.workloads.node_settings import NodeSettings, merged_settings
from ...framework.planning.decoding import decode
from ...framework.planning.plan import Play


def settings_for(play: Play, host: str, nodes: t.Iterable[Node | ArchivedNodeSpec]) -> NodeSettings | None:
    """Merge the labels and availability of the nodes that a host replaces; None for one host name. Raises Refused for a conflict.

    Of the nodes with one host name, only the newest counts: the others are left from earlier joins.
    """
    oldest_first = sorted(nodes, key=lambda node: (node.hostname, node.state != "down", node.version))
    by_hostname = {node.hostname: NodeSettings(dict(node.labels), node.availability) for node in oldest_first}
    if len(by_hostname) < 2:
        return None
    given = decode(dict[str, t.Any], play.inventory(host).swarm_labels or {}, f"swarm_labels of {host}")
    remedy = (
        f"Choose each value in the inventory variable swarm_labels of {host}, or map these nodes to different hosts"
    )
    return merged_settings(by_hostname, changed_spec({}, labels=given)["Labels"], host=host, remedy=remedy)


def describe(host: str, settings: NodeSettings) -> str:
    """Say which labels and availability a host gets from the nodes that it replaces."""
    labels = ", ".join(f"{label}={value}" for label, value in settings.labels.items()) or "none"
    return f"{host} replaces several nodes, and will be {settings.availability} with their labels: {labels}"
