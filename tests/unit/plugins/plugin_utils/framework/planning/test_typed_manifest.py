# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import tarfile
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import check_manifest
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.manifest import InventoryItem, Manifest
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode

ARCHIVES = sorted((Path(__file__).parents[4] / "fixtures").glob("**/archives/swarm_*.tar.gz"))


def stored(archive):
    with tarfile.open(archive) as tar:
        return json.load(tar.extractfile("manifest.json"))


@pytest.mark.parametrize("archive", ARCHIVES, ids=lambda path: path.name)
def test_a_released_manifest_is_read_and_returned_unchanged(archive):
    manifest = decode(Manifest, stored(archive))
    assert [manifest.cluster.id, manifest.node.id] == archive.name.split("_")[1:3]
    assert encode(manifest) == stored(archive)


def test_whatever_the_schema_allows_is_accepted_and_kept():
    document = stored(ARCHIVES[0])
    document.update(site={"rack": 4}, cluster={"id": "blue", "owner": None})
    document["inventory"].update(services=[{"id": "a", "name": 7, "replicas": 2}], stacks="none")
    manifest = decode(Manifest, check_manifest(document))
    assert (manifest.cluster.root_ca_sha256, manifest.inventory.services) == (None, [InventoryItem("a")])
    assert encode(manifest) == document
