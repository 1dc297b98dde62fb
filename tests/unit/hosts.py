# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the hosts of an inventory say, for the tests of plans."""

from __future__ import annotations

import copy
import functools
from pathlib import Path
from typing import Any

from ansible.module_utils.common.yaml import yaml_load

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play
from ansible_collections.quorate.swarm.tests.unit.partial_results import PartialPlay

UNREACHABLE: dict[str, Any] = {"unreachable": True, "msg": "Failed to connect to the host via ssh"}


def address_of(host: str) -> str:
    return f"10.0.0.{'12' if host[0] == 'w' else '1'}{host[1:]}"


def node(name: str, *, host: str = "", role: str = "manager", **changes: Any) -> dict[str, Any]:
    """An entry of the node list, as swarm_info returns it. Its ID is id-NAME."""
    address = address_of(host or name)
    manager = {"address": f"{address}:2377", "reachability": "reachable", "leader": name == "m1"}
    return {
        "id": f"id-{name}",
        "hostname": host or name,
        "address": address,
        "role": role,
        "state": "ready",
        "availability": "active",
        "labels": {},
        "engine_version": "28.5.2",
        "version": 10,
        "manager": manager if role == "manager" else None,
        **changes,
    }


LOST = {"address": address_of("m3") + ":2377", "reachability": "unreachable", "leader": False}
NODES = [node("m1"), node("m2"), node("m3", labels={"zone": "c"}), node("w1", role="worker")]


def info(host: str, state: str = "manager", *, of: str = "blue", **changes: Any) -> dict[str, Any]:
    """What swarm_info returns on a host, with its disk and addresses."""
    has_state = state != "inactive"
    return {
        "state": state,
        "cluster": {"id": of} if state == "manager" else None,
        "node": {
            "id": f"id-{host}" if state in ("manager", "worker") else "",
            "hostname": None if state == "daemon_down" else host,
            "is_leader": host == "m1" if state == "manager" else None,
            "address": address_of(host),
        },
        "nodes": copy.deepcopy(NODES) if state == "manager" else None,
        "quorum": {"managers": 3} if state == "manager" else None,
        "state_directory": {"node_id": f"id-{host}", "cluster_id": of} if has_state else {"node_id": None},
        "addresses": [{"address": address_of(host), "kind": "permanent"}],
        **changes,
    }


def fleet(nodes: list[dict[str, Any]] | None = None, **hosts: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """Three managers, with this node list if it is given, and hosts that are otherwise."""
    infos = {host: info(host) for host in ("m1", "m2", "m3")}
    infos.update(hosts)
    for found in infos.values():
        if nodes is not None and found.get("nodes"):
            found["nodes"] = copy.deepcopy(nodes)
    return infos


def fragile(infos: dict[str, dict[str, Any]]) -> dict[str, dict[str, Any]]:
    """The same hosts, with engines whose swarm breaks when a manager joins."""
    for found in infos.values():
        for entry in found.get("nodes") or ():
            entry["engine_version"] = "29.2.1"
        if found.get("state_directory"):
            found["state_directory"] = {**found["state_directory"], "snapshot_size": 5 << 20}
    return infos


def ids(entries: list[dict[str, Any]]) -> list[str]:
    return [entry["id"] for entry in entries]


def without(name: str) -> list[dict[str, Any]]:
    """The node list without a node."""
    return [entry for entry in NODES if entry["hostname"] != name]


@functools.cache
def defaults(role: str) -> dict[str, Any]:
    """The options of a role as a plan has them when nobody has set one."""
    path = Path(__file__).parents[2] / "roles" / role / "meta/argument_specs.yml"
    options = yaml_load(path.read_text(encoding="utf-8"))["argument_specs"]["main"]["options"]
    return {name if role == "swarm" else name[len(role) + 1 :]: entry.get("default") for name, entry in options.items()}


def play(
    infos: dict[str, Any],
    *,
    variables: dict[str, Any] | None = None,
    task_results: dict[str, dict[str, Any]] | None = None,
    **options: Any,
) -> Play:
    """A play on these hosts, which have said this as C(info), and perhaps more, with these options."""
    return PartialPlay(
        hosts=list(infos),
        groups={
            "all": [*infos, "w1"],
            "swarm_managers": [host for host in infos if host[0] != "w"],
            "swarm_workers": [host for host in infos if host[0] == "w"],
        },
        options={**defaults("swarm"), "swarm_backup_password": "of the backups", **options},
        task_results={"info": infos, **(task_results or {})},
        variables={host: {"ansible_host": address_of(host), **(variables or {}).get(host, {})} for host in infos},
    )


def strict(lenient: Play) -> Play:
    """The same play as swarm_plan makes it, in which a missing field of a result is an error."""
    return Play(
        lenient.hosts,
        lenient.groups,
        lenient.options,
        lenient.task_results,
        lenient.variables,
        lenient.check,
        lenient.now,
    )
