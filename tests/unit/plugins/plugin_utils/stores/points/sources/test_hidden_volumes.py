# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import AnonymousVolume
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import AnonymousMount
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.hidden_volumes import HiddenVolume
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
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


@pytest.mark.parametrize(
    ("mounts", "labels", "options", "is_cache", "is_hidden"),
    [
        ([], {}, {}, False, True),
        ([], {}, {"swarm_data_select": ["stack/other"]}, False, True),
        ([mount("files", "/var/lib")], {"backup": "false"}, {}, False, True),
        ([], {}, {}, True, False),
        ([], {}, {"swarm_disposable_volumes": ["db:/var/lib/mysql"]}, False, False),
        ([mount("files", "/var/lib")], {"dump": "out", "restore": "in"}, {}, False, False),
        ([mount("files", "/var/lib")], {"exclude": "/var/lib/mysql"}, {}, False, False),
    ],
)
def test_an_anonymous_volume_to_which_a_server_has_written(mounts, labels, options, is_cache, is_hidden):
    play = data_play(
        app("db", *mounts, **labels),
        volumes={"w1": ["files"]},
        facts={"w1": {"anonymous_mounts": [AnonymousMount("id-db", "a" * 64, "/var/lib/mysql", 7)] * len(mounts)}},
        anonymous={"w1": [AnonymousVolume("id-db.1@w1", "/var/lib/mysql", is_cache)]},
        **options,
    )
    expected = [HiddenVolume("db", "id-w1", "/var/lib/mysql")] if is_hidden else []
    assert DataSelection(swarm_of(play), play.shared).hidden_volumes == expected
