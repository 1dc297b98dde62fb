# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restore on a new host that already has content where the data belongs."""

from __future__ import annotations

import re
import shutil

from helpers import markers
from helpers.markers import Site

RESTORE = ("restore", "swarm_recovery_point=latest")
HOME = "/home/labuser"
ATTACH_DISK = "mkdir -p /var/lib/docker/disk/files /mnt/disk && mount --bind /var/lib/docker/disk /mnt/disk"


def replace_host(lab):
    address = lab.hosts["m1"].address
    lab.rm("m1")
    return lab.add("m1", address=address)


def offered(run, choice="set the content aside"):
    """The variables of the printed command for a choice, by default the one that takes the backup, once it is confirmed.

    Only a plan prints the confirmation itself.
    """
    command = re.findall(rf"{choice}, run: (.*?)(?:\\n|$)", run.stdout, re.MULTILINE)[-1]
    variables = re.findall(r"-e (\S+)", command)
    assert ("restore_confirmed=true" in variables) is bool(run.needs_confirmation)
    return [*variables, "restore_confirmed=true"]


def test_a_provisioned_host_gets_the_backup_only_by_choice(lab_factory, playbook, tmp_path, engine):
    with lab_factory(1, 0, engine=f"{engine}+readme") as lab:
        site = Site(lab, playbook, tmp_path / "points")
        host = lab.hosts["m1"]
        host.run(f"{ATTACH_DISK}; mkdir /srv/uploads /srv/proxy /srv/certs; echo key > /srv/certs/site.key")
        sources = {"db": "db", "own": "own", "uploads": "/srv/uploads", "home": HOME, "disk": "/mnt/disk/files"}
        for name, source in sources.items():
            markers.create(host, name, source)
        markers.create(host, "proxy", "/srv/proxy", "--mode=global")
        markers.create(host, "plain", "plain", "--mount=type=bind,source=/srv/certs,target=/certs,readonly")
        tasks = markers.tasks(lab, 7)
        site.run("backup_data")
        markers.overwrite(lab, tasks["disk.1"], "newer")
        detached = (host.docker_directory / "disk").rename(lab.files.directory / "detached")
        host = replace_host(lab)
        detached.rename(host.docker_directory / "disk")
        host.run(f"{ATTACH_DISK}; for name in uploads proxy certs; do install -D /dev/null /srv/$name/.gitkeep; done")
        host.run(f"touch {HOME}/.profile; echo '# of the new host' >> {HOME}/.ssh/authorized_keys")
        for name in ("db", "own"):
            host.docker("run", "--rm", f"--volume={name}:/data", "busybox", "sh", "-c", "echo fresh > /data/id")

        first = site.run(*RESTORE, "restore_confirmed=true", "swarm_data_keep_content=service/own", check_rc=False)

        assert first.rc == 2 and "On the host: 1 file, 6 B" in first.stdout, first.readable()[-6000:]
        assert markers.tasks(lab, 4).keys() == {"own.1", "disk.1", "plain.1", "proxy@m1"}
        assert host.run("ls -A /srv/certs").stdout.split() == [".gitkeep", "site.key"]

        second = site.run("restore", *offered(first))

        expected = {**markers.identities(tasks), "disk.1": "newer", "own.1": "fresh"}
        assert markers.identities(markers.tasks(lab, 7)) == expected
        assert "volume plain is already restored" in second.stdout
        assert host.run("cat /var/lib/docker/volumes/db.before-restore-*/_data/id").stdout == "fresh\n"
        host.run(f"grep 'of the new host' {HOME}/.ssh/authorized_keys && ls /srv/uploads.before-restore-*/.gitkeep")
        host.forget_connections()
        site.run("backup_data")


def test_the_printed_command_keeps_the_content_when_nothing_else_is_left_to_restore(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        markers.create(lab.hosts["m1"], "db", "db")
        markers.tasks(lab, 1)
        site.back_up()
        host = replace_host(lab)
        host.docker("run", "--rm", "--volume=db:/data", "busybox", "sh", "-c", "echo own > /data/id")
        first = site.run(*RESTORE, "restore_confirmed=true", check_rc=False)
        assert first.rc == 2, first.readable()[-6000:]

        site.run("restore", *offered(first, "go without the backup"))

        assert markers.identities(markers.tasks(lab, 1)) == {"db.1": "own"}
        plan = site.run(*RESTORE, check_rc=False)
        assert plan.rc == 0 or plan.needs_confirmation, plan.readable()[-6000:]
        assert "will be restored first" in first.stdout and "will be restored first" not in plan.stdout


def test_half_a_copied_volume_gets_the_question_and_a_reattached_one_is_in_the_verdict(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        host = lab.hosts["m1"]
        for name in ("copied", "attached"):
            markers.create(host, name, name)
        tasks = markers.tasks(lab, 2)
        site.back_up()
        markers.overwrite(lab, tasks["attached.1"], "newer")
        host.run("echo first file > /var/lib/docker/volumes/copied/_data/arrived")
        old = (host.docker_directory / "volumes").rename(lab.files.directory / "detached")
        host = replace_host(lab)
        (old / "attached").rename(host.docker_directory / "volumes/attached")
        shutil.copytree(old / "copied", host.docker_directory / "volumes/copied", ignore=shutil.ignore_patterns("id"))
        host.run("systemctl restart docker.service")

        first = site.run(*RESTORE, "restore_confirmed=true", check_rc=False)
        assert first.rc == 2 and "volume copied of copied has other content" in first.stdout, first.readable()[-6000:]
        second = site.run("restore", *offered(first))

        assert markers.identities(markers.tasks(lab, 2)) == {**markers.identities(tasks), "attached.1": "newer"}
        assert "Kept instead of restored, because it has survived: volume attached on m1." in second.stdout
        command = max(re.findall("outdated, take the backup: (.*)", second.stdout), key=len)  # -vvvv folds its copies
        site.run("restore_data", *re.findall(r"-e ([\w=/.-]+)", command), "restore_data_confirmed=true")
        assert markers.identities(markers.tasks(lab, 2)) == markers.identities(tasks)


def test_the_backup_replaces_a_deployment_that_still_runs(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        markers.create(lab.hosts["m1"], "db", "db")
        before = markers.identities(markers.tasks(lab, 1))
        site.back_up()
        host = replace_host(lab)
        host.docker("swarm", "init", f"--advertise-addr={host.address}")
        markers.create(host, "db", "db")
        hasty = markers.tasks(lab, 1)["db.1"].identity

        plan = site.run(*RESTORE, "restore_replace_state=true", "restore_allow_other_cluster=true", check_rc=False)
        assert plan.needs_confirmation, plan.readable()[-6000:]
        site.run("restore", *offered(plan))

        assert markers.identities(markers.tasks(lab, 1)) == before
        assert host.run("cat /var/lib/docker/volumes/db.before-restore-*/_data/id").stdout.strip() == hasty


def test_the_printed_commands_restore_a_nested_mount_and_leave_the_accounts(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        host = lab.hosts["m1"]
        provision = "mkdir -p /srv/all/html; echo {0} | tee /srv/all/id /srv/all/html/id; useradd admin_{0}"
        host.run(provision.format("old"))
        markers.create(host, "outer", "/srv/all", "--mount=type=bind,source=/etc/passwd,target=/etc/passwd")
        markers.create(host, "app", "/srv/all/html")
        markers.create(host, "reader", "cache", "--mode=global", "--mount=type=bind,src=/srv/all/html,dst=/html,ro")
        before = markers.identities(markers.tasks(lab, 3))
        site.run("backup_data")
        host = replace_host(lab)
        host.run(provision.format("new"))

        first = site.run(*RESTORE, "restore_confirmed=true", check_rc=False)
        second = site.run("restore", *offered(first), check_rc=False)
        command = re.findall(r"quorate.swarm.restore_data((?: -e [\w=/]+)+)", second.stdout)[-1]
        site.run("restore_data", *re.findall(r"-e (\S+)", command), "restore_data_confirmed=true")

        assert markers.identities(markers.tasks(lab, 3)) == before
        host.run("id admin_new")


def test_readers_get_their_chosen_backup_and_are_not_left_on_an_empty_path(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        manager = lab.hosts["m1"]
        create = "docker service create -q --no-resolve-image --stop-grace-period=1s --name={0} "
        create += "--mount=type=bind,src=/srv/{0},dst=/data,ro {1} busybox sleep 1d"
        for name, host in (("music", "w1"), ("keys", "m1")):
            lab.hosts[host].run(f"mkdir /srv/{name}; echo real > /srv/{name}/id")
            manager.run(create.format(name, f"--constraint=node.hostname=={host}"))
        manager.docker("service", "update", "--detach", "--constraint-rm=node.hostname==w1", "music")
        manager.docker("node", "update", "--availability=pause", "w1")  # so that the next task starts on m1
        site.run("backup_data", "swarm_data_select=all,/srv/music")
        address = lab.hosts["w1"].address
        lab.rm("w1")
        manager = replace_host(lab)
        lab.add("w1", address=address)
        manager.run("mkdir /srv/music /srv/keys; echo generated > /srv/keys/id")

        run = site.run(*RESTORE, "restore_confirmed=true", "swarm_data_take_backup=all", check_rc=False)

        remedy = re.search(r"docker service update --constraint-add \S+ music", run.stdout)
        assert run.rc == 2 and remedy, run.readable()[-6000:]
        manager.docker("node", "update", "--availability=active", "w1")
        manager.run(remedy[0])
        assert markers.identities(markers.tasks(lab, 2)) == {"music.1": "real", "keys.1": "real"}
