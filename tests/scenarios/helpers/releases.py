# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Earlier releases of the collection, from the Git history."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

COMMITS = {"1.4.0": "c7d9ead4", "1.5.0": "2276a02c"}
ROOT = Path(__file__).resolve().parents[3]


def unpack_release(version, directory):
    """Return the release's tree, below a directory that can serve as a collections path."""
    tree = directory / "ansible_collections/quorate/swarm"
    tree.mkdir(parents=True)
    command = ["git", "-c", "safe.directory=*", "archive", COMMITS[version], ":!tests"]
    archive = subprocess.run(command, cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"the Git history lacks release {version}: run git fetch --unshallow")
    subprocess.run(["tar", "--extract"], cwd=tree, input=archive.stdout, check=True)
    return tree
