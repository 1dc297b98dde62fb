# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What was revoked after a backup stays revoked after its restore, from the first moment on, and no data is lost by that."""

from __future__ import annotations

import signal

import pytest
from helpers.backup import ask, create_service, meanwhile, node_id, nodes
from helpers.interruption import interruption
from helpers.restore import engine_off, engine_on, local, running_tasks

from quorate_lab import Host
from quorate_lab.process import wait_until


def tokens(manager: Host) -> set[str]:
    return set(ask(manager, "GET", "/swarm")["JoinTokens"].values())


def join(host: Host, manager: Host, token: str) -> str:
    """Try to join, and return the engine's answer."""
    body = {"RemoteAddrs": [f"{manager.address}:2377"], "JoinToken": token, "ListenAddr": "0.0.0.0:2377"}
    return str(host.api("POST", "/swarm/join", body, timeout=60)[1])


def lose_manager(lab, playbook, tmp_path):
    """Back up m1, revoke the tokens, and replace all managers by a blank m1. Returns the options of the restore."""
    manager = lab.hosts["m1"]
    playbook(lab, "backup", {"backup_method": "hot", "backup_hosts": "m1", "swarm_copies": [str(tmp_path / "copies")]})
    for role in ("manager", "worker"):
        manager.docker("swarm", "join-token", "--rotate", role)
    lost = [host for name, host in lab.hosts.items() if name.startswith("m")]
    for host in lost:
        lab.rm(host.name)
    lab.add("m1", address=manager.address)
    (archive,) = (tmp_path / "copies").glob("*.tar.gz*")
    others = [host.address for host in lost if host is not manager]
    return {"swarm_archive": str(archive), "restore_lost_managers": others}


@pytest.mark.parametrize("managers", [1, 2])
def test_an_expelled_node_and_revoked_tokens_stay_out(lab_factory, playbook, tmp_path, managers):
    with lab_factory(managers=managers, workers=2) as lab:
        m1, w1, w2 = (lab.hosts[name] for name in ("m1", "w1", "w2"))
        m1.docker("node", "update", "--label-add", "db=yes", "w2")
        create_service(m1, "db", "--constraint", "node.labels.db==yes", "--mount", "src=rows,dst=/data")
        m1.docker("node", "update", "--label-add", "db=yes", "w1")
        revoked, kept_id = tokens(m1), node_id(w1)
        options = lose_manager(lab, playbook, tmp_path)
        engine_off(w2)  # only now, or the old managers would move its task
        m1 = lab.hosts["m1"]
        groups = {"swarm_managers": ["m1"], "swarm_workers": ["w1"]}

        def restore(**more):
            return playbook(
                lab, "restore", {**options, "restore_confirmed": True}, check_rc=False, groups=groups, **more
            )

        plan = " ".join(playbook(lab, "restore", options, check_rc=False, groups=groups).stdout.split())
        assert "Will remove the worker w2" in plan and "volume rows of db" in plan and "restore_keep_nodes=" in plan

        # The expelled node keeps knocking, and the controller dies as soon as the manager runs.
        with meanwhile(lambda: engine_on(w2)):
            killed = restore(env=interruption("kill_before", QUORATE_KILL_BEFORE="Bring the other nodes back"))
        assert killed.rc == -signal.SIGKILL
        new = tokens(m1)
        assert len(new - revoked) == 2 and set(nodes(m1)) == {"m1", "w1"}
        wait_until(
            lambda: "was removed from swarm" in w2.run("journalctl -u docker").stdout, timeout=60, what="w2 refused"
        )

        restore()
        assert (tokens(m1), nodes(m1), node_id(w1)) == (new, {"m1": "leader", "w1": "ready"}, kept_id)
        assert not running_tasks(m1, kept_id) and not running_tasks(m1, node_id(m1))
        assert [host.docker("volume", "ls", "--quiet").split() for host in (m1, w1, w2)] == [[], [], ["rows"]]

        stranger = lab.add("x1")
        for token in revoked:
            assert "A valid join token is necessary" in join(stranger, m1, token)
        join(stranger, m1, ask(m1, "GET", "/swarm")["JoinTokens"]["Worker"])
        assert local(stranger)["LocalNodeState"] == "active"


def test_workers_that_are_left_out_or_named_keep_their_nodes(lab_factory, playbook, tmp_path):
    with lab_factory(managers=1, workers=2) as lab:
        before = {name: node_id(lab.hosts[name]) for name in ("w1", "w2")}
        archived = tokens(lab.hosts["m1"])
        options = lose_manager(lab, playbook, tmp_path)
        options.update(restore_confirmed=True, restore_keep_nodes="w2", restore_rotate_join_tokens=False)
        groups = {"swarm_managers": ["m1"], "swarm_workers": ["w1"]}
        playbook(lab, "restore", options, ["--limit", "m1"], groups=groups)
        m1 = lab.hosts["m1"]
        wait_until(lambda: nodes(m1) == {"m1": "leader", "w1": "ready", "w2": "ready"}, timeout=90, what="the workers")
        assert ({name: node_id(lab.hosts[name]) for name in before}, tokens(m1)) == (before, archived)
