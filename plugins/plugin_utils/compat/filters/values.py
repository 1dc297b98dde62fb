# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Old filters that convert one value: names, host variables, durations, schedules and commands."""

from __future__ import annotations

import posixpath
import re
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans import schedule

#: Creates a directory whose name starts with $1, inside a parent that the user owns. Prints its path and the user ID.
_CREATE_PRIVATE_DIRECTORY = """
umask 077
user=$(id -u)
places=/var/tmp/quorate-swarm-$user
mkdir "$places" 2>/dev/null || { [ -d "$places" ] && [ ! -L "$places" ] && [ -O "$places" ]; } || {
    echo "Could not make a place for an archive: $places is there, and no directory of user $user. Remove it" >&2
    exit 1
}
find "$places" -mindepth 1 -maxdepth 1 -name "$1.*" -exec rm -rf {} +
mktemp -d "$places/$1.XXXXXX"
echo "$user"
"""


def name_list(names: object) -> list[str]:
    """Names as a list."""
    return parse_list(names)


def host_addresses(variables: Json) -> list[str]:
    """The names and addresses by which a swarm may know a host."""
    names = ("inventory_hostname", "ansible_host", "swarm_advertise_address")
    return list(dict.fromkeys(str(variables[name]) for name in names if variables.get(name)))


def needs_become(variables: Json) -> bool:
    """Whether a task that is delegated to this host needs privilege escalation."""
    return variables["inventory_hostname"] != "localhost" and bool(boolean(variables.get("ansible_become", True)))


def time_spent(steps: t.Iterable[Json], seconds: float | str) -> str:
    """The duration of a run and of its longer steps, in one line."""
    longer = ", ".join(f"{step['step']} {step['seconds']:.0f} s" for step in steps if step["seconds"] >= 0.5)
    return f"{float(seconds):.0f} s in all" + (f", of which {longer}" if longer else "")


def cron_fields(text: str) -> dict[str, str]:
    """The five fields of a cron schedule, by the names of ansible.builtin.cron."""
    if not schedule.CRONTAB.fullmatch(text):
        raise Refused("write the schedule", f"{text!r} is not five fields of a crontab", "Use a form such as 0 2 * * *")
    return dict(zip(("minute", "hour", "day", "month", "weekday"), text.split(), strict=False))


def schedule_command(words: t.Iterable[object], style: str) -> str:
    """A command line, quoted for a systemd unit or a crontab."""
    strings = [str(word) for word in words]
    for word in strings:
        if not word.isprintable():
            raise Refused(
                "write the schedule",
                f"{word!r} contains a control character",
                "Remove line breaks and other control characters",
            )
    setting = schedule.in_unit(strings)
    quoted = {"command": setting.replace("$", "$$"), "setting": setting, "cron": schedule.in_crontab(strings)}
    if style not in quoted:
        raise Refused("write the schedule", f"there is no style {style}", f"Give one of {', '.join(quoted)}")
    return quoted[style]


def place_command(archive: str, *, purpose: str, host: str) -> list[str]:
    """The command that creates a private temporary directory, and removes earlier ones with the same arguments."""
    name = re.sub(r"[^\w.-]", "_", f"{purpose}-{host}-{posixpath.basename(archive)}", flags=re.ASCII)
    return ["/bin/sh", "-euc", _CREATE_PRIVATE_DIRECTORY, "sh", name[-200:]]  # a file name has at most 255 bytes
