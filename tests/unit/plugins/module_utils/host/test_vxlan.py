# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import shutil

from ansible_collections.quorate.swarm.plugins.module_utils.host.vxlan import remove_leftover_interfaces

LISTING = """\
vx-001001-ab3xz  DOWN           3e:1f:0a:5b:77:01 <BROADCAST,MULTICAST>
flannel.1        UNKNOWN        3e:1f:0a:5b:77:02 <BROADCAST,MULTICAST,UP,LOWER_UP>
vx-office        UNKNOWN        3e:1f:0a:5b:77:03 <BROADCAST,MULTICAST,UP,LOWER_UP>
"""


def test_only_interfaces_of_the_engine_are_deleted(monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda name: f"/usr/sbin/{name}")
    calls = []

    def run(argv):
        calls.append(argv)
        return 0, LISTING, ""

    remove_leftover_interfaces(run)
    assert calls[1:] == [["ip", "link", "delete", "vx-001001-ab3xz"]]
