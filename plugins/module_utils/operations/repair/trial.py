# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make a repaired copy of a manager's state directory, and boot it in a private engine."""

from __future__ import annotations

import contextlib
import socket
import typing as t
from pathlib import Path

from ... import say
from ...engine.private import require_programs
from ...errors import SwarmError
from ...file_names import NODE_KEY, RAFT, ROOT_CA
from ...host.disk import replace_file, require_room
from ...module import Host
from ...raft.editor.rebuild import rebuild
from ...raft.store import RaftMember
from ...state import node_keys
from ...state.directory import StateDir
from ...state.facts import StateFacts, check_state
from ..backups.drill import Drill, create_drill_folder
from . import root_ca
from .diagnosis import Diagnosis


def require_room_for_copy(host: Host, diagnosis: Diagnosis) -> None:
    size = StateDir(diagnosis.stored.directory / RAFT).size()
    require_room(host.state.path.parent, size, attempted=f"make a repaired copy beside {host.state.path}")


def write_copy(diagnosis: Diagnosis, target: Path) -> StateFacts:
    """Write the repaired state with its node key decrypted, and verify it.

    A store that lost entries may name an earlier unlock key than the one that seals the node key. An engine seals an open
    key with the one in its store.
    """
    stored = diagnosis.stored
    saved = diagnosis.stored.saved
    node_key = t.cast(node_keys.NodeKey, stored.key.value)
    (target / NODE_KEY).parent.mkdir(mode=0o700, parents=True)
    target.chmod(0o700)
    key = node_keys.open_node_key(node_key, stored.unlock_key) if stored.unlock_key else stored.key.content
    originals = {name: file.content for name, file in stored.small_files.items()}
    for name, content in {NODE_KEY: key, **originals, **diagnosis.replacements}.items():
        replace_file(target / name, content)
    # A forced new cluster would drop the entries that are not marked as committed. The last of them was acknowledged.
    if diagnosis.has_damaged_store or diagnosis.is_loaded or saved.committed_index < saved.last_index:
        rebuild(saved, t.cast(RaftMember, stored.member), target)
    else:
        StateDir(stored.directory / RAFT).copy_to(target / RAFT)
    if diagnosis.has_expired_root_ca:
        root_ca.write_certificate(stored, target, diagnosis.replacements[ROOT_CA])
    return check_state(target, decode=True)


@contextlib.contextmanager
def create_trial_copy(host: Host, diagnosis: Diagnosis) -> t.Iterator[tuple[Path, StateFacts]]:
    """Create a repaired copy, which is removed when the block ends."""
    with create_drill_folder(host.state) as folder:
        with host.steps.step("make a trial copy"):
            facts = write_copy(diagnosis, folder / "copy")
        yield folder / "copy", facts


def boot(host: Host, copy: Path, facts: StateFacts) -> None:
    """Start a private engine on a trial copy, which is unusable afterwards, and compare its swarm with the store."""
    require_programs()
    drill = Drill(
        copy,
        facts,
        unlock_key=None,
        hostname=socket.gethostname(),
        folder=copy.parent,
        wait_timeout=host.params["wait_timeout"],
    )
    try:
        with host.steps.step("boot the trial copy"):
            drill.run()
    except SwarmError as error:
        error.cause = say.text("{}: {}", error.attempted, error.cause)
        error.attempted = "boot the repaired state in a private engine"
        error.remedy = "The state is unchanged. Restore a backup with quorate.swarm.restore"
        raise
