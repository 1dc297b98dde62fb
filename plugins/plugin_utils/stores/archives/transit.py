# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypt and decrypt the archives that pass through the controller, each once in a run."""

import contextlib
import hashlib
import typing as t
from pathlib import Path

from ....module_utils.archive.manifest import ENCRYPTED, plain_name
from ....module_utils.archive.password_record import salt_of
from ....module_utils.errors import CopyFailed
from ...framework.calls.archive_transfer import checksum_of
from ...framework.runtime.temporary_directories import create_temporary_directory
from ...framework.settings.backup_password import backup_password
from ...framework.settings.resolver import Settings
from . import encryption


def encrypt_archive(archive: Path, expected: str, settings: Settings) -> Path:
    """Encrypt an archive with swarm_backup_password, if it has the expected SHA-256. Raises SwarmError."""
    checksum = checksum_of(archive)
    if expected and expected.lower() != checksum:
        raise CopyFailed(f"copy {archive}", f"its SHA-256 is {checksum}, not {expected}", "Make a new backup")
    target = Path(create_temporary_directory(f"encrypted-{checksum}"), f"{archive.name}{ENCRYPTED}")
    password = backup_password(settings)
    with _once(target, [password]) as is_needed:
        if is_needed:
            encryption.encrypt(archive, target, password)
    return target


def decrypt_archive(archive: Path, identity: str, settings: Settings) -> Path:
    """Decrypt an archive with a known password, or with the identity if it is for recipients. Raises SwarmError."""
    checksum = checksum_of(archive)
    if not salt_of(archive):
        target = Path(create_temporary_directory(), plain_name(archive.name))
        encryption.decrypt_with_identity(archive, target, identity)
        return target
    target = Path(create_temporary_directory(f"decrypted-{checksum}"), plain_name(archive.name))
    passwords = encryption.known_passwords(settings)
    with _once(target, passwords) as is_needed:
        if is_needed:
            encryption.decrypt(archive, target, passwords)
    return target


@contextlib.contextmanager
def _once(target: Path, passwords: t.Sequence[str]) -> t.Iterator[bool]:
    """Guard a block that creates a file: yield False if this run has already created the file with these passwords."""
    marker = target.with_name(f".{target.name}.made")
    digest = hashlib.sha256(repr([target, *map(str, passwords)]).encode()).hexdigest()
    yield not marker.exists() or marker.read_text() != digest
    marker.write_text(digest)
