# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restore beside what is newer than its recovery point, and after an interruption."""

from __future__ import annotations

import re

import pytest
from helpers import markers
from helpers.data import programs_of, wrapped
from helpers.markers import Site

from quorate_lab.process import wait_until

RESTORE = ("restore", "swarm_recovery_point=latest", "restore_confirmed=true")
VOLUMES = "/var/lib/docker/volumes"


def replace_manager(lab):
    address = lab.hosts["m1"].address
    lab.rm("m1")
    return lab.add("m1", address=address)


def test_the_printed_command_brings_the_later_objects_back(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        copies = f"swarm_copies={tmp_path}/archives"
        manager = lab.hosts["m1"]
        markers.create(manager, "db", "db")
        markers.tasks(lab, 1)
        site.back_up()
        manager.run("printf later | docker secret create key -")
        manager.run("docker service create -q --no-resolve-image --name=late --secret=key busybox sleep 1d")
        site.run("backup", copies, "backup_method=hot")
        manager = replace_manager(lab)

        restored = site.run(*RESTORE, copies)
        options = re.findall(r"quorate.swarm.replay((?: -e [\w=/.-]+)+)", restored.stdout)[-1]
        site.run("replay", *re.findall(r"-e (\S+)", options), "replay_confirmed=true")

        container = manager.docker("ps", "--quiet", "--filter=name=^late")
        assert manager.docker("exec", container, "cat", "/run/secrets/key") == "later"


def test_a_survivor_gives_way_to_a_named_point_but_not_to_all(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        for name in ("photos", "orders"):
            markers.create(lab.hosts["m1"], name, name, "--constraint=node.hostname==w1")
        tasks = markers.tasks(lab, 2)
        good = site.back_up()
        markers.overwrite(lab, tasks["photos.1"], "encrypted")
        site.back_up()
        worker = lab.hosts["w1"]
        worker.run(f"systemctl stop docker.socket docker.service; cd {VOLUMES}; mv orders ..; cp -a ../orders .")
        worker.run(f"echo newer > {VOLUMES}/orders/_data/id; systemctl start docker.service")
        markers.tasks(lab, 2)
        replace_manager(lab)
        request = (*RESTORE, "swarm_data_take_backup=all", f"swarm_data_points=volume/photos={good}")
        expected = {"photos.1": tasks["photos.1"].identity, "orders.1": "newer"}

        asked = site.run(*request, check_rc=False)

        assert asked.rc == 2 and "It may be NEWER" in asked.stdout, asked.readable()[-6000:]
        assert worker.run(f"cat {VOLUMES}/photos/_data/id {VOLUMES}/orders/_data/id").stdout.split() == [
            *expected.values()
        ]

        site.run(*request, "swarm_data_keep_content=volume/orders")

        assert markers.identities(markers.tasks(lab, 2)) == expected
        assert worker.run(f"cat {VOLUMES}/*.before-restore-*/_data/id").stdout == "encrypted\n"


@pytest.mark.parametrize("store", ["", "+containerd"])
def test_a_rerun_loads_an_image_again_whose_files_had_not_reached_the_disk(
    lab_factory, playbook, tmp_path, engine, store
):
    with lab_factory(1, 0, engine=f"{engine.removesuffix('+containerd')}{store}") as lab:
        site = Site(lab, playbook, tmp_path / "points")
        manager = lab.hosts["m1"]
        manager.docker("run", "--name=build", "busybox", "sh", "-c", "echo whole > /own-program")
        manager.docker("commit", "build", "built:1")
        markers.create(manager, "db", "db", image="built:1")
        markers.tasks(lab, 1)
        site.run("backup_data", "swarm_data_images=service/db")
        manager = replace_manager(lab)
        cut_power = "find /var/lib -name own-program -exec truncate --size=0 {} +; kill -9 $PPID; exit 1"
        with wrapped(programs_of(manager), "sync", cut_power):
            assert site.run(*RESTORE, check_rc=False).rc == 2
        # Like a failed task, this container keeps the layers.
        assert not manager.docker("run", "--label=com.docker.swarm.service.id=x", "built:1", "cat", "/own-program")

        site.run(*RESTORE)

        wait_until(lambda: manager.docker("ps", "--quiet", "--filter=name=^db"), timeout=60, what="the task")
        assert manager.docker("run", "--rm", "built:1", "cat", "/own-program") == "whole"
