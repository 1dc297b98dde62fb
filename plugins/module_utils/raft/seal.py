# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decrypt and encrypt the records of a raft store (NaCl secretbox), with the keys in swarm-node.key.

SwarmKit seals each log entry, and each snapshot as a whole, as MaybeEncryptedRecord{algorithm=1, data=2, nonce=3}
(moby/swarmkit manager/encryption). A snapshot is as large as the swarm, and SecretBox opens it only in one piece: a
backup with a snapshot of 500 MB then takes 2 GB, on a manager that also holds the swarm in memory. So a large box is
authenticated piece by piece, and only what is asked for is decrypted, with libsodium's XSalsa20, which PyNaCl does not
wrap. No build of PyNaCl promises that symbol, and a recovery must not depend on it, so SecretBox remains the fallback.
"""

from __future__ import annotations

import ctypes
import functools
import itertools
import os
import typing as t

from ..host.software.requirements import missing_requirement
from .protobuf import ProtobufError, Region, head, message

try:
    from nacl import _sodium
    from nacl.exceptions import CryptoError
    from nacl.secret import SecretBox

    HAS_NACL = True
except Exception:  # a broken library can raise anything
    HAS_NACL = False

try:
    from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
    from cryptography.hazmat.primitives.poly1305 import Poly1305

    HAS_POLY1305 = True
except Exception:  # a broken library can raise anything
    HAS_POLY1305 = False

_SECRETBOX = 1
_FERNET = 2
_TAG = 16  # bytes of the Poly1305 tag in front of the ciphertext
_NONCE = 24
_ONE_TIME_KEY = 32  # bytes of the key stream that are the Poly1305 key; the message is encrypted with those after it
_SALSA20_BLOCK = 64
_CHUNK = 1 << 20
_WINDOW = 1 << 14
#: A smaller box is opened in one piece, which is faster.
_LARGE = 1 << 22


class DecryptionFailed(ProtobufError):
    """None of the keys decrypts a record."""


class RaftKeys:
    """The keys of a raft store, in the order to try them: the pending one first while the key is being exchanged.

    Its repr() shows no key.
    """

    def __init__(self, keys: t.Iterable[bytes]) -> None:
        self._keys = tuple(keys)

    def open(self, record: Region) -> Region:
        """Authenticate and decrypt a record.

        A record in a file is read lazily, so the file must stay open as long as the result is in use.

        Raises:
            DecryptionFailed: Another key sealed it, or it was changed.
            ProtobufError: It is not a sealed record.
            MissingLibrary: PyNaCl is not installed.
        """
        return self.open_with_key(record)[0]

    def open_with_key(self, record: Region) -> tuple[Region, RaftKeys]:
        """Authenticate and decrypt a record, and also return the key that fits, to encrypt a replacement with."""
        require_library()
        algorithm = record.integer(1)
        data = record.part(2)
        nonce = record.part(3)
        if algorithm == _FERNET:
            raise DecryptionFailed(
                "it is encrypted with Fernet (used by FIPS builds of the engine), which is not supported"
            )
        if algorithm != _SECRETBOX or len(data) < _TAG or len(nonce) != _NONCE:
            raise ProtobufError("it is not an encrypted record")
        open_box = _open_large if len(data) >= _LARGE and _can_stream() else _open_small
        for key in self._keys:
            plain = open_box(data, nonce.octets(), key)
            if plain is not None:
                return plain, RaftKeys([key])
        raise DecryptionFailed("it cannot be decrypted with the key in swarm-node.key: they do not belong together")

    def seal(self, plain: bytes) -> bytes:
        """Encrypt the content of a log entry, as a manager does."""
        require_library()
        box = SecretBox(self._keys[-1]).encrypt(plain)
        return message((1, _SECRETBOX), (2, box.ciphertext), (3, box.nonce))

    def seal_parts(self, parts: t.Sequence[Region]) -> tuple[int, t.Iterator[bytes]]:
        """Encrypt a message that may be larger than memory. Returns the size of the record, and its pieces."""
        size = sum(map(len, parts))
        if size < _LARGE or not _can_stream():
            record = self.seal(b"".join(part.octets() for part in parts))
            return len(record), iter([record])
        nonce = os.urandom(_NONCE)
        key = self._keys[-1]
        before = message((1, _SECRETBOX)) + head(2, _TAG + size)
        after = message((3, nonce))

        def ciphertext() -> t.Iterator[bytes]:
            place = _ONE_TIME_KEY
            for piece in itertools.chain.from_iterable(part.pieces() for part in parts):
                yield _xor(piece, place, nonce, key)
                place += len(piece)

        mac = Poly1305(_xor(bytes(_ONE_TIME_KEY), 0, nonce, key))
        for piece in ciphertext():  # the tag precedes the ciphertext, so that is computed twice
            mac.update(piece)
        return len(before) + _TAG + size + len(after), itertools.chain([before, mac.finalize()], ciphertext(), [after])


def require_library() -> None:
    """Raise MissingLibrary unless PyNaCl, which decrypts the raft store, is usable."""
    if not HAS_NACL:
        raise missing_requirement("open the raft store", "nacl")


def _open_small(data: Region, nonce: bytes, key: bytes) -> Region | None:
    try:
        return Region.of(SecretBox(key).decrypt(data.octets(), nonce))
    except CryptoError:
        return None


def _open_large(data: Region, nonce: bytes, key: bytes) -> Region | None:
    """Authenticate a large secretbox in chunks; None if the key does not fit. The content is decrypted later, as it is read."""
    sealed = _Sealed(data, nonce, key)
    return Region(sealed.read, 0, len(data) - _TAG) if sealed.is_authentic() else None


class _Sealed:
    """Reads the plaintext of a large secretbox, decrypting one window at a time."""

    def __init__(self, data: Region, nonce: bytes, key: bytes) -> None:
        self._data = data
        self._nonce = nonce
        self._key = key
        self._window = b""
        self._begin = 0

    def is_authentic(self) -> bool:
        mac = Poly1305(_xor(bytes(_ONE_TIME_KEY), 0, self._nonce, self._key))
        begin = self._data.begin + _TAG
        for place in range(begin, self._data.end, _CHUNK):
            mac.update(self._data.read(place, min(place + _CHUNK, self._data.end)))
        try:
            mac.verify(self._data.read(self._data.begin, begin))
        except InvalidSignature:
            return False
        return True

    def read(self, begin: int, end: int) -> bytes:
        if begin < self._begin or end > self._begin + len(self._window):
            place = self._data.begin + _TAG + begin
            sealed = self._data.read(place, min(place + max(end - begin, _WINDOW), self._data.end))
            self._window = _xor(sealed, _ONE_TIME_KEY + begin, self._nonce, self._key)
            self._begin = begin
        return self._window[begin - self._begin : end - self._begin]


def _xor(data: bytes, place: int, nonce: bytes, key: bytes) -> bytes:
    """Encrypt or decrypt with the key stream from that byte on. The stream can be entered at each of its blocks."""
    block, offset = divmod(place, _SALSA20_BLOCK)
    result = ctypes.create_string_buffer(offset + len(data))
    _xsalsa20()(result, bytes(offset) + data, offset + len(data), nonce, block, key)
    return result.raw[offset:]


def _can_stream() -> bool:
    """Whether the libraries can decrypt a secretbox in chunks. Otherwise it is decrypted in memory as a whole."""
    if not HAS_POLY1305 or _xsalsa20() is None:
        return False
    try:
        Poly1305(bytes(_ONE_TIME_KEY))
    except UnsupportedAlgorithm:
        return False
    return True


@functools.cache
def _xsalsa20() -> t.Any:
    """Load XSalsa20 from the libsodium that PyNaCl brings or uses; None when it cannot be reached."""
    try:
        function = ctypes.CDLL(_sodium.__file__).crypto_stream_xsalsa20_xor_ic
    except (OSError, AttributeError):
        return None
    text = ctypes.c_char_p
    number = ctypes.c_uint64
    function.argtypes = [text, text, ctypes.c_ulonglong, text, number, text]
    function.restype = ctypes.c_int
    return function
