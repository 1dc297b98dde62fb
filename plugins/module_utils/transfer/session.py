# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The key of this node for one transfer, and the process that works between two calls of the module.

Both live in memory only. The private key never leaves its node, and the certificates are no secret.
"""

from __future__ import annotations

import base64
import contextlib
import datetime
import fcntl
import json
import os
import secrets
import signal
import ssl
import typing as t
from pathlib import Path

from ..data.files.trees import remove_tree
from ..errors import Refused
from ..host.disk import replace_file
from ..host.file_lock import try_lock
from ..host.software.requirements import missing_requirement
from ..parsing.json_documents import read_json
from ..wait import wait_for
from .channel import IDENTITY, PEER

try:
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec

    HAS_CRYPTOGRAPHY = True
except Exception:  # a broken library can raise anything
    HAS_CRYPTOGRAPHY = False

DIRECTORY = Path("/run/quorate-swarm-move")
#: Has the process ID of the worker, which holds a lock on it.
_WORKER = "worker"
#: The clocks of two nodes may differ by years. The key's short life limits a certificate, not these dates.
_VALID = [datetime.datetime(year, 1, 1, tzinfo=datetime.timezone.utc) for year in (1970, 2200)]


class Session:
    """The state of this node's transfer. A node takes part in one transfer at a time."""

    def __init__(self) -> None:
        self.directory = DIRECTORY

    def open(self) -> str:
        """Begin a transfer session with a new key, in place of any earlier session, and return its certificate in Base64."""
        self.close()
        identity, certificate = _new_identity()
        self.directory.mkdir(mode=0o700)
        replace_file(self.directory / IDENTITY, identity)
        return base64.b64encode(certificate).decode()

    def require_open(self) -> None:
        if not (self.directory / IDENTITY).exists():
            cause = "this host has restarted, or the transfer has expired"
            raise Refused("continue the move", cause, "Run the same command again")

    def trust(self, certificate: str) -> None:
        """Store the other node's certificate as the only trusted peer."""
        try:
            encoded = base64.b64decode(certificate, validate=True)
            x509.load_der_x509_certificate(encoded)
        except ValueError as error:
            raise Refused("read the option peer", "it is not a certificate", "Pass that of the other node") from error
        replace_file(self.directory / PEER, ssl.DER_cert_to_PEM_cert(encoded).encode())

    def close(self) -> None:
        self.stop_worker()
        remove_tree(self.directory)

    def write(self, name: str, value: object) -> None:
        """Write a JSON value to a session file, to pass it between the module and the worker."""
        replace_file(self.directory / name, json.dumps(value).encode())

    def read(self, name: str) -> t.Any:
        return read_json(self.directory / name, object)

    def start_worker(self, work: t.Callable[[], None], *, inherited: t.Collection[int] = ()) -> None:
        """Run a function in a process that outlives the module. It keeps only the `inherited` file descriptors."""
        self.stop_worker()
        with open(self.directory / _WORKER, "wb", buffering=0) as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            child = os.fork()
            if child == 0:
                _detach(work, lock, inherited)
            os.waitpid(child, 0)

    def worker(self) -> int:
        """Return the process group of the worker; 0 if none runs."""
        with contextlib.suppress(FileNotFoundError), open(self.directory / _WORKER, "rb") as lock:
            if not try_lock(lock, fcntl.LOCK_SH):
                return int(lock.read() or 0)
        return 0

    def stop_worker(self) -> None:
        """End the worker with its programs."""
        if group := self.worker():
            with contextlib.suppress(ProcessLookupError):
                os.killpg(group, signal.SIGKILL)
            wait_for(self.worker, lambda left: not left, attempted="end the transfer", timeout=30, sleep=0.02)


def _detach(work: t.Callable[[], None], lock: t.IO[bytes], inherited: t.Collection[int]) -> t.NoReturn:
    """Run the worker as a daemon, with unneeded file descriptors redirected to /dev/null.

    Otherwise Ansible would wait for the module's output streams, and later steps for its data lock.
    """
    try:
        os.setsid()
        os.chdir("/")
        lock.write(str(os.getpid()).encode())
        null = os.open(os.devnull, os.O_RDWR)
        for descriptor in set(map(int, os.listdir("/proc/self/fd"))) - {null, lock.fileno(), *inherited}:
            os.dup2(null, descriptor)  # not closed: the module's objects still own these numbers
        if os.fork() == 0:
            work()
    finally:
        os._exit(0)  # pylint: disable=ansible-bad-function


def _new_identity() -> tuple[bytes, bytes]:
    """Return a key with its self-signed certificate as PEM, and that certificate as DER."""
    if not HAS_CRYPTOGRAPHY:
        raise missing_requirement("create a key for the transfer", "cryptography")
    key = ec.generate_private_key(ec.SECP256R1())
    pem = serialization.Encoding.PEM
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, secrets.token_hex(8))])
    builder = x509.CertificateBuilder().subject_name(name).issuer_name(name).public_key(key.public_key())
    builder = builder.serial_number(x509.random_serial_number()).not_valid_before(_VALID[0]).not_valid_after(_VALID[1])
    certificate = builder.sign(key, hashes.SHA256())
    private = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return private + certificate.public_bytes(pem), certificate.public_bytes(serialization.Encoding.DER)
