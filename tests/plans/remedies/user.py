# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user who knows only the output of a run, and follows its remedy as it is printed."""

from __future__ import annotations

import re
import shlex
from dataclasses import dataclass
from pathlib import Path

from ansible.module_utils.common.yaml import yaml_load
from ansible.parsing.splitter import parse_kv
from interpreter import COLLECTION, Run
from simulated_swarm import Json, World

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import spec_of

#: One or more options -e. A comma or a full stop before a space belongs to the sentence.
_OPTIONS = r"""(?:(?<![^\s(])-e (?:'[^']*'|[^\s)]*[^\s.,;:)]) ?)+"""
_COMMAND = re.compile(rf"ansible-playbook quorate\.swarm\.(\w+) ?({_OPTIONS})?")
#: Variables of playbooks, which choose the hosts of the play.
_HOST_CHOICES = ("copy_archive_host",)
#: Variables of single hosts, which no role's arguments list.
_OF_HOSTS = ("swarm_advertise_address", "swarm_listen_address")
_CONFIRMATION = re.compile(rf"To carry out the plan, repeat your command with: ({_OPTIONS})")


@dataclass(frozen=True)
class Attempt:
    """A run, with all that it has printed. A remedy is looked for in that text."""

    playbook: str
    options: Json
    output: str
    failed: bool

    def after(self, words: str) -> str:
        """Return the output from these words on."""
        assert words in self.output, self.output
        return self.output[self.output.index(words) :]


class User:
    """Runs playbooks on a world.

    Attributes:
        inventory: The variables that every run gets.
        controller: A directory for the files of the controller.
    """

    def __init__(self, folder: Path) -> None:
        self.world = World(folder)
        self.controller = folder / "controller"
        self.controller.mkdir()
        self.inventory: Json = {}

    def run(self, playbook: str, **options: object) -> Attempt:
        assert (COLLECTION / f"playbooks/{playbook}.yml").exists(), playbook
        run = Run(self.world, playbook, {**self.inventory, **options})
        output = "\n".join([*run.output, *dict.fromkeys(run.failures.values())])
        return Attempt(playbook, options, output, bool(run.failures))

    def paste(self, text: str, **placeholders: str) -> Attempt:
        """Run the first playbook command in a text, and then the command that its plan prints, if there is one.

        Args:
            placeholders: What the user knows and the run cannot, such as HOST="m2".
        """
        command = _COMMAND.search(text)
        assert command, text
        return self.confirm(self.run(command[1], **_variables(command[2] or "", placeholders)))

    def add_options(self, attempt: Attempt, text: str, **placeholders: str) -> Attempt:
        """Repeat a run with the first options -e in a text, and confirm its plan like paste()."""
        options = re.search(_OPTIONS, text)
        assert options, text
        return self.confirm(self.run(attempt.playbook, **attempt.options | _variables(options[0], placeholders)))

    def confirm(self, attempt: Attempt) -> Attempt:
        """Carry out the plan at which a run has stopped. A plan that has passed must not be refused then."""
        options = _CONFIRMATION.search(attempt.output)
        if not options:
            return attempt
        confirmed = self.run(attempt.playbook, **attempt.options | _variables(options[1], {}, may_confirm=True))
        assert not confirmed.failed, f"{attempt.output}\n\nwas followed by\n\n{confirmed.output}"
        return confirmed


def _variables(options: str, placeholders: dict[str, str], *, may_confirm: bool = False) -> Json:
    """Read options -e as the shell and Ansible do."""
    for placeholder, value in placeholders.items():
        assert placeholder in options, options
        options = options.replace(placeholder, value)
    variables: Json = {}
    for argument in shlex.split(options)[1::2]:
        variables.update(yaml_load(argument) if argument.startswith("{") else parse_kv(argument))
    for name, value in variables.items():
        assert spec_of(name) or name in (*_HOST_CHOICES, *_OF_HOSTS), f"{name} is no variable of the collection"
        assert not re.search(r"\b[A-Z_]{3,}\b", str(value)), f"{name}={value} has a placeholder"
        assert may_confirm or not name.endswith("_confirmed"), f"only a plan may print {name}"
    return variables
