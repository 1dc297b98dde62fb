# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run over several swarms does to each what a run with --limit does, whichever swarm comes first in the inventory."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any

import pytest
from cases import BLUE, CASES, KEY, RED, swarm_with_data
from differing_settings import STAGING_KEY, VALUES, VARIANTS, WITHOUT_VALUE, settings_of
from own_plays import Checkpoint
from run_record import Fact, RunRecord, describe_changes
from simulated_site import Run, Site

from ansible_collections.quorate.swarm.tests.unit.fake_monitor import FakeMonitor, running_monitor

GROUPS = ("staging", "production")
STAGING_HOSTS = ("b1", "b2")
#: The playbooks that act on every swarm, with their command lines.
ON_EVERY_SWARM: dict[str, dict[str, Any]] = {
    "backup": {},
    "backup_data": {},
    "copy_archive": {"copy_archive_host": "b1,m1"},
    "drain_managers": {"move_data_confirmed": True},
    "health": {"health_confirmed": True},
    "history": {},
    "list_backups": {},
    "maintain": {"maintain_confirmed": True},
    "prepare": {},
    "rebalance": {"move_data_confirmed": True},
    "renew_trust": {"renew_trust_confirmed": True},
    "report": {},
    "rotate_unlock_key": {},
    "unlock": {},
    "verify_backup": {},
}
#: These accept several swarms, and act on the one that is named or broken.
ON_ONE_SWARM = ("bring_nodes_back", "move_manager", "rejoin_manager", "remove_node", "repair", "restore")
NOT_COMPARED = {
    "It refuses the hosts of several swarms.": "bootstrap bring_back move_data recover_quorum replay restore_data",
    "It opens one repository, which --limit selects.": "remove_points restore_files",
    "It acts on a controller.": "schedule",
}
READ_BACKUPS = ("copy_archive", "health", "history", "list_backups", "maintain", "report", "verify_backup")
#: These run again with a staging that keeps the defaults, and so has no destinations, metrics or monitor.
WITH_OPTIONAL_STEPS = ("backup", "backup_data", "health", "history", "list_backups", "maintain", "verify_backup")
#: What a swarm sets that otherwise keeps all defaults.
REQUIRED = (
    "health_fault_tolerance",
    "maintain_allow_outage",
    "maintain_engine_version",
    "swarm_allow_empty_volumes",
    "swarm_backup_directory",
    "swarm_data_repository",
    "swarm_data_select",
    "swarm_escrow_file",
    "swarm_unlock_keys",
    "verify_backup_data",
)
#: The cases in which staging fails, also on its own.
STAGING_FAILS = ("backup_data-staging_lacks_an_image", "backup-staging_is_refused", "maintain-no_outage_of_staging")
#: The cases that roles/swarm/README.md excludes from joint runs.
NEED_A_LIMIT = ("drain_managers-moving", "rebalance-moving")
SAMPLE = ("backup", "rotate_unlock_key")


class TwoSwarms:
    """Staging and production in one inventory, each with its group variables and its monitor."""

    def __init__(self, site: Site, monitors: Mapping[str, FakeMonitor]) -> None:
        self.site = site
        self.monitors = monitors
        # A module that is not simulated must not find the engine of this machine.
        site.environment["DOCKER_HOST"] = f"unix://{site.world.folder}/absent.sock"
        self._add_staging()

    def _add_staging(self) -> None:
        """Add a swarm with autolock and one volume. The hosts that exist already are production."""
        world = self.site.world
        self.site.groups["production"] = {"hosts": dict.fromkeys(world.hosts)}
        self.site.groups["staging"] = {"hosts": dict.fromkeys(STAGING_HOSTS)}
        world.add_swarm(BLUE, ["b1"], ["b2"], key=STAGING_KEY)
        world.hosts["b2"]["data"] = {"cache": "pages"}
        cache = {"source": "cache", "labels": {}, "slots": [world.hosts["b2"]["node"]]}
        world.swarms[BLUE]["applications"] = {"cache": cache}

    def configure(self, values: Mapping[str, tuple[Any, Any]], *, staging_keeps_defaults: bool = False) -> None:
        """Write the group variables, and the files that they name."""
        group_vars = self.site.world.folder / "group_vars"
        group_vars.mkdir(exist_ok=True)
        for position, group in enumerate(GROUPS):
            directory = self.site.controller / group
            (directory / "metrics").mkdir(parents=True, exist_ok=True)
            task = {"file": {"path": f"/var/patched-{group}", "state": "directory"}}
            (directory / "tasks.yml").write_text(json.dumps([task]))
            names = REQUIRED if staging_keeps_defaults and group == "staging" else values
            text = json.dumps({name: values[name][position] for name in names})
            text = text.replace("CONTROLLER", str(directory)).replace("MONITOR", self.monitors[group].healthchecks)
            (group_vars / f"{group}.json").write_text(text)

    def record(self, playbook: str, options: Mapping[str, Any], limits: tuple[str, ...]) -> RunRecord:
        """Run a playbook once for each limit. An empty one stands for the whole inventory."""
        record = RunRecord(self.site)
        for monitor in self.monitors.values():
            monitor.events.clear()
        for limit in limits:
            record.play(playbook, *([f"--limit={limit}"] if limit else []), **options)
        record.add_final_state()
        for group, monitor in self.monitors.items():
            record.facts[f"heartbeats of {group}"] = [Fact.of("states", monitor.states)]
        return record

    def joint_runs(
        self, start: Checkpoint, playbook: str, options: Mapping[str, Any]
    ) -> Iterator[tuple[str, RunRecord]]:
        """Yield each group, with a run over an inventory that begins with its hosts."""
        for group in GROUPS:
            start.restore()
            hosts = self.site.world.hosts
            self.site.world.hosts = {name: hosts[name] for name in self.site.groups[group]["hosts"]} | hosts
            yield group, self.record(playbook, options, ("",))


@pytest.fixture(scope="module")
def monitors() -> Iterator[dict[str, FakeMonitor]]:
    with running_monitor() as staging, running_monitor() as production:
        yield {"staging": staging, "production": production}


@pytest.fixture
def new_swarms(site: Site, monitors: Mapping[str, FakeMonitor]) -> TwoSwarms:
    return healthy_swarms(site, monitors)


@pytest.fixture(scope="module")
def first_night(tmp_path_factory, ansible, monitors) -> tuple[TwoSwarms, Checkpoint]:
    """Limited runs have given each swarm an escrowed key, an archive and a recovery point."""
    swarms = healthy_swarms(Site(tmp_path_factory.mktemp("night"), ansible), monitors)
    swarms.configure(VALUES)
    keep_key = {"rotate_unlock_key_policy": "never", "rotate_unlock_key_autolock": "unchanged"}
    for playbook, options in (("rotate_unlock_key", keep_key), ("backup", {}), ("backup_data", {})):
        for run in swarms.record(playbook, options, GROUPS).runs:
            assert run.status == 0, ending_of(run)
    return swarms, Checkpoint(swarms.site, "night")


@pytest.fixture
def backed_up_swarms(first_night: tuple[TwoSwarms, Checkpoint]) -> TwoSwarms:
    swarms, checkpoint = first_night
    checkpoint.restore()
    return swarms


def healthy_swarms(site: Site, monitors: Mapping[str, FakeMonitor]) -> TwoSwarms:
    swarm_with_data(site)
    site.world.swarms[RED]["key"] = KEY
    return TwoSwarms(site, monitors)


def ending_of(run: Run) -> str:
    """Return the exit status, with the message of the last failed task."""
    messages = [line for line in run.output.splitlines() if line.startswith(("fatal:", "failed:", "ERROR", "[ERROR]"))]
    return " ".join([f"exit status {run.status}", *messages[-1:]])


def differences(limited: RunRecord, joint: RunRecord, first: str, ignored: tuple[str, ...] = ()) -> list[str]:
    """Describe how a joint run differs from the limited ones.

    It may inspect a host more often, because some inspections that one swarm needs cover the whole play.
    """
    lines = []
    (run,) = joint.runs
    if run.status != max(each.status for each in limited.runs):
        lines.append(f"{first} first: {ending_of(run)}")
    for subject in sorted({*limited.facts, *joint.facts}.difference(ignored)):
        changes = describe_changes(limited.facts[subject], joint.facts[subject])
        lines += [f"{first} first, {subject}: {change}" for change in changes if change != "+ swarm_info"]
    return lines


def words_of(reasons: Mapping[str, str]) -> list[str]:
    return " ".join(reasons.values()).split()


def test_every_playbook_is_compared_or_has_a_reason() -> None:
    assert sorted([*ON_EVERY_SWARM, *ON_ONE_SWARM, *words_of(NOT_COMPARED)]) == sorted(CASES)


def test_every_setting_differs_between_the_swarms_or_has_a_reason() -> None:
    specified = {name for role in ("swarm", *ON_EVERY_SWARM, *ON_ONE_SWARM) for name in settings_of(role)}
    differing = {
        name
        for values in (VALUES, *VARIANTS.values())
        for name, (staging, production) in values.items()
        if staging != production or str(staging).startswith(("CONTROLLER", "MONITOR"))
    }
    assert sorted([*differing, *words_of(WITHOUT_VALUE)]) == sorted(specified)


@pytest.mark.parametrize(
    "case",
    [
        pytest.param(case, marks=pytest.mark.slow if case in SAMPLE else pytest.mark.thorough)
        for case in (*ON_EVERY_SWARM, *VARIANTS, *(f"{playbook}-defaults" for playbook in WITH_OPTIONAL_STEPS))
        if case not in NEED_A_LIMIT
    ],
)
def test_each_swarm_gets_what_a_limited_run_does(request: pytest.FixtureRequest, case: str) -> None:
    playbook, dummy, variant = case.partition("-")
    swarms = request.getfixturevalue("backed_up_swarms" if playbook in READ_BACKUPS else "new_swarms")
    site = swarms.site
    swarms.configure(VALUES | VARIANTS.get(case, {}), staging_keeps_defaults=variant == "defaults")
    if playbook == "unlock":
        for name in ("b1", "m1", "m2", "m3"):
            site.world.hosts[name]["locked"] = True
    if variant in ("exposed", "remedy"):
        site.world.stop("m3")
    start = Checkpoint(site, case)

    limited = swarms.record(playbook, ON_EVERY_SWARM[playbook], GROUPS)
    staging, production = limited.runs
    assert bool(staging.status) == (case in STAGING_FAILS), ending_of(staging)
    assert production.status == 0, ending_of(production)
    assert limited.facts["calls of b1"] and limited.facts["calls of m1"]

    found = []
    for first, joint in swarms.joint_runs(start, playbook, ON_EVERY_SWARM[playbook]):
        found += differences(limited, joint, first)
    if variant == "remedy":  # a repair ends with a second check of every swarm
        found = [line for line in found if not line.endswith(("b1: + swarm_unlock_key", "b1: + swarm_backup_info"))]
    assert not found, "\n".join(found)


@pytest.mark.thorough
@pytest.mark.parametrize("case", NEED_A_LIMIT)
def test_work_that_takes_only_one_swarm_asks_for_a_limit(backed_up_swarms: TwoSwarms, case: str) -> None:
    playbook = case.partition("-")[0]
    site = backed_up_swarms.site
    backed_up_swarms.configure(VALUES | VARIANTS[case])
    before = site.everything()
    for first, joint in backed_up_swarms.joint_runs(Checkpoint(site, case), playbook, ON_EVERY_SWARM[playbook]):
        (run,) = joint.runs
        assert run.status and "--limit" in ending_of(run), f"{first} first: {ending_of(run)}"
        assert site.everything() == before


@pytest.mark.thorough
@pytest.mark.parametrize("playbook", ON_ONE_SWARM)
def test_work_on_one_swarm_takes_no_setting_from_another(site: Site, monitors, playbook: str) -> None:
    """Fencing refuses a limit that excludes a manager. In the reference run, all hosts have production's settings instead."""
    case = CASES[playbook](site)
    swarms = TwoSwarms(site, monitors)
    swarms.configure(VALUES)
    start = Checkpoint(site, "start")

    (site.world.folder / "group_vars/staging.json").unlink()
    (site.world.folder / "group_vars/production.json").rename(site.world.folder / "group_vars/all.json")
    reference = swarms.record(playbook, case.options, ("",))
    assert reference.runs[0].status == 0 and case.done(), ending_of(reference.runs[0])

    found = []
    for first, joint in swarms.joint_runs(start, playbook, case.options):
        found += differences(reference, joint, first, ignored=tuple(f"calls of {host}" for host in STAGING_HOSTS))
    assert not found, "\n".join(found)
