# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""reissue_certificate, with a real archive whose node certificate has expired."""

from __future__ import annotations

import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.restore import Restore
from ansible_collections.quorate.swarm.tests.unit.fake_host import FakeHost
from ansible_collections.quorate.swarm.tests.unit.plugins.module_utils.test_older_archives import ARCHIVES, UNLOCK_KEYS

YEAR_2030 = 1_893_456_000.0


def test_never_refuses_the_archive(tmp_path, api, monkeypatch):
    monkeypatch.setattr(time, "time", lambda: YEAR_2030)
    name, key = next(iter(UNLOCK_KEYS.items()))
    host = FakeHost(tmp_path / "docker", api, node="fresh").as_seen(
        archive=str(ARCHIVES / name),
        at=None,
        unlock_keys=[key],
        allow_missing_manifest=False,
        reissue_certificate="never",
        replace_state=False,
        rotate_join_tokens=True,
        remove_nodes=[],
        replaced_nodes=[],
        allow_other_cluster=False,
        allow_engine_downgrade=True,
        move_address=True,
        wait_timeout=0,
    )
    with pytest.raises(BadArchive, match=r"certificate expired at 202.*set reissue_certificate to auto"):
        Restore(host).prepare()
