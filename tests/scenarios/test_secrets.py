# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every playbook that handles an unlock key or a join token, one after the other on the same swarm. What the runner looks
for in each run is the test: no secret in the output, in results, in arguments of programs, or in files left behind."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from helpers.backup import ask, is_healthy, wait_until_healthy
from helpers.escrow import KEYS, Escrow
from helpers.runner import SECRET, AnsibleRun, RunPlaybook

from quorate_lab import Lab

pytestmark = pytest.mark.matrix


@pytest.fixture(scope="module")
def lab(lab_factory: LabFactory) -> Lab:
    return lab_factory(managers=3, workers=0, form_swarm=False)


@pytest.mark.parametrize(
    ("task", "words"),
    [
        ({"ansible.builtin.command": {"argv": ["sh", "-c", f"sleep 1; true {KEYS[0]}"]}}, "a secret in the arguments"),
        ({"ansible.builtin.copy": {"content": KEYS[0], "dest": "/var/tmp/left"}}, "a secret in .*/var/tmp/left"),
        ({"ansible.builtin.command": {"argv": ["cat", "/root/key"]}, "no_log": False}, r"a secret \(SWMKEY\) in line"),
    ],
    ids=["arguments", "file", "output"],
)
def test_the_runner_sees_a_secret(lab: Lab, playbook: RunPlaybook, task: dict[str, Any], words: str) -> None:
    host = lab.hosts["m1"]
    host.run("cat > /root/key", input=KEYS[0])
    with pytest.raises(AssertionError, match=words):
        playbook(lab, [{"hosts": "m1", "gather_facts": False, "tasks": [{"no_log": True, **task}]}])
    host.run("rm -f /root/key /var/tmp/left")


def test_no_playbook_shows_a_secret(lab: Lab, playbook: RunPlaybook, tmp_path: Path) -> None:
    escrow, archives = Escrow(tmp_path), tmp_path / "archives"

    def run(name: str, fails: bool = False, **variables: Any) -> AnsibleRun:
        done = playbook(lab, name, {**escrow.configuration, **variables}, escrow.args, check_rc=False)
        assert (done.rc != 0) is fails, done.readable()[-6000:]
        return done

    run("bootstrap", bootstrap_autolock=True)
    run("rotate_unlock_key")
    assert len(escrow.entries()) == 2

    lab.hosts["m3"].kill()
    lab.hosts["m3"].start()
    run("unlock", fails=True, swarm_unlock_keys=KEYS[:1], swarm_escrow_file="")
    run("unlock")

    lab.rm("m3")
    lab.add("m3")
    run("rejoin_manager", rejoin_manager_host="m3", rejoin_manager_confirmed=True)
    wait_until_healthy(lab.hosts["m1"])

    lost = [lab.hosts[name].address for name in ("m2", "m3")]
    lab.rm("m2")
    lab.rm("m3")
    run("recover_quorum", fails=True, recover_quorum_lost_managers=lost)
    run("recover_quorum", recover_quorum_lost_managers=lost, recover_quorum_confirmed=True)

    run("backup", fails=True, backup_method="cold")
    run("backup", backup_allow_control_plane_outage=True, swarm_copies=str(archives))
    (archive,) = archives.glob("*.tar.gz*")
    address = lab.hosts["m1"].address
    lab.rm("m1")
    host = lab.add("m1", address=address)
    restore: dict[str, Any] = {"restore_host": "m1", "swarm_archive": str(archive)}
    run("restore", fails=True, **restore)
    run("restore", **restore, restore_confirmed=True)
    assert is_healthy(host)
    assert escrow.entries()[0]["key"] == ask(host, "GET", "/swarm/unlockkey")["UnlockKey"]
    assert not SECRET.search(host.run("journalctl --output=cat --no-pager").stdout)
    assert escrow.leaks(tmp_path) == []
