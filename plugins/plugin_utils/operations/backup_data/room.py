# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divide the free space of a repository among the nodes that have new data. Pure."""

from __future__ import annotations

import typing as t


def shares_of(free: int, sizes: t.Mapping[str, t.Sequence[int]]) -> dict[str, int]:
    """Return the bytes that each host may add, given the sizes of its new data. Smaller data goes first.

    What is left is divided equally, because the data may grow before it is stored.
    """
    shares = dict.fromkeys(sizes, 0)
    for size, host in sorted((size, host) for host, own in sizes.items() for size in own):
        if size <= free:
            shares[host] += size
            free -= size
    return {host: share + free // len(shares) for host, share in shares.items()}
