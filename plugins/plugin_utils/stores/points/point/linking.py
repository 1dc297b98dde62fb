# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Group items that share a key, directly or through other items. Pure."""

import collections
import typing as t


def linked(ties: t.Sequence[t.Collection[str]]) -> t.Iterator[list[int]]:
    """Yield the sorted indexes of each connected group, given the keys that each item can share with others."""
    by_tie = collections.defaultdict(list)
    for position, own in enumerate(ties):
        for tie in own:
            by_tie[tie].append(position)
    grouped = set()
    for first in range(len(ties)):
        members = []
        pending = [first]
        while pending:
            position = pending.pop()
            if position not in grouped:
                grouped.add(position)
                members.append(position)
                pending += [neighbour for tie in ties[position] for neighbour in by_tie.pop(tie, ())]
        if members:
            yield sorted(members)
