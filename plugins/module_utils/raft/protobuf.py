# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The protobuf wire format, as far as SwarmKit's files need it.

Everything here raises ProtobufError where the bytes are not the message that is asked for.
"""

from __future__ import annotations

import functools
import typing as t

_VARINT = 0
_FIXED64 = 1
_BYTES = 2
_FIXED32 = 5
_LONGEST_VARINT = 10
_PIECE = 1 << 20

Read = t.Callable[[int, int], bytes]


class ProtobufError(ValueError):
    """The bytes are not a protobuf message, or a field has another type than expected."""


def varint(data: bytes, offset: int) -> tuple[int, int]:
    """Read the varint (0 to 2^64 - 1) at an offset, and return it with the offset of the next byte."""
    value = shift = 0
    for byte in data[offset : offset + _LONGEST_VARINT]:
        offset += 1
        value |= (byte & 0x7F) << shift
        shift += 7
        if byte < 0x80 and value < 1 << 64:
            return value, offset
    raise ProtobufError("a varint is unterminated or longer than 64 bits")


def message(*fields: tuple[int, int | bytes]) -> bytes:
    """Encode a protobuf message from fields by number: non-negative integers, and bytes, which may be a message."""
    written = b""
    for number, value in fields:
        if isinstance(value, int):
            written += _number(number << 3 | _VARINT) + _number(value)
        else:
            written += head(number, len(value)) + value
    return written


def head(number: int, length: int) -> bytes:
    """Return the tag and length prefix of a length-delimited field."""
    return _number(number << 3 | _BYTES) + _number(length)


def _number(value: int) -> bytes:
    written = bytearray()
    while value > 0x7F:
        written.append(value & 0x7F | 0x80)
        value >>= 7
    return bytes([*written, value])


class Region:
    """A lazily read protobuf message or bytes field.

    So a message that is larger than memory can be walked, and a secret in it skipped without being read. A field that
    the message leaves out has the protobuf default: 0, or an empty region.

    Args:
        read: Returns the bytes between two offsets of the underlying source.
        begin: Where it begins there.
        end: Where it ends.
    """

    def __init__(self, read: Read, begin: int, end: int) -> None:
        self.read = read
        self.begin = begin
        self.end = end

    @classmethod
    def of(cls, data: bytes) -> Region:
        """Make a region over bytes in memory."""
        return cls(lambda begin, end: data[begin:end], 0, len(data))

    @classmethod
    def in_file(cls, file: t.BinaryIO, begin: int, end: int) -> Region:
        """Make a region over part of a file, which must stay open. It does not depend on the file's current position."""

        def read(begin: int, end: int) -> bytes:
            file.seek(begin)
            return file.read(end - begin)

        return cls(read, begin, end)

    def __len__(self) -> int:
        return self.end - self.begin

    def octets(self) -> bytes:
        """Read the whole region into memory. Use it only for small regions."""
        return self.read(self.begin, self.end)

    def pieces(self) -> t.Iterator[bytes]:
        """Read the region in chunks of one megabyte."""
        return (self.read(place, min(place + _PIECE, self.end)) for place in range(self.begin, self.end, _PIECE))

    def text(self) -> str:
        """Decode the region as UTF-8."""
        try:
            return self.octets().decode("utf-8")
        except UnicodeDecodeError:
            raise ProtobufError("a string is not UTF-8") from None

    def fields(self) -> t.Iterator[tuple[int, int | Region]]:
        """Yield the number and value of each field, in the order they are written: an integer, or a region for bytes."""
        place = self.begin
        while place < self.end:
            head = self.read(place, min(place + 2 * _LONGEST_VARINT, self.end))
            key, offset = varint(head, 0)
            number = key >> 3
            wire_type = key & 7
            if number == 0:
                raise ProtobufError("field number 0")
            if wire_type in (_VARINT, _BYTES):
                value, offset = varint(head, offset)
            elif wire_type not in (_FIXED64, _FIXED32):
                raise ProtobufError(f"wire type {wire_type}")
            begin = place = place + offset
            if wire_type == _VARINT:
                yield number, value
                continue
            place += value if wire_type == _BYTES else 8 if wire_type == _FIXED64 else 4
            if place > self.end:
                raise ProtobufError("a field is longer than the message")
            field = Region(self.read, begin, place)
            yield number, field if wire_type == _BYTES else int.from_bytes(field.octets(), "little")

    @functools.cached_property
    def last(self) -> dict[int, int | Region]:
        """The last value of each field, which is the effective value of a non-repeated field."""
        return dict(self.fields())

    def integer(self, number: int) -> int:
        """Return the value of the integer field with this number."""
        value = self.last.get(number, 0)
        if isinstance(value, Region):
            raise ProtobufError(f"field {number} is not a number")
        return value

    def part(self, number: int) -> Region:
        """Return the value of the message or bytes field with this number."""
        return _region(number, self.last.get(number, _EMPTY))

    def parts(self, number: int) -> t.Iterator[Region]:
        """Yield the values of a repeated field of messages or bytes."""
        return (_region(number, value) for found, value in self.fields() if found == number)

    def replaced(self, changes: t.Mapping[int, t.Sequence[int | bytes]]) -> bytes:
        """Return the message with other values for some fields, by number. A field without values is left out.

        Not for a message that has fixed-width numbers among its own fields.
        """
        fields: list[tuple[int, int | bytes]] = []
        for number, value in self.fields():
            if number not in changes:
                fields.append((number, value if isinstance(value, int) else value.octets()))
        for number, new_values in changes.items():
            fields += [(number, new_value) for new_value in new_values]
        return message(*fields)


_EMPTY = Region.of(b"")


def _region(number: int, value: int | Region) -> Region:
    if isinstance(value, int):
        raise ProtobufError(f"field {number} is not bytes")
    return value
