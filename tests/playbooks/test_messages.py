# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a playbook says is of use to whoever runs it."""

from __future__ import annotations

import re

from cases import RED
from simulated_site import Site


def test_a_failed_backup_names_the_variable_that_allows_it(site: Site) -> None:
    """The module calls it by another name, which means nothing on the command line."""
    site.world.add_swarm(RED, ["m1"])
    run = site.play("backup", "backup_method=cold")
    assert run.status != 0
    (option,) = set(re.findall(r"Add -e (\S+) to accept that", run.output.partition("Report the result")[2]))
    assert site.play("backup", "backup_method=cold", option).status == 0
