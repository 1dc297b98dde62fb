# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wording that the operations on nodes share."""

import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.listing import counted
from ....module_utils.message import Severity, severity_of
from ...framework.planning.lines import detail


def announcements(lines: t.Iterable[str], *, is_check_mode: bool) -> list[str]:
    """Turn the lines that announce steps into details (-v), unless in check mode: the run ends with a verdict. Warnings stay visible."""
    return [line if is_check_mode or severity_of(line) is not Severity.INFO else detail(line) for line in lines]


def short_name(node: Node, nodes: t.Iterable[Node], host: str = "") -> str:
    """Return the name of a node's host. The ID is added only if another node has the same host name."""
    if any(other.hostname == node.hostname and other.id != node.id for other in nodes):
        return node.name
    return host or say.node(node.hostname or node.id)


def counted_were(number: int, noun: str) -> str:
    """Return a count with its noun and verb, such as "1 node was" or "2 nodes were"."""
    return f"{counted(number, noun)} {'was' if number == 1 else 'were'}"
