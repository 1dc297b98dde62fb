# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every role in the shapes of other people's plays: it does what our playbook does, or refuses and names the keyword.

The tests of a role share one world and one run of its playbook. A run covers two shapes where that hides nothing.
"""

from __future__ import annotations

import functools
import itertools

import pytest
from ansible.module_utils.common.yaml import yaml_load
from cases import CASES
from own_plays import ROOT, Checkpoint, effect_of, role_task, write_play, write_role
from simulated_site import Site

pytestmark = pytest.mark.thorough

#: The role whose cases run in CI.
SAMPLE = "recover_quorum"
SHARED = {"swarm_managers_group": "managers", "swarm_workers_group": "workers", "swarm_engine_service": "moby"}
SECOND_CALL = {"swarm_engine_service": "dockerd", "swarm_wait_timeout": 77}
#: Their playbook runs on the host ROLE_host.
ON_NAMED_HOST = ("copy_archive", "schedule", "verify_backup")
#: They do what they can on the hosts that they have, and then fail for the others.
PARTLY_USEFUL = ("backup_data", "health", "unlock")


@functools.cache
def empty_answers():
    """An empty answer is "", or None if a template yields nothing. Each run has both."""
    names = set()
    for path in ROOT.glob("roles/*/meta/argument_specs.yml"):
        for entry_point in yaml_load(path.read_text())["argument_specs"].values():
            names.update(entry_point["options"])
    names -= {"backup_keep", "report_title", "swarm_archive_on", "swarm_zone_label"}  # empty has a meaning for these
    names -= {"swarm_backup_password"}  # it has no default
    return dict(zip(sorted(names), itertools.cycle([None, ""])))


class Trial:
    """The case of one role, in an inventory with other group names."""

    def __init__(self, site, role):
        self.site = site
        self.role = role
        self.case = CASES[role](site)
        self.options = {**SHARED, **self.case.options}
        for host in site.world.hosts.values():
            host["group"] = host["group"].removeprefix("swarm_")
        has_workers = "workers=true" in (ROOT / f"playbooks/{role}.yml").read_text()
        self.hosts = "managers:workers" if has_workers else "managers"
        if role in ON_NAMED_HOST:
            self.hosts = self.options[f"{role}_host"]
        self.before = site.everything()
        self.start = Checkpoint(site, "start")

    @functools.cached_property
    def baseline(self):
        """The effect of our playbook. It gets an empty answer for every other option, which must change nothing."""
        effect = effect_of(self.site, self.role, empty_answers() | self.options)
        assert not effect.has_failed and self.case.done(), effect.output
        self.end = Checkpoint(self.site, "end")
        self.start.restore()
        return effect

    def run(self, hosts="", **keywords):
        return effect_of(self.site, write_play(self.site, hosts or self.hosts, **keywords))

    @functools.cached_property
    def limited(self):
        """The effect of our playbook on the first manager only."""
        self.start.restore()
        return effect_of(self.site, self.role, self.options, "--limit=m1")

    def switch_off(self, name):
        """One host stays up, because Ansible ends a play without hosts before any role begins."""
        hosts = self.site.world.hosts
        hosts[name]["unreachable"] = "it is off"
        if all(host.get("unreachable") for host in hosts.values()):
            hosts["m1"]["unreachable"] = ""

    def require_refusal(self, effect, keyword):
        assert effect.has_failed and f"'{keyword}'" in effect.output.partition("fatal: ")[2], effect.output
        assert self.site.everything() == self.before, effect.output


@pytest.fixture(
    scope="module", params=[pytest.param(role, marks=[] if role == SAMPLE else pytest.mark.thorough) for role in CASES]
)
def shared_trial(request, tmp_path_factory, ansible):
    return Trial(Site(tmp_path_factory.mktemp("site"), ansible), request.param)


@pytest.fixture
def trial(shared_trial):
    shared_trial.start.restore()
    return shared_trial


def test_included_by_a_wrapper_with_all_settings_in_its_defaults(trial):
    expected = trial.baseline
    write_role(trial.site, "wrapper", defaults=trial.options, tasks=[role_task("include_role", trial.role)])
    effect = trial.run(roles=["wrapper"])
    assert effect == expected, effect.output


@pytest.mark.thorough
def test_as_a_dependency_and_then_in_roles_with_other_settings(trial):
    first = trial.baseline
    trial.end.restore()
    # A file with permissions, even empty ones, is not repeated. So printed commands spell out the settings in all runs.
    second = effect_of(trial.site, trial.role, empty_answers() | trial.options | SECOND_CALL)
    trial.start.restore()
    name = f"quorate.swarm.{trial.role}"
    write_role(trial.site, "dependent", defaults=trial.options, meta={"dependencies": [name]})
    effect = trial.run(roles=["dependent", {"role": name, "vars": trial.options | SECOND_CALL}])
    assert (effect.has_failed, effect.state, effect.files) == (False, second.state, second.files), effect.output
    assert effect.calls == sorted(first.calls + second.calls)
    assert sorted(effect.report) == sorted(first.report + second.report)


def test_imported_after_fact_gathering_has_lost_a_host(trial):
    dead = "m3" if "m3" in trial.site.world.hosts else "m2"
    options = {**trial.options, f"{trial.role}_lost_managers": [dead]}
    hosts = trial.hosts
    if trial.role in ON_NAMED_HOST:
        hosts = options[f"{trial.role}_host"] = f"{hosts}:{dead}"
    trial.switch_off(dead)
    expected = effect_of(trial.site, trial.role, options)
    trial.start.restore()
    trial.switch_off(dead)
    effect = trial.run(hosts, gather_facts=True, tasks=[role_task("import_role", trial.role, vars=options)])
    assert effect == expected, effect.output


@pytest.mark.parametrize("keyword", ["run_once", "when", "delegate_to"])
def test_a_keyword_that_every_task_inherits(trial, keyword):
    values = {
        "run_once": True,
        "when": "inventory_hostname != ansible_play_hosts_all[0]",
        "delegate_to": "{{ ansible_play_hosts_all[0] }}",
    }
    task = role_task("import_role", trial.role, **{keyword: values[keyword]})
    hosts = f"{trial.hosts}:m3" if trial.role in ON_NAMED_HOST else trial.hosts
    effect = trial.run(hosts, vars=trial.options, tasks=[task])
    if effect.has_failed or not trial.case.done():
        trial.require_refusal(effect, keyword)


@pytest.mark.parametrize("keyword", ["hosts", "run_once", "when"])
def test_only_on_the_first_manager(trial, keyword):
    tasks = {
        "hosts": role_task("import_role", trial.role),
        "run_once": role_task("include_role", trial.role, run_once=True),
        "when": role_task("import_role", trial.role, when="inventory_hostname == ansible_play_hosts_all[0]"),
    }
    hosts = "managers[0]" if keyword == "hosts" else trial.hosts
    if trial.role in ON_NAMED_HOST:
        hosts = trial.hosts if keyword == "hosts" else f"{trial.hosts}:m3"
    effect = trial.run(hosts, vars=trial.options, tasks=[tasks[keyword]])
    if effect.has_failed and trial.role not in PARTLY_USEFUL:
        trial.require_refusal(effect, keyword)
    elif effect.has_failed or not trial.case.done():  # the case has work for other hosts, or for a second swarm
        assert effect == trial.limited, effect.output
        assert f"'{keyword}'" in effect.output or (keyword == "hosts" and not effect.has_failed), effect.output


@pytest.mark.thorough
def test_a_condition_that_is_false_on_every_host(trial):
    effect = trial.run(roles=[{"role": f"quorate.swarm.{trial.role}", "when": False}], hosts="m1")
    assert (effect.has_failed, effect.calls) == (False, []), effect.output
