# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook of the collection, done in the ways in which operators do it."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from ansible.module_utils.common.yaml import yaml_load
from cases import CASES
from simulated_site import KILLED, Site

ROOT = Path(__file__).parent.parent.parent

each_playbook = pytest.mark.parametrize("playbook", CASES)


def verdict_of(output: str) -> str:
    """The lines before the recap. If skipped tasks are hidden, Ansible names a task only after it has printed them."""
    ending = re.search(
        r"\n((?:(?!TASK |ok: |changed: |included: ).+\n)*)\nTASK \[Print the verdict.*\nok: .*\n\nPLAY RECAP", output
    )
    return ending[1] if ending else ""


def test_every_playbook_has_a_case() -> None:
    assert sorted(path.stem for path in ROOT.glob("playbooks/*.yml")) == sorted(CASES)


@each_playbook
def test_it_does_its_work(site: Site, playbook: str) -> None:
    """With all numbers and switches as texts, as "-e name=value" makes them; nothing in check mode, and once only."""
    case = CASES[playbook](site)
    texts = numbers_and_switches(playbook, case.options)
    before = site.everything()
    run = site.play(playbook, "--check", *texts, **case.options)
    assert run.status == 0, run.output
    assert site.everything() == before
    run = site.play(playbook, *texts, **case.options)
    assert run.status == 0, run.output
    assert case.done(), run.output
    assert verdict_of(run.output), run.output
    after = site.everything()
    run = site.play(playbook, *texts, **case.options)
    assert run.status == 0, run.output
    assert verdict_of(run.output), run.output
    assert site.everything() == after or case.repeats


@pytest.mark.slow
@pytest.mark.parametrize(
    "playbook",
    [
        "bring_back",
        "maintain",
        "move_manager",
        "recover_quorum",
        "rejoin_manager",
        "remove_node",
        "remove_points",
        "renew_trust",
        "repair",
        "replay",
        "restore",
        "restore_data",
    ],
)
def test_it_does_nothing_until_it_is_confirmed(site: Site, playbook: str) -> None:
    """The command line gives a text, and every text that is not empty is true for Jinja."""
    case = CASES[playbook](site)
    before = site.everything()
    run = site.play(playbook, f"{playbook}_confirmed=no", **case.options)
    assert run.status != 0
    assert f"Set {playbook}_confirmed to true to do it" in " ".join(run.output.split())
    assert site.everything() == before


@pytest.mark.thorough
@pytest.mark.parametrize("trouble", ["unreachable", "fails"])
@each_playbook
def test_it_says_what_is_wrong_with_a_host(site: Site, playbook: str, trouble: str) -> None:
    """Or does its work without that host. When the host is repaired, the next run does the rest."""
    case = CASES[playbook](site)
    site.world.hosts["m1"][trouble] = "the cable is cut"
    run = site.play(playbook, **case.options)
    assert case.done() or "the cable is cut" in run.output
    assert case.done() or run.status != 0 or "host m1: skipped" in run.output
    site.world.hosts["m1"][trouble] = ""
    run = site.play(playbook, **case.options)
    assert run.status == 0, run.output
    assert case.done(), run.output


@pytest.mark.thorough
@each_playbook
def test_it_shows_no_secret(site: Site, playbook: str) -> None:
    """Site.play() looks for keys and tokens in all results and in what is printed, here with -vvvv and where a host fails."""
    case = CASES[playbook](site)
    site.play(playbook, "-vvvv", **case.options)
    assert case.done()
    site.world.hosts["m1"]["fails"] = "the cable is cut"
    site.play(playbook, "-vvvv", **case.options)


@pytest.mark.thorough
@each_playbook
def test_it_works_on_some_hosts_or_says_why_not(site: Site, playbook: str) -> None:
    """And whatever it has done there, a run on all hosts does the rest."""
    case = CASES[playbook](site)
    site.play(playbook, "--limit=m2", **case.options)
    run = site.play(playbook, **case.options)
    assert run.status == 0, run.output
    assert case.done(), run.output


@pytest.mark.thorough
@each_playbook
def test_it_goes_on_after_it_was_killed(site: Site, playbook: str) -> None:
    """After one change, then after two more, and so on."""
    case = CASES[playbook](site)
    for changes in range(1, 20):
        site.world.kill_at = site.world.changes + changes
        run = site.play(playbook, **case.options)
        if run.status != KILLED:
            break
    assert run.status == 0, run.output
    assert case.done(), run.output


def numbers_and_switches(playbook: str, given: Mapping[str, Any]) -> list[str]:
    """All options of the role of a playbook, and of those that help it, that are a number or a switch."""
    texts = {}
    for role in (ROOT / "roles").iterdir():
        if role.name != playbook and (ROOT / f"playbooks/{role.name}.yml").exists():
            continue
        entries = yaml_load((role / "meta/argument_specs.yml").read_text())["argument_specs"].values()
        for name, option in ((name, option) for entry in entries for name, option in entry["options"].items()):
            value = given.get(name, option.get("default"))
            if value is None:
                continue
            if option["type"] in ("int", "float"):
                texts[name] = str(value)
            elif option["type"] == "bool":
                texts[name] = "yes" if value else "no"
    return [f"{name}={text}" for name, text in texts.items()]
