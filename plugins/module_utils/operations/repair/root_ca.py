# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Extend a root CA that has expired, in a copy of a manager's raft store.

No engine can do that. Every update of the cluster object first validates the old root (moby/swarmkit
manager/controlapi/cluster.go, UpdateCluster()), and so does every start (node/node.go, loadSecurityConfig()).
"""

from __future__ import annotations

import time
import typing as t
from pathlib import Path

from ...errors import Refused
from ...moment import has_expired
from ...raft.editor.cut import append
from ...raft.edits import replace_root_certificate
from ...raft.workloads import stored_workloads
from ...results.repair import Damage
from ...state import certificates, node_keys
from .stored import ATTEMPTED, StoredState


def expiry_damage(stored: StoredState) -> list[Damage]:
    """Report an expired root CA as damage. The store must have a cluster object."""
    expires = certificates.expires(stored.cluster.root_ca_certificate)
    if not has_expired(expires, time.time()):
        return []
    repair = "extend the root CA by 20 years, with the same key. Both join tokens will change"
    return [Damage("root_ca", f"the root CA in its raft store expired at {expires}", repair)]


def valid_certificate(stored: StoredState) -> bytes:
    """Return the root CA certificate of a store, extended if it has expired. Raises Refused if the store lacks the key."""
    cluster = stored.cluster
    if not expiry_damage(stored):
        return cluster.root_ca_certificate
    if not cluster.root_ca_key:
        raise Refused(ATTEMPTED, "its root CA has expired, and only the external certificate authority has the key")
    return certificates.extend_root(cluster.root_ca_certificate, ca_key=cluster.root_ca_key, now=time.time())


def write_certificate(stored: StoredState, copy: Path, pem: bytes) -> None:
    """Append a root CA certificate to the raft log of a copy. The copy must force a new cluster before it meets another log."""
    keys = node_keys.raft_keys(t.cast(node_keys.NodeKey, stored.key.value), stored.unlock_key)
    (cluster,) = stored_workloads(copy, keys).clusters.values()
    append(copy, [keys.seal(replace_root_certificate(cluster, pem))])
