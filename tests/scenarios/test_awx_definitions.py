# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""docs/examples/awx declares its templates, workflow, surveys and schedules by the modules of awx.awx, against a stand-in
for the API of the Controller."""

from __future__ import annotations

import base64
import json
import shutil
import sys
from collections.abc import Iterator

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from helpers.awx_example import EXAMPLE, SECRETS, configure
from helpers.awx_jobs import Awx
from helpers.controller import Controller, running_controller, survey_problem
from helpers.webhook import webhook

SETTINGS = yaml.safe_load((EXAMPLE / "controller" / "settings.yml").read_text())


@pytest.fixture(scope="module")
def chat():
    with webhook() as server:
        yield server


@pytest.fixture(scope="module")
def declared(chat) -> Iterator[tuple[str, Controller]]:
    with running_controller() as (address, controller):
        organization = controller.named("organizations")["Default"]["id"]
        variables = "---\nhealth_backup_hours: 50\nown: '{{ vault_own }}'\n"
        controller.create(
            "inventories", {"name": "Docker Swarm", "organization": organization, "kind": "", "variables": variables}
        )
        done = configure(address, SWARM_NOTIFY_URL=chat[0])
        assert done.returncode == 0, (done.stdout + done.stderr)[-6000:]
        yield address, controller


def test_job_templates_with_their_surveys_and_credentials(declared: tuple[str, Controller]) -> None:
    controller = declared[1]
    templates = controller.named("job_templates")
    assert set(templates) == {each["name"] for each in SETTINGS["swarm_job_templates"]}
    surveys = yaml.safe_load((EXAMPLE / "controller" / "surveys.yml").read_text())["swarm_surveys"]
    credentials = {entry["id"]: name for name, entry in controller.named("credentials").items()}
    for name, template in templates.items():
        operation = "verify_data" if name == "Swarm verify data" else template["playbook"].removesuffix(".yml")
        assert (EXAMPLE / template["playbook"]).exists()
        assert template["allow_simultaneous"] is False
        assert template["survey_enabled"] is (operation in surveys)
        assert controller.surveys.get(template["url"], {}).get("spec") == surveys.get(operation)
        given = {credentials[each] for each in controller.related[f"{template['url']}credentials/"]}
        assert given >= {"Swarm hosts", "Swarm vault"}, name
        needs_no_keys = name in ("Swarm notify", "Swarm prepare", "Swarm move data")
        assert needs_no_keys or given >= {"Docker Swarm escrow", "Controller"}, name


def test_credential_for_the_unlock_keys(declared: tuple[str, Controller]) -> None:
    """As docs/examples/awx/escrow.py finds it."""
    controller = declared[1]
    kind = controller.named("credential_types")["Docker Swarm escrow"]
    assert [field["id"] for field in kind["inputs"]["fields"]] == ["secret"]
    assert kind["injectors"] == {
        "file": {"template": "{{ secret }}"},
        "env": {"SWARM_ESCROW": "{{ tower.filename }}"},
    }
    assert controller.named("credentials")["Docker Swarm escrow"]["credential_type"] == kind["id"]


def test_the_inventory_keeps_its_own_variables(declared):
    assert json.loads(declared[1].named("inventories")["Docker Swarm"]["variables"]) == {
        "ansible_pipelining": True,
        "swarm_escrow_program": "escrow.py",
        "rotate_unlock_key_policy": "older_than",
        "health_backup_hours": 50,
        "own": "{{ vault_own }}",
    }


def test_workflow(declared: tuple[str, Controller]) -> None:
    controller = declared[1]
    nodes = controller.named("workflow_job_template_nodes")
    names = {node["id"]: name for name, node in nodes.items()}

    def followers(name: str, kind: str) -> list[str]:
        return [names[each] for each in controller.related.get(f"{nodes[name]['url']}{kind}_nodes/", [])]

    assert followers("health", "always") == ["backup"]
    assert followers("backup", "success") == ["verify"]
    assert followers("verify", "success") == ["report"]
    for name in ("health", "backup", "verify", "report", "export"):
        assert followers(name, "failure") == ["notify"]
    templates = {entry["id"]: entry["playbook"] for entry in controller.named("job_templates").values()}
    assert {name: templates[node["unified_job_template"]] for name, node in nodes.items()} == {
        "health": "health.yml",
        "backup": "backup.yml",
        "verify": "verify_backup.yml",
        "report": "report.yml",
        "export": "transfer_escrow.yml",
        "notify": "notify.yml",
        "rotate": "rotate_unlock_key.yml",
        "export new keys": "transfer_escrow.yml",
        "rotation failed": "notify.yml",
        "Swarm health": "health.yml",
        "Swarm health failed": "notify.yml",
        "Swarm backup data": "backup_data.yml",
        "Swarm backup data failed": "notify.yml",
        "Swarm verify data": "verify_backup.yml",
        "Swarm verify data failed": "notify.yml",
    }
    for name in ("Swarm backup data", "Swarm verify data"):
        assert followers(name, "failure") == [f"{name} failed"]


def test_the_verification_of_data_asks_for_data(declared):
    variables = json.loads(declared[1].named("job_templates")["Swarm verify data"]["extra_vars"])
    assert variables == {"verify_backup_data": True}


def test_the_notification_names_a_swarm_without_a_recovery_point(playbook):
    backup = {"swarms": [{"cluster_id": "red", "complete": True}, {"cluster_id": "blue", "complete": False}]}
    with webhook() as (url, posted):
        variables = {"notify_url": url, "quorate_backup_data": backup, "ansible_python_interpreter": sys.executable}
        playbook(None, EXAMPLE / "notify.yml", variables, check_rc=False, inventory="localhost,")
    assert posted == [{"text": "Swarm workflow failed. No complete recovery point was stored for swarm blue"}]


def test_a_failed_backup_fails_the_workflow(declared, playbook):
    backup = {"swarms": [{"good": False, "problem": "the disk is full"}]}
    with webhook() as (url, posted):
        variables = {"notify_url": url, "quorate_backup": backup, "ansible_python_interpreter": sys.executable}
        run = playbook(None, EXAMPLE / "notify.yml", variables, check_rc=False, inventory="localhost,")
    assert posted == [{"text": "Swarm workflow failed. the disk is full"}]
    assert declared[1].workflow_fails({"backup", "notify"} if run.rc else {"backup"})


def test_the_inventory_gets_its_hosts_from_the_project(declared):
    controller = declared[1]
    (source,) = controller.named("inventory_sources").values()
    assert source["inventory"] == controller.named("inventories")["Docker Swarm"]["id"]
    assert (source["source"], source["source_project"]) == ("scm", controller.named("projects")["Docker Swarm"]["id"])
    assert source["update_on_launch"]
    assert yaml.safe_load((EXAMPLE / source["source_path"]).read_text())["swarm_managers"]["hosts"]


def test_schedules(declared: tuple[str, Controller]) -> None:
    controller = declared[1]
    schedules = controller.named("schedules")
    assert set(schedules) == {each["name"] for each in SETTINGS["swarm_schedules"]}
    assert {name for name, schedule in schedules.items() if schedule.get("enabled") is False} == {
        "Swarm data backup every night",
        "Swarm data verification every Sunday",
    }
    workflow = controller.named("workflow_job_templates")["Swarm nightly"]
    assert schedules["Swarm nightly"]["unified_job_template"] == workflow["id"]


def test_a_second_run_changes_nothing(declared: tuple[str, Controller]) -> None:
    address, controller = declared
    before = len(controller.requests)
    done = configure(address)
    assert done.returncode == 0, (done.stdout + done.stderr)[-6000:]
    assert controller.requests[before:] == []
    assert "changed=0 " in done.stdout


@pytest.mark.parametrize(
    ("first", "broken", "cause"),
    [
        (
            "Declare the schedules",
            {"swarm_schedules": [{"name": "x", "of": "Swarm health", "rrule": "RRULE:FREQ=DAILY"}]},
            "not a rule that AWX takes",
        ),
        (
            "Declare the schedules",
            {"swarm_schedules": [{**SETTINGS["swarm_schedules"][0], "name": "x", "of": "Swarm repair"}]},
            "repair_confirmed has no answer",
        ),
        (
            "Declare the job templates",
            {"swarm_job_templates": [{"name": "x", "playbook": "health.yml", "credentials": ["none"]}]},
            "none",
        ),
    ],
)
def test_what_awx_refuses_fails(
    declared: tuple[str, Controller], first: str, broken: dict[str, object], cause: str
) -> None:
    done = configure(declared[0], "--start-at-task", first, "-e", json.dumps(broken))
    assert done.returncode == 2
    assert cause in done.stdout


def test_the_stand_in_refuses_surveys_that_awx_refuses() -> None:
    good = {"question_name": "q", "variable": "v", "type": "multiplechoice", "choices": ["a"], "required": True}
    assert survey_problem({"name": "", "description": "", "spec": [good]}) is None
    changes: list[dict[str, object]] = [
        {"type": "bool"},
        {"default": "b"},
        {"choices": []},
        {"required": "yes"},
        {"variable": None},
    ]
    for bad in changes:
        assert survey_problem({"name": "", "description": "", "spec": [{**good, **bad}]})
    assert survey_problem({"spec": [good]})


@pytest.fixture
def awx(declared, tmp_path):
    """Jobs on an inventory whose only host is this machine, as the destination of exports."""
    host = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
    jobs = Awx(declared[1], tmp_path)
    shutil.rmtree(jobs.project / "inventory/group_vars")
    jobs.import_inventory(json.dumps({"all": {"hosts": {"safe1": host}}}))
    jobs.escrow.update(description="", inputs={})
    return jobs


@pytest.mark.parametrize("schedule", SETTINGS["swarm_schedules"], ids=lambda schedule: schedule["of"])
def test_a_scheduled_failure_under_a_limit_is_reported(awx, chat, schedule, tmp_path):
    chat[1].clear()
    workflow = awx.workflow(schedule["of"], limit="safe1", key_export_path=str(tmp_path / "export"))
    assert workflow.failed
    (message,) = chat[1]
    assert message["text"].startswith(f"{schedule['of']} workflow {workflow.id} failed.")


def test_no_export_or_import_loses_a_key(awx, tmp_path):
    export = tmp_path / "export"
    vault = VaultLib([("swarm", VaultSecret(SECRETS["SWARM_VAULT_PASSWORD"].encode()))])
    keys = ["SWMKEY-1-" + base64.b64encode(letter * 32).decode().rstrip("=") for letter in (b"a", b"b")]

    def keys_in(text):
        return sorted(entry["key"] for entry in json.loads(text)["unlock_keys"])

    assert "has no" in awx.launch("Swarm import escrow", fails=True, key_export_path=str(export)).output
    for key in keys:  # the second credential is that of a new AWX, and lacks the first key
        entry = {"cluster_id": "c" * 25, "key": key, "created": "2026-01-31T02:03:04Z", "retired": None}
        awx.escrow["inputs"] = {"secret": json.dumps({"schema": 1, "unlock_keys": [entry]})}
        awx.launch("Swarm export escrow", key_export_path=str(export))
    assert keys_in(vault.decrypt(export.read_bytes())) == keys
    assert export.stat().st_mode & 0o777 == 0o600
    awx.launch("Swarm import escrow", key_export_path=str(export))
    assert keys_in(awx.escrow["inputs"]["secret"]) == keys

    foreign = vault.encrypt("{}", VaultSecret(b"another password"))
    export.write_bytes(foreign)
    assert "no vault secret" in awx.launch("Swarm export escrow", fails=True, key_export_path=str(export)).output
    assert export.read_bytes() == foreign
