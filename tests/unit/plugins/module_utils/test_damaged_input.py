# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded property tests: a reader of damaged input returns a result or raises the collection's own error.

Checksums and seals are recomputed after the damage, so that it reaches the parsers behind them.
"""

from __future__ import annotations

import bz2
import contextlib
import gzip
import lzma
import os
import random
import shutil
import subprocess

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backups import check
from ansible_collections.quorate.swarm.plugins.module_utils.raft import objects, snapshot, store, wal
from ansible_collections.quorate.swarm.plugins.module_utils.raft.crc32c import crc32c
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import ProtobufError, Region, message
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.tests.unit import real_states

#: Set QUORATE_PROPERTY_CASES for a longer search.
CASES = int(os.environ.get("QUORATE_PROPERTY_CASES", "80"))
EXTREMES = (0, 1, 2, 127, 1 << 31, 1 << 40, 1 << 62, 1 << 63, (1 << 64) - 1)


def damaged(data, rng):
    """Overwrite, insert, remove or cut off some bytes."""
    place = rng.randrange(len(data) + 1)
    noise = bytes(rng.choice([0, 0x80, 0xFF, rng.randrange(256)]) for dummy in range(rng.choice([1, 1, 2, 8])))
    rest = data[place + len(noise) :]
    return data[:place] + rng.choice([noise + rest] * 4 + [noise + data[place:], rest, b""])


def damaged_message(data, rng):
    """Change one field at any depth, and keep the enclosing lengths right."""
    try:
        fields = [(n, value if isinstance(value, int) else value.octets()) for n, value in Region.of(data).fields()]
    except ProtobufError:
        fields = []
    if not fields:
        return damaged(data, rng)
    place = rng.randrange(len(fields))
    number, value = fields[place]
    if isinstance(value, bytes) and rng.random() < 0.85:
        values = [damaged_message(value, rng)]
    else:
        values = rng.choice([[], [value, value], [b"\xff"], [rng.choice(EXTREMES)], [rng.choice(EXTREMES)]])
    fields[place : place + 1] = [(number, value) for value in values]
    return message(*fields)


def damaged_content(data, field, keys, rng):
    """Damage what is sealed in a field of a message, and seal it again."""
    region = Region.of(data)
    return region.replaced({field: [keys.seal(damaged_message(keys.open(region.part(field)).octets(), rng))]})


def damaged_tar_header(data, rng):
    start = rng.choice([place for place in range(0, len(data), 512) if data[place + 257 : place + 262] == b"ustar"])
    header, rest = bytearray(data[start : start + 512]), data[start + 512 :]
    if rng.random() < 0.3:  # pax records, a sparse map or the start of a file
        rest = damaged(rest[:200], rng)[:200].ljust(200, b"\0") + rest[200:]
    elif rng.random() < 0.3:
        header[156] = rng.choice(b"01257SLKxgVD")
    else:  # name, mode, size, prefix, sparse map
        place = rng.choice([0, 6, 100, 124, 132, 345, 386, 398, 410, 482, 483])
        header[place] = rng.choice(b"\0\x80\xff17-./")
    header[148:156] = b" " * 8
    header[148:156] = b"%06o\0 " % sum(header)
    return data[:start] + header + rest


def never_crashes(case, error=SwarmError, cases=CASES):
    refused = 0
    for seed in range(cases):
        try:
            case(random.Random(seed))
        except error:
            refused += 1
        except Exception as crash:
            raise AssertionError(f"seed {seed}") from crash
    assert refused, "the damage never reached the reader"


@pytest.fixture
def lay_out(tmp_path, monkeypatch):
    real_states.use_small_segments(monkeypatch)
    monkeypatch.setattr(os, "fsync", lambda descriptor: None)

    def run(name):
        state = real_states.lay_out(name, tmp_path / "swarm")
        monkeypatch.setattr("time.time", lambda: state.recorded)
        node_key = node_keys.parse_node_key((state.path / real_states.NODE_KEY).read_bytes())
        return state, node_keys.raft_keys(node_key, state.unlock_key)

    return run


@pytest.mark.parametrize("form", ["gnu", "pax", "gzip", "xz", "bzip2", "zip", "zip index"])
def test_archive(form, lay_out, tmp_path):
    lay_out("28.5-young")
    path = tmp_path / "archive.zip"
    if form.startswith("zip"):
        shutil.make_archive(str(tmp_path / "archive"), "zip", tmp_path, "swarm")
    else:
        options = ["--sort=name", "--format=pax" if form == "pax" else "--format=gnu"]
        subprocess.run(["tar", "cSf", path, *options, "-C", tmp_path, "swarm"], check=True)
    sound = {"gzip": gzip.compress, "xz": lzma.compress, "bzip2": bz2.compress}.get(form, bytes)(path.read_bytes())
    start = sound.index(b"PK\1\2") if form == "zip index" else 0
    damage = damaged_tar_header if form in ("gnu", "pax") else damaged

    def read(data):
        path.write_bytes(data)
        return check.contents_of(path, level="raft", unlock_keys=[], folder=tmp_path)

    assert read(sound).managers
    never_crashes(lambda rng: read(sound[:start] + damage(sound[start:], rng)))
    assert sorted(os.listdir(tmp_path)) == ["archive.zip", "swarm"]


@pytest.mark.parametrize("layer", ["file", "record", "sealed"])
def test_wal(layer, lay_out):
    state, keys = lay_out("28.5-young")
    records = list(wal.records(wal.segments_from(state.path, None)[0], crc=0, is_last=True))

    def segment(changes):
        data, crc = b"", 0
        for record in records:
            content = changes.get(record, record.data)
            crc = crc if record.type == wal.CRC else crc32c(content, crc)
            frame = message((1, record.type), (2, crc), (3, content))
            padding = -len(frame) % 8
            data += (len(frame) | (0x80 | padding) << 56).to_bytes(8, "little") + frame + bytes(padding)
        return data

    def read(data):
        state.segment.write_bytes(data)
        with contextlib.suppress(SwarmError):
            wal.newest_entry(state.path)
        return state.contents()

    def case(rng):
        if layer == "file":
            read(damaged(segment({}), rng))
        elif layer == "record":
            record = rng.choice(records)
            read(segment({record: damaged_message(record.data, rng)}))
        else:
            record = rng.choice([record for record in records if record.type == wal.ENTRY])
            read(segment({record: damaged_content(record.data, 4, keys, rng)}))

    assert state.contents().objects == read(segment({})).objects
    never_crashes(case)


@pytest.mark.parametrize("layer", ["file", "record", "sealed"])
def test_snapshot(layer, lay_out):
    state, keys = lay_out("28.5-snapshot")
    path = snapshot.newest_snapshot(state.path).path
    sound = path.read_bytes()
    content = Region.of(sound).part(2).octets()

    def case(rng):
        data = damaged_content(content, 1, keys, rng) if layer == "sealed" else damaged_message(content, rng)
        path.write_bytes(damaged(sound, rng) if layer == "file" else message((1, crc32c(data, 0)), (2, data)))
        state.contents()

    never_crashes(case)


@pytest.mark.parametrize("damage", [damaged, damaged_message])
def test_protobuf(damage, lay_out):
    state, keys = lay_out("28.5-leader")
    entries = [entry for entry in store.Log(state.path).entries() if entry.type == store.CHANGES]
    requests = [keys.open(entry.sealed).octets() for entry in entries]

    def case(rng):
        request = Region.of(damage(rng.choice(requests), rng))
        list(objects.changes_of(request))
        objects.written_at(request)

    never_crashes(case, ProtobufError, cases=40 * CASES)
