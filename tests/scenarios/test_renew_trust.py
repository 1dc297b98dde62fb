# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A swarm gets a new root CA, new join tokens and a new unlock key, whatever interrupts that; its services go on, and nobody joins
with an old token."""

from __future__ import annotations

import re
import signal
import socket
import ssl
from collections.abc import Mapping
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import NameOID
from helpers.backup import archives, ask, create_service, has_lost, untouched, wait_until_healthy
from helpers.escrow import Escrow
from helpers.interruption import halted_before, interruption
from helpers.runner import AnsibleRun, RunPlaybook

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

#: The steps of a renewal, in their order: a run is killed before each of them.
STEPS = (
    "Make the managers replace their raft keys",
    "Wait for the new raft key of every manager",
    "Rotate the unlock keys",
    "Change the unlock key, and store it in the escrow",
    "Mark the old keys as retired",
    "Rotate the root CA and the join tokens",
    "Read the certificate of every node",
    "List the archives",
    "Back up every swarm with its new keys",
)


@pytest.fixture(scope="module", params=[pytest.param("20.10", marks=pytest.mark.matrix), "28.5"])
def lab(lab_factory: LabFactory, request: pytest.FixtureRequest) -> Lab:
    """Its tasks run on the workers, because a backup stops the engine of a manager."""
    lab = lab_factory(managers=3, workers=2, autolock=True, engine=request.param)
    for name in ("m1", "m2", "m3"):
        lab.hosts["m1"].docker("node", "update", "--availability", "drain", name)
    create_service(lab.hosts["m1"], "web", "--replicas", "4")
    return lab


@pytest.fixture
def escrow(tmp_path: Path) -> Escrow:
    (tmp_path / "escrow").mkdir()
    return Escrow(tmp_path / "escrow")


def renew(
    lab: Lab,
    playbook: RunPlaybook,
    escrow: Escrow,
    *args: str,
    check_rc: bool = True,
    env: Mapping[str, str] | None = None,
    **options: Any,
) -> AnsibleRun:
    given = {"renew_trust_confirmed": True, **escrow.configuration, **options}
    return playbook(lab, "renew_trust", given, [*escrow.args, *args], check_rc, env=env)


def trust(manager: Host) -> tuple[str, str, str, str]:
    """The root CA, the join tokens and the unlock key that a swarm has."""
    swarm, key = ask(manager, "GET", "/swarm"), ask(manager, "GET", "/swarm/unlockkey")
    tokens = swarm["JoinTokens"]
    return swarm["TLSInfo"]["TrustRoot"], tokens["Worker"], tokens["Manager"], key["UnlockKey"]


def root_on_disk(host: Host) -> str:
    return (host.docker_directory / "swarm/certificates/swarm-root-ca.crt").read_text()


def give_old_root_ca(manager: Host) -> None:
    """Let a root CA from the beginning of 2026 take the place of that of the swarm, as a site may bring its own."""
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "ours")])
    certificate = (
        x509.CertificateBuilder(issuer_name=name, subject_name=name, public_key=key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(datetime(2026, 1, 1))
        .not_valid_after(datetime(2046, 1, 1))
        .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        .sign(key, hashes.SHA256())
    )
    form = (Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    for file, content in (("ca.pem", certificate.public_bytes(Encoding.PEM)), ("ca.key", key.private_bytes(*form))):
        manager.run(["tee", f"/root/{file}"], input=content.decode())
    manager.docker("swarm", "ca", "--rotate", "--quiet", "--ca-cert", "/root/ca.pem", "--ca-key", "/root/ca.key")


def containers(lab: Lab) -> dict[str, list[tuple[str, int]]]:
    """The containers of the workers, and when each was started."""
    return {
        name: sorted((each["Id"], each["Created"]) for each in ask(lab.hosts[name], "GET", "/containers/json"))
        for name in ("w1", "w2")
    }


def is_let_in(manager: Host, certificate: Path) -> bool:
    """Whether a manager takes part in a TLS connection with the certificate and the key of a node."""
    address = ask(manager, "GET", "/info")["Swarm"]["NodeAddr"]
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.maximum_version = ssl.TLSVersion.TLSv1_2  # with a newer one, the client hears of a refusal later
    context.set_alpn_protocols(["h2"])
    context.load_cert_chain(certificate)
    with socket.create_connection((address, 2377), timeout=10) as connection:
        try:
            context.wrap_socket(connection).close()
        except ssl.SSLError:
            return False
    return True


def copied_certificate(worker: Host, directory: Path) -> Path:
    """A copy of the certificate of a worker and of its key, as somebody has it who has read its disk."""
    there, copy = worker.docker_directory / "swarm/certificates", directory / "node.pem"
    key = re.sub(r"(BEGIN.*\n)(?:.+: .+\n)+\n", r"\1", (there / "swarm-node.key").read_text())
    copy.write_text((there / "swarm-node.crt").read_text() + key)
    return copy


def refusal(host: Host, manager: Host, token: str) -> str:
    """Why a host may not join with a token."""
    address = ask(manager, "GET", "/info")["Swarm"]["NodeAddr"]
    status, answer = host.api(
        "POST", "/swarm/join", {"RemoteAddrs": [f"{address}:2377"], "JoinToken": token, "ListenAddr": "0.0.0.0:2377"}
    )
    assert status >= 400, "it has joined"
    assert ask(host, "GET", "/info")["Swarm"]["LocalNodeState"] == "inactive"
    return str(answer["message"])


def test_a_node_that_is_down_is_named_and_nothing_is_changed(lab: Lab, playbook: RunPlaybook, escrow: Escrow) -> None:
    manager = lab.hosts["m1"]
    before = trust(manager)
    run = renew(lab, playbook, escrow, renew_trust_confirmed=False, renew_trust_older_than=0, check_rc=False)
    assert run.rc == 2
    assert "old join tokens will be rejected" in " ".join(run.stdout.split())

    lab.hosts["w2"].kill()
    wait_until(lambda: has_lost(manager, "w2"), timeout=60, what="w2 down")
    with untouched(*(lab.hosts[name] for name in ("m1", "m2", "m3"))):
        run = renew(lab, playbook, escrow, renew_trust_older_than=0, check_rc=False)
    assert run.rc == 2
    assert re.search(
        r"w2: the host cannot be reached\. Every node needs a new certificate", " ".join(run.stdout.split())
    )
    assert (trust(manager), escrow.entries()) == (before, [])
    lab.hosts["w2"].start()
    wait_until_healthy(manager)


@pytest.mark.timeout(1800)
def test_a_renewal_that_is_killed_between_any_two_steps(
    lab: Lab, playbook: RunPlaybook, escrow: Escrow, tmp_path: Path
) -> None:
    """Each run begins with what the one before has left."""
    manager, running = lab.hosts["m1"], containers(lab)
    give_old_root_ca(manager)
    before, certificate = trust(manager), copied_certificate(lab.hosts["w1"], tmp_path)
    assert is_let_in(manager, certificate)
    for step in STEPS:
        env = interruption("kill_before", QUORATE_KILL_BEFORE=step)
        run = renew(lab, playbook, escrow, check_rc=False, env=env)
        assert run.rc == -signal.SIGKILL, run.readable()[-4000:]
        assert all(escrow.opened_by(lab.hosts[name]) for name in ("m1", "m2", "m3")), step
    run = renew(lab, playbook, escrow)
    after = trust(manager)
    assert not set(before) & set(after)
    assert {root_on_disk(host) for host in lab.hosts.values()} == {after[0]}
    assert escrow.entries()[0]["key"] == after[3]
    assert [len(archives(lab.hosts[name])) for name in ("m1", "m2", "m3")].count(1) == 1
    assert containers(lab) == running
    assert not is_let_in(manager, certificate)
    assert is_let_in(manager, copied_certificate(lab.hosts["w1"], tmp_path))

    run = renew(lab, playbook, escrow)
    assert {numbers["changed"] for numbers in run.recap.values()} == {0}
    assert trust(manager) == after
    assert containers(lab) == running
    stranger = lab.add("x1")
    worker, leading = (
        f"{new.rpartition('-')[0]}-{old.rpartition('-')[2]}" for new, old in zip(after[1:3], before[1:3], strict=True)
    )
    assert "remote CA does not match fingerprint" in refusal(stranger, manager, before[1])
    assert "remote CA does not match fingerprint" in refusal(stranger, manager, before[2])
    assert "A valid join token is necessary" in refusal(stranger, manager, worker), "the old secret with the new CA"
    assert "A valid join token is necessary" in refusal(stranger, manager, leading)
    lab.rm("x1")


def test_a_node_that_is_lost_in_the_middle(lab: Lab, playbook: RunPlaybook, escrow: Escrow) -> None:
    """The rotation waits for it, and the next run for the rotation."""
    manager = lab.hosts["m1"]
    before = trust(manager)
    run_renewal = partial(renew, lab, playbook, escrow, check_rc=False, renew_trust_older_than=0)
    with halted_before("Rotate the root CA*", run_renewal, escrow.directory) as (dummy, go_on):
        lab.hosts["w2"].kill()
        wait_until(lambda: has_lost(manager, "w2"), timeout=60, what="w2 down")
        run = go_on()
    assert run.rc == 2
    assert re.search(r"w2 \(\w+\) is down", " ".join(run.stdout.split()))
    assert trust(manager)[0] == before[0]
    lab.hosts["w2"].start()
    wait_until_healthy(manager)
    renew(lab, playbook, escrow, renew_trust_older_than=0)
    assert not set(before) & set(trust(manager))
