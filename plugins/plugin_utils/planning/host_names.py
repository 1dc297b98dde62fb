# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Match the host names that users type against the names that the inventory and the swarm use. Pure."""

from __future__ import annotations

import fnmatch
import re
import typing as t

from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.host_info import HostInfos


def matching(typed: t.Iterable[str], known: t.Collection[str]) -> list[str]:
    """Spell each name as it is known, ignoring case and a port. An unknown or ambiguous name stays as typed."""

    def spelled(name: str) -> str:
        with_port = re.fullmatch(r"([^:]+|\[.+\]):\d+", name)
        plain = with_port[1].strip("[]") if with_port else name
        found = {each for each in known if each.casefold() == plain.casefold()}
        return found.pop() if len(found) == 1 and name not in known else name

    return [spelled(name) for name in typed]


def hosts_named(typed: t.Iterable[str], infos: HostInfos) -> list[str]:
    """The hosts that these inventory names, addresses or node IDs refer to."""
    aliases = {host: {host, info.node_id, *info.aliases} - {""} for host, info in infos.items()}
    names = matching(typed, set().union(*aliases.values()))
    return [host for host in infos if not aliases[host].isdisjoint(names)]


def expand(patterns: t.Iterable[str], hosts: t.Collection[str], groups: t.Mapping[str, t.Sequence[str]]) -> list[str]:
    """Expand names, groups and wildcards, combined with ':', ':&' and ':!' as in a play. What matches nothing stays as typed."""

    def members(term: str) -> list[str]:
        if term in hosts:
            return [term]
        return list(groups.get(term) or fnmatch.filter(hosts, term) or matching([term], hosts))

    terms = [term for pattern in patterns for term in ([pattern] if pattern in hosts else pattern.split(":")) if term]
    chosen = [host for term in terms if term[0] not in "&!" for host in members(term)]
    for term in terms:
        if term[0] == "&":
            chosen = [host for host in chosen if host in members(term[1:])]
        elif term[0] == "!":
            chosen = [host for host in chosen if host not in members(term[1:])]
    return list(dict.fromkeys(chosen))
