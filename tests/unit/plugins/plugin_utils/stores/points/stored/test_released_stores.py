# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data repository of release 2.0.0, with a store for each of two hosts, opens whole (fixtures/record_stores.py)."""

from __future__ import annotations

import io
import json

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.stores import store_for
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.stores import recorded_stores
from ansible_collections.quorate.swarm.tests.unit.programs import needs
from ansible_collections.quorate.swarm.tests.unit.released_repository import RELEASED, as_a_node, unpacked

pytestmark = needs("restic")

EXPECTED = json.loads((RELEASED / "2.0.0/stores/expected.json").read_text())
STORES = EXPECTED["stores"]


@pytest.fixture(scope="module")
def catalog(tmp_path_factory):
    return Catalog(unpacked(tmp_path_factory.mktemp("released"), "2.0.0", folder="stores"))


@pytest.fixture(scope="module")
def listed(catalog):
    return {each.id: each for each in catalog.listed()}


def test_both_points_are_complete_and_both_stores_are_recorded(catalog, listed):
    assert {name: each.is_complete for name, each in listed.items()} == dict.fromkeys(EXPECTED["points"], True)
    assert recorded_stores(catalog.last_listing) == sorted(STORES.values())


def test_each_host_would_go_on_with_its_store():
    assert {host: store_for(EXPECTED["cluster_id"], host, []) for host in STORES} == STORES


@pytest.mark.parametrize("name", EXPECTED["points"])
def test_each_volume_comes_back_from_the_store_of_its_host(catalog, listed, name, tmp_path):
    repository, point = catalog.repository, catalog.read(listed[name])
    assert point.version == 3
    hosts, found = {store: host for host, store in STORES.items()}, {}
    for copy in point.copies:
        store, dump = as_a_node(repository, store=copy.store), io.BytesIO()
        if copy.method == "dump":
            store.restore_stream(copy.snapshot, dump)
        else:
            store.restore_tree(copy.snapshot, tmp_path / copy.source)
            dump.write((tmp_path / copy.source / copy.entry / "file").read_bytes())
        found[copy.source] = {"host": hosts[copy.store], "text": dump.getvalue().decode()}
    assert found == EXPECTED["points"][name]
    archive = catalog.extract_archive(listed[name], point.archive, tmp_path)
    assert archive.name.startswith(f"swarm_{EXPECTED['cluster_id']}_")
