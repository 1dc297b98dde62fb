# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The operations that only read describe the realistic swarm correctly, and leave it as it is."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from conftest import LabFactory
from helpers.backup import untouched
from helpers.encryption import decrypt
from helpers.realistic import RealisticSwarm, realistic_swarm
from helpers.realistic_facts import running_containers
from helpers.runner import RunModule, RunPlaybook

SERVICES = ("db", "shard", "web", "files", "ledger", "once", "batch", "migrate", "exporter")


@pytest.fixture(scope="module")
def swarm(lab_factory: LabFactory) -> RealisticSwarm:
    """The workloads run on m2, where the drill starts a copy of that same node."""
    return realistic_swarm(lab_factory, managers=2, workers=0, autolock=True, on="m2")


@pytest.fixture(scope="module")
def archive(swarm: RealisticSwarm, module: RunModule) -> str:
    return str(module(swarm.lab, "m2", "swarm_backup", method="hot")["archive"])


@pytest.fixture(autouse=True)
def nothing_changes(swarm: RealisticSwarm, archive: str) -> Iterator[None]:
    hosts = list(swarm.lab.hosts.values())
    containers = {container.name for container in running_containers(hosts)}
    with untouched(*hosts):
        yield
    swarm.check(timeout=0)
    assert {container.name for container in running_containers(hosts)} == containers


def test_verify_backup(swarm: RealisticSwarm, playbook: RunPlaybook) -> None:
    variables = {"verify_backup_host": "m2", "verify_backup_level": "boot", "swarm_unlock_keys": [swarm.lab.unlock_key]}
    run = playbook(swarm.lab, "verify_backup", variables)
    assert "9 services, 3 networks, 1 secret, 1 config, no container, unlock key verified" in run.stdout


def test_history(swarm: RealisticSwarm, playbook: RunPlaybook) -> None:
    output = " ".join(playbook(swarm.lab, "history", args=["-e", "history_objects=service"]).stdout.split())
    assert [name for name in SERVICES if f"created service {name} " not in output] == []
    assert "changed service shard" in output
    assert "replicas: 1 -> 2" in output


def test_report(swarm: RealisticSwarm, playbook: RunPlaybook, tmp_path: Path) -> None:
    playbook(swarm.lab, "report", {"report_directory": str(tmp_path)})
    page = (tmp_path / "quorate-swarm.md").read_text()
    assert [name for name in SERVICES if f"| {name} |" not in page] == []
    assert "| migrate | replicated job | 0 (finished) |" in page
    assert "with missing replicas" not in page


def test_copy_archive(swarm: RealisticSwarm, playbook: RunPlaybook, archive: str, tmp_path: Path) -> None:
    playbook(swarm.lab, "copy_archive", {"copy_archive_host": "m2", "swarm_copies": str(tmp_path)})
    original = swarm.lab.host("m2").disk / archive.lstrip("/")
    assert decrypt(tmp_path / f"{original.name}.age", tmp_path).read_bytes() == original.read_bytes()
