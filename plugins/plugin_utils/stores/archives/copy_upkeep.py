# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the destinations in swarm_copies from the controller, and change their passwords, without a backup."""

import dataclasses
import typing as t
from pathlib import Path

from ....module_utils import say
from ....module_utils.archive.manifest import ENCRYPTED, cluster_of_name
from ....module_utils.archive.places import Directory
from ....module_utils.archive.retention import UNRECORDED
from ....module_utils.errors import SwarmError
from ....module_utils.host.files import translate_os_errors
from ....module_utils.listing import abridged, counted
from ....module_utils.parsing.destinations import shares_password
from ...framework.settings.backup_password import FORMER_PASSWORDS, backup_password, former_passwords
from ...framework.settings.resolver import Settings
from .copies import CopyDestination, is_encrypted, parse_copy_entry, parse_destinations
from .encryption import known_passwords
from .protection import require_protected_copies
from .reencryption import describe_left, reencrypt
from .shared_repository import move_repository


@dataclasses.dataclass
class CopyUpkeep:
    """The changes, problems and remaining steps for the destinations of archives. Each entry is one or more sentences."""

    changes: list[str] = dataclasses.field(default_factory=list)  #: in check mode, those that it would make
    problems: list[str] = dataclasses.field(default_factory=list)  #: why the next backup would fail
    to_do: list[str] = dataclasses.field(default_factory=list)  #: the rest, in the imperative


@dataclasses.dataclass(frozen=True)
class _ControllerDirectory:
    """A directory of archives on the controller, which implements ArchiveDirectory of reencryption.py."""

    path: Path

    def fetch(self, name: str, folder: Path) -> Path:
        return self.path / name

    def replace(self, archive: Path) -> None:
        with translate_os_errors(f"replace {archive.name}"):
            Directory(self.path).store(archive, UNRECORDED)

    def record_same_password(self, names: t.Sequence[str]) -> None:
        Directory(self.path).record_same_password(names)


def review_archive_copies(settings: Settings, *, check_mode: bool) -> CopyUpkeep:
    """Move the controller's archive destinations from former passwords to the current one, and list what the user must still do.

    The settings are those of a manager. Raises AnsibleError if a variable cannot be read.
    """
    result = CopyUpkeep()
    copies = settings.get("swarm_copies")
    try:
        require_protected_copies(settings)
    except SwarmError as error:
        result.problems.append(str(error))
    try:
        destinations = parse_destinations(copies, settings.variables["groups"]["all"])
    except SwarmError:  # it is among the problems
        return result
    for destination in destinations:
        try:
            with translate_os_errors(f"use {destination.target}"):
                _update(result, destination, parse_copy_entry(copies[destination.place]), settings, check_mode)
        except SwarmError as error:
            result.problems.append(str(error))
    return result


def _update(
    result: CopyUpkeep, destination: CopyDestination, entry: dict[str, t.Any], settings: Settings, check_mode: bool
) -> None:
    verb = "Would move" if check_mode else "Moved"
    has_former = bool(former_passwords(settings) and backup_password(settings))
    if "directory" not in entry:
        if not former_passwords(settings):
            return
        if not shares_password(entry) and destination.host != "localhost":
            instruction = say.text(
                t"if the {destination.target} has a former password, change it with {say.command('restic key passwd')}. Only a node opens it."
            )
            result.to_do.append(instruction)
        elif move_repository(entry, settings, check_mode=check_mode):
            result.changes.append(f"{verb} the {destination.target} to the current password.")
        return
    if destination.host != "localhost":
        if has_former and destination.is_encrypted_by_controller:
            result.to_do.append(
                f"keep {FORMER_PASSWORDS} until the playbook backup has moved the archives in {destination.target} to the current password."
            )
        return
    directory = _ControllerDirectory(Path(entry["directory"]).expanduser())
    names = Directory(directory.path).archives()
    if has_former and not names:
        result.to_do.append(
            f"if {destination.target} should have archives, mount it and run again. Nothing was found there to change."
        )
    plain = [name for name in names if not name.endswith(ENCRYPTED)]
    if plain and is_encrypted(entry):
        result.to_do.append(
            f"delete {counted(len(plain), 'unencrypted archive')} in {destination.target} when the newer ones suffice. "
            f"Retention can keep them for a year: {abridged(plain)}."
        )
    for cluster in sorted({cluster_of_name(name) for name in names}) if has_former else ():
        groups = Directory(directory.path).password_groups(cluster)
        done = reencrypt(directory, groups, known_passwords(settings), check_mode=check_mode)
        result.to_do += describe_left(destination.target, done.left)
        if done.moved:
            moved = counted(len(done.moved), "archive")
            result.changes.append(f"{verb} {moved} in {destination.target} to the current password.")
