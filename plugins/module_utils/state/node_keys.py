# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse and decrypt certificates/swarm-node.key.

Pure: bytes in, bytes out; no file is touched. The format is SwarmKit's (moby/swarmkit ca/keyreadwriter.go,
manager/deks.go, manager/encryption): a PEM block whose headers carry `kek-version` and, on a manager, `raft-dek`, the
key of the raft store. Autolock seals the PKCS#8 body and the raft-dek under the unlock key, whose 32 bytes are what
functions here take as a key.

They raise WrongKey when the unlock key does not open the node key, BadArchive when that is damaged, and MissingLibrary.
"""

from __future__ import annotations

import base64
import binascii
import dataclasses
import hashlib
import re
import typing as t

from .. import say
from ..errors import BadArchive, WrongKey
from ..parsing import keys as key_texts
from ..raft.protobuf import Region
from ..raft.seal import DecryptionFailed, RaftKeys
from .certificates import require_cryptography

try:
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives import serialization
except ImportError:
    pass  # reported by require_cryptography()

_OPEN = "open swarm-node.key"
_DAMAGED = "The file is damaged; use another backup, or copy it again"
_PEM = re.compile(
    r"-----BEGIN (?P<sealed>ENCRYPTED |)PRIVATE KEY-----\n(?P<headers>(?:[\w-]+: .*\n)*)\n?(?P<body>[A-Za-z0-9+/=\n]+)"
    r"-----END (?P=sealed)PRIVATE KEY-----\s*"
)
#: The headers that hold a key of the raft store. While it is exchanged there are two, and records under either.
_DEKS = ("raft-dek-pending", "raft-dek")
#: MaybeEncryptedRecord{algorithm=1, data=2, nonce=3} of 32 bytes, in clear and sealed. So a wrong unlock key is the only
#: reason for which one does not open.
_CLEAR = re.compile(rb"\x12\x20.{32}", re.DOTALL)
_SEALED = re.compile(rb"\x08\x01\x12\x30.{48}\x1a\x18.{24}", re.DOTALL)


@dataclasses.dataclass(frozen=True)
class NodeKey:
    """The content of swarm-node.key, parsed but not decrypted.

    Attributes:
        sealed: The key is encrypted under an unlock key (autolock was on).
        kek_version: Version index of the cluster object when this unlock key was adopted; 0 on the manager that created
            an autolocked swarm, and when the file does not say (docs/development/swarm_behaviour.md, Unlock keys).
        headers: The PEM headers as they are written. They hold the key of the raft store in clear when not sealed.
        body: The DER bytes of the block.
    """

    sealed: bool
    kek_version: int
    headers: t.Mapping[str, str] = dataclasses.field(repr=False)
    body: bytes = dataclasses.field(repr=False)

    @property
    def has_raft_dek(self) -> bool:
        """Whether the file carries the key of a raft store: a manager's does, a worker's does not."""
        return "raft-dek" in self.headers

    @property
    def is_replacing_raft_dek(self) -> bool:
        """Whether the manager has yet to write its raft store under a new key."""
        return not {"raft-dek-pending", "raft-dek-needs-rotation"}.isdisjoint(self.headers)


def parse_unlock_key(text: str) -> bytes:
    """Decode exactly one unlock key. The text is never repeated in an error."""
    attempted = "read the unlock key"
    try:
        keys = parse_unlock_keys([text])
    except WrongKey as error:
        raise WrongKey(attempted, error.cause, error.remedy) from None
    if len(keys) != 1:
        remedy = "Give one key, as docker swarm unlock-key printed it"
        raise WrongKey(attempted, f"the value contains {len(keys)} keys", remedy)
    return keys[0]


def parse_unlock_keys(texts: t.Sequence[str]) -> list[bytes]:
    """Decode unlock keys, in their order, each once. Several spellings decode to the same bytes, so compare these."""
    bodies = (text[len(key_texts.PREFIX) :] for text in key_texts.parse_unlock_keys(texts))
    return list(dict.fromkeys(base64.b64decode(body + "=") for body in bodies))


def unlock_key_text(key: bytes) -> str:
    """Format an unlock key as `docker swarm unlock-key` prints it. The result is a secret."""
    return key_texts.PREFIX + base64.b64encode(key).decode("ascii").rstrip("=")


def fingerprint(key: bytes) -> str:
    """Return the public identifier of an unlock key: `uk1:` and the first half of a SHA-256 digest."""
    return "uk1:" + hashlib.sha256(b"quorate.swarm unlock key\0" + key).hexdigest()[:32]


def parse_node_key(pem: bytes) -> NodeKey:
    """Parse swarm-node.key without decrypting it."""
    attempted = "read swarm-node.key"
    match = _PEM.fullmatch(pem.decode("latin-1"))
    if match is None:
        raise BadArchive(attempted, "it is not a private key in Docker's format", _DAMAGED)
    headers = dict(line.split(": ", 1) for line in match["headers"].splitlines())
    sealed = bool(match["sealed"])
    try:
        node_key = NodeKey(sealed, int(headers.get("kek-version", "0")), headers, base64.b64decode(match["body"]))
        records = [base64.b64decode(headers[name]) for name in _DEKS if name in headers]
    except (ValueError, binascii.Error):
        raise BadArchive(attempted, "its headers or its base64 data are malformed", _DAMAGED) from None
    if any(record.startswith(b"\x08\x02") for record in records):  # sealed with Fernet
        cause = "it was written by a FIPS build of the engine, whose encryption this collection does not support"
        raise BadArchive(attempted, cause, "Use the engine that wrote it", fips=True)
    if not all((_SEALED if sealed else _CLEAR).fullmatch(record) for record in records):
        cause = f"the key is {'encrypted' if sealed else 'in clear'}, but its raft-dek is not"
        raise BadArchive(attempted, cause, _DAMAGED)
    return node_key


def opens(node_key: NodeKey, key: bytes) -> bool:
    """Whether the unlock key decrypts this node key, verified by the authenticated encryption of its raft-dek.

    True as well when the node key is not sealed: it needs no unlock key.
    """
    try:
        _open_deks(node_key, key)
    except WrongKey:
        return False
    return True


def fitting_key(
    node_key: NodeKey, keys: t.Collection[bytes], *, attempted: str, wanted: str | None = None
) -> bytes | None:
    """Return the unlock key that decrypts this node key, or None if it is not encrypted. Needs no engine.

    Raises:
        WrongKey: No key matches. The error lists fingerprints, including the required one if known, but never a key.
        BadArchive, MissingLibrary: As opens.
    """
    if not node_key.sealed:
        return None
    for key in keys:
        if opens(node_key, key):
            return key
    tried = [fingerprint(key) for key in keys]
    offered = (
        "none of these keys matches: " + say.join(", ", map(say.key, tried)) if tried else "no unlock key was given"
    )
    raise WrongKey(
        attempted,
        "the swarm is autolocked, and " + offered,
        say.text("Add the key with fingerprint {} to {}", say.key(wanted), say.option("unlock_keys"))
        if wanted
        else "Add the key that was current when this manager was last connected: the swarm's key, or an earlier one",
        fingerprints=tried,
        fingerprint=wanted,
        kek_version=node_key.kek_version,
    )


def open_node_key(node_key: NodeKey, key: bytes) -> bytes:
    """Decrypt a node key, so that an engine starts from it without being unlocked.

    The kek-version becomes 0: with any number that the cluster object has reached, `--force-new-cluster --autolock`
    ends in "candidate KEK has the same version as the current KEK, but a different KEK value"
    (docs/development/swarm_behaviour.md, Forced new cluster).

    Returns: the PEM text. It holds the private key and the key of the raft store in clear: mode 0600, on the restored
    host only.
    """
    headers = {**node_key.headers, "kek-version": "0"}
    for name, dek in _open_deks(node_key, key).items():
        headers[name] = base64.b64encode(b"\x12\x20" + dek).decode("ascii")
    pem: bytes = _private_key(node_key, key).private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    lines = "".join(f"{name}: {headers[name]}\n" for name in sorted(headers))  # as Go's encoding/pem writes them
    return pem.replace(b"-----\n", f"-----\n{lines}\n".encode("ascii"), 1)


def raft_keys(node_key: NodeKey, key: bytes | None = None) -> RaftKeys:
    """Return the keys of the raft store. The unlock key is needed for a sealed node key only."""
    deks = _open_deks(node_key, key or b"")
    if not deks:
        raise BadArchive(_OPEN, "it has no raft-dek, so the raft store cannot be decrypted", "Use another backup")
    return RaftKeys(deks.values())


def raft_key_fingerprint(node_key: NodeKey, key: bytes | None = None) -> str:
    """Return the public identifier of a manager's raft key: `rk1:` and the first half of a SHA-256 digest."""
    dek = _open_deks(node_key, key or b"").get("raft-dek", b"")
    return "rk1:" + hashlib.sha256(b"quorate.swarm raft key\0" + dek).hexdigest()[:32]


def public_key(node_key: NodeKey, key: bytes | None = None) -> bytes:
    """Return the public key (SubjectPublicKeyInfo, DER), to compare with the node certificate's."""
    if node_key.sealed:
        _open_deks(node_key, key or b"")
    public: bytes = (
        _private_key(node_key, key)
        .public_key()
        .public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    )
    return public


def _open_deks(node_key: NodeKey, key: bytes) -> dict[str, bytes]:
    """Return the keys of the raft store by header name, opened with the unlock key where they are sealed."""
    records = {name: base64.b64decode(node_key.headers[name]) for name in _DEKS if name in node_key.headers}
    if not node_key.sealed:
        return {name: record[2:] for name, record in records.items()}
    if not records:
        raise BadArchive(_OPEN, "it is encrypted, but has no raft-dek header", _DAMAGED)
    try:
        return {name: RaftKeys([key]).open(Region.of(record)).octets() for name, record in records.items()}
    except (DecryptionFailed, ValueError):  # which another length of the key is
        name = fingerprint(key)
        remedy = "Use the unlock key that was current on this manager when the backup was made"
        cause = say.text("the unlock key {} does not match", say.key(name))
        raise WrongKey(_OPEN, cause, remedy, fingerprint=name) from None


def _private_key(node_key: NodeKey, key: bytes | None) -> t.Any:
    """Load the private key. It is passed as DER, because cryptography before 42 cannot read a PEM block with such headers."""
    require_cryptography(_OPEN)
    try:
        return serialization.load_der_private_key(node_key.body, password=key if node_key.sealed else None)
    except (ValueError, TypeError, UnsupportedAlgorithm):
        raise BadArchive(_OPEN, "its PKCS#8 body is damaged, though its raft-dek is not", _DAMAGED) from None
