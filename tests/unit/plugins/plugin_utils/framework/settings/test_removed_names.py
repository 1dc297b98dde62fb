# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of removed variables is complete, and each of them can be exempted."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.removed_names import (
    REMOVED,
    removed_names,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import spec_of

RECORD = Path(__file__).parents[4] / "fixtures/released/1.5.0/deprecated_variables.txt"
ROWS = [line.split() for line in RECORD.read_text(encoding="utf-8").splitlines()]


def found(role, **variables):
    return removed_names(Settings(variables, lambda value: value, (role,)))


def test_the_table_has_what_release_1_5_0_deprecated():
    assert sorted([removed.role, name, removed.new] for name, removed in REMOVED.items()) == sorted(ROWS)


@pytest.mark.parametrize(("role", "name", "replacement"), ROWS)
def test_it_is_found_unless_it_is_exempted(role, name, replacement):
    assert spec_of(replacement) and not spec_of(name)
    assert found(role, **{name: False}) == {name}
    assert found(role, **{name: "theirs"}, swarm_unrelated_variables=f"other, {name}") == set()


def test_only_the_escrow_counts_in_every_role():
    everything = dict.fromkeys(REMOVED, "set")
    assert found("list_backups", **everything) == {"unlock_key_escrow_file", "unlock_key_escrow_tasks"}
