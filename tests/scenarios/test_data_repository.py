# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A directory repository on a disk that fills up, reached through ssh connections that the user has configured."""

from __future__ import annotations

import dataclasses
import re
import shutil
import socket
import subprocess

import pytest
from helpers import markers
from helpers.data import failure_of, paused, programs_of, volumes, wrapped
from helpers.markers import Site
from helpers.runner import STATS

from quorate_lab.process import wait_until

RESTORE = ("restore_data=volume/app", "restore_data_confirmed=true")


@pytest.fixture(scope="module")
def lab(lab_factory):
    lab = lab_factory(1, 0)
    markers.create(lab.host("m1"), "app", "app")
    markers.tasks(lab, 1)
    return lab


@pytest.fixture
def site(lab, playbook, tmp_path):
    """Its repository is on a disk of 16 MiB."""
    disk = tmp_path / "disk"
    disk.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", disk], check=True)
    try:
        yield Site(lab, playbook, disk / "data")
    finally:
        subprocess.run(["umount", "--lazy", disk], check=True)


def spoil(lab, tasks=1):
    """Overwrite the data, and return what it was."""
    task = markers.tasks(lab, tasks)["app.1"]
    markers.overwrite(lab, task, "spoiled")
    return task.identity


def test_a_full_disk_is_named_keeps_the_old_point_readable_and_has_a_way_out(site):
    host, disk = site.lab.host("m1"), site.repository.parent
    large = host.docker_directory / "volumes/app/_data/large"
    first = site.back_up()
    original = spoil(site.lab)
    host.run("head -c 60m /dev/urandom > /var/lib/docker/volumes/app/_data/large")

    said = failure_of(site.run("backup_data", check_rc=False))
    assert f"write to {site.repository} on the controller: its disk is full" in said
    assert "rclone logged" in said
    assert "quorate.swarm.remove_points" in said
    wait_until(lambda: host.run("pgrep -x restic", check=False).returncode, timeout=10, what="the end of restic")
    large.unlink()

    (disk / "filler").write_bytes(bytes(shutil.disk_usage(disk).free))
    assert "its disk is full (0 B free" in failure_of(site.run("backup_data", check_rc=False))
    site.run("restore_data", *RESTORE)
    assert markers.tasks(site.lab, 1)["app.1"].identity == original
    assert paused(host) == []
    assert [name for name in volumes(host) if name.startswith("quorate-swarm")] == []

    host.cut()
    try:
        listed = site.run("remove_points", env=STATS).stats["quorate_remove_points"]["points"]
        assert [point["id"] for point in listed if point["complete"]] == [first]
        everything = "remove_points_ids=" + ",".join(point["id"] for point in listed)
        plan = site.run("remove_points", everything, check_rc=False)
        assert plan.rc == 2
        assert [line for line in plan.stdout.splitlines() if "WARNING" in line and "volume app" in line]
        assert shutil.disk_usage(disk).free == 0
        site.run("remove_points", everything, "remove_points_confirmed=true")
    finally:
        host.heal()
    assert shutil.disk_usage(disk).free > 0
    assert len(list(site.repository.glob("volumes*/data"))) == 2
    assert list(site.repository.glob("volumes*/data/*/*")) == []

    (disk / "filler").unlink()
    site.back_up()


@pytest.mark.parametrize("is_compressible", [False, True])
def test_a_new_volume_that_cannot_fit_is_found_before_a_pause(site, is_compressible):
    host = site.lab.host("m1")
    markers.create(host, "videos", "videos")
    try:
        container = markers.tasks(site.lab, 2)["videos.1"].container
        source = "yes" if is_compressible else "cat /dev/urandom"
        host.run(f"{source} | head -c 60m > /var/lib/docker/volumes/videos/_data/large")
        began = host.run("date +%s").stdout.strip()
        said = failure_of(site.run("backup_data", check_rc=False))
        events = f"docker events --since {began} --until 0s --filter container={container} --filter event=pause"
        assert host.run(events).stdout == ""
        original = spoil(site.lab, 2)
        site.run("restore_data", *RESTORE)
        assert markers.tasks(site.lab, 2)["app.1"].identity == original
        if is_compressible:
            pasted = '{"swarm_data_select": ' + re.search(r"swarm_data_select: (\[.*?\])", said)[1] + "}"
        else:
            pasted = "swarm_disposable_volumes=" + re.search(r"add (\S+) to swarm_disposable_volumes", said)[1]
        site.run("backup_data", pasted)
    finally:
        host.run("docker service rm videos")
        wait_until(lambda: host.docker("volume", "rm", "videos", check=False), timeout=60, what="an unused volume")


def test_two_nodes_do_not_fill_the_disk_together(site, lab_factory):
    with lab_factory(1, 1) as lab:
        for name in ("m1", "w1"):
            markers.create(lab.host("m1"), f"on_{name}", name, f"--constraint=node.hostname=={name}")
        markers.tasks(lab, 2)
        for name, size in (("m1", 15), ("w1", 16)):
            lab.host(name).run(f"head -c {size}m /dev/urandom > /var/lib/docker/volumes/{name}/_data/large")
        subprocess.run(["mount", "-o", "remount,size=32m", site.repository.parent], check=True)
        run = dataclasses.replace(site, lab=lab).run("backup_data", check_rc=False, env=STATS)
    assert "add w1 to swarm_disposable_volumes" in failure_of(run) and "disk is full" not in failure_of(run)
    assert run.stats["quorate_backup_data"]["swarms"][0]["volumes"] == 1


def test_a_default_image_that_does_not_fit_is_left_out_as_check_mode_says(site):
    host = site.lab.host("m1")
    host.run("docker run --name build busybox sh -c 'head -c 30000000 /dev/urandom >/program'")
    host.run("docker commit build large:1 && docker rm build")
    host.run("docker service create --name large --no-resolve-image --stop-signal KILL large:1 sleep 1000")
    try:
        planned = site.run("backup_data", "--check").readable()
        done = site.run("backup_data").readable()
    finally:
        host.run("docker service rm large")
    assert "will save the image of large" not in planned
    assert "add service/large to swarm_data_images" in planned
    assert "add service/large to swarm_data_images" in done
    original = spoil(site.lab)
    site.run("restore_data", *RESTORE)
    assert markers.tasks(site.lab, 1)["app.1"].identity == original


def test_the_forwards_of_the_ssh_configuration_do_not_matter(site, tmp_path):
    """Their ports are taken, as they are by the shared connection of Ansible, or by a session of the user."""
    with socket.create_server(("127.0.0.1", 0)) as local, socket.create_server(("127.0.0.1", 0)) as dynamic:
        configuration = tmp_path / "ssh_config"
        configuration.write_text(
            f"LocalForward 127.0.0.1:{local.getsockname()[1]} 127.0.0.1:22\n"
            f"DynamicForward 127.0.0.1:{dynamic.getsockname()[1]}\n"
        )
        typed = f'{{"ansible_ssh_extra_args": "-F {configuration}"}}'
        site.run("backup_data", typed)
        original = spoil(site.lab)
        site.run("restore_data", *RESTORE, typed)
    assert markers.tasks(site.lab, 1)["app.1"].identity == original


def test_restic_gets_no_credentials_if_the_forward_is_refused(site):
    host = site.lab.host("m1")
    host.run("echo AllowTcpForwarding no > /etc/ssh/sshd_config.d/00-refuse.conf && systemctl reload ssh")
    try:
        with wrapped(programs_of(host), "restic", '[ -z "$RESTIC_PASSWORD" ] || touch /root/given'):
            said = failure_of(site.run("backup_data", check_rc=False))
    finally:
        host.run("rm /etc/ssh/sshd_config.d/00-refuse.conf && systemctl reload ssh")
    assert "its sshd refuses to forward a port" in said
    assert not (host.disk / "root/given").exists()
