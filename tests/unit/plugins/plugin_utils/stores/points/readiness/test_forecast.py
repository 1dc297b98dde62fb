# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which services would return, after histories of backups."""

from __future__ import annotations

import dataclasses
import json
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.readiness import (
    RecoveryGap,
    ServiceReadiness,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.verification_record import (
    VerificationRecord,
    Verified,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.readiness.forecast import forecast
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.readiness.wording import gap_remedy, gap_text
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification import evidence
from ansible_collections.quorate.swarm.tests.unit.data_history import History, Stored
from ansible_collections.quorate.swarm.tests.unit.data_swarms import CREATED, app, copy_of, mount, point_of, use

RETURNS = ("returns", [])
NFS = {"DriverConfig": {"Name": "local", "Options": {"type": "nfs", "device": ":/export"}}}


@pytest.fixture
def swarm(tmp_path):
    made = History(tmp_path)
    made.sheet_of = lambda readiness: ""
    made.run("wiki", "m1")
    made.run("db", "w1")
    return made


def answers(readiness):
    return {one.name: (one.outcome, [gap.subject for gap in one.alarms]) for one in readiness.services}


def night(swarm, *select, **options):
    """The answer of a backup, which must be that of health too."""
    readiness = swarm.back_up(*select, **options).readiness
    assert readiness.with_tests([]) == evidence.status(swarm.catalog(), ["blue"]).swarms["blue"].readiness
    return answers(readiness)


def verify(swarm, point, result, *, is_recorded=True, subject=("id-w1", "w1", "volume", "db")):
    records = [VerificationRecord("blue", [Verified(*subject, CREATED, point, result)])]
    evidence.record(swarm.catalog(), records, check_mode=not is_recorded)
    (readiness,) = evidence.readiness_after(swarm.catalog(), ["blue"], records, [])
    return readiness


def test_a_failed_copy_is_fatal_only_without_an_older_one(swarm):
    assert night(swarm, fails=["db"]) == {"wiki": RETURNS, "db": ("will not return", ["db"])}
    assert night(swarm) == {"wiki": RETURNS, "db": RETURNS}
    assert night(swarm, fails=["db"]) == {"wiki": RETURNS, "db": ("returns with older data", ["db"])}


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, ("will not return", ["db"])),
        ({"swarm_disposable_volumes": ["db"]}, RETURNS),
        ({"swarm_shared_volumes": ["db:db"]}, RETURNS),
        ({"swarm_accepted_findings": ["recovery_gap:d*"]}, ("will not return", [])),
        ({"swarm_accepted_findings": ["recovery_gap:wiki", "node_down"]}, ("will not return", ["db"])),
    ],
)
def test_an_unselected_volume(swarm, options, expected):
    assert night(swarm, "service/wiki", **options)["db"] == expected


def test_a_narrow_backup_is_no_alarm_until_the_wide_one_has_stopped(swarm):
    night(swarm)
    assert night(swarm, "service/wiki")["db"] == ("returns with older data", [])
    assert night(swarm, "service/wiki", hours=24 * 8)["db"] == ("returns with older data", ["db"])


def test_a_task_on_an_empty_substitute_gets_its_old_data(swarm):
    night(swarm)
    swarm.remove_node("w1")
    swarm.run("db", "w2")
    assert night(swarm)["db"] == ("returns with older data", ["db"])


@pytest.mark.parametrize("source", ["proxy", "/srv/proxy"])
@pytest.mark.parametrize("has_joined_anew", [False, True])
def test_a_global_service_on_undecided_content_gets_its_old_data(swarm, source, has_joined_anew):
    del swarm.services["db"]
    swarm.run("proxy", "w1", source=source)
    swarm.apps["proxy"] = app("proxy", source, on=["w1"], is_global=True)
    night(swarm)
    for snapshot in swarm.points.stored.values() if has_joined_anew else ():  # so the point has another node ID
        snapshot["files"]["manifest.json"] = snapshot["files"]["manifest.json"].replace(b"id-w1", b"former-w1")
    swarm.data["w1"][source] = Stored("stock files", is_undecided=True)

    readiness = swarm.back_up().readiness

    (proxy,) = (service for service in readiness.services if service.name == "proxy")
    assert not any("no recovery point has" in gap.problem for gap in proxy.gaps)
    assert any(swarm.content_of(copy).startswith(source) for copy in swarm.read().copies)
    assert proxy.outcome == "returns with older data"


def test_a_silent_node_has_older_data(swarm):
    night(swarm)
    swarm.down.add("w1")
    assert night(swarm)["db"] == ("returns with older data", ["db"])


def test_each_replica_needs_its_own_copy(swarm):
    swarm.run("db", "w1", "w2")
    swarm.down.add("w2")
    assert night(swarm)["db"] == ("will not return", ["db"])


def test_a_stopped_service_raises_no_alarm(swarm):
    swarm.run("db")
    assert night(swarm, "service/wiki")["db"] == ("will not return", [])


def test_network_storage_is_a_dependency_and_system_paths_are_nothing(swarm):
    swarm.apps["db"] = app("db", mount("db", VolumeOptions=NFS), mount("/var/run/docker.sock", "/socket"))
    database = swarm.back_up().readiness.services[0]
    assert (database.outcome, database.dependencies[-1]) == ("returns", "the storage of volume db")
    assert "sock" not in str(database)


@pytest.mark.parametrize(("path", "outcome"), [("/srv/db/cache", "returns"), ("/srv/cache", "will not return")])
def test_a_disposable_path_must_come_back_with_a_directory_around_it(swarm, path, outcome):
    swarm.apps["db"] = app("db", "/srv/db", mount(path, "/cache"))
    swarm.data["w1"].update({"/srv/db": Stored("rows"), path: Stored("pages")})
    assert night(swarm, swarm_disposable_volumes=[path])["db"][0] == outcome


@pytest.mark.parametrize("path", ["/etc/timezone", "/run/agent", "/dev/ttyUSB0"])
def test_a_system_path_that_a_new_host_may_lack_is_a_dependency(swarm, path):
    swarm.apps["db"] = app("db", "db", mount(path, "/host", ReadOnly=True))
    assert f"host path {path}" in swarm.back_up().readiness.services[0].dependencies


@pytest.mark.parametrize("is_read_only", [False, True])
def test_the_remedy_for_a_disposable_path_does_not_store_it(swarm, is_read_only):
    swarm.apps["db"] = app("db", "db", mount("/srv/keys", "/keys", ReadOnly=is_read_only))
    service = swarm.back_up(swarm_disposable_volumes=["/srv/keys"]).readiness.services[0]
    (gap,) = service.gaps
    (entry,) = (word for word in gap_remedy(service, gap).split() if word.startswith("recovery_gap:"))
    assert not night(swarm, swarm_disposable_volumes=["/srv/keys"], swarm_accepted_findings=[entry])["db"][1]


def test_the_last_copy_of_a_path_that_became_disposable_is_no_older_data(swarm):
    swarm.run("db", "w1", source="/srv/logs")
    night(swarm)
    assert night(swarm, "service/*", swarm_disposable_volumes=["/srv/logs"])["db"] == RETURNS


@pytest.mark.parametrize(("is_recorded", "outcome"), [(True, "returns with older data"), (False, "will not return")])
def test_a_failed_verification_counts_as_a_restore_would_see_it(swarm, is_recorded, outcome):
    swarm.back_up()
    readiness = verify(swarm, swarm.back_up().point.id, "failed", is_recorded=is_recorded)
    assert answers(readiness) == {"wiki": RETURNS, "db": (outcome, ["db"])}


def test_a_service_that_is_newer_than_the_last_good_archive_will_not_return(swarm):
    first = swarm.back_up().point.id
    swarm.run("shop", "w2")
    archive = ("", "", "archive", "raft")
    found = answers(verify(swarm, swarm.back_up().point.id, "failed", subject=archive))
    assert found == {"wiki": RETURNS, "db": RETURNS, "shop": ("will not return", ["archive"])}
    assert not verify(swarm, first, "failed", subject=archive).returning


@pytest.mark.parametrize(("result", "tested"), [("restored", "restored, not checked"), ("checked", "checked")])
def test_only_a_check_counts_as_checked(swarm, result, tested):
    readiness = verify(swarm, swarm.back_up().point.id, result)
    assert [service.tested for service in readiness.services] == [tested, "untested"]


def test_a_verification_in_a_secondary_repository_counts_but_clears_no_failure(swarm, tmp_path):
    secondary = History(tmp_path)
    secondary.run("db", "w1")
    verify(secondary, secondary.back_up().point.id, "checked")
    point = swarm.back_up().point.id

    def tested():
        found = evidence.status(swarm.catalog(), ["blue"], [secondary.catalog().repository])
        return found.swarms["blue"].readiness.services[0].tested

    assert tested() == "checked"
    verify(swarm, point, "failed")
    assert tested() == "failed"


NEEDS_OF_VERSION_1 = """{"version": 1, "services": {"db": {"was_working": true, "dependencies": [], "data": [
    {"node_id": "id-w1", "kind": "volume", "source": "db", "template": "db", "slots": [1], "path": "", "reason": "", "remedy": ""},
    {"node_id": "id-w1", "kind": "anonymous volume at", "source": "/data/pg", "template": "", "slots": [], "path": "",
     "reason": "it hides 40 MB", "remedy": "Mount a named volume"}]}}}"""


def test_needs_of_version_1_open_and_a_point_without_needs_gives_no_answer():
    manifest = {**encode(point_of(copy_of("db", "w1", use("db", "db", 1)))), "needs": json.loads(NEEDS_OF_VERSION_1)}
    point = Point.parse(json.dumps(manifest).encode(), "")
    assert answers(forecast(ChosenPoint(point, []))) == {"db": ("will not return", ["/data/pg"])}
    assert forecast(ChosenPoint(dataclasses.replace(point, needs=None), [])).problem


def without_later_fields(value, stored):
    """Drop the empty fields that the stored value lacks."""
    if isinstance(value, dict) and isinstance(stored, dict):
        return {key: without_later_fields(own, stored.get(key)) for key, own in value.items() if own or key in stored}
    if isinstance(value, list) and isinstance(stored, list):
        return [without_later_fields(*pair) for pair in zip(value, stored, strict=True)]
    return value


def test_a_recorded_manifest_with_needs_opens_whole():
    """It is from the second backup of tests/scenarios/test_needed_files.py, after which both services were restored."""
    stored = (Path(__file__).parents[5] / "fixtures/recovery-point-2-needs-1.json").read_bytes()
    point = Point.parse(stored, "stored")
    assert answers(forecast(ChosenPoint(point, []))) == {"db": RETURNS, "web": RETURNS}
    assert [copy.source for copy in point.copies if not copy.is_optional] == ["db", "/opt/edge"]
    expected = json.loads(stored)
    for entry in (*expected["copies"], *expected["images"]):
        entry["store"] = "volumes"  # the only one before version 3
    for key in ("copies", "images", "ledger", "engines", "engine_uses", "image_origins", "standalone"):
        assert without_later_fields(encode(point)[key], expected[key]) == expected[key]


def test_older_data_is_not_given_as_the_reason_why_a_service_will_not_return():
    older = RecoveryGap("db", "volume db comes from an older point", "", is_fatal=False)
    lacking = RecoveryGap("image", "no point has its image", "")
    service = ServiceReadiness("shop", "will not return", True, [older, lacking])
    assert [gap_text(service, gap) for gap in service.gaps] == [
        "shop would get older data: volume db comes from an older point",
        "shop will not return: no point has its image",
    ]


@pytest.mark.parametrize("path", ["/srv/my files, [old]", "/srv/it's*", "/srv/fotos-für-alle"])
def test_the_printed_entry_accepts_one_gap_and_no_other(swarm, path):
    swarm.apps["db"] = app("db", "db", mount(path, "/a", ReadOnly=True), mount("/srv/keys", "/b", ReadOnly=True))
    disposable = {"swarm_disposable_volumes": ["/srv"]}
    readiness = swarm.back_up(**disposable).readiness
    service = readiness.services[0]
    (entry,) = (service.entry_accepting(gap) for gap in service.gaps if gap.subject == path)
    typed = parse_list(f"even_managers,{entry}", names=True)
    assert [gap.subject for gap in readiness.accepting(typed).services[0].alarms] == ["/srv/keys"]
