# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of the operations that may not overlap. Pure; docs/reference/rules.md has the same table for users.

Apart from these rules, the locks of a host (data/volumes/lock.py, host/daemon.py) let its modules run only one at a time.
"""

from __future__ import annotations

import enum
import math
import typing as t


class Operation(enum.Enum):
    """An operation that is about to begin."""

    BACKUP_DATA = "backup_data"
    RESTORE_DATA = "restore_data"
    MOVE_DATA = "move_data"
    MAINTAIN = "maintain"
    STOP_MANAGER = "cold backup, rejoin of a healthy manager"
    VACATE_NODE = "drain_managers, remove_node"


class Ongoing(enum.Enum):
    """A running or interrupted operation, as a lock or a label shows it."""

    READING = "backup_data works on a host"
    REPLACING = "restore_data or move_data works on a host"
    STOPPED_SERVICE = "restore_data or move_data has stopped a service"
    UNFINISHED_MOVE = "a move is unfinished"
    MAINTENANCE = "a node is in maintenance"


class Reach(enum.Enum):
    """The scope in which an operation is refused, such as the whole swarm or only shared nodes."""

    SWARM = "refused"
    NODES = "refused on its nodes"
    SERVICES = "refused for its services"
    MANAGER = "refused if it is a manager"


class Rule(t.NamedTuple):
    reach: Reach
    lapses_after: float = math.inf  #: seconds after which the other run counts as interrupted, and is no obstacle


_HOUR = 3600
#: Whatever is not listed may overlap.
RULES: dict[Ongoing, dict[Operation, Rule]] = {
    Ongoing.READING: {
        Operation.RESTORE_DATA: Rule(Reach.SWARM),
        Operation.MOVE_DATA: Rule(Reach.SWARM),
    },
    Ongoing.REPLACING: {
        Operation.BACKUP_DATA: Rule(Reach.SWARM),
        Operation.RESTORE_DATA: Rule(Reach.SWARM),
        Operation.MOVE_DATA: Rule(Reach.SWARM),
    },
    Ongoing.STOPPED_SERVICE: {
        Operation.MAINTAIN: Rule(Reach.SWARM),
        Operation.STOP_MANAGER: Rule(Reach.SWARM, _HOUR),
        Operation.VACATE_NODE: Rule(Reach.NODES),
    },
    Ongoing.UNFINISHED_MOVE: {
        Operation.RESTORE_DATA: Rule(Reach.SERVICES),
        Operation.MOVE_DATA: Rule(Reach.SWARM),
        Operation.VACATE_NODE: Rule(Reach.NODES),
    },
    Ongoing.MAINTENANCE: {
        Operation.RESTORE_DATA: Rule(Reach.NODES),
        Operation.MOVE_DATA: Rule(Reach.NODES),
        Operation.MAINTAIN: Rule(Reach.SWARM),
        Operation.STOP_MANAGER: Rule(Reach.MANAGER, _HOUR),
    },
}


def is_refused(
    operation: Operation,
    ongoing: Ongoing,
    *,
    shares_node: bool = False,
    shares_service: bool = False,
    is_on_manager: bool = False,
    age: float = 0,
) -> bool:
    """Whether an operation must wait for another run, whose lock or label is `age` seconds old."""
    rule = RULES[ongoing].get(operation)
    applies = {
        Reach.SWARM: True,
        Reach.NODES: shares_node,
        Reach.SERVICES: shares_service,
        Reach.MANAGER: is_on_manager,
    }
    return rule is not None and applies[rule.reach] and age < rule.lapses_after
