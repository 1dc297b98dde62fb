# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Results and options with missing fields, so that a test need only write those that matter to it."""

from __future__ import annotations

import functools

from ansible_collections.quorate.swarm.plugins.module_utils.results.info import SwarmInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.completion import complete
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.host_info import HostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play


def decode_partial(kind, value, path=""):
    """Parse a value, and give its missing fields an empty value."""
    return decode(kind, complete(kind, value), path)


class PartialOutcome(Outcome):
    def _decode(self, kind, value, path):
        return decode_partial(kind, value, path)


class PartialHostInfo(HostInfo):
    def __init__(self, raw=None, aliases=(), *, path=""):
        super().__init__(raw, aliases, path=path)
        self.outcome = PartialOutcome(SwarmInfo, self.raw, path)

    @functools.cached_property
    def facts(self):
        """The given facts, even if they lack `state`."""
        return self.outcome.read_as(SwarmInfo)


class PartialPlay(Play):
    """Fills the caches of Play with partial results."""

    OUTCOME = PartialOutcome

    def options_for(self, kind):
        if kind not in self._options:
            self._options[kind] = decode_partial(kind, self.options)
        return self._options[kind]

    def outcomes(self, name, kind):
        if (name, kind) not in self._outcomes:
            self._outcomes[name, kind] = {
                host: self.OUTCOME(kind, self.task_results[name][host], f"{host}.{name}")
                for host in super().outcomes(name, kind)
            }
        return self._outcomes[name, kind]

    def outcome(self, name, kind, host=None):
        found = super().outcome(name, kind, host)
        return found if isinstance(found, PartialOutcome) else self.OUTCOME(kind, {}, name)

    def host_infos(self, name):
        if name not in self._host_infos:
            self._host_infos[name] = {
                host: PartialHostInfo(info.raw, info.aliases, path=f"{host}.{name}")
                for host, info in super().host_infos(name).items()
            }
        return self._host_infos[name]
