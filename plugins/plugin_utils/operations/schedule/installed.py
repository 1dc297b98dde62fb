# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the installed schedules from the lines that the role finds in units and crontabs. Pure."""

import itertools
import posixpath
import re
import shlex
import typing as t


class InstalledSchedule(t.NamedTuple):
    name: str
    crontab: str  #: the user whose crontab has it; empty for a timer
    program: str  #: its ansible-playbook
    inventory: str
    playbook: str
    arguments: list[str]  #: schedule_arguments

    def covers(self, arguments: t.Sequence[str]) -> bool:
        """Whether this schedule covers all hosts and data that a run with these arguments would, as far as arguments show."""
        return _restrictions(self.arguments) in ([], _restrictions(arguments))


def _restrictions(arguments: t.Sequence[str]) -> list[str]:
    """Return the arguments that limit the hosts, or select the data."""
    found = []
    for previous, word in itertools.pairwise(["", *arguments]):
        if previous in ("-l", "--limit") or re.match(r"-l.|--limit=", word) or "swarm_data_select" in word:
            found.append(word)
    return found


def installed_schedules(found: str) -> t.Iterator[InstalledSchedule]:
    """Parse the installed timers and cron jobs from lines of the form `FILE:COMMAND`. A cron job follows `FILE:#Ansible: NAME`."""
    jobs = {}
    for line in found.splitlines():
        path, dummy, text = line.partition(":")
        file = posixpath.basename(path)
        if text.startswith("#Ansible: "):
            jobs[path] = text.removeprefix("#Ansible: ")
            continue
        is_unit = file.endswith(".service")
        try:
            words = shlex.split(text.replace("%%", "%").replace("$$", "$") if is_unit else text.replace("\\%", "%"))
            program, dummy, inventory, *arguments = words[words.index("-i") - 1 :]
            playbook, *arguments = arguments[2:] if arguments[0] == "-e" else arguments  # a time limit may come first
        except IndexError, ValueError:  # this collection did not write it
            continue
        yield InstalledSchedule(
            name=file.removesuffix(".service") if is_unit else jobs.pop(path, ""),
            crontab="" if is_unit else file,
            program=program,
            inventory=posixpath.normpath(inventory),
            playbook=playbook,
            arguments=arguments,
        )
