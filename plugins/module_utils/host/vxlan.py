# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove the VXLAN interfaces that an engine has left behind."""

from __future__ import annotations

import re
import shutil

from .daemon import Runner

#: The name has the VXLAN ID and the start of the network ID.
_OF_THE_ENGINE = re.compile(r"^vx-[0-9a-f]{6}-[0-9a-z]{5}(?=\s)", re.MULTILINE)


def remove_leftover_interfaces(run: Runner) -> None:
    """Call it only while the engine is stopped. A failure is ignored, because the engine must start anyway.

    An interface that is in use is in the namespace of its network. One in the namespace of the host makes every task on
    that network fail with C(error creating vxlan interface: file exists).
    """
    if not shutil.which("ip"):
        return
    listing = run(["ip", "-brief", "link", "show", "type", "vxlan"])[1]
    for name in _OF_THE_ENGINE.findall(listing):
        run(["ip", "link", "delete", name])
