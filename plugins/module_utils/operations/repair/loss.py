# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say what a repair of a raft store loses."""

from __future__ import annotations

import typing as t

from ... import say
from ...file_names import WAL
from ...results.repair import Loss, LostChange
from ...state import certificates, node_keys
from .stored import StoredState

#: The summary lists at most so many changes.
_LISTED = 40


def loss_of(stored: StoredState) -> Loss:
    saved = stored.saved
    entries = max(0, saved.highest_index - saved.last_index)
    readable = [
        LostChange(index, change.action, change.object.kind[:-1], change.object.name or change.object.id)
        for index, change in saved.behind
        if change.object.kind != "tasks"
    ]
    summary = ["No change is lost"]
    if not saved.is_lossless:
        summary = [_extent(stored, entries), *_readable_lines(stored, readable), *_credential_lines(stored)]
        for uncut in sorted((stored.directory / WAL).glob("*.wal.broken")):
            where = "'The engine has cut the log' in docs/runbooks/repair.md"
            summary.append(say.warning(f"{uncut} may have the lost changes. First follow {where}"))
    return Loss(entries, saved.has_open_end, saved.drops_committed, readable, summary)


def _extent(stored: StoredState, entries: int) -> str:
    saved = stored.saved
    time = f", written at {saved.swarm.time}" if saved.swarm.time else ""
    kept = f"The swarm is kept up to raft entry {saved.last_index}{time}"
    if not entries:
        return f"{kept}. Any later change was in the damaged end of the log, and is lost"
    count = (
        f"{'At least ' if saved.has_open_end else ''}{entries} later {'entry is' if entries == 1 else 'entries are'}"
    )
    return f"{kept}. {count} lost, of which {saved.readable_behind} can still be read"


def _readable_lines(stored: StoredState, readable: t.Sequence[LostChange]) -> t.Iterator[str]:
    """Yield a line for each lost object and action. Updates of nodes come last, because most only record a status."""
    first = {(change.action, change.kind, change.name): change for change in reversed(readable)}
    changes = sorted(
        first.values(), key=lambda change: ((change.action, change.kind) == ("update", "node"), change.index)
    )
    for change in changes[:_LISTED]:
        yield f"Lost: {change.action} {change.kind} {change.name} (entry {change.index})"
    if len(changes) > _LISTED:
        yield f"Lost: {len(changes) - _LISTED} more changes. The module swarm_repair returns all of them in check mode"
    of_tasks = len(stored.saved.behind) - len(readable)
    if of_tasks:
        yield f"Lost: {of_tasks} changes of tasks, which Swarm makes again as needed"


def _credential_lines(stored: StoredState) -> t.Iterator[str]:
    cluster = stored.cluster
    key = stored.unlock_key
    if cluster.autolock and not (key and cluster.is_unlocked_by(key)):
        earlier = say.key(node_keys.fingerprint(cluster.unlock_keys[0]))
        read = say.command("docker swarm unlock-key")
        yield say.warning(say.text("the earlier unlock key {} will be valid again. Read it with: {}", earlier, read))
    elif key and not cluster.autolock:
        yield say.warning("autolock will be off again")
    certificate = stored.certificate
    if certificate.value and not certificates.is_issued_by(certificate.content, cluster.root_ca_certificate):
        yield say.warning("an earlier root CA and its join tokens will be valid again. Run quorate.swarm.renew_trust")
