# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import subprocess
import time
from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host import task_files

OURS = "module_fqn='ansible_collections.quorate.swarm.plugins.modules.swarm_unlock'"
ARCHIVE = "swarm_blue_m1_20260101T000000Z.tar.gz"


def left(directory, name, content, minutes):
    directory.mkdir(parents=True, exist_ok=True)
    path = directory / name
    path.write_text(content)
    os.utime(path, (0, time.time() - 60 * minutes))
    return path


@pytest.mark.parametrize(
    ("name", "content", "minutes", "is_abandoned"),
    [
        ("AnsiballZ_swarm_unlock.py", OURS, 2, True),
        ("AnsiballZ_swarm_unlock.py", OURS, 0, False),
        ("AnsiballZ_swarm_unlock.py", "ansible_collections.other.swarm.plugins.modules.swarm_unlock", 2, False),
        ("AnsiballZ_copy.py", OURS, 2, False),
        (ARCHIVE, "", 25 * 60, True),
        (ARCHIVE, "", 5 * 60, False),
        ("swarm_notes.tar.gz", "", 25 * 60, False),
    ],
)
def test_only_old_files_of_this_collection_are_abandoned(tmp_path, name, content, minutes, is_abandoned):
    path = left(tmp_path / "ansible-tmp-1.5-2-3", name, content, minutes)
    assert task_files.abandoned_files([path.parent]) == ([path] if is_abandoned else [])


@pytest.mark.skipif(not os.path.isdir("/proc/self"), reason="needs /proc")
def test_the_file_of_a_running_module_stays(tmp_path):
    path = left(tmp_path / "ansible-tmp-4.5-6-7", "AnsiballZ_swarm_unlock.py", OURS, 90)
    command = ["sh", "-c", "echo; read line", str(path)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as module:
        module.stdout.readline()
        assert not task_files.abandoned_files([path.parent])
    assert task_files.abandoned_files([path.parent]) == [path]


def test_the_homes_of_all_users_are_searched_and_no_link_is_followed(tmp_path, monkeypatch):
    directory = tmp_path / "ops/.ansible/tmp/ansible-tmp-1"
    directory.mkdir(parents=True)
    (directory.parent / "ansible-tmp-2").symlink_to(tmp_path)
    (directory / "AnsiballZ_swarm_unlock.py").symlink_to(left(tmp_path, "other", OURS, 90))
    users = [SimpleNamespace(pw_dir=str(tmp_path / name)) for name in ("root", "ops")]
    monkeypatch.setattr(task_files.pwd, "getpwall", lambda: users)
    assert (
        task_files.task_directories("~/.ansible/tmp")
        == task_files.task_directories(str(directory.parent))
        == [directory]
    )
    assert not task_files.abandoned_files([directory], now=time.time() + 3600)


def test_a_module_deletes_its_file_but_not_the_archive_that_it_works_on(tmp_path):
    left(tmp_path, "AnsiballZ_swarm_archive_copy.py", OURS, 0)
    left(tmp_path, ARCHIVE, "", 0)
    task_files.remove_own_file(str(tmp_path))
    assert os.listdir(tmp_path) == [ARCHIVE]
