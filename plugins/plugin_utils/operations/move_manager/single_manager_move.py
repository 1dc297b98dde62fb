# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the move of a swarm's only manager, whose raft store swarm_move rewrites."""

import dataclasses

from ....module_utils import say
from ....module_utils.address import host_of
from ....module_utils.engine.model import SETTINGS_NOTE
from ....module_utils.results.info import ADDRESS
from ....module_utils.results.move import MoveResult
from ....module_utils.state.network_settings import NetworkSettings
from ...framework.planning.host_info import HostInfo
from ...framework.planning.lines import detail, to_do
from ...framework.planning.plan import Plan, Play
from ...framework.planning.swarm_workloads import workloads_of
from ...swarm.nodes import joining
from ...swarm.nodes.manager_addresses import is_cut_off, kind_of, manager_addresses, recorded_address
from ...swarm.nodes.successor_data import is_parked
from ...swarm.recovery import parking
from ...swarm.recovery.rejoin_report import final_view


@dataclasses.dataclass(frozen=True)
class LoneMove:
    """The options of swarm_move for one host."""

    cluster_id: str
    network: NetworkSettings  #: what the inventory gives the host

    @classmethod
    def of(cls, play: Play, host: str, info: HostInfo) -> LoneMove:
        return cls(info.cluster_id, joining.inventory_network(play, host, play.address_of(host)))


def is_only_manager(info: HostInfo) -> bool:
    """Whether a host is the only manager, according to the node list or else its state directory."""
    if info.state == "manager":
        return [node.id for node in info.nodes if node.manager] == [info.node_id]
    stored = info.state_directory
    return stored.role == "manager" and [manager.id for manager in stored.managers] == [info.node_id]


def lacks_listen_address(info: HostInfo) -> bool:
    return any(problem.kind == ADDRESS for problem in info.facts.start_problems or ())


def is_needed(play: Play, host: str) -> bool:
    """Whether the manager has to move, or a move of it was interrupted."""
    return _has_wrong_address(play, host) or _is_unfinished(play, host)


def _has_wrong_address(play: Play, host: str) -> bool:
    info = play.everybody()[host]
    declared = play.address_of(host)
    recorded = recorded_address(info)
    wanted = host_of(declared)
    is_unwanted = wanted != recorded and kind_of(info, wanted, declared) not in ("", "none", "temporary")
    return kind_of(info, recorded, declared) in ("none", "temporary") or is_unwanted or lacks_listen_address(info)


def _is_unfinished(play: Play, host: str) -> bool:
    view = play.everybody()[host]
    if view.state != "manager":  # locked by a power cut, for example
        return any(is_cut_off(info, [recorded_address(view)]) for info in _workers(play, view.cluster_id).values())
    has_note = view.facts.cluster is not None and SETTINGS_NOTE in view.facts.cluster.spec.labels
    has_parked = any(map(is_parked, workloads_of(play, view, play.everybody().values()).services))
    return has_note or has_parked or bool(_cut_off_workers(play, view))


def _workers(play: Play, cluster_id: str) -> dict[str, HostInfo]:
    workers = play.latest("swarm_workers_group").items()
    return {host: info for host, info in workers if info.cluster_id == cluster_id and info.state != "daemon_down"}


def _cut_off_workers(play: Play, view: HostInfo) -> list[str]:
    """Return the running workers that the swarm waits for, and that did not know the manager's address when they were inspected."""
    away = {node.id for node in view.nodes if node.state != "ready"}
    workers = _workers(play, view.cluster_id).items()
    return [host for host, info in workers if info.node_id in away and is_cut_off(info, manager_addresses(view))]


def intent(play: Play, host: str, preview: MoveResult | None) -> str:
    """Say what moving the only manager will do; empty if nothing. `preview` is swarm_move's check mode result; a delegate has none."""
    if not (preview.relocated if preview else _has_wrong_address(play, host)):
        is_unfinished = _is_unfinished(play, host)
        return (
            f"{host} has its address. Its workers will be pointed at it, and parked services released."
            if is_unfinished
            else ""
        )
    if preview is None:
        change = f"give {host} an address of its host"
    elif preview.moved_from:
        change = f"change the address of {host} from {preview.moved_from} to {preview.address}"
    else:
        return f"The move will restart the engine of {host} with the listen address {preview.listen_address}."
    workers = ", ".join(_workers(play, play.everybody()[host].cluster_id))
    engines = (
        f"Its engine will restart, and then that of {workers}, one at a time" if workers else "Its engine will restart"
    )
    return f"The move will {change}. {engines}."


def report(play: Play) -> Plan:
    """Report the moved manager's new address, and fail if a running worker has not reconnected."""
    moved = play.required("moved", MoveResult)
    view = final_view(play)
    host = next(host for host, info in play.everybody().items() if info.node_id == moved.node_id)
    result = Plan(lines=[detail(f"{host} is the manager at {moved.address}, with its node ID {moved.node_id}")])
    result.verdict = [f"{host} is now the manager at {moved.address}. It has kept its node ID."]
    if moved.quarantine:
        result.lines.append(detail(f"Its previous state is in {moved.quarantine}"))
        result.closing_warnings.append(
            to_do(f"when all is well, delete the previous state, which has keys: {moved.quarantine} on {host}")
        )
    result.lines += [*parking.report_lines(play), *moved.left_data]
    if away := [node for node in view.nodes if node.role == "worker" and node.state != "ready"]:
        result.lines.append(detail(t"Workers that are not connected: {say.join(', ', (node.name for node in away))}"))
        result.closing_warnings.append(
            to_do(
                t"reconnect {say.nodes(node.hostname for node in away)}, once running and in the inventory: {say.playbook('bring_nodes_back')}"
            )
        )
    if missing := _cut_off_workers(play, view):
        result.failures.append(
            f"{host} has moved, but {', '.join(missing)} did not reconnect, see above. Check that port 2377 of "
            f"{moved.address} is reachable from there, and run again."
        )
    return result
