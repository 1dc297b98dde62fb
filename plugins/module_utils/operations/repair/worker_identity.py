# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise workers in a manager's raft store, and issue them new certificates.

A request contains nothing secret, so it proves nothing. It needs no proof: the certificate is issued only for a public key
that the swarm's CA has certified for that worker before, and is useless without the private key.
"""

from __future__ import annotations

import base64
import binascii
import contextlib

from ...errors import BadArchive, Refused
from ...raft.objects import StoreObject
from ...results.backup_info import RaftMemberInfo
from ...results.repair import IdentityRequest, WorkerIdentity
from ...state import certificates
from .files import issue_certificate
from .root_ca import expiry_damage
from .stored import StoredState

_ATTEMPTED = "identify the worker"


def identity_of(stored: StoredState, request: IdentityRequest, *, check: bool) -> WorkerIdentity:
    """Issue a new certificate for the worker that made a request. Raises Refused if the swarm does not know the key as that of a worker."""
    try:
        public_key, presented = (base64.b64decode(part) for part in (request.public_key, request.certificate))
    except binascii.Error:
        raise Refused(_ATTEMPTED, "its request is not base64") from None
    node = _node_with_key(stored, public_key, presented)
    if node is None:
        raise Refused(_ATTEMPTED, "the swarm has no node with its key")
    if node.facts["role"] != "worker":
        raise Refused(_ATTEMPTED, f"its node {node.id} is a manager")
    if not check and expiry_damage(stored):  # a plan asks before the manager is repaired
        raise Refused(_ATTEMPTED, "the root CA has expired by this manager's clock")
    certificate = issue_certificate(stored, node.id, "worker", public_key)
    return WorkerIdentity(
        node_id=node.id,
        certificate="" if check else base64.b64encode(certificate).decode(),
        root_ca=base64.b64encode(stored.cluster.root_ca_certificate).decode(),
        address=node.facts["address"],
        managers=[RaftMemberInfo(node_id, address) for node_id, address in sorted(stored.managers.items())],
    )


def _node_with_key(stored: StoredState, public_key: bytes, presented: bytes) -> StoreObject | None:
    """Find a node by its recorded certificate, or by the presented one: a worker may have missed its last renewal."""
    nodes = {node.id: node for node in stored.saved.swarm.of_kind("nodes")}
    for pem in (*(node.certificate for node in nodes.values()), presented):
        with contextlib.suppress(BadArchive):
            found = certificates.describe(pem)
            if found.public_key == public_key and certificates.is_issued_by(pem, stored.cluster.root_ca_certificate):
                return nodes.get(found.node_id)
    return None
