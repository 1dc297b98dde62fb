# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetch and verify the unlock key of the manager that is backed up."""

from __future__ import annotations

import time

from ... import say
from ...engine.model import Cluster, Node
from ...errors import Refused, WrongKey
from ...file_names import NODE_KEY
from ...module import Host
from ...raft.crc32c import require_crc32c
from ...raft.seal import require_library
from ...state import node_keys

#: During a rotation, the API and the key file disagree for a moment.
_KEY_ATTEMPTS = 3


class BackupSource:
    """The manager that is backed up: its node, its swarm and its unlock key."""

    def __init__(self, host: Host, node: Node, cluster: Cluster) -> None:
        self.host = host
        self.node = node
        self.cluster = cluster
        self.unlock_key = ""  #: empty without autolock; held in memory only

    @property
    def key_bytes(self) -> bytes | None:
        return node_keys.parse_unlock_key(self.unlock_key) if self.unlock_key else None

    def fetch_key(self) -> None:
        """Fetch the unlock key when autolock is on. If there is an escrow, refuse a key that is not in it."""
        self.unlock_key = ""
        escrowed = self.host.params["escrowed_fingerprints"]
        if self.cluster.autolock:
            self.unlock_key = self.host.engine.unlock_key()
            self.host.hide(self.unlock_key)
            fingerprint = node_keys.fingerprint(node_keys.parse_unlock_key(self.unlock_key))
            if escrowed is not None and fingerprint not in escrowed:
                raise Refused(
                    "back up this manager",
                    say.text(
                        "the escrow does not hold the current unlock key {}, without which neither this manager nor the archive can be opened",
                        say.key(fingerprint),
                    ),
                    "To escrow it, run quorate.swarm.rotate_unlock_key, with rotate_unlock_key_policy set to never to keep "
                    "the key",
                    unlock_key_fingerprint=fingerprint,
                )

    def verify_key(self) -> None:
        """Verify that the unlock key opens this manager's key file. If it does not, fetch it again: it may be rotating.

        This also checks, before the engine stops, for the libraries that verify the copy.
        """
        for attempt in range(_KEY_ATTEMPTS):
            if attempt:
                time.sleep(1)
                self.fetch_key()
            if self._opens_key_file():
                require_library()
                require_crc32c()
                return
        raise Refused(
            "back up this manager",
            "the swarm's unlock key does not open this manager's own key file, so neither the manager nor its archive "
            "could be unlocked; the last rotation has not reached this manager yet",
            "Wait a minute and run again, or back up another manager",
        )

    def _opens_key_file(self) -> bool:
        key_file = node_keys.parse_node_key((self.host.state.path / NODE_KEY).read_bytes())
        try:
            node_keys.raft_keys(key_file, self.key_bytes)
        except WrongKey:
            return False
        return True
