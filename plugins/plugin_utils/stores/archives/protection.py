# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse, before any change, destinations in swarm_copies that would expose an archive."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.parsing.destinations import shares_password
from ...framework.planning.plan import Play
from ...framework.settings.backup_password import PASSWORD, backup_password, missing_password, parse_password
from ...framework.settings.resolver import Settings
from .copies import CopyDestination, copy_plan, parse_copy_entry, parse_destinations
from .encryption import require_pyrage


def protected_copy_plan(play: Play, host: str, nodes: t.Iterable[Node] = ()) -> list[CopyDestination]:
    """Return the destinations for a host's archive, or raise Refused if one would expose it. `nodes` are those of its swarm, if known."""
    destinations = copy_plan(play)
    workers = _inventory_workers(play.groups, play.shared.swarm_workers_group, play.shared.swarm_managers_group)
    named = {destination.host for destination in destinations} - {"", "localhost"}
    workers.update(name for name in named if _is_worker(play, name, nodes))
    _require_protection(
        destinations, play.shared.swarm_copies, workers, lambda: parse_password(_read(play, host, PASSWORD), PASSWORD)
    )
    return destinations


def require_later_copies(play: Play, hosts: t.Iterable[str]) -> None:
    """Raise Refused if the backup within an operation would refuse to copy an archive of the managers among these hosts.

    The phase need not declare swarm_copies. If that variable is unusable, the backup says so.
    """
    for host in set(hosts).intersection(play.members("swarm_managers_group")):
        try:
            own = dataclasses.replace(
                play, options={**play.options, "swarm_copies": _read(play, host, "swarm_copies") or []}, chosen=None
            )
            copy_plan(own)
        except Refused:
            continue
        try:
            protected_copy_plan(own, host)
        except Refused as error:
            without = say.text(t"To go on without off-site archives, add {say.options({'swarm_copies': []})}")
            raise Refused(error.attempted, t"{error.cause}. {without}", error.remedy) from None


def require_protected_copies(settings: Settings) -> None:
    """Raise Refused if a destination in swarm_copies cannot be encrypted, or would let a worker read its archives."""
    copies = settings.get("swarm_copies")
    groups = settings.variables["groups"]
    workers = _inventory_workers(groups, settings.get("swarm_workers_group"), settings.get("swarm_managers_group"))
    _require_protection(parse_destinations(copies, groups["all"]), copies, workers, lambda: backup_password(settings))


def _read(play: Play, host: str, name: str) -> t.Any:
    return play.settings.read(host, name) if play.settings and play.settings.read else play.options.get(name)


def _inventory_workers(groups: t.Mapping[str, t.Sequence[str]], workers: str, managers: str) -> set[str]:
    return set(groups.get(workers, ())).difference(groups.get(managers, ()), ["localhost"])


def _is_worker(play: Play, host: str, nodes: t.Iterable[Node]) -> bool:
    """Whether a host is a worker: only worker nodes have its name or address, whatever its inventory groups are."""
    aliases = {host, str(play.inventory(host).ansible_host), play.address_of(host)} - {""}
    return {node.role for node in nodes if aliases & {node.hostname, node.address}} == {"worker"}


def _require_protection(
    destinations: t.Iterable[CopyDestination],
    copies: t.Sequence[t.Any],
    workers: t.Container[str],
    read_password: t.Callable[[], str],
) -> None:
    """Raise Refused if a destination cannot be encrypted, or if a worker could read its archives.

    The password is read only if it is needed, because it may be in a vault that the run cannot open.
    """
    for destination in destinations:
        attempted = f"copy archives to {destination.target}"
        if destination.host in workers and not (destination.is_encrypted_by_controller or destination.recipients):
            cause = f"{destination.host} is a worker, and could read all secrets of the swarm in them"
            raise Refused(
                attempted, cause, "Give a worker only a directory without encrypt: false, or choose another host"
            )
        is_shared = shares_password(parse_copy_entry(copies[destination.place]))
        if (destination.is_encrypted_by_controller or is_shared) and not read_password():
            raise missing_password(attempted)
        if destination.is_encrypted_by_controller:
            require_pyrage(attempted)
