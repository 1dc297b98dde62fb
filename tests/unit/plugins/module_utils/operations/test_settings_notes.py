# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The notes of changed settings that the released commits leave when they are interrupted.

Each commit's own code changed the heartbeat period on engine 20.10 and was ended before it put it back. before.json and
interrupted.json are the engine's answers to GET /swarm.
"""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.recover import Recover
from ansible_collections.quorate.swarm.tests.unit.fake_host import FakeHost

RELEASED = Path(__file__).parents[3] / "fixtures/released"


def recorded(commit, name):
    return json.loads((RELEASED / commit / "settings_note" / f"{name}.json").read_text())


@pytest.fixture
def interrupted(tmp_path, api):
    def make(commit):
        host = FakeHost(tmp_path / "docker", api).join()
        swarm = recorded(commit, "interrupted")
        for note in (RELEASED / commit).glob("settings_note/swarm.settings"):
            shutil.copy(note, tmp_path / "docker")

        def update(request):
            swarm["Spec"] = request.body
            return [200, ""]

        api.answers["GET /swarm"] = lambda dummy: [200, swarm]
        api.answers["POST /swarm/update"] = update
        return Recover(host.as_seen(wait_timeout=0)), swarm

    return make


@pytest.mark.parametrize("commit", ["1396835", "8abcfec"])
def test_the_change_is_undone_once(interrupted, commit):
    recovery, swarm = interrupted(commit)
    assert swarm["Spec"] != recorded(commit, "before")["Spec"]
    assert recovery.is_untidy()
    assert recovery.tidy() is True
    assert not recovery.is_untidy()
    assert swarm["Spec"] == recorded(commit, "before")["Spec"]
    assert recovery.tidy() is False


def test_the_note_of_another_swarm_is_only_removed(interrupted, tmp_path):
    recovery, swarm = interrupted("1396835")
    swarm["ID"] = "another"
    recovery.tidy()
    assert swarm["Spec"] == recorded("1396835", "interrupted")["Spec"]
    assert not (tmp_path / "docker/swarm.settings").exists()


@pytest.mark.parametrize("content", ["", "[]", "{}", '{"cluster_id": "a", "section": "Raft", "usual": 1}'])
def test_a_damaged_note_is_named_and_kept(interrupted, tmp_path, content):
    recovery, dummy = interrupted("1396835")
    note = tmp_path / "docker/swarm.settings"
    note.write_text(content)
    with pytest.raises(SwarmError, match=r"swarm\.settings: the file is damaged"):
        recovery.tidy()
    assert note.exists()


def test_a_note_of_an_unknown_section_changes_nothing(interrupted, tmp_path, api):
    recovery, dummy = interrupted("1396835")
    note = tmp_path / "docker/swarm.settings"
    note.write_text(json.dumps({**json.loads(note.read_text()), "section": "EncryptionConfig"}))
    with pytest.raises(SwarmError, match="the file is damaged"):
        recovery.tidy()
    assert api.asked("POST") == []
