# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded nights of a busy volume. tests/scenarios/test_file_systems.py runs many more of them."""

from __future__ import annotations

import os
import random
import signal
import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.locations import OWN_VOLUME
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository
from ansible_collections.quorate.swarm.tests.unit.busy_tree import BusyTree
from ansible_collections.quorate.swarm.tests.unit.incremental_node import IncrementalNode

NIGHTS = 10


def kill_a_backup(node, application, seconds):
    pid = os.fork()
    if pid == 0:
        try:
            node.stay_quiet()
            node.on_pause = node.on_unpause = lambda *state: None
            node.attempt()
        finally:
            os._exit(0)
    with application.working(application.habits):
        time.sleep(seconds)
    os.kill(pid, signal.SIGKILL)
    os.waitpid(pid, 0)
    for left in node.root.glob("volumes/quorate-swarm-*"):
        node.volume(left.name, {OWN_VOLUME: "scratch"})


@pytest.mark.parametrize("seed", os.environ.get("QUORATE_NIGHT_SEEDS", "1").split())
def test_each_night_restores_the_tree_of_its_pause(seed, tmp_path, monkeypatch, run_module):
    node = IncrementalNode(tmp_path, monkeypatch, run_module, Repository(tmp_path))
    application, chance = BusyTree(node.tree, seed), random.Random(seed)
    node.on_pause = lambda state: (application.running.acquire(), node.record())
    node.on_unpause = application.running.release
    for dummy in range(NIGHTS):
        for dummy_change in range(chance.choice((0, 0, 5))):
            application.step(application.habits)
        if chance.random() < 0.2:
            kill_a_backup(node, application, chance.uniform(0.1, 1.2))
        habits = chance.choice(
            ([], [application.change_mapped_page], chance.sample(application.habits, 2), application.habits)
        )
        node.after_pass = lambda habits=habits: habits and application.step(habits)
        with application.working(habits):
            result = node.back_up()
        assert node.was_paused == bool(habits) and not result["notes"]
        assert set(node.volumes) == {"files"}
