# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.restore_records import RestoreRecords


@pytest.mark.parametrize(
    "content",
    ['{"version": 2}', '{"version": 1, "empty": {}, "failed": {}, "undecided": {"/a": 1}}', "[" * 200_000],
    ids=["newer", "wrong type", "nested"],
)
def test_an_unreadable_file_is_ignored_and_set_aside_instead_of_deleted(tmp_path, content):
    (tmp_path / "quorate-swarm-restored.json").write_text(content)
    records = RestoreRecords(tmp_path)
    assert records.undecided_sources == []
    records.save()
    records.note_failed(tmp_path, ())
    records.save()
    records.save()
    assert (tmp_path / "quorate-swarm-restored.unreadable").read_text() == content
    assert RestoreRecords(tmp_path).has_failed(tmp_path)
