# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a copy of a manager's key file during a rotation, so that a lost unlock key can be recovered.

A rotation re-encrypts the raft key but does not change it (docs/development/raft_store.md, Keys), and the raft store contains the
new unlock key. The old unlock key and the old key file are therefore enough to read the new key. That also holds if the
raft key is replaced, because the entry with the new unlock key was written before, and stays in the newest log segment.
"""

from __future__ import annotations

import contextlib
import typing as t
from pathlib import Path

from .. import say
from ..errors import BadArchive, MissingLibrary, PermissionDenied, Refused, SwarmError
from ..file_names import NODE_KEY
from ..host.disk import replace_file
from ..raft import store as raft_store
from ..raft.objects import changes_of
from ..raft.salvage import salvage
from ..raft.seal import DecryptionFailed, RaftKeys
from . import node_keys
from .directory import SET_STATE_DIRECTORY

#: The copy, beside the state directory: an engine may empty that (docs/development/swarm_behaviour.md, Unlock).
_COPY = "quorate-swarm-node.key"
#: Carries a recovered key from a module to its action plugin, which removes it from the result.
RESULT_FIELD = "recovered_key"
NOT_STORED = (
    "The unlock key of an interrupted rotation was recovered from this manager's disk, but is not stored. "
    "Run quorate.swarm.rotate_unlock_key as soon as the swarm has a quorum."
)


def read_key_file(path: Path) -> bytes:
    """Return the content of swarm-node.key.

    Raises:
        PermissionDenied: This user may not read it.
        Refused: It cannot be read, or there is none.
    """
    try:
        return path.read_bytes()
    except PermissionError:
        cause = "this user has no permission to read it"
        raise PermissionDenied(f"read {path}", cause, "Run the task with become") from None
    except OSError as error:
        raise Refused(f"read {path}", say.quoted(error.strerror or error), SET_STATE_DIRECTORY) from None


def keep(state_directory: Path, *, sealed: bool = True) -> bool:
    """Keep a copy of the key file beside the state directory, but only if its encryption state equals `sealed`.

    Returns: whether the copy changed.

    Raises:
        SwarmError: The key file cannot be read, or the copy cannot be written.
    """
    content = read_key_file(state_directory / NODE_KEY)
    path = _path(state_directory)
    if node_keys.parse_node_key(content).sealed != sealed or (path.exists() and path.read_bytes() == content):
        return False
    try:
        replace_file(path, content)
    except OSError as error:
        raise Refused(f"write {path}", say.quoted(error.strerror or error), "Free space on that file system") from None
    return True


def discard(state_directory: Path) -> bool:
    """Remove the kept copy of the key file. Returns: whether there was one."""
    try:
        _path(state_directory).unlink()
    except FileNotFoundError:
        return False
    return True


def lost_key(state_directory: Path, keys: t.Collection[bytes]) -> bytes | None:
    """Recover the unlock key of a rotation that was interrupted before the new key was stored.

    Args:
        state_directory: The directory of a manager.
        keys: Older unlock keys.

    Returns: the 32 bytes of the key, verified against the key file; None when one of the keys opens the key file, there
        is no copy, no key opens the copy, or the new key is not in the raft store.
    """
    try:
        copy = node_keys.parse_node_key(read_key_file(_path(state_directory)))
        node_key = node_keys.parse_node_key(read_key_file(state_directory / NODE_KEY))
        if not node_key.sealed or any(node_keys.opens(node_key, key) for key in keys):
            return None
        old_key = node_keys.fitting_key(copy, keys, attempted="open the copy of the key file")
        found = _unlock_keys(state_directory, node_keys.raft_keys(copy, old_key))
        return next((stored for stored in found if node_keys.opens(node_key, stored)), None)
    except MissingLibrary:
        raise
    except SwarmError:
        return None  # nothing can be recovered from a damaged copy or store


def _unlock_keys(state_directory: Path, keys: RaftKeys) -> t.Iterator[bytes]:
    """Yield the recent unlock keys in a raft store, and then those in any entry that a replaced raft key still opens."""
    with contextlib.suppress(BadArchive):
        yield from _stored_unlock_keys(state_directory, keys)
    for entry in raft_store.Log(state_directory, whole=True).entries():
        if entry.type != raft_store.CHANGES:
            continue
        with contextlib.suppress(DecryptionFailed):
            for change in changes_of(keys.open(entry.sealed)):
                yield from change.object.cluster.unlock_keys if change.object.cluster else ()


def _stored_unlock_keys(state_directory: Path, keys: RaftKeys) -> list[bytes]:
    """Return the recent unlock keys in a raft store, which may be damaged or in use."""
    try:
        return raft_store.contents(state_directory, keys).recent_unlock_keys
    except BadArchive:
        saved = salvage(state_directory, keys)
    objects = [*saved.swarm.objects.values(), *(change.object for dummy, change in saved.behind)]
    unlock_keys: list[bytes] = []
    for stored in objects:
        if stored.cluster:
            unlock_keys += stored.cluster.unlock_keys
    return unlock_keys


def _path(state_directory: Path) -> Path:
    return state_directory.parent / _COPY
