# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The main job on each profile of the lab, typed by an unprivileged user who has only the README's variables."""

from __future__ import annotations

import re

import pytest
from helpers import databases
from helpers.new_user import run_unprivileged, unprivileged_user
from helpers.runner import collections_path

from quorate_lab.process import wait_until
from quorate_lab.profiles import FIREWALLD, PROFILES

README = {"swarm_data_repository": "~/swarm-data"}
CREATE = "docker service create --detach --no-resolve-image --stop-grace-period 0s"
FILL = """umask 077; head -c 5000000 /dev/urandom >/data/blob; date >/uploads/note; chown 1000:1000 /uploads/note
ln /data/blob /data/twin; truncate -s 1M /data/holes"""
LISTING = "touch /data/t /uploads/t; rm /data/t /uploads/t; stat -c '%n %a %u:%g %h' /data/* /uploads/*; md5sum /data/* /uploads/*"
PARENTS = "stat -c '%n %a %u:%g' /srv/shop /srv/shop/private"


def inside(host, script):
    """What a script prints in the container of the service shop."""
    query = ("ps", "--quiet", "--filter=name=shop.1")
    wait_until(lambda: bool(host.docker(*query)), timeout=60, what=f"shop on {host.name}")
    return host.docker("exec", host.docker(*query), "sh", "-ec", script)


def deploy(manager, worker):
    """A database, a service with a volume and a bind mount, and an agent that mounts all volumes."""
    profile = worker.kind.profile
    root = profile.container_root
    worker.run(f"""set -e; umask 022; mkdir -p /srv/shop/private/uploads; chown {root}:{root} /srv/shop/private/uploads
        chown 1500:1600 /srv/shop/private; chmod 2751 /srv/shop/private""")
    manager.run(f"""set -e
        {CREATE} --name shop --constraint node.hostname==w1 --mount src=files,dst=/data \
            --mount type=bind,src=/srv/shop/private/uploads,dst=/uploads busybox:latest sleep 1d
        {CREATE} --name agent --mode global --mount type=bind,src={profile.data_root}/volumes,dst=/volumes \
            busybox:latest sleep 1d""")
    inside(worker, FILL)
    labels = databases.recipe_labels("postgresql")
    return databases.deploy(manager, "postgresql", labels=labels, constraints=["node.hostname==w1"], hosts=[worker])


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("profile", [name for name in PROFILES if name != FIREWALLD.name])  # that has its own file
def test_the_main_job(lab_factory, engine, profile):
    with lab_factory(managers=1, workers=1, engine=f"{engine.partition('+')[0]}+{profile}") as lab:
        manager, worker = lab.hosts.values()
        database = deploy(manager, worker)
        content, files, parents = (
            database.container().assert_sound(),
            inside(worker, LISTING),
            worker.run(PARENTS).stdout,
        )
        user = unprivileged_user(lab)
        user.write_inventory(README)
        user.environment |= {
            "ANSIBLE_COLLECTIONS_PATH": collections_path(),
            "ANSIBLE_STDOUT_CALLBACK": "quorate.swarm.summary",
        }

        def play(name, *variables):
            options = "".join(f" -e {each}" for each in variables)
            return run_unprivileged(user, f"ansible-playbook -i inventory quorate.swarm.{name}{options}")

        assert "2 of 2 hosts are ready. Nothing had to be installed." in play("prepare")
        # The agent's mount is not data, but a new host with another data root would lack it.
        volumes = f"{worker.kind.profile.data_root}/volumes"
        assert volumes not in play("backup_data").replace(f"depends on host path {volumes}", "")
        play("verify_backup", "verify_backup_host=m1")
        play("health")

        inside(worker, "rm /data/blob /uploads/note")
        play("restore_data", "restore_data=service/shop", "restore_data_confirmed=true")
        assert inside(worker, LISTING) == files

        play(
            "move_data",
            "move_data=service/shop",
            "move_data_target=m1",
            "move_data_bind_mounts=true",
            "move_data_confirmed=true",
        )
        assert inside(manager, LISTING) == files
        parents_after_move = manager.run(PARENTS).stdout

        for host in (manager, worker):
            lab.rm(host.name)
        manager, worker = (lab.add(host.name, address=host.address) for host in (manager, worker))
        manager.run("systemctl stop docker.socket docker.service")
        play("restore", "swarm_recovery_point=latest", "restore_confirmed=true")
        assert database.container().assert_sound() == content
        (home,) = (host for host in (manager, worker) if host.docker("ps", "--quiet", "--filter=name=shop.1"))
        assert inside(home, LISTING) == files
        assert user.foreign_files() == []
        assert parents_after_move == home.run(PARENTS).stdout == parents


def test_the_profile_rust_replaces_the_programs(lab_factory, engine):
    with lab_factory(managers=1, workers=0, engine=f"{engine.partition('+')[0]}+rust", form_swarm=False) as lab:
        host = lab.host("m1")
        assert host.run("sudo --version").stdout.startswith("sudo-rs ")
        for program in ("cp", "du", "timeout"):
            assert "uutils" in host.run(f"{program} --version").stdout


def test_the_profile_newest_replaces_the_programs(lab_factory, engine):
    with lab_factory(managers=1, workers=0, engine=f"{engine.partition('+')[0]}+newest", form_swarm=False) as lab:
        user = unprivileged_user(lab)
        user.write_inventory({})
        python = run_unprivileged(user, "ansible -i inventory m1 -m setup -a 'gather_subset=!all filter=*_version'")
        assert '"ansible_python_version": "3.15.' in python
        assert release(lab.host("m1").run("restic version").stdout) >= (0, 19)
        assert release(run_unprivileged(user, "restic version")) >= (0, 19)
        assert release(run_unprivileged(user, "rclone version")) >= (1, 75)


def release(output):
    """The major and minor number of the first version that a program prints."""
    return tuple(map(int, re.search(r"(\d+)\.(\d+)", output).groups()))


def test_the_report_is_written_as_root_on_another_host(lab_factory, engine, playbook):
    with lab_factory(managers=1, workers=0, engine=f"{engine.partition('+')[0]}+readme") as lab:
        playbook(lab, "report", {"report_host": "m1", "report_directory": "/srv"})
        assert lab.host("m1").run("stat -c %U /srv/quorate-swarm.html").stdout == "root\n"
