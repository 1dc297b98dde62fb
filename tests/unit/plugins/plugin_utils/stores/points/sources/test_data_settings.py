# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.settings import (
    Selector,
    ServiceSettings,
    overrides_of,
)


@pytest.mark.parametrize(
    ("typed", "texts"),
    [
        (["ALL"], ["all"]),
        ([True], ["all"]),
        ([False], []),
        (["false"], []),
        (["stack/shop service/db", " volume/x* "], ["stack/shop", "service/db", "volume/x*"]),
        (["Services/db"], ["service/db"]),
        (["/srv/my files/"], ["/srv/my files"]),
    ],
)
def test_selectors(typed, texts):
    assert [each.text for each in Selector.parse(typed, "swarm_data_select")] == texts


def test_an_object_without_data_is_refused():
    with pytest.raises(Refused, match="secret/x in swarm_data_select: a secret has no data"):
        Selector.parse(["secret/x"], "swarm_data_select")


@pytest.mark.parametrize(
    ("label", "is_selected", "patterns"),
    [
        (None, None, ()),
        ("", True, ()),
        ("True", True, ()),
        ("no", False, ()),
        ("db, /srv/files", None, ("db", "/srv/files")),
    ],
)
def test_the_label(label, is_selected, patterns):
    found = ServiceSettings.of("db", label, {})
    assert (found.is_selected, found.patterns, found.method, found.problem) == (is_selected, patterns, "pause", "")


def test_a_dump_command_implies_its_method():
    commands = {"dump": "out", "restore": "in"}
    assert ServiceSettings.of("db", None, commands).method == "dump"
    assert ServiceSettings.of("db", None, {**commands, "method": " Live"}).method == "live"


@pytest.mark.parametrize(
    ("given", "problem"),
    [
        ({"dump": "dump --password hunter2"}, "needs both a dump and a restore command"),
        ({"method": "stop"}, "the method is 'stop'"),
        ({"dumb": "dump --password hunter2"}, "there is no setting dumb"),
        ({"image": "latest"}, "neither true nor false"),
    ],
)
def test_wrong_settings_fall_back_to_a_paused_copy(given, problem):
    found = ServiceSettings.of("db", "true", given)
    assert found.method == "pause" and problem in found.problem and "hunter2" not in found.problem


def test_an_entry_of_the_inventory_is_a_dictionary_or_empty():
    assert overrides_of({"db": None}, "db") == {}
    with pytest.raises(Refused, match="not a dictionary"):
        overrides_of({"db": "live"}, "db")
