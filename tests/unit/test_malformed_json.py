# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every reader of stored JSON answers malformed input with an error of the collection, or ignores it as documented."""

from __future__ import annotations

import contextlib
import json
import os
import re
import subprocess
import sys
import types
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.archive.series_record import SeriesRecord
from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import parse_listed_node
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import lineage, lock, network_restores
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.changed_settings import parse_note
from ansible_collections.quorate.swarm.plugins.module_utils.operations.restore_data.undo_record import UndoRecord
from ansible_collections.quorate.swarm.plugins.module_utils.parsing import json_documents
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import ResticProgram
from ansible_collections.quorate.swarm.plugins.module_utils.state import rejoin_record
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.move_record import Move
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.hold_label import Hold
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.parking_label import without_parking
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.placing_label import placing_record
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys import escrow
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point import manifest
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.verification_record import (
    VerificationRecord,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.losses import is_unreadable_for_good

PLUGINS = Path(json_documents.__file__).parents[2]
TIME = "2026-01-01T00:00:00Z"
WRONG_VALUES = ["null", "true", "7", "1e999", "9" * 400, '"a"', "[]", "[[]]", "{}", '{"a": []}', "[" * 200_000]


def written(path, text):
    path.write_text(text)
    return path


def read_lock(directory, text):
    with written(directory / "lock", text).open("rb") as file:
        return lock._recorded(file, is_locked=True)


def read_rejoin(directory, text):
    return rejoin_record.read(written(directory / "quorate-swarm-rejoin.json", text).with_name("swarm"))


def read_series(directory, text):
    return SeriesRecord(written(directory / ".swarm_blue.series.json", text).parent, "blue").read()


def spec_with(label, text):
    return {"Name": "web", "Labels": {f"quorate.swarm.{label}": text}, "TaskTemplate": {}}


#: For each reader: a sound document, and how to read a text in a directory.
READERS = {
    "lineage": (
        {"version": 1, "kind": "volume", "source": "db", "id": "a", "mount": "", "replaced": ["b"], "chosen": 1},
        lambda directory, text: lineage._read(written(directory / "lineage", text)),
    ),
    "lock": ({"version": 1, "id": "a", "operation": "b", "controller": "c", "since": TIME, "until": 1.5}, read_lock),
    "undo": (
        {"version": 2, "id": "a", "digest": "b"},
        lambda directory, text: UndoRecord.read(written(directory / "undo", text).parent),
    ),
    "rejoin": ({"version": 1, "cluster_id": "a", "node_id": "b", "network": {}, "containers": []}, read_rejoin),
    "series": ({"version": 1, "copies": {"a": "all"}}, read_series),
    "hold": (
        {"version": 1, "node": "a", "since": TIME, "slots": [1], "former": {"MaxReplicas": 1}},
        lambda directory, text: Hold.of(spec_with("hold", text)["Labels"]),
    ),
    "parking": (
        {"version": 1, "slots": [{"number": 1, "standby": "a"}], "blocked": True, "platforms": []},
        lambda directory, text: without_parking(spec_with("parked", text)),
    ),
    "placing": (
        {"version": 1, "replicas": 1, "placement": {}, "nodes": {"1": "a"}},
        lambda directory, text: placing_record(spec_with("placing", text)),
    ),
    "move": (
        {"version": 1, "id": "a", "source": "b", "target": "c", "phase": "done", "returns": False}
        | {"data": [], "services": [], "sources": ["b"], "queued": []},
        lambda directory, text: Move.of({"quorate.swarm.move": text}),
    ),
    "settings": ({"Raft": {"SnapshotInterval": 1}}, lambda directory, text: parse_note(text)),
    "point": (
        {"version": 2, "id": "20260101T000000Z", "created": TIME, "cluster_id": "a", "archive": None, "services": {}}
        | {"nodes": [], "copies": [], "images": [], "skipped": [], "failures": []},
        lambda directory, text: manifest.Point.parse(text.encode(), "a"),
    ),
    "verification": (
        {"version": 1, "cluster_id": "a", "volumes": []},
        lambda directory, text: VerificationRecord.parse(text.encode(), "a"),
    ),
    "escrow": (
        [{"cluster_id": "a" * 25, "key": f"SWMKEY-1-{'A' * 43}", "created": TIME, "retired": TIME}],
        lambda directory, text: escrow.load(text),
    ),
    "file": (
        {"path": "/a", "type": "file", "mtime": TIME, "ctime": TIME, "size": 1},
        lambda directory, text: parse_listed_node(text.encode()),
    ),
}


def with_a_gap(document):
    """Yield the document with each of its values in turn replaced by a marker."""
    yield "GAP"
    if isinstance(document, dict):
        for key, value in document.items():
            yield from ({**document, key: changed} for changed in with_a_gap(value))
    elif isinstance(document, list) and document:
        yield from ([changed] for changed in with_a_gap(document[0]))


@pytest.mark.parametrize("name", READERS)
def test_no_wrong_value_raises_a_foreign_error(tmp_path, name):
    document, read = READERS[name]
    assert read(tmp_path, json.dumps(document))
    for changed in with_a_gap(document):
        for value in WRONG_VALUES:
            with contextlib.suppress(SwarmError):
                read(tmp_path, json.dumps(changed).replace('"GAP"', value))


def test_a_damaged_record_of_a_network_restore_is_not_taken_for_a_finished_one(tmp_path):
    written(tmp_path / "quorate-swarm-network-restore-a.json", "[]")
    with pytest.raises(SwarmError, match="unfinished restore to network storage"):
        network_restores.unfinished(types.SimpleNamespace(root=tmp_path, locate=None))


def test_a_manifest_that_is_too_large_is_not_skipped_as_damaged(monkeypatch):
    monkeypatch.setattr(manifest, "REPLY_SIZE", 10)
    with pytest.raises(SwarmError) as caught:
        manifest.Point.parse(json.dumps(READERS["point"][0]).encode(), "a")
    assert not is_unreadable_for_good(caught.value)


def install_restic(directory, script):
    written(directory / "restic", f"#!/bin/sh\n{script}\n").chmod(0o755)
    return f"{directory}:{os.defpath}"


@pytest.mark.parametrize("reply", ["", '[{"id": "a"', "notice\n[]", "{}", "0", "[{}]", '[{"id": "a", "tags": "b"}]'])
def test_a_malformed_listing_is_neither_empty_nor_proof_of_damage(tmp_path, reply):
    restic = ResticProgram({"PATH": install_restic(tmp_path, f"printf '{reply}'")}, timeout=60)
    with pytest.raises(CopyFailed, match="read the reply of restic snapshots") as caught:
        restic.snapshots()
    assert not is_unreadable_for_good(caught.value)


UNDER_A_CAP = """
import os, resource, time
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import ResticProgram
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.progress import line_by_line
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
resource.setrlimit(resource.RLIMIT_AS, (10**9, 10**9))
restic = ResticProgram({"PATH": os.environ["PATH"]}, timeout=600)
for read in (restic.snapshots, lambda: restic.run(["ls"], output=line_by_line(print))):
    try:
        read()
    except SwarmError as error:
        print(error.cause)
print(time.process_time())
"""


def test_an_endless_reply_is_refused_quickly_within_1_gb(tmp_path):
    environment = {"PATH": install_restic(tmp_path, "exec cat /dev/zero"), "PYTHONPATH": str(PLUGINS.parents[3])}
    printed = subprocess.check_output([sys.executable, "-c", UNDER_A_CAP], env=os.environ | environment, text=True)
    whole, line, seconds = printed.splitlines()
    assert (whole, line) == ("it is larger than the limit of 512 MiB", "it is larger than the limit of 64 MiB")
    assert float(seconds) < 20


def test_stored_json_has_one_reader():
    parsing = {path.name for path in PLUGINS.rglob("*.py") if re.search(r"json\.loads?\b", path.read_text())}
    # These read the Engine API, what the user has typed, or what the same run has printed.
    assert parsing <= {
        "client.py",
        "creation.py",
        "lists.py",
        "environment_builder.py",
        "default_output.py",
        "preflight.py",
    }
