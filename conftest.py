# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets pytest run in a plain clone: finds the collection, selects the quick tests, and skips those that lack a lab."""

from __future__ import annotations

import atexit
import functools
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parent
INSTALLED_AS = Path("ansible_collections/quorate/swarm")
REAL_HOSTS = {ROOT / "tests/kernel", ROOT / "tests/lab", ROOT / "tests/scenarios"}
#: Every test of these files is marked "slow". Most of them start restic. Unit tests cannot have the mark in their own
#: files, because "ansible-test units" refuses a mark that it does not know.
SLOW_FILES = (
    "action/test_archive_encryption.py",
    "archive/test_hand_made.py",
    "restic/test_lasting_errors.py",
    "archive/test_restic.py",
    "restic/test_restic_program.py",
    "stores/points/access/test_directory.py",
    "stores/points/access/test_foreign_files.py",
    "stores/points/access/test_password_change.py",
    "stores/points/access/test_quick_key.py",
    "stores/points/access/test_route_trial.py",
    "stores/points/backup/test_copying.py",
    "stores/points/backup/test_kept_copies.py",
    "stores/points/backup/test_ledger.py",
    "stores/points/backup/test_storing.py",
    "operations/backup_data/test_suspects.py",
    "stores/points/point/test_released_points.py",
    "stores/points/point/test_verification_record.py",
    "stores/points/removal/test_busy_day.py",
    "stores/points/removal/test_point_retention.py",
    "stores/points/sources/test_recipe_scripts.py",
    "stores/points/stored/test_damage_check.py",
    "stores/points/stored/test_host_stores.py",
    "stores/points/stored/test_nightly_check.py",
    "stores/points/stored/test_released_stores.py",
    "data/containers/test_docker_command.py",
    "data/store/test_renamed_directories.py",
    "data/store/test_restic_versions.py",
    "stores/points/verification/test_overview.py",
    "module_utils/test_damaged_input.py",
    "modules/test_swarm_archive_fetch.py",
    "modules/test_swarm_archive_fetch_cache.py",
    "operations/backup_data/test_backup_nights.py",
    "operations/backup_data/test_backup_staging.py",
    "operations/restore_data/test_cancel.py",
    "operations/backup_data/test_data_backup.py",
    "operations/restore_data/test_data_restore.py",
    "operations/verify_data/test_data_verify.py",
    "operations/backup_data/test_incremental_backup.py",
    "operations/restore_data/test_restore_in_place.py",
    "operations/restore_data/test_restore_layouts.py",
    "operations/restore_data/test_survival.py",
    "operations/moving/test_handover.py",
    "operations/moving/test_node_steps.py",
    "raft/test_salvage.py",
    "unit/test_malformed_json.py",
    "unit/test_old_controller.py",
)
#: "pytest" without arguments also leaves out these suites, which start Ansible or pytest for each test.
BY_PATH_ONLY = ("tests/playbooks/test_*.py", "tests/tooling/test_*.py")
QUICK = "not slow and not thorough"


def _temporary_directory() -> Path:
    directory = tempfile.mkdtemp(prefix="quorate-collections-")
    atexit.register(shutil.rmtree, directory, ignore_errors=True)
    return Path(directory)


def _path_with_working_tree() -> str:
    """Return a directory in which ansible_collections/quorate/swarm is this tree, or a link to it."""
    if ROOT.parts[-3:] == INSTALLED_AS.parts:
        return str(ROOT.parents[2])
    directory = _temporary_directory()
    (directory / INSTALLED_AS).parent.mkdir(parents=True)
    (directory / INSTALLED_AS).symlink_to(ROOT)
    return str(directory)


COLLECTIONS_PATH = os.environ.get("QUORATE_COLLECTIONS_PATH") or _path_with_working_tree()
# The other conftest files import the collection before any hook runs.
sys.path[:0] = COLLECTIONS_PATH.split(os.pathsep)
pytest.register_assert_rewrite("simulated_site")


def _is_on_real_hosts(path: Path) -> bool:
    return any(f"{path}/".startswith(f"{directory}/") for directory in REAL_HOSTS)


def _lab_obstacle() -> str:
    """Return why this process cannot start a lab, or an empty text."""
    probe = subprocess.run(
        [ROOT / "tests/lab/can-start"], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if probe.returncode:
        return probe.stderr.partition("\n")[0]
    return "The lab needs root. Use make integration, which calls sudo." if os.geteuid() else ""


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "slow: a unit test or simulation that make check runs instead of make test")
    if not config.option.file_or_dir and not config.option.markexpr:
        config.option.markexpr = QUICK
    uses_lab = any(_is_on_real_hosts(Path(argument).resolve()) for argument in config.args)
    if uses_lab and "ANSIBLE_COLLECTIONS_PATH" not in os.environ:
        from stage import stage  # ansible-test loads this file too, without tools/ on the path

        # These tests copy the collection and mount it for other users, so a link would not do.
        directory = _temporary_directory()
        directory.chmod(0o755)
        stage(directory / INSTALLED_AS)
        os.environ["ANSIBLE_COLLECTIONS_PATH"] = str(directory)


def _is_quick_run(config: pytest.Config) -> bool:
    return not config.option.file_or_dir and config.option.markexpr == QUICK


def pytest_report_header(config: pytest.Config) -> list[str]:
    return (
        ["quick run: the playbooks and the slow tests need their path, or a make target"]
        if _is_quick_run(config)
        else []
    )


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    return True if _is_quick_run(config) and any(map(collection_path.match, BY_PATH_ONLY)) else None


@functools.cache
def _is_slow(path: Path) -> bool:
    return any(map(path.match, SLOW_FILES))


def pytest_itemcollected(item: pytest.Item) -> None:
    if _is_slow(item.path):
        item.add_marker("slow")


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    on_hosts = [item for item in items if _is_on_real_hosts(item.path) and not item.get_closest_marker("hostless")]
    obstacle = _lab_obstacle() if on_hosts else ""
    if obstacle:
        for item in on_hosts:
            item.add_marker(pytest.mark.skip(reason=obstacle))


@pytest.fixture(scope="session")
def collections_path() -> str:
    """The value of ANSIBLE_COLLECTIONS_PATH with which Ansible finds the collection under test."""
    return COLLECTIONS_PATH
