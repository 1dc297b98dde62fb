# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The default selection takes every local volume, however it was created, and names what it cannot take."""

from __future__ import annotations

from helpers import markers
from helpers.markers import Site


def test_all_local_volumes_come_back_and_the_others_are_listed(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site, host = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"]
        host.run("mkdir /srv/bound")
        host.docker(
            "volume", "create", "--opt=type=none", "--opt=o=bind", "--opt=device=/srv/bound", "--label=a=b", "bound"
        )
        host.docker("volume", "create", "--opt=type=nfs", "--opt=o=addr=127.0.0.1", "--opt=device=:/export", "remote")
        markers.create(host, "bound", "bound")
        markers.create(host, "live", "live", "--label=quorate.swarm.backup.method=live", "--mount=target=/anonymous")
        host.docker("run", "--rm", "--volume=unused:/data", "busybox", "sh", "-c", "echo unused > /data/id")
        host.docker(
            "run",
            "--detach",
            "--init",
            "--volume=standalone:/data",
            "busybox",
            "sh",
            "-c",
            "echo own > /data/id; sleep 600",
        )
        before = markers.identities(markers.tasks(lab, 2))
        bound = host.docker("volume", "inspect", "--format={{.Options}} {{.Labels}}", "bound")

        backup = site.run("backup_data").stdout
        assert "Skipped volume remote on m1: network volume" in backup
        assert "anonymous volume" in backup
        assert "LIVE copy" in backup
        lab.rm("m1")
        fresh = lab.add("m1", address=host.address)
        site.run("restore", "swarm_recovery_point=latest", "restore_confirmed=true")

        assert markers.identities(markers.tasks(lab, 2)) == before
        assert markers.empty_starts([fresh]) == []
        assert fresh.run("cat /srv/bound/id").stdout.strip() == before["bound.1"]
        assert fresh.docker("volume", "inspect", "--format={{.Options}} {{.Labels}}", "bound") == bound
        assert fresh.run("cd /var/lib/docker/volumes; cat unused/_data/id standalone/_data/id").stdout.split() == [
            "unused",
            "own",
        ]


def test_files_in_an_anonymous_volume_survive_a_restore_and_a_revert(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site, host = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"]
        markers.create(host, "wiki", "wiki", "--mount=target=/files")
        identity = markers.tasks(lab, 1)["wiki.1"].identity
        point = site.back_up()
        host.docker("service", "update", "--quiet", "--no-resolve-image", "--env-add=BAD=1", "wiki")
        task = markers.tasks(lab, 1)["wiki.1"]
        host.docker("exec", task.container, "sh", "-c", "echo page > /files/page")
        markers.overwrite(lab, task, "spoilt")

        restore = ("restore_data", "restore_data=service/wiki", "restore_data_confirmed=true")
        revert = ("bring_back", "bring_back=service/wiki", f"bring_back_at={point}", "bring_back_confirmed=true")
        for command in (restore, revert):
            refused = site.run(*command, check_rc=False)
            assert "add wiki:/files to swarm_disposable_volumes" in " ".join(refused.stdout.split())
            assert host.docker("exec", task.container, "cat", "/files/page").strip() == "page"

        site.run(*restore, "swarm_disposable_volumes=wiki:/files")
        assert markers.tasks(lab, 1)["wiki.1"].identity == identity
