# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial of a schedule runs the real ansible-playbook: first with one mistake, and then with its remedy."""

from __future__ import annotations

import dataclasses
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.schedule_trial import ScheduleTrialResult, TrialRun
from ansible_collections.quorate.swarm.plugins.modules.swarm_schedule_trial import LAUNCHER, STRICT_INVENTORY
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.preflight import given_settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.trial import ScheduleTrial

pytestmark = pytest.mark.thorough

PROGRAMS = Path(sys.executable).parent
PASSWORD = ["--vault-password-file", "password"]
DATA = "quorate.swarm.backup_data"
REPOSITORY = ["-e", "swarm_data_repository={folder}/data"]
NO_KEYS = '{"schema": 1, "unlock_keys": []}'
WITH_RESTIC = ["PATH={folder}/bin:/usr/bin:/bin"]


def variables(**values: str) -> list[str]:
    return [word for name, value in values.items() for word in ("-e", f"{name}={value}")]


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A controller that is its own only manager."""
    folder = tmp_path_factory.mktemp("controller")
    (folder / "ansible_collections/quorate").mkdir(parents=True)
    (folder / "ansible_collections/quorate/swarm").symlink_to(Path(__file__).parents[2])
    host = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
    host["swarm_backup_password"] = "the password of the backups"
    (folder / "hosts.yml").write_text(json.dumps({"swarm_managers": {"hosts": {"m1": host}}}))
    (folder / "password").write_text("sesame")
    (folder / "settings.yml").write_text("backup_method: hot")
    (folder / "bin").mkdir()
    for name in ("restic", "rclone"):
        (folder / "bin" / name).touch(0o755)
    (folder / "escrow").mkdir()
    (folder / "no-keys.yml").write_text(NO_KEYS)
    for command in (
        ["encrypt_string", "--name=swarm_backup_directory", "/srv", "--output=value.yml"],
        ["encrypt", "settings.yml", "--output=vault.yml"],
        ["encrypt", "no-keys.yml", "--output=escrow/keys.yml"],
    ):
        vault = [PROGRAMS / "ansible-vault", command[0], *PASSWORD, *command[1:]]
        subprocess.run(vault, cwd=folder, check=True, stdin=subprocess.DEVNULL, capture_output=True)
    return folder


def output_of(folder: Path, changes: dict[str, object], given: dict[str, str]) -> str:
    """Run a trial with the module's commands, and return its lines or its refusal."""
    trial = ScheduleTrial(
        "cron", "ops", str(folder), str(PROGRAMS / "ansible-playbook"), "hosts.yml", "quorate.swarm.backup"
    )
    trial = dataclasses.replace(trial, **changes)
    fingerprints = given_settings(Settings(given, lambda value: value, (trial.role,), given), trial.role)
    own = [entry.format(folder=folder) for entry in trial.environment]
    site = [f"HOME={folder}", f"ANSIBLE_COLLECTIONS_PATH={folder}", "LC_ALL=C.UTF-8", f"PATH={os.defpath}"]

    def start(*words: str) -> TrialRun:
        command = ["env", "-i", *site, *own, STRICT_INVENTORY, "PYTHONDONTWRITEBYTECODE=1", shutil.which(LAUNCHER[0])]
        command += [*LAUNCHER[1:], trial.program, "-i", trial.inventory, "--check"]
        ran = subprocess.run(
            [*command, *words, *(word.format(folder=folder) for word in trial.arguments)],
            cwd=folder,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        return TrialRun(ran.returncode, ran.stdout + ran.stderr)

    loading = start("--list-hosts", trial.playbook)
    preflight = None if loading.rc else start(*trial.preflight_arguments(fingerprints))
    try:
        return "\n".join(trial.judge(ScheduleTrialResult(loading, preflight), fingerprints, caller="admin"))
    except Refused as refusal:
        return str(refusal)


@pytest.mark.parametrize(
    ("words", "mistake", "corrected"),
    [
        ("Set schedule_program to the absolute path", {"program": "no-ansible-playbook"}, {}),
        ("Set schedule_program to ansible-playbook", {"program": "true"}, {}),
        ("Correct schedule_playbook", {"playbook": "quorate.swarm.backups"}, {}),
        ("ansible-inventory can read", {"inventory": "missing.yml"}, {}),
        ("Correct the inventory, schedule_arguments", {"arguments": ["--no-such-option"]}, {}),
        (
            "Add --vault-password-file",
            {"arguments": ["-e", "@vault.yml"]},
            {"arguments": ["-e", "@vault.yml", *PASSWORD]},
        ),
        (
            "add --vault-password-file",
            {"arguments": ["-e", "@value.yml"]},
            {"arguments": ["-e", "@value.yml", *PASSWORD]},
        ),
        ("or add -e @FILE to schedule_arguments", {}, {"arguments": ["-e", "@settings.yml"]}),
        (
            "give its absolute path",
            {"arguments": variables(swarm_escrow_file="keys.yml")},
            {"arguments": [*PASSWORD, *variables(swarm_escrow_file="{folder}/escrow/keys.yml")]},
        ),
        (
            "set PATH in schedule_environment",
            {"playbook": DATA, "arguments": REPOSITORY, "environment": ["PATH={folder}/escrow"]},
            {"playbook": DATA, "arguments": REPOSITORY, "environment": WITH_RESTIC},
        ),
        (
            "Use an absolute path",
            {"playbook": DATA, "arguments": variables(swarm_data_repository="~/data"), "environment": WITH_RESTIC},
            {"playbook": DATA, "arguments": REPOSITORY, "environment": WITH_RESTIC},
        ),
    ],
)
def test_a_trial_passes_after_its_remedy(folder, words, mistake, corrected):
    given = {"backup_method": "hot"} if "@FILE" in words else {}
    assert words in output_of(folder, mistake, given)
    output = output_of(folder, corrected, given)
    assert output.startswith("ops can load") and "WARNING" not in output, output
