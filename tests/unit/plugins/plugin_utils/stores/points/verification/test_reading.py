# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which part of a repository each run reads. tests/scenarios/test_data_copies.py has real damage."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.reading import read_next_part

RECORD = json.loads((Path(__file__).parents[5] / "fixtures/reading-record-1.json").read_text())


class Store:
    """A repository and its restic. The recorded run has read part 2 of 3."""

    label = "far"
    local_path = ""

    def __init__(self):
        self.records, self.read, self.failing = [RECORD], [], ""

    def restic(self, part):
        return self

    def with_timeout(self, seconds):
        return self

    def snapshots(self, *options):
        return [each for each in self.records if set(options[-1].split(",")) <= set(each["tags"])]

    def run(self, words, directory=None):
        if self.failing in words:
            raise failure(words[0], 1, "no")
        if words[0] == "check":
            self.read.append(words[-1].removeprefix("--read-data-subset="))
        else:
            self.records.append({"id": object(), "tags": words[words.index("--tag") + 1].split(",")})

    def forget(self, ids, **options):
        self.records = [each for each in self.records if each["id"] not in ids]


def test_the_rotation_continues_from_its_record_in_both_halves(tmp_path):
    store = Store()
    for check_mode in (False, True, False, False):
        read_next_part(store, 3, tmp_path, check_mode=check_mode)
    assert (store.read, len(store.records)) == (["3/3", "3/3", "1/3", "1/3", "2/3", "2/3"], 1)


def test_another_number_of_parts_has_its_own_rotation(tmp_path):
    store = Store()
    assert {read_next_part(store, 5, tmp_path, check_mode=False).part for dummy in range(5)} == {1, 2, 3, 4, 5}
    assert RECORD in store.records


def test_a_damaged_part_fails_every_run(tmp_path):
    store = Store()
    store.failing = "--read-data-subset=3/3"
    for dummy in range(2):
        assert "restic check of volumes failed" in read_next_part(store, 3, tmp_path, check_mode=False).problem


def test_a_read_only_repository_is_read_with_a_warning(tmp_path):
    store = Store()
    store.failing = "backup"
    read = read_next_part(store, 3, tmp_path, check_mode=False)
    assert (read.problem, store.read) == ("", ["3/3", "3/3"]) and "was not recorded" in read.warning


@pytest.mark.parametrize("parts", [-1, 257])
def test_a_number_that_restic_cannot_use_is_refused(tmp_path, parts):
    with pytest.raises(Refused, match="from 1 to 256"):
        read_next_part(Store(), parts, tmp_path, check_mode=False)
