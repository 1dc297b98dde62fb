# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A backup and a restore of real hosts are short to read with the callback quorate.swarm.summary."""

from __future__ import annotations

from pathlib import Path

from conftest import LabFactory
from helpers.runner import _execute, _tool, check_no_secret

from quorate_lab import Lab


def output_of(lab: Lab, directory: Path, playbook: str, variables: str) -> list[str]:
    """Run a playbook without the -vvvv of the usual runner, and return stdout and stderr."""
    directory = directory / playbook
    directory.mkdir()
    inventory = lab.write_inventory(directory / "inventory")
    argv = [_tool("ansible-playbook"), "-i", str(inventory), f"quorate.swarm.{playbook}", "-e", variables]
    run, dummy = _execute(argv, directory, {"ANSIBLE_STDOUT_CALLBACK": "quorate.swarm.summary"}, 900, None, lab.prefix)
    output = run.stdout + run.stderr
    check_no_secret(output, argv)
    print(output)
    assert run.rc == 0
    return output.splitlines()


def test_a_backup_and_a_restore_are_short(lab_factory: LabFactory, tmp_path: Path) -> None:
    lab = lab_factory(managers=3, workers=0)
    lines = output_of(lab, tmp_path, "backup", f"swarm_copies={tmp_path}/copies backup_hosts=m2")
    (archive,) = (tmp_path / "copies").glob("*.tar.gz")
    assert len(lines) <= 12
    assert any(archive.name in line for line in lines)

    for name, address in [(host.name, host.address) for host in lab.hosts.values()]:
        lab.rm(name)
        lab.add(name, address=address)
    lines = output_of(lab, tmp_path, "restore", f"restore_host=m2 swarm_archive={archive} restore_confirmed=true")
    assert len(lines) <= 50
    assert any("3 of 3 managers reachable" in line for line in lines)
