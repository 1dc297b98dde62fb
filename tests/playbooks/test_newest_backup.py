# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore finds its backup and its host by itself, and says who will join. The tests paste what it prints."""

from __future__ import annotations

import itertools
import json
import re
import shlex
import shutil

import pytest
from cases import BLUE, RED

pytestmark = pytest.mark.thorough

MANAGERS = ["m1", "m2", "m3"]
OLD = "20200101T000000Z"
NEW = "20200102T000000Z"


@pytest.fixture
def copies(site):
    """A swarm, and the directory on the controller to which its inventory sends archives."""
    site.world.add_swarm(RED, MANAGERS, ["w1"])
    directory = site.controller / "copies"
    directory.mkdir()
    configure(site, swarm_copies=[str(directory)])
    return directory


def configure(site, **variables):
    group = site.groups.setdefault("site", {"hosts": dict.fromkeys(site.world.hosts), "vars": {}})
    group["vars"].update(variables)


def store(site, manager, directory, time):
    """Make an archive of a manager with this date in its name, and leave it only in the directory."""
    archive = site.add_archive(manager)
    directory.mkdir(parents=True, exist_ok=True)
    target = directory / re.sub(r"\d{8}T\d{6}Z", time, archive.name)
    shutil.move(archive, target)
    return target


def lose(site, *hosts):
    for host in hosts or list(site.world.hosts):
        site.world.lose(host)


def printed(run, introduction):
    """The playbook and the variables of the command that follows some words."""
    assert introduction in run.output, run.output
    command = re.search(r"ansible-playbook [^\n\"]*", run.output.partition(introduction)[2])[0]
    words = shlex.split(command.rstrip("."))
    playbook = next(word for word in words if word.startswith("quorate.swarm.")).rpartition(".")[2]
    variables = [value for option, value in itertools.pairwise(words) if option == "-e" and not value.startswith("@")]
    return playbook, *variables


def confirm(site, plan):
    run = site.play(*printed(plan, "To carry out the plan"))
    assert run.status == 0, run.output
    return run


def restored_on(site):
    return [host for host, facts in site.world.hosts.items() if facts.get("origin")]


def joins_of(plan):
    """The role of each host that joins, by the table of a plan."""
    return dict(re.findall(r"(?m)^  (\w+) .* joins as a (\w+)$", plan.output))


def test_the_inventory_suffices_for_the_newest_archive(site, copies):
    store(site, "m1", copies, OLD)
    newest = store(site, "m3", copies, NEW)
    lose(site)
    plan = site.play("restore")
    assert not any(facts["cluster"] for facts in site.world.hosts.values())
    assert printed(plan, "To carry out") == ("restore", f"swarm_archive={newest}", "restore_confirmed=true")
    assert joins_of(plan) == {"m1": "manager", "m2": "manager", "w1": "worker"}
    assert "WARNING: the backup" not in plan.output and "could not be read" not in plan.output
    confirm(site, plan)
    assert restored_on(site) == ["m3"]
    assert {facts["cluster"] for facts in site.world.hosts.values()} == {RED}


def test_a_manager_may_have_the_newest_archive(site, copies):
    store(site, "m1", copies, OLD)
    kept = store(site, "m2", site.controller / "aside", NEW)
    lose(site)
    directory = site.world.root("m3") / "var/backups/quorate-swarm"
    directory.mkdir(parents=True, exist_ok=True)
    shutil.move(kept, directory)
    plan = site.play("restore")
    assert "swarm_archive_on=m3" in printed(plan, "To carry out")
    confirm(site, plan)
    assert restored_on(site) == ["m2"]


def test_a_confirmed_run_chooses_no_backup(site, copies):
    store(site, "m1", copies, OLD)
    lose(site)
    run = site.play("restore", "restore_confirmed=true")
    assert run.status == 2 and "no archive is named" in run.output, run.output
    assert not restored_on(site)


def test_places_that_cannot_be_read_are_named(site, copies):
    store(site, "m1", copies, OLD)
    configure(site, swarm_copies=[str(copies), "/unmounted", {"host": "w1", "directory": "/srv/archives"}])
    lose(site)
    site.world.hosts["w1"]["unreachable"] = "no route"
    plan = site.play("restore").output.partition("The plan needs your confirmation")[2]
    assert "WARNING: /unmounted on the controller has no archives" in plan
    assert "WARNING: /srv/archives on w1 could not be read" in plan


def test_without_any_backup_the_refusal_says_where_it_has_looked(site, copies):
    lose(site)
    run = site.play("restore")
    assert run.status == 2 and f"has a backup. {copies} on the controller has no archives" in run.output, run.output


def test_a_manager_that_is_not_replaced_must_be_declared_lost(site, copies):
    store(site, "m1", copies, OLD)
    lose(site)
    site.world.hosts["m3"]["unreachable"] = "no route"
    refusal = site.play("restore")
    assert "To carry out" not in refusal.output
    command = printed(refusal, "print the plan, run")
    assert command == ("restore", "restore_lost_managers=m3")
    plan = site.play(*command)
    assert "on m3 could not be read" in plan.output
    assert joins_of(plan) == {"m2": "manager", "w1": "worker"}
    confirm(site, plan)
    assert site.world.hosts["m2"]["cluster"] == RED


def test_a_host_that_replaces_a_lost_manager_is_named_as_joining(site, copies):
    store(site, "m1", copies, OLD)
    lose(site)
    plan = site.play("restore", "restore_lost_managers=m2,m3")
    assert joins_of(plan) == {"m2": "manager", "m3": "manager", "w1": "worker"}, plan.output
    confirm(site, plan)
    assert site.world.hosts["m3"]["cluster"] == RED


def test_the_completion_of_a_restore_warns_of_hosts_without_a_node(site, copies):
    site.world.add_swarm(BLUE, ["b1"])
    store(site, "b1", copies, OLD)
    lose(site, *MANAGERS, "w1")
    assert "WARNING: the backup has no node for m1, m2, m3, w1" in site.play("restore").output


def test_a_destination_is_listed_within_a_time_limit(site, copies):
    store(site, "m1", copies, OLD)
    offsite = {"host": "localhost", "repository": f"local:{site.controller}/gone", "password": "x", "timeout": 7200}
    configure(site, swarm_copies=[str(copies), offsite])
    assert site.play("history", "--limit=m1", "swarm_archive=latest").status == 0
    calls = map(json.loads, (site.world.folder / "all_calls").read_text().splitlines())
    assert [options["timeout"] for dummy, dummy, options in calls if options.get("repository")] == [90]


def test_two_swarms_in_one_place_are_refused(site, copies):
    site.world.add_swarm(BLUE, ["b1"])
    store(site, "m1", copies, OLD)
    store(site, "b1", copies, NEW)
    lose(site)
    for arguments in ([], ["swarm_archive=latest"]):
        run = site.play("restore", *arguments)
        assert run.status == 2 and "'latest' is ambiguous" in run.output, run.output
    plan = site.play("restore", f"swarm_archive_cluster_id={RED}")
    assert "WARNING: the backup has no node for b1" in plan.output, plan.output


def test_latest_turns_to_the_destinations(site, copies):
    store(site, "m2", copies, OLD)
    lose(site)
    run = site.play("restore", "swarm_archive=latest", "restore_confirmed=true")
    assert run.status == 0 and restored_on(site) == ["m2"], run.output


def test_latest_stays_with_the_usual_place_and_names_a_newer_archive(site, copies):
    usual = site.controller / "usual"
    store(site, "m1", usual, OLD)
    newer = store(site, "m2", copies, NEW)
    lose(site)
    run = site.play("restore", "swarm_archive=latest", f"swarm_backup_directory={usual}", "restore_confirmed=true")
    assert run.status == 0 and restored_on(site) == ["m1"], run.output
    assert re.search(f"WARNING: 'latest' is not the newest.*-e swarm_archive={newer}", run.output)


def test_latest_needs_no_usable_destinations(site, copies):
    usual = site.controller / "usual"
    store(site, "m1", usual, OLD)
    configure(site, swarm_copies=[{"colour": "red"}])
    run = site.play("history", "--limit=m1", "swarm_archive=latest", f"swarm_backup_directory={usual}")
    assert run.status == 0, run.output


def test_other_playbooks_find_an_archive_in_a_destination_but_a_verification_does_not(site, copies):
    archive = store(site, "m1", copies, OLD)
    for wanted in ("latest", archive.name):
        run = site.play("history", "--limit=m1", f"swarm_archive={wanted}")
        assert run.status == 0 and archive.name in run.output, run.output
    assert site.play("verify_backup", "verify_backup_host=m2", "swarm_archive=latest").status == 2


@pytest.mark.parametrize("has_groups", [True, False])
def test_a_limit_to_one_swarm_is_answered_with_its_groups(site, copies, has_groups):
    site.world.add_swarm(BLUE, ["b1"], ["b2"])
    archive = store(site, "m1", copies, OLD)
    lose(site)
    groups = {"own_managers": {"hosts": dict.fromkeys(MANAGERS)}, "own_workers": {"hosts": {"w1": None}}}
    site.groups.update(groups if has_groups else {})
    options = ("--limit=m1,m2,m3,w1", f"swarm_archive={archive}", "restore_confirmed=true")
    refusal = site.play("restore", *options)
    assert refusal.status == 2 and "without --limit" not in refusal.output and not restored_on(site)
    assert ("put m1, m2, m3 into a new inventory group own_managers" in refusal.output) != has_groups
    site.groups.update(groups)
    run = site.play("restore", *options, *set(re.findall(r"-e (swarm_\w+_group=\w+)", refusal.output)))
    assert run.status == 0, run.output
    assert [host for host, facts in site.world.hosts.items() if not facts["cluster"]] == ["b1", "b2"]


def test_a_quorum_recovery_names_its_joins_and_the_groups_of_each_swarm(site, copies):
    site.world.add_swarm(BLUE, ["b1"], ["b2"])
    lose(site, "m2", "m3", "w1")
    site.groups["red"] = {"hosts": dict.fromkeys(MANAGERS)}
    site.groups["red_workers"] = {"hosts": {"w1": None}}
    refusal = site.play("recover_quorum")
    remedy = re.search(f"To recover swarm {RED}, add -e (\\S+) -e (\\w+=\\w+)", refusal.output)
    assert remedy, refusal.output
    plan = site.play("recover_quorum", *remedy.groups())
    assert joins_of(plan) == {"m2": "manager", "m3": "manager", "w1": "worker"}, plan.output
