# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add a key to a restic repository in a directory, with which it opens without the half second of scrypt.

Its password is derived from the user's with scrypt, so it needs no second stretching. restic's own key stays beside it.
"""

import contextlib
import shutil
import tempfile
import typing as t
from pathlib import Path

from .....module_utils.errors import SwarmError
from .....module_utils.host.disk import replace_file
from .....module_utils.parsing.json_documents import require_size
from .....module_utils.restic.restic_program import READ_CONFIG, ResticProgram
from .damaged_files import KEYS, files_of
from .restic_format import Key, file_name, is_quick_key, key_file, open_key_file


def quick_key_of(repository: Path, password: str) -> str:
    """Return the ID of the quick key that a password opens; empty if there is none."""
    keys = _intact_keys(repository)
    return next((name for name, key in keys.items() if is_quick_key(key) and open_key_file(key, password)), "")


def stretched_key_of(repository: Path) -> str:
    """Return the ID of an intact key other than the quick key. Without this hint, restic stops at the first key that it cannot parse."""
    return min((name for name, key in _intact_keys(repository).items() if not is_quick_key(key)), default="")


def add_quick_key(
    repository: Path, password: str, restic: ResticProgram, restic_at: t.Callable[[Path], ResticProgram]
) -> None:
    """Add the quick key unless the repository has it. `restic` opens the repository, and `restic_at` uses the password.

    The key gets its place only after restic has opened the repository with it alone. A failure is ignored, because it only
    costs time, and the next backup tries again.
    """
    if not _intact_keys(repository) or quick_key_of(repository, password):
        return
    with contextlib.suppress(OSError, SwarmError, ValueError, KeyError):
        master = Key.parse(restic.read(["cat", "masterkey", "--no-lock", "--quiet"]))
        content = key_file(master, password, is_quick=True)
        name = Path(KEYS, file_name(content))
        with tempfile.TemporaryDirectory(prefix="quorate-swarm-") as view:
            shutil.copyfile(repository / "config", Path(view, "config"))
            Path(view, KEYS).mkdir()
            (view / name).write_bytes(content)
            restic_at(Path(view)).run_once([*READ_CONFIG, "--no-cache"])
        replace_file(repository / name, content)
        shutil.copymode(repository / "config", repository / name)  # a group may share the repository


def _intact_keys(repository: Path) -> dict[str, bytes]:
    """Read the key files whose content matches the SHA-256 in their name."""
    keys = {}
    with contextlib.suppress(OSError):  # restic reports a directory that cannot be searched
        for path, status in files_of(repository, KEYS):
            with contextlib.suppress(OSError, SwarmError):
                require_size(status.st_size, str(path))
                content = path.read_bytes()
                if file_name(content) == path.name:
                    keys[path.name] = content
    return keys
