# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remedies about repositories and their recovery points."""

from __future__ import annotations

import dataclasses
import json
import re
import shutil
from unittest import mock

from cases import BLUE, RED
from simulated.restic import Restic
from simulated_modules import MODULES

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import Listing, failure
from ansible_collections.quorate.swarm.plugins.module_utils.results.archive_info import StoredArchives
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.damage import (
    DamagedSnapshot,
    RepositoryDamage,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification import lost_copies
from remedies.data_site import (
    add_secondary,
    back_up,
    changed_service,
    manifests,
    point_ids,
    stored,
    verifier,
    with_data,
)
from remedies.listing import remedy, tested_by

REPOSITORY = "plugin_utils/stores/points/access/repository.py"
COPYING = "plugin_utils/stores/points/backup/copying.py"
STORING = "plugin_utils/stores/points/backup/storing.py"
SUSPECTS = "plugin_utils/operations/backup_data/suspects.py"
POINTS = "plugin_utils/stores/points/point/points.py"
PRUNING = "plugin_utils/stores/points/removal/pruning.py"
CATALOG = "plugin_utils/stores/points/stored/catalog.py"
REMOVE = "plugin_utils/operations/remove_points/planner.py"
VERIFY = "plugin_utils/operations/verify_backup/planner.py"

tested_by(
    "tests/scenarios/test_prepare_hardened.py::test_following_its_advice_leads_to_a_backup",
    "plugin_utils/stores/points/access/forward.py",
    "reach swarm_data_repository",
)


def queue_of_m1(user):
    return user.world.hosts["m1"]["data"]["queue-1"]


def unreadable(part, point_id):
    """Let the storage fail whenever the manifest of one point is read."""
    read = Restic.read

    def failing(restic, words):
        content = read(restic, words)
        if restic.folder.match(part) and words[-1] == "/manifest.json" and json.loads(content)["id"] == point_id:
            raise failure("dump", 1, "input/output error")
        return content

    return mock.patch.object(Restic, "read", failing)


@remedy(REPOSITORY, "add -e swarm_data_repository=DIRECTORY")
def no_repository_is_set(user, words):
    with_data(user)
    del user.inventory["swarm_data_repository"]
    refused = back_up(user)
    assert not user.add_options(refused, refused.after(words), DIRECTORY=str(user.controller / "new")).failed
    assert len(point_ids(user, "new")) == 1


@remedy(REPOSITORY, "or make the first backup")
def the_directory_is_new(user, words):
    with_data(user)
    user.inventory["swarm_data_repository"] = str(user.controller / "new")
    assert not user.paste(user.run("remove_points").after(words)).failed
    assert "has 1 recovery point" in user.run("remove_points").output


@remedy(POINTS, "or make the first backup")
def the_repository_is_empty(user, words):
    with_data(user)
    back_up(user, 1)
    user.confirm(user.run("remove_points", remove_points_ids=point_ids(user)))
    assert not user.paste(user.run("restore_data", restore_data="all").after(words)).failed
    assert not user.confirm(user.run("restore_data", restore_data="all")).failed


@remedy(CATALOG, "To start anew there")
def the_repository_has_vanished(user, words):
    with_data(user)
    back_up(user, 1)
    shutil.rmtree(user.controller / "repository")
    refused = back_up(user)
    assert not user.add_options(refused, refused.after(words)).failed and len(point_ids(user)) == 1


@remedy(STORING, "remove it from swarm_data_copies")
def both_repositories_have_vanished(user, words):
    with_data(user)
    add_secondary(user)
    back_up(user, 2)
    shutil.rmtree(user.controller / "far")
    user.inventory["swarm_data_repository"]["repository"] = f"local:{user.controller}/new"
    back_up(user, 1).after(words)
    del user.inventory["swarm_data_copies"]
    assert not back_up(user).failed and len(point_ids(user, "new")) == 1


@remedy(STORING, "dated in the future")
def a_point_is_dated_in_the_future(user, words):
    with_data(user)
    back_up(user, -5)
    (future,) = point_ids(user)
    assert not user.paste(back_up(user).after(words)).failed
    assert len(point_ids(user)) == 1 and future not in point_ids(user)


@remedy(REPOSITORY, "ansible-playbook quorate.swarm.remove_points")
def the_newest_manifest_stays_unreadable(user, words):
    with_data(user)
    back_up(user, 3)
    back_up(user, 2)
    with unreadable("repository/points", point_ids(user)[-1]):
        assert not user.paste(back_up(user, 1).after("give it up")).failed
        assert not back_up(user).failed


@remedy(REPOSITORY, "ansible-playbook quorate.swarm.remove_points")
def a_secondary_repository_has_lost_data(user, words):
    with_data(user)
    add_secondary(user)
    back_up(user, 2)
    next(file for file, snapshot in stored(user, "far/volumes*").items() if "original" in snapshot).unlink()
    assert not user.paste(back_up(user, 1).after("It lacks data")).failed
    assert not back_up(user).failed and point_ids(user, "far") == point_ids(user)


@remedy(REPOSITORY, "ansible-playbook quorate.swarm.remove_points")
def a_manifest_of_a_secondary_repository_stays_unreadable(user, words):
    with_data(user)
    add_secondary(user, keep_last=5)
    back_up(user, 3)
    with unreadable("far/points", point_ids(user)[0]):
        back_up(user, 2)
        assert not user.paste(back_up(user, 1).after("Its retention is postponed again")).failed
    assert not back_up(user).failed


@remedy(REPOSITORY, "ansible-playbook quorate.swarm.remove_points")
def points_are_damaged(user, words):
    with_data(user)
    add_secondary(user)
    back_up(user, 1)
    back_up(user)
    damaged, sound = point_ids(user)
    far = Repository.parse(user.inventory["swarm_data_copies"][0], "entry 1 of swarm_data_copies")
    damage = RepositoryDamage("2026-01-01T00:00:00Z", snapshots=[DamagedSnapshot(RED, damaged, "0abc")])
    assert not user.paste(damage.describe(far)).failed
    assert (point_ids(user, "far"), point_ids(user)) == ([sound], [damaged, sound])


def reads_all_data(user, run):
    """Whether a run lets restic read every pack of the main repository."""
    commands = []
    real = Restic.run

    def recorded(restic, words, **options):
        commands.append((restic.folder, words[-1]))
        return real(restic, words, **options)

    with verifier(user), mock.patch.object(Restic, "run", recorded):
        assert not run().failed
    stores = list(user.controller.glob("repository/volumes*"))
    return len(stores) > 1 and all((store, "--read-data-subset=1/1") in commands for store in stores)


@remedy(COPYING, "Verify the main repository")
def restic_has_skipped_a_snapshot(user, words):
    with_data(user)
    add_secondary(user)
    with mock.patch.object(Restic, "_copy", return_value=""):
        failed = back_up(user)
    assert reads_all_data(user, lambda: user.paste(failed.after(words)))


@remedy("plugin_utils/stores/points/verification/lost_copies.py", "To find it")
def a_test_restore_has_met_corrupt_data(user, words):
    with_data(user)
    back_up(user)
    repository = Repository.parse(user.inventory["swarm_data_repository"])
    trial = {"result": "failed", "problem": "ciphertext verification failed"}
    (explained,) = lost_copies.with_proven_losses(repository, {}, {"trials": [trial]}, [])["trials"]
    with verifier(user, "untested", explained["problem"]):
        failed = user.run("verify_backup", verify_backup_data=True)
    assert reads_all_data(user, lambda: user.add_options(failed, failed.after(words)))


@remedy(SUSPECTS, "restore that copy")
def a_volume_was_emptied(user, words):
    with_data(user)
    back_up(user, 1)
    user.world.hosts["m1"]["data"]["queue-1"] = "x"
    assert not user.paste(back_up(user).after(words)).failed and queue_of_m1(user) == "first queue"


@remedy(SUSPECTS, "restore that copy")
def a_service_has_begun_to_fail(user, words):
    def crash(container, tasks):
        tasks[:] = [dataclasses.replace(task, state="failed", desired="shutdown") for task in tasks]

    del with_data(user)["db"]
    back_up(user, 1)
    user.world.hosts["m1"]["data"]["queue-1"] = "broken queue"
    with changed_service("queue", crash):
        warned = back_up(user)
    assert "the tasks of queue have begun to fail" in warned.output and "on purpose" not in warned.output
    assert "none was running at the backup (queue)" in warned.output and "0 of 0" not in warned.output
    assert not user.paste(warned.after(words)).failed and queue_of_m1(user) == "first queue"


@remedy(SUSPECTS, "-e backup_data_give_up=")
def the_copies_from_before_a_failed_verification_are_not_needed(user, words):
    with_data(user)
    back_up(user, 3)
    with verifier(user, "failed", "the check has failed"):
        user.run("verify_backup", verify_backup_data_select="volume/queue-1")
    assert not user.paste(back_up(user, 2).after("If you do not need them")).failed
    assert "is SUSPECT" not in back_up(user, -0.001).output


@remedy(PRUNING, "To apply the rules of this run to them")
def the_retention_has_changed(user, words):
    with_data(user)
    user.inventory["swarm_data_repository"]["keep_last"] = 5
    back_up(user, 2)
    user.inventory["swarm_data_repository"]["keep_last"] = 1
    kept = back_up(user, 1)
    assert not user.add_options(kept, kept.after(words)).failed and len(point_ids(user)) == 1


@remedy(POINTS, "To choose one")
def the_point_does_not_exist(user, words):
    with_data(user)
    back_up(user)
    user.world.hosts["m1"]["data"]["queue-1"] = "spoilt"
    refused = user.run("restore_data", restore_data="all", swarm_recovery_point="20200101T000000Z")
    offered = re.search(r"The repository has (\w+)", refused.output)[1]
    assert not user.add_options(refused, refused.after(words), ID=offered).failed and queue_of_m1(user) == "first queue"


@remedy(CATALOG, "To choose one of the others")
def a_snapshot_file_is_unreadable(user, words):
    def skipping(restic, *options):
        is_whole = not restic.folder.match("points")
        return Listing(restic.snapshots(*options), is_whole, unreadable=() if is_whole else ("0abc",))

    with_data(user)
    back_up(user)
    user.world.hosts["m1"]["data"]["queue-1"] = "spoilt"
    with mock.patch.object(Restic, "listing", skipping):
        refused = user.run("restore_data", restore_data="all")
        offered = re.search(r"\((\w+)\)", refused.after(words))[1]
        assert not user.add_options(refused, refused.after(words), ID=offered).failed
    assert queue_of_m1(user) == "first queue"


def with_two_swarms(user):
    """Both have a recovery point with the same ID."""
    with_data(user)
    user.world.add_swarm(BLUE, ["b1"])
    assert not back_up(user, swarm_data_select="all").failed


@remedy(PRUNING, "To choose one")
def two_swarms_have_the_point(user, words):
    with_two_swarms(user)
    refused = user.run("remove_points", remove_points_ids=point_ids(user)[0])
    assert BLUE in refused.output and not user.add_options(refused, refused.after(words), ID=BLUE).failed
    assert [manifest["cluster_id"] for manifest in manifests(user)] == [RED]


@remedy(POINTS, "To choose a swarm")
def the_points_are_of_two_other_swarms(user, words):
    with_two_swarms(user)
    user.world.hosts = {}
    user.world.swarms = {}
    user.world.add_host("m1")
    refused = user.run(
        "restore_files", restore_files_source="queue-2", restore_files_directory="/srv/out", restore_files_host="m1"
    )
    assert not user.add_options(refused, refused.after(words), ID=RED).failed
    assert list(user.world.root("m1").glob("srv/out/queue-2*"))


@remedy(REMOVE, "To see the plan for removing some")
def points_are_listed(user, words):
    with_data(user)
    for days_ago in (2, 1, 0):
        back_up(user, days_ago)
    *older, newest = point_ids(user)
    listing = user.run("remove_points")
    removal = user.add_options(listing, listing.after(words), **{"ID,ID": ",".join(older)})
    assert point_ids(user) == [newest] and "now has 1 recovery point." in removal.output.splitlines()[-1]


@remedy("plugin_utils/stores/points/point/verification_record.py", "To replace it")
def the_verification_record_is_damaged(user, words):
    with_data(user)
    back_up(user)
    before = stored(user, "repository/points")
    with verifier(user):
        user.run("verify_backup", verify_backup_data=True)
        for file, record in stored(user, "repository/points").items():
            if file not in before:
                file.write_text(json.dumps({**record, "files": dict.fromkeys(record["files"], "{")}))
        assert not user.paste(user.run("remove_points").after(words)).failed
    assert "3 volumes verified" in user.run("remove_points").output


@remedy(VERIFY, "make a new one")
def a_copy_has_failed_its_verification(user, words):
    with_data(user)
    back_up(user, 1)
    with verifier(user, "failed", "the check has failed"):
        failed = user.run("verify_backup", verify_backup_data=True)
    assert "The verification FAILED." in failed.output
    assert not user.paste(failed.after(words)).failed and len(point_ids(user)) == 2


def corrected(file, words, playbook, **mistake):
    """Declare a refusal that names a wrong variable, which the user then removes."""

    def wrong_variable(user, words):
        with_data(user)
        back_up(user)
        usual = {"verify_backup_data": True} if playbook == "verify_backup" else {}
        with verifier(user), mock.patch.dict(MODULES, swarm_archive_info=lambda call: encode(StoredArchives([]))):
            refused = user.run(playbook, **usual, **mistake)
            assert refused.failed and refused.after(words) and not user.run(playbook, **usual).failed

    remedy(file, words)(wrong_variable)


corrected(REMOVE, "use remove_points_ids", "remove_points", remove_points_ids="latest")
corrected(
    "plugin_utils/operations/list_backups/planner.py",
    "use list_backups_inspect",
    "list_backups",
    list_backups_inspect=-1,
)
corrected(VERIFY, "in verify_backup_data_select matches nothing", "verify_backup", verify_backup_data_select="typo")
corrected(VERIFY, "swarm_archive is set", "verify_backup", swarm_archive="/srv/archive.tar.gz")
corrected(
    "plugin_utils/stores/points/verification/reading.py",
    "use verify_backup_read_parts",
    "verify_backup",
    verify_backup_read_parts=999,
)


tested_by(
    "tests/playbooks/test_backup_lists.py::test_an_incomplete_list_passes_only_with_the_printed_option",
    "plugin_utils/operations/list_backups/planner.py",
    "If those places are lost",
)


@remedy("plugin_utils/stores/node_task.py", "Give that copy as swarm_data_repository")
def a_secondary_repository_cannot_take_the_overwritten_data(user, words):
    with_data(user)
    add_secondary(user)
    back_up(user)
    request = {"restore_data": "service/queue", "restore_data_in_place": True}
    assert words in user.run("restore_data", swarm_data_use_copy="far", **request).output
    user.inventory["swarm_data_repository"] = user.inventory.pop("swarm_data_copies")[0]
    assert "All checks passed" in user.run("restore_data", **request).output
