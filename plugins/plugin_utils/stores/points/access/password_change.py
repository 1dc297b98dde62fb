# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move a repository from its earlier passwords to the current one. It runs restic on the controller.

Every part gets its new key before any loses its old one, and `points` comes last both times. So after an interruption,
the password that opens `points` opens all parts, and an old key there says that the change is unfinished.
"""

import typing as t

from .....module_utils.errors import CopyFailed, Refused
from .....module_utils.host.disk import sync_directory
from .....module_utils.restic.restic_program import OPEN_TIMEOUT, READ_CONFIG
from ....framework.settings.backup_password import FORMER_PASSWORDS
from .damaged_files import KEYS
from .files import RepositoryFiles, exists
from .key_files import keys_opened
from .relay import open_files
from .repository import POINTS, VOLUMES, Repository
from .restic_format import file_name, key_file, store_keys


def change_plain_password(repository: Repository, *, check_mode: bool) -> bool:
    """Change the password of a plain restic repository. Returns whether that was needed. Raises SwarmError."""
    return _change(repository, "", list, check_mode=check_mode)


def change_password(
    repository: Repository, stores: t.Callable[[], t.Iterable[str]], others: t.Iterable[Repository], *, check_mode: bool
) -> bool:
    """Change the password of `points` and all stores, and delete a stored password file. Returns whether needed; raises SwarmError.

    `others` are the further repositories of the site, which may depend on that file.
    """
    file = repository.stored_password_file
    if file:
        _require_unneeded(repository, others)
    is_changed = _change(repository, POINTS, stores, check_mode=check_mode)
    if not file:
        return is_changed
    with open_files(repository, f"delete {file}") as files:
        for part in () if check_mode else (*stores(), POINTS):
            if exists(files.below(part)):
                _prove(repository, part)
        if not check_mode:
            file.unlink()
            sync_directory(file.parent)
    return True


def _require_unneeded(repository: Repository, others: t.Iterable[Repository]) -> None:
    """Refuse to delete a password file from which another repository may take its password."""
    file = repository.stored_password_file
    stored = Repository.parse({"directory": repository.location}).password
    for other in others:
        if other.has_own_password and other.given_password == stored != repository.given_password:
            remedy = f"Add the content of that file to {FORMER_PASSWORDS}, and remove the password of {other.variable}"
            raise Refused(f"delete {file}", f"{other.variable} has that password too", remedy)


def _change(repository: Repository, last: str, stores: t.Callable[[], t.Iterable[str]], *, check_mode: bool) -> bool:
    earlier = repository.earlier_passwords
    if not earlier:
        return False
    with open_files(repository, f"change the password of {repository.label}") as files:
        if not keys_opened(files.below(last), last, earlier):
            return False
        if check_mode:
            return True
        parts = [part for part in (*stores(), last) if exists(files.below(part))]
        for part in parts:
            _add_key(repository, files.below(part), part)
        for part in parts:
            _remove_earlier_keys(repository, files.below(part), part)
    return True


def _add_key(repository: Repository, files: RepositoryFiles, part: str) -> None:
    """Add keys for the current password that stock restic can use, and check that restic opens the part with them."""
    current = repository.with_password(repository.given_password)
    present = keys_opened(files, part, [current.password], quick=False)
    master = next(iter((present or keys_opened(files, part, repository.earlier_passwords)).values()), None)
    if master is None:
        remedy = f"Add its password to {FORMER_PASSWORDS}, or copy its directory keys back from another copy"
        raise Refused(f"change the password of {repository.label}", f"no given password opens {part}", remedy)
    if part.startswith(VOLUMES):
        wanted = store_keys(master, current.password_of(part))
    else:
        wanted = [] if present else [key_file(master, current.password, is_quick=False)]
    for content in wanted:
        if file_name(content) not in present:
            files.write(f"{KEYS}/{file_name(content)}", content)
    _prove(repository, part)


def _prove(repository: Repository, part: str) -> None:
    """Raise SwarmError unless restic opens `points` or a store with the current password."""
    restic = repository.with_password(repository.given_password).restic(part)
    restic.with_timeout(OPEN_TIMEOUT).run([*READ_CONFIG, "--no-cache"])


def _remove_earlier_keys(repository: Repository, files: RepositoryFiles, part: str) -> None:
    earlier = keys_opened(files, part, repository.earlier_passwords)
    for name in earlier:
        files.remove(f"{KEYS}/{name}")
    if earlier.keys() & files.names(KEYS):
        remedy = "Run again with credentials that may delete files"
        raise CopyFailed(f"change the password of {repository.label}", f"{part} still has its old key", remedy)
