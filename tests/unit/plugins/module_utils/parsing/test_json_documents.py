# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits are those of docs/reference/archive_format.md."""

from __future__ import annotations

import dataclasses
import enum
import json
import typing as t

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.parsing import json_documents
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.json_documents import (
    BadJson,
    LimitedBuffer,
    OversizedJson,
    parse_json,
    read_json,
)


class Colour(enum.Enum):
    RED = "red"


@dataclasses.dataclass
class Part:
    colour: Colour
    sizes: tuple[int, ...] = ()


@dataclasses.dataclass
class Whole:
    parts: list[Part]
    notes: dict[str, t.Any] = dataclasses.field(default_factory=dict)


@pytest.mark.parametrize(
    ("shape", "accepted", "refused"),
    [
        (int, [0, -1, 2**64], [True, 1.5, "1", None]),
        (float, [1, 1.5], [False, "1"]),
        ((str, None), ["", None], [0, []]),
        ([str], [[], ["a"]], ["a", {}, ["a", 1]]),
        ({str: [int]}, [{}, {"a": [1]}], [[], {"a": [1], "b": 1}]),
        ({"a": int, "b?": str}, [{"a": 1}, {"a": 1, "b": "", "c": 0}], [{"b": ""}, {"a": 1, "b": None}, [1]]),
        (
            Whole,
            [{"parts": []}, {"parts": [{"colour": "red", "sizes": [1]}], "notes": {"a": None}}],
            [{}, {"parts": [{}]}, {"parts": [{"colour": "red", "sizes": ["1"]}]}, {"parts": [], "notes": []}],
        ),
    ],
)
def test_a_document_must_have_its_shape(shape, accepted, refused):
    for document in accepted:
        assert parse_json(json.dumps(document), shape, "it") == document
    for document in refused:
        with pytest.raises(BadJson):
            parse_json(json.dumps(document), shape, "it")


@pytest.mark.parametrize(
    "content",
    [b"", b"[1", b"note\n[]", b"[] []", b'"\xff"', b"1e999", b"NaN", b"-Infinity", b"9" * 400, b"[" * 200_000],
    ids=lambda content: repr(content[:12]),
)
def test_malformed_text_is_damage(content):
    with pytest.raises(BadJson, match="Could not read the record"):
        parse_json(content, object, "the record")


@pytest.mark.parametrize(("opening", "closing"), [("[", "]"), ('{"a":', "}")])
def test_100_levels_are_the_limit(opening, closing):
    assert parse_json(f"[[], {opening * 99}0{closing * 99}]", list, "it")
    with pytest.raises(BadJson, match="more than 100 levels"):
        parse_json(f"{opening * 101}0{closing * 101}", object, "it")


def test_brackets_in_a_text_are_no_nesting():
    assert parse_json(json.dumps("[" * 1000), str, "it") == "[" * 1000


def test_an_error_names_the_field_and_quotes_nothing():
    with pytest.raises(BadJson, match=r"its field keys\.age is") as caught:
        parse_json('{"keys": {"SECRET": {"age": "SECRET"}}}', {"keys": {str: {"age": int}}}, "it")
    assert "SECRET" not in str(caught.value)


def test_a_file_of_any_size_is_refused_after_64_mib_and_is_not_called_damaged(tmp_path):
    with (tmp_path / "record").open("wb") as file:
        file.truncate(2 << 30)
    with pytest.raises(OversizedJson, match="record: it is larger than the limit of 64 MiB") as caught:
        read_json(tmp_path / "record", object)
    assert not isinstance(caught.value, ValueError)


def test_a_lack_of_memory_is_not_called_damage(monkeypatch):
    def exhaust(text):
        raise MemoryError

    monkeypatch.setattr(json_documents._DECODER, "decode", exhaust)
    with pytest.raises(OversizedJson, match="memory"):
        parse_json("[]", list, "it")


def test_a_buffer_takes_exactly_its_limit():
    buffer = LimitedBuffer("it", 4)
    buffer.write(b"1234")
    with pytest.raises(OversizedJson):
        buffer.write(b"5")
