# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import ROLES, options_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule import planner as module
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.installed import installed_schedules
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.invocation import Invocation
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.options import ScheduleOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.project import VerificationPlan
from ansible_collections.quorate.swarm.tests.unit.hosts import play

RELEASED = Path(__file__).parents[4] / "fixtures/released"
DEFAULTS = {name.partition("_")[2]: option.get("default") for name, option in options_of("schedule").items()}
OPTIONS: dict[str, Any] = {
    **DEFAULTS,
    "state": "present",
    "name": "nightly",
    "playbook": "quorate.swarm.backup",
    "inventory": "/etc/quorate/in ventory.yml",
    "arguments": ["-e", "note=100% of $HOME"],
    "environment": {"ANSIBLE_FORKS": 20},
    "user": "root",
    "calendar": "daily",
    "on_failure": [],
}
WHEN = {"rc": 0, "stdout": "    Next elapse: Fri 2026-12-18 00:00:00 UTC\n"}


def planned(
    *, systemd: bool = True, crontab: bool = True, timer: bool = False, inventory: bool = True, **options: Any
) -> Plan:
    """The plan for a host that has these things."""
    paths = {"m1": {"results": [{"stat": {"exists": exists}} for exists in (systemd, crontab, timer, inventory)]}}
    calendar = {"m1": options.pop("when", WHEN)}
    locks = {"m1": {"stdout": options.pop("installed", "")}}
    chosen = {"playbook": options.get("playbook") or OPTIONS["playbook"]}
    chosen["directory"] = options.get("directory") or "/etc/quorate"
    tried = {"m1": {**chosen, "has_data_repository": options.pop("has_repository", False)}}
    results = {"paths": paths, "calendar": calendar, "locks": locks, "tried": tried}
    results["former"] = {"m1": options.pop("former", {"skipped": True})}
    return options.pop("phase", module.plan)(play({"m1": {}}, task_results=results, **{**OPTIONS, **options}))


def test_a_timer_takes_the_place_of_a_cron_job() -> None:
    answer = planned(timer=True, on_failure=["notify@%n.service"])
    step = encode(answer.steps["m1"])
    assert answer.lines == ["m1: nightly.timer will run quorate.swarm.backup next at Fri 2026-12-18 00:00:00 UTC"]
    assert (step["lock"], step["removes"]) == ("/etc/quorate/.in ventory.yml.root.lock", ["job"])
    service, timer = step["units"]
    assert [service["path"], timer["path"]] == [f"/etc/systemd/system/nightly.{kind}" for kind in ("service", "timer")]
    assert "\nOnCalendar=daily\n" in timer["text"]
    for line in (
        "OnFailure=notify@%n.service",
        "WorkingDirectory=/etc/quorate",
        "Environment=ANSIBLE_FORKS=20",
        'ExecStart=/usr/bin/flock --close --timeout 3600 "/etc/quorate/.in ventory.yml.root.lock" ansible-playbook '
        '-i "/etc/quorate/in ventory.yml" quorate.swarm.backup -e "note=100%% of $$HOME"',
    ):
        assert line in service["text"].splitlines()


def test_a_cron_job_takes_the_place_of_a_timer() -> None:
    step = encode(planned(timer=True, calendar=" */5 2-4 1,15 * mon-fri").steps["m1"])
    job = step["job"].pop("job")
    assert step["job"] == {"minute": "*/5", "hour": "2-4", "day": "1,15", "month": "*", "weekday": "mon-fri"}
    assert job.startswith("cd /etc/quorate && env ANSIBLE_FORKS=20 timeout 14400 flock --close --timeout 3600 ")
    assert ("units" in step, step["removes"]) == (False, ["timer"])


def test_a_host_with_neither_systemd_nor_cron_is_refused_before_the_trial():
    with pytest.raises(Refused, match="cron is not installed on m1"):
        planned(systemd=False, crontab=False, phase=module.trial)
    assert planned(crontab=False, phase=module.trial).steps["m1"].method == "systemd"


def test_only_an_installation_has_a_trial() -> None:
    step = planned(phase=module.trial, systemd=False).steps["m1"]
    assert (step.method, step.directory, step.environment) == ("cron", "", ["ANSIBLE_FORKS=20"])
    assert planned(phase=module.trial, state="absent").steps == {}
    assert step.enabled and not planned(phase=module.trial, trial=False).steps["m1"].enabled


def test_what_is_there_is_removed() -> None:
    assert encode(planned(timer=True, state="absent").steps["m1"]) == {"removes": ["timer", "job"]}
    assert encode(planned(crontab=False, state="absent", inventory=False).steps["m1"]) == {"removes": []}


@pytest.mark.parametrize(
    ("options", "words"),
    [
        (
            {"systemd": False, "method": "systemd"},
            "systemd does not run on m1. To use cron, add -e schedule_method=cron",
        ),
        ({"method": "cron", "cron": "daily"}, "Set schedule_cron"),
        ({"phase": module.trial, "directory": "infra"}, "Set schedule_directory to an absolute path"),
        ({"environment_file": "/a\nb"}, "contains a control character"),
        ({"arguments": ["-e", "swarm_heartbeat_url=https://monitor.example/x"]}, "Pass it in a file"),
        ({"arguments": ["-e", "swarm_heartbeat_failure_url=https://monitor.example/x"]}, "Pass it in a file"),
        ({"phase": module.trial, "user": "-x"}, "-x is not a valid user name"),
        ({"timeout": -1}, "schedule_timeout is negative"),
        ({"when": {"rc": 1, "stderr": "Failed to parse it\n"}}, "Failed to parse it. Correct schedule_calendar"),
        ({"name": "../evil"}, "../evil is not a valid unit name"),
        ({"inventory": False}, "there is no inventory /etc/quorate/in ventory.yml on m1"),
        ({"playbook": "backup"}, "neither the full name of a playbook"),
        ({"user": "me; rm"}, "me; rm is not a valid user name"),
        ({"on_failure": ["notify"]}, "notify is not a valid unit name"),
        ({"arguments": ["a\nExecStart=/bin/evil"]}, "contains a control character"),
        ({"environment": {"A": "b\0"}}, "contains a control character"),
        *(
            ({"calendar": text, "when": {"rc": 1, "stderr": "Failed to parse it\n"}}, "Correct schedule_calendar")
            for text in ("@daily", "0 2 * *", "0 2 * * * root", "0 2 * * $(x)")
        ),
    ],
)
def test_what_cannot_work_is_refused(options: dict[str, Any], words: str) -> None:
    with pytest.raises(Refused) as refused:
        planned(**options)
    assert words in str(refused.value)


@pytest.mark.parametrize(
    ("word", "written"),
    [
        ("@/etc/vars.yml", "@/etc/vars.yml"),
        ("", '""'),
        ("two words", '"two words"'),
        ("100%", '"100%%"'),
        ("$HOME", '"$HOME"'),
        ('say "no"', r'"say \"no\""'),
        ("back\\slash", r'"back\\slash"'),
        ("it's;", '"it\'s;"'),
    ],
)
def test_words_of_a_unit(word: str, written: str) -> None:
    assert module.in_unit([word, "b"]) == f"{written} b"


@pytest.mark.parametrize(
    "word", ["", "plain", "two words", "100%", "$HOME", 'say "no"', "back\\slash", "it's; rm -rf /"]
)
def test_words_of_a_crontab_reach_the_program(word: str) -> None:
    """cron itself takes a backslash before a percent sign away, and gives the rest to sh."""
    line = module.in_crontab(["printf", "%s.", word])
    assert "%" not in line.replace("\\%", "")
    ran = subprocess.run(["/bin/sh", "-c", line.replace("\\%", "%")], check=True, stdout=subprocess.PIPE)
    assert ran.stdout.decode() == f"{word}."


def test_without_systemd_cron_is_used_and_what_it_ignores_is_named():
    assert planned(systemd=False, environment_file="/etc/secrets").lines == [
        "m1: cron will run quorate.swarm.backup at 0 2 * * *",
        "m1: WARNING: cron will ignore schedule_calendar, schedule_environment_file. Remove that, or change schedule_method",
    ]


@pytest.mark.parametrize(
    ("installed", "option", "locks"),
    [
        ("", None, 1),
        ("", True, 2),
        ("flock --close --timeout 60 /etc/other.yml ansible-playbook -i", None, 1),
        ("flock --close --timeout 60 '/etc/quorate/in ventory.yml' ansible-playbook -i", None, 2),
        ("flock --close --timeout 60 '/etc/quorate/in ventory.yml' ansible-playbook -i", False, 1),
    ],
)
def test_when_the_inventory_is_locked_too(installed, option, locks):
    service = encode(planned(installed=installed, lock_inventory=option).steps["m1"])["units"][0]
    assert service["text"].count("flock --close") == locks


def reinstalled(variables, installed, **more):
    """The step for the variables with which a released version wrote the installed file."""
    given = {name.partition("_")[2]: value for name, value in json.loads(variables.read_text()).items()}
    return encode(
        planned(**{**DEFAULTS, **given, "inventory": True}, installed=installed.read_text(), **more).steps["m1"]
    )


@pytest.mark.parametrize(("commit", "normalized"), [("1396835", "*-*-* 02:00:00"), ("8abcfec", "*-*-* *:00/15:00")])
def test_a_released_schedule_is_written_again_unchanged_but_for_the_private_lock(commit, normalized):
    folder = RELEASED / commit / "schedule"
    added = 'flock --close --timeout 60 "/etc/quorate/.in ventory.yml.root.lock" '
    when = {"rc": 0, "stdout": f"Normalized form: {normalized}\n"}
    service, timer = reinstalled(folder / "timer.json", folder / "quorate-swarm-backup.service", when=when)["units"]
    for unit in (service, timer):
        assert unit["text"].replace(added, "") == (folder / Path(unit["path"]).name).read_text()
    job = reinstalled(folder / "cron.json", folder / "crontab")["job"]
    line = "{minute} {hour} {day} {month} {weekday} {job}".format(**job)
    assert line.replace(added.replace('"', "'"), "") == (folder / "crontab").read_text().splitlines()[-1]


DATA = {"playbook": "quorate.swarm.backup_data", "arguments": []}


def commands(**options: Any) -> list[str]:
    """The arguments of ansible-playbook after the inventory, in the service and in the cron job."""
    service = encode(planned(**{**DATA, **options}).steps["m1"])["units"][0]["text"]
    job = encode(planned(**{**DATA, **options}, method="cron").steps["m1"])["job"]["job"]
    return [re.search(r" -i .*?ventory.yml. (.*)", text)[1] for text in (service, job)]


@pytest.mark.parametrize(("timeout", "limit"), [(14400, 12600), (86400, 75600), (1800, 1500), (400, 200), (1, 1)])
def test_a_data_backup_is_told_to_finish_before_the_schedule_ends_it(timeout: int, limit: int) -> None:
    assert commands(timeout=timeout) == [f"-e backup_data_time_limit={limit} quorate.swarm.backup_data"] * 2


@pytest.mark.parametrize(
    "options",
    [
        {"timeout": 0},
        {"playbook": "quorate.swarm.verify_backup"},
        {"arguments": ["-e", "backup_data_time_limit=0"]},
        {"arguments": ['--extra-vars={"backup_data_time_limit": 60}']},
    ],
)
def test_no_time_limit_is_added_where_none_applies_or_the_user_sets_it(options: dict[str, Any]) -> None:
    assert all(command.startswith("quorate.swarm.") for command in commands(**options))


def test_a_time_limit_in_a_file_of_the_user_takes_precedence(tmp_path: Path) -> None:
    (tmp_path / "own.yml").write_text("backup_data_time_limit: 60\n")
    (tmp_path / "backup_data.yml").write_text(
        "- {hosts: localhost, gather_facts: false, tasks: [{assert: {that: backup_data_time_limit == 60}}]}\n"
    )
    command = commands(playbook=f"{tmp_path}/backup_data.yml", arguments=["-e", f"@{tmp_path}/own.yml"])[1]
    assert "backup_data_time_limit=12600" in command
    words = [sys.executable, "-m", "ansible.cli.playbook", *shlex.split(command)]
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("limit", ["", "-e backup_data_time_limit=12600 "], ids=["1.0.0", "1.1.0"])
def test_an_installed_data_schedule_is_updated_and_keeps_its_lock_of_the_inventory(limit: str) -> None:
    inventory, lock = '"/etc/quorate/in ventory.yml"', '"/etc/quorate/.in ventory.yml.root.lock"'
    start = f"ExecStart=/usr/bin/flock --close --timeout 3600 {lock} flock --close --timeout 3600 {inventory}"
    installed = f"{start} ansible-playbook -i {inventory} {limit}quorate.swarm.backup_data"
    tasks = yaml.safe_load((ROLES / "schedule/tasks/installed.yml").read_text())
    (task,) = (task for task in tasks if task["name"].startswith("Find out which files"))
    found = re.search(task["ansible.builtin.command"]["argv"][2], installed)
    service, dummy = encode(planned(**DATA, timer=True, installed=found[0]).steps["m1"])["units"]
    arguments = f"-i {inventory} -e backup_data_time_limit=12600 quorate.swarm.backup_data"
    assert f"{start} ansible-playbook {arguments}" in service["text"].splitlines()


def warns(**options: Any) -> bool:
    return any("WARNING: swarm_data_repository" in line for line in planned(**options).lines)


def test_a_schedule_that_leaves_the_data_repository_unused_warns() -> None:
    assert warns(has_repository=True)
    assert not warns()
    assert not warns(has_repository=True, playbook="quorate.swarm.backup_data")
    assert not warns(has_repository=True, playbook="/etc/quorate/own.yml")


def install_data_schedule(method: str, tmp_path: Path, **options: Any) -> str:
    """Write a schedule with the name data, and return what the role's search finds of it."""
    step = planned(**{"method": method, "name": "data", "playbook": DATA["playbook"], **options}).steps["m1"]
    if step.job:
        (tmp_path / "root").write_text(f"#Ansible: data\n0 2 * * * {step.job.job}\n")
    else:
        (tmp_path / "data.service").write_text(step.units[0].text)
    tasks = yaml.safe_load((ROLES / "schedule/tasks/installed.yml").read_text(encoding="utf-8"))
    (grep,) = (task["ansible.builtin.command"]["argv"] for task in tasks if task.get("register") == "__schedule_locks")
    return subprocess.check_output([*grep[:3], tmp_path], text=True)


@pytest.mark.parametrize("method", ["systemd", "cron"])
def test_a_schedule_does_not_silently_replace_another(method: str, tmp_path: Path) -> None:
    installed = install_data_schedule(method, tmp_path)
    of_other_swarm = installed.replace("in ventory", "pro duction")
    with pytest.raises(Refused, match="pro duction.yml.*schedule_name"):
        planned(installed=of_other_swarm, name="data", former={"stat": {"exists": True}})
    trials = planned(installed=of_other_swarm, name="data", phase=module.trial)
    assert trials.former_inventories["m1"].endswith("pro duction.yml")
    assert planned(installed=of_other_swarm, name="data", former={"stat": {"exists": False}}).steps["m1"].lock
    assert planned(installed=of_other_swarm, name="data", state="absent").steps["m1"].removes
    assert "WARNING" not in str(planned(installed=of_other_swarm).lines)
    same = {"playbook": DATA["playbook"], "installed": installed, "name": "data"}
    assert "WARNING" not in str(planned(**same, timeout=900).lines)
    for change in (
        {"playbook": "quorate.swarm.health"},
        {"arguments": ["--limit", "staging"]},
        {"arguments": ["-e", "@staging.yml"]},
    ):
        assert "will no longer run quorate.swarm.backup_data" in str(planned(**{**same, **change}).lines)


@pytest.mark.parametrize("method", ["systemd", "cron"])
def test_a_data_schedule_counts_unless_it_is_replaced_or_has_another_inventory(method: str, tmp_path: Path) -> None:
    installed = install_data_schedule(method, tmp_path)
    assert not warns(has_repository=True, installed=installed)
    assert warns(has_repository=True, installed=installed, name="data")
    assert warns(has_repository=True, installed=installed.replace("in ventory", "other inventory"))


def default_playbook(installed: str, **options: Any) -> str:
    """What the installed schedules decide. Empty leaves the choice to the data repository."""
    return planned(**{"phase": module.trial, "playbook": "", "installed": installed, **options}).steps["m1"].playbook


@pytest.mark.parametrize("method", ["systemd", "cron"])
def test_by_default_one_schedule_stores_the_data(method: str, tmp_path: Path) -> None:
    installed = install_data_schedule(method, tmp_path)
    assert default_playbook("") == ""
    assert default_playbook(installed) == "quorate.swarm.backup"
    assert default_playbook(installed, name="data", trial=False) == "quorate.swarm.backup_data"
    assert default_playbook(installed.replace("in ventory", "other inventory")) == ""
    assert default_playbook(installed, playbook="quorate.swarm.health") == "quorate.swarm.health"


@pytest.mark.parametrize(
    "narrow", [["--limit", "staging"], ["-l", "a"], ["-la"], ["--limit=a"], ["-e", "swarm_data_select=service/db"]]
)
def test_a_schedule_for_a_part_of_the_data_does_not_stand_for_all(narrow: list[str], tmp_path: Path) -> None:
    installed = install_data_schedule("systemd", tmp_path, arguments=narrow)
    assert default_playbook(installed) == ""
    assert default_playbook(installed, arguments=["--limit", "production"]) == ""
    assert default_playbook(installed, arguments=narrow) == "quorate.swarm.backup"


@pytest.mark.parametrize("method", ["systemd", "cron"])
def test_a_schedule_of_backup_becomes_the_one_that_stores_the_data(method: str, tmp_path: Path) -> None:
    installed = install_data_schedule(method, tmp_path, playbook="quorate.swarm.backup")
    assert default_playbook(installed, name="data") == ""
    lines = str(planned(installed=installed, name="data", playbook=DATA["playbook"]).lines)
    assert "no longer in swarm_copies" in lines and "will no longer run" not in lines


@pytest.mark.parametrize(
    ("state", "crontab", "user"), [("absent", "root", "root"), ("absent", "ops", "ops"), ("present", "root", "ops")]
)
def test_a_cron_job_is_removed_from_the_crontab_that_has_it(monkeypatch, state, crontab, user) -> None:
    monkeypatch.setattr(module, "_caller", lambda play: Invocation("ops", "", "/srv", False, {}))
    path = f"/var/spool/cron/crontabs/{crontab}"
    installed = f"{path}:#Ansible: nightly\n{path}:flock --close --timeout 1 lock ansible-playbook -i /hosts a.b.c"
    assert planned(phase=module.project, state=state, installed=installed).user == user


def weekly_verification(program):
    command = f"flock --close --timeout 3600 /lock {program} -i /inventory quorate.swarm.verify_backup"
    return installed_schedules(f"/etc/systemd/system/weekly.service:ExecStart=/usr/bin/{command}")


@pytest.mark.parametrize(("program", "is_trusted"), [("/new/ansible-playbook", True), ("/old/ansible-playbook", False)])
def test_another_verification_counts_only_if_it_runs_the_same_ansible(program, is_trusted):
    options = ScheduleOptions(name="nightly", program="/new/ansible-playbook")
    plan = VerificationPlan.of(options, weekly_verification(program), by_cron=False, secondary="")
    assert plan.is_wanted is not is_trusted
    (line,) = plan.lines
    assert ("weekly already verifies" if is_trusted else "schedule_name=weekly") in line


@pytest.mark.parametrize("program", ["/new/ansible-playbook", "/old/ansible-playbook"])
@pytest.mark.parametrize("playbook", ["", "quorate.swarm.verify_backup"])
def test_the_verification_that_the_run_has_replaced_does_not_count(program, playbook):
    options = ScheduleOptions(name="weekly", playbook=playbook, program="/new/ansible-playbook")
    plan = VerificationPlan.of(options, weekly_verification(program), by_cron=False, secondary="")
    assert (plan.lines, plan.is_wanted) == ([], not playbook)
