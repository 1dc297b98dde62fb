# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import DaemonFailed, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host.software import (
    environment_builder,
    private_environment,
    requirements,
)


def run(argv):
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout, done.stderr


@pytest.fixture
def libraries(tmp_path, monkeypatch):
    monkeypatch.setattr(private_environment, "ROOT", tmp_path)
    directory = private_environment.location() / "lib" / private_environment.PYTHON / "site-packages"
    directory.mkdir(parents=True)
    return directory


def test_old_and_broken_libraries(tmp_path, monkeypatch):
    (tmp_path / "cryptography.py").write_text("__version__ = '2.8'")
    (tmp_path / "nacl.py").write_text("import lost_dependency")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path))
    assert environment_builder.probe(run, sys.executable) == {
        "cryptography": "is too old (2.8; 3.1 or newer is required)",
        "nacl": "is broken (ModuleNotFoundError: No module named 'lost_dependency')",
    }


def test_busybox_does_not_count(tmp_path, monkeypatch):
    (tmp_path / "busybox").touch(mode=0o755)
    (tmp_path / "ip").symlink_to("busybox")
    monkeypatch.setenv("PATH", str(tmp_path))
    assert "BusyBox" in requirements.program_problems()["ip"]


def test_an_environment_that_others_can_change_is_neither_used_nor_built(libraries):
    libraries.chmod(0o777)
    assert not private_environment.is_installed()
    with pytest.raises(Refused, match="other than root"):
        environment_builder.require_buildable(None)


def test_only_modules_use_the_environment(libraries, monkeypatch):
    before = ["/payload.zip", "/usr/lib/python3.11", "/usr/lib/python3/dist-packages"]
    monkeypatch.setattr(private_environment, "unsafe_directory", lambda: None)
    monkeypatch.setattr(sys, "path", list(before))
    monkeypatch.setitem(sys.modules, "ansible.plugins", None)
    private_environment.activate()
    assert sys.path == before
    monkeypatch.delitem(sys.modules, "ansible.plugins")
    private_environment.activate()
    assert sys.path == [*before[:2], str(libraries)]


def test_a_failure_of_pip_keeps_the_old_environment(libraries):
    with pytest.raises(DaemonFailed, match=r"No matching distribution.*prepare_wheels"):
        environment_builder.build(lambda argv: (int("pip" in argv), "", "No matching distribution found"), None)
    assert libraries.is_dir()


def test_the_environment_is_activated_before_any_library_is_imported():
    importers = 0
    for path in Path(requirements.__file__).parents[2].rglob("*.py"):
        above, *below = re.split(r"(?m)^ +(?:from|import) (?:docker|cryptography|nacl)\b", path.read_text("utf-8"))
        if below:
            importers += 1
            assert re.search(r"\.(requirements|certificates) import", above), path
    assert importers >= 3
