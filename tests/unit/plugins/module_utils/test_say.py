# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages keep their values, also through a result."""

from __future__ import annotations

import copy
import json
import shlex

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.message import (
    Kind,
    Message,
    Severity,
    kind_of,
    masked,
    reason_of,
    severity_of,
    walk,
    without_remedy,
)
from ansible_collections.quorate.swarm.plugins.module_utils.message_json import pack, unpack

AWKWARD = ["two words", "it's", "$(reboot)", "{}", "{{ 7 * 7 }}", "a, b. C", "", "-e x=y", "é\n"]


def typed(text):
    return [(kind_of(part), part) for part in walk(text) if kind_of(part) is not Kind.TEXT]


@pytest.mark.parametrize("value", AWKWARD)
def test_a_value_stays_text(value):
    assert say.text("<{}> {name} {:.1f} {!r} {{}}", value, 0.26, "a", name=value) == f"<{value}> {value} 0.3 'a' {{}}"


@pytest.mark.parametrize("value", AWKWARD)
def test_a_shell_reads_each_value_of_a_command_as_one_word(value):
    inner = say.command("docker service ps {} {}", value, say.words([value, 1]))
    assert shlex.split(inner) == ["docker", "service", "ps", value, value, "1"]
    assert shlex.split(say.ad_hoc("m1", inner)) == ["ansible", "m1", "--become", "-a", inner]


@pytest.mark.parametrize(
    "change",
    [
        lambda text: "a" + text + "b",
        lambda text: (" " + text + ". ").strip().rstrip("."),
        lambda text: ("first\n" + text + "\r\nlast").splitlines()[1],
        lambda text: ("ab" + text + "cd")[1:-1],
        lambda text: say.join(", ", ["a", text]),
        lambda text: say.capitalized("on " + text),
        lambda text: say.text("{}", Refused("do it", text)),
        copy.deepcopy,
    ],
)
def test_values_survive_what_code_does_with_a_string(change):
    changed = change(say.node("db"))
    assert (Kind.NODE, "db") in typed(changed)
    assert changed == change("db")


def test_a_value_that_is_cut_is_no_longer_one():
    assert typed(say.node("db")[1:]) == []
    assert say.node("db")[0] == "d"


def test_a_name_is_not_capitalized():
    assert say.capitalized(say.text("{} is down", say.node("db"))) == "db is down"


def test_the_reason_of_an_error_is_its_cause_and_its_remedy():
    assert reason_of(str(Refused("use a: b", "it is full.", "Free space"))) == "it is full. Free space."
    assert reason_of("Could not connect: refused") == "Could not connect: refused"


def test_an_error_without_its_remedy_keeps_all_sentences_of_its_cause():
    error = str(Refused("use a: b", "it is full. It has 3 GB.", "Free space"))
    assert without_remedy(error) == "Could not use a: b: it is full. It has 3 GB"
    assert without_remedy(reason_of(error).rstrip(". ")) == "it is full. It has 3 GB"
    assert without_remedy("No key. None at all.") == "No key. None at all"


def test_a_result_has_plain_strings_from_which_the_messages_return():
    line = say.warning(say.text("{} is down: {}", say.node("db", "id"), say.playbook("health", {"a": "b c"})))
    packed = pack({"copies": [{"lines": ["plain", line]}], "by/key": {"a/b": say.quoted("x")}, "count": 1})
    assert not isinstance(packed["copies"][0]["lines"][1], Message)
    assert packed["severities"] == {"/copies/0/lines/1": "warning"}
    assert "down" not in json.dumps(packed["outlines"])
    result = unpack(json.loads(json.dumps(packed)))
    assert result == {"copies": [{"lines": ["plain", line]}], "by/key": {"a/b": "x"}, "count": 1}
    assert typed(result["copies"][0]["lines"][1]) == typed(line)
    assert severity_of(result["copies"][0]["lines"][1]) is Severity.WARNING
    assert kind_of(result["by/key"]["a/b"]) is Kind.QUOTED


def test_a_line_in_which_a_secret_was_masked_keeps_its_text_and_its_severity():
    packed = pack({"msg": say.failed(say.node("db") + " has hunter2")})
    masked = unpack({**packed, "msg": "FAILED: db has ********"})["msg"]
    assert (masked, severity_of(masked), typed(masked)) == ("FAILED: db has ********", Severity.ERROR, [])


def test_a_secret_is_masked_also_if_it_spans_two_values():
    def mask(text):
        return text.replace("hunter2", "***")

    whole = masked(say.node("db") + " has hunter2", mask)
    assert (whole, typed(whole)) == ("db has ***", [(Kind.NODE, "db")])
    assert masked(say.node("hunter") + "2", mask) == "***"


@pytest.mark.parametrize("outline", ["", "[1,", "[]", "2", "[99,2]", "[1,null]", "[1,[],2]", '[1,{"a":1}]', "[1,5]"])
def test_a_damaged_outline_leaves_the_text(outline):
    text = unpack({"msg": "db", "outlines": {"/msg": outline}})["msg"]
    assert (text, typed(text)) == ("db", [])
