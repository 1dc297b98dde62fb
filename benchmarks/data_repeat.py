# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a second backup_data takes, beside that of the build which --against names. Both store the same data."""

from __future__ import annotations

import functools

from common import Bench, Series
from data_node import Controller, node_of

DEFAULT_ROUNDS = 4


def measure(bench: Bench) -> list[Series]:
    node = node_of(bench)
    node.host.docker("service", "update", "--detach", "--label-add=quorate.swarm.backup.image=false", "db")
    with bench.directory() as directory:
        controller = Controller(node, directory)

        def back_up(build: str) -> float:
            node.settle()
            controller.use_build(bench.builds[build])
            return controller.backup_data(build, swarm_accepted_findings=["recovery_gap:db:image"])

        for build in bench.builds:
            controller.empty(build)
            back_up(build)
        seconds = bench.rounds({build: functools.partial(back_up, build) for build in bench.builds})
    bench.release()  # other figures expect the service without the label
    return [Series(f"{bench.megabytes} MB", "s", list(bench.builds)[-1], seconds)]
