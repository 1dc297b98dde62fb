# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Damage in a repository of real restic is located, recorded, and repaired by the printed command."""

from __future__ import annotations

import random
import subprocess

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import VOLUMES, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.data_snapshots import DATA_TAG
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.removal import pruning
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.damage_check import DamageCheck
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.lost_copies import (
    with_proven_losses,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.reading import read_next_part
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("restic")
HIT, SPARED = "20260101T000000Z", "20260102T000000Z"


def store(repository, point, directory):
    (directory / "file").write_bytes(random.Random(point).randbytes(100_000))
    tags = f"--tag={DATA_TAG},swarm=blue,point={point}"
    repository.restic(VOLUMES).run(["backup", "--force", tags, "file"], directory=directory)


@pytest.fixture
def corrupt(tmp_path, monkeypatch):
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))
    repository = Repository.parse({"directory": str(tmp_path / "my data"), "password": "it's secret"})
    Catalog(repository).prepare(check_mode=False)
    store(repository, HIT, tmp_path)
    pack = max(tmp_path.glob("my data/volumes/data/*/*"), key=lambda each: each.stat().st_size)
    store(repository, SPARED, tmp_path)
    pack.chmod(0o600)
    pack.write_bytes(bytes(64) + pack.read_bytes()[64:])
    return repository, pack


def test_a_corrupt_pack_that_a_test_restore_meets_is_recorded(corrupt):
    """The message is that of restic 0.18. Version 0.14, in the next test, names no pack."""
    repository, pack = corrupt
    problem = f"decrypting blob <data/d129be32> from {pack.name[:8]} failed: ciphertext verification failed"
    (trial,) = with_proven_losses(repository, {}, {"trials": [{"result": "failed", "problem": problem}]}, [VOLUMES])[
        "trials"
    ]
    assert DamageCheck(repository).recorded().corrupt_packs == [pack.name]
    assert f"move volumes/data/{pack.parent.name}/{pack.name} out" in trial["problem"]


def test_a_corruption_without_a_named_pack_asks_for_a_full_reading(corrupt):
    result = {"trials": [{"result": "failed", "problem": "ignoring error for /file: nonce is invalid"}]}
    (trial,) = with_proven_losses(corrupt[0], {}, result, [VOLUMES])["trials"]
    assert trial["problem"].endswith("-e verify_backup_read_parts=1")


def test_a_corrupt_pack_is_remembered_until_its_points_are_removed(corrupt, tmp_path, monkeypatch):
    repository, pack = corrupt
    read = read_next_part(repository, 1, tmp_path, check_mode=False)
    said = read.problem
    assert read.is_damaged
    assert f"move volumes/data/{pack.parent.name}/{pack.name} out" in said and "secret" not in said
    damage = DamageCheck(repository).check()
    assert (damage.corrupt_packs, list(damage.by_point("blue"))) == ([pack.name], [HIT])

    pack.unlink()
    snapshots = [{"snapshot": each["id"]} for each in repository.restic(VOLUMES).snapshots("--no-lock")]
    options = {"snapshots": [*snapshots, {"snapshot": "0" * 64}], "trials": [{"snapshots": [n]} for n in range(3)]}
    result = with_proven_losses(
        repository, options, {"trials": [{"result": "untested", "problem": "404"}] * 3}, [VOLUMES]
    )
    assert [trial["result"] for trial in result["trials"]] == ["failed", "untested", "failed"]

    monkeypatch.setenv("PASSWORD", "it's secret")
    subprocess.run(["sh", "-c", said.partition("Run on the controller: ")[2]], check=True)
    assert f"-e remove_points_ids={HIT} " in DamageCheck(repository).check().describe(repository)
    pruning.remove_points(Catalog(repository), [HIT], ["blue"], check_mode=False)
    assert not DamageCheck(repository).recorded()
