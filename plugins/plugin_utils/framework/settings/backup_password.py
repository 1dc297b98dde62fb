# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read swarm_backup_password and its predecessors. Only the controller may have them."""

import typing as t

from ansible.module_utils.secrets import register_secret

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.parsing.text import trimmed
from .resolver import Settings

PASSWORD = "swarm_backup_password"
FORMER_PASSWORDS = "swarm_backup_former_passwords"

_VAULT = "group_vars/all/password.yml"
#: Pasting it again replaces no password. Only the value is encrypted, so other playbooks need no vault password.
_MAKE_PASSWORD = " && ".join(
    [
        f"test ! -s {_VAULT}",
        "mkdir -p group_vars/all",
        # Ansible ignores group_vars/all.yml as soon as that directory exists.
        "find group_vars -maxdepth 1 -type f -name 'all.*' -exec mv -n {} group_vars/all ';'",
        "new=$(openssl rand -hex 24)",
        f"printf $new | ansible-vault encrypt_string --stdin-name {PASSWORD} --output {_VAULT}",
        "echo $new",
        "echo Now add --ask-vault-pass, or name a vault_password_file in ansible.cfg",  # takes the full stop of the message
    ]
)


def backup_password(settings: Settings) -> str:
    """Return swarm_backup_password; empty if it is not set. Raises Refused, and AnsibleError for a closed vault."""
    return parse_password(_own_or_of_managers(settings, PASSWORD), PASSWORD)


def former_passwords(settings: Settings) -> list[str]:
    """Return swarm_backup_former_passwords. A single text is one password. Raises Refused, and AnsibleError for a closed vault."""
    given = _own_or_of_managers(settings, FORMER_PASSWORDS)
    passwords = (parse_password(entry, FORMER_PASSWORDS) for entry in (given if isinstance(given, list) else [given]))
    return [password for password in passwords if password]


def _own_or_of_managers(settings: Settings, variable: str) -> t.Any:
    """Return a password variable. A host that is no manager and does not set it follows its managers, if they agree."""
    owner = settings.owner_of("swarm_data_repository")
    value = owner.get(variable) or settings.get(variable)
    if value or settings.task is None:
        return value
    managers = settings.variables["groups"].get(settings.get("swarm_managers_group"), ())
    if settings.variables["inventory_hostname"] in managers or owner is not settings:
        return value
    theirs = [settings.for_host(manager).get(variable) for manager in managers]
    return theirs[0] if theirs and theirs.count(theirs[0]) == len(theirs) else value


def missing_password(attempted: str) -> Refused:
    """Return the refusal of a run that would store something outside a manager, and has nothing to encrypt it with."""
    remedy = (
        "Make a password, and keep a copy outside the controller: nothing can be restored without it. This command "
        "puts one into a vault, and shows it. Run it in the directory of the inventory. Otherwise each run needs "
        "that file as extra variables: "
    ) + say.command("{}", say.literal(_MAKE_PASSWORD))
    return Refused(attempted, f"{PASSWORD} is not set", remedy)


def parse_password(value: t.Any, variable: str) -> str:
    """Return a password as stock age and restic read it: without the line break that a vault often has at its end."""
    if value is not None and not isinstance(value, str):
        cause = "it is not a string, so it may differ from what you typed: without quotes, YAML reads 010 as 8"
        raise Refused(f"use {variable}", cause, "Put it in quotes")
    password = trimmed(value)
    if password:
        register_secret(password)
    return password
