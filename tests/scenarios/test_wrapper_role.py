# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A site runs the roles from its own role, with its own group names and Ansible's defaults, on a swarm with autolock."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from helpers.backup import ask, fill, wait_until_healthy
from helpers.escrow import Escrow
from helpers.restore import identity, knows_of_loss, managers, unlock_key_digest, with_new_tokens
from helpers.runner import AnsibleRun, RunPlaybook

from quorate_lab import Lab
from quorate_lab.process import wait_until

pytestmark = pytest.mark.sequence

GROUPS = {"control": ["m1", "m2", "m3"], "compute": ["w1"]}
#: The status of ansible-playbook if a host was unreachable, and no task has failed.
UNREACHABLE = 4


@dataclass
class WrappingSite:
    lab: Lab
    directory: Path
    escrow: Escrow
    playbook: RunPlaybook
    addresses: dict[str, str]
    original: dict[str, Any]

    def run(self, role: str, **options: Any) -> AnsibleRun:
        """Run a role from a wrapper that has every setting in its defaults. The play gathers facts."""
        defaults = {
            "swarm_managers_group": "control",
            "swarm_workers_group": "compute",
            "swarm_copies": [str(self.directory / "copies")],
            "swarm_metrics_directory": str(self.directory),
            **self.escrow.configuration,
            **options,
        }
        tasks = [{"ansible.builtin.include_role": {"name": f"quorate.swarm.{role}"}}]
        wrapper = self.directory / f"site_{role}"
        for part, content in (("defaults", defaults), ("tasks", tasks)):
            (wrapper / part).mkdir(parents=True)
            (wrapper / part / "main.yml").write_text(json.dumps(content))
        inventory = self.directory / "inventory"
        inventory.write_text(re.sub(r"ansible_pipelining=\w+", "", self.lab.inventory(GROUPS)))
        play = {"hosts": "control:compute", "become": True, "roles": [str(wrapper)]}
        return self.playbook(
            self.lab, [play], args=self.escrow.args, check_rc=False, inventory=inventory, env={"ANSIBLE_FORKS": "5"}
        )

    @property
    def archive(self) -> Path:
        (archive,) = self.directory.glob("copies/*.tar.gz.age")
        return archive


@pytest.fixture(scope="module")
def site(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path_factory: pytest.TempPathFactory) -> WrappingSite:
    lab = lab_factory(3, 1, autolock=True)
    fill(lab.host("m1"))
    directory = tmp_path_factory.mktemp("site")
    addresses = {name: host.address for name, host in lab.hosts.items()}
    original = identity(lab.host("m1"))
    escrow = Escrow(directory)
    escrow.put(original["cluster ID"], [str(lab.unlock_key)])
    return WrappingSite(lab, directory, escrow, playbook, addresses, original)


def test_backup(site: WrappingSite) -> None:
    run = site.run("backup", backup_hosts=["m3"], backup_method="cold")
    assert run.rc == 0, run.readable()[-6000:]
    assert ask(site.lab.host("m3"), "GET", "/info")["Swarm"]["NodeID"] in site.archive.name
    assert list(site.directory.glob("*.prom"))
    wait_until_healthy(site.lab.host("m3"))


def test_rotation(site: WrappingSite) -> None:
    before = unlock_key_digest(site.lab.host("m1"))
    run = site.run("rotate_unlock_key")
    assert run.rc == 0, run.readable()[-6000:]
    assert unlock_key_digest(site.lab.host("m1")) != before
    assert all(site.escrow.opened_by(site.lab.host(name)) for name in GROUPS["control"])


def test_quorum_recovery_after_fact_gathering_has_lost_two_managers(site: WrappingSite) -> None:
    survivor = site.lab.host("m2")
    for name in ("m1", "m3"):
        site.lab.host(name).kill()
    wait_until(lambda: knows_of_loss(survivor), timeout=120, what="the loss of the quorum")
    run = site.run("recover_quorum", recover_quorum_lost_managers=["m1", "m3"], recover_quorum_confirmed=True)
    failed = [host for host, numbers in run.recap.items() if numbers["failed"]]
    assert (run.rc, failed) == (UNREACHABLE, []), run.readable()[-6000:]
    assert managers(survivor) == {"m2"}
    survivor.run(["docker", "config", "create", "after-recovery", "-"], input="a write succeeds")


def test_restore_on_blank_managers(site: WrappingSite) -> None:
    for name in GROUPS["control"]:
        site.lab.rm(name)
        site.lab.add(name, address=site.addresses[name])
    run = site.run("restore", restore_host="m3", swarm_archive=str(site.archive), restore_confirmed=True)
    assert run.rc == 0, run.readable()[-6000:]
    restored = site.lab.host("m3")
    wait_until_healthy(restored)
    assert managers(restored) == set(GROUPS["control"])
    assert identity(restored) == with_new_tokens(site.original)
    assert all(site.escrow.opened_by(site.lab.host(name)) for name in GROUPS["control"])
