# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the ad hoc commands that playbooks print as remedies."""

from __future__ import annotations

import re
import shlex
from typing import Any

AD_HOC = re.compile(r"""ansible -i .*? (\S+) --become(?: -m (\S+))? -a ((?:'[^']*'|"'")+|[\w=]+)""")


def ad_hoc_plays(text: str) -> list[dict[str, Any]]:
    """An equivalent play for each `ansible` command in a text, which must have at least one."""
    plays = []
    for hosts, module, quoted in AD_HOC.findall(text):
        (arguments,) = shlex.split(quoted)
        task = {module or "ansible.builtin.command": arguments}
        plays.append({"hosts": hosts, "become": True, "gather_facts": False, "tasks": [task]})
    assert plays, text
    return plays
