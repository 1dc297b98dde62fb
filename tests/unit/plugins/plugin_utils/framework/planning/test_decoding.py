# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
import typing as t

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import OMIT_NONE, encode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.completion import complete
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import BadResult, decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.outcome import Outcome


@dataclasses.dataclass
class Copy:
    path: str
    seconds: float | None


@dataclasses.dataclass
class Backup:
    copies: list[Copy]
    from_: t.Literal["hot", "cold"]
    labels: dict[str, str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)


JSON = {"copies": [{"path": "/a", "seconds": None}, {"path": "/b", "seconds": 2}], "from": "cold"}
VALUE = Backup([Copy("/a", None), Copy("/b", 2)], "cold")


def test_values_and_json_correspond():
    assert encode(VALUE) == JSON
    assert decode(Backup, {**JSON, "changed": True}) == VALUE


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"copies": [{"path": "/a"}]}, "Backup.copies[0].seconds: the field is missing"),
        ({"copies": "hunter2"}, "Backup.copies: expected list, got str"),
        ({"from": "hunter2"}, "Backup.from: expected one of hot, cold"),
        ({"labels": {"zone": 1}}, "Backup.labels.zone: expected str, got int"),
    ],
)
def test_a_mismatch_is_named_without_its_value(change, message):
    with pytest.raises(BadResult) as caught:
        decode(Backup, {**JSON, **change})
    assert message in str(caught.value)
    assert "hunter2" not in str(caught.value)


def test_partial_input_is_completed():
    assert decode(Backup, complete(Backup, {"copies": [{}]})) == Backup([Copy("", None)], "hot")


def test_strings_keep_their_marking():
    class Untrusted(str):
        pass

    copy = decode(Copy, {"path": Untrusted("/a"), "seconds": 1})
    assert isinstance(encode(copy)["path"], Untrusted)


def test_a_failed_loop_has_the_cause_and_the_values_of_its_items():
    results = [{**JSON, "item": "m1"}, {"failed": True, "msg": "The disk is full.", "item": "m2"}]
    outcome = Outcome(Backup, {"failed": True, "msg": "One or more items failed", "results": results})
    assert (outcome.value, outcome.cause) == (None, "The disk is full")
    assert [(item.loop_item(str), item.value) for item in outcome.items] == [("m1", VALUE), ("m2", None)]


def test_the_results_of_dnf_are_not_taken_for_a_loop():
    assert (
        Outcome(object, {"failed": True, "msg": "Depsolve Error", "results": ["Installed: x"]}).cause
        == "Depsolve Error"
    )
