# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings that a site has accepted, everywhere or for one service or node. Pure."""

import collections
import fnmatch
import re
import typing as t

#: A subject such as `db.2`, `web 8080/tcp` or `w1 (ID)`, which concerns the one service or node that it begins with.
_DETAILED = re.compile(r"(\S+?)(?:\.\d+| \d+/\w+| \((\S+)\))")


class AcceptedFindings:
    """The entries of swarm_accepted_findings, each `ID` or `ID:NAME`.

    Args:
        nodes: The names of each node: in the inventory, as a host name and as an ID. An entry may use any of them.
    """

    def __init__(self, entries: t.Iterable[str], nodes: t.Iterable[t.Sequence[str | None]] = ()) -> None:
        self._patterns = collections.defaultdict(list)
        for entry in entries:
            kind, colon, name = (part.strip() for part in entry.partition(":"))
            self._patterns[kind].append(re.sub("^(service|node)/", "", name) if colon else "*")
        self._aliases: dict[str, set[str]] = collections.defaultdict(set)
        for names in nodes:
            for name in filter(None, names):
                self._aliases[name].update(filter(None, names))

    def covers(self, kind: str, subject: str) -> bool:
        """Whether a finding is accepted. One that lists several subjects needs an entry for each."""
        return all(self.covers_one(kind, name) for name in subject.split(", "))

    def covers_one(self, kind: str, subject: str) -> bool:
        """Whether a finding about one subject is accepted."""
        names = {subject}
        if subject in self._aliases:
            names |= self._aliases[subject]
        elif detailed := _DETAILED.fullmatch(subject):
            names.update(filter(None, detailed.groups()), self._aliases.get(detailed[2] or "", ()))
        return any(fnmatch.fnmatchcase(name, pattern) for name in names for pattern in self._patterns.get(kind, ()))
