# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""This run's copy of an escrow that a user's task file keeps (unlock_key_escrow_tasks).

Plugins cannot run tasks. So the role unlock_key_escrow loads the store into this mirror before an operation, and saves the
mirror after each step that may have changed it. If either fails, every later use of that swarm's keys fails.
"""

from __future__ import annotations

import hashlib
import multiprocessing
import os
import typing as t
from pathlib import Path

from ansible import constants
from ansible.parsing.vault import VaultSecret

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadEscrow
from ansible_collections.quorate.swarm.plugins.plugin_utils.keys.escrow import Escrow, EscrowedKey
from ansible_collections.quorate.swarm.plugins.plugin_utils.keys.vault_file import VaultFile


class EscrowMirror:
    """An encrypted file in the temporary directory of this run, and marker files for each swarm.

    The markers load and save contain the error of that step, or nothing. An empty cluster ID stands for all swarms.
    """

    def __init__(self, tasks_file: str) -> None:
        self._tasks_file = tasks_file
        run = os.getppid()  # runs that are forked from one process share the temporary directory
        self._directory = Path(constants.DEFAULT_LOCAL_TMP, f"escrow-{run}-{_digest(tasks_file.encode())}")
        self._directory.mkdir(mode=0o700, exist_ok=True)
        # The authkey is random, inherited by all workers and never stored: nobody can read what a killed run leaves.
        password = _digest(b"escrow mirror" + multiprocessing.current_process().authkey)
        self.file = VaultFile(self._directory / "keys", [("default", VaultSecret(password.encode()))])

    def record(self, step: str, cluster_id: str, problem: str = "") -> None:
        """Record how the step load or save has ended."""
        self._marker(step, cluster_id).write_text(problem, encoding="utf-8")

    def mark_unsaved(self, cluster_id: str) -> None:
        self._marker("unsaved", cluster_id).write_text("its tasks did not finish", encoding="utf-8")

    def begin_save(self, cluster_id: str) -> bool:
        """Whether the caller has to save. Only one host gets True, and the save counts as failed until it is recorded."""
        try:
            self._marker("unsaved", cluster_id).replace(self._marker("save", cluster_id))
        except FileNotFoundError:
            return False
        return True

    def require_usable(self, cluster_id: str) -> None:
        """Raise BadEscrow unless the keys of a swarm were loaded, and no save has failed."""
        remedy = "Fix the task file or its store, then run again"
        save = self._marker("save", cluster_id)
        if save.exists() and (problem := save.read_text(encoding="utf-8")):
            raise BadEscrow(f"write the escrow with {self._tasks_file}", problem, remedy)
        if cluster_id:
            own = self._marker("load", cluster_id)
            loads = [own if own.exists() else self._marker("load", "")]
        else:
            loads = sorted(self._directory.glob("load-*"))
        problems = [marker.read_text(encoding="utf-8") for marker in loads if marker.exists()]
        attempted = f"read the escrow with {self._tasks_file}"
        if not problems:
            cause = "unlock_key_escrow_tasks has not run for this swarm, and a module cannot run a task file"
            raise BadEscrow(attempted, cause, "Use the role quorate.swarm.unlock_key_escrow, or swarm_escrow_program")
        if all(problems):
            raise BadEscrow(attempted, problems[0], remedy)

    def _marker(self, kind: str, cluster_id: str) -> Path:
        return self._directory / f"{kind}-{_digest(cluster_id.encode())}"


class MirroredEscrow(Escrow):
    """The escrow of unlock_key_escrow_tasks. Changes reach the store when the calling role saves the mirror."""

    stores_at_once = False

    def __init__(self, mirror: EscrowMirror) -> None:
        super().__init__(mirror.file)
        self._mirror = mirror

    def entries(self, cluster_id: str = "") -> list[EscrowedKey]:
        self._mirror.require_usable(cluster_id)
        return super().entries(cluster_id)

    def add(self, cluster_id: str, keys: t.Sequence[str], *, in_use: bool = False, check: bool = False) -> bool:
        if not check:
            self._mirror.mark_unsaved(cluster_id)
        return super().add(cluster_id, keys, in_use=in_use, check=check)

    def retire(self, cluster_id: str, fingerprints: t.Sequence[str], *, check: bool = False) -> bool:
        if not check:
            self._mirror.mark_unsaved(cluster_id)
        return super().retire(cluster_id, fingerprints, check=check)


def _digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()
