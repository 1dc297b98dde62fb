# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Revoke join tokens and node certificates in an older state of a swarm, which would otherwise accept them again.

Both are written into the raft log before an engine leads with it, so they hold from the first request on. The engine
then removes the nodes, because only that also releases their tasks. A label marks them, for a run after a power failure.
"""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from ...engine.client import Engine
from ...errors import EngineError
from ...raft import edits
from ...raft.editor.cut import append
from ...raft.seal import RaftKeys
from ...raft.workloads import api_node, stored_workloads

#: The label of a node whose certificate is refused, and whose entry has yet to be removed.
EXPELLED = "quorate.swarm.expelled"


@dataclasses.dataclass(frozen=True)
class Revocation:
    """The join tokens and node certificates that a recovered swarm stops accepting.

    Attributes:
        join_tokens: Whether both join tokens are replaced.
        removed: IDs of the nodes that are removed.
        replaced: IDs of the nodes whose certificate is refused, and whose entry stays for the host that replaces them.
    """

    join_tokens: bool = False
    removed: t.Sequence[str] = ()
    replaced: t.Sequence[str] = ()

    @property
    def node_ids(self) -> list[str]:
        return sorted({*self.removed, *self.replaced})

    @property
    def is_empty(self) -> bool:
        return not (self.join_tokens or self.node_ids)

    def write(self, state_dir: Path, keys: RaftKeys) -> None:
        """Append the revocation to a raft log on which no engine runs. No other manager may ever see that log."""
        stored = stored_workloads(state_dir, keys)
        entries = [
            edits.revoke(cluster, join_tokens=self.join_tokens, node_ids=self.node_ids)
            for cluster in stored.clusters.values()
        ]
        for node_id in self.removed:
            node = stored.nodes[node_id]
            entries.append(edits.label_node(node, {**api_node(node)["Spec"]["Labels"], EXPELLED: "1"}))
        append(state_dir, [keys.seal(entry) for entry in entries])

    def verify(self, engine: Engine, former_tokens: t.Iterable[str]) -> None:
        """Raise EngineError if the running swarm has a join token that should have been replaced."""
        if self.join_tokens and not set(former_tokens).isdisjoint(engine.swarm()["JoinTokens"].values()):
            raise EngineError("verify the recovered swarm", "it still has a former join token", "")


def expelled_nodes(engine: Engine) -> list[str]:
    """Return the IDs of the nodes that a revocation has marked, and that the swarm still lists."""
    return [node.id for node in engine.nodes() if EXPELLED in node.labels]


def remove_expelled_nodes(engine: Engine) -> list[str]:
    """Remove the nodes that a revocation has marked, and return their IDs."""
    node_ids = expelled_nodes(engine)
    for node_id in node_ids:
        engine.remove_node(node_id, force=True)
    return node_ids
