# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the modules that transfer data. meta/runtime.yml routes the others here too."""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from ansible.module_utils.secrets import register_secret

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.calls.first_contact import FirstContactAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access import route_trial, tunnel
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.forward import keep_alive
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.repositories import (
    main_repository,
    repository_in_use,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.repository import (
    NodeAccess,
    Repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.transfer_progress import follow_node
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification.lost_copies import with_proven_losses
from ansible_collections.quorate.swarm.plugins.plugin_utils.output.console import print_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.persistence import require_persistent
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings


class ActionModule(FirstContactAction):
    """Gives the module access to the volumes of swarm_data_repository or a copy, unless the task names a repository."""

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
            if self._module == "route_info":
                repository = route_trial.repository_to_try(repository)
            register_secret(repository.node_password)
            with keep_alive(self._connection):
                result = self._execute_with(repository, options, task_vars)
            if self._module == "route_info" and result.get("exists") is False:
                route_trial.require_new(repository)
            if self._module == "data_verify" and not self._task.check_mode:
                result = with_proven_losses(repository, options, result)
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
                print_line(self._display, f"{self._task.delegate_to or task_vars['inventory_hostname']}: {line}")

        with follow_node(self._connection, show):
            return super()._execute(options, task_vars)

    def _execute_with(self, repository: Repository, options: Json, task_vars: t.Any) -> Json:
        writes = self._module == "data_backup" or (options.get("in_place") and not self._task.check_mode)
        if options.get("in_place") and repository.is_copy:
            cause = f"it stores the current data first, and the nodes cannot write to {repository.label}"
            raise Refused("restore in place", cause, "Give that copy as swarm_data_repository for this run")

        def transfer(address: str) -> Json:
            return self._transfer({**repository.node_options(address), **options}, task_vars)

        if self._task.delegate_to == "localhost" and not repository.is_directory:  # the nodes' access may not work here
            own = dataclasses.replace(repository, nodes=NodeAccess(repository.location, repository.environment))
            return self._transfer({**own.node_options(), **options}, task_vars)
        if repository.nodes:
            return transfer("")
        if repository.is_copy:
            return tunnel.relay(repository, self._connection, transfer)
        through_tunnel = tunnel.upload if writes else tunnel.download
        return through_tunnel(Path(repository.location), self._connection, transfer)
