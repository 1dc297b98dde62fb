# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real restic on a directory. Put another version first on PATH to test that one."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import ResticProgram

pytestmark = pytest.mark.skipif(not shutil.which("restic"), reason="restic is not installed")

RELEASED = Path(__file__).parents[3] / "fixtures/released/8abcfec/restic/repository.tar.gz"


@pytest.fixture
def restic(tmp_path):
    """A repository with a snapshot of swarm blue and one of swarm green."""
    subprocess.run(["tar", "-xf", RELEASED, "-C", tmp_path], check=True)
    environment = {
        "PATH": os.environ["PATH"],
        "RESTIC_CACHE_DIR": str(tmp_path / "cache"),
        "RESTIC_REPOSITORY": str(tmp_path / "repository"),
        "RESTIC_PASSWORD": "fixture",
    }
    return ResticProgram(environment, timeout=120)


def test_a_listing_is_whole_although_it_selects_by_tags(restic):
    options = ("--tag", "quorate-swarm,swarm=blue", "--no-lock", "--tag", "swarm=green,other")
    listing = restic.listing(*options)
    assert listing.is_whole
    assert len(listing.snapshots) == 1
    assert listing.snapshots == restic.snapshots(*options)


def test_a_listing_names_a_snapshot_that_restic_skips(restic, tmp_path):
    damaged, intact = sorted((tmp_path / "repository/snapshots").iterdir())
    content = damaged.read_bytes()
    damaged.unlink()
    damaged.write_bytes(content[:100])
    listing = restic.listing("--no-lock")
    assert [snapshot["id"] for snapshot in listing.snapshots] == [intact.name]
    assert (listing.is_whole, listing.unreadable) == (False, (damaged.name,))


def test_50000_snapshots_are_forgotten_in_commands_that_can_start_and_pruned_once(tmp_path):
    (tmp_path / "restic").write_text(f'#!/bin/sh\necho "$@" >>{tmp_path}/commands\n')
    (tmp_path / "restic").chmod(0o755)
    snapshots = [f"{number:064x}" for number in range(50_000)]
    ResticProgram({"PATH": str(tmp_path)}, timeout=120).forget(snapshots)
    commands = [line.split() for line in (tmp_path / "commands").read_text().splitlines()]
    assert [word for command in commands for word in command if len(word) == 64] == snapshots
    assert [command for command in commands if "--prune" in command] == [commands[-1]]
