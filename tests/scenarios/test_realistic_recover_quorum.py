# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A lost quorum is recovered on the realistic swarm."""

from __future__ import annotations

from helpers.realistic import realistic_swarm

from quorate_lab.process import wait_until


def test_tasks_on_both_survivors_return_to_their_data(lab_factory, playbook):
    """One survivor is restarted for the new cluster, the other is stopped as a fence. Each has a slot of shard."""
    place = {"shard": ["m3", "m4"], "files": "m4", "console": "m4"}
    swarm = realistic_swarm(lab_factory, managers=4, workers=1, autolock=True, on="m3", place=place)
    with swarm.lab as lab:
        lost = [lab.host(name).address for name in ("m1", "m2")]
        lab.rm("m1")
        lab.rm("m2")
        variables = {
            "swarm_unlock_keys": [lab.unlock_key],
            "recover_quorum_lost_managers": lost,
            "recover_quorum_confirmed": True,
        }
        lab.host("m4").run(
            """cp /etc/docker/daemon.json /root; echo '{"live-restore": true}' >/etc/docker/daemon.json"""
        )
        engines = [lab.host(name).run("cat /run/docker.pid").stdout for name in ("m3", "m4")]
        refused = playbook(lab, "recover_quorum", variables, check_rc=False)
        assert refused.rc != 0
        assert "would not start again: live-restore" in refused.stdout
        assert engines == [lab.host(name).run("cat /run/docker.pid").stdout for name in ("m3", "m4")]
        lab.host("m4").run("cp /root/daemon.json /etc/docker || rm /etc/docker/daemon.json")

        run = playbook(lab, "recover_quorum", variables)

        assert "m4: shard.2 will stay with its data (volume shard2)" in run.stdout
        swarm.check(gone=["node/m1", "node/m2"])


def test_the_module_alone_releases_what_it_parks(lab_factory, module):
    swarm = realistic_swarm(lab_factory, managers=2, workers=1, on="m2")
    with swarm.lab as lab:
        survivor = lab.host("m2")
        survivor.run(
            "docker service create --quiet --no-resolve-image --name agent --mode global --restart-condition none "
            "--stop-grace-period 1s --constraint node.hostname==m2 busybox:latest sleep 1000000"
        )
        survivor.run(
            "for node in m1 w1; do docker node update --availability pause $node; done; "
            "docker service create --detach --no-resolve-image --name import --mode replicated-job --stop-grace-period 1s "
            "--mount src=imports,dst=/imports busybox:latest sleep 1000000"
        )
        wait_until(lambda: "import." in survivor.run("docker ps").stdout, timeout=60, what="the job")
        survivor.run("for node in m1 w1; do docker node update --availability active $node; done")
        swarm.record()
        lost = lab.host("m1").address
        lab.rm("m1")

        result = module(lab, "m2", "swarm_recover", down_managers=[lost], settle_timeout=10)

        assert result.get("outcome") == "recovered", result
        survivor.run("docker node rm --force m1")
        swarm.check(gone=["node/m1"])
        assert "import." in survivor.run("docker ps").stdout
        assert "agent." in survivor.run("docker ps").stdout
        assert module(lab, "m2", "swarm_unpark")["found"] is False
