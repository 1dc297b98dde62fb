# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the planning of backups and restores grows with the number of services.

CPU time on the controller for a swarm of three nodes. Each service has a named volume, a volume per slot and a bind
mount, and every third has a dump. `select` is the selection and the manifest of `backup_data`, and `restore` the plan
of `restore_data=all`. `readiness` is the forecast from a stored manifest; `select` includes recording its input.
"""

from __future__ import annotations

import time
from collections.abc import Callable

from common import Bench, Series

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import ImageInfo, VolumeInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.new_point import NewPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore_data import planner as restore_data
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.readiness.forecast import forecast
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.tests.unit.data_swarms import CREATED, NODES, app, data_play, mount, stored

FEW, MANY = 30, 300


def swarm(count: int) -> Play:
    """A play in which every node has stored its data."""
    apps, volumes, images, saved = (
        [],
        {node: [] for node in NODES},
        {node: [] for node in NODES},
        {node: [] for node in NODES},
    )
    for number in range(count):
        name, node, has_dump = f"stack{number}_app", NODES[number % 3], number // 3 % 3 == 0
        sources = {f"{name}_data": "/data", f"{name}-{{{{.Task.Slot}}}}": "/slot", f"/srv/{name}": "/files"}
        commands = {"dump": "out", "restore": "in", "dumped": "/data"} if has_dump else {}
        apps.append(
            app(name, *map(mount, sources, sources.values(), strict=False), on=[node], backup="true", **commands)
        )
        volumes[node] += [VolumeInfo(each, path=f"/volumes/{each}") for each in (f"{name}_data", f"{name}-1")]
        images[node].append(ImageInfo(f"sha256:{number}", [f"{name}:latest"], [f"id-{name}"]))
        saved[node] += [stored(f"{name}_data", node, "dump" if has_dump else "pause")]
        saved[node] += [stored(f"{name}-1", node), stored(f"/srv/{name}", node)]
    results = {
        node: {
            "stored": saved[node],
            "images": [{"id": each.id, "snapshot": each.id, "size": 1} for each in images[node]],
        }
        for node in NODES
    }
    task_results = {
        "saved": results,
        "archived": {"m1": {"archive": "/a", "checksum": "1"}},
        "fetched": {"m1": {"checksum": "1"}},
    }
    return data_play(
        *apps,
        volumes=volumes,
        images=images,
        task_results=task_results,
        swarm_data_bind_mounts=True,
        restore_data=["all"],
    )


def select(play: Play) -> ChosenPoint:
    point = NewPoint(play, swarms_of(play.infos)[0], CREATED).manifest()
    if point.failures:
        raise RuntimeError(point.failures)
    return ChosenPoint(point, [])


def readiness(play: Play) -> None:
    found = forecast(play.required("point", ChosenPoint))
    if not found.services or found.returning != found.services:
        raise RuntimeError(found)


def seconds_of(plan: Callable[[Play], object], count: int) -> Callable[[], float]:
    point = encode(select(swarm(count)))

    def run() -> float:
        play = swarm(count)
        play.register("point", {"m1": point})
        began = time.process_time()
        plan(play)
        return time.process_time() - began

    return run


def measure(bench: Bench) -> list[Series]:
    few, many = f"{FEW} services", f"{MANY} services"
    return [
        Series(name, "s", few, bench.rounds({few: seconds_of(plan, FEW), many: seconds_of(plan, MANY)}))
        for name, plan in (("select", select), ("restore", restore_data.plan), ("readiness", readiness))
    ]
