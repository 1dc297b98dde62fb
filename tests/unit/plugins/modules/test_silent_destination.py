# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A destination that accepts the connection and never answers is given up long before the timeout of a transfer."""

from __future__ import annotations

import socket

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.restic import restic_program
from ansible_collections.quorate.swarm.plugins.modules import swarm_archive_copy, swarm_archive_fetch
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("restic")


@pytest.mark.parametrize("step", ["copy", "list", "fetch"])
def test_it_is_given_up_at_the_limit_for_opening(run_module, tmp_path, monkeypatch, step):
    monkeypatch.setattr(restic_program, "OPEN_TIMEOUT", 1, raising=False)
    archive = tmp_path / f"swarm_{'a' * 25}_{'b' * 25}_20260101T000000Z.tar.gz"
    archive.write_bytes(b"an archive")
    module, options = {
        "copy": (swarm_archive_copy, {"archive": str(archive)}),
        "list": (swarm_archive_fetch, {}),
        "fetch": (swarm_archive_fetch, {"archive": "latest", "folder": str(tmp_path)}),
    }[step]
    with socket.create_server(("127.0.0.1", 0)) as silent:
        address = f"rest:http://127.0.0.1:{silent.getsockname()[1]}/archives"
        result = run_module(module.main, repository=address, password="only-for-this-test", timeout=8, **options)
    assert result["failed"] and "within 1 s" in result["msg"], result["msg"]
