# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make a consistent copy of the state directory, with the engine running or stopped."""

from __future__ import annotations

import contextlib
import shlex
import shutil
import time
from pathlib import Path

from ... import say
from ...errors import BadArchive, DaemonFailed, SwarmError, WrongKey
from ...host.critical import uninterrupted
from ...host.disk import reserve_space
from ...module import Host
from ...raft import wal
from ...state.facts import StateFacts, check_state
from .own_workloads import OwnWorkloads
from .source import BackupSource

#: A hot copy can catch the raft store between two files, so it is retried.
_HOT_ATTEMPTS = 3
#: Bytes that a starting engine allocates: the active WAL segment again, the next one, and some small files.
_ROOM_TO_START = 2 * wal.SEGMENT_SIZE + (8 << 20)


def write_settling_entry(host: Host, source: BackupSource, *, timeout: float) -> int:
    """Write a no-op raft entry (the settling entry), and wait until this manager has it on disk: a follower may lag.

    Returns: the raft index up to which the copy must be committed. The settling entry comes right after it.
    """
    marker = host.engine.touch_node(source.node.id)
    wal.wait_for_entry(
        host.state.path,
        marker + 1,
        attempted=say.text("replicate raft entry {} to the manager {}", marker + 1, source.node.name),
        timeout=timeout,
        remedy="This manager does not follow the leader: back up another one",
    )
    return marker


def copy_hot(host: Host, source: BackupSource, copy: Path, marker: int) -> StateFacts:
    """Copy the state of the running engine, and check the copy."""
    with host.steps.step("copy while running"):
        left = _HOT_ATTEMPTS
        while True:
            left -= 1
            try:
                host.state.copy_to(copy)
                return check_copy(host, source, copy, marker)
            except (BadArchive, FileNotFoundError, WrongKey):
                if not left:
                    raise
            shutil.rmtree(copy, ignore_errors=True)
            time.sleep(1)
            source.fetch_key()  # it may have been rotated meanwhile


def copy_cold(host: Host, source: BackupSource, copy: Path, workloads: OwnWorkloads) -> float:
    """Stop the engine, copy its state directory, then start and unlock the engine. Returns the seconds of downtime.

    If the engine fails to start, the dead man's switch stays armed to try again. The space that the start needs is reserved
    until then, because a manager that starts on a full disk stays in state error even after space is freed.
    """
    attempted = f"copy {host.state.path}"
    reserved = copy.with_name("reserved")
    with uninterrupted():
        with host.steps.step("copy the snapshots"):
            try:
                copy.mkdir(mode=0o700)
                host.state.copy_ahead(copy)
                reserve_space(reserved, _ROOM_TO_START)
            except OSError as error:
                remedy = "Nothing was stopped. Fix this, then run again"
                raise SwarmError(attempted, say.quoted(error), remedy) from error
        source.verify_key()  # it may have been rotated since the checks
        remove_copy = f"rm -rf {shlex.quote(str(copy.parent))}"  # it may have filled the disk
        host.daemon.arm(seconds=host.params["dead_man_timeout"], undo=[remove_copy])
        began = time.monotonic()
        workloads.note_stop()
        try:
            with host.steps.step("stop"):
                host.daemon.stop(caller_verifies=True)
            with host.steps.step("copy"):
                host.state.copy_to(copy)
                active = ", ".join(host.daemon.active_units())
                if active:
                    cause = f"{active} was started before the copy was complete"
                    raise DaemonFailed(attempted, cause, "See journalctl for who started it, and run again")
            reserved.unlink()
        except BaseException as error:
            # An engine does not start on a full disk, and it may be the copy that has filled it.
            shutil.rmtree(copy.parent, ignore_errors=True)
            if isinstance(error, OSError):
                raise SwarmError(attempted, say.quoted(error), "Fix this, then run again") from error
            raise
        finally:
            with host.steps.step("start"):
                host.start_engine(timeout=host.params["wait_timeout"])
            downtime = round(time.monotonic() - began, 3)
            if source.unlock_key:
                # The next wait reports a manager that stays locked.
                with host.steps.step("unlock"), contextlib.suppress(SwarmError):
                    host.unlock(source.unlock_key)
            host.daemon.release()
    return downtime


def check_copy(host: Host, source: BackupSource, copy: Path, marker: int) -> StateFacts:
    """Verify that the copy is this manager's state and holds the settling entry, and decrypt every record."""
    facts = check_state(copy, unlock_key=source.key_bytes, decode=True)
    attempted = f"check the copy of {host.state.path}"
    if facts.node_id != source.node.id or facts.cluster_id != source.cluster.id:
        raise BadArchive(
            attempted,
            f"it belongs to node {facts.node_id} of swarm {facts.cluster_id}, not to {source.node.id} of "
            f"{source.cluster.id}",
            say.text("Set {} to this engine's state directory", say.option("state_directory")),
        )
    if facts.key_is_current is False:
        cause = "the unlock key changed during the backup, so the key file and the raft store do not match"
        raise BadArchive(attempted, cause, "Run again")
    committed = facts.raft.commit_index if facts.raft else 0
    if committed < marker:
        raise BadArchive(
            attempted,
            f"its raft store is committed up to entry {committed}, and the swarm was at {marker} before the copy",
            "Run again; if the error persists, this manager does not follow the leader: back up another one",
        )
    return facts
