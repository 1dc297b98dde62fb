# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import AnonymousMount
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.sources.hidden_volumes import HiddenVolume
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.sources.selection import DataSelection
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, data_play, mount, swarm_of


@pytest.mark.parametrize(
    ("target", "labels", "disposable", "is_hidden"),
    [
        ("/data", {}, [], True),
        ("/data/", {"exclude": "*.tmp"}, [], True),
        ("/data/db", {}, [], False),
        ("/data/config", {}, [], False),
        ("/data", {"backup": "false"}, [], False),
        ("/data", {"dump": "out", "restore": "in"}, [], False),
        ("/data", {"exclude": "/data/configdb"}, [], False),
        ("/data", {"exclude": "configdb/*"}, [], False),
        ("/data", {}, ["db:/data/configdb"], False),
    ],
)
def test_an_anonymous_volume_hides_a_part_of_a_copy(target, labels, disposable, is_hidden):
    play = data_play(
        app("db", mount("files", target), **labels),
        volumes={"w1": ["files"]},
        facts={"w1": {"anonymous_mounts": [AnonymousMount("id-db", "a" * 64, "/data/configdb", 7)]}},
        swarm_data_select=["all"],
        swarm_disposable_volumes=disposable,
    )
    expected = [HiddenVolume("db", "id-w1", "/data/configdb", 7)] if is_hidden else []
    assert DataSelection(swarm_of(play), play.shared).hidden_volumes == expected
