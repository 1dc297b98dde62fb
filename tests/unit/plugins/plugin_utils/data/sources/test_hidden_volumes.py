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
    expected = [HiddenVolume("db", "id-w1", "/data/configdb", 7, is_below_copy=True)] if is_hidden else []
    assert DataSelection(swarm_of(play), play.shared).hidden_volumes == expected


@pytest.mark.parametrize(
    ("mounts", "labels", "options", "has_database", "is_hidden"),
    [
        ([], {}, {}, True, True),
        ([], {}, {"swarm_data_select": ["stack/other"]}, True, True),
        ([mount("files", "/var/lib")], {"backup": "false"}, {}, True, True),
        ([], {}, {}, False, False),
        ([], {}, {"swarm_disposable_volumes": ["db:/var/lib/mysql"]}, True, False),
        ([mount("files", "/var/lib")], {"dump": "out", "restore": "in"}, {}, True, False),
    ],
)
def test_a_database_in_an_anonymous_volume(mounts, labels, options, has_database, is_hidden):
    facts = {"anonymous_mounts": [AnonymousMount("id-db", "a" * 64, "/var/lib/mysql", 7, has_database)]}
    play = data_play(app("db", *mounts, **labels), volumes={"w1": ["files"]}, facts={"w1": facts}, **options)
    expected = [HiddenVolume("db", "id-w1", "/var/lib/mysql", 7, is_below_copy=False)] if is_hidden else []
    assert DataSelection(swarm_of(play), play.shared).hidden_volumes == expected
