# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan of backup_data says of each node."""

from __future__ import annotations

import dataclasses

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data import planner as backup_data
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, data_play


def test_check_mode_names_the_bind_mounts_that_are_searched_for():
    wiki = app("wiki", "/srv/wiki", on=[], constraints=["node.hostname==w2"])
    play = data_play(wiki, swarm_data_select=["all"], swarm_data_bind_mounts=True)
    assert not backup_data.plan(play).lines
    plan = backup_data.plan(dataclasses.replace(play, check=True))
    assert plan.searches == {"w2": ["/srv/wiki"]}
    assert plan.lines == ["w2: will look for /srv/wiki, and back up what it finds"]
