# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Match the host names that users type against the names that the inventory and the swarm use. Pure."""

import re
import typing as t

from ansible.inventory.manager import split_host_pattern

from ..runtime.host_patterns import inventory_of
from .host_info import HostInfos


def matching(typed: t.Iterable[str], known: t.Collection[str]) -> list[str]:
    """Return typed host names in their known spelling, ignoring case and a port. An unknown or ambiguous name stays as typed."""

    def spelled(name: str) -> str:
        with_port = re.fullmatch(r"([^:]+|\[.+\]):\d+", name)
        plain = with_port[1].strip("[]") if with_port else name
        found = {candidate for candidate in known if candidate.casefold() == plain.casefold()}
        return found.pop() if len(found) == 1 and name not in known else name

    return [spelled(name) for name in typed]


def hosts_named(typed: t.Iterable[str], infos: HostInfos) -> list[str]:
    """Return the hosts that these inventory names, addresses or node IDs refer to."""
    aliases = {host: {host, info.node_id, *info.aliases} - {""} for host, info in infos.items()}
    names = matching(typed, set().union(*aliases.values()))
    return [host for host in infos if not aliases[host].isdisjoint(names)]


def expand(patterns: t.Iterable[str], hosts: t.Collection[str], groups: t.Mapping[str, t.Sequence[str]]) -> list[str]:
    """Expand Ansible's host patterns. A term that selects nothing stays as typed, so that the caller can refuse it.

    Unlike in a play, a wildcard matches only the given hosts and no group, and the case of a host's name does not matter.
    """
    terms = [_respelled(term, [*hosts, *groups]) for term in split_host_pattern(list(patterns))]
    names = {term.lstrip("&!").partition("[")[0] for term in terms}
    inventory = inventory_of({name: groups[name] for name in names if name in groups}, hosts)
    unmatched = [term for term in terms if term[0] not in "&!" and not inventory.get_hosts(term)]
    return [*(host.name for host in inventory.get_hosts(terms)), *unmatched]


def _respelled(term: str, known: t.Collection[str]) -> str:
    name = term.lstrip("&!")
    operator = term[: len(term) - len(name)]
    return operator + matching([name], known)[0]
