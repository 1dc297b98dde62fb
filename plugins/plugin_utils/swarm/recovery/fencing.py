# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that all other managers are stopped before one manager takes over a swarm.

Two old managers that keep running beside the new one form a second swarm with the same cluster ID.
"""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.address import host_of
from ....module_utils.argspec import DEAD_MAN
from ....module_utils.host.daemon import SWITCH
from ....module_utils.host.network.own_addresses import is_ip_address
from ...framework.planning import host_names
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.outcome import Outcome
from ...framework.planning.own_groups import groups_remedy
from ...framework.planning.plan import LEFT_OUT, Play
from ...framework.planning.repetition import repetition
from ...framework.runtime.name_resolution import addresses_of
from .engine_starts import has_damaged_store

_IF_LOST = "if it is permanently powered off or wiped, name"


@dataclasses.dataclass(frozen=True)
class KnownNode:
    """A node that is known from an earlier time, for example from an archive."""

    id: str
    hostname: str
    address: str  #: without a port

    @property
    def aliases(self) -> set[str]:
        return {self.id, self.hostname, self.address}


@dataclasses.dataclass
class Fence:
    """Which other managers are stopped, running or declared lost, and the reasons that block a takeover."""

    reasons: list[str] = dataclasses.field(default_factory=list)  #: why the takeover is unsafe; empty if it is safe
    stopped: list[str] = dataclasses.field(default_factory=list)  #: hosts that run no manager of this swarm
    running: list[str] = dataclasses.field(default_factory=list)  #: hosts that must be stopped first
    lost: list[str] = dataclasses.field(default_factory=list)  #: names that were accepted as lost

    def __post_init__(self) -> None:
        self.blocking: list[_Unverified] = []  #: the unverified managers that were not declared lost

    def refusal(self, play: Play, variable: str, **needed: str) -> str:
        """Return the message that refuses a takeover: the reasons, and what the operator can do.

        Args:
            variable: Declares managers lost.
            needed: Further variables without which the takeover would not be planned.
        """
        silent = [manager for manager in self.blocking if manager.name]
        if len(silent) == len(self.reasons):
            return self._silence(play, variable, needed)
        sentences = list(self.reasons)
        if any(manager.is_stranger for manager in self.blocking):
            left_out = [host for host, info in play.everybody().items() if info.raw == LEFT_OUT]
            remedy = groups_remedy(play, play.hosts, left_out)
            sentences.append(say.text(t"If the inventory has several swarms, {remedy}. Otherwise extend --limit"))
        return say.join(".\n", sentences)

    def reminders(self) -> list[str]:
        """Return the line of a plan that asks to keep the lost managers off, if there are any."""
        if not self.lost:
            return []
        names = ", ".join(self.lost)
        return [f"You have declared the former managers {names} lost. If one still runs, there will be two swarms"]

    def _silence(self, play: Play, variable: str, needed: t.Mapping[str, str]) -> str:
        """Say how to go on if the only obstacle is that managers do not answer."""
        hosts = [manager.name for manager in self.blocking if not manager.symptom]
        sentences = [f"No answer from {', '.join(hosts)}."] if hosts else []
        sentences += [f"The {manager.symptom}." for manager in self.blocking if manager.symptom]
        lost = [*self.lost, *(manager.name for manager in self.blocking)]
        confirmation = [variable.replace("lost_managers", "confirmed")] if play.options.get("confirmed") else []
        step = repetition(play, {variable: lost, **needed}, withdrawn=confirmation)
        sentences += [
            "If you can start these managers or repair their network, do that first. The quorum may return by itself.",
            say.text(t"If they are gone for good, make sure that they stay off. To print the plan, {step}"),
        ]
        return say.join("\n", sentences)


@dataclasses.dataclass(frozen=True)
class _Unverified:
    """A manager that blocks the takeover unless the operator declares it lost by one of its aliases."""

    aliases: set[str]
    reason: str
    name: str = ""  #: the alias to suggest for that; empty if nothing suggests that the manager is gone
    symptom: str = ""  #: what was seen of a manager that is not in the inventory
    is_stranger: bool = False  #: whether it is outside the run, and the swarm knows no manager of its name or address


def aliases_of(host: str, info: HostInfo, nodes: t.Iterable[KnownNode]) -> set[str]:
    """Return all names that an operator may use for a host, including those of nodes with its ID or address."""
    aliases = {host, *info.aliases}
    matching = [node.aliases for node in nodes if node.id == info.node_id or node.address in aliases]
    return aliases.union(*matching) - {""}


def _found_by_dns(info: HostInfo, nodes: t.Sequence[KnownNode]) -> list[set[str]]:
    """Return the aliases of the nodes at the addresses of a host that the inventory knows only by name."""
    if not nodes or any(map(is_ip_address, info.aliases)):
        return []
    addresses = set().union(*map(addresses_of, info.aliases))
    return [node.aliases for node in nodes if node.address in addresses]


def fence_plan(
    infos: HostInfos,
    *,
    target: str,
    cluster_id: str,
    node_id: str,
    managers: t.Sequence[KnownNode],
    peers: t.Mapping[str, str] | None = None,
    lost: t.Sequence[str],
    variable: str,
    may_stop: bool = False,
) -> Fence:
    """Decide whether every other manager of a swarm is known to be stopped.

    Args:
        infos: Every host that is, was or should be a manager.
        target: The host that takes over, as the manager `node_id`.
        managers: The swarm's earlier managers.
        peers: The state that a probe found at each of their addresses.
        lost: The names, addresses or node IDs that the operator declared lost in `variable`.
        may_stop: Whether running members will be stopped, and so do not block the takeover.
    """
    fence = Fence()
    unverified = []
    aliases = {host: aliases_of(host, info, managers) for host, info in infos.items() if host != target}
    matched = {node_id}.union(*aliases.values())
    unmatched = [manager for manager in managers if manager.id not in matched]
    for host in aliases:
        if infos[host].state == "unreachable":
            aliases[host].update(*_found_by_dns(infos[host], unmatched))
    for host in sorted(aliases):
        info = infos[host]
        if info.raw == LEFT_OUT and all(aliases[host].isdisjoint(manager.aliases) for manager in managers):
            unverified.append(_Unverified(aliases[host], say.text(t"{host}: {info.why}"), is_stranger=True))
        elif info.raw == LEFT_OUT:
            unverified.append(
                _Unverified(aliases[host], say.text(t"{host}: {info.why}; add it there; {_IF_LOST} it in {variable}"))
            )
        elif info.is_silent:
            name = host if info.state == "unreachable" else ""
            unverified.append(
                _Unverified(aliases[host], say.text(t"{host}: {info.why}; {_IF_LOST} it in {variable}"), name)
            )
        elif _runs_no_manager(info) or info.cluster_id not in ("", cluster_id):
            fence.stopped.append(host)
        elif info.state == "daemon_down" and not (may_stop and _may_start_again(info)):
            fence.reasons.append(_startable_reason(host, info.facts.engine.active_units))
        elif may_stop and info.cluster_id:
            fence.running.append(host)
        else:
            swarm = say.swarm(info.cluster_id) if info.cluster_id else "swarm unknown"
            running = say.text(t"{host}: its engine runs as a member of {swarm} (state {info.state})")
            fence.reasons.append(running + "; stop docker.socket and docker.service there")
    in_inventory = {node_id}.union(*aliases.values())
    # Another entry at the address of the manager that takes over is a stale one, from before a forced leave.
    taken = {manager.address for manager in managers if manager.id == node_id} - {""}
    outsiders = [manager for manager in managers if manager.id not in in_inventory and manager.address not in taken]
    stopped_names = {alias for host in fence.stopped for alias in aliases[host]}
    stopped_names.update(address for host in fence.stopped for address in infos[host].own_addresses if address)
    inventory_names = stopped_names.union(infos, *(info.aliases for info in infos.values()))
    inventory_names.update(info.hostname for info in infos.values() if info.hostname)
    unverified += _unverified_outsiders(outsiders, peers or {}, stopped_names, inventory_names, variable)
    names = inventory_names.union(*(manager.aliases for manager in managers))
    _accept_lost(fence, unverified, lost, names, variable)
    return fence


def restart_after(dead_man_timeout: int | None) -> int:
    """Return the seconds until a fenced engine starts by itself.

    A frozen takeover is killed after three times the timeout (host/daemon.py), and then rolled back.
    """
    return 4 * (DEAD_MAN["dead_man_timeout"]["default"] if dead_man_timeout is None else dead_man_timeout)


def stop_failures(hosts: t.Iterable[str], outcomes: t.Mapping[str, Outcome[object]]) -> dict[str, str]:
    """Return the cause for each host whose engine has not stopped."""
    causes = {host: outcomes[host].cause if host in outcomes else "the host did not answer" for host in hosts}
    return {host: cause for host, cause in causes.items() if cause}


def _runs_no_manager(info: HostInfo) -> bool:
    if info.state in ("pending", "error"):  # also the states of a worker that cannot reach its swarm
        return info.state_directory.role == "worker"
    if info.state == "daemon_down" and info.facts.engine.active_units:
        stored = info.state_directory
        was_read = bool(stored.path)
        return stored.role == "worker" or (was_read and not stored.exists)
    return info.state in ("inactive", "worker", "daemon_down")


def _may_start_again(info: HostInfo) -> bool:
    """Whether an engine can be safely started after it was fenced.

    An engine that a recovery stops is started afterwards, which would cut a damaged raft log short.
    """
    return bool(info.cluster_id) and not has_damaged_store(info)


def _startable_reason(host: str, units: t.Sequence[str]) -> str:
    """Explain that an engine which does not answer is not fenced, because systemd can start it.

    An engine does not answer while it starts, between two crashes, and while the activation guard avoids its socket.
    """
    if f"{SWITCH}.service" in units:
        return f"{host}: another operation has stopped its engine, and will start it again; wait until that has ended"
    stop = say.ad_hoc(host, say.command(t"systemctl stop {say.words(units)}"))
    return say.text(
        t"{host}: its engine does not answer, but {' and '.join(units)} can start it at any time; run: {stop}"
    )


def _unverified_outsiders(
    managers: t.Iterable[KnownNode],
    peers: t.Mapping[str, str],
    stopped_names: set[str],
    inventory_names: set[str],
    variable: str,
) -> t.Iterator[_Unverified]:
    """Yield the managers outside the inventory that may still run, judging by the probes of their addresses."""
    states = {host_of(address): state for address, state in peers.items()}
    for manager in managers:
        state = states.get(manager.address, "silent")
        # A reinstalled machine may have the name of a partitioned manager, so a name says nothing about a silent one.
        # A machine that refuses connections is up, and its name or its address identifies it.
        is_stopped = not stopped_names.isdisjoint({manager.hostname, manager.address})
        if state == "other" or (state == "closed" and is_stopped):
            continue
        symptom = "does not answer" if state == "silent" else "refuses connections"
        has_namesake = manager.hostname in inventory_names
        outside = (
            "may be another machine than the host of that name"
            if has_namesake
            else "has the address of no host of this inventory"
        )
        seen = f"manager {manager.hostname or manager.id} ({manager.address}) of the swarm {symptom} and {outside}"
        reason = f"{seen}, so it may still be running; {_IF_LOST} its address in {variable}"
        yield _Unverified(manager.aliases, reason, manager.address, seen)


def _accept_lost(
    fence: Fence, unverified: t.Sequence[_Unverified], lost: t.Sequence[str], names: set[str], variable: str
) -> None:
    """Record the unverified managers that were declared lost, and add a reason for each of the others."""
    declared = set(host_names.matching(lost, names))
    fence.lost = sorted(declared.intersection(alias for manager in unverified for alias in manager.aliases))
    fence.blocking = [manager for manager in unverified if manager.aliases.isdisjoint(declared)]
    fence.reasons += [manager.reason for manager in fence.blocking]
    unknown = sorted(declared - names)
    if fence.reasons and unknown:
        fence.reasons.append(f"{variable} names {', '.join(unknown)}, but no manager has that name")
