# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import subprocess
import sys

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host import private_mounts

SCRIPT = """
import subprocess, sys
sys.path.insert(0, sys.argv[1])
from ansible_collections.quorate.swarm.plugins.module_utils.host.private_mounts import mount
mount("none", sys.argv[2], "tmpfs", ["defaults", "noexec", "size=4m"])
subprocess.run(["grep", sys.argv[2], "/proc/self/mounts"], check=True)
"""


def test_only_the_process_and_its_children_see_a_mount(tmp_path):
    if subprocess.run(["sh", "-c", "unshare --mount true"], capture_output=True, check=False).returncode:
        pytest.skip("needs the right to mount")
    collections = private_mounts.__file__.rpartition("/ansible_collections/")[0]
    printed = subprocess.check_output([sys.executable, "-c", SCRIPT, collections, tmp_path], text=True)
    assert {"noexec", "size=4096k"} <= set(printed.split()[3].split(","))
    assert not tmp_path.is_mount()
