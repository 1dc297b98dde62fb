# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options with which a printed Ansible command reaches the hosts of this run when it is pasted."""

import contextlib
import functools
import os
import re
import shlex
import typing as t

from ansible import context
from ansible.errors import AnsibleError

from ....module_utils import say
from ..runtime import ansible_internals
from ..runtime.execution_environment import is_execution_environment

#: Options of the command line, by their names in CLIARGS.
_SWITCHES = {"ask_pass": "-k", "become_ask_pass": "-K", "ask_vault_pass": "--ask-vault-pass"}
_VALUES = {
    "remote_user": "-u",
    "connection": "-c",
    "become_method": "--become-method",
    "private_key_file": "--private-key",
    "connection_password_file": "--connection-password-file",
    "become_password_file": "--become-password-file",
    "vault_password_files": "--vault-password-file",
    "vault_ids": "--vault-id",
}
_DEFAULTS = {"connection": "ssh", "become_method": "sudo"}
#: A command in these arguments may have a password, as with sshpass or a proxy's login.
_SSH_ARGUMENTS = ("ssh_common_args", "ssh_extra_args")
_SSH_COMMAND = re.compile(r"(?i)command|setenv")
#: The extra variables that are repeated, if their value is a plain word or path. An address may have a password.
_SITE_VARIABLE = re.compile(
    r"ansible_(user|port|connection|python_interpreter|become_(exe|method)|(ssh_)?private_key_file)"
    r"|swarm_((managers|workers)_group|engine_service|escrow_(file|program)|backup_directory|data_repository)"
)
#: Other group names are always repeated: they may come from a play or role, which a pasted command does not run.
_GROUPS = {"swarm_managers_group": "swarm_managers", "swarm_workers_group": "swarm_workers"}
#: These are repeated if a play or role sets them. A template in the hosts' settings may differ from host to host.
_CONTROLLER_SETTINGS = ("swarm_escrow_file", "swarm_escrow_program", "swarm_data_repository")
_HOST_SETTINGS = ("swarm_engine_service", "swarm_backup_directory")
_PLAIN = re.compile(r"[\w./~-]+")
#: What the user has allowed or requested for one run must not pass to another.
_CONSENT = re.compile(
    r"_(confirmed|cancel|undo|in_place|replace_state|give_up|remedy|rerun_jobs|all_series|take_backup|keep_content)$|_allow_"
)
#: The playbooks whose own variables are lasting settings of a site.
_ROUTINE = frozenset({"backup", "backup_data", "health", "prepare", "verify_backup"})
#: The playbooks that take data out of a repository.
_READERS = frozenset({"replay", "restore", "restore_data", "restore_files"})


class PrintedCommands:
    """Writes the beginning of the Ansible commands in the messages of one task.

    Args:
        used_copy: Returns swarm_data_use_copy. A run that reads a secondary repository may have lost the main one.
    """

    def __init__(
        self, plugin: t.Any, variables: t.Mapping[str, t.Any], used_copy: t.Callable[[], object] = lambda: ""
    ) -> None:
        self._used_copy = used_copy
        self._plugin = plugin
        self._variables = variables
        #: Whether the files on the command line belong to a job, and are deleted with it.
        self.is_job = is_execution_environment(variables)

    def playbook(self, name: str) -> str:
        """Begin the command of a playbook. A limit may be all that keeps it from the other swarms of the inventory."""
        limit = context.CLIARGS.get("subset")
        options = [*self.access_options(), *self._extra_variables(name), *(["--limit", limit] if limit else [])]
        command = shlex.join(["ansible-playbook", *options, f"quorate.swarm.{name}"])
        if name in _READERS and (copy := self._used_copy()):
            return f"{command} {say.options({'swarm_data_use_copy': copy})}"
        return command

    def ad_hoc(self) -> str:
        """Begin an ad hoc command."""
        return shlex.join(["ansible", *self.access_options(), *self._extra_variables("")])

    def access_options(self) -> list[str]:
        """Return the inventory, the login options and the vault options of this run."""
        if self.is_job:  # without -i, a pasted command could reach the swarms of another inventory
            return ["-i", "YOUR_INVENTORY"]
        options = []
        for source in self._variables.get("ansible_inventory_sources") or ():
            options += ["-i", str(source)]
        return [*options, *_connection_options()]

    @functools.cached_property
    def _files(self) -> dict[str, t.Mapping[str, t.Any]]:
        """The variables of each file that was given with -e, and outlives the run."""
        if self.is_job:
            return {}
        given = (argument[1:] for argument in context.CLIARGS.get("extra_vars") or () if argument.startswith("@"))
        paths = filter(os.path.isfile, (os.path.abspath(os.path.expanduser(path)) for path in given))
        return {path: self._plugin._loader.load_from_file(path) or {} for path in paths}

    @functools.cached_property
    def _play_settings(self) -> dict[str, t.Any]:
        """The site's settings that come from the play or one of its roles, and not from the inventory."""
        found = {}
        for name in (*_CONTROLLER_SETTINGS, *_HOST_SETTINGS):
            value = self._variables.get(name)
            if not isinstance(value, str) or self.is_job:
                continue
            of_host = ansible_internals.raw_host_variables(self._variables, self._variables["inventory_hostname"])
            if value != of_host.get(name):
                with contextlib.suppress(AnsibleError):  # the task that needs the setting reports it
                    found[name] = self._plugin._templar.template(value) if name in _CONTROLLER_SETTINGS else value
        return found

    def _extra_variables(self, playbook: str) -> t.Iterator[str]:
        in_files: dict[str, t.Any] = {}
        for path, variables in self._files.items():
            if not any(_is_for_one_run(str(name), playbook) for name in variables):
                in_files.update(variables)
                yield from ("-e", f"@{path}")
        groups = {name: self._variables.get(name) for name in _GROUPS if self._variables.get(name) != _GROUPS[name]}
        for name, value in {**groups, **self._play_settings, **ansible_internals.extra_vars(self._plugin)}.items():
            if is_plain_setting(name, value) and value != in_files.get(name):
                yield from ("-e", f"{name}={value}")


def is_plain_setting(name: str, value: object) -> bool:
    """Whether an extra variable is a lasting setting of the site, whose value cannot contain a password."""
    return bool(_SITE_VARIABLE.fullmatch(name) and isinstance(value, (str, int)) and _PLAIN.fullmatch(str(value)))


def _is_for_one_run(variable: str, playbook: str) -> bool:
    """Whether a variable grants a permission, or could change what a printed command of this playbook does."""
    return bool(_CONSENT.search(variable)) or (playbook not in _ROUTINE and f"{variable}_".startswith(f"{playbook}_"))


def _connection_options() -> t.Iterator[str]:
    given = context.CLIARGS
    yield from (option for name, option in _SWITCHES.items() if given.get(name))
    for name, option in _VALUES.items():
        values = given.get(name) or ()
        for value in [values] if isinstance(values, str) else values:
            if value != _DEFAULTS.get(name):
                yield from (option, value)
    for name in _SSH_ARGUMENTS:
        if value := given.get(name):
            yield f"--{name.replace('_', '-')}={'REPEAT_YOURS' if _SSH_COMMAND.search(value) else value}"
