# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How long it takes to verify an archive, beside gzip -t.

CPU time of `swarm_backup_info`, including Python's startup. `gzip -t` detects only truncation and flipped bits. Level
`files` also checks every file against the manifest, and level `raft` decrypts every record of the raft store.
"""

from __future__ import annotations

from collections.abc import Callable

from common import Bench, Host, Series, measured, of_two_sizes, sent_module


def seconds_of(host: Host, command: str) -> Callable[[], float]:
    return lambda: measured(host, command).processor


def measure(bench: Bench) -> list[Series]:
    series = []
    for size, (lab, host) in of_two_sizes(bench).items():
        host.run("rm -rf /var/backups/quorate-swarm")
        sent_module(lab, host, "swarm_backup", allow_control_plane_outage=True)
        (archive,) = host.run("ls /var/backups/quorate-swarm/*.tar.gz").stdout.split()
        subjects = {"gzip -t": seconds_of(host, f"gzip -t {archive}")}
        for level in ("files", "raft"):
            module = sent_module(lab, host, "swarm_backup_info", archive=archive, level=level)
            subjects[f"level {level}"] = seconds_of(host, module)
        series.append(Series(f"{size} of state", "s", "gzip -t", bench.rounds(subjects)))
    return series
