# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether a backup is safe, before anything is changed."""

from __future__ import annotations

import os
import stat
import typing as t
from pathlib import Path

from ... import say
from ...encoding import encode
from ...engine.model import Cluster, Node
from ...engine.quorum import quorum_health, stop_reasons
from ...errors import Refused
from ...file_names import NODE_CERTIFICATE
from ...state import certificates


def require_private_directory(directory: Path) -> None:
    """Refuse a backup directory that other users can access. A missing directory is created later, with a private mode."""
    attempted = f"write an archive to {directory}"
    try:
        facts = directory.stat()
    except FileNotFoundError:
        return
    except OSError as error:
        raise Refused(attempted, say.quoted(error.strerror), "Specify a directory") from None
    if not stat.S_ISDIR(facts.st_mode):
        raise Refused(attempted, "it is not a directory", "Specify a directory")
    if facts.st_uid != os.geteuid():
        raise Refused(
            attempted,
            f"it belongs to user {facts.st_uid}, who could remove or replace the archives",
            say.text("{}, or use another directory", say.command("chown {} {}", os.geteuid(), directory)),
        )
    if facts.st_mode & 0o077:
        raise Refused(
            attempted,
            f"its mode is {stat.S_IMODE(facts.st_mode):04o}, and an archive holds the keys of the swarm",
            say.text("{}, or use another directory", say.command("chmod 0700 {}", directory)),
        )


def require_stoppable_leader(node: Node, *, managers: int, leader: str) -> None:
    """Refuse to stop the leader of other managers, unless the option `leader` allows it.

    It blocks them for 10 to 20 s, while handing the leadership over costs them nothing (docs/development/swarm_behaviour.md, Change of
    leader). The only manager of a swarm always leads it, and blocks nobody else.
    """
    if managers > 1 and node.manager is not None and node.manager.leader and leader == "refuse":
        raise Refused(
            "back up this manager",
            "it is the leader, and stopping the leader blocks the other managers for 10 to 20 s",
            "Back up another manager, let this one step down first (swarm_node with step_down), or set leader to stop",
        )


def require_quorum_without(nodes: t.Sequence[Node], node: Node, *, allow_control_plane_outage: bool) -> None:
    """Refuse to stop this manager when the quorum would not hold.

    With one or two managers, all of them reachable, the operator may accept that nobody can manage the swarm meanwhile;
    its tasks on other nodes go on.
    """
    reasons = list(stop_reasons(nodes, [node.id]))
    health = quorum_health(nodes)
    small = health.managers <= 2 and health.reachable == health.managers
    if not reasons or (small and allow_control_plane_outage):
        return
    raise Refused(
        say.text("stop the manager {} for a backup", node.name),
        say.join("; ", (reason.message for reason in reasons)),
        say.text(
            "Make a hot backup, which stops nothing. Or {} to accept that every container on this host stops, and that "
            "the swarm cannot be managed meanwhile",
            say.switch("allow_control_plane_outage"),
        )
        if small
        else say.join(" ", (reason.remedy + "." for reason in reasons)),
        reasons=encode(reasons),
    )


def require_own_state(directory: Path, cluster: Cluster, node: Node) -> None:
    """Refuse a state directory that is not this manager's. Reading it needs the library that will also check the copy."""
    attempted = f"back up {directory}"
    remedy = say.text("Set {} to this engine's state directory", say.option("state_directory"))
    try:
        certificate = certificates.describe((directory / NODE_CERTIFICATE).read_bytes())
    except OSError as error:
        cause = say.text("it contains no readable swarm state ({})", say.quoted(error))
        raise Refused(attempted, cause, remedy) from error
    if (certificate.node_id, certificate.cluster_id) != (node.id, cluster.id):
        cause = f"it belongs to node {certificate.node_id} of swarm {certificate.cluster_id}, not to this engine"
        raise Refused(attempted, cause, remedy)
