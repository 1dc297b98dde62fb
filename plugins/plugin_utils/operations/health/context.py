# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input of the health checks for one swarm."""

import dataclasses
import functools
import typing as t

from ....module_utils.engine.model import Node
from ....module_utils.engine.releases import Profile
from ....module_utils.engine.services.storage import mounts_socket
from ....module_utils.results.backup_info import ArchiveInfo
from ....module_utils.results.escrow import EscrowEntry
from ....module_utils.results.info import ClusterInfo, StateDirectoryInfo
from ....module_utils.results.unlock_key import UnlockKeyResult
from ...framework.planning.outcome import Outcome
from ...framework.planning.swarms import limited_to
from ...swarm.applications.observation import Observation
from .engine_trouble import Troubles
from .options import HealthOptions


@dataclasses.dataclass(frozen=True)
class EscrowCheck:
    """What the checks need from swarm_unlock_key. After a failure, any field may be missing."""

    unlock_key_fingerprint: str | None = None
    escrow: list[EscrowEntry] | None = None
    msg: str = ""

    @classmethod
    def of(cls, outcome: Outcome[UnlockKeyResult]) -> EscrowCheck:
        if outcome.message or outcome.value is None:  # the task has failed_when: false
            return outcome.read_as(cls)
        return cls(outcome.value.unlock_key_fingerprint, outcome.value.escrow)

    @property
    def current_entry(self) -> EscrowEntry | None:
        """The escrow entry of the swarm's current unlock key."""
        return {entry.fingerprint: entry for entry in self.escrow or ()}.get(self.unlock_key_fingerprint or "")


@dataclasses.dataclass(frozen=True)
class Context(Observation):
    archives: t.Sequence[ArchiveInfo]  #: those of this swarm, and those without a readable manifest
    key: EscrowCheck | None  #: None if no escrow is configured
    troubles: Troubles

    @property
    def options(self) -> HealthOptions:
        return self.play.options_for(HealthOptions)

    @property
    def cluster(self) -> ClusterInfo | None:
        """The cluster object of the swarm; None without a leader."""
        return self.swarm.view.facts.cluster

    def limited(self, command: str) -> str:
        """Limit the command of a playbook that acts without a plan to this swarm, if the run has others."""
        others = {info.cluster_id for info in self.play.infos.values()} - {"", self.swarm.cluster_id}
        return limited_to(self.swarm.infos, command) if others else command

    @functools.cached_property
    def state_directories(self) -> dict[str, StateDirectoryInfo]:
        """The state directories that could be read, by host."""
        infos = sorted(self.swarm.infos.items())
        return {host: info.state_directory for host, info in infos if info.state_directory.exists}

    @functools.cached_property
    def profile(self) -> Profile:
        workloads = self.swarm.view.facts.workloads
        services = workloads.services if workloads else []
        return Profile.of(
            self.nodes,
            snapshot_size=max((state.snapshot_size or 0 for state in self.state_directories.values()), default=0),
            encrypted_networks=any(network.encrypted for network in self.swarm.view.facts.networks or ()),
            autolock=bool(self.cluster and self.cluster.autolock),
            socket_clients=any(mounts_socket(service["Spec"]) for service in services),
        )

    def fix_first(self, node: Node) -> str:
        """Return "Fix FINDING first" if a node's engine is broken, to replace any advice to start or restart it; else an empty string."""
        finding = self.troubles.to_fix(self.hosts.get(node.id, ""))
        return f"Fix {finding.id} first" if finding else ""
