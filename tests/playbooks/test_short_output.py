# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an operator reads of a backup, a check and a plan, in a swarm whose host names differ from the inventory's."""

from __future__ import annotations

import re
import shlex
from typing import Any

import pytest
from cases import CASES, RED, swarm_with_data
from simulated_site import Run, Site

pytestmark = pytest.mark.slow

#: A command, one word, or one clause with a long path or file name.
UNBREAKABLE = re.compile(r" +(ansible-playbook |\S+$|(?!.*[.,:] ).*\S{60})")


def sixteen_services(site: Site) -> dict[str, Any]:
    """Each has a volume, and one is not selected. Returns the variables, with a secondary repository."""
    site.callback = "quorate.swarm.summary"
    repository = swarm_with_data(site)["swarm_data_repository"]
    swarm, hosts = site.world.swarms[RED], list(site.world.hosts.values())
    swarm["applications"] = {}
    for number, host in enumerate(hosts):
        host["hostname"] = swarm["nodes"][host["node"]]["hostname"] = f"vm-{number}"
        host["data"] = {}
    for number in range(16):
        host, volume = hosts[number % 4], f"data{number:02}"
        host["data"][volume] = "content"
        swarm["applications"][f"app{number:02}"] = {
            "source": volume,
            "labels": {"quorate.swarm.backup": "true"} if number else {},
            "slots": [host["node"]],
            "constraints": [f"node.id=={host['node']}"],
        }
    second = {**repository, "repository": f"local:{site.controller}/second", "name": "second"}
    tolerant = {"swarm_data_select": [], "swarm_require_readiness": False}
    return {"swarm_data_repository": repository, "swarm_data_copies": [second], **tolerant}


def screen(run: Run, status: int = 0) -> list[str]:
    """The lines of a run. They have no host name, and only commands and long paths exceed 120 columns."""
    assert run.status == status, run.output
    output = run.output
    lines = output.splitlines()
    assert "vm-" not in output, output
    assert not [line for line in lines if len(line) > 120 and not UNBREAKABLE.match(line)], output
    return lines


def test_a_nightly_backup_fits_on_one_screen(site: Site) -> None:
    options = sixteen_services(site)
    first = " ".join(" ".join(screen(site.play("backup_data", **options))).split())
    assert "app00 will not return: volume data00 of m1 is not backed up (not selected)" in first
    assert first.count("needs its password") == first.count("Recovery sheet:") == 2

    site.world.hosts["m2"]["data"]["fresh"] = "content"
    fresh = {"source": "fresh", "labels": {}, "slots": [site.world.hosts["m2"]["node"]]}
    site.world.swarms[RED]["applications"]["fresh"] = fresh
    lines = screen(site.play("backup_data", swarm_accepted_findings=["recovery_gap:app00"], **options))
    text = "\n".join(lines)
    assert len(lines) <= 24, text
    assert all(text.count(f"data{number:02}") <= 1 for number in range(16))
    assert "  NODE  DATA       SIZE  METHOD\n  m1    3 volumes  21 B  3 paused\n" in text
    assert [line for line in lines if re.search("kipped|its password|sheet|app00", line)] == []
    assert (
        "  If all hosts were lost, 15 of 17 services would return" in text and "WARNING: fresh will not return" in text
    )
    assert "] Finished.\nThe swarm was backed up as the complete recovery point " in text
    assert lines[-1].endswith(" quorate.swarm.list_backups")


@pytest.mark.thorough
def test_verbosity_shows_every_volume_and_reminder(site: Site) -> None:
    options = sixteen_services(site)
    site.add_recovery_point(options)
    text = " ".join(site.play("backup_data", "-v", **options).output.split())
    assert all(text.count(f"volume data{number:02} ") == 1 for number in range(1, 16)), text
    assert "Skipped volume data00 on m1" in text
    assert text.count("needs its password") == 2


@pytest.mark.thorough
def test_reports_end_with_their_verdict_and_problems(site: Site) -> None:
    options = sixteen_services(site)
    site.add_recovery_point(options)
    assert screen(site.play("list_backups", **options))[-1] == "Found 1 recovery point and 0 archives."

    lines = screen(site.play("health", "health_fault_tolerance=2", **options), status=2)
    before, dummy, ending = "\n".join(lines).partition("] Failed.\n")
    assert "15 volumes backed up" in before and "data01" not in before
    assert ending.startswith("The swarm has 1 error")
    assert ending.count("ERROR") == 1 and ending.endswith("health_fault_tolerance=1")

    site.world.hosts["w1"]["unreachable"] = "it is off"
    ending = "\n".join(screen(site.play("backup_data", **options), status=2)).partition("] Failed.\n")[2]
    assert ending.startswith("The swarm was backed up only in part, as the INCOMPLETE recovery point")
    assert "w1" in ending.partition("\nERROR: ")[2] and "list_backups" not in ending


@pytest.mark.thorough
def test_a_node_keeps_its_name_while_a_fresh_host_replaces_it(site: Site) -> None:
    options = sixteen_services(site)
    site.add_recovery_point(options)
    for number, name in enumerate(list(site.world.hosts)):
        site.world.lose(name)
        site.world.hosts[name]["hostname"] = f"vm-{number}"
    run = site.play("restore", "swarm_recovery_point=latest", "restore_confirmed=true", **options)
    assert re.search(r"(?m)^  w1 +in no swarm +joins as a worker", "\n".join(screen(run))), run.output
    assert "\nThe swarm was restored from recovery point " in run.output
    assert "Hosts that replace the node of the same name: m1, m2, m3, w1" in run.output


@pytest.mark.parametrize("callback", ["quorate.swarm.summary", pytest.param("default", marks=pytest.mark.thorough)])
def test_the_printed_command_confirms_the_plan(site: Site, callback: str) -> None:
    site.callback, case = callback, CASES["move_data"](site)
    run = site.play("move_data", "move_data=service/db", "move_data_target=m2")
    assert run.status == 2 and not case.done()
    (command,) = re.findall(r"To carry out the plan:\s+(ansible-playbook -i .*)", run.output)
    if callback == "default":
        assert "it is no error" in run.output
    else:
        assert run.output.endswith(f"{command}\n") and not re.search("(?i)error|fatal|failed", run.output)
    arguments = shlex.split(command.partition(" quorate.swarm.move_data ")[2].replace("-e ", "--extra-vars="))
    run = site.play("move_data", *arguments)
    assert run.status == 0 and case.done(), run.output
