# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What services take from their host: the backup names it, and so does the plan for a host that lacks it."""

from __future__ import annotations

import re

from helpers import markers
from helpers.data import failure_of
from helpers.host_extras import dead_share, install_plugin
from helpers.markers import Site

from quorate_lab.process import wait_until

SERVICE = "docker service create --detach --no-resolve-image --stop-grace-period=1s"


def wait_for_containers(host, count):
    wait_until(lambda: len(host.docker("ps", "--quiet").split()) == count, timeout=120, what="tasks", interval=1)


def output_in(host, service, command):
    return host.run(f"docker exec $(docker ps -qf name={service}) {command}").stdout


def test_services_return_once_the_named_dependencies_are_there(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        host = lab.hosts["m1"]
        install_plugin(host, "extra")
        host.run("docker volume create --driver=extra external")
        host.run("docker network create --config-only --subnet=192.168.77.0/24 --gateway=192.168.77.9 lan_config")
        host.run("docker network create --scope=swarm --driver=bridge --config-from=lan_config lan")
        host.run("mkdir -p /srv/all/db /mnt/disk && mount -t tmpfs disk /mnt/disk")
        markers.create(host, "shop", "/srv/all/db")
        options = {
            "logged": "--log-driver=extra:latest",
            "stored": "--mount=source=external,target=/files",
            "wired": "--network=lan",
            "exporter": "--mount=type=bind,source=/mnt,target=/mnt,readonly",
            "reader": "--mount=type=bind,source=/srv/all,target=/all,readonly",
            "mysql": "--mount=target=/var/lib/mysql --mount=source=rows,target=/var/lib/mysql/data",
        }
        for name, option in options.items():
            host.run(f"{SERVICE} --name={name} {option} busybox sleep 1d")
        wait_for_containers(host, 7)
        output_in(host, "mysql", "sh -c 'seq 999 >/var/lib/mysql/ibdata1'")
        identity = output_in(host, "reader", "cat /all/db/id")

        backup = site.run("backup_data", check_rc=False, env=markers.STATS)
        assert "mysql will not return" in failure_of(backup)
        services = backup.stats["quorate_backup_data"]["swarms"][0]["readiness"]["services"]
        assert [service["name"] for service in services if service["gaps"]] == ["mysql"]
        assert set(re.findall(r"empty_backup:(\w+)", backup.stdout)) == {"mysql"}
        assert {service["name"]: service["dependencies"] for service in services if service["dependencies"]} == {
            "exporter": ["host path /mnt"],
            "logged": ["plugin extra:latest"],
            "stored": ["plugin extra:latest", "the definition of volume external", "the storage of volume external"],
            "wired": ["node-local network lan_config"],
        }

        lab.rm("m1")
        fresh = lab.add("m1", address=host.address)
        plan = site.run("restore", "swarm_recovery_point=latest", check_rc=False).stdout
        assert re.search(r"plugin extra:latest is missing.* affect logged, stored\.", plan), plan
        assert re.search(r"definition of volume external is missing.* affect stored\.", plan), plan
        fresh.run(re.search(r"docker network create .* lan_config", plan)[0])
        install_plugin(fresh, "extra")
        fresh.run("docker volume create --driver=extra external")

        restored = site.run("restore", "swarm_recovery_point=latest", "restore_confirmed=true").stdout
        assert "This may affect" not in restored
        wait_for_containers(fresh, 7)
        assert "default via 192.168.77.9" in output_in(fresh, "wired", "ip route")
        assert output_in(fresh, "reader", "cat /all/db/id") == identity
        assert output_in(fresh, "mysql", "ls /var/lib/mysql").split() == ["data"]


def test_a_stalled_share_stops_neither_the_backup_nor_the_restore_of_local_data(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        host = lab.hosts["m1"]
        host.run("mkdir -p /mnt/nas/films /mnt/nas/music && ln -s /mnt/nas/films /srv/films")
        mounts = (
            "--mount=type=bind,source=/srv/films,target=/films",
            "--mount=type=bind,source=/mnt/nas/music,target=/music,readonly",
            "--mount=source=bound,target=/bound,volume-opt=o=bind,volume-opt=type=none,volume-opt=device=/mnt/nas/music",
        )
        host.run(f"{SERVICE} --name=media {' '.join(mounts)} busybox sleep 1d")
        markers.create(host, "db", "orders")
        wait_for_containers(host, 2)
        before = markers.tasks(lab, 1)

        with dead_share(host, "/mnt/nas"):
            site.run("backup_data")
            markers.overwrite(lab, before["db.1"], "damaged")
            site.run("restore_data", "restore_data=service/db", "restore_data_confirmed=true")
            assert markers.identities(markers.tasks(lab, 1)) == markers.identities(before)

        lab.rm("m1")
        fresh = lab.add("m1", address=host.address)
        plan = site.run("restore", "swarm_recovery_point=latest", check_rc=False).stdout
        assert "no network file system is mounted at /mnt/nas. This may affect media." in plan
        fresh.run("ln -s /mnt/nas/films /srv/films")
        with dead_share(fresh, "/mnt/nas"):
            confirmed = ("swarm_recovery_point=latest", "restore_confirmed=true", "swarm_wait_timeout=30")
            restored = site.run("restore", *confirmed, check_rc=False).stdout
            assert markers.identities(markers.tasks(lab, 1)) == markers.identities(before)
        assert re.search(r"(WARNING|ERROR|FAILED).*\bmedia\b", restored), restored
