# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An emptied volume, a crashed database and a damaged repository do not cost the copy from before."""

from __future__ import annotations

import os
import re
import subprocess
from datetime import datetime, timedelta
from pathlib import Path

from helpers import databases
from helpers.backup import create_service
from helpers.data import HOST_STORES, Repository, failure_of, typed
from helpers.watch import BACKUP_PASSWORD

from quorate_lab.process import wait_until

VOLUMES = "/var/lib/docker/volumes"
SELECTED = "--label=quorate.swarm.backup=true"


def words(run):
    return " ".join(run.readable().split())


def announced_as_kept(run, volume):
    return set(re.findall(rf"WARNING: The copy of volume {volume} of m1 in (\w+) is kept", words(run)))


def failed_tasks(host, service):
    return host.docker("service", "ps", "--format={{.CurrentState}}", service).count("Failed")


def test_an_emptied_volume_and_a_crashed_database(lab_factory, playbook, tmp_path):
    """The backup may or may not see a task of PostgreSQL. It does see that of slow, which lives on without answering."""
    with lab_factory(managers=1, workers=0) as lab:
        m1, main, far = lab.host("m1"), Repository(str(tmp_path / "main")), Repository(str(tmp_path / "far"))
        site = {
            **main.variables(keep_last=1),
            "swarm_data_copies": [far.variables(keep_last=1)["swarm_data_repository"]],
            "swarm_data_services": {"slow": {"dump": "cat /data/file", "restore": "cat > /data/file"}},
        }
        db = databases.deploy(
            m1, "postgresql", "db", labels=databases.recipe_labels("postgresql"), options=["--restart-delay=15s"]
        )
        identity = db.container().assert_sound().identity
        for name in ("photos", "wiki", "slow"):
            create_service(m1, name, SELECTED, f"--mount=source={name},target=/data", "--restart-delay=1s")
            m1.run(f"seq 1000 > {VOLUMES}/{name}/_data/file")
        assert "SUSPECT" not in words(playbook(lab, "backup_data", site))
        (good,) = main.points()

        m1.run(f"cd {VOLUMES}; rm photos/_data/file; mv slow/_data/file slow/_data/torn; echo 1001 >> wiki/_data/file")
        m1.run(f"docker kill $(docker ps -qf name=^db); shred -n0 -z {VOLUMES}/*/_data/pg_wal/0*")
        wait_until(lambda: failed_tasks(m1, "db") >= 3, timeout=180, what="a crash loop")
        for dummy in range(3):
            m1.run("docker kill $(docker ps -qf name=^slow)")
            wait_until(lambda: m1.docker("ps", "-qf", "name=^slow"), timeout=60, what="the next task")
        # Once its task has run for a while, slow counts as working, and its older dump as a gap.
        run = playbook(lab, "backup_data", {**site, "swarm_accepted_findings": ["recovery_gap:slow:slow"]})
        assert announced_as_kept(run, "photos") == {good.id}
        assert "The files of volume slow are copied instead of a dump" in words(run)
        loss = main.points()[-1]
        copies = main.manifest(loss)["copies"]
        assert {each["uses"][0]["service"] for each in copies if each["suspect"]} == {"db", "slow"}
        assert [each.points()[0].id for each in (main, far)] == [good.id, good.id]

        m1.docker("service", "update", "--detach", "--no-resolve-image", "--env-add=RELEASE=2", "slow")
        run = playbook(lab, "restore_data", site, typed(restore_data="all", restore_data_confirmed="true"))
        older = dict(re.findall(rf"service (\w+) gets older data, of {good.id}\. (.*)", run.readable()))
        assert {name: "spec changed" in remark for name, remark in older.items()} == {"db": False, "slow": True}
        assert db.container().assert_sound().identity == identity
        assert m1.run(f"cd {VOLUMES}; find photos/_data slow/_data -type f").stdout.split() == ["slow/_data/file"]
        assert not announced_as_kept(playbook(lab, "backup_data", site), "photos")

        playbook(lab, "restore_data", site, typed(restore_data="volume/photos", restore_data_confirmed="true"))
        assert m1.run(f"cd {VOLUMES}; tail -qn1 photos/_data/file wiki/_data/file").stdout.split() == ["1000", "1001"]
        assert "SUSPECT" not in words(playbook(lab, "backup_data", site))
        newest = main.points()[-1].id
        assert [[point.id for point in each.points()] for each in (main, far)] == [[good.id, newest]] * 2
        expiry = datetime.strptime(loss.id, "%Y%m%dT%H%M%S%z") + timedelta(days=90)
        assert f"{expiry:%Y-%m-%d}" in words(playbook(lab, "list_backups", site))

        playbook(lab, "remove_points", site, typed(remove_points_ids=newest, remove_points_confirmed="true"))
        assert f"{expiry:%Y-%m-%d}" in words(playbook(lab, "health", site, check_rc=False))
        new_main = Repository(str(tmp_path / "new"))
        playbook(lab, "backup_data", {**site, **new_main.variables(keep_last=1)})
        assert [point.id for point in far.points()] == [good.id, new_main.points()[0].id]

        playbook(lab, "backup_data", site, typed(backup_data_give_up="volume/photos,service/db,service/slow"))
        assert [each.points()[0].id for each in (main, far)] == [good.id, good.id]


def test_lost_packs_are_repaired_by_the_printed_commands(lab_factory, playbook, tmp_path):
    with lab_factory(managers=1, workers=0) as lab:
        m1, main, far = lab.host("m1"), tmp_path / "main", tmp_path / "far"
        site = {"swarm_data_repository": str(main), "swarm_data_copies": [{"name": "far", "directory": str(far)}]}
        fill = f"head -c 300000 /dev/urandom > {VOLUMES}/photos/_data/file"
        without_image = "--label=quorate.swarm.backup.image=false"  # so that the largest pack is the volume's
        site["swarm_accepted_findings"] = ["recovery_gap:photos:image"]
        create_service(m1, "photos", SELECTED, without_image, "--mount=source=photos,target=/data")
        m1.run(fill)
        playbook(lab, "backup_data", site)

        def lose_pack(repository: Path) -> None:
            max(repository.glob(f"{HOST_STORES}/data/*/*"), key=lambda pack: pack.stat().st_size).unlink()

        def repair(run) -> None:
            assert "Export the repository's password as PASSWORD" in words(run)
            command = re.search("RESTIC_PASSWORD=.+ rebuild-index --no-cache", run.readable())[0]
            subprocess.run(["sh", "-c", command], env={**os.environ, "PASSWORD": BACKUP_PASSWORD}, check=True)

        lose_pack(main)
        said = failure_of(playbook(lab, "backup_data", site, check_rc=False))
        assert "is INCOMPLETE. The repository had lost content of volume photos of m1" in said
        repair(playbook(lab, "list_backups", site))

        lose_pack(far)
        run = playbook(lab, "backup_data", site, check_rc=False)
        assert "the copy far FAILED" in failure_of(run) and "INCOMPLETE" not in failure_of(run)
        repair(run)

        playbook(lab, "backup_data", site)
        assert "DAMAGED" not in words(playbook(lab, "list_backups", site))
