# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Call each node by its inventory name, also in messages from nodes and recovery points, which use host names."""

from __future__ import annotations

import collections
import re
import typing as t

#: A name that is no part of a path, an address, an option or a constraint. Quotations are matched only to skip them.
_NAME = re.compile(r"""(?<!\w)'[^']*'|"[^"]*"|(?<![^\s(])\w(?:[\w.-]*\w)?(?=[.,:;)]*(?:\s|$))""")
#: After these words, a name can only be that of a node.
_CERTAINLY_NODE = re.compile(r"\b(volume|bind mount) \S+ (of|on|from) $|\b(of node|restored? from) $")
#: After these it is a node unless it is also an ordinary word or a service.
_PROBABLY_NODE = re.compile(r"(^\s*|[.,:;] | \(|(?<!\S)(on|of|from|to|for|with|and|or|node|manager|worker) )$", re.I)
#: After these, the message or the command needs the host name itself.
_LITERAL = re.compile(r"(replaces node|name of|for the node|archived manager|--role \w+) $")


class NodeNames:
    """The names of the nodes that a run has seen so far."""

    def __init__(self) -> None:
        self._hosts: dict[str, set[str]] = collections.defaultdict(set)
        self._services: set[str] = set()

    def learn(self, pairs: t.Iterable[t.Sequence[str]], services: t.Iterable[str] = ()) -> None:
        """Add pairs of a host name and an inventory name. Either is empty if the node has none."""
        for hostname, host in pairs:
            self._hosts[hostname].add(host)
            self._hosts[host].add(host)
        self._services.update(services)

    def of(self, hostname: str) -> str:
        """The inventory name. A name that could mean several nodes is returned as it is."""
        hosts = self._hosts.get(hostname, set())
        return next(iter(hosts)) if hostname and len(hosts) == 1 and all(hosts) else hostname

    def in_text(self, text: str) -> str:
        """Replace the host names that refer to nodes. Commands, paths and the names of other objects stay."""
        return _NAME.sub(self._replacement, text)

    def _replacement(self, match: re.Match[str]) -> str:
        name = match[0]
        before = match.string[: match.start()]
        if self.of(name) == name or _LITERAL.search(before):
            return name
        if _CERTAINLY_NODE.search(before):
            return self.of(name)
        if name in self._services or name.isdigit():
            return name
        if name.isalpha():  # it may be an ordinary word, so what follows must fit too
            after = match.string[match.end() : match.end() + 1]
            is_node = (before.endswith(" on ") and after != " ") or (not before.strip() and after == ":")
        else:
            is_node = bool(_PROBABLY_NODE.search(before))
        return self.of(name) if is_node else name
