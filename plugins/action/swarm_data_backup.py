# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the modules that transfer data. meta/runtime.yml routes the others here too."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.first_contact import FirstContactAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.console import print_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.persistence import require_persistent
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.node_task import NodeTask, run_with_repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.forward import keep_alive
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repositories import (
    main_repository,
    repository_in_use,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.transfer_progress import follow_node


class ActionModule(FirstContactAction):
    """Runs a data module with access to its part of swarm_data_repository or a copy, unless the task names a repository."""

    _supports_async = False

    def _execute(self, options: Json, task_vars: t.Any) -> Json:
        if self._module == "data_extract" and self._task.delegate_to == "localhost":
            require_persistent(Settings.of(self, task_vars), options.get("directory", ""))
        elif self._module == "data_extract":
            self._require_answer(task_vars)
        if self._needs_no_repository(options):
            result = super()._execute(options, task_vars)
        elif options.keys() & {"repository", "environment"}:
            with keep_alive(self._connection):
                result = self._transfer(options, task_vars)
        else:
            choose = main_repository if self._module == "data_backup" else repository_in_use
            repository = choose(Settings.of(self, task_vars))
            with keep_alive(self._connection):
                result = run_with_repository(
                    self._module,
                    options,
                    NodeTask(repository, self._host(task_vars), self._connection, self._task.check_mode),
                    lambda given: self._transfer(given, task_vars),
                )
        result.pop("invocation", None)  # it has the passwords
        return result

    def _needs_no_repository(self, options: Json) -> bool:
        if self._module == "data_backup":
            return bool(self._task.check_mode)
        further_states = ("saved", "moved") if options.get("in_place") else ()
        return options.get("state", "restored") not in ("restored", "downloaded", *further_states)

    def _transfer(self, options: Json, task_vars: t.Any) -> Json:
        def show(line: str) -> None:
            if not self._task.no_log:
                print_line(self._display, f"{self._host(task_vars)}: {line}")

        with follow_node(self._connection, show):
            return super()._execute(options, task_vars)

    def _host(self, task_vars: t.Any) -> str:
        return str(self._task.delegate_to or task_vars["inventory_hostname"])
