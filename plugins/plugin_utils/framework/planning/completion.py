# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Complete a value that a person has written by hand, so that decode() accepts it although fields are missing."""

import dataclasses
import types
import typing as t
from collections import abc

from ....module_utils.encoding import key_of
from .decoding import COLLECTIONS, MAPPINGS, UNIONS, BadResult, decode, is_required, typed_fields


def complete(kind: t.Any, value: t.Any) -> t.Any:
    """Return a copy of a value with nulls and missing fields filled with empty values. Values of a wrong type stay as they are."""
    origin = t.get_origin(kind)
    arguments = t.get_args(kind)
    if kind is t.Any:
        return value
    if value is None:
        return _empty(kind)
    if origin in UNIONS:
        return _complete_union([member for member in arguments if member is not types.NoneType], value)
    if origin in COLLECTIONS and isinstance(value, (list, tuple)):
        return [complete(arguments[0], item) for item in value]
    if origin in MAPPINGS and isinstance(value, abc.Mapping):
        return {key: complete(arguments[1], item) for key, item in value.items()}
    if dataclasses.is_dataclass(kind) and isinstance(value, abc.Mapping) and not hasattr(kind, "from_json"):
        return _complete_fields(kind, value)
    return value


def _complete_fields(kind: t.Any, value: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    completed = dict(value)
    for field, annotation in typed_fields(kind):
        key = key_of(field)
        if key in value or is_required(field):
            completed[key] = complete(annotation, value.get(key))
    return completed


def _complete_union(kinds: t.Sequence[t.Any], value: t.Any) -> t.Any:
    """Complete a value as the first of these types that it then matches."""
    for kind in kinds[:-1]:
        completed = complete(kind, value)
        try:
            decode(kind, completed, "value")
        except BadResult:
            continue
        return completed
    return complete(kinds[-1], value)


def _empty(kind: t.Any) -> t.Any:
    origin = t.get_origin(kind)
    arguments = t.get_args(kind)
    if origin in UNIONS:
        return None if types.NoneType in arguments else _empty(arguments[0])
    if origin is t.Literal:
        return arguments[0]
    if origin:
        return [] if origin in COLLECTIONS else {}
    return _empty_instance(kind) if dataclasses.is_dataclass(kind) else kind()


def _empty_instance(kind: t.Any) -> t.Any:
    """Build an empty value of a class.

    An instance instead of JSON, because the JSON of a class with from_json differs from its fields.
    """
    required = {field.name: annotation for field, annotation in typed_fields(kind) if is_required(field)}
    return kind(**{name: decode(field_type, complete(field_type, None), name) for name, field_type in required.items()})
