# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports misspelt variables, which Ansible would ignore: an error for extra variables, a warning for others."""

import contextlib
import re
import typing as t

from ansible import context
from ansible.errors import AnsibleTemplatePluginError
from ansible.module_utils.common.validation import check_type_dict
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.splitter import parse_kv

from ....module_utils import say
from .near_miss import is_near_miss
from .removed_names import REMOVED
from .resolver import Settings
from .specs import HOST_VARIABLES, ROLES, SHARED_ROLE, options_of, spec_of

#: Roles whose playbook, not the role itself, reads ROLE_host.
_HOST_OF_PLAYBOOK = ("copy_archive", "schedule", "verify_backup")


def check_extra_vars(settings: Settings) -> None:
    """Raise AnsibleTemplatePluginError if a variable given with -e is misspelt, was cut off at a space, or loses entries."""
    if "_raw_params" in settings.extra_vars:
        # The words are not shown: they may be an unlock key or a password.
        raise AnsibleTemplatePluginError(
            "An -e argument contains words that belong to no variable, because Ansible ends a value at the first space. "
            "Quote the value inside the argument: -e \"NAME='first, second'\"."
        )
    problems = _misspellings(settings, settings.extra_vars)
    if "swarm_data_points" in settings.extra_vars:
        problems += _replaced_points(context.CLIARGS.get("extra_vars") or ())
    if problems:
        raise AnsibleTemplatePluginError(say.join(" ", problems))


def _replaced_points(arguments: t.Iterable[str]) -> list[str]:
    """Return an error message if a later -e swarm_data_points drops entries of an earlier one, which Ansible would do silently."""
    combined: dict[str, t.Any] = {}
    last: dict[str, t.Any] = {}
    for argument in arguments:
        variables = DataLoader().load(argument) if argument.startswith("{") else parse_kv(argument)
        with contextlib.suppress(KeyError, TypeError, ValueError):  # another variable, or an error for its reader
            last = check_type_dict(variables["swarm_data_points"])
            combined.update(last)
    if combined.keys() == last.keys():
        return []
    option = say.options({"swarm_data_points": {name: str(point) for name, point in combined.items()}})
    return [
        say.text(
            t"swarm_data_points is given more than once, and Ansible would use only the last. Combine them: {option}"
        )
    ]


def warn_of_misspellings(settings: Settings, names: t.Collection[str]) -> None:
    """Warn about misspelt variables from the inventory or the play, and about unknown swarm_data_* variables."""
    for problem in (*_misspellings(settings, names), *_unknown_data_variables(settings, names)):
        settings.warn(problem)


def _misspellings(settings: Settings, names: t.Iterable[str]) -> list[str]:
    known = accepted_names(settings)
    problems = []
    for name in sorted(map(str, names)):
        meant = suggestion(name, known)
        if meant and not _is_intended(settings, name):
            problems.append(_unknown_variable(name, meant))
    return problems


def _unknown_data_variables(settings: Settings, names: t.Iterable[str]) -> list[str]:
    """Describe each unknown swarm_data_* that is no near miss. Some settings of a data backup have another prefix."""
    known = accepted_names(settings)
    problems = []
    for name in sorted(name for name in map(str, names) if name.startswith("swarm_data_")):
        if name in known or suggestion(name, known) or _is_ours(name) or _is_intended(settings, name):
            continue
        candidates = (name.replace("swarm_data_", prefix, 1) for prefix in ("swarm_", "backup_data_", "restore_data_"))
        problems.append(_unknown_variable(name, next(filter(spec_of, candidates), "")))
    return problems


def _unknown_variable(name: str, meant: str) -> str:
    question = f"Did you mean {meant}? " if meant else ""
    return (
        f"{name} is not a variable of quorate.swarm. {question}"
        "If it is your own, add its name to swarm_unrelated_variables."
    )


def _is_intended(settings: Settings, name: str) -> bool:
    """Whether the user declared the variable as their own, or uses it in the template of one of ours."""
    if name in settings.get("swarm_unrelated_variables"):
        return True
    reference = re.compile(rf"\{{[{{%][^}}]*\b{re.escape(name)}\b")
    values = (settings.variables.get(known) for known in accepted_names(settings))
    return any(reference.search(str(value)) for value in values if isinstance(value, (str, list, dict)))


def suggestion(name: str, known: t.Collection[str]) -> str:
    """Return the known variable that was probably meant; empty if the name is right or unrelated."""
    if name in known or name.startswith(("_", "ansible_")):
        return ""
    meant = next((candidate for candidate in known if is_near_miss(name, candidate)), "")
    return meant if meant and not _is_ours(name) else ""


def accepted_names(settings: Settings) -> list[str]:
    """Return the variables that the running roles accept."""
    roles = settings.roles
    names = [name for role in (*roles, SHARED_ROLE) for name in options_of(role)]
    names += [name for name in sorted(HOST_VARIABLES) if name.startswith("swarm_")]
    names += [f"{role}_host" for role in roles if role in _HOST_OF_PLAYBOOK]
    return names


def _is_ours(name: str) -> bool:
    """Whether another role documents the variable or sets it, such as backup_result, or it has been removed."""
    if spec_of(name) or name in REMOVED:
        return True
    definition = re.compile(rf"^ +({re.escape(name)}:|register: {re.escape(name)}$)", re.MULTILINE)
    return any(definition.search(path.read_text(encoding="utf-8")) for path in ROLES.glob("*/tasks/*.yml"))
