# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out from outside, by its cluster port, whether another manager of a swarm is alive.

A manager listens on its raft address with TLS, and its certificate names node, role and cluster (docs/development/raft_store.md,
Certificates). So a connection tells a live manager of this swarm from a host that is now in another swarm.
"""

from __future__ import annotations

import concurrent.futures
import socket
import ssl
import threading
import typing as t

from ... import say
from ...address import split_address
from ...errors import BadArchive
from ...results.forced_cluster import Peer
from ...state import certificates

#: Seconds after which an address counts as silent.
_TIMEOUT = 3.0
#: Seconds between two connection attempts of a SilenceMonitor.
_INTERVAL = 0.25


def probe(address: str, *, cluster_id: str, timeout: float = _TIMEOUT) -> Peer:
    """Probe a manager's raft address. `timeout` is for the connection and for the TLS handshake each, in seconds.

    Raises:
        MissingLibrary: cryptography is not installed, so that no certificate can be read.
    """
    try:
        with socket.create_connection(split_address(address), timeout=timeout) as plain:
            try:
                der = _handshake(plain)
            except OSError as error:
                detail = say.text("something listens there, but its TLS fails ({})", say.quoted(error))
                return Peer(address, "unclear", detail)
    except ConnectionRefusedError:
        return Peer(address, "closed", "the host is up and no manager listens")
    except OSError as error:
        return Peer(address, "silent", say.text("no answer ({})", say.quoted(error)))
    try:
        certificate = certificates.describe(ssl.DER_cert_to_PEM_cert(der).encode())
    except BadArchive as error:
        return Peer(address, "unclear", say.text("its certificate is not a swarm certificate ({})", error.cause))
    if certificate.cluster_id == cluster_id:
        return Peer(address, "alive", f"manager {certificate.node_id} of this swarm answers")
    return Peer(address, "other", f"it is a manager of swarm {certificate.cluster_id}")


def certificate_at(address: str, *, timeout: float) -> certificates.Certificate | None:
    """Return the swarm certificate that the manager at a raft address presents; None if none answers. Raises MissingLibrary."""
    try:
        with socket.create_connection(split_address(address), timeout=timeout) as plain:
            return certificates.describe(ssl.DER_cert_to_PEM_cert(_handshake(plain)).encode())
    except (OSError, BadArchive):
        return None


def _handshake(plain: socket.socket) -> bytes:
    """Return the certificate of the other side, as DER."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    context.set_alpn_protocols(["h2"])
    with context.wrap_socket(plain) as secured:
        return secured.getpeercert(binary_form=True) or b""


class SilenceMonitor:
    """Keeps probing silent manager addresses in the background, so that a second probe need not wait for its timeout again.

    The attempts overlap, and each has the full timeout. So the monitor notices a slow host as a probe does, and a
    returning host sooner than TCP's retransmissions would.
    """

    def __init__(self) -> None:
        self._silent: dict[str, Peer] = {}

    def add(self, peer: Peer) -> None:
        self._silent[peer.address] = peer
        self._connect_later(peer.address, 0)

    def still_silent(self, address: str) -> Peer | None:
        """Return the earlier result for an address that has been silent ever since."""
        return self._silent.get(address)

    def stop(self) -> None:
        self._silent.clear()

    def _connect_later(self, address: str, delay: float) -> None:
        timer = threading.Timer(delay, self._connect, [address])
        timer.daemon = True
        try:
            timer.start()
        except RuntimeError:  # no further thread is allowed, so the address has to be probed
            self._silent.pop(address, None)

    def _connect(self, address: str) -> None:
        if address not in self._silent:
            return
        self._connect_later(address, _INTERVAL)
        try:
            socket.create_connection(split_address(address), timeout=_TIMEOUT).close()
        except ConnectionRefusedError:
            pass  # the host is up, and its engine may follow
        except OSError:
            return
        self._silent.pop(address, None)


def answers_of(peers: t.Iterable[Peer]) -> str:
    """List each probed address with what was found there."""
    return say.join("; ", (f"{peer.address}: " + peer.detail for peer in peers))


def probe_all(addresses: t.Iterable[str], *, cluster_id: str, monitor: SilenceMonitor | None = None) -> list[Peer]:
    """Probe managers' raft addresses in parallel. A monitor takes over the silent ones, and answers for them in later calls."""

    def probe_one(address: str) -> Peer:
        if monitor and (known := monitor.still_silent(address)):
            return known
        peer = probe(address, cluster_id=cluster_id)
        if monitor and peer.state == "silent":
            monitor.add(peer)
        return peer

    with concurrent.futures.ThreadPoolExecutor(max_workers=16) as pool:
        return list(pool.map(probe_one, sorted(set(addresses))))
