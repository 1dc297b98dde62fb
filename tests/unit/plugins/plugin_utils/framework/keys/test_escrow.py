# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The escrow of a site: no key is lost, whoever writes at the same time, and everything strange is refused."""

from __future__ import annotations

import base64
import json
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from unittest.mock import MagicMock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadEscrow, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys.escrow import Escrow, EscrowedKey, dump, load
from ansible_collections.quorate.swarm.tests.unit.configured_escrow import configured_escrow

CLUSTER = "2jt0p6gm4hn0gyvm1wtvzf0f5"
KEYS = ["SWMKEY-1-" + base64.b64encode(bytes([number]) * 32).decode().rstrip("=") for number in range(9)]
#: Counts its versions, and refuses to write over one that it has not given out. A file "other" is written by somebody else
#: just before.
PROGRAM = """#!/usr/bin/env python3
import json, pathlib, sys
store, other = pathlib.Path("{0}/store"), pathlib.Path("{0}/other")
if sys.argv[1] == "read":
    print(store.read_text() if store.exists() else "")
else:
    if other.exists():
        other.rename(store)
    version = json.loads(store.read_text())["version"] if store.exists() else 0
    text = json.load(sys.stdin)
    if text.get("version", 0) != version:
        sys.exit("somebody else has written SWMKEY-1-secret")
    store.write_text(json.dumps({{**text, "version": version + 1}}))
"""


def program(folder: Path, text: str) -> Escrow:
    path = folder / "program"
    path.write_text(text)
    path.chmod(0o700)
    escrow = configured_escrow({"swarm_escrow_program": str(path)})
    assert escrow
    return escrow


def held(escrow: Escrow) -> list[str]:
    return [entry.key for entry in escrow.entries()]


def test_a_program_keeps_keys_with_their_history(tmp_path: Path) -> None:
    escrow = program(tmp_path, PROGRAM.format(tmp_path))
    assert escrow.entries() == []
    assert escrow.add(CLUSTER, KEYS[:2])
    assert not escrow.add(CLUSTER, KEYS[:1])
    assert held(escrow) == KEYS[:2]
    newest = escrow.entries()[0].fingerprint
    assert escrow.retire(CLUSTER, [newest])
    assert not escrow.retire(CLUSTER, [newest])
    assert held(escrow) == [KEYS[1], KEYS[0]]
    assert not escrow.add(CLUSTER, KEYS[:1]), "it stays retired"
    assert escrow.add(CLUSTER, KEYS[:1], in_use=True)
    assert [entry.retired for entry in escrow.entries()] == [None, None]
    assert json.loads((tmp_path / "store").read_text())["version"] == 3


def test_check_mode_writes_nothing(tmp_path: Path) -> None:
    escrow = program(tmp_path, PROGRAM.format(tmp_path))
    assert escrow.add(CLUSTER, KEYS[:1], check=True)
    assert escrow.entries() == []


def test_hosts_of_one_run_write_one_after_the_other(tmp_path: Path) -> None:
    """Also with a program that has no versions."""
    store = tmp_path / "store"
    escrow = program(tmp_path, f'#!/bin/sh\n[ "$1" = write ] && exec cat > {store}\ncat {store} || true\n')
    with ThreadPoolExecutor() as pool:
        assert all(pool.map(lambda key: escrow.add(CLUSTER, [key]), KEYS))
    assert sorted(held(escrow)) == sorted(KEYS)


def test_what_another_run_has_written_meanwhile_is_kept(tmp_path: Path) -> None:
    escrow = program(tmp_path, PROGRAM.format(tmp_path))
    escrow.add(CLUSTER, KEYS[:1])
    before = (tmp_path / "store").read_bytes()
    escrow.add(CLUSTER, KEYS[1:2])
    (tmp_path / "store").rename(tmp_path / "other")
    (tmp_path / "store").write_bytes(before)
    assert escrow.add(CLUSTER, KEYS[2:3])
    assert sorted(held(escrow)) == KEYS[:3]


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("#!/bin/sh\n", "the data read back differs from what was written"),
        ("#!/bin/sh\necho no SWMKEY-1-secret, sorry >&2; exit 3\n", r"exit status 3: no \(an unlock key\), sorry"),
        ("#!/bin/sh\necho SWMKEY-1-secret\n", "its content is not JSON"),
        ("#!/no/such/shell\n", "No such file"),
    ],
)
def test_a_program_that_fails_is_named(tmp_path: Path, text: str, cause: str) -> None:
    with pytest.raises(BadEscrow, match=cause) as caught:
        program(tmp_path, text).add(CLUSTER, KEYS[:1])
    assert "SWMKEY" not in str(caught.value)


def test_a_key_that_is_not_there_cannot_be_retired(tmp_path: Path) -> None:
    with pytest.raises(BadEscrow, match="the escrow has no such key of swarm"):
        program(tmp_path, PROGRAM.format(tmp_path)).retire(CLUSTER, ["uk1:0"])


def test_a_site_has_one_escrow_or_none(tmp_path: Path) -> None:
    assert configured_escrow({"swarm_escrow_file": ""}) is None
    with pytest.raises(BadEscrow, match="both swarm_escrow_file and swarm_escrow_program are set"):
        configured_escrow({"swarm_escrow_file": "a", "swarm_escrow_program": "b"})


# -- what is kept --------------------------------------------------------------------------------------------------

YESTERDAY, TODAY, NOW = "2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z", "2026-01-02T03:04:05Z"


def entry(number: int, *, created: str = TODAY, retired: str | None = None, cluster_id: str = CLUSTER) -> EscrowedKey:
    return EscrowedKey(cluster_id, node_keys.fingerprint(bytes([number]) * 32), created, retired, KEYS[number])


def content(**changes: Any) -> str:
    """An escrow with two keys, of which the second one is otherwise."""
    text = json.loads(dump([entry(1), entry(2)]))
    text["unlock_keys"][1].update(changes)
    return json.dumps(text)


def test_keys_that_are_not_retired_come_first_and_then_the_newer_ones() -> None:
    held = [entry(1, created=YESTERDAY), entry(2, retired=NOW), entry(3), entry(4, cluster_id="m" * 25)]
    assert load(dump(held)) == [held[2], held[3], held[0], held[1]]


def test_an_entry_that_somebody_has_written_needs_no_fingerprint() -> None:
    text = json.loads(dump([entry(1)]))
    del text["unlock_keys"][0]["fingerprint"]
    assert load(json.dumps(text)) == [entry(1)]


def test_spellings_of_one_key_are_one_entry(tmp_path: Path) -> None:
    """The last character of a key carries two bits that do not count."""
    escrow = program(tmp_path, PROGRAM.format(tmp_path))
    escrow.add(CLUSTER, KEYS[:1])
    assert not escrow.add(CLUSTER, [KEYS[0][:-1] + chr(ord(KEYS[0][-1]) + 1)])


@pytest.mark.parametrize(
    ("cluster_id", "key", "cause"),
    [
        (CLUSTER, "SWMKEY-1-short", "the key is malformed"),
        ("", KEYS[0], "its cluster_id is not the ID of a swarm"),
        ("../../etc", KEYS[0], "its cluster_id"),
    ],
)
def test_what_is_no_key_of_a_swarm_is_refused(tmp_path: Path, cluster_id: str, key: str, cause: str) -> None:
    with pytest.raises(BadEscrow, match=cause) as caught:
        program(tmp_path, PROGRAM.format(tmp_path)).add(cluster_id, [key])
    assert "SWMKEY" not in str(caught.value)


def test_an_entry_shows_no_key() -> None:
    assert "SWMKEY" not in repr(entry(1))


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("", "not JSON"),
        ("[" * 100000, "not JSON"),
        ("SWMKEY-1-x", "not JSON"),
        ("[1]", "a list of unlock keys"),
        ('{"unlock_keys": 1}', "a list of unlock keys"),
        ('{"schema": 1, "unlock_keys": [1]}', "a list of unlock keys"),
        ('{"unlock_keys": []}', "schema"),
        ('{"schema": 2, "unlock_keys": []}', "schema"),
        (content(key=None), "the key is malformed"),
        (content(fingerprint="uk1:" + 32 * "0"), "entry 2 of 2: it must have only"),
        (content(created="yesterday"), "entry 2 of 2"),
        (content(created=None), "entry 2 of 2"),
        (content(retired="2026-01-01"), "entry 2 of 2"),
        (content(note="from the wiki"), "must have only"),
    ],
)
def test_another_content_is_refused(text: str, cause: str) -> None:
    with pytest.raises(BadEscrow, match=cause) as caught:
        load(text)
    assert "SWMKEY" not in str(caught.value)


def test_no_key_is_written_to_an_escrow_that_would_lose_it(tmp_path):
    readable = program(tmp_path, PROGRAM.format(tmp_path))
    with pytest.raises(Refused, match="deleted with the job"):
        Escrow(readable._store, Refused("write the escrow", "it is deleted with the job")).add(CLUSTER, KEYS[:1])
    assert held(readable) == []


@pytest.mark.parametrize(("is_contended", "attempts"), [(False, 1), (True, 3)])
def test_a_failed_write_is_repeated_only_while_others_write(is_contended, attempts):
    store = MagicMock()
    store.read.side_effect = [dump([entry(number if is_contended else 1)]) for number in range(1, 9)]
    store.replace.side_effect = BadEscrow("write the escrow", "rejected")
    with pytest.raises(BadEscrow, match="rejected"):
        Escrow(store).add(CLUSTER, KEYS[:1])
    assert store.replace.call_count == attempts
