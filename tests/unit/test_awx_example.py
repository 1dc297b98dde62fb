# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What docs/examples/awx asks people for has to be what the roles take."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.swarm.tests.unit.documented import parse_yaml

COLLECTION = Path(__file__).resolve().parents[2]
EXAMPLE = COLLECTION / "docs" / "examples" / "awx"


def load(path: Path) -> Any:
    return parse_yaml(path.read_text(encoding="utf-8"))


SURVEYS: dict[str, list[dict[str, Any]]] = load(EXAMPLE / "controller" / "surveys.yml")["swarm_surveys"]
SETTINGS = load(EXAMPLE / "controller" / "settings.yml")
OPERATIONS = {job.get("survey"): Path(job["playbook"]).stem for job in SETTINGS["swarm_job_templates"]}
QUESTIONS = [(OPERATIONS[survey], question) for survey, questions in SURVEYS.items() for question in questions]


def options_of(role: str) -> Any:
    entry_points = load(COLLECTION / "roles" / role / "meta" / "argument_specs.yml")["argument_specs"]
    return {name: option for entry in entry_points.values() for name, option in entry["options"].items()}


@pytest.mark.parametrize(("operation", "question"), QUESTIONS)
def test_a_question_is_about_an_option(operation: str, question: dict[str, Any]) -> None:
    option = {**options_of("swarm"), **options_of(operation)}[question["variable"]]
    if option["type"] == "bool":
        assert question["choices"] == ["false", "true"]
    elif question["type"] == "multiplechoice":
        assert set(question["choices"]) <= set(option["choices"])
    elif question["type"] == "integer":
        assert option["type"] in ("int", "float", "raw")
        default = option.get("default")
        assert not isinstance(default, (int, float)) or question["min"] <= default <= question["max"]
    else:
        assert option["type"] in ("str", "list", "path", "dict", "raw")


@pytest.mark.parametrize(("operation", "question"), QUESTIONS)
def test_only_a_confirmation_overrides_the_inventory_unasked(operation: str, question: dict[str, Any]) -> None:
    is_confirmation = question["variable"] == f"{operation}_confirmed"
    assert (question["required"], question.get("default")) == ((True, "false") if is_confirmation else (False, None))


def test_what_runs_by_itself_asks_nothing() -> None:
    nodes = SETTINGS["swarm_workflow"] + SETTINGS["swarm_rotation_workflow"]
    started = {node["unified_job_template"]["name"] for node in nodes}
    started |= {workflow["job"] for workflow in SETTINGS["swarm_notifying_workflows"]}
    surveys = {job.get("survey") for job in SETTINGS["swarm_job_templates"] if job["name"] in started} - {None}
    assert surveys == {"health", "backup", "rotate_unlock_key", "backup_data", "verify_data"}
    assert [question["variable"] for survey in surveys for question in SURVEYS[survey] if question["required"]] == []


def test_no_schedule_starts_a_job_outside_a_workflow() -> None:
    """Nobody would be told of its failure."""
    jobs = {job["name"] for job in SETTINGS["swarm_job_templates"]}
    assert [schedule["name"] for schedule in SETTINGS["swarm_schedules"] if schedule["of"] in jobs] == []


def test_a_job_on_localhost_takes_no_limit() -> None:
    """Its play would be skipped, and the job would succeed."""
    for job in SETTINGS["swarm_job_templates"]:
        (play,) = load(EXAMPLE / job["playbook"])
        assert job.get("takes_limit", True) is (play.get("hosts") != "localhost"), job["name"]


def test_a_job_template_has_a_file_that_awx_finds() -> None:
    """AWX takes a file for a playbook that has such a line (awx/main/utils/ansible.py)."""
    for job in SETTINGS["swarm_job_templates"]:
        text = (EXAMPLE / job["playbook"]).read_text(encoding="utf-8")
        assert re.search(r"^\s*-?\s*(hosts|(ansible\.builtin\.)?import_playbook):", text, re.MULTILINE)


def test_a_file_imports_the_playbook_of_its_name() -> None:
    for path in EXAMPLE.glob("*.yml"):
        imported = re.findall(r"import_playbook: quorate\.swarm\.(\w+)", path.read_text(encoding="utf-8"))
        assert imported == (
            [] if path.stem in ("notify", "migrate_escrow", "transfer_escrow", "execution-environment") else [path.stem]
        )
        assert all((COLLECTION / "playbooks" / f"{name}.yml").exists() for name in imported)
