# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create stores without restic init, which takes two seconds. Their passwords are derived, so their keys need no stretching."""

from .damaged_files import KEYS
from .files import CONFIG, RepositoryFiles, exists
from .restic_format import Key, file_name, new_config, store_keys


def create_store(files: RepositoryFiles, password: str) -> None:
    """Create an empty restic repository, unless there is one. Raises OSError."""
    if exists(files):
        return
    files.create()
    for name in files.names(KEYS):  # of an interrupted creation, so it has encrypted nothing
        files.remove(f"{KEYS}/{name}")
    master = Key.generate()
    for key in store_keys(master, password):
        files.write(f"{KEYS}/{file_name(key)}", key)
    files.write(CONFIG, new_config(master))
