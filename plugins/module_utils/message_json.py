# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pass messages through the result of a task, in which they are plain strings with their structure beside them."""

from __future__ import annotations

import contextlib
import json
import typing as t
from collections.abc import Mapping

from .encoding import Json
from .message import Kind, Message, Severity
from .parsing.json_documents import BadJson, parse_json

#: Key in a result: the severity of each warning and error in it, by its path, such as /copies/0/lines/2.
SEVERITIES = "severities"
#: Key in a result: the outline of each message, by its path. That is a list with its kind, the length of each plain
#: part and the outline of each other part, as one line of JSON. It repeats no text, and so no secret.
OUTLINES = "outlines"


def pack(result: t.Mapping[str, t.Any], convert: t.Callable[[Message], str] = lambda message: message) -> Json:
    """Return an encoded result with plain strings for its messages, after `convert`. unpack() reverses that."""
    beside: dict[str, Json] = {SEVERITIES: {}, OUTLINES: {}}

    def packed(value: t.Any, path: str) -> t.Any:
        if isinstance(value, dict):
            return {
                str(key) if isinstance(key, Message) else key: packed(item, f"{path}/{key}")
                for key, item in value.items()
            }
        if isinstance(value, list):
            return [packed(item, f"{path}/{index}") for index, item in enumerate(value)]
        if not isinstance(value, Message):
            return value
        if value.severity is not Severity.INFO:
            beside[SEVERITIES][path] = value.severity.value
        converted = convert(value)
        beside[OUTLINES][path] = json.dumps(_outline(converted), separators=(",", ":"))
        return str(converted)

    return {**packed(dict(result), ""), **{key: found for key, found in beside.items() if found}}


def unpack(result: t.Mapping[str, t.Any]) -> Json:
    """Return a result whose strings are messages again. One that was changed on the way keeps only its severity."""
    outlines = result.get(OUTLINES) or {}
    severities = result.get(SEVERITIES) or {}
    on_the_way = {
        "/".join(path.split("/")[: depth + 1])
        for path in (*outlines, *severities)
        for depth in range(path.count("/") + 1)
    }

    def unpacked(value: t.Any, path: str) -> t.Any:
        if path not in on_the_way:
            return value
        if isinstance(value, Mapping):
            return {key: unpacked(item, f"{path}/{key}") for key, item in value.items()}
        if isinstance(value, list):
            return [unpacked(item, f"{path}/{index}") for index, item in enumerate(value)]
        if not isinstance(value, str):
            return value
        message = _restored(value, outlines.get(path, ""))
        message.severity = Severity(severities.get(path, Severity.INFO.value))
        return message

    return {key: unpacked(item, f"/{key}") for key, item in result.items() if key not in (OUTLINES, SEVERITIES)}


def _restored(text: str, written: str) -> Message:
    """Rebuild a message from its outline. One that is damaged or does not fit leaves the text as it is."""
    with contextlib.suppress(BadJson, LookupError, TypeError, ValueError):
        outline = parse_json(written, list, "the outline of a message")
        if _length(outline) == len(text):
            return _built(text, outline)
    return Message.of(Kind.TEXT, text)


def _outline(text: str) -> t.Any:
    return [text.kind.value, *map(_outline, text.parts)] if isinstance(text, Message) else len(text)


def _length(outline: t.Any) -> int:
    return outline if isinstance(outline, int) else sum(map(_length, outline[1:]))


def _built(text: str, outline: t.Any) -> Message:
    parts = []
    for inner in outline[1:]:
        part = text[: _length(inner)]
        text = text[len(part) :]
        parts.append(part if isinstance(inner, int) else _built(part, inner))
    return Message.of(Kind(outline[0]), *parts)
