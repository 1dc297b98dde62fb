# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_move and swarm_reconnect."""

from __future__ import annotations

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.move import MoveResult, ReconnectResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.steps import Step
from simulated.call import STEPS, Call, Failed


def swarm_move(call: Call) -> Json:
    world, host = call.world, call.host
    swarm, members = world.swarm(call.name), world.manager_addresses(host["cluster"])
    if list(members) != [host["node"]]:
        raise Failed("Could not move this manager: its swarm has other managers.")
    if swarm["key"] not in ("", *call.options["unlock_keys"]):
        raise Failed("Could not move this manager: none of the unlock keys fits.", "wrong_key")
    old = members[host["node"]]
    moves = old != host["address"]
    if moves:
        world.move(call.name)
        host.update(engine=True, locked=False)
        if call.options["keep_parked"] and swarm.get("databases"):
            swarm["parked"] = sorted(swarm["databases"])
    result = MoveResult(
        changed=moves,
        relocated=moves,
        cluster_id=host["cluster"],
        node_id=host["node"],
        address=host["address"],
        moved_from=old if moves else None,
        listen_address="0.0.0.0:2377",
        data_path_address="",
        impact=[f"{name}.1 will stay with its data" for name in swarm.get("databases", ()) if moves],
        steps=[Step(**step) for step in STEPS],
        quarantine="/var/lib/docker/swarm.before" if moves and not call.check else None,
    )
    return encode(result)


def swarm_reconnect(call: Call) -> Json:
    world, host = call.world, call.host
    if host["cluster"] != call.options["cluster_id"] or world.role(call.name) != "worker":
        raise Failed("Could not point this worker at its managers: it is no worker of that swarm.")
    if not any(world.members(host["cluster"]).values()):
        raise Failed("Could not point this worker at its managers: it reaches none of them.")
    changed = bool(host.get("knows")) and not world.is_up(host["node"])
    if call.options["rejoin_gossip"] and host.pop("gossip", None):
        changed = True
    if changed:
        host.update(engine=True, knows=[], restarts=host.get("restarts", 0) + 1)
    return encode(ReconnectResult(changed, host["node"], [manager["address"] for manager in call.options["managers"]]))
