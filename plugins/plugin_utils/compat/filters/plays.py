# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the input of today's planners from the arguments of an old filter."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.partial_results import PartialHostInfo, PartialPlay
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.host_info import HostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import Play, RawResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.specs import SHARED_ROLE, options_of

#: A result for each inventory host.
Infos = t.Mapping[str, RawResult]
#: For each inventory host, the names and addresses by which a swarm may know it.
Addresses = t.Mapping[str, t.Sequence[str]]


def answers_of(infos: Infos, addresses: Addresses | None = None) -> dict[str, HostInfo]:
    """The results of the hosts, each with the aliases of its host."""
    return {host: PartialHostInfo(info, (host, *(addresses or {}).get(host, ()))) for host, info in infos.items()}


def play_of(operation: str, infos: Infos, addresses: Addresses | None = None, **options: t.Any) -> Play:
    """A play in which all hosts are in the managers' group, and options that are not given have their defaults."""
    documented = {**options_of(SHARED_ROLE), **options_of(operation)}
    defaults = {name.removeprefix(f"{operation}_"): option.get("default") for name, option in documented.items()}
    hosts = list(infos)
    return PartialPlay(
        hosts=hosts,
        groups={"all": hosts, defaults["swarm_managers_group"]: hosts},
        options={**defaults, **options},
        task_results={"info": infos},
        aliases=addresses or {},
        variables={host: {} for host in hosts},
    )


def register(play: Play, name: str, result: RawResult) -> None:
    """Add the result of an earlier task with `run_once`."""
    play.register(name, {"localhost": result})


def set_variable(play: Play, name: str, values: t.Mapping[str, str]) -> None:
    """Give each host its value of an inventory variable."""
    play.variables = {host: {**known, name: values.get(host, "")} for host, known in play.variables.items()}


def other_host(host: str, info: HostInfo, problem: str | None) -> Json:
    """An entry of `others`, the hosts that are in no swarm of a plan."""
    return {"host": host, "state": info.state, "problem": problem or None}
