# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the user's settings that some steps of a run would not see.

Ansible ranks a role's own defaults above those of a role that wraps it. Our roles keep their defaults all the same: without
them, any unrelated role of the play that has a backup_keep would decide which archives are deleted.
"""

import typing as t

from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.template import Templar

from ....module_utils.archive.retention import rules_of
from ....module_utils.errors import Refused
from ..runtime import ansible_internals
from .resolver import Settings, is_unanswered
from .specs import HOST_VARIABLES, INCLUDED_ROLES, options_of, spec_of

#: The default of any other option may widen a change: an empty drain_managers_nodes means all managers.
_HARMLESS_DEFAULTS = ("backup_", "health_", "history_", "list_backups_", "report_", "verify_backup_")
_WAY_OUT = "If the variable is your own, add its name to swarm_unrelated_variables."


class WrapperDefault(t.NamedTuple):
    """A default of a user's role that includes ours or depends on it."""

    role: str
    value: t.Any  #: not yet rendered


def wrapper_options(task: t.Any, settings: Settings) -> dict[str, t.Any]:
    """Return the options that get their value from the defaults of a wrapper role, and warn of each.

    The wrapper may have meant the variable for its own tasks, so a value that is invalid for us is left out. Raises Refused.
    """
    defaults = _applicable_defaults(task, settings)
    if not defaults:
        return {}
    variables = {**settings.variables, **{name: default.value for name, default in defaults.items()}}
    templar = Templar(loader=task.get_loader(), variables=variables)
    role = f"quorate.swarm.{settings.roles[0]}"
    values = {}
    for name, default in defaults.items():
        origin = f"the defaults of the role {default.role}"
        try:
            value = templar.template(default.value)
            problem = _why_invalid(name, value)
        except AnsibleError:
            problem = "its template cannot be rendered"
            if not name.startswith(_HARMLESS_DEFAULTS):
                raise Refused(
                    f"read {name} in {origin}", problem, f"Define the variables that it uses. {_WAY_OUT}"
                ) from None
        if not problem:
            values[name] = value
            if value != spec_of(name).get("default"):
                settings.warn(f"{role} takes {name} from {origin}. If you intend that, move it to 'vars'. {_WAY_OUT}")
        elif "default" in spec_of(name):  # otherwise nothing hides the value, and the role refuses it
            settings.warn(f"{role} ignores {name} in {origin}, because {problem}. {_WAY_OUT}")
    return values


def _applicable_defaults(task: t.Any, settings: Settings) -> dict[str, WrapperDefault]:
    """Return the wrappers' defaults for the options that nothing else sets. The innermost wrapper wins."""
    role = settings.roles[0]
    options = {name for owner in (role, *INCLUDED_ROLES.get(role, ())) for name in options_of(owner, "main")}
    options.difference_update(settings.get("swarm_unrelated_variables"))
    defaults = {}
    for wrapper, values in ansible_internals.wrapper_defaults(task):
        for name in sorted(options.intersection(values)):
            defaults[name] = WrapperDefault(wrapper, values[name])
    if not defaults:
        return {}
    overridden = ansible_internals.names_above_defaults(task, settings.variables, settings.template)
    return {name: default for name, default in defaults.items() if name not in overridden}


def _why_invalid(name: str, value: t.Any) -> str:
    """Say why an option cannot have this value, without repeating the value. Empty if it can."""
    if is_unanswered(name, value):
        return ""
    spec = spec_of(name)
    if ArgumentSpecValidator({name: spec}).validate({name: value}).error_messages:
        choices = ", ".join(map(str, spec.get("choices", ())))
        return f"it is not one of {choices}" if choices else f"it is not a valid {spec['type']}"
    if name == "backup_keep":  # its type is raw
        try:
            rules_of(value)
        except Refused:
            return "it is neither a number above 0 nor a dictionary of retention rules"
    return ""


def host_variables_of_play(settings: Settings) -> dict[str, t.Any]:
    """Return the variables such as swarm_zone that the play or a role sets. A planner reads hostvars, which lacks them."""
    variables = settings.variables
    inventory = ansible_internals.raw_host_variables(variables, variables["inventory_hostname"])
    values = {}
    for name in sorted(HOST_VARIABLES.difference(settings.get("swarm_unrelated_variables"))):
        is_given_option = name in options_of(settings.roles[0]) and variables.get(name)
        if (name.startswith("swarm_") or is_given_option) and variables.get(name) != inventory.get(name):
            try:
                values[name] = settings.template(variables[name])
            except AnsibleUndefinedVariable:
                settings.warn(f"{name} is ignored, because its value uses an undefined variable.")
    return values
