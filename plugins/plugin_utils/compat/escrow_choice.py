# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the escrow of a task: that of the deprecated unlock_key_escrow_tasks, or else one of today's."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadEscrow
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.paths import parse_path
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.escrow_mirror import EscrowMirror, MirroredEscrow
from ansible_collections.quorate.swarm.plugins.plugin_utils.keys.escrow import (
    STORES,
    Escrow,
    escrow_of,
    escrow_variables,
    only_store,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime import ansible_internals
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.persistence import escrow_refusal
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings

_TASK_FILE = "unlock_key_escrow_tasks"
_ROLES = Path(__file__).resolve().parents[3] / "roles"


def escrow_of_task(action: t.Any, settings: Settings) -> Escrow | None:
    """Return the escrow for an action plugin, or None. Raises BadEscrow if several are set, or a key would be lost."""
    settings = settings.owner_of(*STORES)
    variables = {**escrow_variables(settings), _TASK_FILE: settings.template(settings.variables.get(_TASK_FILE))}
    if only_store(variables, (*STORES, _TASK_FILE)) != _TASK_FILE:
        return escrow_of(variables, ansible_internals.vault_secrets(action), escrow_refusal(settings))
    _refuse_unsaved_write(action._task)
    return MirroredEscrow(EscrowMirror(str(Path(parse_path(variables[_TASK_FILE])))))


def _refuse_unsaved_write(task: t.Any) -> None:
    """Refuse to write to the escrow mirror outside this collection's roles.

    Only the roles of this collection save the mirror. A key that any other task put there would be lost.
    """
    writes = task.action.endswith("swarm_unlock_key") or any(map(task.args.get, ("keys", "entries", "retire")))
    if writes and not Path(task.get_path()).resolve().is_relative_to(_ROLES):
        remedy = (
            "Use the role quorate.swarm.rotate_unlock_key or quorate.swarm.unlock_key_escrow, or swarm_escrow_program"
        )
        raise BadEscrow("write the escrow", "a module cannot run unlock_key_escrow_tasks", remedy)
