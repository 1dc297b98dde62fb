# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each host has a store of its own, and gets only loans of the others. Stock restic is the judge."""

from __future__ import annotations

import json
import random
import shutil

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.note_tags import UNDO_TAG, key_of
from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.restic.proof import shows_damage
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import VOLUMES
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.removal import pruning
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.damage_check import DamageCheck
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.overview import read_overview
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.reading import read_next_part
from ansible_collections.quorate.swarm.tests.unit.programs import needs
from ansible_collections.quorate.swarm.tests.unit.stored_hosts import (
    PASSWORD,
    StoredHosts,
    derived,
    place_on,
    stock_restic,
)

pytestmark = needs("restic", "rclone")

SHARED = random.Random(1).randbytes(3 << 20)
PAYROLL = {"salaries": b"only on the manager", "big/shared": SHARED}
SHOP = {"orders": b"orders " * 1000, "a/b/c/deep": random.Random(2).randbytes(2 << 20), "shared": SHARED, "empty": b""}
NOTES = {"note": b"only on the worker"}
VOLUMES_OF_HOSTS = {("m1", "payroll"): PAYROLL, ("m1", "shop"): SHOP, ("w1", "notes"): NOTES}


@pytest.fixture(name="recorded", scope="module")
def _recorded(tmp_path_factory):
    site = StoredHosts(tmp_path_factory.mktemp("hosts"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("RESTIC_CACHE_DIR", str(site.directory / "cache"))
        return site.path, {copy.source: copy for copy in site.back_up(VOLUMES_OF_HOSTS).point.copies}


@pytest.fixture(name="site")
def _site(request, recorded, tmp_path, monkeypatch):
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))
    with place_on(
        getattr(request, "param", "directory"), shutil.copytree(recorded[0], tmp_path / "repository")
    ) as place:
        site = StoredHosts(tmp_path, place)
        site.day = 1
        site.copies = recorded[1]
        yield site


def blobs_in(address, password):
    """The plaintext of every blob that these credentials reach."""
    listed = stock_restic(address, password, "list", "blobs").stdout.decode().splitlines()
    return [stock_restic(address, password, "cat", "blob", line.split()[1]).stdout for line in listed]


def address_in(options):
    return dict(entry.split("=", 1) for entry in options["environment"])["RESTIC_REPOSITORY"]


def test_stock_restic_checks_a_store_and_restores_from_it_with_the_derived_password(site):
    copy = site.copies["notes"]
    store = (site.path / copy.store, derived(PASSWORD, copy.store))
    assert stock_restic(*store, "check", "--read-data").returncode == 0
    assert stock_restic(*store, "dump", copy.snapshot, "/notes/note").stdout == NOTES["note"]
    assert b"wrong password" in stock_restic(site.path / site.copies["shop"].store, store[1], "snapshots").stderr


@pytest.mark.parametrize("site", ["directory", "rest", "rclone"], indirect=True)
def test_a_backup_shows_a_host_only_its_own_store_and_no_credentials(site):
    def look(options):
        assert "storage-credential" not in repr(options) and str(site.path) not in repr(options)
        assert options["password"] == derived(PASSWORD, site.copies["notes"].store)
        assert stock_restic(address_in(options), options["password"], "forget", site.copies["notes"].snapshot).stderr
        return b"".join(blobs_in(address_in(options), options["password"]))

    seen = site.on_host("w1", "data_backup", {"tags": ["swarm=blue"]}, look)
    assert NOTES["note"] in seen and PAYROLL["salaries"] not in seen
    assert site.restore("w1", site.copies["notes"]) == NOTES


@pytest.mark.parametrize("site", ["rest", "rclone"], indirect=True)
def test_a_new_host_gets_a_store_on_a_backend(site):
    (copy,) = site.back_up({("w2", "logs"): NOTES}).point.copies
    assert (
        stock_restic(site.path / copy.store, derived(PASSWORD, copy.store), "dump", copy.snapshot, "/logs/note").stdout
        == NOTES["note"]
    )


@pytest.mark.parametrize("site", ["directory", "rest", "rclone"], indirect=True)
def test_another_host_restores_a_lent_snapshot(site):
    assert site.restore("w1", site.copies["shop"]) == SHOP


def test_a_loan_has_nothing_but_its_snapshot_and_opens_no_store(site):
    shop = site.copies["shop"]
    pack_of_loan = []

    def look(options):
        address = address_in(options)
        pack_of_loan.append(stock_restic(address, options["password"], "cat", "masterkey").stdout)
        assert len(json.loads(stock_restic(address, options["password"], "snapshots", "--json").stdout)) == 1
        assert stock_restic(site.path / shop.store, options["password"], "snapshots").returncode
        return b"".join(blobs_in(address, options["password"]))

    seen = site.on_host("w1", "data_restore", {"snapshots": [{"snapshot": shop.snapshot}]}, look)
    assert SHOP["orders"] in seen and PAYROLL["salaries"] not in seen and b"salaries" not in seen
    of_store = stock_restic(site.path / shop.store, derived(PASSWORD, shop.store), "cat", "masterkey").stdout
    assert b"encrypt" in pack_of_loan[0] and pack_of_loan != [of_store]


def test_one_task_reads_its_own_store_and_a_loan(site, tmp_path):
    ids = {name: copy.snapshot for name, copy in site.copies.items()}

    def restore(options):
        repository = DataRepository(options)
        for name in ("notes", "payroll"):
            repository.restore_tree(ids[name], tmp_path / "both")
        return repository.missing_snapshots([*ids.values(), "0" * 64])

    options = {
        "snapshots": [{"snapshot": ids["notes"]}, {"snapshot": "0" * 64}],
        "images": [{"snapshot": ids["payroll"][:8]}],
    }
    assert site.on_host("w1", "data_restore", options, restore) == {ids["shop"], "0" * 64}
    assert (tmp_path / "both/notes/note").read_bytes() == NOTES["note"]
    assert (tmp_path / "both/payroll/salaries").read_bytes() == PAYROLL["salaries"]


def largest_pack(site, name):
    pack = max((site.path / site.copies[name].store).glob("data/*/*"), key=lambda path: path.stat().st_size)
    pack.chmod(0o600)
    return pack


def test_a_host_sees_the_damage_of_a_lent_snapshot_as_damage(site):
    for pack in (site.path / site.copies["notes"].store).glob("data/*/*"):
        pack.write_bytes(pack.read_bytes()[::-1])
    with pytest.raises(CopyFailed) as failed:
        site.restore("m1", site.copies["notes"])
    assert shows_damage(failed.value)


def test_a_host_cannot_claim_the_snapshot_of_another(site):
    volumes = {("m1", "payroll"): PAYROLL, ("w1", "notes"): NOTES}
    tags = ["quorate-swarm-data", "swarm=blue", "point=20250102T000000Z"]
    foreign = site.upload("m1", "payroll", PAYROLL, tags=tags)
    point = site.back_up(volumes, reported={"notes": foreign}).point
    assert [copy.source for copy in point.copies] == ["payroll"] and "volume notes" in point.failures[0]


def test_a_file_with_the_name_of_anothers_snapshot_does_not_replace_it(site):
    shop = site.copies["shop"]
    shutil.copy(
        site.path / shop.store / "snapshots" / shop.snapshot, site.path / site.copies["notes"].store / "snapshots"
    )
    assert site.restore("w2", shop) == SHOP


@pytest.mark.parametrize("store", [VOLUMES, "points", "of the manager"])
def test_no_host_uploads_into_another_store(site, store):
    store = site.copies["shop"].store if store == "of the manager" else store
    with pytest.raises(Refused, match="is not its store"):
        site.upload("w1", "notes", NOTES, store=store)


def snapshots_in(site):
    return {path.name for path in site.path.glob("volumes-*/snapshots/*")}


def test_retention_and_removal_reach_every_store(site):
    site.variables["swarm_data_repository"]["keep_last"] = 1
    second = site.back_up({("m1", "payroll"): NOTES, ("w1", "notes"): NOTES}).point
    third = site.back_up({("m1", "payroll"): NOTES, ("w1", "notes"): NOTES})
    assert third.removed == [second.id] and snapshots_in(site).isdisjoint(second.snapshots)

    pruning.remove_points(site.catalog, ["20250101T000000Z"], ["blue"], check_mode=False)
    assert snapshots_in(site) == third.point.snapshots
    assert largest_pack(site, "shop").stat().st_size < 1 << 20


@pytest.mark.parametrize("position", [0, 1])
def test_a_store_outlives_the_damage_of_either_key_file(site, position):
    sorted((site.path / site.copies["notes"].store).glob("keys/*"))[position].write_bytes(bytes(100))
    assert site.restore("w1", site.copies["notes"]) == site.restore("w2", site.copies["notes"]) == NOTES


def test_a_store_that_does_not_open_costs_only_its_host_the_backup(site):
    site.variables["swarm_data_repository"]["keep_last"] = 1
    store = site.copies["notes"].store
    for key in (site.path / store).glob("keys/*"):
        key.write_bytes(b"{}")
    before = snapshots_in(site)

    stored = site.back_up({("m1", "payroll"): NOTES})
    assert stored.point.is_complete and store in stored.retention_problem and snapshots_in(site) > before
    assert store in read_overview(site.catalog.repository, inspect=1).problems[0]
    assert site.restore("w2", site.copies["shop"]) == SHOP
    with pytest.raises(Refused, match="the password opens none of its keys"):
        site.restore("w2", site.copies["notes"])


def test_damage_in_a_store_is_found_and_named_with_that_store(site, tmp_path):
    pack = largest_pack(site, "shop")
    pack.write_bytes(b"oops" + pack.read_bytes()[4:])
    read = read_next_part(site.catalog.repository, 1, tmp_path, check_mode=False)
    assert read.is_damaged and f"move {pack.relative_to(site.path)} out" in read.problem
    assert f"-r {site.path / site.copies['shop'].store} rebuild-index" in read.problem
    assert (
        site.copies["notes"].snapshot
        not in DamageCheck(site.catalog.repository).recorded().by_point("blue")["20250101T000000Z"]
    )


def test_a_deleted_store_is_missing_data_and_stops_nothing_else(site, tmp_path):
    shutil.rmtree(site.path / site.copies["notes"].store)
    assert site.back_up({("m1", "payroll"): NOTES}).point.is_complete
    assert not read_next_part(site.catalog.repository, 1, tmp_path, check_mode=False).problem
    assert [point.state for point in read_overview(site.catalog.repository, inspect=2).points] == [
        "complete",
        "damaged",
    ]


def test_a_vanished_store_is_not_created_again_under_its_name(site):
    """Its new key would spoil a mirror that still has the old store."""
    former = site.copies["notes"].store
    shutil.rmtree(site.path / former)
    assert f"{former}: it has vanished" in site.open("w1").notes[0]

    (copy,) = site.back_up({("w1", "notes"): NOTES}).point.copies
    assert copy.store.startswith(f"{former}-") and not (site.path / former).exists()
    assert site.restore("w1", copy) == NOTES and not site.open("w1").notes


def test_data_that_has_outlived_its_points_and_seals_is_not_taken_for_a_leftover(site):
    site.variables["swarm_data_repository"]["keep_last"] = 1
    before = snapshots_in(site)
    for part in ("points", VOLUMES):
        shutil.rmtree(site.path / part)
    site.day = 5
    stored = site.back_up({("m1", "payroll"): NOTES, ("w1", "notes"): NOTES})
    assert snapshots_in(site) > before and "but no such recovery point" in stored.retention_lines[-1]


@pytest.mark.parametrize("site", ["rest"], indirect=True)
def test_a_point_names_its_stores_if_their_record_is_lost(site):
    (record,) = json.loads(
        stock_restic(site.path / "points", PASSWORD, "snapshots", "--json", "--tag=quorate-swarm-stores-1").stdout
    )
    (site.path / "points/snapshots" / record["id"]).unlink()
    assert site.restore("w1", site.copies["notes"]) == NOTES


def test_an_interrupted_creation_is_repeated_and_a_damaged_store_is_not_replaced(site):
    store = site.path / site.open("w2").stores["w2"]
    (store / "config").unlink()
    assert site.back_up({("w2", "logs"): NOTES}).point.is_complete and len(list(store.glob("keys/*"))) == 2

    (store / "config").unlink()
    keys = list(store.glob("keys/*"))
    site.open("w2")
    assert list(store.glob("keys/*")) == keys and not (store / "config").exists()


def test_an_undo_finds_only_the_hosts_own_data_in_the_store_that_all_hosts_had(site, tmp_path):
    shared = site.catalog.repository.restic(VOLUMES)
    tags = f"--tag={UNDO_TAG},swarm=blue,point=20250102T000000Z"
    for node in ("own", "other"):
        (tmp_path / node).write_text(node)
        shared.run(["backup", f"{tags},place={key_of('volume notes', node)}", node], directory=tmp_path)
    options = {"in_place": True, "undo": "20250102T000000Z", "cluster_id": "blue", "node_id": "own"}
    options["snapshots"] = [{"snapshot": site.copies["shop"].snapshot, "data": [{"source": "notes"}]}]

    def undo(given):
        repository = DataRepository(given)
        (found,) = repository.snapshots_with(UNDO_TAG).snapshots
        repository.restore_tree(found["id"], tmp_path / "undone")
        repository.store_note(["still writable"])
        return given["undo_ids"], repository.missing_snapshots([site.copies["shop"].snapshot])

    assert site.on_host("w1", "data_restore", options, undo) == (["20250102T000000Z"], {site.copies["shop"].snapshot})
    assert [path.read_text() for path in (tmp_path / "undone").iterdir()] == ["own"]
