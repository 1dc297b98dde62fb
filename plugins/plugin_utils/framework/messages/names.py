# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nodes and swarms that a run has seen, which decide how briefly the screen can name each."""

import collections
import typing as t

from ....module_utils.message import Kind, Message, walk


class Names:
    """Collects names during a run.

    Attributes:
        swarms: The cluster IDs that hosts have reported, or messages have mentioned.
        named_nodes: The IDs of the nodes that share their host name with no other.
    """

    def __init__(self) -> None:
        self._hosts: dict[str, set[str]] = collections.defaultdict(set)
        self.swarms: set[str] = set()
        self.named_nodes: set[str] = set()

    def learn_hosts(self, pairs: t.Iterable[t.Sequence[str]]) -> None:
        """Add pairs of a host name and an inventory name. The latter is empty for a node outside the inventory."""
        for hostname, host in pairs:
            self._hosts[hostname].add(host)

    def learn_swarms(self, texts: t.Iterable[str]) -> None:
        """Add the swarms that messages mention."""
        for text in texts:
            for part in walk(text):
                if isinstance(part, Message) and part.kind in (Kind.SWARM, Kind.SWARM_LABEL):
                    self.swarms.add(part.parts[1])

    def host_of(self, hostname: str) -> str:
        """Return the inventory name of a node, or its host name if that could mean several nodes."""
        hosts = self._hosts.get(hostname, set())
        return next(iter(hosts)) if hostname and len(hosts) == 1 and all(hosts) else hostname
