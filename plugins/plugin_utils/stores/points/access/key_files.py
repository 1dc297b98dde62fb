# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the key files of a restic repository that the user's passwords open."""

import typing as t

from .....module_utils.errors import Refused
from .damaged_files import KEYS
from .files import RepositoryFiles
from .repository import VOLUMES, Repository, derive_password
from .restic_format import Key, file_name, is_quick_key, open_key_file


def master_key(repository: Repository, files: RepositoryFiles, store: str) -> Key:
    """Return the master key of a store, decrypted with the repository's password. Raises Refused and OSError."""
    for master in keys_opened(files, store, [repository.password]).values():
        return master
    remedy = "Correct the password, or copy its directory keys back from another copy"
    raise Refused(f"open {store} in {repository.label}", "the password opens none of its keys", remedy)


def keys_opened(files: RepositoryFiles, part: str, passwords: t.Iterable[str], *, quick: bool = True) -> dict[str, Key]:
    """Return the master key by the name of each key file that one of the user's passwords opens. Raises OSError."""
    opened = {}
    for name in files.names(KEYS):
        content = files.read(f"{KEYS}/{name}")
        if file_name(content) != name:
            continue
        for password in passwords:
            if part.startswith(VOLUMES):
                tried = [derive_password(password, part)]
            elif is_quick_key(content):
                tried = [password, derive_password(password, part)] if quick else []
            else:
                tried = [password]
            if master := next(filter(None, (open_key_file(content, candidate) for candidate in tried)), None):
                opened[name] = master
                break
    return opened
