# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An archive that only restic's cache can still find."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.restic import restic_program
from ansible_collections.quorate.swarm.plugins.modules import swarm_archive_fetch
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository


def test_without_the_cache_a_corrupt_index_shows(run_module, tmp_path, monkeypatch):
    monkeypatch.setattr(restic_program, "_INDEX_PAUSES", ())
    name = f"swarm_{'c' * 25}_m1_20250101T000000Z.tar.gz"
    (tmp_path / name).write_text("archive")
    repository = Repository(tmp_path)
    repository.restic("backup", "--tag=quorate-swarm", name, cwd=tmp_path)
    options = {**repository.options, "archive": name, "folder": str(tmp_path)}
    options["environment"] = [f"RESTIC_CACHE_DIR={tmp_path}/kept"]
    assert run_module(swarm_archive_fetch.main, **options).get("msg") is None
    (index,) = tmp_path.glob("*/index/*")
    index.chmod(0o600)
    index.write_bytes(index.read_bytes()[:-4] + b"oops")
    assert run_module(swarm_archive_fetch.main, **options).get("msg") is None
    assert "rebuild-index" in run_module(swarm_archive_fetch.main, use_cache=False, **options)["msg"]
