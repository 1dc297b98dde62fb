# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stdout callback that writes for programs has stdout to itself."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
CALLBACK = """
import json
from ansible.plugins.callback import CallbackBase
from ansible.plugins.callback.default import CallbackModule as Default

class CallbackModule({base}):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "own"

    def v2_playbook_on_stats(self, stats):
        self._display.display(json.dumps(sorted(stats.processed)))

DOCUMENTATION = "{{name: own, type: stdout, extends_documentation_fragment: [default_callback, result_format_callback]}}"
"""
VERDICT = "Found 0 recovery points and 0 archives."


def list_backups(folder: Path, base: str) -> subprocess.CompletedProcess[str]:
    """Run the playbook on the controller, with a callback that is derived from a class."""
    (folder / "ansible_collections/quorate").mkdir(parents=True)
    (folder / "ansible_collections/quorate/swarm").symlink_to(ROOT)
    (folder / "own.py").write_text(CALLBACK.format(base=base))
    host = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
    host["swarm_backup_directory"] = str(folder)
    (folder / "hosts.yml").write_text(json.dumps({"swarm_managers": {"hosts": {"m1": host}}}))
    environment = {"PATH": os.defpath, "HOME": str(folder), "LC_ALL": "C.UTF-8", "PYTHONDONTWRITEBYTECODE": "1"}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(folder), "ANSIBLE_CALLBACK_PLUGINS": str(folder)}
    return subprocess.run(
        [sys.executable, "-m", "ansible.cli.playbook", "-i", "hosts.yml", "quorate.swarm.list_backups"],
        cwd=folder,
        env={**environment, "ANSIBLE_STDOUT_CALLBACK": "own"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=True,
    )


@pytest.mark.slow
def test_json_on_stdout_can_be_parsed(tmp_path: Path) -> None:
    run = list_backups(tmp_path, "CallbackBase")
    assert json.loads(run.stdout) == ["m1"]
    assert VERDICT in run.stderr


@pytest.mark.slow
def test_a_variant_of_the_default_callback_shares_stdout(tmp_path: Path) -> None:
    assert VERDICT in list_backups(tmp_path, "Default").stdout


def test_nothing_else_prints() -> None:
    """The preflight writes its findings for the trial of a schedule, and the summary callback owns stdout."""
    files = (ROOT / "plugins").rglob("*.py")
    printing = {file.name for file in files if re.search(r"\.display\(", file.read_text(encoding="utf-8"))}
    assert printing == {"console.py", "swarm_preflight.py", "summary.py"}
