# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Offer the options with which a schedule on the same host would start Ansible as this run was started.

They are applied only to the caller's own schedule: one of root must not run files from another user's home unasked.
"""

import dataclasses
import json
import os
import pwd
import shlex
import sys
import typing as t
from pathlib import Path

from ansible import constants as C
from ansible import context

from ...framework.settings.specs import ROLES
from .trial import ScheduleTrial

#: By the name of a command-line option: the setting of Ansible that does the same, and its environment variable.
_ACCESS_OPTIONS = {
    "become_password_file": ("BECOME_PASSWORD_FILE", "ANSIBLE_BECOME_PASSWORD_FILE"),
    "private_key_file": ("DEFAULT_PRIVATE_KEY_FILE", "ANSIBLE_PRIVATE_KEY_FILE"),
    "remote_user": ("DEFAULT_REMOTE_USER", "ANSIBLE_REMOTE_USER"),
}


@dataclasses.dataclass(frozen=True)
class Invocation:
    user: str
    program: str  #: empty if Ansible was not started by its own script
    directory: str  #: the working directory
    reads_own_configuration: bool  #: whether the ansible.cfg in use is in that directory
    #: What finds the collection and the configuration, and gives access to the vault and the hosts.
    environment: dict[str, str]
    inventory: str = ""  #: its absolute path; empty unless the run has exactly one, which is a file or a directory
    path: str = ""  #: the absolute entries of PATH

    @classmethod
    def current(cls) -> Invocation:
        program = os.path.abspath(sys.argv[0])
        directory = os.getcwd()
        own_configuration = os.path.join(directory, "ansible.cfg")
        environment = _access_environment()
        collections = str(ROLES.parents[3])
        if collections not in (os.path.expanduser("~/.ansible/collections"), "/usr/share/ansible/collections"):
            environment["ANSIBLE_COLLECTIONS_PATH"] = ":".join(dict.fromkeys([collections, *C.COLLECTIONS_PATHS]))
        found_by_itself = (None, own_configuration, os.path.expanduser("~/.ansible.cfg"), "/etc/ansible/ansible.cfg")
        if C.CONFIG_FILE not in found_by_itself:
            environment["ANSIBLE_CONFIG"] = C.CONFIG_FILE
        return cls(
            user=_user_name(),
            program=program if program.endswith("/ansible-playbook") else "",
            directory=directory,
            reads_own_configuration=own_configuration == C.CONFIG_FILE,
            environment=environment,
            inventory=_only_inventory(),
            path=":".join(dict.fromkeys(filter(os.path.isabs, os.get_exec_path()))),
        )

    def project_for(self, trial: ScheduleTrial) -> str:
        """Return the working directory if it is the project of the schedule's user and inventory; else empty.

        Any other directory may be one in which the user only happens to be, and may be gone when the job starts.
        """
        has_inventory = Path(trial.inventory).parent.resolve().is_relative_to(self.directory)
        return self.directory if self.user == trial.user and self.reads_own_configuration and has_inventory else ""

    def remedy_for(self, trial: ScheduleTrial) -> str:
        """Return the -e arguments that make the schedule start Ansible as this run was started; empty if nothing differs.

        They apply to every schedule of a play, so they never set schedule_arguments, in which schedules differ.
        """
        changes: dict[str, t.Any] = {}
        if trial.user == "root" and self.user not in ("", "root"):  # another user was chosen on purpose
            changes["schedule_user"] = self.user
        if self.program not in ("", trial.program, f"/usr/bin/{trial.program}"):
            changes["schedule_program"] = self.program
        if self._has_files_for(trial) and os.path.realpath(trial.directory) != self.directory:
            changes["schedule_directory"] = self.directory
        environment = dict(variable.split("=", 1) for variable in trial.environment)
        if self.environment.keys() - environment.keys():
            changes["schedule_environment"] = {**self.environment, **environment}
        return " ".join(f"-e {_extra_var(name, value)}" for name, value in changes.items())

    def _has_files_for(self, trial: ScheduleTrial) -> bool:
        """Whether the working directory has the ansible.cfg in use, or a file that an argument names relatively."""
        paths = [argument.rpartition("=")[2].rpartition("@")[2] for argument in trial.arguments]
        relative = [os.path.join(self.directory, path) for path in paths if not os.path.isabs(path)]
        return self.reads_own_configuration or any(map(os.path.isfile, relative))


def _access_environment() -> dict[str, str]:
    """Return environment variables for the vault and host access that this run has from its arguments or its environment.

    What it has from ansible.cfg is left out, because the schedule reads that file itself.
    """
    given = context.CLIARGS
    environment = {}
    if vault_files := given.get("vault_password_files"):
        identities = [*C.DEFAULT_VAULT_IDENTITY_LIST, *(f"{C.DEFAULT_VAULT_IDENTITY}@{path}" for path in vault_files)]
        environment["ANSIBLE_VAULT_IDENTITY_LIST"] = ",".join(identities)
    if os.environ.get("ANSIBLE_VAULT_PASSWORD_FILE"):
        environment["ANSIBLE_VAULT_PASSWORD_FILE"] = C.DEFAULT_VAULT_PASSWORD_FILE
    for option, (setting, variable) in _ACCESS_OPTIONS.items():
        value = given.get(option)  # its default is the setting
        if value and (value != getattr(C, setting) or variable in os.environ):
            environment[variable] = value
    return environment


def _only_inventory() -> str:
    sources = list(context.CLIARGS.get("inventory") or ())
    return os.path.abspath(sources[0]) if len(sources) == 1 and os.path.exists(sources[0]) else ""


def _user_name() -> str:
    """Return the name of the current user; empty if it has none, as in some containers."""
    try:
        return pwd.getpwuid(os.getuid()).pw_name
    except KeyError:
        return ""


def _extra_var(name: str, value: object) -> str:
    if isinstance(value, str) and shlex.quote(value) == value:
        return f"{name}={value}"
    return shlex.quote(json.dumps({name: value}))
