# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an unfinished restore or move of a release left on lab hosts (fixtures/record_unfinished.py) can be taken over."""

from __future__ import annotations

import gzip
import json
import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.staged.leftover import Leftover
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import lock, workspace
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import read_lineages
from ansible_collections.quorate.swarm.plugins.module_utils.operations.moving.move_staging import (
    SourceStaging,
    TargetStaging,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.move_record import (
    Move,
    is_being_moved,
    mounts_digest,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.registry import (
    original_spec,
    overrides_of,
)
from ansible_collections.quorate.swarm.tests.unit.fake_volumes import VolumeEngine
from ansible_collections.quorate.swarm.tests.unit.released_archives import RELEASED


@pytest.fixture(scope="module", params=["1.1.0", "1.3.0", "1.4.0", "1.5.0", "2.0.0"])
def states(request):
    return json.loads(gzip.decompress((RELEASED / request.param / "unfinished.json.gz").read_bytes()))


class Host(VolumeEngine):
    """A recorded host, with its files below a directory."""

    def __init__(self, state, name, top):
        super().__init__(top / "var/lib/docker")
        recorded = state["hosts"][name]
        for path, text in recorded["files"].items():
            file = Path(f"{top}{path}")
            (file if text is None else file.parent).mkdir(parents=True, exist_ok=True)
            if text is not None:
                file.write_text(text)
        self.volumes = {
            each["Name"]: {**each, "Mountpoint": f"{top}{each['Mountpoint']}"} for each in recorded["volumes"]
        }
        self.notes = self.client().locate({"kind": "volume", "source": "notes"})

    def call(self, method, path, **options):
        if method != "DELETE":
            return super().call(method, path, **options)
        shutil.rmtree(f"{self.root}{path}")
        return self.volumes.pop(path.rpartition("/")[2])

    def today(self):
        return (self.notes.path / "today").read_text().strip()


@pytest.mark.parametrize("state", ["restore-downloaded", "restore-moved", "move-copying", "move-stopped"])
def test_the_service_gets_its_own_spec_back(states, state):
    spec, before = (states[each]["service"]["Spec"] for each in (state, "before"))
    assert overrides_of(spec) and is_being_moved(spec) == (state == "move-stopped")
    undone = original_spec(spec)
    assert (undone["Labels"], undone["Mode"]) == (before["Labels"], before["Mode"])
    if not is_being_moved(spec):  # the record of a move has the former constraints
        assert undone == before


@pytest.mark.parametrize("progress", ["downloaded", "moved"])
@pytest.mark.parametrize(("step", "content"), [(Leftover.put_in_place, "monday"), (Leftover.revert, "tuesday")])
def test_a_restore_is_finished_or_cancelled(states, tmp_path, progress, step, content):
    host = Host(states[f"restore-{progress}"], "w1", tmp_path)
    leftover = Leftover(host.client(), host.notes)
    assert leftover.progress == progress
    step(leftover)
    assert host.today() == content


def test_the_reservation_of_a_restore_is_respected(states, tmp_path, monkeypatch):
    Host(states["restore-downloaded"], "w1", tmp_path)
    monkeypatch.setattr(workspace, "LOCK", tmp_path / "run/quorate-swarm-data.lock")
    until = json.loads(workspace.LOCK.read_text())["until"]
    monkeypatch.setattr("time.time", lambda: until - 10)
    assert (lock.holder().operation, lock.holder().expires_in) == ("restore_data", 10)


@pytest.mark.parametrize("phase", ["copying", "stopped", "verified", "done"])
def test_the_record_of_a_move(states, phase):
    state = states[f"move-{phase}"]
    move, source, target = Move.of(state["labels"]), state["nodes"]["w1"]["ID"], state["nodes"]["m1"]["ID"]
    assert (move.phase.value, move.source, move.target, move.returns) == (phase, source, target, False)
    assert sorted(map(str, move.data)) == ["bind mount /srv/uploads", "volume notes"]
    (service,) = move.services
    assert (service.id, service.former_nodes, service.nodes) == (state["service"]["ID"], [source], [target])
    assert service.mounts == mounts_digest(state["service"]["Spec"])


@pytest.mark.parametrize("state", ["move-stopped", "move-verified"])
def test_the_target_of_a_move_puts_its_copy_in_place(states, tmp_path, state):
    host = Host(states[state], "m1", tmp_path)
    arrival = TargetStaging(host.client(), host.notes, Move.of(states[state]["labels"]).id)
    arrival.require_ready()
    arrival.put_in_place()
    assert host.today() == "monday"


@pytest.mark.parametrize("state", ["move-stopped", "move-verified"])
def test_the_source_of_a_move_takes_its_data_back(states, tmp_path, state):
    host = Host(states[state], "w1", tmp_path)
    departure = SourceStaging(host.client(), host.notes, Move.of(states[state]["labels"]).id)
    assert departure.is_vacated
    departure.reinstate()
    assert host.today() == "monday"


def test_moved_data_has_the_lineage_of_its_backup(states, tmp_path):
    before, after = (
        read_lineages(Host(states[state], name, tmp_path / name).root)
        for state, name in (("before", "w1"), ("after-move_data", "m1"))
    )
    assert {each.source for each in after if each.chosen} == {"notes", "/srv/uploads"}
    assert {each.source: each.id for each in after} == {each.source: each.id for each in before}
