# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A single manager whose engine panics over its network database."""

from __future__ import annotations

from helpers.backup import create_service

DAMAGE = """set -e
systemctl stop docker.socket docker.service
cd /var/lib/docker/network/files; size=$(stat -c %s local-kv.db); truncate -s 8192 local-kv.db; truncate -s $size local-kv.db
"""
DROP_IN = "/etc/systemd/system/docker.service.d"


def test_a_failed_repair_leaves_the_state_loadable_and_the_next_one_succeeds(lab_factory, playbook):
    lab = lab_factory(managers=1, workers=0)
    host, confirmed = lab.host("m1"), {"repair_confirmed": True}
    host.docker("network", "create", "--driver=overlay", "front")
    create_service(host, "web", "--network=front", "--endpoint-mode=dnsrr")
    host.run(DAMAGE)
    host.run(
        f"mkdir -p {DROP_IN}; cat >{DROP_IN}/fail.conf; systemctl daemon-reload",
        input="[Service]\nExecStartPre=false\n",
    )
    assert playbook(lab, "repair", confirmed, check_rc=False).rc == 2
    assert (host.docker_directory / "swarm/docker-state.json").exists()
    host.run(f"systemctl stop docker.socket docker.service; rm {DROP_IN}/fail.conf; systemctl daemon-reload")
    host.run("cd /var/lib/docker/network/files; mv local-kv.db.corrupt-* local-kv.db")
    assert "local-kv.db is corrupt" in playbook(lab, "repair", confirmed).stdout
    assert host.docker("ps", "--quiet", "--filter=name=web")
