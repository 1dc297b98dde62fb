# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verification record, and its storage by the real restic."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, CopyFailed, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import ResticProgram
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import POINTS, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.verification_record import (
    VerificationRecord,
    Verified,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification import evidence
from ansible_collections.quorate.swarm.tests.unit.programs import needs

RELEASED = (Path(__file__).parents[5] / "fixtures/released/1.0.0/data/verification.json").read_bytes()
needs_restic = needs("restic")


def test_a_released_record_is_read_and_written_alike():
    record = VerificationRecord.parse(RELEASED, "blue")
    assert [(each.hostname, str(each.data), each.point, each.result) for each in record.volumes] == [
        ("m1", "bind mount /srv/uploads", "20260130T020000Z", "restored"),
        ("m1", "volume shop_db", "20260131T020000Z", "checked"),
        ("w1", "volume wiki_db", "20260131T020000Z", "failed"),
    ]
    assert encode(record) == json.loads(RELEASED)


@pytest.mark.parametrize(
    ("text", "error"),
    [(b'{"version": 2}', Refused), (RELEASED[:99], BadArchive), (RELEASED.replace(b"failed", b"fine"), BadArchive)],
)
def test_other_records_are_refused(text, error):
    with pytest.raises(error, match="verification record of swarm blue"):
        VerificationRecord.parse(text, "blue")


@pytest.fixture(name="catalog")
def catalog_fixture(tmp_path):
    repository = Repository.parse({"directory": str(tmp_path), "password": "for the test"})
    repository.restic(POINTS).run(["init"])
    return Catalog(repository)


def record(catalog, **results):
    entries = [Verified("id-m1", "m1", "volume", name, "time", "point", result) for name, result in results.items()]
    return evidence.record(catalog, [VerificationRecord("blue", entries)], check_mode=False)


@needs_restic
def test_results_accumulate_in_one_snapshot_that_is_no_recovery_point(catalog):
    assert record(catalog, db="failed", files="restored").problems == []
    assert record(catalog, db="checked").problems == []
    swarms = evidence.status(catalog, ["blue", "green"]).swarms
    assert [(each.source, each.result) for each in swarms["blue"].verified] == [
        ("db", "checked"),
        ("files", "restored"),
    ]
    assert (swarms["blue"].points, swarms["green"].verified) == ([], [])
    (snapshot,) = catalog.repository.restic(POINTS).snapshots()
    assert snapshot["tags"] == ["quorate-swarm-verification", "swarm=blue", "serial=2"]


@needs_restic
def test_a_repository_that_refuses_writes_is_no_failure(catalog, monkeypatch):
    run = ResticProgram.run

    def read_only(self, command, **options):
        if "--no-lock" not in command:
            raise CopyFailed("run restic", "unable to create lock in backend: Access Denied")
        return run(self, command, **options)

    monkeypatch.setattr(ResticProgram, "run", read_only)
    result = record(catalog, db="checked")
    assert not result.changed
    assert "were not recorded" in result.problems[0] and "Access Denied" in result.problems[0]


def test_a_failure_stays_until_its_copy_passes_or_is_removed():
    record = VerificationRecord("blue", [])
    for point, result in (("1", "failed"), ("2", "failed"), ("3", "failed"), ("2", "checked"), ("4", "checked")):
        record = record.updated([Verified("id-m1", "m1", "volume", "db", "", point, result)])
    assert [each.point for each in record.volumes if each.result == "failed"] == ["1", "3"]
    assert [each.point for each in record.within({"3", "5"}).volumes] == ["3", "4"]


def test_reading_a_copy_does_not_clear_the_failure_of_its_check():
    copy = "id", "w1", "volume", "db", "2026-01-02T00:00:00Z", "20260101T000000Z"
    record = VerificationRecord("blue", [Verified(*copy, "failed")])
    assert record.updated([Verified(*copy, "restored", is_only_read=True)]) == record
