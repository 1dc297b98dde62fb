# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A user who knows the stack's name and the rough time, and who only pastes what is printed."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field

MOST_PASTES = 5

#: A command begins a line, or follows a colon or the word "run". A word with a punctuation mark at its end is the last.
_WORD = r"""(?:'[^'\n]*'|"[^"\n]*"|[^\s'"(,.]|[,.](?=\S))+"""
_COMMAND = re.compile(
    rf"(?m)(?:^ *|: |\b[Rr]un )((?:ansible-playbook|ansible(?= -)|docker(?= [a-z]+ \S))(?: {_WORD})+)"
)
#: A finding goes on over the lines that are indented further.
_FINDING = re.compile(r"(?m)^( *)(?:ERROR|WARNING)\b.*(?:\n\1 .*)*")
_CONFIRMATION = re.compile(r"_confirmed=true\b")
_GOAL = re.compile(r"quorate\.swarm\.(bring_back|restore_data)\b")


@dataclass(frozen=True)
class Reply:
    status: int
    output: str


def commands_in(text: str) -> list[str]:
    return _COMMAND.findall(text)


def remedies_in(text: str) -> list[str]:
    """Return the commands that belong to an error or a warning."""
    return [command for finding in _FINDING.finditer(text) for command in commands_in(finding[0])]


@dataclass
class Driver:
    """Pastes commands until the application works.

    It does not repeat a command that has succeeded, and one that has failed only after another has succeeded.

    Attributes:
        shell: Runs a command line.
        works: Whether the application works. Its argument says whether a command has just succeeded, and needs time.
        reassurance: How the last word has said that all is well, if it has.
    """

    health: str
    history: str
    shell: Callable[[str], Reply]
    works: Callable[[bool], bool]
    pastes: list[str] = field(default_factory=list)
    reassurance: str = ""
    _succeeded: set[str] = field(default_factory=set)
    _failed: set[str] = field(default_factory=set)

    def drive(self) -> None:
        command = None
        while len(self.pastes) < MOST_PASTES and (command := command or self._consult()):
            if self.pastes and self.works(False):  # it has come up while the user was reading
                return
            reply = self._paste(command)
            if self.works(reply.status == 0):
                return
            command = self._way_on(reply) if reply.status else None

    def _consult(self) -> str | None:
        """Return the first new command of `health`, or else of `history`."""
        health = self.shell(self.health)
        offered = remedies_in(health.output)
        if not self._first_new(offered):
            offered += commands_in(self.shell(self.history).output)
        if not offered:
            self.reassurance = f"neither health (exit {health.status}) nor history offered a command"
        return self._first_new(offered)

    def _paste(self, command: str) -> Reply:
        """Run a command, and then the one that confirms its plan."""
        self.pastes.append(command)
        reply = self.shell(command)
        confirming = list(filter(_CONFIRMATION.search, commands_in(reply.output)))
        if reply.status and confirming and not _CONFIRMATION.search(command):
            reply = self.shell(confirming[-1])
        if reply.status:
            self._failed.add(command)
        else:
            self._succeeded.add(command)
            self._failed.clear()
        goal = _GOAL.search(command)
        self.reassurance = f"{goal[1]} exited 0" if goal and not reply.status else ""
        return reply

    def _way_on(self, refusal: Reply) -> str | None:
        """Return the first new command of a failed run, preferably from its error. `health` comes next anyway."""
        error = refusal.output[max(0, refusal.output.find("ERROR")) :]
        offered = commands_in(error) + commands_in(refusal.output)
        return self._first_new([command for command in offered if not command.endswith("quorate.swarm.health")])

    def _first_new(self, commands: list[str]) -> str | None:
        return next((command for command in commands if command not in self._succeeded | self._failed), None)
