# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data repository of release 1.0.0 opens whole, with real restic."""

from __future__ import annotations

import hashlib
import io

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.verification_store import (
    VerificationStore,
)
from ansible_collections.quorate.swarm.tests.unit.programs import needs
from ansible_collections.quorate.swarm.tests.unit.released_repository import (
    EXPECTED,
    NARROW,
    WHOLE,
    as_a_node,
    recorded_tree,
    unpacked,
)
from ansible_collections.quorate.swarm.tests.unit.tree_listing import tree_of

pytestmark = needs("restic")


@pytest.fixture(scope="module")
def catalog(tmp_path_factory):
    return Catalog(unpacked(tmp_path_factory.mktemp("released")))


@pytest.fixture(scope="module")
def listed(catalog):
    return {each.id: each for each in catalog.listed()}


@pytest.fixture(scope="module")
def points(catalog, listed):
    return {name: catalog.read(each) for name, each in listed.items()}


def test_both_points_are_listed_as_complete(listed):
    found = [(each.id, each.cluster_id, each.is_complete) for each in listed.values()]
    assert found == [(NARROW, EXPECTED["cluster_id"], True), (WHOLE, EXPECTED["cluster_id"], True)]


def test_the_manifests_name_each_copy_with_its_method(points):
    methods = {name: {copy.source: copy.method for copy in point.copies} for name, point in points.items()}
    assert methods == {WHOLE: {"notes": "pause", "/srv/uploads": "pause", "ledger": "dump"}, NARROW: {"notes": "pause"}}
    whole = points[WHOLE]
    assert whole.version == 1
    assert {name: service.id for name, service in whole.services.items()} == EXPECTED["services"]
    assert whole.services["ledger"].restore == "cat > /data/rows"
    assert {copy.node_id for copy in whole.copies} == {EXPECTED["node_id"]}


@pytest.mark.parametrize(("point", "source"), [(WHOLE, "notes"), (WHOLE, "/srv/uploads"), (NARROW, "notes")])
def test_files_come_back_as_they_were(catalog, points, tmp_path, point, source):
    (copy,) = [each for each in points[point].copies if each.source == source]
    as_a_node(catalog.repository).restore_tree(copy.snapshot, tmp_path)
    assert tree_of(tmp_path / copy.entry) == recorded_tree(point, source)


def test_the_dump_comes_back(catalog, points):
    (copy,) = [each for each in points[WHOLE].copies if each.source == "ledger"]
    dump = io.BytesIO()
    as_a_node(catalog.repository).restore_stream(copy.snapshot, dump)
    assert hashlib.sha256(dump.getvalue()).hexdigest() == recorded_tree(WHOLE, "ledger")["./rows"][-1]


def test_the_raft_archive_matches_its_checksum(catalog, listed, points, tmp_path):
    archive = catalog.extract_archive(listed[WHOLE], points[WHOLE].archive, tmp_path)
    assert archive.name.startswith(f"swarm_{EXPECTED['cluster_id']}_{EXPECTED['node_id']}_")


def test_the_verification_is_remembered(catalog):
    record = VerificationStore(catalog.repository).read(EXPECTED["cluster_id"])
    found = {each.source: (each.point, each.result) for each in record.volumes}
    assert found == {"notes": (WHOLE, "checked"), "ledger": (WHOLE, "checked"), "/srv/uploads": (WHOLE, "restored")}
