# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A month of the ordinary stacks with default settings: no backup and no check of the backups raises a false alarm."""

from __future__ import annotations

import dataclasses
import datetime
import random
import re
from pathlib import Path

import pytest
from ansible.module_utils.common.yaml import yaml_load

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health import planner as health
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification import evidence
from ansible_collections.quorate.swarm.tests.unit.data_history import History, Stored
from ansible_collections.quorate.swarm.tests.unit.data_swarms import NODES, app, mount

STACKS = {
    path.stem: yaml_load(path.read_text())["services"]
    for path in sorted((Path(__file__).parents[1] / "scenarios/fixtures/ordinary_stacks").iterdir())
}
#: Swarm starts it on any node, each time on another volume.
STACKS["cache"] = {"redis": {"volumes": ["data:/data"]}}
HOMES = {"node.role == manager": "m1", "node.labels.blog == true": "w1", "node.hostname == w1": "w1"}


class Month(History):
    def __init__(self, staging, seed):
        super().__init__(staging)
        self.sheet_of = lambda readiness: ""
        self.chance = random.Random(seed)
        self.labels = {"w1": {"blog": "true"}}
        self.settings = {}
        self.needed_a_setting = []

    def deploy(self, stack, *, is_stopped=False):
        for name, service in STACKS[stack].items():
            self._start(stack, f"{stack}_{name}", service, is_stopped)

    def _start(self, stack, name, service, is_stopped):
        deploy = service.get("deploy", {})
        constraints = deploy.get("placement", {}).get("constraints", [])
        is_global = deploy.get("mode") == "global"
        is_job = deploy.get("restart_policy", {}).get("condition") == "none" or name.endswith("_install")
        home = HOMES.get(next(iter(constraints), "")) or self.chance.choice(["m1", "w1"])
        nodes = NODES if is_global else () if is_stopped else (home,)
        mounts = []
        for volume in service.get("volumes", ()):
            source, target, *flags = volume.split(":")
            source = source if source.startswith("/") else f"{stack}_{source}"
            mounts.append(mount(source, target, ReadOnly=bool(flags)))
            for node in nodes if source.startswith(("/srv", stack)) else ():
                self.data[node].setdefault(source, Stored(f"{source} of {node}", since=int(self.now.timestamp())))
        made = app(name, *mounts, on=nodes, is_global=is_global, constraints=constraints, stack=stack)
        made.service["Spec"]["Labels"].update(deploy.get("labels", {}))
        if condition := deploy.get("restart_policy", {}).get("condition"):
            made.service["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": condition}
        for task in made.tasks if is_job else ():
            task.update(Status={"State": "complete"}, DesiredState="shutdown")
        self.services[name] = ("", nodes)
        self.apps[name] = made

    def _upload(self, node, step, fails):
        for stored in super()._upload(node, step, fails):
            yield {**stored, "created": f"{self.now:%Y-%m-%dT%H:%M:%SZ}"}

    def alarms_of_backup(self, select="all"):
        stored = self.back_up(select, hours=1, **self.settings)
        gaps = [f"{gap.problem}. {gap.remedy}" for service in stored.readiness.services for gap in service.alarms]
        return [*stored.point.failures, *gaps]

    def alarms_of_health(self):
        play = dataclasses.replace(self._play(**self.settings), now=self.now.timestamp())
        play.register("result", {"m1": {"swarms": [{"cluster_id": "blue", "host": "m1", "summary": ""}]}})
        play.register("repositories", {"m1": {"steps": {"m1": ["blue"]}}})
        play.register("plan", {"m1": {"archives": []}})
        play.register("backups", {"m1": encode(evidence.status(self.catalog(), ["blue"]))})
        findings = health.judge_data(play).swarms[0].findings
        return [f"{finding.what}. {finding.remedy}" for finding in findings if finding.severity == "error"]

    def night(self):
        """Back up. After a failure, paste the setting that it offers for a cache, and back up again."""
        if alarms := self.alarms_of_backup():
            offered = re.search(r"add (\S+) to swarm_disposable_volumes", " ".join(alarms))
            assert offered, alarms
            self.needed_a_setting.append(offered[1])
            self.settings.setdefault("swarm_disposable_volumes", []).append(offered[1])
            assert self.alarms_of_backup() == []


@pytest.mark.slow
@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.thorough) for seed in (1, 2))])
def test_only_the_cache_needs_a_setting(tmp_path, seed):
    month = Month(tmp_path, seed)
    late = "wiki"
    for stack in sorted(STACKS.keys() - {late}):
        month.deploy(stack)
    for day in range(30):
        month.night()
        month.now += datetime.timedelta(hours=10)
        assert month.alarms_of_health() == [], day
        if day >= 10:
            month.deploy(late)
        if day != 10:  # the new stack has no backup yet, which is a true alarm of a narrow one
            assert month.alarms_of_backup("stack/wordpress") == [], day
        month.deploy("wordpress")
        month.deploy("cron")
        month.deploy("monitoring", is_stopped=day % 7 in (5, 6))
        assert month.alarms_of_health() == [], day
        month.deploy("cache")
        month.now += datetime.timedelta(hours=12)
    assert month.needed_a_setting == ["cache_data"]
