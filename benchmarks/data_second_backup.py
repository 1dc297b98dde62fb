# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the second backup of a large volume costs its node, and what a restore in place writes."""

from __future__ import annotations

import functools

from common import Bench, Series
from large_volume import RESTIC, VOLUME, LargeVolume

DEFAULT_ROUNDS = 3
OURS, PLAIN, FULL = "swarm_data_backup", "restic backup", "full copy"
FILE_SIZE = 20 << 10


def measure(bench: Bench) -> list[Series]:
    volume = bench.lab("a large volume", lambda lab: LargeVolume(lab, bench.files, FILE_SIZE))
    commands = {
        FULL: volume.backup(full_copy=True),
        OURS: volume.backup(),
        PLAIN: f"{RESTIC} backup --host plain {VOLUME}",
    }

    def second(name):
        if name != FULL:  # it catches up with the changes that were made for the others
            volume.host.run(commands[name], timeout=3600)
        return volume.cost(commands[name])

    idle = bench.rounds({name: functools.partial(second, name) for name in (OURS, PLAIN)})
    with volume.busy():
        busy = bench.rounds({name: functools.partial(second, name) for name in commands})

    def series(case, costs, field, unit, baseline, goal):
        values = {name: [getattr(each, field) for each in costs[name]] for name in (OURS, baseline) if name in costs}
        values.setdefault(baseline, [volume.megabytes] * bench.count)
        return Series(case, unit, baseline, values, goals={OURS: goal})

    assert not any(each.pause for each in idle[OURS]), "an idle volume was paused"
    return [
        series("idle, CPU", idle, "processor", "s", PLAIN, 1.5),
        series("idle, scratch", idle, "scratch", "MB", "the volume", 0),
        series("busy, CPU", busy, "processor", "s", PLAIN, 4),
        series("busy, pause", busy, "pause", "s", FULL, 0.2),
        series("busy, scratch", busy, "scratch", "MB", "the volume", 0.02),
        series("busy, read", busy, "read", "MB", "the volume", 0.15),
        in_place(volume),
    ]


def in_place(volume: LargeVolume) -> Series:
    (stored,) = volume.result["stored"]
    (snapshot,) = [
        each
        for each in volume.host.run(f"{RESTIC} list snapshots").stdout.split()
        if each.startswith(stored["snapshot"])
    ]
    volume.host.run("docker service rm files; while docker ps -aq | grep -q .; do sleep 1; done")
    command = volume.module(
        "swarm_data_restore",
        snapshots=[{"snapshot": snapshot, "entry": stored["entry"], "data": [{"source": "files"}]}],
        existing="set_aside",
        in_place=True,
        undo_id="20260101T000000Z",
        cluster_id="benchmark",
    )
    values = {"the damage": [volume.megabytes / 100], "swarm_data_restore": [volume.cost(command).written]}
    return Series("in place, written", "MB", "the damage", values, goals={"swarm_data_restore": 1.5})
