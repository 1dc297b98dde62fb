# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the engine of this host could start again, before anything stops it.

A running engine reads its configuration, certificates and raft store from memory, so damage on disk shows only at the
next start. By then the last good copy is gone. Nothing is changed here, and no unlock key is needed.
"""

from __future__ import annotations

import contextlib
import ipaddress
import os
import typing as t
from pathlib import Path

from ... import say
from ...address import host_of
from ...encoding import encode
from ...engine.model import LocalState, version_tuple
from ...errors import MissingLibrary, Refused, SwarmError, Unreachable, Unsettled
from ...file_names import DOCKER_STATE, NODE_CERTIFICATE, RAFT, WAL
from ...host.daemon_config import DaemonConfig, read_config
from ...host.unsupported import REMEDY, unsupported_engine
from ...module import Host
from ...raft import crc32c
from ...results.info import ADDRESS, CERTIFICATE, CONFIGURATION, RAFT_STORE, STATE, StartProblem
from ...state.facts import SharedReading, StateFacts, read_state
from ...wait import watch

KINDS = (CONFIGURATION, ADDRESS, STATE, CERTIFICATE, RAFT_STORE)

#: Seconds for which the same place of a file must look damaged. A running engine may be in the middle of writing it.
_CONFIRM = 3.0
#: Seconds for a node to get the certificate of its new role.
_ROLE_CHANGE = 30.0
#: The first engine with the feature swarm-nftables, and the first that may accept nftables in a swarm without it.
_NFTABLES_FEATURE = (29, 6)
_NFTABLES_UNKNOWN = (29, 10)
_REPAIR = say.text("To print the plan of a repair: {}", say.playbook("repair"))
_REPAIR_MANAGER = say.text("Do not start or restart this engine. {}", _REPAIR)
_SET_CLOCK = "Synchronize the clock of this host"


def start_problems(
    host: Host, *, kinds: t.Collection[str] = KINDS, reading: SharedReading | None = None
) -> list[StartProblem]:
    """Return the reasons why the engine, running or not, would not start as a member of a swarm. Warns about what cannot be checked.

    Args:
        host: This host.
        kinds: What to check. A caller that replaces the state directory asks for `[CONFIGURATION]`.
        reading: That of a caller which also reads the state directory.
    """
    problems = list(_configuration_problems(host)) if CONFIGURATION in kinds else []
    if set(kinds) - {CONFIGURATION}:
        problems += _state_problems(host, reading or SharedReading(), with_raft=RAFT_STORE in kinds)
    return [problem for problem in problems if problem.kind in kinds]


def require_startable(host: Host, *, kinds: t.Collection[str] = KINDS, attempted: str = "stop the engine") -> None:
    """Refuse to stop an engine that would not start again. The error has the reasons in its details as `start_problems`."""
    problems = start_problems(host, kinds=kinds)
    if problems:
        raise Refused(
            attempted,
            say.text("the engine would not start again: {}", say.join("; ", (problem.message for problem in problems))),
            say.join(". ", dict.fromkeys(problem.remedy for problem in problems)),
            start_problems=encode(problems),
        )


def require_harmless_start(host: Host) -> None:
    """Refuse to start an engine that would delete a raft store, because the node certificate is missing."""
    try:
        directory = host.state.path
        has_store = (directory / DOCKER_STATE).exists() and any((directory / WAL).glob("*.wal"))
    except (Refused, PermissionError):  # then nothing is known against it
        return
    if has_store and not (directory / NODE_CERTIFICATE).exists():
        cause = f"{directory / NODE_CERTIFICATE} is missing, so the engine would delete the raft store"
        raise Refused("start the engine", cause, _REPAIR)


def _configuration_problems(host: Host) -> t.Iterator[StartProblem]:
    unsupported = unsupported_engine(host.params.get("docker_host") or "")
    if unsupported and host.params.get("service_name", "docker") == "docker":  # else the user has named its service
        yield StartProblem(CONFIGURATION, f"{unsupported}, which is not supported", REMEDY)
    config = read_config(host.daemon)
    if config is None:
        live_restore = "the daemon configuration" if _info(host).get("LiveRestoreEnabled") else ""
    else:
        # The file decides: an engine still reports live-restore after the setting was removed and reloaded.
        live_restore = config.live_restore_source
        remedy = f"Correct {config.path} or the command line of dockerd"
        rejection = config.rejection(host.run)
        if rejection:
            yield StartProblem(CONFIGURATION, rejection, remedy)
        else:
            yield from _firewall_problems(host, config)
        for address in config.api_addresses:
            if _is_gone(host, address):
                yield StartProblem(CONFIGURATION, f"the API address {address} is not on this host", remedy)
    if live_restore:
        message = f"live-restore is enabled in {live_restore}, which is incompatible with swarm mode"
        yield StartProblem(CONFIGURATION, message, f"Remove live-restore from {live_restore}")


def _firewall_problems(host: Host, config: DaemonConfig) -> t.Iterator[StartProblem]:
    """Yield a problem if the firewall backend rules out swarm mode (moby IsSwarmCompatible()). `dockerd --validate` misses it."""
    source = config.nftables_source
    if not source or not config.is_enabled("iptables", default=True):
        return
    version = version_tuple(host.daemon.engine_version(config.argv[0]))
    if version >= _NFTABLES_FEATURE and config.has_feature("swarm-nftables"):
        return
    setting = f"firewall-backend is nftables in {source}"
    remedy = f"Remove firewall-backend from {source}"
    if version < _NFTABLES_UNKNOWN:
        yield StartProblem(CONFIGURATION, f"{setting}, which is incompatible with swarm mode", remedy)
    elif "nftables" not in (_info(host).get("FirewallBackend") or {}).get("Driver", ""):
        host.warn(f"{setting}, which may keep this engine from starting in a swarm. {remedy} if it does.")


def _state_problems(host: Host, reading: SharedReading, *, with_raft: bool) -> t.Iterator[StartProblem]:
    directory = host.state.path
    if not _has_state(host):
        return
    facts = _facts_after_a_role_change(host)
    if facts.docker_state.get("JoinInProgress") and not (directory / NODE_CERTIFICATE).exists():
        return  # a join that never succeeded leaves nothing to lose
    is_manager = facts.role == "manager" if facts.role else (directory / WAL).exists()
    for cause in dict.fromkeys(error.cause for error in facts.problems if _is_unchecked(error)):
        host.warn(f"The certificates and keys in {directory} were not checked: {cause}.")
    if with_raft and is_manager and not crc32c.HAS_CRC32C:
        host.warn(f"The checksums of the raft store in {directory} were not checked: crc32c is not installed.")
    for error in _lasting_damage(lambda: reading.read(directory, with_raft=with_raft and is_manager)):
        yield _as_problem(error, directory, _REPAIR_MANAGER if is_manager else _REPAIR)
    listen_address = str(facts.docker_state.get("ListenAddr") or "")
    if is_manager and _is_gone(host, listen_address):
        message = f"the listen address {listen_address} of the manager is not on this host"
        yield StartProblem(ADDRESS, message, _address_remedy(facts, host_of(listen_address)))


def _facts_after_a_role_change(host: Host) -> StateFacts:
    """Read the state directory. Wait while a change of role leaves it with a manager's certificate, but no raft store."""
    directory = host.state.path

    def is_settled(facts: StateFacts) -> bool:
        if facts.role != "manager" or any((directory / WAL).glob("*.wal")):
            return True
        engine = LocalState.from_info(_info(host))
        return engine.local_node_state != "active" or engine.control_available

    return watch(lambda: read_state(directory, with_raft=False), is_settled, first=StateFacts(), timeout=_ROLE_CHANGE)


def _address_remedy(facts: StateFacts, listen_address: str) -> str:
    """Return the remedy for a listen address that the host has lost.

    A move changes it along with the raft address, but a separate listen address needs a new value.
    """
    move = say.playbook("move_manager")
    if len(facts.known_managers) == 1 and listen_address != host_of(facts.address or ""):
        move = say.playbook("move_manager", {"swarm_listen_address": "0.0.0.0"})
    return say.text(
        "Bring the address {} back to this host, for example by starting its VPN. If it is gone for good, print the plan that changes it: {}",
        listen_address,
        move,
    )


def _has_state(host: Host) -> bool:
    """Whether the state directory can be read, and holds a swarm or should hold one."""
    try:
        names = os.listdir(host.state.path)
    except PermissionError:
        host.warn(f"{host.state.path} was not checked: permission denied. Run the task with become.")
        return False
    except OSError:
        names = []
    if DOCKER_STATE in names:
        return True
    is_local = bool(names) or host.engine.base_url.startswith("unix:")
    return is_local and LocalState.from_info(_info(host)).local_node_state in ("active", "locked")


def _lasting_damage(read: t.Callable[[], StateFacts]) -> list[SwarmError]:
    """Read the state repeatedly, and return the damage that stays in the same place. A write in progress moves on, but damage stays."""

    def place(error: SwarmError) -> tuple[t.Any, t.Any]:
        return error.details.get("path"), error.details.get("offset")

    def read_again() -> list[SwarmError]:
        places = {place(error) for error in read().problems}
        return [error for error in suspected if place(error) in places]

    suspected = [error for error in read().problems if not _is_unchecked(error)]
    if not suspected:
        return []
    return watch(read_again, lambda left: not left, first=suspected, timeout=_CONFIRM)


def _is_unchecked(error: SwarmError) -> bool:
    """Whether an error means that this collection cannot check a file, as opposed to damage in the file."""
    return isinstance(error, MissingLibrary) or "fips" in error.details


def _as_problem(error: SwarmError, directory: Path, remedy: str) -> StartProblem:
    path = Path(error.details.get("path") or directory / RAFT)
    offset = error.details.get("offset")
    message = f"{path}{'' if offset is None else f' at offset {offset}'}: " + error.cause
    if directory / RAFT in (path, *path.parents):
        return StartProblem(RAFT_STORE, "the raft store is damaged: " + message, remedy)
    if path.parent == (directory / NODE_CERTIFICATE).parent:
        return StartProblem(CERTIFICATE, message, _SET_CLOCK if "not_before" in error.details else remedy)
    return StartProblem(STATE, message, remedy)


def _is_gone(host: Host, address: str) -> bool:
    """Whether binding to `IP:port` would fail because this host does not have that IP address."""
    try:
        ip = ipaddress.ip_address(host_of(address))
    except ValueError:  # a name, or only a port
        return False
    if ip.is_unspecified or ip.is_loopback:
        return False
    with contextlib.suppress(OSError):
        if Path(f"/proc/sys/net/ipv{ip.version}/ip_nonlocal_bind").read_bytes().strip() == b"1":
            return False
    return all(ipaddress.ip_address(own.address) != ip for own in host.addresses)


def _info(host: Host) -> dict[str, t.Any]:
    """Return GET /info; empty if the engine is down or hangs."""
    try:
        return host.engine.info()
    except (Unreachable, Unsettled):
        return {}
