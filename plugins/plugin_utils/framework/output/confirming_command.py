# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that confirms a plan: that of the running playbook, with one more variable."""

import os
import re
import shlex
import typing as t

from ansible.parsing.dataloader import DataLoader
from ansible.parsing.splitter import parse_kv

from ..messages.commands import is_plain_setting
from ..settings.specs import spec_of

#: The options that are repeated besides those for the access to the hosts, by their names in CLIARGS.
_OPTIONS = {
    "subset": "--limit",
    "tags": "--tags",
    "skip_tags": "--skip-tags",
    "start_at_task": "--start-at-task",
    "become_user": "--become-user",
    "module_path": "--module-path",
    "timeout": "--timeout",
    "forks": "--forks",
}
_DEFAULTS = {"tags": ["all"], "forks": [5]}
#: Variables of a host, which no role specifies. A remedy may give one with -e.
_ADDRESSES = ("swarm_advertise_address", "swarm_data_path_address", "swarm_listen_address")
#: Documented variables that may contain a secret, although they are not marked no_log.
_MAY_BE_SECRET = re.compile(
    r"command|environment|password|_url|_program|repository|copies|restic|identity|kept_in|swarm_data_services"
)


def repeated_command(given: t.Mapping[str, t.Any], access_options: t.Sequence[str]) -> str:
    """Return the command of the running playbook, without --check.

    It is empty if any argument may have a secret. Without that argument, the command could confirm another plan.

    Args:
        given: The command line, as Ansible's CLIARGS.
        access_options: The inventory, the login options and the vault options.
    """
    extra_vars = given.get("extra_vars") or ()
    is_playbook = "tags" in given
    is_masked = any(word.endswith("=REPEAT_YOURS") for word in access_options)
    has_transfer_arguments = given.get("scp_extra_args") or given.get("sftp_extra_args")
    if not is_playbook or is_masked or has_transfer_arguments or not all(map(_is_repeatable, extra_vars)):
        return ""
    words = ["ansible-playbook", *access_options, *_other_options(given), *given["args"]]
    for text in extra_vars:
        words += ["-e", text]
    return shlex.join(words)


def _other_options(given: t.Mapping[str, t.Any]) -> t.Iterator[str]:
    yield from (f"--{name}" for name in ("become", "diff") if given.get(name))
    for name, option in _OPTIONS.items():
        value = given.get(name) or ()
        values = list(value) if isinstance(value, (list, tuple)) else [value]
        if values != _DEFAULTS.get(name):
            for argument in values:
                yield from (option, str(argument))


def _is_repeatable(argument: str) -> bool:
    """Whether an argument of -e is a file that can be read again, or has only variables without secrets."""
    if argument.startswith("@"):
        return os.path.isfile(os.path.expanduser(argument[1:])) and not argument.startswith(("@/dev/", "@/proc/"))
    variables = DataLoader().load(argument) if argument.startswith("{") else parse_kv(argument)
    return argument.isprintable() and all(_has_no_secret(str(name), value) for name, value in variables.items())


def _has_no_secret(name: str, value: object) -> bool:
    if is_plain_setting(name, value) or (name in _ADDRESSES and re.fullmatch(r"[\w.:\[\]-]+", str(value))):
        return True
    spec = spec_of(name)
    return bool(spec) and not spec.get("no_log") and not _MAY_BE_SECRET.search(name) and "://" not in str(value)
