# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.render import RenderContext, render
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Json, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore import planner as module
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, address_of, info, node

OPTIONS: Json = {
    "at": "",
    "join": True,
    "host": "m1",
    "swarm_archive": "/srv/swarm.tar.gz",
    "swarm_expect": [],
    "swarm_interface": "",
    "allow_missing_manifest": False,
    "replace_state": False,
    "allow_other_cluster": False,
    "move_address": False,
    "lost_managers": [],
    "rotate_unlock_key": True,
    "swarm_wait_timeout": None,
    "swarm_escrow_file": "escrow.yml",
    "swarm_escrow_program": "",
}
MANIFEST: Json = {
    "cluster": {"id": "blue", "root_ca_sha256": "old"},
    "node": {"id": "id-m1"},
    "created": "2026-01-31",
    "inventory": {"nodes": [{"id": f"id-m{number}"} for number in (1, 2, 3)]},
}
MANAGERS = [{"id": f"id-{name}", "hostname": name, "address": address_of(name)} for name in ("m1", "m2")]
CHECKED: Json = {
    "cluster_id": "blue",
    "node_id": "id-m1",
    "address": address_of("m1"),
    "moved_from": None,
    "managers": MANAGERS,
    "peers": [],
    "manifest": MANIFEST,
}
FRESH = {name: info(name, "inactive") for name in ("m1", "m2")}


def play(infos: Json, *, checked: Json | None = None, **options: Any) -> Play:
    """A play on these hosts, as far as it has come with an archive, and with what swarm_restore has found."""
    read = {"manifest": MANIFEST, "error": None, "problem": None}
    options = {**OPTIONS, **options}
    earlier = {"begin": {"m1": {"host": options["host"]}}, "archive": {"m1": {"archives": [read]}}}
    found = hosts.play(infos, task_results=earlier, **options)
    task_results: Json = {**found.task_results, "checked": {"m1": checked or CHECKED}}
    if found.options["host"] in infos:
        task_results["compare"] = {"m1": {"steps": {}, **module.compare(found).result_fields()}}
    return dataclasses.replace(found, task_results=task_results)


# -- what is asked before ------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"host": ""}, "no host is named. To choose the first manager, add -e restore_host=HOST"),
        ({"host": "m7"}, "m7 is not a manager or worker of this run"),
        ({"host": "m2"}, "m2: the host cannot be reached"),
        ({"swarm_expect": [{"query": "length(nodes", "is": 3}]}, "it is not valid JMESPath"),
    ],
)
def test_options_that_make_no_sense_are_refused(options: Json, words: str) -> None:
    with pytest.raises(Refused) as refused:
        module.begin(play({"m1": FRESH["m1"], "m2": UNREACHABLE}, **options))
    assert words in str(refused.value)


def test_a_confirmed_run_must_name_its_backup() -> None:
    with pytest.raises(Refused, match="Run again without restore_confirmed"):
        module.search(play(FRESH, swarm_archive="", confirmed=True))


def test_keys_of_all_swarms_are_tried_only_where_nobody_knows_whose_archive_it_is() -> None:
    facts = module.begin(play(FRESH)).result_fields()
    assert (facts["level"], facts["keys_of"], facts["tries"]) == ("manifest", "", 40)
    facts = module.begin(play(FRESH, allow_missing_manifest=True)).result_fields()
    assert (facts["level"], facts["keys_of"]) == ("raft", "any")


# -- whether there is anything to restore --------------------------------------------------------------------------

#: The others have demoted the restored manager, so that it can join at another address.


@pytest.mark.parametrize(
    ("me", "options", "verify", "unlock"),
    [
        (info("m1", "inactive"), {}, True, False),
        (info("m1"), {}, False, False),
        (info("m1"), {"replace_state": True}, True, False),
        (info("m1", of="red"), {}, True, False),
        (info("m1", "manager", node={"id": "id-new"}), {}, True, False),
        (info("m1", "manager", node={"id": "id-new"}), {"move_address": True}, False, False),
        (info("m1", "inactive"), {"move_address": True}, True, False),
        (info("m1", "locked"), {}, True, True),
        (info("m1", "locked"), {"replace_state": True}, True, False),
    ],
)
def test_what_was_restored_stays(me: Json, options: Json, verify: bool, unlock: bool) -> None:
    """Also one that has rejoined at another address."""
    facts = module.compare(play({"m1": me, "m2": info("m2")}, **options)).result_fields()
    assert (facts["verify"], facts["unlock"], facts["cluster_id"]) == (verify, unlock, "blue")


def test_no_manager_joins_one_whose_address_is_not_on_its_host() -> None:
    me = info("m1", addresses=[])
    me["state_directory"] = {**me["state_directory"], "address": "10.0.0.99:2377"}
    (failure,) = module.compare(play({"m1": me, "m2": FRESH["m2"]}, move_address=True)).failures
    assert "raft address 10.0.0.99" in failure and "quorate.swarm.move_manager" in failure


def test_a_key_that_opens_nothing_is_named_as_it_is_typed() -> None:
    archive = {
        "manifest": None,
        "error": "wrong_key",
        "problem": say.text("Give the right one in {}.", say.option("unlock_keys")),
    }
    earlier = {"begin": {"m1": {"host": "m1"}}, "archive": {"m1": {"archives": [archive]}}}
    found = module.compare(hosts.play(FRESH, task_results=earlier, **OPTIONS))
    assert [render(line, RenderContext("restore")) for line in found.failures] == [
        "Give the right one in swarm_unlock_keys."
    ]


# -- whether it may be restored ------------------------------------------------------------------------------------


def test_it_is_restored_when_all_others_are_proven_stopped() -> None:
    found = module.plan(play({**FRESH, "m2": info("m2", "daemon_down")}))
    assert (found.through, found.restore, found.tidy) == ("m1", True, False)
    assert found.intent == "The restore will make m1 the first manager of swarm blue as it was at 2026-01-31."
    assert found.lines[0] == "verified as stopped or outside this swarm: m2"
    checked = module.plan(dataclasses.replace(play(FRESH), check=True))
    assert (checked.through, checked.restore) == ("", False)


@pytest.mark.parametrize(
    ("others", "words"),
    [
        (
            {"m2": UNREACHABLE},
            "with: -e restore_lost_managers=m2",
        ),
        ({"m2": info("m2", "quorum_lost")}, "m2: its engine runs as a member of swarm blue"),
        ({"m2": FRESH["m2"], "w1": info("w1", "locked")}, "w1: its engine runs as a member of swarm blue"),
        ({}, "manager m2 (10.0.0.12) of the swarm does not answer"),
    ],
)
def test_another_manager_that_may_be_alive(others: Json, words: str) -> None:
    with pytest.raises(Refused) as refused:
        module.plan(play({"m1": FRESH["m1"], **others}))
    assert "another manager may be alive" in str(refused.value)
    assert words in str(refused.value)


def test_a_worker_that_cannot_be_reached_needs_no_name() -> None:
    assert module.plan(play({**FRESH, "w1": UNREACHABLE})).restore


def worker(state: str = "worker", *, of: str = "blue", root_ca: str = "old") -> Json:
    disk = {"cluster_id": of, "node_id": "id-w1", "role": "worker", "root_ca_sha256": root_ca}
    return info("w1", state, of=of, state_directory=disk)


@pytest.mark.parametrize("host", ["w1", "m3"])
@pytest.mark.parametrize("state", ["pending", "error"])
def test_a_worker_is_not_fenced_whatever_its_group(host: str, state: str) -> None:
    assert module.plan(play({**FRESH, host: worker(state)})).restore


@pytest.mark.parametrize(
    ("survivor", "tokens", "words"),
    [
        (worker(root_ca="new"), [], "WARNING: the archive brings back a revoked root CA"),
        (worker(), ["manager"], "WARNING: the archive brings back a revoked manager join token"),
        (worker(), [], "The archived root CA stays valid"),
        (worker(of="red", root_ca="new"), [], "The archived root CA stays valid"),
    ],
)
def test_revoked_credentials_are_named(survivor: Json, tokens: list[str], words: str) -> None:
    lines = module.plan(play({**FRESH, "w1": survivor}, checked={**CHECKED, "revoked_join_tokens": tokens})).lines
    (line,) = (line for line in lines if "quorate.swarm.renew_trust" in line)
    assert words in line


def test_a_manager_that_moves_needs_the_archived_one_stopped_and_no_second_host() -> None:
    moved = {
        **CHECKED,
        "moved_from": "10.0.0.99",
        "node_id": "id-gone",
        "managers": [{**MANAGERS[0], "id": "id-gone", "address": "10.0.0.99"}],
    }
    found = module.plan(play({"m1": FRESH["m1"]}, checked=moved, lost_managers=["10.0.0.99"]))
    assert f"change the manager's address from 10.0.0.99 to {address_of('m1')}" in found.intent
    with pytest.raises(Refused, match="manager m1 .10.0.0.99. of the swarm does not answer"):
        module.plan(play(FRESH, checked=moved))


def refusal(state: str) -> Json:
    return {"msg": f"Could not restore: it is {state}. Set restore_replace_state.", "error_details": {"state": state}}


def test_a_host_that_may_not_be_restored_says_why() -> None:
    assert module.plan(play({**FRESH, "m1": info("m1", "quorum_lost")}, checked=refusal("quorum_lost"))).failures == [
        "Could not restore: it is quorum_lost. Set restore_replace_state."
    ]


def test_one_that_was_locked_and_is_the_restored_manager_stays() -> None:
    found = module.plan(play({"m1": info("m1", "locked"), "m2": FRESH["m2"]}, checked=refusal("manager")))
    assert (found.through, found.restore, found.tidy) == ("m1", False, True)


def test_a_second_manager_on_its_way_in_is_no_reason_to_restore_again() -> None:
    """Without it there is no quorum. The archive does not know it; the managers of a lost quorum are in the archive."""
    me = info("m1", "quorum_lost")
    infos = {"m1": me, "m2": info("m2", "pending", state_directory={"cluster_id": "blue", "node_id": "id-new"})}
    me["node"]["remote_managers"] = [{"id": "id-m1", "address": ""}, {"id": "id-new", "address": ""}]
    found = module.plan(play(infos, checked=refusal("quorum_lost")))
    assert (found.through, found.restore, found.tidy, found.failures) == (
        "m1",
        False,
        False,
        [],
    )
    me["node"]["remote_managers"] = [{"id": "id-m1", "address": ""}, {"id": "id-m2", "address": ""}]
    assert module.plan(play({**infos, "m2": info("m2", "pending")}, checked=refusal("quorum_lost"))).failures


@pytest.mark.parametrize(
    ("options", "rotated"),
    [({}, {"blue": ""}), ({"rotate_unlock_key": False}, {}), ({"swarm_escrow_file": ""}, {})],
)
def test_the_key_of_the_archive_is_rotated_where_an_escrow_keeps_the_new_one(options: Json, rotated: Json) -> None:
    found = play(FRESH, **options)
    manifest = {**MANIFEST, "autolock": True, "unlock_key_fingerprint": "uk1:0"}
    task_results: Json = {**found.task_results, "archive": {"m1": {"archives": [{"manifest": manifest}]}}}
    assert module.plan(dataclasses.replace(found, task_results=task_results)).rotate == rotated


@pytest.mark.parametrize(
    ("recorded", "rotated"), [(None, "uk1:0"), (["uk1:0"], "uk1:0"), (["uk1:1"], ["uk1:0", "uk1:1"])]
)
def test_a_repeated_run_rotates_only_the_keys_of_the_archive(recorded, rotated):
    found = play(FRESH)
    manifest = {**MANIFEST, "autolock": True, "unlock_key_fingerprint": "uk1:0"}
    task_results = {
        **found.task_results,
        "archive": {"m1": {"archives": [{"manifest": manifest}]}},
        "compare": {"m1": {**found.task_results["compare"]["m1"], "verify": False}},
        "store": {"m1": {"archives": [{"manifest": manifest, "recorded_key_fingerprints": recorded}]}},
    }
    assert module.plan(dataclasses.replace(found, task_results=task_results)).rotate == {"blue": rotated}


# -- what is said in the end ---------------------------------------------------------------------------------------


def test_expectations_that_are_not_met_are_a_failure() -> None:
    swarm = {**info("m1", nodes=[node("m1")]), "cluster": {"id": "blue", "autolock": False}}
    swarm.update({kind: [] for kind in ("services", "networks", "secrets", "configs")})
    swarm["quorum"] = {"reachable": 1, "managers": 1, "majority": 1, "can_lose": 0, "reasons": []}
    found = play(
        {"m1": info("m1")}, swarm_expect=[{"query": "length(services)", "at_least": 1, "message": "no service"}]
    )
    decided: Json = {
        "plan": {"cluster_id": "blue", "rotate": {}},
        "managers": {"through": {"host": "m1"}, "joining": {}},
    }
    task_results: Json = {name: {"m1": {"steps": {}, **facts}} for name, facts in decided.items()}
    archive = {"archive": {"m1": {"archives": [{"manifest": None}]}}}
    task_results = {
        **found.task_results,
        **task_results,
        **archive,
        "after": {"m1": swarm},
        "result": {},
        "joined": {},
        "expected": {"m1": swarm},
    }
    answer = module.report(dataclasses.replace(found, task_results=task_results, now=77))
    assert answer.failures == [
        "The swarm is restored, but it is not as expected: no service (length(services): it is 0, at least 1 is "
        "expected)"
    ]
    assert encode(answer.stats) == {
        "parked": [],
        "good": False,
        "host": "m1",
        "archive": "/srv/swarm.tar.gz",
        "cluster_id": "blue",
        "restored": False,
    }


@pytest.mark.parametrize(("tokens", "warnings"), [([], 0), (["manager"], 1)])
def test_the_report_repeats_only_a_warning_about_revoked_credentials(tokens: list[str], warnings: int) -> None:
    plan = module.plan(play(FRESH, checked={**CHECKED, "revoked_join_tokens": tokens}))
    assert sum("renew_trust" in line for line in plan.lines) == 1
    assert len(plan.trust) == warnings


@pytest.mark.parametrize("answer", [UNREACHABLE, {"archives": []}])
def test_an_archive_that_was_not_read_is_not_restored(answer):
    results = {"begin": {"m1": {"host": "m1"}}, "archive": {"m1": answer}}
    with pytest.raises(Refused, match="m1 has not answered"):
        module.compare(hosts.play(FRESH, task_results=results, **OPTIONS))
