# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes the location of the archives to the module of the same name."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.archive.places import names_place
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.plugin_utils.backups.copies import (
    allows_become,
    entry_at,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.backups.shared_repository import reading_options
from ansible_collections.quorate.swarm.plugins.plugin_utils.calls.archive_transfer import runs_on_controller
from ansible_collections.quorate.swarm.plugins.plugin_utils.calls.first_contact import FirstContactAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.options.swarm import SwarmOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings


class ActionModule(FirstContactAction):
    """Resolves the entry of swarm_copies on the controller, so that no task argument contains its secrets."""

    _supports_async = False

    def _execute(self, options: Json, task_vars: t.Any) -> Json:
        settings = Settings.of(self, task_vars)
        if "place" in options:
            entry = entry_at(settings.get("swarm_copies"), options["place"])
            options = {**options, **reading_options(entry, settings, runs_on_controller(self, task_vars))}
            if not allows_become(entry):  # the task keyword alone would lose against ansible_become
                self._connection.set_become_plugin(None)
        elif not names_place(options):
            options = {
                **options,
                "directory": settings.get("swarm_backup_directory") or SwarmOptions.swarm_backup_directory,
            }
        self._require_answer(task_vars)
        result = super()._execute(options, task_vars)
        result.pop("invocation", None)  # it has the passwords
        return result
