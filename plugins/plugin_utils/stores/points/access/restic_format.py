# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypt and decrypt the files of a restic repository, as its design document describes them. Pure.

restic itself cannot write a key without half a second of scrypt, nor show a reader only some of its snapshots.
"""

import base64
import hashlib
import hmac
import json
import secrets
import typing as t

from .....module_utils.encoding import Json
from .....module_utils.errors import SwarmError
from .....module_utils.parsing.json_documents import REPLY_SIZE, parse_json

try:
    from compression import zstd

    from cryptography.exceptions import InvalidSignature
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
    from cryptography.hazmat.primitives.poly1305 import Poly1305
except ImportError:  # ansible-core needs cryptography, but ansible-test imports this file without it
    pass

#: What restic key list shows as the user of a key without stretching. The number is the version of this format.
QUICK = "quorate-swarm-quick-1"
#: The smallest parameters of scrypt that restic accepts, and those that it chooses on a usual server.
_QUICK_STRETCHING = {"N": 2, "r": 1, "p": 1}
_STRETCHING = {"N": 32768, "r": 8, "p": 5}
#: Bytes. A node with direct access can write a key file, and must not choose what the controller spends on it.
_MOST_MEMORY = 256 << 20
_MOST_WORK = 1 << 24
_BLOCK = 16
_KEY_FILE = {"N": int, "r": int, "p": int, "salt": str, "data": str}
_DEGREE = 53


class Undecryptable(ValueError):
    """The content is damaged, or has another key."""


class Key:
    """The keys for AES-256 in counter mode, and for Poly1305-AES."""

    def __init__(self, material: bytes) -> None:
        self._encryption = material[:32]
        self._k = material[32:48]
        self._r = material[48:]

    @classmethod
    def generate(cls) -> t.Self:
        return cls(secrets.token_bytes(64))

    @classmethod
    def parse(cls, text: bytes) -> t.Self:
        """Parse the output of restic cat masterkey."""
        fields = parse_json(text, {"encrypt": str, "mac": {"k": str, "r": str}}, "a master key")
        return cls(b"".join(map(base64.b64decode, (fields["encrypt"], fields["mac"]["k"], fields["mac"]["r"]))))

    def to_bytes(self) -> bytes:
        """Serialize the key in the format of parse()."""
        mac = {"k": _base64(self._k), "r": _base64(self._r)}
        return json.dumps({"encrypt": _base64(self._encryption), "mac": mac}).encode()

    def encrypt(self, plaintext: bytes, nonce: bytes = b"") -> bytes:
        nonce = nonce or secrets.token_bytes(_BLOCK)
        ciphertext = _counter_mode(self._encryption, nonce, plaintext)
        return b"".join((nonce, ciphertext, Poly1305.generate_tag(self._one_time_key(nonce), ciphertext)))

    def decrypt(self, sealed: bytes) -> bytes:
        """Return the plaintext. Raises Undecryptable."""
        nonce = sealed[:_BLOCK]
        ciphertext = sealed[_BLOCK:-_BLOCK]
        try:
            Poly1305.verify_tag(self._one_time_key(nonce), ciphertext, sealed[-_BLOCK:])
        except InvalidSignature, ValueError:
            raise Undecryptable from None
        return _counter_mode(self._encryption, nonce, ciphertext)

    def _one_time_key(self, nonce: bytes) -> bytes:
        return self._r + _counter_mode(self._k, nonce, bytes(_BLOCK))


def file_name(content: bytes) -> str:
    """Return the name that a file with this content has in a repository."""
    return hashlib.sha256(content).hexdigest()


def key_file(master: Key, password: str, *, is_quick: bool, is_spare: bool = False) -> bytes:
    """Build a restic key file: the master key, encrypted with a password. A quick key's password must be random, or already stretched.

    Salt and nonce are derived from both, so a repository always gets the same file. Parallel backups therefore add one
    key, and the next backup replaces a damaged one without having to guess whose it was.
    """
    secret = master.to_bytes()
    salt = hmac.digest(password.encode(), (b"spare" if is_spare else b"salt") + secret, "sha512")
    nonce = hmac.digest(password.encode(), b"nonce" + secret, "sha256")[:_BLOCK]
    stretching = _QUICK_STRETCHING if is_quick else _STRETCHING
    fields = {
        "username": QUICK if is_quick else "quorate-swarm",
        "kdf": "scrypt",
        **stretching,
        "salt": _base64(salt),
        "data": _base64(_stretched(password, salt, stretching).encrypt(secret, nonce)),
    }
    return json.dumps(fields).encode()


def store_keys(master: Key, password: str) -> list[bytes]:
    """Return the key files of a store. There are two, so that one bad file does not cost all its data."""
    return [key_file(master, password, is_quick=True, is_spare=is_spare) for is_spare in (False, True)]


def is_quick_key(content: bytes) -> bool:
    return content.startswith(b'{"username": "%s"' % QUICK.encode())


def open_key_file(content: bytes, password: str) -> Key | None:
    """Decrypt the master key in a key file; None if the file is damaged, or has another password."""
    try:
        fields = parse_json(content, _KEY_FILE, "a key file")
        if not 0 < fields["N"] * fields["r"] * fields["p"] <= _MOST_WORK:
            return None
        user_key = _stretched(password, base64.b64decode(fields["salt"]), fields)
        return Key.parse(user_key.decrypt(base64.b64decode(fields["data"])))
    except SwarmError, ValueError, TypeError, KeyError:
        return None


def new_config(master: Key) -> bytes:
    """Return the file `config` of a new repository."""
    fields = {"version": 2, "id": secrets.token_hex(32), "chunker_polynomial": f"{_random_polynomial():x}"}
    return master.encrypt(json.dumps(fields).encode())


def read_document(master: Key, sealed: bytes) -> Json:
    """Decrypt and parse a snapshot or an index file. Raises Undecryptable."""
    plaintext = master.decrypt(sealed)
    is_compressed = plaintext.startswith(b"\x02")
    return parse_document(plaintext[is_compressed:], is_compressed=is_compressed)


def parse_document(content: bytes, *, is_compressed: bool) -> Json:
    """Parse a decrypted tree or file, within the limit for restic's replies. Raises Undecryptable."""
    try:
        text = zstd.ZstdDecompressor().decompress(content, max_length=REPLY_SIZE) if is_compressed else content
        return dict(parse_json(text, dict, "a file of the repository", REPLY_SIZE))
    except (zstd.ZstdError, SwarmError) as error:
        raise Undecryptable from error


def _stretched(password: str, salt: bytes, cost: t.Mapping[str, int]) -> Key:
    secret = password.encode()
    return Key(hashlib.scrypt(secret, salt=salt, n=cost["N"], r=cost["r"], p=cost["p"], maxmem=_MOST_MEMORY, dklen=64))


def _counter_mode(key: bytes, nonce: bytes, content: bytes) -> bytes:
    return Cipher(algorithms.AES(key), modes.CTR(nonce)).encryptor().update(content)


def _base64(content: bytes) -> str:
    return base64.b64encode(content).decode()


def _random_polynomial() -> int:
    """Return a random irreducible polynomial over GF(2) of degree 53, with which restic cuts files into blobs.

    For a prime degree n, Rabin's test is that the polynomial divides x^(2^n) - x, and has no factor of degree 1.
    """
    while True:
        candidate = 1 << _DEGREE | secrets.randbits(_DEGREE) | 1
        power = x = 0b10
        for dummy in range(_DEGREE):
            power = int(f"{power:b}", 4)  # squaring puts a zero between the coefficients
            while power.bit_length() > _DEGREE:
                power ^= candidate << power.bit_length() - _DEGREE - 1
        if power == x and candidate.bit_count() % 2:
            return candidate
