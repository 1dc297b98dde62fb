# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node that takes every volume for a large one, with hooks around each start of restic backup."""

from __future__ import annotations

import shutil
import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.incremental import timestamps
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backup_data import file_backup
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import ResticProgram
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_backup
from ansible_collections.quorate.swarm.tests.unit.backup_node import Node
from ansible_collections.quorate.swarm.tests.unit.busy_tree import assert_same, record


class IncrementalNode(Node):
    """Its container C(writer) mounts the volume C(files), whose content is C(tree).

    Attributes:
        before_pass, after_pass: Called around each pass over live data.
        before_merge: Called with the copy that has stand-ins, before restic reads it.
        passes: The arguments of the live passes of the last backup.
        recorded: The volumes at its last pause, by name.
    """

    def __init__(self, directory, monkeypatch, run_module, repository):
        if reason := timestamps.why_untrusted(directory):
            pytest.skip(reason)
        super().__init__(directory, monkeypatch)
        self._directory, self._run_module, self.repository = directory, run_module, repository
        self.tree = self.volume("files")
        self.container("writer", "files")
        self.passes, self.recorded, self._names = [], {}, ()
        self.on_pause = lambda state: self.record()
        self.stay_quiet()
        monkeypatch.setattr(file_backup, "SMALL_ENTRIES", 0)
        monkeypatch.setattr(timestamps, "WRITE_TIME", 0.05)
        run = ResticProgram.run_once
        monkeypatch.setattr(ResticProgram, "run_once", lambda *words, **more: self._run(run, *words, **more))

    def stay_quiet(self):
        self.before_pass = self.after_pass = self.before_merge = lambda *copy: None

    def _run(self, run, restic, command, **options):
        if "--ignore-inode" in command:
            self.before_merge(options["directory"] / command[-1])
        if "--ignore-inode" in command or command[-1] != "_data":
            return run(restic, command, **options)
        self.passes.append(command)
        self.before_pass()
        try:
            return run(restic, command, **options)
        finally:
            self.after_pass()

    def record(self):
        self.recorded = {name: record(self.root / "volumes" / name / "_data") for name in self._names}

    @property
    def was_paused(self):
        return "pause writer" in self.events

    def attempt(self, names=("files",), method="pause", excludes=(), **options):
        time.sleep(0.1)  # earlier changes settle
        self.events, self.passes, self._names = [], [], names
        group = {"method": method, "data": [{"source": name, "excludes": excludes} for name in names]}
        return self._run_module(
            swarm_data_backup.main, groups=[group], **{**self.options, **self.repository.options, **options}
        )

    def back_up(self, **options):
        """Assert that plain restic restores each volume as it was during the pause, or without one as it is now."""
        result = self.attempt(**options)
        assert not result.get("failed"), result["msg"]
        if not self.was_paused:
            self.record()
        assert [each["source"] for each in result["stored"]] == list(self._names)
        for stored in result["stored"]:
            assert_same(self.restored(stored), self.recorded[stored["source"]])
        return result

    def restored(self, stored):
        target = self._directory / "restored"
        shutil.rmtree(target, ignore_errors=True)
        self.repository.restic("restore", "--no-lock", f"--target={target}", stored["snapshot"])
        return record(target / stored["entry"])
