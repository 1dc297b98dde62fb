# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real store with three log segments is damaged in 200 seeded ways. Every tenth result is booted on the host."""

from __future__ import annotations

import base64
import dataclasses
import os
import random
import shutil
import subprocess
from collections import Counter

import pytest
from helpers import damage
from helpers.backup import LARGE_CONFIG, ask
from helpers.damage import config_names, entry_frames, segments, state
from helpers.restore import engine_off

from ansible_collections.quorate.swarm.plugins.module_utils.operations.repair.loss import loss_of
from ansible_collections.quorate.swarm.plugins.module_utils.operations.repair.stored import StoredState
from ansible_collections.quorate.swarm.plugins.module_utils.raft import store
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.rebuild import rebuild
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys

#: The long tests have the first seeds, and the matrix has all.
FIRST_SEEDS, SEEDS, BOOTED_EVERY = 40, 200, 10


class Store:
    """The intact state, the configs in the order in which they were acknowledged, and the frame of each."""

    def __init__(self, host, directory):
        self.host, self.path, self.acknowledged = host, directory / "intact", []
        rng = random.Random(0)
        for number in range(400):
            if number == 30:
                damage.write_snapshot(host)
            data = base64.b64encode(rng.randbytes(LARGE_CONFIG if number % 3 == 2 else 50)).decode()
            ask(host, "POST", "/configs/create", {"Name": f"config-{number}", "Data": data})
            self.acknowledged.append(f"config-{number}")
        engine_off(host)
        subprocess.run(["cp", "-a", state(host), self.path], check=True)
        self.frames = {path.name: entry_frames(path) for path in segments(self.path)}
        frames = [(name, *frame) for name, found in self.frames.items() for frame in found]
        # Behind the snapshot each config is one entry. The eleventh large one is config-32.
        first = [place for place, frame in enumerate(frames) if frame[2] > LARGE_CONFIG][10] - 2
        self.ends = [(name, offset + 8 + length) for name, offset, length in frames[first : first + 370]]

    def damaged(self, seed, target):
        """Make a damaged copy. Returns the number of configs that lie before the damage or in the snapshot."""
        rng = random.Random(seed)
        subprocess.run(["cp", "-al", self.path, target], check=True)
        victims = rng.sample([*segments(target), *target.glob("raft/snap*/*.snap")], rng.choice([1, 1, 1, 2]))
        places = []
        for path in victims:
            path.unlink()
            subprocess.run(["cp", self.path / path.relative_to(target), path], check=True)
            offset = self._strike(path, rng)
            places += [(path.name, offset)] if path.suffix == ".wal" else []
        if not places:
            return len(self.acknowledged)
        has_snapshot = all(path.suffix == ".wal" for path in victims)
        before = sum(end <= min(places) for end in self.ends)
        return 30 + before if has_snapshot or before else 0

    def _strike(self, path, rng):
        start, length = rng.choice(self.frames.get(path.name) or [(0, path.stat().st_size)])
        # Inside an entry, in its head, or in the hard state behind it.
        offset = start + rng.choice([rng.randrange(1, length), rng.randrange(1, 32), length + rng.randrange(16, 40)])
        offset = min(offset, path.stat().st_size - 1)
        kind = rng.choice(["flip", "flip", "garbage", "garbage", "zero", "truncate", "truncate", "boundary", "remove"])
        if kind == "remove":
            path.unlink()
            return 0
        if kind in ("truncate", "boundary"):
            offset = start if kind == "boundary" else offset
            os.truncate(path, offset)
            return offset
        with path.open("rb") as file:
            file.seek(offset)
            flipped = bytes([file.read(1)[0] ^ 1 << rng.randrange(8)])
        data = {"flip": flipped, "garbage": rng.randbytes(rng.choice([8, 4096])), "zero": bytes(512)}[kind]
        damage.overwrite(path, offset, data)
        return offset

    def judge(self, seed, names, least, loss):
        """Returns the outcome. *loss* is None if none was reported."""
        assert names == set(self.acknowledged[: len(names)]), f"seed {seed}: not a prefix"
        assert len(names) >= least, f"seed {seed}: intact entries were dropped"
        lost = self.acknowledged[len(names) :]
        if not lost:
            return "nothing lost"
        assert loss and (loss["entries"] >= len(lost) or loss["may_be_more"]), f"seed {seed}: the loss was not reported"
        assert {change["name"] for change in loss["readable"] if change["kind"] == "config"} <= set(lost), seed
        return "middle lost" if loss["drops_committed"] else "end lost"


@pytest.fixture(scope="module")
def intact(lab_factory, tmp_path_factory):
    made = Store(lab_factory(1, 0).hosts["m1"], tmp_path_factory.mktemp("store"))
    assert len(made.frames) == 3
    yield made
    shutil.rmtree(made.path)


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("seeds", [FIRST_SEEDS, pytest.param(SEEDS, marks=pytest.mark.matrix)])
def test_every_result_is_a_prefix_or_a_refusal(intact, seeds):
    outcomes, copy, target = Counter(), intact.path.with_name("damaged"), intact.path.with_name("rebuilt")
    for seed in range(seeds):
        least = intact.damaged(seed, copy)
        stored = StoredState(copy, [])
        target.mkdir()
        if stored.cluster_object is None:
            assert least == 0, seed
            outcomes["refused"] += 1
        else:
            rebuild(stored.saved, stored.member, target)
            configs = store.contents(target, node_keys.raft_keys(stored.key.value)).of_kind("configs")
            loss = dataclasses.asdict(loss_of(stored))
            outcomes[intact.judge(seed, {config.name for config in configs}, least, loss)] += 1
        shutil.rmtree(copy)
        shutil.rmtree(target)
    print(dict(outcomes))
    assert outcomes.keys() >= {"nothing lost", "middle lost", "end lost"}
    assert outcomes["refused"] or seeds == FIRST_SEEDS  # it is rare, and has a test of its own


def test_a_store_without_its_snapshot_and_first_segment_is_refused(intact, module):
    host = intact.host
    engine_off(host)
    host.run("rm -rf /var/lib/docker/swarm /var/lib/docker/swarm.*")
    subprocess.run(["cp", "-a", intact.path, state(host)], check=True)
    for path in (segments(state(host))[0], *state(host).glob("raft/snap*/*.snap")):
        path.unlink()
    assert module(host.lab, host.name, "swarm_repair", allow_dropping_committed=True).get("error") == "refused"


@pytest.mark.parametrize(
    "seed",
    [
        pytest.param(seed, marks=() if seed < FIRST_SEEDS else pytest.mark.matrix)
        for seed in range(0, SEEDS, BOOTED_EVERY)
    ],
)
def test_an_engine_boots_the_result(intact, module, seed):
    host, copy = intact.host, intact.path.with_name(f"damaged-{seed}")
    engine_off(host)
    least = intact.damaged(seed, copy)
    host.run("rm -rf /var/lib/docker/swarm /var/lib/docker/swarm.*")
    subprocess.run(["cp", "-a", copy, state(host)], check=True)
    shutil.rmtree(copy)

    result = module(host.lab, host.name, "swarm_repair", allow_dropping_committed=True)

    if result.get("failed"):
        assert (result["error"], least) == ("refused", 0), result["msg"]
        return
    if result["method"] == "none":  # the damage is in a place that no engine reads
        damage.try_to_start(host)
    print(result["method"], intact.judge(seed, config_names(host), least, result["loss"]))
