# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Results and options with missing fields, which the old filters accept because people write them by hand."""

from __future__ import annotations

import dataclasses
import functools
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.results.info import SwarmInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.completion import complete
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.host_info import HostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import Play

T = t.TypeVar("T")
U = t.TypeVar("U")


def decode_partial[T](kind: type[T], value: t.Any, path: str = "") -> T:
    """Parse a value, and give its missing fields an empty value."""
    return decode(kind, complete(kind, value), path)


class PartialOutcome(Outcome[T]):
    def _decode(self, kind: type[U], value: t.Any, path: str) -> U:
        return decode_partial(kind, value, path)


class PartialHostInfo(HostInfo):
    OUTCOME = PartialOutcome

    @functools.cached_property
    def facts(self) -> SwarmInfo:
        """The given facts, even if they lack `state`."""
        return self.outcome.read_as(SwarmInfo)


@dataclasses.dataclass
class PartialPlay(Play):
    OUTCOME = PartialOutcome
    HOST_INFO = PartialHostInfo

    #: For each host, other names and addresses by which a swarm may know it. By default they come from the inventory.
    aliases: t.Mapping[str, t.Sequence[str]] | None = None

    def options_for(self, kind: type[T]) -> T:
        if kind not in self._options:
            self._options[kind] = decode_partial(kind, self.options)
        return t.cast(T, self._options[kind])

    def _aliases_of(self, host: str) -> list[str]:
        return super()._aliases_of(host) if self.aliases is None else [host, *self.aliases.get(host, ())]
