# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore does with content at its destination. Each copy is made by swarm_data_backup, with real restic."""

from __future__ import annotations

import json
import os
import shutil
import stat
import time
from unittest.mock import Mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import identity
from ansible_collections.quorate.swarm.plugins.module_utils.data.staged import login_files
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.locations import Volumes
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.workspace import Workspace
from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.operations.restore_data import restore
from ansible_collections.quorate.swarm.plugins.module_utils.operations.restore_data.survival import SurvivalProofs
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_adopt, swarm_data_backup, swarm_storage_info
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository
from ansible_collections.quorate.swarm.tests.unit.data_node import DataNode, Link, actions, bind, files, volume, write
from ansible_collections.quorate.swarm.tests.unit.fake_docker import FakeDocker

BACKED_UP = {"orders": "first", "photos/cat": "picture", "newest": Link("orders")}
STOCK = {".gitkeep": ""}
_PASSED_ON = ("kind", "source", "size", "created", "directories", "last_change", "route")


class Site(DataNode):
    def back_up(self, data, **more):
        given = {"kind": data["kind"], "source": data["source"], "lineage": "" if more.get("optional") else "shop"}
        result = self.run_module(swarm_data_backup.main, groups=[{"data": [given], "method": "live"}], **self.options)
        assert not result.get("failed"), result["msg"]
        (stored,) = result["stored"]
        (listed,) = json.loads(self.repository.restic("snapshots", "--json", stored["snapshot"]))
        destination = {**given, **{name: stored[name] for name in _PASSED_ON}}
        return {"snapshot": listed["id"], "entry": stored["entry"], "data": [destination], **more}

    def recover(self, snapshot, choice="fail", **options):
        return self.restore({**snapshot, "other_content": choice}, keep_going=True, **options)

    def outcome(self, snapshot, choice="fail", **options):
        (data,) = self.recover(snapshot, choice, **options)["data"]
        if data["action"] != "failed" and not options:
            assert not self.recover(snapshot, choice, check=True)["has_work"], "a repeated run would need consent"
        return data["kept_because"] or data["action"]

    def lose_data_root(self):
        shutil.rmtree(self.root)
        (self.root / "volumes").mkdir(parents=True)
        self.volumes.clear()

    def lose_everything(self):
        self.lose_data_root()
        shutil.rmtree(self.srv, ignore_errors=True)

    def fill(self, data, content):
        if data["kind"] == "volume":
            self.add_volume(data["source"], content)
            return self.data(data["source"])
        write(self.srv / "shop", content)
        return self.srv / "shop"

    def undecided(self):
        return self.run_module(swarm_storage_info.main)["storage"]["undecided"]


@pytest.fixture(scope="module")
def repository(tmp_path_factory):
    return Repository(tmp_path_factory.mktemp("repository"))


@pytest.fixture
def site(tmp_path, api, monkeypatch, run_module, repository):
    if not identity.birth_time(tmp_path):
        pytest.skip("the temporary file system has no birth times")
    FakeDocker(tmp_path / "command", monkeypatch)
    made = Site(tmp_path, api, monkeypatch, run_module)
    made.repository = repository
    made.options = repository.options
    monkeypatch.setattr(identity, "MACHINE_ID", tmp_path / "machine-id")
    return made


@pytest.fixture(params=["volume", "bind mount"])
def data(request, site):
    return volume("shop") if request.param == "volume" else bind(site.srv / "shop")


@pytest.fixture
def copy(site, data):
    site.fill(data, BACKED_UP)
    return site.back_up(data)


def drop_fields_of_1_4(*copies):
    for copy in copies:
        for name in ("directories", "last_change", "route"):
            del copy["data"][0][name]


only_paths = pytest.mark.parametrize("data", ["bind mount"], indirect=True)
only_volumes = pytest.mark.parametrize("data", ["volume"], indirect=True)


def test_other_content_waits_for_a_choice_and_is_then_set_aside(site, data, copy):
    site.lose_everything()
    path = site.fill(data, STOCK)
    os.utime(path / ".gitkeep", (86400, 86400))
    (planned,) = site.recover(copy, check=True)["data"]
    assert planned["other_content"]["present"] == {"files": 1, "size": 0, "newest": "1970-01-02T00:00:00Z"}
    assert planned["other_content"]["backup"].items() >= {"files": 2, "size": 12}.items()
    assert planned["other_content"]["outdated_since"] == ""
    assert site.undecided() == []

    assert site.outcome(copy) == "failed" and files(path) == STOCK and site.undecided() == [data["source"]]

    assert site.outcome(copy, "set_aside") == "replaced"
    assert files(path) == BACKED_UP and site.undecided() == [] and list(site.folder.rglob(".gitkeep"))
    write(path, {"orders": "newer"})
    again = site.recover(copy, "set_aside")
    assert actions(again) == ["kept"] and again["data"][0]["kept_because"] == "restored" and not again["changed"]


def test_content_that_the_user_keeps_counts_as_the_data_from_then_on(site, data, copy):
    site.lose_everything()
    path = site.fill(data, STOCK)
    assert [site.outcome(copy, choice) for choice in ("fail", "keep", "fail")] == ["failed", "chosen", "chosen"]
    assert files(path) == STOCK and site.undecided() == []
    assert site.outcome(copy, "set_aside") == "replaced" and files(path) == BACKED_UP


def test_a_choice_to_keep_content_is_work(site, data, copy):
    site.lose_everything()
    site.fill(data, STOCK)
    assert site.outcome(copy) == "failed"
    assert site.recover(copy, "keep", check=True)["has_work"]


@pytest.mark.parametrize("is_current", [False, True])
@pytest.mark.parametrize(("content", "choice"), [(BACKED_UP, "fail"), ({"orders": "own"}, "keep")])
def test_kept_content_that_is_older_than_the_backup_is_recognized_again(site, content, choice, is_current):
    standby = site.folder / "standby"
    write(standby / "shop", content)
    time.sleep(1.1)
    data = bind(site.srv / "shop")
    site.fill(data, BACKED_UP)
    copy = site.back_up(data)
    copy["data"][0]["chosen"] = is_current
    site.lose_everything()
    standby.rename(site.srv)
    modified = (site.srv / "shop").stat().st_mtime_ns

    assert actions(site.recover(copy, choice)) == ["kept"]

    again = site.recover(copy, check=True)
    assert actions(again) == ["kept"] and not again["has_work"]
    assert files(site.srv / "shop") == content and (site.srv / "shop").stat().st_mtime_ns == modified


@pytest.mark.parametrize("is_before_1_4", [False, True])
@pytest.mark.parametrize(("content", "choice"), [(BACKED_UP, "fail"), ({"orders": "own"}, "keep")])
def test_content_that_was_kept_for_one_point_has_not_survived_a_later_one(
    site, data, copy, content, choice, is_before_1_4
):
    time.sleep(1.1)
    site.fill(data, {"orders": "second"})
    later = site.back_up(data)
    if is_before_1_4:
        drop_fields_of_1_4(copy, later)
    site.lose_everything()
    path = site.fill(data, content)
    assert actions(site.recover(copy, choice)) == ["kept"]

    assert site.outcome(later) == "failed" and files(path) == content

    assert site.outcome(later, "set_aside") == "replaced" and files(path) == {**BACKED_UP, "orders": "second"}


@pytest.mark.parametrize(("content", "choice"), [(BACKED_UP, "fail"), ({"orders": "own"}, "keep")])
def test_kept_content_continues_its_own_later_backups(site, data, copy, content, choice):
    site.lose_everything()
    path = site.fill(data, content)
    site.recover(copy, choice)
    time.sleep(1.1)
    later = site.back_up(data)
    write(path, {"orders": "newest"})
    assert [site.outcome(later), site.outcome(later, "set_aside")] == ["survived", "survived"]


@only_paths
@pytest.mark.parametrize("is_later_first", [False, True])
def test_a_reattached_disk_has_survived_each_point_that_is_tried(site, data, copy, is_later_first):
    time.sleep(1.1)
    site.fill(data, {"orders": "second"})
    later = site.back_up(data)
    path = site.fill(data, {"orders": "newest"})
    site.lose_data_root()
    points = [later, copy] if is_later_first else [copy, later]
    assert [site.outcome(point, "set_aside") for point in points] == ["survived", "survived"]
    assert files(path)["orders"] == "newest"


@only_paths
def test_an_older_snapshot_of_a_data_disk_has_survived_only_the_point_before_it(site, data, copy):
    path = site.srv / "shop"
    time.sleep(1.1)
    first = (path / "orders").stat()
    (path / "orders").write_text("second")
    later = site.back_up(data)
    (path / "orders").write_text("first")
    os.utime(path / "orders", ns=(first.st_atime_ns, first.st_mtime_ns))
    site.lose_data_root()
    assert [site.outcome(copy), site.outcome(later)] == ["survived", "failed"]


def test_data_that_an_early_release_left_on_its_node_has_survived_each_point_that_is_tried(site, data, copy):
    time.sleep(1.1)
    later = site.back_up(data)
    path = site.fill(data, {"orders": "newest"})
    for record in site.root.glob("**/quorate-swarm-lineage*"):
        record.rename(site.folder / record.name)
    drop_fields_of_1_4(copy, later)
    copy["data"][0]["unrecorded"] = True
    assert [site.outcome(point, "set_aside") for point in (copy, later)] == ["survived", "survived"]
    assert files(path)["orders"] == "newest"


def test_data_that_a_killed_run_has_not_recorded_is_work(site, data, copy, monkeypatch):
    site.lose_everything()
    path = site.fill(data, STOCK)
    assert site.outcome(copy) == "failed"
    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(restore, "write_lineage", Mock(side_effect=KeyboardInterrupt))
        site.recover(copy, "set_aside")
    assert files(path) == BACKED_UP and site.undecided() == [data["source"]]

    assert site.recover(copy, "set_aside", check=True)["has_work"]
    assert site.outcome(copy, "set_aside") == "restored" and site.undecided() == []


@only_paths
@pytest.mark.parametrize(("has_record", "content"), [(True, STOCK), (False, {"orders": "initialized"})])
def test_the_original_directory_proves_nothing_once_it_was_emptied(site, data, copy, has_record, content):
    for name in BACKED_UP:
        (site.srv / "shop" / name).unlink()
    time.sleep(1.1)
    site.fill(data, content)
    if not has_record:
        site.lose_data_root()
    assert site.outcome(copy) == "failed"


@only_paths
def test_a_data_disk_with_an_older_version_of_a_file_has_not_survived(site, data, copy):
    site.lose_data_root()
    os.utime(site.fill(data, {"orders": "older"}) / "orders", (86400, 86400))
    assert site.outcome(copy) == "failed"


@only_paths
def test_a_new_disk_inside_surviving_data_needs_a_choice(site, data):
    site.mount(site.fill(data, BACKED_UP) / "photos")
    copy = site.back_up(data)
    assert site.outcome(copy) == "survived"
    shutil.rmtree(site.srv / "shop/photos")
    site.mount(site.srv / "shop/photos")
    assert site.outcome(copy) == "failed"


def test_a_link_may_move_on_but_no_directory_in_its_place_may_hide_the_original(site):
    link = site.srv / "current"
    write(site.srv, {"5": BACKED_UP, "current": Link("5")})
    copy = site.back_up(bind(link))
    link.unlink()
    write(site.srv, {"6/orders": "newer", "current": Link("6")})
    assert site.outcome(copy) == "survived"
    link.unlink()
    link.mkdir()
    assert "would stay unused" in site.recover(copy)["msg"]


def test_a_surviving_node_keeps_its_newer_data_without_the_repository(site, data, copy):
    site.fill(data, {"orders": "newer"})
    result = site.recover(copy, "set_aside", password="not needed")
    assert actions(result) == ["kept"] and not result["changed"]


@only_paths
@pytest.mark.parametrize(("is_own_disk", "outcome"), [(True, "survived"), (False, "failed")])
def test_another_machine_has_the_data_on_a_data_disk_but_not_in_its_image(site, data, is_own_disk, outcome):
    if is_own_disk:
        site.mount(site.srv)
    site.fill(data, BACKED_UP)
    copy = site.back_up(data)
    site.fill(data, {"orders": "other"})
    site.lose_data_root()
    identity.MACHINE_ID.write_text("another machine")
    assert site.outcome(copy) == outcome


@only_paths
def test_a_disk_that_is_attached_after_the_first_attempt_is_recognized(site, data, copy):
    site.fill(data, {"orders": "newer"})
    site.srv.rename(site.folder / "detached")
    site.fill(data, STOCK)
    assert site.outcome(copy) == "failed", "the record in the data root has outlived the directory"
    shutil.rmtree(site.srv)
    (site.folder / "detached").rename(site.srv)
    assert site.outcome(copy) == "survived" and site.undecided() == []


def test_the_record_of_a_linked_volume_does_not_vouch_for_a_new_directory(site):
    site.add_linked_volume("shop", site.srv, BACKED_UP)
    copy = site.back_up(volume("shop"))
    shutil.rmtree(site.srv)
    write(site.srv, STOCK)
    assert site.outcome(copy) == "failed"


def copy_volume_to_new_host(site, *lacking):
    """Like rsync -a of the volume's directory, which brings the lineage record along."""
    old = site.folder / "old host"
    site.data("shop").parent.rename(old)
    site.lose_everything()
    time.sleep(1.1)
    shutil.copytree(old, site.data("shop").parent, symlinks=True, ignore=shutil.ignore_patterns(*lacking))
    site.add_volume("shop")


def make_record_of_1_4(site):
    """Up to that release, the record of a volume named no directory."""
    file = site.data("shop").with_name("quorate-swarm-lineage.json")
    status = file.stat()
    file.write_text(json.dumps({**json.loads(file.read_text()), "directory": ""}))
    os.utime(file, ns=(status.st_atime_ns, status.st_mtime_ns))


@pytest.fixture(params=["current", "1.4", "1.3"])
def released_copy(request, site, copy):
    """The copy and the record of a volume, as each release makes them."""
    if request.param != "current":
        make_record_of_1_4(site)
    if request.param == "1.3":
        drop_fields_of_1_4(copy)
    return copy


@only_volumes
def test_half_a_copied_volume_needs_a_choice(site, released_copy):
    copy_volume_to_new_host(site, "cat")
    assert site.outcome(released_copy) == "failed" and site.undecided() == ["shop"]
    assert site.outcome(released_copy, "set_aside") == "replaced" and files(site.data("shop")) == BACKED_UP


@only_volumes
@pytest.mark.parametrize("first_choice", ["fail", "set_aside_unrelated"])
def test_newer_data_in_a_copied_data_root_gives_way_only_to_its_name(site, released_copy, first_choice):
    copy_volume_to_new_host(site)
    path = site.fill(volume("shop"), {"orders": "newer"})
    for choice in (first_choice, "set_aside_unrelated", "set_aside_unrelated"):
        (asked,) = site.recover(released_copy, choice)["data"]
        assert asked["action"] == "failed" and asked["other_content"]["may_be_newer"]
        assert files(path)["orders"] == "newer"
    assert site.outcome(released_copy, "set_aside") == "replaced" and files(path) == BACKED_UP


@only_volumes
def test_a_copied_data_root_keeps_the_files_that_were_added_to_it(site, copy):
    copy_volume_to_new_host(site)
    path = site.fill(volume("shop"), {"invoices": "newer"})
    assert site.outcome(copy, "set_aside_unrelated") == "identical" and "invoices" in files(path)


@pytest.mark.parametrize("is_asked_first", [False, True])
def test_the_files_of_a_new_deployment_are_unrelated(site, data, copy, is_asked_first):
    site.lose_everything()
    path = site.fill(data, {"orders": "initialized"})
    if is_asked_first:
        site.recover(copy)
    assert site.outcome(copy, "set_aside_unrelated") == "replaced" and files(path) == BACKED_UP


@only_volumes
def test_content_that_has_missed_a_backup_is_not_taken_for_newer_data(site, copy):
    os.utime(site.data("shop").with_name("quorate-swarm-lineage.json"), (86400, 86400))
    site.fill(volume("shop"), {"orders": "of an old disk snapshot"})
    assert site.outcome(copy, "set_aside_unrelated") == "replaced"


@pytest.mark.parametrize("existing", ["keep", "set_aside"], ids=["at once", "after its service has stopped"])
def test_a_prescribed_copy_replaces_a_survivor_once(site, data, copy, existing):
    copy["data"][0]["chosen"] = True
    path = site.fill(data, {"orders": "encrypted"})
    assert actions(site.recover(copy, "replace", existing=existing)) == ["replaced"]
    assert files(path) == BACKED_UP and "encrypted" in [file.read_text() for file in site.folder.rglob("orders")]
    write(path, {"orders": "newer"})
    assert site.outcome(copy, "replace") == "restored" and files(path)["orders"] == "newer"


@only_volumes
def test_a_prescribed_copy_is_restored_again_after_later_backups(site, data, copy):
    site.recover(copy, "replace")
    path = site.fill(data, {"orders": "encrypted again"})
    site.back_up(data)
    assert site.outcome(copy, "replace") == "replaced" and files(path) == BACKED_UP


@only_paths
def test_a_prescribed_copy_also_replaces_the_surviving_disk_inside_it(site, data):
    site.mount(site.fill(data, BACKED_UP) / "photos")
    copy = site.back_up(data)
    path = site.fill(data, {"orders": "encrypted", "photos/cat": "encrypted"})
    site.recover(copy, "replace")
    assert (path / "orders").read_text() == "first" and (path / "photos/cat").read_text() == "picture"


@only_paths
def test_a_prescribed_optional_copy_replaces_its_original(site, data):
    path = site.fill(data, BACKED_UP)
    copy = site.back_up(data, optional=True)
    (path / "orders").write_text("encrypted")
    assert site.outcome(copy, "replace") == "replaced" and files(path) == BACKED_UP


@only_volumes
def test_a_whole_copied_volume_has_all_files_of_the_backup(site, released_copy):
    copy_volume_to_new_host(site)
    assert site.outcome(released_copy) == "identical"


@only_volumes
@pytest.mark.parametrize("is_other_machine", [False, True], ids=["surviving node", "reattached disk"])
def test_a_volume_in_its_own_directory_has_survived(site, released_copy, is_other_machine):
    site.fill(volume("shop"), {"orders": "newer"})
    (site.data("shop") / "photos/cat").unlink()
    if is_other_machine:
        identity.MACHINE_ID.write_text("another machine")
    assert [site.outcome(released_copy), site.outcome(released_copy, "set_aside")] == ["survived", "survived"]


@only_volumes
@pytest.mark.parametrize("was_restored_by_1_4", [False, True])
def test_a_rerun_keeps_what_was_written_to_a_restored_volume(site, copy, was_restored_by_1_4):
    copy["data"][0]["chosen"] = True
    site.lose_everything()
    time.sleep(1.1)
    site.recover(copy)
    if was_restored_by_1_4:
        make_record_of_1_4(site)
    site.fill(volume("shop"), {"orders": "newer"})
    assert [site.outcome(copy), site.outcome(copy, "set_aside")] == ["restored", "restored"]


def test_a_volume_that_was_renamed_for_its_new_node_has_survived(site):
    former = f"shop.{'f' * 25}"
    site.add_volume(former, BACKED_UP)
    copy = site.back_up(volume(former))
    renamed = site.run_module(swarm_data_adopt.main, former_nodes=["f" * 25])["renamed"][former]
    site.add_volume(renamed, {"orders": "newer"})
    os.utime(site.data(renamed) / "orders", (86400, 86400))  # so that only the record can prove it
    copy["data"][0]["source"] = renamed
    assert site.outcome(copy) == "survived"


@only_volumes
def test_a_disk_that_was_rolled_back_continues_only_the_backups_before_it(site, data, copy):
    record = site.data("shop").with_name("quorate-swarm-lineage.json")
    snapshot_time = record.stat().st_mtime_ns
    time.sleep(1.1)
    site.fill(data, {"orders": "second"})
    later = site.back_up(data)
    os.utime(record, ns=(snapshot_time, snapshot_time))  # a disk snapshot has the same directories
    site.fill(data, {"orders": "first, and started again"})
    (asked,) = site.recover(later, check=True)["data"]
    since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(snapshot_time // 10**9))
    assert asked["other_content"]["outdated_since"] == since
    assert [site.outcome(copy), site.outcome(later)] == ["survived", "failed"]
    site.lose_everything()
    assert [site.outcome(copy), site.outcome(later)] == ["restored", "failed"]


@only_paths
@pytest.mark.parametrize(
    ("changes", "outcome"),
    [
        ({}, "identical"),
        ({"further": "file"}, "identical"),
        ({"orders": "FIRST"}, "failed"),
        ({"newest": Link("photos")}, "failed"),
    ],
)
def test_files_from_elsewhere_are_compared_with_the_backup(site, data, copy, changes, outcome):
    site.lose_everything()
    site.fill(data, {**BACKED_UP, **changes})
    assert site.outcome(copy) == outcome


@pytest.mark.parametrize(("content", "outcome"), [("mine", "identical"), ("else", "failed")])
def test_a_single_file_is_compared_too(site, content, outcome):
    write(site.srv, {"app.conf": "mine"})
    copy = site.back_up(bind(site.srv / "app.conf"))
    site.lose_everything()
    write(site.srv, {"app.conf": content})
    assert site.outcome(copy) == outcome


@only_volumes
def test_content_that_cannot_be_compared_is_not_used(site, data, copy):
    site.lose_everything()
    site.fill(data, STOCK)
    assert site.outcome(copy, password="wrong") == "failed" and site.undecided() == ["shop"]


@only_volumes
def test_an_empty_volume_in_use_is_no_survivor_and_is_not_replaced_under_its_container(site, data, copy):
    site.lose_everything()
    path = site.fill(data, {})
    site.start("shop.1", "shop", service="id-shop")
    assert [site.outcome(copy), site.outcome(copy, "set_aside")] == ["failed", "failed"] and not files(path)


@only_paths
def test_stock_files_on_a_mount_inside_a_copy_need_a_choice(site, data, copy):
    site.lose_everything()
    site.mount(site.srv / "shop/photos", STOCK)
    assert site.outcome(copy) == "failed"
    site.recover(copy, "set_aside")
    assert files(site.srv / "shop") == BACKED_UP


def test_the_backup_of_a_home_directory_leaves_the_login_as_it_is(site, monkeypatch):
    home = site.srv / "ops"
    monkeypatch.setattr(login_files, "login_homes", lambda: {home})
    write(home, {".ssh/authorized_keys": "old key", ".ssh/deploy": "secret", "letter": "text"})
    home.chmod(0o777)
    copy = site.back_up(bind(home))
    site.lose_everything()
    login = {".ssh/authorized_keys": "new key", ".ansible/tmp/module": "running"}
    write(home, {**login, ".bashrc": "stock"})
    home.chmod(0o750)
    assert "authorized_keys" in str(site.recover(copy, "set_aside")["notes"])
    assert files(home) == {**login, ".ssh/deploy": "secret", "letter": "text"}
    assert stat.S_IMODE(home.stat().st_mode) == 0o750


@only_paths
def test_an_optional_copy_adds_what_is_missing_and_overwrites_nothing(site, data):
    path = site.fill(data, BACKED_UP)
    copy = site.back_up(data, optional=True)
    (path / "orders").unlink()
    assert site.outcome(copy) == "survived" and "orders" not in files(path), "its owner has deleted that file"
    site.lose_everything()
    stock = {"orders": "stock", "photos/dog": "own"}
    site.fill(data, stock)
    site.start("proxy", path)
    assert f"another version of {path}/orders," in str(site.recover(copy)["notes"])
    assert files(site.srv, everything=True) == {f"shop/{name}": text for name, text in {**BACKED_UP, **stock}.items()}
    assert not site.recover(copy)["changed"]


@only_volumes
def test_other_content_is_not_set_aside_under_a_standalone_container(site, data, copy):
    site.lose_everything()
    path = site.fill(data, STOCK)
    site.start("editor", "shop")
    (result,) = site.recover(copy, "set_aside", check=True)["data"]
    assert "in use by editor" in result["problem"]
    assert files(path) == STOCK


def test_a_mounted_login_file_is_not_set_aside(site, monkeypatch):
    keys = site.srv / ".ssh/authorized_keys"
    write(keys, "former key")
    snapshot = site.back_up(bind(keys))
    site.lose_everything()
    write(keys, "key of the new controller")
    monkeypatch.setattr(login_files, "login_homes", lambda: {site.srv})
    (result,) = site.recover(snapshot, "set_aside")["data"]
    assert keys.read_text() == "key of the new controller"
    assert "needs it to log in" in result["problem"]


@pytest.mark.parametrize("choice", ["fail", "set_aside"])
def test_a_new_host_keeps_its_accounts(site, monkeypatch, choice):
    accounts = site.srv / "passwd"
    write(accounts, "former admin")
    snapshot = site.back_up(bind(accounts))
    site.lose_everything()
    write(accounts, "new admin")
    monkeypatch.setattr(login_files, "_ETC", site.srv)
    for dummy in range(2):
        result = site.recover(snapshot, choice)
        assert accounts.read_text() == "new admin"
        assert result["data"][0]["action"] == "kept" and "NOT taken" in str(result["notes"])
    assert not site.undecided()


def test_a_backup_in_check_mode_removes_no_workspace(site):
    site.add_volume("shop", BACKED_UP)
    groups = [{"data": [{"kind": "volume", "source": "shop"}], "method": "live"}]
    with Workspace.in_data_root(Volumes(Engine(), site.root), "backup", "shop").create_temporarily() as workspace:
        assert not site.run_module(swarm_data_backup.main, groups=groups, check=True, **site.options).get("failed")
        assert workspace.exists()


@only_volumes
def test_surviving_data_that_is_emptied_after_its_proof_is_not_restored(site, copy, monkeypatch):
    find = SurvivalProofs.find

    def find_and_empty(*arguments, **options):
        proof = find(*arguments, **options)
        shutil.rmtree(site.data("shop"))
        site.data("shop").mkdir()
        return proof

    monkeypatch.setattr(SurvivalProofs, "find", find_and_empty)
    assert actions(site.recover(copy)) == ["kept"]
    assert files(site.data("shop")) == {}


@only_paths
def test_the_chosen_backup_replaces_content_that_has_all_its_files(site, data, copy):
    site.lose_everything()
    path = site.fill(data, {**BACKED_UP, "install.php": "deleted long ago"})
    assert site.outcome(copy, "set_aside") == "replaced"
    assert files(path) == BACKED_UP
    assert not site.recover(copy, "set_aside")["changed"]


@only_paths
@pytest.mark.parametrize("obstacle", ["", "container", "login"])
def test_the_chosen_backup_replaces_an_optional_path(site, data, monkeypatch, obstacle):
    site.fill(data, {".ssh/authorized_keys": "real"})
    copy = site.back_up(data, optional=True)
    site.lose_everything()
    path = site.fill(data, {".ssh/authorized_keys": "generated"})
    if obstacle == "container":
        site.start("proxy", path)
    monkeypatch.setattr(login_files, "login_homes", lambda: {path} if obstacle == "login" else set())
    (result,) = site.recover(copy, "set_aside")["data"]
    assert files(path) == {".ssh/authorized_keys": "generated" if obstacle else "real"}
    assert "generated" in files(site.srv, everything=True).values()
    assert result["differs"] == (obstacle == "container")
    assert not site.recover(copy, "set_aside")["changed"]


@only_paths
@pytest.mark.parametrize("first_choice", ["fail", "set_aside"])
def test_a_rerun_leaves_an_edit_of_a_restored_optional_copy(site, data, first_choice):
    site.fill(data, {"proxy.conf": "old address"})
    copy = site.back_up(data, optional=True)
    site.lose_everything()
    site.recover(copy, first_choice)
    path = site.fill(data, {"proxy.conf": "new address"})
    assert site.outcome(copy, "set_aside") == "restored"
    assert files(path) == {"proxy.conf": "new address"}


@only_paths
def test_taking_the_backup_spares_a_container_that_has_its_files(site, data, copy):
    site.lose_everything()
    site.start("proxy", site.fill(data, BACKED_UP))
    assert site.outcome(copy, "set_aside") == "identical"


@pytest.mark.parametrize(("is_backed_up", "outcome"), [(False, "failed"), (True, "survived")])
def test_the_restored_copy_of_a_later_point_has_not_survived(site, data, copy, is_backed_up, outcome):
    copy["data"][0]["created"] = "2020-01-01T00:00:00Z"
    site.fill(data, {"orders": "tampered"})
    later = site.back_up(data)
    site.lose_everything()
    site.recover(later)
    if is_backed_up:
        site.back_up(data)
    assert site.outcome(copy) == outcome
