# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the state directories and image stores: free space and snapshot size."""

from .....module_utils import say
from .....module_utils.listing import mebibytes_text
from ....framework.planning.host_info import FREE_SPACE_SAFELY
from ....swarm.health.finding import Finding, Findings
from ..context import Context

#: With less free space, the raft log cannot allocate its next 64 MB segments.
CRITICAL_FREE_SPACE = 256 << 20
_FEW_INODES = 1000
_DEFAULT_TASK_HISTORY = 5


def check_full_disks(context: Context) -> Findings:
    for host, info in sorted(context.swarm.infos.items()):
        if info.has_full_disk:
            what = "no module can start there, because a disk is full or read-only"
            remedy = say.text(t"See df -h and df -i there. {FREE_SPACE_SAFELY}")
            yield Finding("disk_space", "error", what, host, remedy=remedy)


def check_state_directories(context: Context) -> Findings:
    options = context.options
    for host, state in context.state_directories.items():
        if state.free is not None and state.free < options.free_space:
            severity = "error" if state.free < CRITICAL_FREE_SPACE else "warning"
            what = f"{state.path} has {mebibytes_text(state.free)} free; the minimum is {mebibytes_text(options.free_space)}"
            remedy = say.text(
                t"Free up space: a manager with a full disk stops, and may lose its raft log. {FREE_SPACE_SAFELY}"
            )
            yield Finding("disk_space", severity, what, host, remedy=remedy)
        if state.image_store_free is not None and state.image_store_free < options.free_space:
            what = (
                f"the image store {state.image_store} has {mebibytes_text(state.image_store_free)} free; "
                f"the minimum is {mebibytes_text(options.free_space)}"
            )
            remedy = say.text(
                t"Free up space: pulls and the writes of containers fail when it is full. {FREE_SPACE_SAFELY}"
            )
            yield Finding("disk_space", "warning", what, host, remedy=remedy)
        if state.free_inodes is not None and state.free_inodes < _FEW_INODES:
            what = f"the file system of {state.path} has {state.free_inodes} free inodes, and no container starts without any"
            remedy = say.text(t"Find the directory with many small files, and clean it up. {FREE_SPACE_SAFELY}")
            yield Finding("inodes_exhausted", "error", what, host, remedy=remedy)
        if state.snapshot_size and state.snapshot_size > options.snapshot_size:
            what = f"the raft snapshot is {mebibytes_text(state.snapshot_size)}; the limit is {mebibytes_text(options.snapshot_size)}"
            yield Finding("snapshot_large", "warning", what, host, remedy=_snapshot_remedy(context))


def _snapshot_remedy(context: Context) -> str:
    """Advise how to shrink the raft snapshot. The task history shows where data is, so it keeps Docker's default length."""
    remedy = "Remove unused services, configs and secrets. The next snapshot will be smaller"
    limit = context.cluster.spec.task_history_limit if context.cluster else None
    if limit is None or 0 <= limit <= _DEFAULT_TASK_HISTORY:  # a negative limit keeps all tasks
        return remedy
    return say.text(t"{remedy}. Also shorten the task history: ") + say.command(
        t"docker swarm update --task-history-limit {_DEFAULT_TASK_HISTORY}"
    )
