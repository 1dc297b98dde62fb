# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""CRC-32C (Castagnoli), the checksum of etcd's WAL and snapshots.

The `crc32c` package computes it when it is installed. Python itself has no such function: zlib's CRC-32 is another
polynomial.
"""

from __future__ import annotations

import functools

from ..host.software import private_environment

private_environment.activate()

try:
    from crc32c import crc32c as _package_crc32c

    HAS_CRC32C = True
except Exception:  # a broken library can raise anything
    HAS_CRC32C = False

_POLYNOMIAL = 0x82F63B78  # reflected
_ALL_ONES = 0xFFFFFFFF
_BLOCK = 1024  # bytes


def crc32c(data: bytes, value: int = 0) -> int:
    """The CRC-32C of data that follows data whose CRC-32C is `value`."""
    if HAS_CRC32C:
        return int(_package_crc32c(data, value))
    register = value ^ _ALL_ONES
    if len(data) > 3 * _BLOCK:
        data = _folded(data, register)
        register = 0
    return _advance(register, data) ^ _ALL_ONES


def _advance(register: int, data: bytes) -> int:
    """The CRC register after processing these bytes."""
    table = _table()
    for byte in data:
        register = table[(register ^ byte) & 0xFF] ^ (register >> 8)
    return register


@functools.cache
def _table() -> tuple[int, ...]:
    """The lookup table of the bytewise CRC algorithm."""
    table = []
    for byte in range(256):
        register = byte
        for dummy in range(8):
            register = (register >> 1) ^ (_POLYNOMIAL if register & 1 else 0)
        table.append(register)
    return tuple(table)


def _folded(data: bytes, register: int) -> bytes:
    """Reduce long data to a few blocks that, starting from a zero register, give the same CRC.

    A CRC is linear: a byte does to the register what four other bytes would do a block later. So each block is laid
    over the next one by exclusive or, in long integers, and bytes.translate() finds the four bytes for all of its bytes.
    """
    tables = _fold_tables()
    place = 0
    carried = register
    while len(data) - place > 2 * _BLOCK + 2:  # what is carried is three bytes longer than a block
        block = int.from_bytes(data[place : place + _BLOCK], "little") ^ carried
        place += _BLOCK
        octets = block.to_bytes(_BLOCK + 4, "little")
        carried = int.from_bytes(octets[_BLOCK:], "little")
        for number, table in enumerate(tables):
            carried ^= int.from_bytes(octets[:_BLOCK].translate(table), "little") << 8 * number
    rest = data[place:]
    return (int.from_bytes(rest, "little") ^ carried).to_bytes(len(rest), "little")


@functools.cache
def _fold_tables() -> tuple[bytes, ...]:
    """For each byte value, the four bytes with the same effect on the CRC one block later, low byte first."""
    registers = [0]
    for byte in range(1, 256):
        highest = 1 << byte.bit_length() - 1
        rest = byte ^ highest
        registers.append(
            registers[highest] ^ registers[rest] if rest else _advance(0, bytes([byte]) + bytes(_BLOCK - 1))
        )
    tables = []
    for shift in (0, 8, 16, 24):
        tables.append(bytes(register >> shift & 0xFF for register in registers))
    return tuple(tables)
