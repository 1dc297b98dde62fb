# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Forks a run at each call, so that the steps before a fault are simulated only once."""

from __future__ import annotations

import gc
import os
import shutil
import traceback
from collections.abc import Callable
from pathlib import Path

from failing.run import CallRecord


class Branches:
    """A child process finishes the run for each fault. The parent waits, resets the files, and goes on without it."""

    def __init__(self, folder: Path, is_selected: Callable[[CallRecord], bool]) -> None:
        self.site_folder = folder / "site"
        self.site_folder.mkdir()
        self.count = 0
        self._saved = folder / "saved"
        self._report = folder / "violations"
        self._report.touch()
        self._is_selected = is_selected
        self._fault = ""  # describes it, in a child

    def way_to_fail(self, call: CallRecord) -> str:
        """Return one way to fail in each new child, and an empty string in the parent."""
        if self._fault or not self._is_selected(call):
            return ""
        for way in call.ways_to_fail:
            self.count += 1
            shutil.copytree(self.site_folder, self._saved)
            child = os.fork()
            if not child:
                gc.disable()  # a collection would copy every page of the parent
                self._fault = f"fault {self.count}, {call.kind} on {call.host} ({way})"
                return way
            assert os.waitpid(child, 0)[1] == 0
            shutil.rmtree(self.site_folder)
            self._saved.rename(self.site_folder)
        return ""

    def collect(self, attempt: Callable[[], list[str]]) -> list[str]:
        """Call a function that makes the run, and return the violations that it finds in any process."""
        status = 1
        try:
            try:
                violations = attempt()
            except Exception:
                violations = [traceback.format_exc()]
            with self._report.open("a") as report:
                report.writelines(f"{self._fault or 'without a fault'}: {violation}\n" for violation in violations)
            status = 0
        finally:
            if self._fault:
                os._exit(status)  # a child must not return to pytest
        return self._report.read_text().splitlines()
