# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the input of today's planners from the arguments of an old filter."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.plugin_utils.host_info import HostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Json, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.specs import SITE, options_of

#: A result for each inventory host.
Infos = t.Mapping[str, Info]
#: For each inventory host, the names and addresses by which a swarm may know it.
Addresses = t.Mapping[str, t.Sequence[str]]


def answers_of(infos: Infos, addresses: Addresses | None = None) -> dict[str, Answer]:
    """The results of the hosts, each with the aliases of its host."""
    answers = {host: Answer(info) for host, info in infos.items()}
    for host, answer in answers.items():
        answer.words = frozenset((host, *(addresses or {}).get(host, ())))
    return answers


def play_of(operation: str, infos: Infos, addresses: Addresses | None = None, **options: t.Any) -> Play:
    """A play in which all hosts are in the managers' group, and options that are not given have their defaults."""
    documented = {**options_of(SITE), **options_of(operation)}
    defaults = {name.removeprefix(f"{operation}_"): option.get("default") for name, option in documented.items()}
    hosts = list(infos)
    play = Play(
        hosts=hosts,
        groups={"all": hosts, defaults["swarm_managers_group"]: hosts},
        options={**defaults, **options},
        said={},
        partial=True,
        variables={host: {} for host in hosts},
    )
    play.said = {"info": answers_of(infos, addresses)}
    return play


def register(play: Play, name: str, result: Info) -> None:
    """Add the result of an earlier task with C(run_once)."""
    play.said = {**play.said, name: {"localhost": Answer(result)}}


def set_variable(play: Play, name: str, values: t.Mapping[str, str]) -> None:
    """Give each host its value of an inventory variable."""
    play.variables = {host: {**known, name: values.get(host, "")} for host, known in play.variables.items()}


def other_host(host: str, info: HostInfo, problem: str | None) -> Json:
    """An entry of C(others), the hosts that are in no swarm of a plan."""
    return {"host": host, "state": info.state, "problem": problem or None}
