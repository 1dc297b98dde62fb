# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import datetime
import queue
import socket
import ssl
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Callable

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from ansible_collections.quorate.swarm.plugins.module_utils.errors import MissingLibrary
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import fence as module

KEY = ec.generate_private_key(ec.SECP256R1())
#: Seconds that no probe of a test takes; one that should end by itself fails instead of hanging.
SOON = 5.0

Conversation = Callable[[socket.socket], None]


def certificate(**attributes: str) -> bytes:
    """The PEM form of key and certificate with this subject."""
    subject = x509.Name([x509.NameAttribute(getattr(NameOID, key), value) for key, value in attributes.items()])
    made = (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "swarm-ca")]))
        .public_key(KEY.public_key())
        .serial_number(1)
        .not_valid_before(datetime.datetime(2026, 1, 1))
        .not_valid_after(datetime.datetime(2026, 4, 1))  # as long as it says whose it is, it may be out of date
        .sign(KEY, hashes.SHA256())
    )
    key = KEY.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return key + made.public_bytes(serialization.Encoding.PEM)


def node_certificate(cluster: str, *, role: str = "swarm-manager", node: str = "node1") -> bytes:
    """What an engine shows at its cluster port (moby/swarmkit ca/certificates.go)."""
    return certificate(ORGANIZATION_NAME=cluster, ORGANIZATIONAL_UNIT_NAME=role, COMMON_NAME=node)


@contextlib.contextmanager
def listening(conversation: Conversation) -> Iterator[str]:
    """Listen on the loopback, hold one conversation, and return the address."""
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        server.listen()
        server.settimeout(SOON)

        def serve() -> None:
            with contextlib.suppress(OSError):
                connection, dummy = server.accept()
                with connection:
                    conversation(connection)

        thread = threading.Thread(target=serve)
        thread.start()
        try:
            yield f"127.0.0.1:{server.getsockname()[1]}"
        finally:
            thread.join(SOON)


def speaking_tls(tmp_path: Path, pem: bytes, heard: list[Any] | None = None) -> Conversation:
    """A manager's side of the handshake: it shows a certificate, and asks for one as swarmkit does.

    Args:
        tmp_path: Place for a file.
        pem: Key and certificate.
        heard: Takes the application protocol that was agreed on.
    """
    file = tmp_path / "node.pem"
    file.write_bytes(pem)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(file)
    context.verify_mode = ssl.CERT_OPTIONAL
    context.set_alpn_protocols(["h2"])

    def talk(connection: socket.socket) -> None:
        with contextlib.suppress(OSError), context.wrap_socket(connection, server_side=True) as secured:
            if heard is not None:
                heard.append(secured.selected_alpn_protocol())
            secured.recv(1)

    return talk


def probe(conversation: Conversation, *, cluster_id: str = "blue", timeout: float = SOON) -> module.Peer:
    with listening(conversation) as address:
        peer = module.probe(address, cluster_id=cluster_id, timeout=timeout)
        assert peer.address == address
        return peer


# What answers


@pytest.mark.parametrize("role", ["swarm-manager", "swarm-worker"])
def test_a_node_of_the_swarm_is_alive(tmp_path: Path, role: str) -> None:
    peer = probe(speaking_tls(tmp_path, node_certificate("blue", role=role)))
    assert (peer.state, peer.detail) == ("alive", "manager node1 of this swarm answers")


def test_the_protocol_of_a_manager_is_spoken(tmp_path: Path) -> None:
    """The cluster port is gRPC, whose servers insist on HTTP/2."""
    heard: list[Any] = []
    probe(speaking_tls(tmp_path, node_certificate("blue"), heard))
    assert heard == ["h2"]


def test_a_manager_of_another_swarm_is_told_by_its_certificate(tmp_path: Path) -> None:
    peer = probe(speaking_tls(tmp_path, node_certificate("green")))
    assert (peer.state, peer.detail) == ("other", "it is a manager of swarm green")


def test_a_certificate_that_is_not_one_of_a_swarm_is_unclear(tmp_path: Path) -> None:
    peer = probe(speaking_tls(tmp_path, certificate(COMMON_NAME="www.example.org")))
    assert peer.state == "unclear"
    assert peer.detail == "its certificate is not a swarm certificate (it is not the certificate of a swarm node)"


def test_a_port_that_nobody_listens_on_is_closed() -> None:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{free.getsockname()[1]}"
        peer = module.probe(address, cluster_id="blue", timeout=SOON)
    assert (peer.state, peer.detail) == ("closed", "the host is up and no manager listens")


def speak_plainly(connection: socket.socket) -> None:
    connection.recv(1)
    connection.sendall(b"SSH-2.0-OpenSSH_9.2p1\r\n")


def hang_up(connection: socket.socket) -> None:
    connection.recv(1)


@pytest.mark.parametrize("conversation", [speak_plainly, hang_up])
def test_what_speaks_no_tls_is_unclear(conversation: Conversation) -> None:
    peer = probe(conversation)
    assert peer.state == "unclear"
    assert peer.detail.startswith("something listens there, but its TLS fails (")


def test_what_accepts_and_says_nothing_is_unclear_in_time() -> None:
    said = threading.Event()
    peer_states = []

    def say_nothing(dummy: socket.socket) -> None:
        said.wait(SOON)

    with listening(say_nothing) as address:
        peer_states.append(module.probe(address, cluster_id="blue", timeout=0.05).state)
        said.set()
    assert peer_states == ["unclear"]


@pytest.mark.parametrize(
    "error",
    [TimedOutOrSo("timed out") for TimedOutOrSo in (socket.timeout, OSError)] + [socket.gaierror(-2, "unknown")],
)
def test_no_answer_at_all_is_silent_and_no_proof(monkeypatch: pytest.MonkeyPatch, error: OSError) -> None:
    def connect(address: Any, timeout: float) -> Any:
        raise error

    monkeypatch.setattr(module.socket, "create_connection", connect)
    peer = module.probe("192.0.2.1:2377", cluster_id="blue")
    assert (peer.state, peer.detail) == ("silent", f"no answer ({error})")


def test_without_a_certificate_it_is_unclear(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(ssl.SSLSocket, "getpeercert", lambda dummy, binary_form: None)
    peer = probe(speaking_tls(tmp_path, node_certificate("blue")))
    assert peer.state == "unclear"


def test_without_the_library_nothing_is_called_alive_or_dead(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(module.certificates, "HAS_CRYPTOGRAPHY", False)
    with listening(speaking_tls(tmp_path, node_certificate("blue"))) as address, pytest.raises(MissingLibrary):
        module.probe(address, cluster_id="blue", timeout=SOON)


# Several at once


def test_all_addresses_are_asked_once_and_at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    together = threading.Barrier(3, timeout=SOON)
    asked: list[tuple[str, str]] = []

    def ask(address: str, *, cluster_id: str) -> module.Peer:
        asked.append((address, cluster_id))
        together.wait()
        return module.Peer(address, "silent", "")

    monkeypatch.setattr(module, "probe", ask)
    peers = module.probe_all(["c:1", "a:1", "b:1", "a:1"], cluster_id="blue")
    assert [peer.address for peer in peers] == ["a:1", "b:1", "c:1"]
    assert sorted(asked) == [("a:1", "blue"), ("b:1", "blue"), ("c:1", "blue")]


def test_a_swarm_of_one_manager_has_no_peers() -> None:
    assert module.probe_all([], cluster_id="blue") == []


@pytest.mark.parametrize("reaction", ["accepts", "refuses"])
def test_a_monitored_address_is_probed_again_only_after_it_has_reacted(monkeypatch, reaction):
    attempts, is_back, probes = queue.Queue(), threading.Event(), iter(["silent", "alive"])

    def connect(address, timeout):
        was_back = is_back.is_set()
        attempts.put((threading.current_thread(), was_back))
        if not was_back:
            raise TimeoutError
        if reaction == "refuses":
            raise ConnectionRefusedError
        return socket.socket()

    def finish_attempt():
        thread, was_back = attempts.get(timeout=60)
        thread.join()
        return was_back

    def state():
        return module.probe_all(["127.0.0.1:1"], cluster_id="blue", monitor=monitor)[0].state

    monkeypatch.setattr(socket, "create_connection", connect)
    monkeypatch.setattr(module, "probe", lambda address, cluster_id: module.Peer(address, next(probes), ""))
    monitor = module.SilenceMonitor()
    try:
        assert state() == "silent"
        finish_attempt()
        assert state() == "silent"
        is_back.set()
        while not finish_attempt():
            pass
        assert state() == "alive"
    finally:
        monitor.stop()
