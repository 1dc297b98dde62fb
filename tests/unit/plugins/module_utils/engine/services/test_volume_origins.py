# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which options of a volume say where its data is."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.volume_origins import (
    actual_origins,
    wanted_origins,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service

SHARE = {"type": "cifs", "o": "addr=nas,password=hunter22", "device": "//nas/files"}


@pytest.mark.parametrize(
    ("options", "is_same"),
    [
        (SHARE, True),
        ({**SHARE, "o": "vers=3.0,addr=nas", "device": "//nas/files/"}, True),
        ({**SHARE, "o": "addr=old"}, False),
        ({**SHARE, "device": "//nas/old"}, False),
        (None, False),
    ],
)
def test_only_the_server_and_the_path_count(options, is_same):
    mount = {"Type": "volume", "Source": "files", "VolumeOptions": {"DriverConfig": {"Options": SHARE}}}
    wanted = wanted_origins([api_service("web", container={"Mounts": [mount, {"Type": "volume", "Source": "plain"}]})])
    assert wanted == {"id-web": {"files": "//nas/files at nas"}}
    assert (actual_origins([{"Name": "files", "Driver": "local", "Options": options}]) == wanted["id-web"]) is is_same
