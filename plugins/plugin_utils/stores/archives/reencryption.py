# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move the archives of a directory from former passwords to the current one."""

import dataclasses
import tempfile
import typing as t
from pathlib import Path

from ....module_utils.archive.manifest import plain_name
from ....module_utils.errors import CopyFailed, SwarmError
from ....module_utils.listing import abridged, counted
from ...framework.calls.archive_transfer import checksum_of
from ...framework.runtime.temporary_directories import create_temporary_directory
from .encryption import decrypt, encrypt


class ArchiveDirectory(t.Protocol):
    """A directory of archives on any host. The methods raise SwarmError."""

    def fetch(self, name: str, folder: Path) -> Path:
        """Make an archive available on the controller, and return its path. A temporary copy goes into `folder`."""

    def replace(self, archive: Path) -> None:
        """Atomically replace the stored archive of the same name with this file, after the new copy has been read back."""

    def record_same_password(self, names: t.Sequence[str]) -> None:
        """Record that these archives have the same password."""


@dataclasses.dataclass
class Reencryption:
    moved: list[str] = dataclasses.field(default_factory=list)  #: in check mode, those that would be
    left: dict[str, str] = dataclasses.field(default_factory=dict)  #: the cause for each archive that was not moved


def reencrypt(
    directory: ArchiveDirectory,
    groups: t.Iterable[t.Sequence[str]],
    passwords: t.Sequence[str],
    *,
    new: str = "",
    check_mode: bool = False,
) -> Reencryption:
    """Encrypt the archives of one swarm anew with the current password. A kill at any step leaves each with one of the passwords.

    Args:
        directory: Where they are.
        groups: Their names. Those of one group are known to have the same password.
        passwords: The current password, then the former ones.
        new: An archive that is known to have the current password.
        check_mode: Change nothing.
    """
    result = Reencryption()
    current: list[str] = []
    for group in groups:
        for position, name in enumerate(group):
            try:
                is_current = new in group or not _move(directory, name, passwords, check_mode)
            except SwarmError as error:
                result.left[name] = error.cause
                continue
            if is_current:
                current += group[position:]
                break
            result.moved.append(name)
    if not check_mode and (proven := [*current, *result.moved]):
        directory.record_same_password(proven)
    return result


def _move(directory: ArchiveDirectory, name: str, passwords: t.Sequence[str], check_mode: bool) -> bool:
    """Encrypt an archive anew if it has a former password, and return whether it had. Raises SwarmError."""
    with tempfile.TemporaryDirectory(dir=create_temporary_directory("reencryption")) as folder:
        plain = Path(folder, plain_name(name))
        if decrypt(directory.fetch(name, Path(folder)), plain, passwords) == passwords[0]:
            return False
        if check_mode:
            return True
        checksum = checksum_of(plain)
        renewed = Path(folder, name)
        encrypt(plain, renewed, passwords[0])
        decrypt(renewed, plain, passwords[:1])
        if checksum_of(plain) != checksum:
            raise CopyFailed(f"encrypt {name} anew", "the result has another content", "Check the controller's memory")
        directory.replace(renewed)
        return True


def describe_left(place: str, left: t.Mapping[str, str]) -> list[str]:
    """Return instructions to keep the former passwords for the archives that could not be re-encrypted, one for each cause."""
    sentences = []
    for cause in dict.fromkeys(left.values()):
        names = [name for name in left if left[name] == cause]
        sentences.append(
            f"keep the former passwords for {counted(len(names), 'archive')} in {place} that could not be moved to the "
            f"current one ({cause.rstrip('.')}): {abridged(names)}."
        )
    return sentences
