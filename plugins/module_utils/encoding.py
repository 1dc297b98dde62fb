# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn typed values into the JSON of a task result. plugin_utils/framework/planning/decoding.py reads them back."""

from __future__ import annotations

import dataclasses
import enum
import typing as t
from collections.abc import Mapping
from pathlib import PurePath

#: A JSON object, such as a spec of the Engine API or the result of a task.
Json = dict[str, t.Any]
#: Field metadata: the key is left out of the JSON while the value is None.
OMIT_NONE = {"omit_none": True}


def key_of(field: dataclasses.Field[t.Any]) -> str:
    """Return the JSON key of a field. A key that is a Python keyword has a trailing underscore in the field's name."""
    return field.name.rstrip("_")


def encode(value: t.Any) -> t.Any:
    """Return a value as JSON. A class whose JSON differs from its fields defines `to_json`."""
    if hasattr(value, "to_json"):
        return value.to_json()
    if dataclasses.is_dataclass(value):
        encoded = {}
        for field in dataclasses.fields(value):
            content = getattr(value, field.name)
            if content is not None or not field.metadata.get("omit_none"):
                encoded[key_of(field)] = encode(content)
        return encoded
    if isinstance(value, Mapping):
        return {key: encode(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [encode(item) for item in value]
    if isinstance(value, (set, frozenset)):
        return [encode(item) for item in sorted(value)]
    if isinstance(value, enum.Enum):
        return value.value
    return str(value) if isinstance(value, PurePath) else value
