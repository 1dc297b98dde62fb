# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A one-node swarm without an inventory file, and unlock keys in the forms that people type. The runner uses -vvvv."""

from __future__ import annotations

import pytest
from helpers.backup import archives

from quorate_lab.inventory import SSH_OPTIONS

OTHER_KEY = "SWMKEY-1-" + "Qw" * 21 + "A"


@pytest.fixture(scope="module")
def lab(lab_factory):
    return lab_factory(managers=1, workers=0, autolock=True)


@pytest.fixture(scope="module")
def archive(lab, playbook):
    """Made by -i HOST, -u USER."""
    host = lab.hosts["m1"]
    ssh = ["-u", "root", f"--private-key={lab.files.key}", f"--ssh-common-args={' '.join(SSH_OPTIONS)}"]
    env = {"ANSIBLE_SSH_ARGS": "-o ControlMaster=no", "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3"}
    playbook(lab, "backup", args=ssh, inventory=f"{host.address},", env=env)
    (made,) = archives(host)
    return made


def test_no_form_of_a_key_is_printed(lab, archive, playbook):
    key = lab.unlock_key
    body = key.removeprefix("SWMKEY-1-")
    forms = {
        "commas": f"{OTHER_KEY},{key}",
        "bare": f"{body}\n",
        "docker": lab.hosts["m1"].docker("swarm", "unlock-key"),
    }

    def verify(**options):
        return {"quorate.swarm.swarm_backup_info": {"archive": archive, "level": "raft", **options}}

    tasks = [
        {**verify(), "vars": {"swarm_unlock_keys": "{{ commas }}"}},
        verify(unlock_key="{{ bare }}"),
        verify(unlock_keys="{{ docker }}"),
        {**verify(unlock_keys="{{ commas }}x"), "ignore_errors": True},
        {**verify(unlock_key="{{ commas }}", no_such_option=1), "ignore_errors": True},
    ]
    role = {"role": "quorate.swarm.verify_backup", "vars": {"swarm_unlock_keys": "{{ commas }}"}}
    run = playbook(lab, [{"hosts": "m1", "gather_facts": False, "roles": [role], "tasks": tasks}], forms)
    assert "1 of 1 archives good at level raft" in run.stdout
    assert run.recap["m1"]["ignored"] == 2
    assert body[:20] not in run.stdout + run.stderr
