# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs playbooks against a simulated world."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from simulated_site import Site

HERE = Path(__file__).parent


@pytest.fixture(scope="session")
def ansible(tmp_path_factory: pytest.TempPathFactory, collections_path: str) -> Iterator[subprocess.Popen[str]]:
    """The ansible-core that is tested, see simulated_ansible.py."""
    folder = tmp_path_factory.mktemp("ansible")
    environment = {
        "ANSIBLE_CALLBACKS_ENABLED": "keep_results",
        "ANSIBLE_CALLBACK_PLUGINS": str(HERE.parent / "scenarios/helpers/callback"),
        "ANSIBLE_COLLECTIONS_PATH": collections_path,
        "ANSIBLE_DISPLAY_SKIPPED_HOSTS": "false",
        "ANSIBLE_HOME": str(folder),
        "ANSIBLE_INTERNAL_POLL_INTERVAL": "0.005",
        "ANSIBLE_NOCOLOR": "1",
        "DOCKER_HOST": f"unix://{folder}/no-engine.sock",  # for a module that is not simulated
        "LC_ALL": "C.UTF-8",
        "PATH": os.environ["PATH"],
        "PYTHONWARNINGS": "ignore",
        "QUORATE_FEWER_FORKS": os.environ.get("QUORATE_FEWER_FORKS", ""),
        "QUORATE_RESULTS": "../world/results",
    }
    command, pipe = [sys.executable, HERE / "simulated_ansible.py"], subprocess.PIPE
    with subprocess.Popen(command, env=environment, text=True, stdin=pipe, stdout=pipe) as process:
        yield process  # its input is closed afterwards, which ends it


@pytest.fixture
def site(tmp_path: Path, ansible: subprocess.Popen[str]) -> Site:
    """A world without any host yet."""
    return Site(tmp_path, ansible)
