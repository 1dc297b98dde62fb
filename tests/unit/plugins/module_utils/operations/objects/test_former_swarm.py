# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the store of a running manager, on a state that a real engine wrote. The scenarios run the private engine."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive
from ansible_collections.quorate.swarm.plugins.module_utils.operations.objects import former_swarm
from ansible_collections.quorate.swarm.plugins.module_utils.state.directory import StateDir
from ansible_collections.quorate.swarm.plugins.module_utils.state.node_keys import parse_node_key, unlock_key_text
from ansible_collections.quorate.swarm.tests.unit import real_states


def test_the_private_engine_gets_an_unlocked_copy_and_the_managers_state_stays(tmp_path, monkeypatch):
    real_states.use_small_segments(monkeypatch)
    state = real_states.lay_out("28.5-locked", tmp_path / "swarm")
    key, hidden, sealed = unlock_key_text(state.unlock_key), [], []
    engine = SimpleNamespace(unlock_key=lambda: key, cluster=lambda: SimpleNamespace(id="the-cluster"))
    params = {"archive": None, "unlock_keys": []}
    host = SimpleNamespace(state=StateDir(state.path), params=params, engine=engine, hide=hidden.append)

    def drill(copy, facts, **options):
        sealed.append(parse_node_key((copy / real_states.NODE_KEY).read_bytes()).sealed)
        return SimpleNamespace(run=lambda read: None)

    def files():
        return {path: path.read_bytes() for path in tmp_path.rglob("*") if path.is_file()}

    monkeypatch.setattr(former_swarm, "require_programs", lambda: None)
    monkeypatch.setattr(former_swarm, "Drill", drill)
    before = files()
    with former_swarm.open_former_swarm(host) as former:
        ids = [each["id"] for each in state.live["secrets"]]
        assert ids and all(each.payload for each in former.with_values(ids).values())
        hostnames = {each["id"]: each["name"] for each in state.live["nodes"]}
        assert former.look_up([]).hostnames == former_swarm.look_up_here(host, []).hostnames == hostnames
        former.read([], timeout=1)
    assert (sealed, set(hidden), files() == before) == ([False], {key}, True)


@pytest.mark.parametrize("name", ["nightly.tar.gz", None])
def test_an_error_calls_a_temporary_copy_by_the_name_of_the_archive(tmp_path, monkeypatch, name):
    copy = tmp_path / "copy"
    copy.write_text("no archive")
    params = {"archive": str(copy), "archive_name": name, "unlock_keys": []}
    host = SimpleNamespace(state=StateDir(tmp_path / "swarm"), params=params, engine=SimpleNamespace(unlock_key=str))
    monkeypatch.setattr(former_swarm, "require_programs", lambda: None)
    with pytest.raises(BadArchive) as raised, former_swarm.open_former_swarm(host):
        pass
    assert raised.value.attempted == f"read the archive {name or copy}"


def test_an_archive_is_opened_with_the_current_unlock_key_too(tmp_path, monkeypatch):
    current, given, hidden = bytes(range(32)), bytes(32), []
    params = {"archive": str(tmp_path / "copy"), "archive_name": None, "unlock_keys": [unlock_key_text(given)]}
    engine = SimpleNamespace(unlock_key=lambda: unlock_key_text(current))
    host = SimpleNamespace(state=StateDir(tmp_path / "swarm"), params=params, engine=engine, hide=hidden.append)

    def open_archive(archive, *, unlock_keys, folder):
        raise LookupError(*unlock_keys)

    monkeypatch.setattr(former_swarm, "require_programs", lambda: None)
    monkeypatch.setattr(former_swarm, "open_in_work_folder", open_archive)
    with pytest.raises(LookupError) as raised, former_swarm.open_former_swarm(host):
        pass
    assert (raised.value.args, hidden) == ((current, given), [unlock_key_text(current)])
