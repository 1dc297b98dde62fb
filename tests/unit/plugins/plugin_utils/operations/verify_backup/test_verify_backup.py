# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, TimedOut, failure
from ansible_collections.quorate.swarm.plugins.module_utils.restic import restic_program
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.render import RenderContext, render
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import NO_ANSWER, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.verify_backup import planner as verify_backup
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, play

LISTED = {"archives": ["/srv/c", "/srv/b", "/srv/a"], "place": "/srv"}
BOOT: dict[str, Any] = {
    "cluster_id": "blue",
    "engine_version": "28.5.2",
    "inventory": {"services": [{"id": "a"}, {"id": "b"}], "networks": [], "secrets": [{"id": "c"}], "configs": []},
    "key": "proven",
    "certificate_reissued": {"expired": "2026-01-01T00:00:00Z", "expires": "2026-04-01T00:00:00Z"},
    "steps": [{"step": "start", "seconds": 20.6}, {"step": "compare", "seconds": 0.7}],
}


def asked(name: str, answers: dict[str, Any], **options: Any) -> Play:
    """A play on the hosts m1 and m2, of which some have registered this."""
    defaults = {
        "swarm_archive": "",
        "verify_backup_host": "m1,m2",
        "newest": 0,
        "swarm_archive_on": "",
        "level": "raft",
        "swarm_metrics_directory": "/srv/metrics",
    }
    return dataclasses.replace(
        play({"m1": {}, "m2": {}}, **{**defaults, **options}), task_results={name: answers}, now=2e9
    )


def listed_on(listings: dict[str, Any], **options: Any) -> Play:
    """A play in which only these hosts run the role."""
    play = asked("listed", listings, **options)
    play.hosts = list(listings)
    return play


def test_a_host_that_has_dropped_out_is_not_passed_over() -> None:
    with pytest.raises(Refused, match="m2: the host did not answer"):
        verify_backup.plan(listed_on({"m1": LISTED, "m2": NO_ANSWER}))


def test_the_newest_archives_of_each_host_are_verified() -> None:
    listed = {"m1": LISTED}
    assert verify_backup.plan(listed_on(listed)).steps == {"m1": LISTED["archives"]}
    assert verify_backup.plan(listed_on(listed, newest=2)).steps == {"m1": ["/srv/c", "/srv/b"]}
    assert verify_backup.plan(asked("listed", {}, swarm_archive="latest")).steps == {"m1": ["latest"], "m2": ["latest"]}


def test_a_renamed_archive_is_ranked_by_its_original_name() -> None:
    older, newer = (f"swarm_blue_m1_2026010{day}T000000Z.tar.gz" for day in (1, 2))
    listed = {"m1": {"archives": [f"/srv/{older}"], "renamed": {"/srv/prod.tgz": newer}}}
    assert verify_backup.plan(listed_on(listed, newest=1)).steps == {"m1": ["/srv/prod.tgz"]}


def test_the_newest_archives_are_those_of_each_swarm() -> None:
    made = [("blue", 4), ("blue", 3), ("green", 2), ("green", 1)]
    archives = [f"/srv/swarm_{swarm}_m1_2026010{day}T000000Z.tar.gz" for swarm, day in made]
    chosen = verify_backup.plan(listed_on({"m1": {"archives": archives}}, newest=1))
    assert chosen.steps == {"m1": [archives[0], archives[2]]}


@pytest.mark.parametrize(
    ("listed", "words"),
    [
        ({"archives": [], "place": "/srv"}, "no archive was found in /srv on store"),
        (UNREACHABLE, "m1: Failed to connect"),
    ],
)
def test_nothing_to_verify_is_refused(listed: dict[str, Any], words: str) -> None:
    with pytest.raises(Refused) as refused:
        verify_backup.plan(asked("listed", {"m1": listed}, swarm_archive_on="store"))
    assert words in str(refused.value)


def recorded(found):
    return {"results": [{"item": path, "archives": [archive]} for path, archive in found.items()]}


@pytest.mark.parametrize(("manifest", "swarm"), [({"cluster": {"id": "blue"}}, "blue"), (None, "any")])
def test_the_manifest_selects_the_unlock_keys(manifest, swarm):
    read = {"m1": {"archives": [{"manifest": manifest}]}}
    assert verify_backup.host_keys(asked("manifest", read)).escrow_cluster_id == swarm


@pytest.mark.parametrize(
    "error",
    [
        restic_program.failure("dump", 1, "Fatal: 503 Service Unavailable"),
        restic_program.failure("dump", 11, "repository is already locked"),
        TimedOut("run restic dump", "timed out after 600 s"),
    ],
)
def test_a_failure_of_restic_does_not_condemn_the_archive(error):
    found = {"m1": {"results": [{"item": "/srv/a", **failure(error)}]}}
    assert verify_backup.report(asked("found", found)).failures == [f"/srv/a on m1: NOT VERIFIED: {error}"]


def test_an_archive_that_could_not_be_fetched_is_not_good():
    found = {"m1": {"results": [{"item": "/srv/a", "failed": True, "msg": "No route."}]}}
    report = verify_backup.report(asked("found", found))
    assert report.failures == ["/srv/a on m1: NOT GOOD: No route."]
    assert encode(report.archives) == [
        {"host": "m1", "path": "/srv/a", "good": False, "manifest": None, "problem": "No route."}
    ]


@pytest.mark.parametrize("manifest", [None, {"cluster": {"id": "blue"}}])
def test_a_hand_made_backup_is_good_and_has_no_metrics(manifest):
    report = verify_backup.report(asked("found", {"m1": recorded({"/srv/a": {"good": True, "manifest": manifest}})}))
    assert (report.good, report.metrics) == (True, [])


def test_archives_are_counted_and_told() -> None:
    manifest = {"cluster": {"id": "blue"}, "created": "2026-01-31T02:03:04Z"}
    good = {"good": True, "problem": None, "manifest": manifest}
    found = {
        "/srv/a": {**good, "boot": BOOT},
        "/srv/b": {**good, "boot": {**BOOT, "key": "not_needed", "certificate_reissued": None}},
        "/srv/c": {"good": False, "problem": "Could not read it.", "manifest": None},
    }
    answer = verify_backup.report(asked("found", {"m1": recorded(found), "m2": NO_ANSWER}, level="boot"))
    assert answer.lines == [
        "2 of 3 archives good at level boot",
        "/srv/a on m1: swarm blue was test-restored on engine 28.5.2 in 21 s: 2 services, 0 networks, 1 secret, 0 configs, no container, "
        "unlock key verified, node certificate reissued, it had expired at 2026-01-01T00:00:00Z",
        "/srv/b on m1: swarm blue was test-restored on engine 28.5.2 in 21 s: 2 services, 0 networks, 1 secret, 0 configs, no container",
        "/srv/c on m1: NOT GOOD: Could not read it.",
    ]
    assert answer.failures == answer.lines[-1:]
    assert answer.stats
    assert answer.stats.good is False
    assert encode(answer.stats.archives[0]) == {
        "host": "m1",
        "archive": "/srv/a",
        "cluster_id": "blue",
        "level": "boot",
        "good": True,
        "problem": None,
    }
    assert [file.file for file in answer.metrics] == ["quorate_swarm_verify_boot_blue.prom"]


def test_a_missing_key_names_the_variable_and_does_not_condemn_the_archive():
    archive = {
        "good": False,
        "error": "wrong_key",
        "problem": say.text("Add the key with fingerprint uk1:0 to {}.", say.option("unlock_keys")),
    }
    report = verify_backup.report(asked("found", {"m1": recorded({"/srv/a": archive})}))
    assert [render(line, RenderContext("verify_backup")) for line in report.failures] == [
        "/srv/a on m1: NOT VERIFIED: Add the key with fingerprint uk1:0 to swarm_unlock_keys."
    ]
