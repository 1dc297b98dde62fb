# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the module decides. The scenarios run the real apt, dnf and pip."""

from __future__ import annotations

import os
import shutil

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host import daemon
from ansible_collections.quorate.swarm.plugins.module_utils.host.software import (
    environment_builder,
    private_environment,
)
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import prepare
from ansible_collections.quorate.swarm.plugins.modules.swarm_requirements import main

MISSING, BROKEN = {"nacl": "is not installed"}, {"docker": "is broken (TypeError)"}


class Machine:
    """The libraries of a host, and its package manager."""

    def __init__(self):
        self.system, self.after_install, self.environment = {}, {}, None
        self.has_packages, self.is_distribution, self.done = True, True, []
        self.dnspython, self.has_wheel, self.refreshes = True, True, 0

    def refresh(self):
        self.refreshes += 1

    def can_install(self, names):
        return self.has_packages

    def install(self, names):
        self.system = self.after_install
        self.dnspython |= bool({"python3-dnspython", "python3-dns"}.intersection(names))
        self.done.append("packages")

    def has_dnspython(self, run, python):
        return self.dnspython

    def add_dnspython(self, run, wheels):
        self.dnspython = self.has_wheel
        return self.has_wheel

    def probe(self, run, python):
        return self.environment if str(python).startswith("/opt/quorate-swarm") else self.system

    def build(self, run, wheels):
        self.environment = {}
        self.done.append("venv")

    def remove(self):
        self.environment = None
        self.done.append("remove")


@pytest.fixture
def machine(monkeypatch):
    machine = Machine()
    for name in ("probe", "build", "remove", "has_dnspython", "add_dnspython"):
        monkeypatch.setattr(environment_builder, name, getattr(machine, name))
    monkeypatch.setattr(environment_builder, "has_venv", lambda: True)
    monkeypatch.setattr(private_environment, "unsafe_directory", lambda: None)
    monkeypatch.setattr(private_environment, "is_installed", lambda: machine.environment is not None)
    monkeypatch.setattr(prepare, "package_manager", lambda run: machine)
    monkeypatch.setattr(prepare, "is_distribution_python", lambda: machine.is_distribution)
    monkeypatch.setattr(prepare, "program_problems", lambda names: dict.fromkeys(names, "is not installed"))
    monkeypatch.setattr(prepare.os, "geteuid", lambda: 0)
    monkeypatch.setattr(daemon, "has_systemd", lambda: False)
    monkeypatch.setattr(prepare, "task_directories", lambda remote_tmp: [])
    return machine


@pytest.mark.parametrize(
    "method, state, expected",
    [
        ("auto", {}, []),
        ("auto", {"system": MISSING}, ["packages"]),
        ("auto", {"system": MISSING, "has_packages": False}, ["venv"]),
        ("auto", {"system": MISSING, "is_distribution": False}, ["venv"]),
        ("auto", {"system": MISSING, "after_install": BROKEN}, ["packages", "venv"]),
        ("auto", {"system": {**MISSING, **BROKEN}}, ["venv"]),
        ("auto", {"system": MISSING, "environment": {}}, []),
        ("auto", {"environment": MISSING}, ["venv"]),
        ("auto", {"system": {"crc32c": "is not installed"}}, ["packages"]),
        ("auto", {"system": {"crc32c": "is not installed"}, "has_packages": False}, ["venv"]),
        ("venv", {}, ["venv"]),
        ("packages", {"system": MISSING, "environment": {}}, ["packages", "remove"]),
    ],
)
def test_check_mode_then_two_runs(machine, run_module, method, state, expected):
    vars(machine).update(state)
    assert run_module(main, method=method, check=True)["changed"] is bool(expected)
    assert machine.done == []
    first, second = run_module(main, method=method), run_module(main, method=method)
    assert (first.get("failed"), first["changed"], second["changed"]) == (None, bool(expected), False)
    assert machine.done == expected


@pytest.mark.parametrize(
    "state, is_installed, done",
    [
        ({}, True, ["packages"]),
        ({"has_packages": False}, False, []),
        ({"is_distribution": False}, False, []),
        ({"environment": {}}, True, []),
        ({"environment": {}, "has_wheel": False}, False, []),
    ],
)
def test_dnspython_is_installed_where_it_exists_and_fails_no_run(machine, run_module, state, is_installed, done):
    vars(machine).update(state, dnspython=False)
    run_module(main, check=True)
    assert not machine.dnspython
    first, second = run_module(main), run_module(main)
    assert (first.get("failed"), first["changed"], second["changed"]) == (None, is_installed, False)
    assert (machine.dnspython, machine.done) == (is_installed, done)
    assert ("dnspython could not be installed" in str(first["limitations"])) is not is_installed


def test_a_user_without_root_goes_on_without_dnspython(machine, run_module, monkeypatch):
    machine.dnspython = False
    monkeypatch.setattr(prepare.os, "geteuid", lambda: 1000)
    result = run_module(main)
    assert (result.get("failed"), result["changed"], machine.dnspython) == (None, False, False)
    assert "dnspython could not be installed: installing needs root" in str(result["limitations"])


@pytest.fixture
def restic(machine, tmp_path, monkeypatch):
    """Returns a function that sets the versions of the installed restic and of its package."""
    program = tmp_path / "restic"
    program.write_text(f"#!/bin/sh\ncat {tmp_path}/installed\n")
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setattr(prepare, "program_problems", lambda names: {})
    machine.install = lambda names: shutil.copy(tmp_path / "packaged", tmp_path / "installed")

    def give(installed, packaged):
        machine.available = lambda names: {"restic": [f"{packaged}-1+b5"]}
        for name, version in (("installed", installed), ("packaged", packaged)):
            (tmp_path / name).write_text(f"restic {version} compiled with go1.15.9 on linux/amd64")

    return give


def test_an_old_restic_fails_with_its_version_if_the_package_is_no_newer(restic, run_module):
    restic("0.11.0", "0.11.0")
    result = run_module(main, programs="restic")
    assert result["failed"]
    assert "restic is too old (0.11.0; 0.14 or newer is required)" in result["msg"]
    assert "https://restic.net/" in result["msg"]


def test_check_mode_finds_an_old_restic(restic, run_module):
    restic("0.12.1", "0.12.1")
    assert "restic is too old (0.12.1" in run_module(main, programs="restic", check=True)["msg"]


def test_an_old_restic_is_upgraded_if_the_package_is_newer(restic, run_module):
    restic("0.12.1", "0.14.0")
    assert not run_module(main, programs="restic", check=True).get("failed")
    first, second = run_module(main, programs="restic"), run_module(main, programs="restic")
    assert (first.get("failed"), first["changed"], second["changed"]) == (None, True, False)


def test_broken_packages_do_not_replace_a_working_environment(machine, run_module):
    machine.system, machine.environment = BROKEN, {}
    assert "prepare_method=auto" in run_module(main, method="packages")["msg"]
    assert machine.done == []


def test_unavailable_programs_fail_together_after_the_rest_is_installed(machine, run_module):
    machine.system, machine.has_packages = MISSING, False
    result = run_module(main, programs="restic, age")
    assert "restic is not installed; age is not installed" in result["msg"]
    assert (result["failed"], result["changed"], machine.done) == (True, True, ["venv"])


@pytest.mark.parametrize("obstacle", [None, "no repository has it", "installing needs root"])
def test_a_recommended_program_is_installed_or_named(machine, run_module, monkeypatch, obstacle):
    monkeypatch.setattr(prepare, "find_program", lambda name: None)
    monkeypatch.setattr(prepare.os, "geteuid", lambda: int(obstacle == "installing needs root"))
    machine.has_packages = obstacle is None
    result = run_module(main, recommended_programs="rsync")
    assert not result.get("failed") and result["packages"] == ([] if obstacle else ["rsync"])
    assert (f"rsync is recommended, but could not be installed: {obstacle}" in result["limitations"]) is bool(obstacle)


@pytest.mark.parametrize(("version", "is_installed"), [("0.18.1", True), ("0.12.1", False)])
def test_a_given_restic_replaces_the_old_one_only_if_it_works(
    restic, run_module, tmp_path, monkeypatch, version, is_installed
):
    restic("0.11.0", "0.11.0")
    monkeypatch.setattr(prepare, "RESTIC", tmp_path / "restic")
    given = tmp_path / "given"
    given.write_text(f"#!/bin/sh\necho restic {version}\n")
    assert run_module(main, programs="restic", restic_file=str(given), check=True)["changed"]
    assert version not in prepare.RESTIC.read_text()
    assert bool(run_module(main, programs="restic", restic_file=str(given)).get("failed")) is not is_installed
    assert (version in prepare.RESTIC.read_text()) is is_installed and not list(tmp_path.glob(".restic*"))


def test_an_rsync_that_cannot_move_data_is_named(machine, run_module, monkeypatch, tmp_path):
    (tmp_path / "rsync").write_text("#!/bin/sh\necho 'rsync  version 3.2.3  protocol version 31, no ACLs, xattrs'\n")
    (tmp_path / "rsync").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    result = run_module(main, recommended_programs="rsync")
    assert "move_data will not work here: rsync was built without ACLs" in str(result["limitations"])


def test_what_a_killed_run_has_left_is_deleted(machine, run_module, monkeypatch, tmp_path):
    leftover = tmp_path / "ansible-tmp-1.5-2-3/AnsiballZ_swarm_unlock.py"
    leftover.parent.mkdir()
    leftover.write_text("module_fqn='ansible_collections.quorate.swarm.plugins.modules.swarm_unlock'")
    os.utime(leftover, (0, 0))
    monkeypatch.setattr(prepare, "task_directories", lambda remote_tmp: [leftover.parent])
    assert run_module(main, check=True)["leftovers"] == [str(leftover)]
    assert leftover.exists()
    assert run_module(main)["changed"]
    assert not leftover.exists()
    assert not run_module(main)["leftovers"]
