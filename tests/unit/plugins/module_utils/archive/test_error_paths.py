# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An error names a file by its archive, because the extracted copy is gone when the user reads it."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.archive.opened import naming_the_archive
from ansible_collections.quorate.swarm.plugins.module_utils.archive.verification import ArchiveFacts
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive
from ansible_collections.quorate.swarm.plugins.module_utils.raft.wal import damage_error

ARCHIVE = ArchiveFacts(Path("/backups/a.tgz"), 1, "", None, "swarm/", {})
COPY = Path("/work/copy")


def renamed(error):
    with pytest.raises(BadArchive), naming_the_archive(ARCHIVE, COPY):
        raise error
    return error


def test_a_path_is_renamed_but_not_inside_a_quoted_error():
    error = renamed(damage_error(COPY / "raft/0.wal", say.quoted("/work/copy/raft/0.wal: I/O error"), 8))
    assert error.attempted == "read /backups/a.tgz:swarm/raft/0.wal at offset 8"
    assert error.details["path"] == "/backups/a.tgz:swarm/raft/0.wal"
    assert error.cause == "/work/copy/raft/0.wal: I/O error"


def test_an_error_without_a_path_names_the_archive():
    assert renamed(BadArchive("decrypt an entry", "it is damaged")).attempted == "decrypt an entry in /backups/a.tgz"
