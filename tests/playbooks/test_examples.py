# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of the documentation run as they stand, with every ansible-core."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
import yaml
from cases import RED, schedule, snapshots, swarm_with_data, two_swarms
from simulated_site import Site

pytestmark = pytest.mark.thorough

EXAMPLES = Path(__file__).parent.parent.parent / "docs" / "examples"


def test_jobs_of_awx_take_the_answers_of_their_surveys(site: Site) -> None:
    two_swarms(site)
    for job in ("health", "backup"):
        answers = {"health_backup_hours": 0, "health_fail_on": "never", "backup_allow_control_plane_outage": "true"}
        run = site.play(EXAMPLES / f"awx/{job}.yml", **answers)
        assert run.status == 0, run.output
    made = {"swarms": [{"good": True, "host": host} for host in ("m2", "b1")]}
    run = site.play(EXAMPLES / "awx/verify_backup.yml", quorate_backup=made)
    assert run.status == 0, run.output
    assert "2 of 2 archives good" in run.output


def readme_play(site: Site) -> Path:
    (play,) = re.findall(r"(?ms)^```yaml\n(- hosts.*?)^```", (EXAMPLES.parents[1] / "README.md").read_text())
    path = site.controller / "own.yml"
    path.write_text(play)
    return path


def test_play_of_the_readme_backs_up_the_data(site: Site) -> None:
    run = site.play(readme_play(site), **swarm_with_data(site))
    assert run.status == 0, run.output
    stored = {snapshot["files"].get("content") for snapshot in snapshots(site, "volumes")}
    assert stored >= {"first queue", "orders", "second queue"}


def test_play_of_the_readme_checks_every_swarm(site: Site) -> None:
    options = swarm_with_data(site)
    site.world.add_swarm("single", ["z1"])
    run = site.play(readme_play(site), **options)
    assert run.status == 2 and "The quorum does not pass" in run.output, run.output
    assert snapshots(site, "volumes") == []


def test_play_of_the_readme_stops_if_no_manager_may_fail(site: Site) -> None:
    options = swarm_with_data(site)
    site.world.stop("m3")
    run = site.play(readme_play(site), **options)
    assert run.status == 2, run.output
    assert "The quorum does not pass" in run.output
    assert snapshots(site, "volumes") == []


def test_further_schedules_are_added_beside_the_default_one(site: Site) -> None:
    page = (EXAMPLES.parent / "runbooks/schedule.md").read_text()
    section = page.partition("## More schedules")[2].partition("\n### ")[0]
    common = schedule(site).options
    site.variables["swarm_data_repository"] = "/srv/data"
    for added in ({}, *map(yaml.safe_load, re.findall(r"```yaml\n(.*?)```", section, re.DOTALL))):
        run = site.play("schedule", **common, **added)
        assert run.status == 0, run.output
    units = (site.world.root("m1") / "etc/systemd/system").glob("*.service")
    assert {unit.stem: re.findall(r"ExecStart=.* quorate\.swarm\.(.*)", unit.read_text()) for unit in units} == {
        "quorate-swarm-backup": ["backup_data"],
        "quorate-swarm-backup-archives": ["backup"],
        "quorate-swarm-verify-data": ["verify_backup"],
    }


@pytest.mark.parametrize("job", ["restore", "restore_data"])
def test_restore_surveys_reach_the_repository_with_optional_answers_left_empty(site: Site, job: str) -> None:
    surveys = yaml.safe_load((EXAMPLES / "awx/controller/surveys.yml").read_text())["swarm_surveys"]
    site.world.add_swarm(RED, ["m1"])
    answers = {question["variable"]: question["default"] for question in surveys[job] if question["required"]}
    if job == "restore_data":
        answers["restore_data"] = "service/db"
    answers.update(swarm_recovery_point="latest", swarm_data_repository={"repository": "s3:store/bucket"})
    site.variables["swarm_backup_password"] = ""
    run = site.play(EXAMPLES / f"awx/{job}.yml", **answers)
    assert run.status != 0
    assert "swarm_backup_password is not set" in run.output, run.output


def test_playbook_of_a_repository_with_groups_of_its_own(site: Site) -> None:
    simulated_repository = swarm_with_data(site)
    for name in site.world.hosts:
        (site.world.root(name) / "run").mkdir(parents=True)
    groups: dict[str, dict[str, dict[str, object]]] = {
        "docker_managers": {"children": {"swarm_managers": {}}},
        "docker_workers": {"children": {"swarm_workers": {}}},
    }
    theirs = site.controller / "theirs.json"
    theirs.write_text(json.dumps({"all": {"children": groups}}))
    variables = yaml.safe_load((EXAMPLES / "infra-repo/inventory/group_vars/docker.yml").read_text())
    options = {name: value for name, value in variables.items() if not name.startswith("ansible_")}
    options.update(simulated_repository)
    run = site.play(EXAMPLES / "infra-repo/playbooks/nightly.yml", f"--inventory={theirs}", **options)
    assert run.status == 0, run.output
    assert "1 of 1 archives good" in run.output
    stored = {each["files"].get("content") for each in snapshots(site, "volumes")}
    assert stored >= {"first queue", "orders", "second queue"}
