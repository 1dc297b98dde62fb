# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the damaged small files of a node, and leave its raft store alone.

The directory is not swapped, because a rollback must never take back a vote or an entry of a manager that has rejoined
its quorum. Each file is replaced atomically, and docker-state.json last, so every intermediate state is safe.
"""

from __future__ import annotations

import contextlib
import shutil
from pathlib import Path

from ... import say
from ...errors import EngineError
from ...file_names import DOCKER_STATE, TASK_DATABASE
from ...host.disk import replace_file, sync_directory, sync_tree
from ...module import Host
from ...state import node_keys, suspension
from ...state.directory import utc_stamp
from ..hosts.restart import restart_engine
from ..hosts.standalone import start_containers
from ..workloads.outage_hold import try_to_hold
from .crashes import last_crash
from .diagnosis import Diagnosis, engine_state
from .protection import protect_state, set_network_database_aside
from .trial import boot, create_trial_copy


def repair_in_place(host: Host, diagnosis: Diagnosis) -> Path | None:
    """Repair the node, and restart its engine if the diagnosis requires that. Returns where the replaced files are kept."""
    restarts = diagnosis.method == "restart"
    with protect_state(host, diagnosis) if restarts else contextlib.nullcontext():
        if diagnosis.needs_trial:
            with create_trial_copy(host, diagnosis) as (copy, facts):
                boot(host, copy, facts)
        set_network_database_aside(host, diagnosis)
    with host.steps.step("replace the files"):
        quarantine = _replace_files(host.state.path, diagnosis)
    if restarts:
        with host.steps.step("restart"):
            _restart(host, diagnosis)
    return quarantine


def _replace_files(directory: Path, diagnosis: Diagnosis) -> Path | None:
    quarantine = directory.with_name(f"{directory.name}.quarantine-{utc_stamp()}")
    for name, original in diagnosis.stored.small_files.items():
        if name in diagnosis.replacements and original.exists and original.content != diagnosis.replacements[name]:
            replace_file(_place_in(quarantine, name), original.content)
    tasks = directory / TASK_DATABASE
    if diagnosis.deletes_tasks:
        tasks.unlink(missing_ok=True)
    elif tasks.exists() and diagnosis.discards_tasks:
        shutil.move(str(tasks), _place_in(quarantine, TASK_DATABASE))
        sync_directory(tasks.parent)
    if quarantine.exists():
        sync_tree(quarantine)
    for name, content in diagnosis.replacements.items():
        (directory / name).parent.mkdir(exist_ok=True)
        replace_file(directory / name, content)
    if DOCKER_STATE in diagnosis.replacements:
        (directory / suspension.SUSPENDED).unlink(missing_ok=True)
    suspension.resume(directory)
    return quarantine if quarantine.exists() else None


def _place_in(quarantine: Path, name: str) -> Path:
    quarantine.mkdir(mode=0o700, exist_ok=True)
    (quarantine / name).parent.mkdir(mode=0o700, exist_ok=True)
    return quarantine / name


def _restart(host: Host, diagnosis: Diagnosis) -> None:
    key = diagnosis.stored.unlock_key
    text = node_keys.unlock_key_text(key) if key else ""
    restart_engine(host, unlock_key=text, timeout=host.params["wait_timeout"])
    state, message = engine_state(host)
    if state == "daemon_down":
        message = last_crash(host)
    if state in ("error", "inactive", "daemon_down"):
        cause = f"its files are repaired, but its state is {state}" + (": " + say.quoted(message) if message else "")
        remedy = say.text("{}, and run quorate.swarm.health for the remaining options", host.daemon.see_journal)
        raise EngineError("start the swarm on this node", cause, remedy)
    if state == "manager" and host.params["hold_tasks"]:
        try_to_hold(host)
    start_containers(host, drained=state not in ("manager", "worker"))
