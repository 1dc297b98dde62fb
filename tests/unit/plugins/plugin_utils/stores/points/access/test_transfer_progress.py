# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The line of a transfer, from the node to the terminal."""

from __future__ import annotations

import queue
import subprocess
from types import SimpleNamespace

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import progress, workspace
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access import transfer_progress


def test_the_controller_shows_bytes_rate_and_time_left(tmp_path, monkeypatch):
    def exec_command(command, sudoable):
        return 0, subprocess.check_output(command.split()), b""

    monkeypatch.setattr(workspace, "LOCK", tmp_path / "lock")
    monkeypatch.setattr(transfer_progress, "INTERVAL", 0.01)
    monkeypatch.setattr(progress, "time", SimpleNamespace(monotonic=iter([0, 100, 110]).__next__))
    meter, shown = progress.Meter("storing volume media", 200 * 10**9), queue.Queue()
    meter.update(19_900_000_000)  # unchanged files pass quickly
    meter.update(20_000_000_000)
    with transfer_progress.follow_node(SimpleNamespace(exec_command=exec_command), shown.put):
        assert shown.get(timeout=60) == "storing volume media: 20.0 GB of 200.0 GB, 10.0 MB/s, about 5.0 h left"


def test_a_copy_is_estimated_from_its_packs(monkeypatch):
    monkeypatch.setattr(transfer_progress, "INTERVAL", 0)
    shown = []
    output = progress.line_by_line(transfer_progress.ResticCopyProgress("copying", shown.append).take)
    for chunk in (b"  copy started, this may take a while...\n[0:05] 25.00%  1 / 4 pa", b"cks copied\n"):
        output.write(chunk)
    assert len(shown) == 1 and shown[0].startswith("copying: 16.8 MB of 67.1 MB")


def test_no_rate_is_estimated_from_an_instant(monkeypatch):
    monkeypatch.setattr(progress, "time", SimpleNamespace(monotonic=iter([0, 0.001]).__next__))
    shown = []
    progress.Meter("copying", 100 * 10**6, shown.append).update(50 * 10**6)
    assert shown == ["copying: 50.0 MB of 100.0 MB"]


def test_an_upload_that_is_read_but_not_sent_has_no_estimate(monkeypatch):
    monkeypatch.setattr(progress, "time", SimpleNamespace(monotonic=iter([0, 10, 20]).__next__))
    shown = []
    meter = progress.UploadMeter("storing", 52_432_896, shown.append)
    meter.update(10_000_000)
    meter.update(52_428_800)
    assert shown[0].endswith("1.0 MB/s, about 42 s left")
    assert shown[1] == "storing: 52.4 MB of 52.4 MB read, still uploading"
