# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How much memory a backup takes of a small and of a large state.

Peak memory of `swarm_backup`, as reported by the kernel. Most of it is the interpreter and the libraries.
"""

from __future__ import annotations

from common import LARGE, MEGABYTE, SMALL, Bench, Series, measured, of_two_sizes, sent_module


def measure(bench: Bench) -> list[Series]:
    hosts = of_two_sizes(bench)
    commands = {
        size: sent_module(lab, host, "swarm_backup", allow_control_plane_outage=True, keep=1)
        for size, (lab, host) in hosts.items()
    }

    def peak(size: str) -> float:
        host = hosts[size][1]
        host.run(["systemctl", "reset-failed", "docker.service", "docker.socket"])
        return measured(host, commands[size]).memory / MEGABYTE

    return [Series("swarm_backup", "MB", SMALL, bench.rounds({SMALL: lambda: peak(SMALL), LARGE: lambda: peak(LARGE)}))]
