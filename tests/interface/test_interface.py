# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection still offers the current names of the last release."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from describe import describe, read_record

HERE = Path(__file__).parent
RECORDS = sorted((HERE / "released").glob("*.txt"))
EXCEPTIONS = yaml.safe_load((HERE / "exceptions.yml").read_text())
#: For each type of an option, the other types that accept all of its values.
WIDER_TYPES = {"str": ("path", "list"), "path": ("str",), "int": ("float",)}


@pytest.fixture(scope="module")
def current(collections_path):
    return describe(collections_path)


def incompatibilities(released, current):
    """Return what would break a user of the released interface."""
    found = []
    for name, before in released.items():
        if name in current:
            found += [f"{name}: {change}" for change in _changes(name, before, current[name])]
        else:
            found.append(f"{name}: missing")
    for name, now in current.items():
        owner = name.rpartition("." if "." in name else " option ")[0]
        if now.get("required") and owner in released and not released.get(name, {}).get("required"):
            found.append(f"{name}: newly required")
    return found


def _changes(name, before, now):
    wider = ("raw", "any", *WIDER_TYPES.get(before.get("type"), ())) if " option " in name else ()
    if now.get("type") not in (before.get("type"), *wider):
        yield "type changed"
    if "choices" in now and not set(before.get("choices", [None])) <= set(now["choices"]):
        yield "choice removed"
    if "default" in before and now.get("default") != before["default"]:
        yield "default changed"


@pytest.mark.parametrize("record", RECORDS, ids=lambda path: path.stem)
def test_released_interface_is_still_offered(record, current):
    found = incompatibilities(read_record(record), current)
    unexplained = [problem for problem in found if problem not in EXCEPTIONS["changes"]]
    assert not unexplained, "\n".join(unexplained)


def test_every_exception_is_needed(current):
    found = {problem for record in RECORDS for problem in incompatibilities(read_record(record), current)}
    assert set(EXCEPTIONS["changes"]) <= found


@pytest.mark.parametrize(
    ("before", "now", "expected"),
    [
        ({"type": "int"}, None, "missing"),
        ({"type": "list"}, {"type": "str"}, "type changed"),
        ({"choices": ["a", "b"]}, {"choices": ["a"]}, "choice removed"),
        ({}, {"choices": ["a"]}, "choice removed"),
        ({"default": 1}, {"default": 2}, "default changed"),
        (None, {"required": True}, "newly required"),
    ],
)
def test_comparison_detects_a_break(before, now, expected):
    def interface(option):
        return {"module m": {}} | ({} if option is None else {"module m option o": option})

    assert incompatibilities(interface(before), interface(now)) == [f"module m option o: {expected}"]
