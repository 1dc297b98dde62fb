# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The labels and files of release 1.1.0 still mean what fixtures/record_formats.py gave its functions."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.parsing.vault import VaultSecret

from ansible_collections.quorate.swarm.plugins.module_utils.archive.series_record import SeriesRecord
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import network_restores
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.restore_records import RestoreRecords
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import standalone
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.changed_settings import put_back
from ansible_collections.quorate.swarm.plugins.module_utils.state import rejoin_record
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_rules import (
    LastMaintenance,
    MaintenanceRecord,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.parking_label import ParkedSlot, Parking
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.registry import original_spec
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.notification import FailureMarks
from ansible_collections.quorate.swarm.tests.unit.configured_escrow import configured_escrow
from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.schedule.test_schedule import (
    DEFAULTS,
    planned,
)
from ansible_collections.quorate.swarm.tests.unit.released_archives import RELEASED

SINCE = "2026-12-25T07:00:00Z"


def recorded_by(release):
    return json.loads((RELEASED / release / "formats.json").read_text())


@pytest.fixture(params=["1.1.0", "2.0.0"])
def recorded(request):
    return recorded_by(request.param)


@pytest.fixture
def labels(recorded):
    return recorded["labels"]


@pytest.fixture
def root(recorded, tmp_path):
    for name, text in recorded["files"].items():
        (tmp_path / name).write_text(text)
    return tmp_path


@pytest.mark.parametrize("label", recorded_by("1.1.0")["services"])
def test_a_temporary_change_is_undone(recorded, label):
    specs = recorded["services"][label]
    assert f"quorate.swarm.{label}" in specs["changed"]["Labels"]
    assert original_spec(specs["changed"]) == specs["original"]


def test_a_parked_service_can_be_released(labels):
    slot = ParkedSlot(1, "standby", "task", "a", "w1", replaced=True)
    assert Parking.of({"Labels": labels}) == Parking((slot,), True, ({"OS": "linux"},))


def test_the_labels_of_maintenance(labels):
    assert MaintenanceRecord.of(labels) == MaintenanceRecord("manager", "active", SINCE, "run")
    assert LastMaintenance.of(labels) == LastMaintenance(SINCE, 75, "engine 28.5")


def test_the_usual_settings_are_put_back(labels):
    spec = {"Labels": labels, "Raft": {"SnapshotInterval": 1}}
    put_back(
        SimpleNamespace(swarm=lambda: {"Spec": spec}, update_swarm=lambda change, attempted: spec.update(change(spec)))
    )
    assert spec["Raft"] == {"SnapshotInterval": 10000}


def test_an_unfinished_rejoin(root):
    network = rejoin_record.NetworkSettings("192.0.2.3:2377", "192.0.2.3:2400", "198.51.100.3")
    attached = rejoin_record.AttachedContainer("c1", "tool", {"back": {"Aliases": ["alias"]}})
    assert rejoin_record.read(root / "swarm") == rejoin_record.RejoinRecord("blue", "a", network, (attached,))


def test_stopped_standalone_containers(root):
    host = SimpleNamespace(state=SimpleNamespace(path=root / "swarm"))
    assert standalone.recorded_containers(host) == [standalone.Container("c1", "tool", SINCE, True, False, "instance")]


def test_an_unfinished_restore_of_network_storage(root):
    volumes = SimpleNamespace(root=root, locate=lambda given: SimpleNamespace(data=(given["kind"], given["source"])))
    assert list(network_restores.unfinished(volumes)) == [("volume", "media")]


def test_a_path_whose_restore_failed(root):
    assert RestoreRecords(root).awaits_data(Path("/srv/unrestored"))


def test_the_series_of_archive_copies(root):
    assert SeriesRecord(root, "blue").read() == {"swarm_blue_a_20261225T070000Z.tar.gz": "daily14"}


def test_the_escrow(root):
    escrow = configured_escrow({"swarm_escrow_file": str(root / "escrow.vault")}, [("escrow", VaultSecret(b"fixture"))])
    assert [(each.cluster_id, each.key) for each in escrow.entries()] == [("b" * 25, "SWMKEY-1-" + "A" * 43)]


def test_a_schedule_is_written_again_unchanged(recorded):
    options = {**DEFAULTS, "playbook": "quorate.swarm.backup_data", "inventory": True}
    step = planned(**options, timer=True, installed="".join(recorded["schedule"].values())).steps["m1"]
    assert {unit.path: unit.text for unit in step.units} == recorded["schedule"]


def test_the_marks_of_failed_runs(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    for name in recorded_by("2.0.0")["state"]:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    marks = FailureMarks("backup_data", ["/srv/inventory"])
    assert marks.has_any(["m1"]) and not marks.has_any(["m2"])
