# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make engines exchange their member lists and network tables now, which they otherwise do on a timer.

Both requests are empty: all that an engine learns comes from another engine. The framing is that of hashicorp/memberlist
(net.go, security.go), and the request for a bulk sync that of moby libnetwork/networkdb (networkdb.proto).
"""

from __future__ import annotations

import contextlib
import os
import socket
import struct
import typing as t

from ..software.requirements import missing_requirement

try:
    from cryptography.exceptions import InvalidTag
    from cryptography.hazmat.primitives.ciphers.aead import AESGCM
except Exception:  # a broken library can raise anything
    HAS_CRYPTOGRAPHY = False
else:
    HAS_CRYPTOGRAPHY = True

#: Types of a message.
_PUSH_PULL = 6
_USER = 8
_ENCRYPTED = 10

_HEADER = struct.Struct("!BI")
_VERSION = b"\x01"
_NONCE_BYTES = 12
_TAG_BYTES = 16
#: The MessagePack form of {"Nodes": 0, "UserStateLen": 0, "Join": false}.
_NO_STATE = b"\x83\xa5Nodes\x00\xacUserStateLen\x00\xa4Join\xc2"
#: The same of {"UserMsgLen": N}, without the four bytes of N.
_USER_HEADER = b"\x81\xaaUserMsgLen\xce"
#: memberlist accepts no larger state.
_MOST_BYTES = 20 << 20
_TIMEOUT = 2.5

Address = tuple[str, int]


class Keyring:
    """The gossip keys of a swarm, the primary one first. Its repr() shows no key."""

    def __init__(self, keys: t.Sequence[bytes]) -> None:
        if not HAS_CRYPTOGRAPHY:
            raise missing_requirement("use the gossip keys", "cryptography")
        self._ciphers = [AESGCM(key) for key in keys]

    def seal(self, message: bytes) -> bytes:
        header = _HEADER.pack(_ENCRYPTED, len(_VERSION) + _NONCE_BYTES + len(message) + _TAG_BYTES)
        nonce = os.urandom(_NONCE_BYTES)
        return header + _VERSION + nonce + self._ciphers[0].encrypt(nonce, message, header)

    def open(self, sealed: bytes) -> bytes | None:
        """Decrypt a message, or return None if no key fits.

        Raises OSError for anything but a whole message in the known format.
        """
        header = sealed[: _HEADER.size]
        body = sealed[_HEADER.size :]
        is_whole = header == _HEADER.pack(_ENCRYPTED, len(body)) and len(body) > _NONCE_BYTES + _TAG_BYTES
        if not is_whole or not body.startswith(_VERSION):
            raise OSError("the answer is not a gossip message")
        nonce = body[1 : 1 + _NONCE_BYTES]
        text = body[1 + _NONCE_BYTES :]
        for cipher in self._ciphers:
            with contextlib.suppress(InvalidTag):
                return bytes(cipher.decrypt(nonce, text, header))
        return None


def introduce(keyring: Keyring, own: Address, other: Address) -> bool:
    """Hand each of two engines the other's member list. Returns False, and hands over nothing, if the other has other keys.

    An engine answers a push/pull request with a message that is itself such a request. Raises OSError.
    """
    state = _exchange(other, keyring.seal(bytes([_PUSH_PULL]) + _NO_STATE))
    if keyring.open(state) is None:
        return False
    answer = _exchange(own, state)
    _exchange(other, answer)
    return True


def send(keyring: Keyring, address: Address, message: bytes) -> None:
    """Deliver a message to the network database of an engine, and wait until it was handled. Raises OSError."""
    _exchange(address, keyring.seal(bytes([_USER]) + _USER_HEADER + struct.pack("!I", len(message)) + message))


def _exchange(address: Address, request: bytes) -> bytes:
    """Send a gossip request, and return the response. The engine closes the connection once it has acted on the request."""
    with socket.create_connection(address, timeout=_TIMEOUT) as connection, connection.makefile("rb") as stream:
        connection.sendall(request)
        return stream.read(_MOST_BYTES)
