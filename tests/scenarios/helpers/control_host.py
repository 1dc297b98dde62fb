# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A lab host as the controller, so that schedules can be installed. Its user ops has Ansible in a virtual environment."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from pathlib import Path

from ansible.release import __version__ as CORE
from environments import PYTHON

from quorate_lab import Host, conda
from quorate_lab.process import execute, wait_until

COMPILED = shutil.ignore_patterns("__pycache__")
#: The directory of the Ansible programs that run the tests.
PROGRAMS = Path(sys.executable).parent
_MONITOR = """\
import fake_monitor, json, pathlib, sys
monitor = fake_monitor.FakeMonitor()
pathlib.Path("url").write_text(getattr(monitor, sys.argv[1]))
while True:
    pathlib.Path("messages").write_text(json.dumps([message for state, message in monitor.events]))
    pathlib.Path("events").write_text(json.dumps(monitor.states))
    monitor.handle_request()
"""


def install_ansible(host: Host) -> None:
    """Lab hosts have an older Python, and reach no registry. So they get a copy of one from conda-forge, with Ansible."""

    def add_ansible(prefix: Path) -> None:
        execute(
            [
                str(prefix / "bin/python"),
                "-m",
                "pip",
                "install",
                f"ansible-core=={CORE}",
                "apprise",
                "jmespath",
                "pyrage",
            ],
            timeout=600,
        )

    python = conda.install(host.lab.files.home / f"controller-{CORE}", f"python={PYTHON}", "pip", finish=add_ansible)
    shutil.copytree(python, host.disk / "opt/python", symlinks=True, ignore=shutil.ignore_patterns("ansible-*"))
    host.run("useradd -m ops; echo 'ops ALL=NOPASSWD: ALL' > /etc/sudoers.d/ops")
    host.run("/opt/python/bin/python -m venv --without-pip --system-site-packages /home/ops/venv")
    home = host.disk / "home/ops"
    for name in ("galaxy", "playbook", "vault"):
        script = home / f"venv/bin/ansible-{name}"
        script.write_text(f"#!/home/ops/venv/bin/python\nfrom ansible.cli.{name} import main\nmain()\n")
        script.chmod(0o755)
    host.run("chown -R ops /home/ops")


def as_ops(host: Host, command: str, *, check: bool = True) -> subprocess.CompletedProcess[str]:
    script = f"exec 2>&1; set -e; . venv/bin/activate; {command}"
    return host.run(["runuser", "-l", "ops", "-c", script], check=check, timeout=900)


def start_monitor(host: Host, name: str, convention: str) -> str:
    """Start a heartbeat monitor on the host, and return its URL. *convention* is healthchecks or kuma."""
    directory = host.disk / "opt" / name
    directory.mkdir()
    shutil.copy(Path(__file__).parents[2] / "unit/fake_monitor.py", directory)
    host.run(["systemd-run", f"--working-directory=/opt/{name}", "python3", "-c", _MONITOR, convention])
    wait_until((directory / "events").exists, timeout=60, what=f"the monitor {name}")
    return (directory / "url").read_text()


def heartbeats(host: Host, name: str) -> list[str]:
    """What that monitor has received, each as up, down or log."""
    return list(json.loads((host.disk / "opt" / name / "events").read_text() or "[]"))
