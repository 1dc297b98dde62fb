# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks how a play has called a role; documented as the module of the same name."""

from __future__ import annotations

import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, SwarmError, failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.play_shape import (
    Attendance,
    check_groups,
    check_ignored_errors,
    check_keywords,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime import ansible_internals
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.hidden_values import (
    host_variables_of_play,
    wrapper_options,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.removed_names import (
    refuse_removed,
    removed_names_of_hosts,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import (
    ENTRY,
    Settings,
    is_unanswered,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import SHARED_ROLE, options_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.unread_variables import (
    describe_unread,
    project_directories,
)

ARGUMENTS: Json = {"check": {"type": "str", "choices": ["host", "removed_variables"], "default": "host"}}


class ActionModule(ActionBase):
    """Checks the keywords, groups and variables with which a role was called. Needs no connection."""

    _requires_connection = False

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        dummy, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        settings = Settings.of(self, task_vars)
        is_nested = any(name.startswith("quorate.swarm.") for name in task_vars.get("ansible_parent_role_names", ()))
        try:
            if not settings.roles:
                raise Refused("check the role", "this task is not part of a role of quorate.swarm", "Remove the task")
            if args["check"] == "removed_variables":
                _refuse_removed_variables(settings)
                return {**result, "changed": False}
            entry = task_vars.get(ENTRY, {}) if is_nested else self._enter(settings)
            entered = Settings.of(self, {**task_vars, ENTRY: entry})
            _validate(entered)
            if not is_nested and ansible_internals.inherits_ignore_errors(self):
                check_ignored_errors(entered)
        except SwarmError as error:
            return {**result, **failure(error)}
        return {**result, **entry, "changed": False}

    def _enter(self, settings: Settings) -> Json:
        task = self._task
        variables = settings.variables
        check_keywords(settings, run_once=task.run_once, delegate=task.delegate_to)
        check_groups(settings)
        names = [*options_of(settings.roles[0]), *options_of(SHARED_ROLE)]
        directories = [] if settings.roles[0] == "schedule" else project_directories()  # its trial checks them
        if unread := describe_unread(settings, names, directories):
            settings.warn(unread)
        active = set(variables["ansible_play_hosts"])
        return {
            "role": settings.roles[0],
            "run": ansible_internals.task_id(task),
            "host": variables["inventory_hostname"],
            "dropped": [host for host in variables["ansible_play_hosts_all"] if host not in active],
            "settings": {**wrapper_options(task, settings), **host_variables_of_play(settings)},
        }


def _refuse_removed_variables(settings: Settings) -> None:
    """Raise one Refused that names the removed variables which any host of the role still sets."""
    skipped = set(Attendance.of(settings).skipped)
    hosts = [host for host in settings.variables["ansible_play_hosts"] if host not in skipped]
    refuse_removed(removed_names_of_hosts(settings, hosts), f"run the role {settings.roles[0]}")


def _validate(settings: Settings) -> None:
    """Validate the role's options as Ansible does, except empty ones. The plan explains a missing option."""
    role = settings.roles[0]
    options = options_of(role, "main")
    given = {}
    for name in options:
        value = settings.unparsed(name)
        if not is_unanswered(name, value):
            given[name] = value
    checked = ArgumentSpecValidator({name: options[name] for name in given}).validate(given)
    if checked.error_messages:
        remedy = f"Correct the variable: ansible-doc -t role quorate.swarm.{role} describes it"
        raise Refused(f"run the role {role}", "; ".join(checked.error_messages), remedy)
