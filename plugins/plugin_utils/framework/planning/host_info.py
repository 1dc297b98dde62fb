# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What swarm_info reported on one host."""

import functools
import re
import typing as t

from ....module_utils import say
from ....module_utils.address import host_of
from ....module_utils.engine.model import Node
from ....module_utils.engine.quorum import QuorumHealth
from ....module_utils.results.info import EngineInfo, OwnNode, StateDirectoryInfo, SwarmInfo
from .outcome import Outcome

#: The states of a host that reported nothing about its swarm.
SILENT_STATES = ("unreachable", "failed")
#: What Ansible's ssh connection says, and what sudo itself says on a local one.
_BECOME_PASSWORD = re.compile(r"(Missing|Incorrect) \w+ password|sudo: a password is required")
_NO_SPACE = re.compile(r"No space left on device|No usable temporary directory")
FREE_SPACE_SAFELY = say.text(
    t"To free space safely, run journalctl --vacuum-size=100M and docker builder prune, and truncate large *-json.log files. "
    t"If worker/tasks.db is huge, run: {say.playbook('repair')}. "
    t"Do not prune volumes or images, which may be the only copies, and delete nothing in the swarm's state directory"
)
_STATE_DESCRIPTIONS = {
    "unreachable": "the host cannot be reached",
    "daemon_down": "its engine is down",
    "locked": "it is locked (autolock)",
    "quorum_lost": "the quorum is lost",
    "unsettled": "its swarm gave no decisive answer",
    "pending": "it is still joining",
    "error": "its swarm is in state error",
    "worker": "it is a worker",
    "manager": "it is a manager",
    "inactive": "it is in no swarm",
    "absent": "it is not a manager of this play",
}


def describe_state(state: str, message: str = "") -> str:
    """Return a host's state as a phrase. The message is that of the task, if it failed."""
    if state == "failed":
        if _BECOME_PASSWORD.search(message):
            message = message.rstrip(".") + "; give it with -K, or in ansible_become_password"
        return say.text(t"its state could not be read ({message or 'no answer'})")
    return _STATE_DESCRIPTIONS.get(state, state)


class HostInfo:
    """The registered result of swarm_info on a host, however the task ended.

    Attributes:
        raw: The result as JSON, for the queries that users write.
        aliases: The names and addresses by which a swarm may know the host.
        outcome: How the task ended.
    """

    def __init__(
        self, raw: t.Mapping[str, t.Any] | None = None, aliases: t.Iterable[str] = (), *, path: str = ""
    ) -> None:
        self.raw = raw or {}
        self.aliases = frozenset(aliases)
        self.outcome: Outcome[SwarmInfo] = Outcome(SwarmInfo, self.raw, path)

    @functools.cached_property
    def facts(self) -> SwarmInfo:
        """The module's result, even if the task counts as failed. Empty if the module returned none."""
        if self.raw.get("state"):
            return self.outcome.read_as(SwarmInfo)
        return SwarmInfo("", OwnNode(), EngineInfo())

    @property
    def state(self) -> str:
        """A state of swarm_info, or one of SILENT_STATES."""
        return "unreachable" if self.outcome.unreachable else self.facts.state or "failed"

    @property
    def is_silent(self) -> bool:
        """Whether the host reported nothing about its swarm."""
        return self.state in SILENT_STATES

    @property
    def hung_process(self) -> str:
        """The process of the engine that hangs: containerd or dockerd. Empty if none is known to."""
        return self.facts.engine.hung_process or ""

    @property
    def has_full_disk(self) -> bool:
        """Whether the module could not start for lack of space."""
        messages = (str(self.raw.get(key)) for key in ("msg", "module_stderr", "module_stdout"))
        return self.is_silent and any(map(_NO_SPACE.search, messages))

    @property
    def why(self) -> str:
        """The state as a phrase, to explain why an operation cannot use the host."""
        if self.has_full_disk:
            return say.text(
                t"no module can start there, because a disk is full (see df -h and df -i. {FREE_SPACE_SAFELY})"
            )
        if self.hung_process:
            return f"its engine does not answer, because {self.hung_process} hangs"
        return describe_state(self.state, self.outcome.message)

    @property
    def cause(self) -> str:
        """Why the task failed, without a full stop. Empty if it did not fail."""
        return self.outcome.cause

    @property
    def state_directory(self) -> StateDirectoryInfo:
        """The state directory, with empty values if it was not read."""
        return self.facts.state_directory or StateDirectoryInfo()

    @property
    def cluster_id(self) -> str:
        """The cluster ID from the engine, or else from the node certificate. Empty if unknown."""
        return (self.facts.cluster.id if self.facts.cluster else "") or self.state_directory.cluster_id or ""

    @property
    def node_id(self) -> str:
        """The node ID from the engine, or else from the node certificate. Empty if unknown."""
        return self.facts.node.id or self.state_directory.node_id or ""

    @property
    def hostname(self) -> str:
        """The engine's host name. Empty while the engine is down."""
        return self.facts.node.hostname or ""

    @property
    def address(self) -> str:
        """The engine's IP address in the swarm. Empty if unknown."""
        return self.facts.node.address or ""

    @property
    def is_leader(self) -> bool:
        return bool(self.facts.node.is_leader)

    @property
    def quorum(self) -> QuorumHealth | None:
        return self.facts.quorum

    @property
    def own_addresses(self) -> set[str]:
        """The addresses of the host's interfaces or, if they were not gathered, the engine's address."""
        gathered = self.facts.addresses
        return {self.address} if gathered is None else {entry.address for entry in gathered}

    @property
    def nodes(self) -> list[Node]:
        """The nodes of the swarm. Empty if the host cannot list them."""
        return self.facts.nodes or []

    @property
    def raft_address(self) -> str:
        """This manager's IP:port in the node list. Empty on a worker and without a quorum."""
        return next((node.manager.address for node in self.nodes if node.manager and node.id == self.node_id), "")

    @property
    def known_managers(self) -> dict[str, str]:
        """The IP address of each manager that the engine knows, by node ID. Available without a quorum."""
        return {manager.id: host_of(manager.address) for manager in self.facts.node.remote_managers}

    @property
    def unstartable(self) -> str:
        """Why the engine would not start again, with the remedy. Empty if no reason is known."""
        return say.join(". ", (problem.message + ". " + problem.remedy for problem in self.facts.start_problems or ()))


HostInfos = t.Mapping[str, HostInfo]
