# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives that each released version wrote still open."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.modules import swarm_backup_info
from ansible_collections.quorate.swarm.tests.unit.released_archives import objects_of, released_archive


@pytest.mark.parametrize("kind", ["plain", "autolocked"])
@pytest.mark.parametrize("release", ["1396835", "8abcfec", "1.1.0", "2.0.0"])
def test_archive_has_what_docker_reported(release, kind, run_module, monkeypatch):
    archive = released_archive(release, kind)
    monkeypatch.setattr("time.time", lambda: archive.recorded)
    keys = [archive.unlock_key] if archive.unlock_key else []
    (entry,) = run_module(swarm_backup_info.main, archive=str(archive.path), level="raft", unlock_keys=keys)["archives"]
    assert entry["problem"] is None
    assert objects_of(entry) == archive.objects
    manifest = entry["manifest"]
    assert (manifest["cluster"]["id"], manifest["node"]["id"]) == (archive.cluster_id, archive.node_id)
    assert manifest["autolock"] == (kind == "autolocked")
    assert entry["inventory"]["secrets"][0]["size"] == len("hunter2")
