# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import os
import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host.files import remove_leftovers


@pytest.mark.parametrize(("owner", "call"), [(os, "scandir"), (Path, "stat"), (Path, "unlink")])
def test_another_task_may_remove_its_directory_at_any_moment(tmp_path, monkeypatch, owner, call):
    for name in ("own", "other", "dead"):
        archive = tmp_path / f"ansible-tmp-{name}/swarm_1.tar.gz"
        archive.parent.mkdir()
        archive.touch()
        os.utime(archive, (0, 0))
    real, other = getattr(owner, call), tmp_path / "ansible-tmp-other"

    def too_late(path, *args, **options):
        if str(path) == str(other if call == "scandir" else other / "swarm_1.tar.gz"):
            shutil.rmtree(other, ignore_errors=True)
        return real(path, *args, **options)

    monkeypatch.setattr(owner, call, too_late)
    remove_leftovers(tmp_path / "ansible-tmp-own")
    assert os.listdir(tmp_path) == ["ansible-tmp-own"]
