# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets of real engines are removed by an entry made here, and put back."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.cut import cut
from ansible_collections.quorate.swarm.plugins.module_utils.raft.past import PastObject, past_objects, put_back
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import message
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.tests.unit import real_states

_SECRETS = 7  # their field in a StoreAction
_REMOVE = 3


@pytest.mark.parametrize("engine", real_states.ENGINES)
def test_what_was_removed_is_found_and_put_back(engine: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    real_states.use_small_segments(monkeypatch)
    state = real_states.lay_out(f"{engine}-locked", tmp_path)
    keys = node_keys.raft_keys(
        node_keys.parse_node_key((state.path / real_states.NODE_KEY).read_bytes()), state.unlock_key
    )
    before = state.contents()
    there = {
        found.name: found for found in past_objects(state.path, keys, lambda kind, dummy: kind == "secrets").values()
    }
    secret = there["secret-3"]
    assert (secret.kind, secret.removed, len(secret.payload) > 0) == ("secrets", 0, True)
    assert {found.name for found in there.values() if found.message} == {
        each.name for each in before.of_kind("secrets")
    }
    assert {found.id for found in there.values()} >= {each.id for each in before.of_kind("networks")}

    last = before.position.commit_index
    removal = message((1, 1), (2, message((1, _REMOVE), (_SECRETS, secret.message))))
    cut(state.path, last, added=[keys.seal(removal)])
    assert "secret-3" not in {each.name for each in state.contents().of_kind("secrets")}
    found = past_objects(state.path, keys, lambda dummy, own: own == secret.id)[secret.id]
    assert (found.removed, found.payload) == (last + 1, secret.payload)

    put_back(state.path, keys, [found])
    assert state.contents().objects == before.objects


def test_a_service_tells_its_registry_login_and_a_network_whether_its_addresses_were_chosen() -> None:
    def past(kind: str, spec: bytes) -> PastObject:
        return PastObject(kind, "id", "name", "", 1, 2, "", message((1, b"id"), (3, spec)))

    login = message((10, message((64, b"eyJhIjoxfQ=="))))
    assert past("services", message((2, message((1, login))))).registry_login == "eyJhIjoxfQ=="
    assert past("services", message((2, message((1, b""))))).registry_login == ""
    ipam = message((3, message((2, b"10.0.9.0/24"))))
    assert past("networks", message((5, ipam))).has_address_ranges
    assert not past("networks", message((5, b""))).has_address_ranges
