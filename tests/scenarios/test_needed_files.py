# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Configuration files and a host directory return after a total loss, although no host replaces the worker."""

from __future__ import annotations

import re

from helpers import markers
from helpers.data import failure_of
from helpers.markers import Site

from quorate_lab.process import wait_until

SERVICE = "docker service create --quiet --no-resolve-image --stop-grace-period=1s"


def read_only(path):
    return f"--mount=type=bind,source={path},target={path},readonly"


def test_services_find_their_files(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        m1 = lab.host("m1")
        w1 = lab.host("w1")
        w1.run(
            "mkdir -p /opt/web/rules && cd /opt/web && echo site >site.conf && echo rule >rules/a && chmod 640 site.conf"
        )
        m1.run("cd /opt && mkdir edge keys && echo key >edge/acme.json && echo first >db.conf")
        m1.run("truncate -s 11M /opt/large && echo private >/opt/keys/swarm-node.key")
        mounts = f"{read_only('/opt/web/site.conf')} {read_only('/opt/web/rules')}"
        m1.docker("node", "update", "--availability=pause", "m1")
        m1.run(f"{SERVICE} --name=web {mounts} busybox sleep 1d")
        m1.docker("node", "update", "--availability=active", "m1")
        on_manager = "--constraint=node.role==manager"
        m1.run(f"{SERVICE} --name=odd {on_manager} {read_only('/opt/large')} {read_only('/opt/keys')} busybox sleep 1d")
        stray = "--container-label=quorate.swarm.backup.recipe=postgresql"
        markers.create(m1, "db", "db", on_manager, read_only("/opt/db.conf"), stray)
        m1.run("until docker exec $(docker ps -qf name=db) touch /data/PG_VERSION; do sleep 1; done")
        m1.run("docker run --detach --name=proxy --network=none --volume=/opt/edge:/etc/edge busybox sleep 1d")

        with_gaps = site.run("backup_data", check_rc=False)
        assert set(re.findall(r"(\w+) will not return: bind mount", failure_of(with_gaps))) == {"odd"}
        first = with_gaps.stdout
        assert "in the backup: /opt/db.conf, /opt/web/rules, /opt/web/site.conf. " in first
        assert "larger than 10.0 MB" in first and "it contains the node key" in first
        assert 'Add /opt/edge to swarm_data_select, as in ["all", "/opt/edge"]' in first
        assert "It is a container label" in first and "has a PostgreSQL database" in first

        m1.docker("service", "rm", "odd")
        second = site.run("backup_data", "swarm_data_select=all,/opt/edge").stdout
        assert "New read-only" not in second and "Add /opt/edge" not in second
        assert "will not return: bind mount" in first and "will not return: bind mount" not in second
        assert "5 of 5 copies" in site.run("verify_backup", "verify_backup_host=m1").stdout

        m1.run("echo edited >/opt/db.conf")
        w1.run("rm /opt/web/site.conf")
        running = w1.docker("ps", "--quiet")
        site.run("restore_data", "restore_data=service/db,service/web", "restore_data_confirmed=true")
        assert m1.run("cat /opt/db.conf").stdout.split() == ["edited"]
        assert w1.run("cat /opt/web/site.conf").stdout.split() == ["site"] and w1.docker("ps", "--quiet") == running
        site.run("restore_data", "restore_data=/opt/db.conf", "restore_data_confirmed=true")
        assert m1.run("docker exec $(docker ps -qf name=db) cat /opt/db.conf").stdout.split() == ["first"]

        lab.rm("m1")
        lab.rm("w1")
        fresh = lab.add("m1", address=m1.address)
        restored = site.run("restore", "swarm_recovery_point=latest", "restore_confirmed=true").stdout
        assert (
            "recreate by hand the standalone container proxy of m1: image busybox, mount /opt/edge:/etc/edge"
            in restored
        )
        # Swarm moves the task once it has given up on the worker.
        wait_until(lambda: fresh.docker("ps", "--quiet", "--filter=name=web"), timeout=240, what="web", interval=2)
        seen = fresh.run("docker exec $(docker ps -qf name=web) cat /opt/web/site.conf /opt/web/rules/a").stdout
        assert seen.split() == ["site", "rule"]
        assert fresh.run("cat /opt/edge/acme.json; stat -c %a /opt/web/site.conf").stdout.split() == ["key", "640"]
