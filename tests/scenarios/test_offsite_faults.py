# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup, copy, verification, retention and restore through a faulty S3 proxy, with the oldest and the newest programs.

Any step may fail during a fault, but none may conclude anything. Afterwards every kept point restores, and none is marked.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import functools
import hashlib
import itertools
import multiprocessing
import os
import shutil
import subprocess
import traceback
from unittest import mock

import pytest
from helpers.faulty_s3 import AFFIRMED, faulty_proxy
from helpers.s3 import newest_rclone, s3_server_at
from helpers.stored_nights import BORROWER, KEPT, MAIN, OWNER, SECONDARY, STORE, Site, content_of, id_of

from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.operations.restore_data.failures import is_interruption
from ansible_collections.quorate.swarm.plugins.module_utils.restic.proof import shows_damage
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.rclone_remote import remote_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.relay import require_readable
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored import nightly_check
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.damage_check import DamageCheck
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.lost_copies import (
    with_proven_losses,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.overview import read_overview
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.reading import read_next_part
from quorate_lab import conda, state

#: restic and rclone retry the faults of the last entry alike, so those take turns.
FAULTS = {"403": ["403"], "truncated": ["truncated"], "empty": ["empty"], "outage": ["500", "503", "reset", "broken"]}
#: The requests that fail. NEWEST stands for the snapshots of the newest point, so that an older point stays readable.
TARGETS = {
    "config": r"^(GET|HEAD) .*/config$",
    "snapshots": r"^(GET|HEAD) .*/snapshots/(NEWEST)$",
    "packs": r"^(GET|HEAD) [^?]*/volumes[^/]*/data/",
    "manifests": r"^(GET|HEAD) [^?]*/points/data/",
    "listings": r"^GET .*prefix=.*/volumes[^/]*/(data|index)/",
    "removals": r"^DELETE ",
    "uploads": r"^PUT .*/(snapshots|index)/",
}
#: Seconds for a command during a fault. restic 0.14 gives up within that time, and newer ones retry for 15 minutes.
PATIENCE = {"oldest": 80, "newest": 25}
REPOSITORIES = (MAIN, SECONDARY)


@pytest.fixture(scope="module")
def paths():
    """The PATH that finds each pair of restic and rclone. Debian 12 has the oldest: 0.14 and 1.60."""
    rclone = newest_rclone(state.home())
    restic = conda.install(state.home() / "programs/restic", "restic") / "bin"
    return {"oldest": "/usr/bin:/bin", "newest": f"{restic}:{rclone.parent}:/usr/bin:/bin"}


@pytest.fixture(scope="module")
def two_nights(tmp_path_factory, paths):
    """A directory with both repositories after two backups, and a pattern for the snapshots of the second."""
    directory = tmp_path_factory.mktemp("nights")
    site = Site(f"local:{directory}/stored", directory, {"PATH": paths["oldest"]})
    site.create()
    listed = []
    for night in (1, 2):
        site.back_up(night)
        assert not site.copy(night).problems
        listed.append({file.name for file in directory.glob("stored/*/*/snapshots/*")})
    return directory / "stored", "|".join(listed[1] - listed[0])


@contextlib.contextmanager
def behind_proxy(bucket, name, directory, path):
    with faulty_proxy(bucket) as proxy:
        yield proxy, Site(proxy.bucket.repository(name), directory / name, {**bucket.environment, "PATH": path})


def attempt(step, *arguments, **options):
    """The result of a step; None if it fails. It must not fail with a verdict on the data."""
    try:
        return step(*arguments, **options)
    except SwarmError as error:
        assert not shows_damage(error), error
        return None


def read_during_fault(site, name, newest, node_path, host):
    """Restore and verify."""
    repository = site.repository(name)
    chosen = attempt(site.choose, name)
    assert chosen is None or (chosen.id, chosen.copies[0].snapshot) == (newest.id, newest.copies[0].snapshot)
    try:
        assert site.download(name, newest, node_path, host) == content_of(2)
    except SwarmError as error:
        assert is_interruption(error) and not shows_damage(error), error
        options = {"snapshots": [{"snapshot": newest.copies[0].snapshot}], "trials": [{"snapshots": [0]}]}
        result = {"trials": [{"result": "untested", "problem": str(error)}]}
        assert with_proven_losses(repository, options, result, [STORE]) == result


def inspect_during_fault(site):
    """Read the whole secondary repository, and list its points."""
    site.directory.mkdir(parents=True)
    part = attempt(read_next_part, site.repository(SECONDARY), 1, site.directory, check_mode=False)
    assert not (part and part.is_damaged), part
    assert "damaged" not in {point.state for point in read_overview(site.repository(SECONDARY), inspect=9).points}


def survive(site, proxy, requests, faults, patience, node_paths):
    newest = {name: site.choose(name) for name in REPOSITORIES}
    shutil.rmtree(site.directory)  # the caches would hide the faults
    hurried = dataclasses.replace(site, timeout=patience)
    readers = [(MAIN, "", OWNER), *((SECONDARY, path, host) for path in node_paths for host in (OWNER, BORROWER))]
    others = [
        dataclasses.replace(hurried, directory=site.directory / str(number)) for number in range(len(readers) + 1)
    ]
    with proxy.failing(requests, *faults):
        with concurrent.futures.ThreadPoolExecutor(len(others)) as pool:
            pending = [pool.submit(inspect_during_fault, others[-1])]
            for reader, (name, path, host) in zip(others, readers, strict=False):
                pending.append(pool.submit(read_during_fault, reader, name, newest[name], path, host))
        for reading in pending:
            reading.result()
        stored = attempt(hurried.back_up, 3)
        assert not stored or (stored.point.is_complete and not stored.damage), stored
        hurried.copy(3)
    assert proxy.spoiled
    for name in REPOSITORIES:
        assert not DamageCheck(site.repository(name)).recorded()

    # A manifest may have arrived although its confirmation has not.
    has_third = stored or id_of(3) in {point.id for point in read_overview(site.repository(MAIN), inspect=0).points}
    healthy = site.back_up(4)
    assert (healthy.point.failures, healthy.damage, healthy.retention_problem) == ([], "", "")
    assert site.copy(4).problems == []
    kept = ([1, 2, 3, 4] if has_third else [1, 2, 4])[-KEPT:]
    # They have the caches that they have filled during the fault.
    for reader, (name, path, host) in zip(others, readers[:3], strict=False):
        patient = dataclasses.replace(reader, timeout=site.timeout)
        overview = read_overview(patient.repository(name), inspect=9)
        assert (overview.problems, overview.damage) == ([], "")
        states = {point.id: (point.state, point.suspect) for point in overview.points}
        assert [states.get(id_of(night)) for night in kept] == [("complete", [])] * KEPT, states
        for night in kept:
            assert patient.download(name, patient.choose(name, id_of(night)), path, host) == content_of(night)


def passes(name, bucket, directory, newest, programs, paths, is_direct):
    """Run the case FAULT-TARGET on the repositories below that name, and print its result."""
    fault, target = name.split("-")
    requests = TARGETS[target].replace("NEWEST", newest)
    # A new restic on the node gives up on the 404 with which an old rclone answers any error.
    node_paths = list(dict.fromkeys([paths[programs], paths["newest"]]))
    configs = {file: file.read_bytes() for file in (bucket.directory / name).glob("*/*/config")}
    try:
        with behind_proxy(bucket, name, directory, paths[programs]) as (proxy, site):
            site = dataclasses.replace(site, is_direct=is_direct)
            survive(site, proxy, requests, FAULTS[fault], PATIENCE[programs], node_paths)
        assert configs and all(file.read_bytes() == content for file, content in configs.items())
    except Exception:
        print(f"{name}: {traceback.format_exc()}", flush=True)
        return False
    print(f"{name}: passed", flush=True)
    return True


@pytest.mark.alone  # it runs about a hundred restic processes at once
@pytest.mark.timeout(3600)
@pytest.mark.parametrize("programs", PATIENCE)
@pytest.mark.parametrize("is_direct", [False, True], ids=["relayed", "direct"])
def test_nothing_is_lost_or_marked_bad(programs, is_direct, paths, two_nights, tmp_path, monkeypatch):
    """The cases run side by side, because most of their time is restic's pauses. $QUORATE_S3_CASES selects some."""
    monkeypatch.setattr(hashlib, "scrypt", functools.cache(hashlib.scrypt))
    stored, newest = two_nights
    names = os.environ.get("QUORATE_S3_CASES", "").split() or list(map("-".join, itertools.product(FAULTS, TARGETS)))
    with s3_server_at("127.0.0.1", state.home()) as bucket:
        for name in names:
            shutil.copytree(stored, bucket.directory / name)
        run = functools.partial(
            passes,
            bucket=bucket,
            directory=tmp_path,
            newest=newest,
            programs=programs,
            paths=paths,
            is_direct=is_direct,
        )
        # Threads would wait for each other: before Python 3.12, a cached_property has one lock for all objects.
        with multiprocessing.get_context("fork").Pool(len(names)) as pool:
            results = pool.map(run, names, chunksize=1)
    assert [name for name, has_passed in zip(names, results, strict=True) if not has_passed] == []


@pytest.mark.parametrize("programs", PATIENCE)
def test_the_relay_reads_a_server_that_takes_a_prefix_for_an_object(programs, paths, two_nights, tmp_path):
    with s3_server_at("127.0.0.1", state.home()) as bucket, contextlib.ExitStack() as stack:
        shutil.copytree(two_nights[0], bucket.directory / "swarm")
        proxy, site = stack.enter_context(behind_proxy(bucket, "swarm", tmp_path, paths[programs]))
        with proxy.failing(r"^HEAD .*/(secondary|points|volumes[^/]*)$", AFFIRMED):
            require_readable(site.repository(SECONDARY))
            for host in (OWNER, BORROWER):
                assert site.download(SECONDARY, site.choose(SECONDARY), host=host) == content_of(2)


@pytest.mark.parametrize("programs", PATIENCE)
@pytest.mark.timeout(1800)  # restic 0.14 retries each read of a missing pack for a minute
def test_a_lost_manifest_is_proven_and_passed_over(programs, paths, two_nights, tmp_path):
    stored = shutil.copytree(two_nights[0], tmp_path / "stored")
    site = Site(f"local:{stored}", tmp_path, {"PATH": paths[programs]})
    before = set(stored.glob("main/points/data/*/*"))
    site.back_up(3)
    for pack in set(stored.glob("main/points/data/*/*")) - before:
        pack.unlink()
    shutil.rmtree(tmp_path / "controller")
    assert site.choose(MAIN).id == id_of(2)


@pytest.mark.parametrize("programs", PATIENCE)
def test_a_normal_night_on_s3_walks_no_old_trees_and_finds_a_lost_pack(
    programs, paths, two_nights, tmp_path, monkeypatch
):
    monkeypatch.setattr("helpers.stored_nights.KEPT", 9)
    walks = mock.Mock(wraps=nightly_check.find_losses)
    monkeypatch.setattr(nightly_check, "find_losses", walks)
    with s3_server_at("127.0.0.1", state.home()) as bucket:
        stored = shutil.copytree(two_nights[0], bucket.directory / "swarm")
        site = Site(bucket.repository(), tmp_path, {**bucket.environment, "PATH": paths[programs]})
        for night in (3, 4):
            assert site.back_up(night).point.is_complete and not site.copy(night).problems
            assert walks.call_count == 2 * len(REPOSITORIES)  # `volumes` and the host's store, in the first night

        def lose_pack(name):
            pack = max(stored.glob(f"{name}/{STORE}/data/*/*"), key=os.path.getsize)
            remote = remote_of(site.repository(name), str(pack.relative_to(stored / name)))
            subprocess.run(["rclone", "deletefile", remote.path], env=remote.environment, check=True)

        lose_pack(SECONDARY)
        assert site.back_up(5).point.is_complete
        assert "No point was added to this copy." in site.copy(5).problems
        lose_pack(MAIN)
        assert not site.back_up(6).point.is_complete
