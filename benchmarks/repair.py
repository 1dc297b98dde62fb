# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a repair takes beside a restore of the same swarm, and how its memory grows with the store.

Wall time of the whole playbook on the only manager of a swarm, which runs a service with a secret and a local volume.
Both start with a stopped engine. The repair finds a torn log, and includes its test boot and the closing backup. The
restore finds no state, and an archive on the controller. Memory is the peak of the largest process of `swarm_repair`,
without the engines that it starts.
"""

from __future__ import annotations

import shutil
from collections.abc import Callable

from common import (
    MEGABYTE,
    SIZES,
    SMALL,
    Bench,
    Host,
    Series,
    measured,
    of_swarm,
    of_two_sizes,
    playbook,
    sent_module,
)
from helpers import damage
from helpers.restore import engine_off


def tear(host: Host) -> None:
    host.docker("node", "update", "--label-add", "padding=last", host.name)
    engine_off(host)
    host.run("rm -rf /var/lib/docker/swarm.*")
    damage.tear_tail(host)


def times(bench: Bench) -> Series:
    lab = of_swarm(bench, 1)
    host = lab.hosts["m1"]
    application = damage.Application.deploy(host)
    with bench.directory() as directory:
        inventory = lab.write_inventory(directory / "inventory")
        playbook(inventory, "backup", {"swarm_copies": str(directory / "archives")})
        (archive,) = directory.glob("archives/*.tar.gz.age")

        def restore() -> float:
            engine_off(host)
            shutil.rmtree(damage.state(host))
            seconds = playbook(inventory, "restore", {"swarm_archive": str(archive), "restore_confirmed": True})
            application.check()
            return seconds

        def repair() -> float:
            tear(host)
            seconds = playbook(inventory, "repair", {"repair_confirmed": True})
            application.check()
            return seconds

        found = bench.rounds({"restore": restore, "repair": repair})
    bench.release()
    return Series("time", "s", "restore", found)


def memory(bench: Bench) -> Series:
    hosts = of_two_sizes(bench)

    def peak(size: str) -> Callable[[], float]:
        lab, host = hosts[size]
        module = sent_module(lab, host, "swarm_repair")

        def run() -> float:
            tear(host)
            return own_peak(host, module) / MEGABYTE

        return run

    found = bench.rounds({size: peak(size) for size in SIZES}, more=min(0, 3 - bench.count))
    bench.release()
    return Series("memory of swarm_repair", "MB", SMALL, found)


def own_peak(host: Host, module: str) -> int:
    """Bytes that the module's own process took at most. The kernel's figure for its children would include the private engine."""
    script = (
        "import atexit, resource, runpy, sys; "
        "atexit.register(lambda: print(resource.getrusage(resource.RUSAGE_SELF).ru_maxrss)); "
        "runpy.run_path(sys.argv.pop(), run_name='__main__')"
    )
    output = measured(host, f'python3 -c "{script}" {module.split()[1]}').output
    assert '"method": "alone"' in output, output
    return int(output.split()[-1]) * 1024


def measure(bench: Bench) -> list[Series]:
    return [times(bench), memory(bench)]
