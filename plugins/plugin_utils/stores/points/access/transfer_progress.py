# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Show how far a transfer has come while its task runs, whatever the callback."""

import contextlib
import copy
import re
import threading
import time
import typing as t

from ansible.errors import AnsibleError

from .....module_utils.data.volumes.progress import PACK_SIZE, Meter, progress_file

#: Seconds between two lines.
INTERVAL = 20.0
Show = t.Callable[[str], None]


@contextlib.contextmanager
def follow_node(connection: t.Any, show: Show) -> t.Iterator[None]:
    """Show the progress that a module writes on its node. The requests also keep a shared ssh connection from being idle."""
    is_over = threading.Event()

    def follow() -> None:
        while not is_over.wait(INTERVAL):
            own = copy.copy(connection)  # a connection keeps the state of its current command
            own.become = None
            with contextlib.suppress(AnsibleError, OSError):  # the task reports a lost connection
                status, printed = own.exec_command(f"head -c 500 {progress_file()}", sudoable=False)[:2]
                if status == 0 and printed.strip() and not is_over.is_set():
                    show(printed.decode(errors="replace").strip().splitlines()[-1])

    threading.Thread(target=follow, daemon=True).start()
    try:
        yield
    finally:
        is_over.set()


class ResticCopyProgress:
    """Shows the progress of restic copy, which counts only packs, and those for each snapshot. The total is therefore an estimate."""

    def __init__(self, subject: str, show: Show) -> None:
        self._subject = subject
        self._show = show
        self._shown = time.monotonic()
        self._meter = Meter(subject, 0, self._show_throttled)

    def take(self, line: bytes) -> None:
        if counts := re.search(rb"(\d+) / (\d+) packs copied", line):
            done, total = (int(packs) * PACK_SIZE for packs in counts.groups())
            if total != self._meter.total:
                self._meter = Meter(self._subject, total, self._show_throttled)
            self._meter.update(done)

    def _show_throttled(self, line: str) -> None:
        if time.monotonic() - self._shown >= INTERVAL:
            self._shown = time.monotonic()
            self._show(line)
