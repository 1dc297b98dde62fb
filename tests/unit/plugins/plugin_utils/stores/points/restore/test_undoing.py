# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that undoes a restore in place."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_restore import RestoredData
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.undoing import parse_undo, undo_lines

FIRST, SECOND = "20260101T000000Z", "20260102T000000Z"


def test_only_an_id_is_accepted():
    assert [parse_undo(given) for given in ("", FIRST, FIRST.lower())] == ["", FIRST, FIRST]
    with pytest.raises(Refused, match="latest is not an ID"):
        parse_undo("latest")


def test_the_command_names_the_overwritten_data_and_the_first_attempt():
    set_aside = RestoredData("volume", "db", "replaced")
    overwritten = [
        RestoredData("volume", "media", "overwritten", undo=SECOND),
        RestoredData("bind mount", "/srv/wiki", "overwritten", undo=FIRST),
    ]
    assert undo_lines([set_aside]) == []
    (line,) = undo_lines([set_aside, *overwritten])
    assert line.endswith(f"restore_data -e restore_data=/srv/wiki,volume/media -e restore_data_undo={FIRST}")
