# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Old filters that plan backups and their copies."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.archive import retention
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.plugin_utils.backups import copies, manager_choice
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.filters.plays import (
    Addresses,
    Infos,
    other_host,
    play_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.partial_results import PartialHostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.swarms import Swarm, api_host, strays, swarms_of


def backup_plan(
    infos: Infos, *, named: object = (), leader: str = "refuse", addresses: Addresses | None = None
) -> Json:
    """The manager of each swarm that is backed up."""
    hosts = parse_list(named)
    # The choice for a hot backup needs no workloads, which this filter is not given.
    play = play_of("backup", infos, addresses, hosts=hosts, method="hot")
    found = swarms_of(manager_choice.possible_managers(play.infos))
    swarms = [_chosen(swarm, play, leader) for swarm in found]
    problems = strays(play.infos, found)
    others = []
    for host in sorted({*infos, *hosts}.difference(*(swarm["hosts"] for swarm in swarms))):
        info = play.infos.get(host, PartialHostInfo({"state": "absent"}))
        others.append(other_host(host, info, f"it was named, but {info.why}" if host in hosts else problems.get(host)))
    return {"swarms": swarms, "others": others}


def _chosen(found: Swarm, play: Play, leader: str) -> Json:
    swarm = manager_choice.choose(found, play).swarm
    peer = None
    problem = swarm.problem
    if manager_choice.leads_others(swarm.view) and leader != "stop":
        peer = api_host({host: info for host, info in swarm.infos.items() if host != swarm.host}, swarm.cluster_id)
        if leader == "refuse":
            problem = f"{swarm.host} is the leader; set backup_leader to step_down or stop to take it"
        elif not peer:
            problem = f"{swarm.host} is the leader, and no other manager of its swarm is there to promote it again"
    return {
        "cluster_id": swarm.cluster_id,
        "host": swarm.host,
        "node_id": swarm.view.node_id or None,
        "is_leader": swarm.view.is_leader,
        "peer": peer,
        "hosts": [host for host, info in swarm.infos.items() if info.cluster_id],
        "problem": problem or None,
    }


def archive_copies(paths: t.Iterable[str]) -> list[str]:
    """The paths that are named like archives, newest first."""
    return retention.archive_copies(paths)


def copy_plan(wanted: t.Sequence[Json], *, hosts: t.Sequence[str]) -> list[Json]:
    """Each copy, checked and without its secrets."""
    destinations = [_destination(number, copy) for number, copy in enumerate(wanted, 1)]
    planned = copies.copy_plan(play_of("backup", {host: {} for host in hosts}, swarm_copies=destinations))
    return [
        {
            "index": index,
            "to": copy["to"],
            "host": plan.host,
            "become": True if copy.get("become") is None else copy["become"],
            "directory": copy.get("directory") or "",
            "recipients": plan.recipients,
            "keep": retention.keep_rules(copy),
            "target": plan.target,
        }
        for index, (copy, plan) in enumerate(zip(wanted, planned, strict=False))
    ]


def _destination(number: int, copy: Json) -> Json:
    attempted = f"validate destination {number}"
    kind = copy.get("to")
    if kind not in ("controller", "host", "restic"):
        raise Refused(attempted, f"its to is {kind!r}", "Set it to controller, host or restic")
    misplaced = {"controller": "host", "host": "repository", "restic": "directory"}[kind]
    if copy.get(misplaced):
        raise Refused(attempted, f"a copy to {kind} has no {misplaced}", "Leave it out")
    destination = {name: value for name, value in copy.items() if name not in ("to", "become")}
    return {**destination, "host": "localhost"} if kind == "controller" else destination
