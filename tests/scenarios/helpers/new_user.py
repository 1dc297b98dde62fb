# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shell of a user with an empty home directory, who types commands as a page has them."""

from __future__ import annotations

import subprocess
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path

from quorate_lab import Lab
from quorate_lab.inventory import SSH_OPTIONS
from quorate_lab.user import ControllerUser

from .runner import check_no_secret, collections_path


def environment(lab: Lab, home: Path, names: Mapping[str, str]) -> dict[str, str]:
    """A user who has Ansible, and whose ssh configuration knows the lab host behind each name."""
    configuration = home / "ssh_config"
    entries = [f"Host {name}\n  HostName {lab.host(host).address}\n" for name, host in names.items()]
    configuration.write_text("".join([*entries, f"Host *\n  IdentityFile {lab.files.key}\n"]))
    return {
        "HOME": str(home),
        "PATH": f"{Path(sys.executable).parent}:/usr/local/bin:/usr/bin:/bin",
        "LC_ALL": "C.UTF-8",
        "ANSIBLE_SSH_CONTROL_PATH_DIR": str(lab.files.control_socket("m1").parent),  # the home is too deep for a socket
        "ANSIBLE_REMOTE_USER": "root",
        "ANSIBLE_SSH_COMMON_ARGS": " ".join(("-F", str(configuration), *SSH_OPTIONS)),
    }


def run_as_new_user(script: str, directory: Path, env: Mapping[str, str], *, typed: str = "", status: int = 0) -> str:
    """Run commands until one fails, and return their output. *typed* answers a prompt."""
    return _run(["setpriv", "--pdeathsig=KILL", "bash", "-exc", script], directory, env, typed, status)


def unprivileged_user(lab: Lab) -> ControllerUser:
    """One who can read the collection, but has not installed it."""
    ansible = Path(sys.executable).parent
    return ControllerUser(lab, ansible, [Path(collections_path())])


def run_unprivileged(user: ControllerUser, script: str, *, typed: str = "", status: int = 0) -> str:
    """Like `run_as_new_user`, in the home directory."""
    return _run(user.command("bash", "-exc", script), user.home, user.environment, typed, status)


def _run(shell: list[str], directory: Path, env: Mapping[str, str], typed: str, status: int) -> str:
    with tempfile.TemporaryFile("w+") as log:  # not a pipe, which ssh's control master would keep open
        streams = {"input": typed.encode(), "stdout": log, "stderr": subprocess.STDOUT}
        done = subprocess.run(shell, cwd=directory, env=env, check=False, start_new_session=True, **streams)
        log.seek(0)
        output = log.read()
    check_no_secret(output, shell)
    print(output)
    assert done.returncode == status
    return output
