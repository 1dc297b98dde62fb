# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""list_backups and restore_files on a running swarm, and after the loss of its node and its first repository."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from helpers import markers
from helpers.data import PASSWORD, failure_of, programs_of, volumes, wrapped
from helpers.markers import Site
from helpers.runner import STATS

pytestmark = pytest.mark.sequence

LIVE = "/var/lib/docker/volumes/app/_data"
FILL = (
    "mkdir docs cache && echo odd > 'docs/a[1]*' && echo plain > docs/a1 && echo x > cache/page && ln -s docs link && "
    "echo text > '{{ 6 * 7 }}' && chown -R 70:71 . && chmod 2750 docs && chmod 640 docs/* && chmod 751 ."
)


@pytest.fixture(scope="module")
def lab(lab_factory):
    lab = lab_factory(1, 0)
    host = lab.host("m1")
    markers.create(host, "app", "app", "--label=quorate.swarm.backup.exclude=cache")
    commands = ("--label=quorate.swarm.backup.dump=cat /data/id", "--label=quorate.swarm.backup.restore=cat > /data/id")
    markers.create(host, "db", "db", *commands)
    markers.tasks(lab, 2)
    host.run(f"cd {LIVE} && {FILL}")
    return lab


@pytest.fixture(scope="module")
def storage(tmp_path_factory):
    return tmp_path_factory.mktemp("storage")


@pytest.fixture
def run(lab, playbook, storage):
    """Runs a playbook of a site with a copy of each kind."""
    (storage / "password").write_text(PASSWORD)
    copies = {
        "swarm_copies": [str(storage / "archives")],
        "swarm_data_copies": [
            {"name": "vault", "directory": str(storage / "vault"), "password_file": str(storage / "password")}
        ],
    }
    site = Site(lab, playbook, storage / "data")
    return lambda name, *typed, **more: site.run(name, json.dumps(copies), *typed, env=STATS, **more)


def restore(run, source, *typed):
    return run("restore_files", f"restore_files_source={source}", *typed).stats["quorate_restore_files"]


def described(host, directory):
    found = (
        "find . -path ./cache -prune -o -printf '%p %y %U:%G %m %l\\n' -type f -printf '%p %T@\\n' -exec md5sum {} +"
    )
    return sorted(host.run(f"cd {directory} && {found}").stdout.splitlines())


def test_files_and_volumes_come_back_beside_the_running_services(lab, run):
    host, tasks = lab.host("m1"), markers.tasks(lab, 2)
    run("backup_data")
    original = described(host, LIVE)
    host.run(f"rm -r {LIVE}/docs")
    live = described(host, LIVE)

    assert {"docs/a[1]*", "{{ 6 * 7 }}"} < {each["path"] for each in restore(run, "app")["files"]}
    single = restore(run, "app", "restore_files_paths=docs/a[1]*", "restore_files_directory=/srv/out")
    assert host.run(f"cat {single['path']}/docs/*").stdout == "odd\n"
    assert set(described(host, single["path"])) < set(original)
    assert described(host, restore(run, "app", "restore_files_as_volume=true")["path"]) == original
    built = restore(run, "service/db", "restore_files_as_volume=true", "swarm_data_use_copy=vault")["volume"]
    read = host.docker("run", "--rm", "--network=none", f"--volume={built}:/data", "busybox", "cat", "/data/id")
    assert read.strip() == tasks["db.1"].identity

    for typed, message in (
        ("restore_files_paths=cache/page restore_files_as_volume=true", "cache/page was excluded from the backup"),
        (f"restore_files_directory={LIVE}", "inside the live data"),
    ):
        assert message in failure_of(run("restore_files", "restore_files_source=app", typed, check_rc=False))
    assert (markers.tasks(lab, 2), described(host, LIVE), len(volumes(host))) == (tasks, live, 4)


@pytest.mark.parametrize("destination", ["restore_files_directory=/srv/out", "restore_files_as_volume=true"])
def test_a_killed_run_leaves_nothing_that_looks_finished(lab, run, destination):
    host = lab.host("m1")

    def names():
        return {*volumes(host), *host.run("find /srv/out -maxdepth 1").stdout.split()}

    before = names()
    with wrapped(programs_of(host), "restic", '[ "$1" != restore ] || { $real "$@"; kill -KILL $PPID; exit; }'):
        assert run("restore_files", "restore_files_source=app", destination, check_rc=False).rc == 2
    (left,) = names() - before
    assert "quorate-swarm-" in left and "restored" not in left
    result = restore(run, "app", destination)
    assert names() - before == {result["volume"] or result["path"]}


def test_a_restored_volume_is_ignored_until_a_service_runs_on_it(lab, run):
    host = lab.host("m1")
    assert ".restored-" not in json.dumps(
        run("health", "swarm_data_select=all", "health_fault_tolerance=0").stats["quorate_health"]
    )
    used = min(name for name in volumes(host) if name.startswith("app.restored-"))
    host.docker("service", "update", "--no-resolve-image", f"--mount-add=source={used},target=/data", "app")
    run("backup_data", "swarm_data_select=all")
    assert restore(run, "")["sources"] == ["app", used, "db"]


def test_the_list_has_every_place_and_the_verification(run, storage):
    run("backup")
    run("verify_backup", "verify_backup_host=m1", "verify_backup_data=true", "verify_backup_level=raft")
    found = run("list_backups").stats["quorate_list_backups"]
    copied = [(file.name, file.stat().st_size, "complete") for file in (storage / "archives").glob("swarm_*")]
    listed = [(each["name"], each["size"], each["state"]) for each in found["archives"]]
    newest, *older = sorted(copied, reverse=True)
    assert listed[0][::2] == (newest[0].removesuffix(".age"), "complete")
    assert listed[1:] == [newest, *((name, size, "unchecked") for name, size, dummy in older)]
    assert [each["place"] for each in found["points"]] == 2 * [str(storage / "data")] + 2 * ["vault"]
    assert {each["state"] for each in found["points"]} == {"complete"}
    assert [each["verification"] and each["verification"]["copies"] for each in found["points"]] == [
        3,
        None,
        None,
        None,
    ]


def test_a_copy_serves_without_the_node_and_the_first_repository(lab, run, storage, tmp_path):
    identity = markers.tasks(lab, 2)["db.1"].identity
    lab.host("m1").cut()
    shutil.rmtree(storage / "data")
    found = run("list_backups", "list_backups_require_all=false").stats["quorate_list_backups"]
    assert [each["place"] for each in found["unread"]] == ["the backup directory of m1", str(storage / "data")]
    newer, older = (each["id"] for each in found["points"])

    here = ("swarm_data_use_copy=vault", "restore_files_host=localhost", f"restore_files_directory={tmp_path}/out")
    assert Path(restore(run, "app", *here, f"swarm_recovery_point={older}")["path"], "docs/a1").read_text() == "plain\n"
    assert Path(restore(run, "db", *here, "restore_files_raw_dump=true")["path"]).read_text().strip() == identity

    removal = run("remove_points", here[0], f"remove_points_ids={older}", "remove_points_confirmed=true")
    assert "will be deleted from vault" in removal.stdout
    assert run("remove_points", here[0]).stats["quorate_remove_points"]["points"] == [
        {"id": newer, "cluster_id": found["points"][0]["cluster_id"], "complete": True}
    ]
