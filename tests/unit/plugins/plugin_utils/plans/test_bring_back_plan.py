# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans import bring_back
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, fleet, info, node, play

WORDS: dict[str, Any] = {"bring_back": ["stack/shop"], "swarm_archive": ""}


def entry(word: str, **changes: Any) -> dict[str, Any]:
    kind, dummy, name = word.partition("/")
    facts = {
        "time": "2026-01-31T02:03:04Z",
        "was_removed": True,
        "asked_for": True,
        "exists": False,
        "created": False,
        "differences": [],
    }
    return {"kind": f"{kind}s", "name": name, **facts, **changes}


def said(name: str, answer: dict[str, Any]) -> Any:
    return play(fleet(), said={"plan": {"m1": {"host": "m2"}}, name: {"m2": answer}}, **WORDS)


def test_one_manager_of_one_swarm_does_it() -> None:
    infos = fleet(m1=UNREACHABLE)
    assert bring_back.plan(play(infos, **WORDS)).facts == {"host": "m2", "keys_of": "blue"}
    for place, host in {"localhost": "m2", "m3": "m3", "m1": "m2"}.items():
        options = {**WORDS, "swarm_archive": "/a", "swarm_archive_on": place}
        assert bring_back.plan(play(infos, **options)).facts == {"host": host, "keys_of": "any"}
    with pytest.raises(Refused, match="--limit with one of m1, r1"):
        bring_back.plan(play(fleet(r1=info("r1", of="red", nodes=[node("r1")])), **WORDS))


def test_what_would_be_created_is_told_with_its_time() -> None:
    objects = [entry("secret/password", asked_for=False), entry("service/shop_web", was_removed=False)]
    found = bring_back.ask(said("found", {"objects": objects}))
    assert found.lines == [
        "secret password: removed at 2026-01-31 02:03:04 UTC or later; a service needs it",
        "service shop_web: as it was at 2026-01-31 02:03:04 UTC, when it changed last",
    ]
    assert found.intent.startswith("2 objects would be created again as they were: secret password, service shop_web.")
    assert found.facts == {"missing": True}


def test_what_a_service_was_is_given_back_to_it() -> None:
    changed = entry("service/web", exists=True, was_removed=False, differences=["TaskTemplate.ContainerSpec.Env"])
    found = bring_back.ask(said("found", {"objects": [changed]}))
    assert found.lines == [
        "service web: is there, and not as it was at 2026-01-31 02:03:04 UTC in TaskTemplate.ContainerSpec.Env"
    ]
    assert found.intent == "These would be set back to their version in the archive: service web."
    done = {**changed, "created": True, "differences": []}
    told = bring_back.report(said("made", {"objects": [done, changed], "failed": True, "msg": "It broke."})).lines
    assert told == ["service web: set back as it was", "service web: NOT SET BACK"]


def test_nothing_is_done_where_nothing_is_missing_or_it_cannot_be_found() -> None:
    nothing = bring_back.ask(said("found", {"objects": []}))
    assert (nothing.facts, nothing.intent) == ({"missing": False}, "")
    failed = bring_back.ask(said("found", {"failed": True, "msg": "No such name."}))
    assert (failed.failures, failed.intent) == (["No such name."], "")


def test_what_was_created_is_told_also_after_a_failure() -> None:
    objects = [
        entry("secret/a", created=True),
        entry("service/b", created=True, differences=["Mode"]),
        entry("service/c"),
    ]
    found = bring_back.report(said("made", {"objects": objects, "failed": True, "msg": "It broke."}))
    assert found.lines == [
        "secret a: created as it was",
        "service b: created as it was, but for Mode",
        "service c: NOT CREATED",
    ]
    assert found.failures == ["It broke. A second run does what is missing."]
