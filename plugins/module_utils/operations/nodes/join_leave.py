# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create, join or leave a swarm on this host."""

from __future__ import annotations

import contextlib
import dataclasses
import typing as t
from pathlib import Path

from ... import say
from ...encoding import Json
from ...engine.client import QUICK
from ...engine.survey import DECISIVE, Survey, survey
from ...errors import (
    ELECTION_ERRORS,
    DaemonFailed,
    EngineError,
    PermissionDenied,
    Refused,
    SwarmError,
    TimedOut,
    Unreachable,
    Unsettled,
)
from ...file_names import NODE_CERTIFICATE
from ...host.daemon_config import read_config
from ...module import Host
from ...results.info import CONFIGURATION
from ...results.member import MemberResult, Membership
from ...state import certificates, rejoin_record
from ...state.facts import read_state
from ...state.network_settings import NetworkSettings
from ...wait import wait_for, watch
from ...workloads.node_rules import membership
from ..hosts import fence
from ..hosts.engine_service import require_engine_service
from ..hosts.startable import require_startable
from . import rejoin

_NOT_A_MEMBER = Membership("absent", node_id=None, cluster_id=None, address=None)
#: Seconds for which a service must be up to rule out a crash loop on its swarm state (docs/development/swarm_behaviour.md,
#: Stop and start).
_STEADY = 30.0
#: Seconds that an engine gets to remove its overlay networks. A standalone container can keep one for ever.
_TEARDOWN = 20
#: A join needs only the first port. Naming all saves the user one failed run for each of the others.
_PORTS_ARE_OPEN = (
    "that the firewalls allow 2377/tcp, 7946/tcp, 7946/udp and the data path port (4789/udp by default) "
    "between all nodes"
)


def ensure_membership(host: Host) -> MemberResult:
    """Create, join, rejoin or leave a swarm as the options of swarm_member ask, and return its result."""
    params = host.params
    directory = host.state.path
    wanted = params["state"]
    cluster_id = params["cluster_id"]
    if params["join_token"] == "":
        remedy = "Run docker swarm join-token on a manager to see why, then run again"
        raise Refused(f"make this host a {wanted}", "join_token is empty", remedy)
    host.daemon.claim()
    # A worker that finds no manager stays pending. Only a manager may be in an election that is worth waiting for.
    is_lost_worker = params["rejoin"] and read_state(directory, with_raft=False).role == "worker"
    found = survey(host.engine, timeout=QUICK if is_lost_worker else DECISIVE)
    before = after = _read_membership(found, directory)
    if cluster_id and before.state != "absent" and before.cluster_id is None:
        _warn_of_unknown_swarm(host, found)
    quarantine: Path | None = None
    is_same_swarm = before.cluster_id in (None, cluster_id)
    rejoins = params["rejoin"] and found.state != "inactive" and not _is_member(found) and is_same_swarm
    record = rejoin.unfinished(host)
    if rejoins:
        record = rejoin.record_of_node(host, before.node_id or "", record)
    will_enter = wanted != "absent" and (rejoins or found.state == "inactive")
    network = rejoin.network_settings(host, record if will_enter else None)
    if rejoins and record:
        _require_configuration(host, found)
        _require_reachable_manager(host)
        if not host.check:
            record = rejoin.save(host, record, with_containers=found.state != "daemon_down")
            quarantine = leave(host, found, force=True)
            record = rejoin.save(host, record, with_containers=found.state == "daemon_down")
        found = Survey("inactive")
    step = member_step(
        found,
        wanted=wanted,
        cluster_id=before.cluster_id,
        expected_cluster_id=cluster_id,
        has_state=found.state in ("inactive", "daemon_down") and not rejoins and _has_files(directory),
        init=params["init"],
        can_join=bool(params["join_token"] and params["remote_addresses"]),
        force=params["force"],
    )
    if step == "leave" and found.state == "daemon_down" and params["start_engine"]:
        _require_valid_configuration(host)
    nodes = found.nodes if step == "none" else ()
    if step != "none" and host.check:
        after = dataclasses.replace(_NOT_A_MEMBER, state=wanted)
    elif step == "leave":
        quarantine = leave(host, found, force=params["force"], start=params["start_engine"])
        after = _NOT_A_MEMBER
    elif step != "none":
        entered = enter(host, network, creates=step == "init")
        after = _read_membership(entered, directory)
        nodes = entered.nodes
        if cluster_id and after.cluster_id not in (None, cluster_id):
            raise Refused(
                f"join swarm {cluster_id}",
                f"this host is now in swarm {after.cluster_id}, to which the token and the addresses belong",
                "Leave that swarm with state=absent, and correct the token and the addresses",
                cluster_id=after.cluster_id,
            )
    finishes = record is not None and params["finish_rejoin"]
    if record and finishes and not host.check:
        if wanted == "absent":
            rejoin_record.discard(directory)
        else:
            rejoin.finish(host, record)
    return MemberResult(
        changed=step != "none" or finishes,
        state=after.state,
        node_id=after.node_id,
        cluster_id=after.cluster_id,
        address=after.address,
        rejoin_unfinished=record is not None and not finishes,
        nodes=list(nodes) or None,
        previous_node_id=before.node_id,
        quarantine=str(quarantine) if quarantine else None,
        diff={"before": before, "after": after},
    )


def _read_membership(found: Survey, directory: Path) -> Membership:
    """Read the host's identity from its engine, falling back to the node certificate."""
    local = found.local
    node_id, cluster_id = (local.node_id, local.cluster_id) if local else ("", "")
    if found.state != "inactive" and not (node_id and cluster_id):
        with contextlib.suppress(SwarmError, OSError):
            certificate = certificates.describe((directory / NODE_CERTIFICATE).read_bytes())
            node_id = node_id or certificate.node_id
            cluster_id = cluster_id or certificate.cluster_id
    return Membership(
        state="absent" if found.state == "inactive" else found.state,
        node_id=node_id or None,
        cluster_id=cluster_id or None,
        address=(local.node_address if local else "") or None,
    )


def _warn_of_unknown_swarm(host: Host, found: Survey) -> None:
    """Warn that this host's swarm cannot be verified, and why. A stopped engine without one is in no swarm."""
    path = host.state.path / NODE_CERTIFICATE
    unverified = f"Cannot verify that this host is in swarm {host.params['cluster_id']}"
    try:
        certificates.describe(path.read_bytes())
    except SwarmError as error:
        host.warn(f"{unverified}: {path}: {error.cause}.")
    except OSError as error:
        if found.state != "daemon_down" or not isinstance(error, FileNotFoundError):
            host.warn(f"{unverified}: {path}: {error.strerror}.")


def _is_member(found: Survey) -> bool:
    """Whether this host is a voting manager. A manager that has just been demoted is not."""
    node = found.this_node
    return found.state == "manager" and node is not None and node.role == "manager" and node.manager is not None


def _require_configuration(host: Host, found: Survey) -> None:
    """Refuse to let this host leave when its daemon configuration would keep it from joining again."""
    attempted = "rejoin this host"
    require_startable(host, kinds=[CONFIGURATION], attempted=attempted)
    # A reload does not switch live-restore off when the setting was only removed from the file.
    with contextlib.suppress(Unsettled):
        if found.local and host.engine.info().get("LiveRestoreEnabled"):
            cause = "its engine runs with live-restore, which is incompatible with swarm mode"
            remedy = 'Set "live-restore": false in daemon.json, and run ' + say.command("systemctl reload docker")
            raise Refused(attempted, cause, remedy)


def _require_valid_configuration(host: Host) -> None:
    """Refuse to quarantine the state of a stopped engine when the engine would not start without it either."""
    config = read_config(host.daemon)
    rejection = config.rejection(host.run) if config else ""
    if rejection:
        raise Refused("leave the swarm", rejection, "Correct the daemon configuration first")


def _require_reachable_manager(host: Host) -> None:
    """Refuse to let this host leave when it reaches no manager, and so could not join again."""
    peers = fence.probe_all(host.params["remote_addresses"], cluster_id=host.params["cluster_id"])
    if all(peer.state != "alive" for peer in peers):
        raise Refused(
            "rejoin this host",
            say.text("it reaches no manager ({}), so it could not join again after leaving", fence.answers_of(peers)),
            "Nothing was changed. Repair the network first",
        )


def _has_files(directory: Path) -> bool:
    """Whether there is anything in a state directory. An engine that is in no swarm keeps it empty."""
    try:
        return any(directory.iterdir())
    except FileNotFoundError:
        return False
    except OSError as error:
        attempted = f"check that {directory} holds no state that joining a swarm would delete"
        raise PermissionDenied(attempted, say.quoted(error.strerror or error), "Run the task with become") from error


# -- what is needed ------------------------------------------------------------------------------------------------


def member_step(
    found: Survey,
    *,
    wanted: str,
    cluster_id: str | None,
    expected_cluster_id: str | None,
    has_state: bool,
    init: bool,
    can_join: bool,
    force: bool,
) -> str:
    """Choose the step that brings this host to the state `manager`, `worker` or `absent`. Pure.

    Args:
        cluster_id: The swarm that this host is in, or None when that is not known.
        expected_cluster_id: The swarm that is meant, or None for any.
        has_state: Whether the state directory holds a swarm's state.
        can_join: Whether there is a token and an address to join with.

    Returns: `none`, `init`, `join` or `leave`.
    """
    attempted = "leave the swarm" if wanted == "absent" else f"make this host a {wanted}"
    if found.state == "inactive":
        return "none" if wanted == "absent" else _join_step(attempted, wanted, has_state, init, can_join)
    if expected_cluster_id and cluster_id and cluster_id != expected_cluster_id:
        if wanted == "absent":
            return "none"
        raise Refused(
            attempted,
            f"it is in another swarm, {cluster_id} instead of {expected_cluster_id}",
            "If that swarm is not needed here, leave it first with state=absent",
            cluster_id=cluster_id,
        )
    if wanted == "absent":
        return _leave_step(attempted, found, has_state=has_state, force=force)
    if found.state not in ("manager", "worker"):
        raise _uncertain(attempted, found)
    if found.state == wanted:
        return "none"
    raise Refused(attempted, f"it is a {found.state} already", **_by_manager(found, wanted))


def _by_manager(found: Survey, role: str) -> Json:
    """Return the remedy and details for a role change that a manager must make."""
    verb = "Promote" if role == "manager" else "Demote"
    node_id = found.local.node_id if found.local else ""
    module_call = f"quorate.swarm.swarm_node with node {node_id} and role {role}"
    return {"remedy": f"{verb} it from a manager: {module_call}", "node_id": node_id}


def _uncertain(attempted: str, found: Survey) -> SwarmError:
    error = t.cast(SwarmError, found.error)
    return type(error)(attempted, error.cause, error.remedy, **error.details)


def _join_step(attempted: str, wanted: str, has_state: bool, init: bool, can_join: bool) -> str:
    """Choose the step for a host that is in no swarm: create a swarm, or join one."""
    if has_state:
        raise Refused(
            attempted,
            "its engine is in no swarm, but the state directory contains swarm state, which creating or joining a "
            "swarm deletes",
            "Restore it (quorate.swarm.swarm_restore), or move the directory away if it is not needed",
        )
    if can_join:
        return "join"
    if not init:
        raise Refused(
            attempted,
            "it is in no swarm, and no swarm to join was given",
            "Set join_token and remote_addresses, or set init to create a new swarm",
        )
    if wanted != "manager":
        raise Refused(
            attempted, "the first node of a new swarm must be a manager", "Set state to manager, or give a join_token"
        )
    return "init"


def _leave_step(attempted: str, found: Survey, *, has_state: bool, force: bool) -> str:
    """Choose the step that takes a host out of its swarm."""
    if found.state == "daemon_down":
        if not force:
            raise _uncertain(attempted, found)
        return "leave" if has_state else "none"
    if found.state == "worker" or force:
        return "leave"
    if found.error is not None:
        remedy = "Repair it first, or set force to leave anyway"
        raise Refused(attempted, say.text("{}; leaving deletes its state", found.error.cause), remedy)
    if found.health is not None and found.health.managers == 1:
        raise Refused(
            attempted,
            "it is the last manager, so leaving would destroy the swarm",
            "Promote another node and demote this one, or set force to erase the swarm",
        )
    cause = "it is a manager, and would leave a dead member behind in the quorum"
    raise Refused(attempted, cause, **_by_manager(found, "worker"))


# -- in and out ----------------------------------------------------------------------------------------------------


def enter(host: Host, network: NetworkSettings, *, creates: bool) -> Survey:
    """Create a swarm, or join one, and wait until this host has its role.

    An engine that joins answers after 20 s at the latest and may go on in the background, so its state counts, not its
    answer (docs/development/swarm_behaviour.md, Time limits). A join that ends in an error is undone, because the engine refuses to
    join again until it has left.

    Raises:
        EngineError: The engine refused; nothing has changed.
        Refused: The token was that of the other role.
        TimedOut: This host has not reached the requested role, or is still joining.
    """
    params = host.params
    engine = host.engine
    addresses = network.as_request()
    if params["availability"]:
        addresses["Availability"] = params["availability"]
    if creates:
        engine.init(addresses, autolock=params["autolock"])
        return _wait_until_member(host)
    try:
        engine.join(addresses, token=params["join_token"], remote_addresses=params["remote_addresses"])
    except Unreachable:
        raise
    except SwarmError as error:
        if survey(engine, timeout=0).state == "inactive":
            message = say.quoted(error.details["message"]) if error.details.get("message") else error.cause
            remedy = f"Check the token, the addresses, and {_PORTS_ARE_OPEN}"
            if "advertised address" in message:
                remedy = (
                    f"Correct advertise_address, or check {_PORTS_ARE_OPEN}. Then remove the node without a host name "
                    "that this has left in the node list (swarm_node with state absent and force)"
                )
            attempted = f"join the swarm at {', '.join(params['remote_addresses'])}"
            raise EngineError(attempted, "the engine answered: " + message, remedy, **error.details) from error
    return _wait_until_member(host)


def _wait_until_member(host: Host) -> Survey:
    role = host.params["state"]
    timeout = host.params["wait_timeout"]
    attempted = f"confirm that this host is a {role} of the swarm"

    def role_of(found: Survey) -> str:
        if found.state != "manager":
            return found.state
        is_reachable = membership(found.nodes, found.local.node_id if found.local else "") in ("leader", "follower")
        return "manager" if is_reachable else "pending"

    # A host that is to be a manager may look like a worker until it has joined the quorum, but never the other way.
    final = (role, "manager", "error", "inactive")
    found = watch(
        lambda: survey(host.engine, timeout=0),
        lambda found: role_of(found) in final,
        first=Survey("unsettled"),
        timeout=timeout,
        tolerate=ELECTION_ERRORS,
    )
    seen = role_of(found)
    words = say.quoted(found.local.error if found.local else "")
    if seen == role:
        return found
    if seen in ("manager", "worker"):
        cause = f"it has joined as a {seen}, so join_token is a {seen} token"
        raise Refused(attempted, cause, **_by_manager(found, role))
    if seen == "error":
        host.engine.leave()
    if seen in ("error", "inactive"):
        cause = say.text("the engine gave up: {}", words or "it is in no swarm")
        raise EngineError(attempted, cause, f"Check the addresses, and {_PORTS_ARE_OPEN}")
    cause = f"timed out after {timeout:g} s; its state is {seen}" + (say.text(" ({})", words) if words else "")
    remedy = (
        f"The engine may still be trying. Check {_PORTS_ARE_OPEN}. Run again, or leave with state=absent and force=true"
    )
    raise TimedOut(attempted, cause, remedy)


def leave(host: Host, found: Survey, *, force: bool, start: bool = True) -> Path | None:
    """Leave the swarm, and wait until the engine is inactive.

    If the engine does not answer, its service is stopped to end any restart loop, and its state is quarantined. Without
    `start`, that engine stays stopped.

    Returns: where that state is now.

    Raises:
        Refused: The service is up, so docker_host must point elsewhere, or the state cannot be
            renamed.
        DaemonFailed: The service did not stop, or not start again; the state stays where it was put.
        TimedOut: The engine runs, and is not out of its swarm.
    """
    engine = host.engine
    aside: Path | None = None
    if found.state != "daemon_down":
        # It first stops the tasks, which may take longer than we wait for an answer.
        with contextlib.suppress(Unsettled):
            engine.leave(force=force)
    else:
        daemon = host.daemon
        if _has_files(host.state.path):
            if daemon.active_for() > _STEADY:
                raise Refused(
                    "quarantine the state of a stopped engine",
                    f"no engine answers at {engine.base_url}, but the service of this host is up",
                    say.text("Correct docker_host or {}", say.option("service_name")),
                )
            host.state.require_renamable()
            require_engine_service(host)
            daemon.stop()
            aside = host.state.put_aside()
        if not start:
            return aside
        try:
            daemon.start()
        except SwarmError as error:
            if aside is None:
                raise
            cause = say.text("{}; the old state is in {}", error.cause, aside)
            raise DaemonFailed(error.attempted, cause, error.remedy, quarantine=str(aside)) from error
        engine.close()
    wait_for(
        lambda: survey(engine, timeout=0).state,
        lambda seen: seen == "inactive",
        attempted="confirm that this host has left its swarm",
        timeout=host.params["wait_timeout"],
    )
    # A network that survives until the next join is cut off (docs/development/swarm_behaviour.md, Gossip).
    watch(lambda: not engine.overlay_networks(), bool, first=False, timeout=_TEARDOWN, tolerate=(SwarmError,))
    return aside
