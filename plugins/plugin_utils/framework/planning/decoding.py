# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse JSON into the typed values that module_utils/encoding.py writes."""

import dataclasses
import enum
import functools
import types
import typing as t
from collections import abc

from ....module_utils.encoding import key_of
from ....module_utils.errors import SwarmError

#: For each annotation of a collection, the class that is built.
COLLECTIONS: dict[t.Any, type] = {list: list, abc.Sequence: list, tuple: tuple, set: set, frozenset: frozenset}
MAPPINGS = (dict, abc.Mapping)
UNIONS = (t.Union, types.UnionType)


class BadResult(SwarmError):
    """A value does not match its type. The message names the field, but never its value, which may be secret."""

    def __init__(self, path: str, problem: str) -> None:
        super().__init__(f"read {path}", problem, "Report this as a defect, unless you supplied the value yourself")


def decode[T](kind: type[T], value: t.Any, path: str = "") -> T:
    """Parse JSON into a value of the type `kind`. Unknown keys are ignored. A class whose JSON differs from its fields defines from_json.

    Args:
        kind: A dataclass, or an annotation such as list[Node].
        value: The JSON.
        path: What to call the value in an error.
    """
    return t.cast(T, _decode(kind, value, path or kind.__name__))


def _decode(kind: t.Any, value: t.Any, path: str) -> t.Any:
    origin, arguments = _parts(kind)
    if kind is t.Any:
        return value
    if origin in UNIONS:
        return _decode_union(arguments, value, path)
    if origin is t.Literal:
        if value not in arguments:
            raise BadResult(path, f"expected one of {', '.join(map(str, arguments))}")
        return value
    if origin in COLLECTIONS:
        _require((list, tuple), value, path)
        items = (_decode(arguments[0], item, f"{path}[{index}]") for index, item in enumerate(value))
        return COLLECTIONS[origin](items)
    if origin in MAPPINGS:
        _require((dict, abc.Mapping), value, path)
        return {key: _decode(arguments[1], item, f"{path}.{key}") for key, item in value.items()}
    return _decode_instance(kind, value, path)


def _decode_instance(kind: t.Any, value: t.Any, path: str) -> t.Any:
    if isinstance(value, kind):
        return value
    if hasattr(kind, "from_json"):
        try:
            return kind.from_json(value)
        except KeyError as error:
            raise BadResult(f"{path}.{error.args[0]}", "the field is missing") from None
    if dataclasses.is_dataclass(kind):
        return _decode_fields(kind, value, path)
    if issubclass(kind, enum.Enum):
        try:
            return kind(value)
        except ValueError:
            raise BadResult(path, f"expected a value of {kind.__name__}") from None
    _require((float, int) if kind is float else (kind,), value, path)
    return value


def _decode_fields(kind: t.Any, value: t.Any, path: str) -> t.Any:
    _require((dict, abc.Mapping), value, path)
    values = {}
    for field, annotation in typed_fields(kind):
        key = key_of(field)
        if key in value:
            values[field.name] = _decode(annotation, value[key], f"{path}.{key}")
        elif is_required(field):
            raise BadResult(f"{path}.{key}", "the field is missing")
    return kind(**values)


def _decode_union(kinds: tuple[t.Any, ...], value: t.Any, path: str) -> t.Any:
    if value is None and types.NoneType in kinds:
        return None
    *others, last = (kind for kind in kinds if kind is not types.NoneType)
    for kind in others:
        try:
            return _decode(kind, value, path)
        except BadResult:
            continue
    return _decode(last, value, path)


def is_required(field: dataclasses.Field[t.Any]) -> bool:
    """Whether a field has no default."""
    return field.default is dataclasses.MISSING and field.default_factory is dataclasses.MISSING


def _require(kinds: tuple[type, ...], value: t.Any, path: str) -> None:
    if not isinstance(value, kinds):
        raise BadResult(path, f"expected {kinds[0].__name__}, got {type(value).__name__}")


@functools.cache
def _parts(kind: t.Any) -> tuple[t.Any, tuple[t.Any, ...]]:
    return t.get_origin(kind), t.get_args(kind)


@functools.cache
def typed_fields(kind: t.Any) -> list[tuple[dataclasses.Field[t.Any], t.Any]]:
    """Return the fields that the constructor of a dataclass takes, each with its type."""
    annotations = t.get_type_hints(kind)
    return [(field, annotations[field.name]) for field in dataclasses.fields(kind) if field.init]
