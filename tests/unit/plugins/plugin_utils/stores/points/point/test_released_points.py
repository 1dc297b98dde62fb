# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recovery points of each release, their copy and the records beside them open whole, with real restic."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice import history
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.removal.pruning import remove_points
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.verification_store import (
    VerificationStore,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.overview import read_overview
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.reading import read_next_part
from ansible_collections.quorate.swarm.tests.unit.programs import needs
from ansible_collections.quorate.swarm.tests.unit.released_repository import (
    as_a_node,
    expected_of,
    recorded_tree,
    unpacked,
)
from ansible_collections.quorate.swarm.tests.unit.tree_listing import tree_of

pytestmark = needs("restic")


@pytest.fixture(scope="module", params=["1.1.0", "1.2.0", "1.3.0", "1.4.0", "1.5.0", "2.0.0"])
def release(request):
    return request.param


@pytest.fixture(scope="module")
def expected(release):
    """Its points are a whole one, one with a single volume, and an incomplete one."""
    return expected_of(release)


@pytest.fixture(scope="module")
def catalog(tmp_path_factory, release):
    return Catalog(unpacked(tmp_path_factory.mktemp("released"), release))


@pytest.fixture(scope="module")
def listed(catalog):
    return catalog.listed()


def fields_of(value, path=()):
    """Each plain value of a JSON document, with its path."""
    if isinstance(value, (dict, list)):
        items = value.items() if isinstance(value, dict) else enumerate(value)
        return {field for key, inner in items for field in fields_of(inner, (*path, key))}
    return {(path, value)}


def restored_tree(catalog, point, source, directory):
    (copy,) = [each for each in point.copies if each.source == source]
    as_a_node(catalog.repository, store=copy.store).restore_tree(copy.snapshot, directory)
    return tree_of(directory / copy.entry)


def test_each_point_is_listed_with_its_state_and_series(listed, expected):
    whole, narrow, incomplete = expected["points"]
    found = [(each.id, each.is_complete, each.series) for each in listed]
    assert found == [(incomplete, False, "all"), (narrow, True, "hourly24"), (whole, True, "all")]


def test_no_field_of_a_manifest_is_lost(catalog, listed, release):
    for each in listed:
        stored = json.loads(catalog.repository.restic("points").read(["dump", each.snapshot, "/manifest.json"]))
        assert stored["version"] == (3 if release == "2.0.0" else 2)
        assert not fields_of(stored) - fields_of(encode(catalog.read(each)))


def test_latest_has_the_files_of_the_incomplete_point_and_the_last_dump(catalog, expected, tmp_path):
    whole, dummy, incomplete = expected["points"]
    latest = history.read_chosen(catalog, history.Wanted("latest"), []).point
    origins = {copy.source: copy.point or latest.id for copy in latest.copies}
    assert origins == {**dict.fromkeys(expected["points"][incomplete], incomplete), "ledger": whole}
    assert restored_tree(catalog, latest, "/srv/uploads", tmp_path) == recorded_tree(
        incomplete, "/srv/uploads", expected
    )


def test_the_verification_is_remembered(catalog, expected):
    whole = min(expected["points"])
    record = VerificationStore(catalog.repository).read(expected["cluster_id"])
    found = {each.source: (each.point, each.result) for each in record.volumes}
    restored = dict.fromkeys(expected["points"][whole], (whole, "restored"))
    assert found == {**restored, "notes": (whole, "checked"), "ledger": (whole, "checked")}


def test_reading_continues_with_the_next_part(catalog, release, tmp_path, monkeypatch):
    """The recorded runs have read the parts 1, 4, 1, 1, 1 and 2 of 7."""
    monkeypatch.delattr("secrets.randbelow")  # which would choose a part if there were no record
    assert (
        read_next_part(catalog.repository, 7, tmp_path, check_mode=True).part
        == {"1.1.0": 2, "1.2.0": 5, "1.3.0": 2, "1.4.0": 2, "1.5.0": 2, "2.0.0": 3}[release]
    )


def test_the_copy_has_its_own_series_and_the_same_content(release, expected, tmp_path):
    whole = min(expected["points"])
    catalog = Catalog(unpacked(tmp_path, release, "copy"))
    (only,) = catalog.listed()
    assert (only.id, only.is_complete, only.series) == (whole, True, "yearly3")
    point = catalog.read(only)
    assert restored_tree(catalog, point, "notes", tmp_path / "notes") == recorded_tree(whole, "notes", expected)
    assert catalog.extract_archive(only, point.archive, tmp_path).name.startswith(f"swarm_{expected['cluster_id']}_")


@pytest.mark.parametrize("release", ["1.3.0", "1.4.0", "1.5.0", "2.0.0"], indirect=True)
def test_the_copy_from_before_a_volume_was_emptied_is_kept(catalog, listed, expected):
    whole = min(expected["points"])
    newest = catalog.read(listed[0])
    (inbox,) = [copy for copy in newest.copies if copy.source == "inbox"]
    assert [kept.point for kept in newest.review.of(inbox.lineage).kept] == [whole]


def test_its_date_outlasts_the_removal_of_all_later_points(tmp_path):
    whole, *later = expected_of("1.3.0")["points"]
    repository = unpacked(tmp_path, "1.3.0")
    (before,) = (text for text in read_overview(repository, inspect=3).points[-1].kept if "inbox" in text)
    remove_points(Catalog(repository), later, [], check_mode=False)
    (only,) = read_overview(repository, inspect=3).points
    assert (only.id, only.state) == (whole, "complete")
    assert before.replace(", and for as long as it is empty", "") in only.kept


@pytest.mark.parametrize(
    ("version", "last_day"), [("1.4.0", "2027-04-02"), ("1.5.0", "2027-04-05"), ("2.0.0", "2027-04-10")]
)
def test_an_amendment_has_the_date_that_a_removed_point_printed(tmp_path, version, last_day):
    (only,) = read_overview(unpacked(tmp_path, version, "amended"), inspect=3).points
    (kept,) = (text for text in only.kept if "inbox" in text)
    assert only.id == min(expected_of(version)["points"])
    assert f"until {last_day}" in kept
