# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Holes are skipped without losing what follows them."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host.files import CHUNK, sparse_chunks_of


@pytest.mark.parametrize("buffering", [0, -1])
@pytest.mark.parametrize("offset", [0, CHUNK + 7, 3 * CHUNK, 6 * CHUNK + 4])
def test_the_chunks_equal_the_file(tmp_path, buffering, offset):
    path = tmp_path / "segment"
    with path.open("wb") as file:
        file.truncate(6 * CHUNK + 5)
        file.seek(offset)
        file.write(b"x")
    with path.open("rb", buffering=buffering) as file:
        assert file.read(3) + b"".join(sparse_chunks_of(file)) == path.read_bytes()
