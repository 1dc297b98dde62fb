# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A former manager keeps no archive, and a worker verifies only its own data."""

from __future__ import annotations

import hashlib
import json
import re
import shlex

from helpers.markers import Site

from quorate_lab import Host
from quorate_lab.process import wait_until

DIRECTORY = "/var/backups/quorate-swarm"


def archives(host: Host) -> set[str]:
    """The checksums and paths."""
    return set(host.run(f"sha256sum {DIRECTORY}*/*.tar.gz 2>/dev/null; true").stdout.splitlines())


def test_archives_leave_a_demoted_and_a_removed_manager(lab_factory, playbook, module):
    with lab_factory(4, 0) as lab:
        m1, m3, m4 = (lab.host(name) for name in ("m1", "m3", "m4"))
        for name, directory in (("m3", DIRECTORY), ("m4", DIRECTORY), ("m4", f"{DIRECTORY}.recovery-point")):
            assert not module(lab, name, "swarm_backup", directory=directory, method="hot").get("failed")
        made = archives(m3) | archives(m4)
        assert len(made) == 3

        m4.run("systemctl stop docker.socket docker.service")
        playbook(lab, "remove_node", {"remove_node_node": "m4", "remove_node_confirmed": True})
        assert not archives(m4)
        assert not m4.run("find /var/lib/docker /root/.ansible -name '*.wal' -o -name 'swarm_*'").stdout
        (label,) = json.loads(m1.docker("info", "--format={{json .Swarm.Cluster.Spec.Labels}}"))
        assert label.startswith(f"quorate.swarm.repository.removed.{hashlib.sha256(b'm4').hexdigest()[:8]}.")

        m1.docker("node", "demote", "m3")
        wait_until(lambda: "false" in m3.docker("info", "--format={{.Swarm.ControlAvailable}}"), timeout=60, what="m3")
        health = playbook(lab, "health", check_rc=False)
        assert health.rc == 2 and "archives_on_worker" in health.stdout
        options = shlex.split(re.search(r"-e remove_node_node=m3 -e \S+=true", health.stdout)[0])
        assert playbook(lab, "remove_node", args=options, check_rc=False).needs_confirmation
        playbook(lab, "remove_node", {"remove_node_confirmed": True}, options)
        assert (archives(m1), archives(m3)) == (made, set())
        assert m3.docker("info", "--format={{.Swarm.LocalNodeState}}").strip() == "active"
        assert "archives_on_worker" not in playbook(lab, "health", check_rc=False).stdout


def test_each_node_verifies_its_own_data(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        m1, w1 = lab.host("m1"), lab.host("w1")
        for host in (m1, w1):
            m1.run(
                f"docker service create --quiet --no-resolve-image --name=on-{host.name} --stop-grace-period=1s "
                f"--constraint=node.hostname=={host.name} --mount=source=of-{host.name},target=/data "
                "--label=quorate.swarm.backup.check='test -s /data/note' busybox sh -c 'date >/data/note; sleep 1d'"
            )
        site = Site(lab, playbook, tmp_path / "points")
        site.run("backup_data")
        assert re.search(r"of-w1 of w1 in recovery point \w+, on w1: verified by", site.run("verify_backup").stdout)
        w1.kill()
        assert re.search(r"of-w1 of w1 in recovery point \w+, on m1: verified by", site.run("verify_backup").stdout)
