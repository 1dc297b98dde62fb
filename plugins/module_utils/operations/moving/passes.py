# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy data in the worker of a session, so that each call of the module ends soon and can report the progress."""

from __future__ import annotations

import contextlib
import functools
import math
import time
import typing as t

from ... import say
from ...data.files import trees
from ...encoding import encode
from ...errors import CopyFailed, SwarmError, TimedOut
from ...message_json import pack, unpack
from ...results.data_move import CopyProgress
from ...transfer.rsync import Route, RsyncMirror
from ...transfer.session import Session
from ...wait import wait_for

#: Seconds between two reports.
REPORT_EVERY = 20
#: After a pass of more seconds, another one shortens the downtime enough to be worth its time.
_LONG_PASS = 10
_PROGRESS = "progress"
_FAILURE = "failure"


class Passes:
    """The rsync passes that the background worker runs."""

    def __init__(self, session: Session, mirrors: t.Sequence[RsyncMirror]) -> None:
        self._session = session
        self._mirrors = mirrors
        self._reported = -math.inf

    def copy_live(self) -> None:
        """Copy the data while the services run, and repeat for as long as each pass halves the time."""
        number = 1
        previous = math.inf
        while True:
            began = time.monotonic()
            for mirror in self._mirrors:
                is_resumed = number == 1 and mirror.path.exists()  # after a power cut, size and time prove nothing
                mirror.copy_live(self._begin(f"{mirror.title}, pass {number}"), reads_all=is_resumed)
                trees.flush(mirror.path.parent)
            seconds = time.monotonic() - began
            if not _LONG_PASS < seconds < previous / 2:
                return
            number = number + 1
            previous = seconds

    def copy_final(self) -> None:
        for mirror in self._mirrors:
            mirror.complete(self._begin(f"{mirror.title}, last pass"))
            self._begin(f"{mirror.title}, verification")
            mirror.verify()
            trees.flush(mirror.path.parent)

    def _begin(self, activity: str) -> t.Callable[[int], None]:
        self._session.write(_PROGRESS, encode(CopyProgress(activity)))
        return functools.partial(self._report, activity)

    def _report(self, activity: str, copied: int) -> None:
        if time.monotonic() - self._reported > 1:
            self._session.write(_PROGRESS, encode(CopyProgress(activity, copied)))
            self._reported = time.monotonic()


def start(session: Session, work: t.Callable[[], None]) -> None:
    """Start the background worker. Its result is a failure until it records its success."""

    def record_failure(*texts: str) -> None:
        session.write(_FAILURE, pack({"texts": list(texts)}))

    def recorded() -> None:
        try:
            work()
        except SwarmError as error:
            record_failure(error.attempted, error.cause, error.remedy)
        except OSError as error:
            record_failure("copy the data", say.quoted(error), trees.DISK_REMEDY)
        else:
            session.write(_FAILURE, None)

    session.stop_worker()
    session.write(_PROGRESS, encode(CopyProgress("starting")))
    record_failure("copy the data", "the process ended without a result", "Check the memory of this host")
    session.start_worker(recorded)


def follow(route: Route) -> CopyProgress | None:
    """Wait for the worker for at most REPORT_EVERY seconds. Returns its progress, or None once it has succeeded. Raises CopyFailed."""
    session = route.session
    with contextlib.suppress(TimedOut):
        wait_for(session.worker, lambda group: not group, attempted="", timeout=REPORT_EVERY, sleep=0.05)
        if failure := session.read(_FAILURE):
            raise CopyFailed(*unpack(failure)["texts"])
        return None
    # On a congested link, a single attempt may fail.
    if problem := route.problem() and route.problem():
        session.stop_worker()
        cause = say.text("the source no longer answers ({})", problem)
        raise CopyFailed("copy the data", cause, "Check that host and the network")
    return CopyProgress(**session.read(_PROGRESS))
