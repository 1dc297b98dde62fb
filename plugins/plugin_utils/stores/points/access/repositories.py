# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The repositories of a site: swarm_data_repository, its copies, and the one that a run reads."""

import contextlib
import dataclasses
import os
import re

from ansible.errors import AnsibleError

from .....module_utils import say
from .....module_utils.errors import Refused, SwarmError
from ....framework.runtime.execution_environment import is_execution_environment
from ....framework.settings.resolver import Settings
from .repository import MAIN, Repository

COPIES = "swarm_data_copies"
USE_COPY = "swarm_data_use_copy"


@dataclasses.dataclass(frozen=True)
class ConfiguredCopy:
    """An entry of swarm_data_copies. An invalid entry does not keep the others from being used."""

    number: int  #: from 1
    parsed: Repository | SwarmError

    @property
    def label(self) -> str:
        return self.parsed.label if isinstance(self.parsed, Repository) else f"entry {self.number} of {COPIES}"

    @property
    def selector(self) -> str:
        """The value of swarm_data_use_copy that selects this repository."""
        return (self.parsed.name if isinstance(self.parsed, Repository) else "") or str(self.number)

    @property
    def repository(self) -> Repository:
        """The parsed repository. Raises the parsing error if the entry is invalid."""
        if isinstance(self.parsed, SwarmError):
            raise self.parsed
        return self.parsed


def copies_of(settings: Settings, main: Repository | None = None) -> list[ConfiguredCopy]:
    """Parse swarm_data_copies.

    Two entries must not share a location, because they would apply their retention rules to each other's points.
    """
    copies = []
    taken = dict.fromkeys(_identities(main), main.variable) if main else {}
    for number, entry in enumerate(settings.get(COPIES), 1):
        variable = f"entry {number} of {COPIES}"
        try:
            repository = Repository.parse(entry, variable, settings)
            for key in _identities(repository):
                if taken.setdefault(key, variable) != variable:
                    cause = f"it has the place or the name of {taken[key]}"
                    raise Refused(f"use {variable}", cause, "Give each copy its own")
            copies.append(ConfiguredCopy(number, repository))
        except SwarmError as error:
            copies.append(ConfiguredCopy(number, error))
    return copies


def _identities(repository: Repository) -> set[str]:
    path = repository.local_path
    place = os.path.realpath(path) if path else re.sub(r"://[^/]*@", "://", repository.location).rstrip("/")
    return {place, repository.name} - {""}


def has_data_repository(settings: Settings) -> bool:
    """Whether swarm_data_repository is set."""
    try:
        return bool(settings.get(MAIN))
    except AnsibleError:  # it is in a vault, which a playbook that does not use it need not open
        return True


def main_repository(settings: Settings) -> Repository:
    """Return the repository that backups write to. Raises Refused."""
    if not settings.get(MAIN) and is_execution_environment(settings.variables):
        remedy = "Set it to a dictionary with repository, such as s3:HOST/BUCKET"
        raise Refused(f"use {MAIN}", "it is not set", remedy)
    return Repository.parse(settings.get(MAIN), MAIN, settings)


def other_repositories(settings: Settings, used: Repository) -> list[Repository]:
    """Return the valid entries of swarm_data_copies, apart from the one in use; none if they are in a vault that is not open."""
    try:
        parsed = [entry.parsed for entry in copies_of(settings, used)]
    except AnsibleError, SwarmError:
        return []
    return [other for other in parsed if isinstance(other, Repository) and other.variable != used.variable]


def all_other_repositories(settings: Settings, used: Repository) -> list[Repository]:
    """Return all valid repositories of the site except the one in use, the main repository first."""
    others = other_repositories(settings, used)
    with contextlib.suppress(AnsibleError, SwarmError):
        main = main_repository(settings)
        if _identities(main).isdisjoint(_identities(used)):
            others.insert(0, main)
    return others


def repository_in_use(settings: Settings) -> Repository:
    """Return the copy that swarm_data_use_copy names, or else the main repository. Raises Refused."""
    wanted = str(settings.get(USE_COPY) or "").strip()
    if not wanted:
        return main_repository(settings)
    copies = copies_of(settings)
    for names in ([entry.label for entry in copies], [str(entry.number) for entry in copies]):
        if wanted in names:
            return copies[names.index(wanted)].repository
    known = ", ".join(f"{entry.number} ({entry.label})" for entry in copies)
    invalid = say.join(" ", (str(entry.parsed) for entry in copies if isinstance(entry.parsed, SwarmError)))
    remedy = say.text(t"Use the number or the name of one of: {known}. {invalid}").strip(". ")
    raise Refused(f"use {USE_COPY}", f"{COPIES} has no such entry", remedy if copies else f"Set {COPIES}")
