# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read JSON from files, labels, repositories and programs, within the limits of docs/reference/archive_format.md.

A shape says what the caller relies on:

    str, int, bool, list, dict  a value of this type. float allows any number, None only null, and object anything
    [shape]                     a list of these
    {str: shape}                an object with any keys
    {"a": shape, "b?": shape}   an object with the field a, and optionally b. Other fields are ignored
    (shape, shape)              one of these
    a dataclass                 an object with its fields; those with a default are optional

No error quotes a document, because it may contain a secret.
"""

from __future__ import annotations

import dataclasses
import enum
import functools
import io
import json
import math
import shutil
import typing as t
from pathlib import Path

from .. import say
from ..errors import SwarmError
from ..listing import mebibytes_text

#: Bytes of a file, a label, or a line that a program prints.
DOCUMENT_SIZE = 64 << 20
#: Bytes of a document in a repository, or of a whole reply of restic, which lists a snapshot in about 1 kB.
REPLY_SIZE = 512 << 20
#: Levels of lists and objects.
DEPTH = 100
_LONGEST_INTEGER = 40
_TOO_DEEP = f"it is nested more than {DEPTH} levels deep"
_NO_MEMORY = "it does not fit into the memory of this host"


class BadJson(SwarmError, ValueError):
    """A document is damaged: it is not JSON, or not of its shape."""

    remedy = "Replace it with an undamaged copy"


class OversizedJson(SwarmError):
    """A document is too large to read. It may be sound, so this is no BadJson: it proves neither damage nor absence."""

    remedy = "Check what has written it. If it is a listing of snapshots, remove old ones with restic forget"


class LimitedBuffer(io.BytesIO):
    """Collects a document, and raises OversizedJson as soon as that exceeds the limit."""

    def __init__(self, source: str, limit: int) -> None:
        super().__init__()
        self._source = source
        self._limit = limit

    def write(self, chunk: t.Any) -> int:
        require_size(self.tell() + len(chunk), self._source, self._limit)
        try:
            return super().write(chunk)
        except MemoryError:
            raise OversizedJson(f"read {self._source}", _NO_MEMORY) from None


def require_size(size: int, source: str, limit: int = DOCUMENT_SIZE) -> None:
    """Raise OversizedJson if a document has more bytes than the limit."""
    if size > limit:
        raise OversizedJson(f"read {source}", f"it is larger than the limit of {mebibytes_text(limit)}")


def read_json(path: Path, shape: t.Any) -> t.Any:
    """Read a JSON file, and check its shape. Raises OSError, BadJson or OversizedJson."""
    with path.open("rb") as file:
        return load_json(file, shape, str(path))


def load_json(stream: t.IO[bytes], shape: t.Any, source: str, limit: int = DOCUMENT_SIZE) -> t.Any:
    """Read JSON from the rest of a stream, up to the limit, and check its shape. Raises OSError, BadJson or OversizedJson."""
    content = LimitedBuffer(source, limit)
    shutil.copyfileobj(stream, content)
    return parse_json(content.getvalue(), shape, source, limit)


def parse_json(content: bytes | str, shape: t.Any, source: str, limit: int = DOCUMENT_SIZE) -> t.Any:
    """Parse JSON in UTF-8, and check its shape. `source` names the document in errors. Raises BadJson or OversizedJson."""
    require_size(len(content), source, limit)
    try:
        text = content if isinstance(content, str) else content.decode("utf-8")
        document = _DECODER.decode(text)
        is_too_deep = text.count("[") + text.count("{") > DEPTH and _is_too_deep(document)
    except UnicodeDecodeError:
        raise BadJson(f"read {source}", "it is not JSON in UTF-8") from None
    except ValueError as error:
        raise BadJson(f"read {source}", say.text("it is not JSON ({})", say.quoted(error))) from None
    except RecursionError:
        is_too_deep = True
    except MemoryError:
        raise OversizedJson(f"read {source}", _NO_MEMORY) from None
    if is_too_deep:
        raise BadJson(f"read {source}", _TOO_DEEP)
    require_shape(document, shape, source)
    return document


def require_shape(document: t.Any, shape: t.Any, source: str) -> None:
    """Raise BadJson unless a parsed document has the given shape, such as the shape of the document's own format version."""
    fields = _find_mismatch(document, shape)
    if fields:
        raise BadJson(f"read {source}", f"its field {'.'.join(fields)} is missing or of the wrong type")
    if fields is not None:
        raise BadJson(f"read {source}", "it does not have the expected structure")


def _find_mismatch(value: t.Any, shape: t.Any) -> list[str] | None:
    """Return the field names that lead to the first value which does not fit the shape; None if all values fit."""
    if shape is object or shape is type(value) or (shape is None and value is None):
        return None
    if shape is float:
        return _find_mismatch(value, int)
    if isinstance(shape, tuple):
        mismatches = [_find_mismatch(value, alternative) for alternative in shape]
        return None if None in mismatches else mismatches[0]
    if isinstance(shape, list) and isinstance(value, list):
        return _find_in_items(value, shape[0])
    if isinstance(shape, dict) and isinstance(value, dict):
        return _find_in_items(value.values(), shape[str]) if str in shape else _find_in_fields(value, shape)
    if dataclasses.is_dataclass(shape):
        return _find_mismatch(value, _shape_of(t.cast(t.Hashable, shape)))
    return []


def _find_in_items(items: t.Iterable[t.Any], shape: t.Any) -> list[str] | None:
    for item in items:
        mismatch = _find_mismatch(item, shape)
        if mismatch is not None:
            return mismatch
    return None


def _find_in_fields(value: t.Mapping[str, t.Any], shapes: t.Mapping[str, t.Any]) -> list[str] | None:
    for key, shape in shapes.items():
        name = key.rstrip("?")
        if name in value:
            mismatch = _find_mismatch(value[name], shape)
            if mismatch is not None:
                return [name, *mismatch]
        elif name == key:
            return [name]
    return None


@functools.cache
def _shape_of(annotation: t.Any) -> t.Any:
    """Translate a dataclass, or the annotation of one of its fields, into a shape."""
    if dataclasses.is_dataclass(annotation):
        annotations = t.get_type_hints(annotation)
        shapes = {}
        for field in dataclasses.fields(annotation):
            is_required = field.default is dataclasses.MISSING and field.default_factory is dataclasses.MISSING
            shapes[field.name if is_required else f"{field.name}?"] = _shape_of(annotations[field.name])
        return shapes
    if t.get_origin(annotation) in (list, tuple):
        return [_shape_of(t.get_args(annotation)[0])]
    if t.get_origin(annotation) is dict:
        return {str: _shape_of(t.get_args(annotation)[1])}
    if annotation is t.Any:
        return object
    return str if issubclass(annotation, enum.Enum) else annotation


def _is_too_deep(document: t.Any) -> bool:
    level: list[t.Any] = [[document]]
    for dummy in range(DEPTH + 1):
        below = []
        for container in level:
            items = container.values() if isinstance(container, dict) else container
            below += [item for item in items if isinstance(item, (dict, list))]
        level = below
    return bool(level)


def _parse_integer(text: str) -> int:
    if len(text) > _LONGEST_INTEGER:
        raise ValueError("a number is out of range")
    return int(text)


def _parse_float(text: str) -> float:
    number = float(text)
    if not math.isfinite(number):
        raise ValueError("a number is out of range")
    return number


_DECODER = json.JSONDecoder(parse_int=_parse_integer, parse_float=_parse_float, parse_constant=_parse_float)
