# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of schedule. Those of its trial need the real ansible-playbook."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from unittest import mock

import pytest
from interpreter import Run
from simulated.call import Call, Failed, path_on
from simulated.system import PROGRAMS
from simulated_modules import MODULES
from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.schedule_trial import ScheduleTrialResult, TrialRun
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule import planner
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.invocation import Invocation
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.trial import (
    BACKUP,
    BACKUP_DATA,
    ScheduleTrial,
)
from remedies.listing import no_remedy, remedy, tested_by
from remedies.node_states import refusal, succeeds
from remedies.user import User

PLANNER = "plugin_utils/operations/schedule/planner.py"
PROJECT = "plugin_utils/operations/schedule/project.py"
TRIAL = "plugin_utils/operations/schedule/trial.py"
PREFLIGHT = "plugin_utils/operations/schedule/preflight.py"
UNITS = "/etc/systemd/system"
#: By the words of a remedy: the options that are refused, and their correction.
CORRECTIONS: dict[str, tuple[Json, Json]] = {
    "Set schedule_name to letters and dashes": ({"schedule_name": "my backup"}, {"schedule_name": "my-backup"}),
    "Set schedule_inventory to its absolute path": ({"schedule_inventory": "srv/hosts"}, {}),
    "Correct schedule_playbook": ({"schedule_playbook": "backup"}, {"schedule_playbook": "quorate.swarm.backup"}),
    "Correct schedule_user": ({"schedule_user": "Ops Team"}, {"schedule_user": "ops"}),
    "Correct schedule_on_failure": (
        {"schedule_on_failure": ["notify"]},
        {"schedule_on_failure": ["notify@%n.service"]},
    ),
    "Correct schedule_calendar": ({"schedule_calendar": "nightly"}, {"schedule_calendar": "daily"}),
    "Set schedule_cron to one": (
        {"schedule_method": "cron", "schedule_cron": "daily"},
        {"schedule_method": "cron", "schedule_cron": "0 2 * * *"},
    ),
    "Pass them in a file": (
        {"schedule_arguments": ["-e", '{"swarm_notify_urls": ["ntfy://topic"]}']},
        {"schedule_arguments": ["-e", "@/srv/alerts.yml"]},
    ),
    "Pass it in a file": (
        {"schedule_arguments": ["-e", "swarm_heartbeat_url=https://monitor.invalid/key"]},
        {"schedule_arguments": ["-e", "@/srv/heartbeat.yml"]},
    ),
}


def _copy(call: Call) -> Json:
    call.path(call.options["dest"]).write_text(call.options["content"])
    return {"changed": True}


def _trial(call: Call) -> Json:
    """A trial that passes, unless the host has `trial_error`."""
    if call.options.get("command"):
        call.host.setdefault("first_runs", []).append(call.options["command"])
        return {"changed": True}
    if call.options["enabled"] and (error := call.host.get("trial_error")):
        raise Failed(error)
    has_repository = call.host.get("has_data_repository", False)
    playbook = call.options["playbook"] or (BACKUP_DATA if has_repository else BACKUP)
    omits = has_repository and not call.options["playbook"] and call.host.get("has_remote_copies", False)
    chosen = {"playbook": playbook, "directory": "/srv", "omits_remote_copies": omits, **call.host.get("trial", {})}
    return {"changed": False, "has_data_repository": has_repository, **chosen}


def _grep(call: Call, words: list[str]) -> tuple[int, str]:
    """The commands of the timers that run."""
    lines = []
    for timer, state in call.host.get("units", {}).items():
        path = f"{UNITS}/{timer.removesuffix('.timer')}.service"
        if state == "started":
            lines.append(f"{path}:{call.path(path).read_text().partition('ExecStart=/usr/bin/')[2].splitlines()[0]}")
    return 0, "\n".join(lines)


@contextlib.contextmanager
def control_host(user: User, *, has_systemd: bool = True) -> Iterator[Json]:
    """Add a host with cron and two inventories, and the modules of Ansible that the role needs there."""
    user.world.add_host("control")
    user.inventory["schedule_inventory"] = "/srv/hosts"
    for path in (UNITS, "/usr/bin/crontab", "/srv/hosts", "/srv/staging", *(["/run/systemd/system"] * has_systemd)):
        (user.world.root("control") / path.lstrip("/")).mkdir(parents=True)
    modules = {
        "stat": lambda call: {"stat": {"exists": call.path(call.options["path"]).exists()}},
        "copy": _copy,
        "swarm_schedule_trial": _trial,
        "systemd_service": lambda call: MODULES["systemd"](_with_defaults(call, name="", state=None)),
        "cron": lambda call, cron=MODULES["cron"]: cron(_with_defaults(call, job="", state="present")),
    }
    programs = {
        "grep": _grep,
        "systemd-analyze": lambda call, words: (int(words[1] == "nightly"), ""),
    }
    answer = Run._answer

    def with_removals(run: Run, name: str, options: Json, host: str, check: bool) -> Json:
        if name == "file" and options["state"] == "absent":
            path_on(user.world, host, options["path"]).unlink()
            return {"changed": True}
        return answer(run, name, options, host, check)

    with (
        mock.patch.dict(MODULES, modules),
        mock.patch.dict(PROGRAMS, programs),
        mock.patch.object(Run, "_answer", with_removals),
    ):
        yield user.world.hosts["control"]


def _with_defaults(call: Call, **defaults: object) -> Call:
    return Call(call.world, call.name, {**defaults, **call.options}, call.check)


def invalid_option(user: User, words: str) -> None:
    wrong, corrected = CORRECTIONS[words]
    with control_host(user) as host:
        refusal(user, "schedule", words, **wrong)
        assert "The schedule is installed on control" in succeeds(user.run("schedule", **corrected)).output
    assert host.get("units") or host["jobs"]


for refused in CORRECTIONS:
    remedy(PLANNER, refused)(invalid_option)


@remedy(PLANNER, "To use cron")
def without_systemd(user: User, words: str) -> None:
    with control_host(user, has_systemd=False) as host:
        attempt = refusal(user, "schedule", words, schedule_method="systemd")
        succeeds(user.add_options(attempt, attempt.after(words)))
    assert "quorate.swarm.backup" in host["jobs"]["quorate-swarm-backup"]


@remedy(PLANNER, "Remove that, or change schedule_method")
def ignored_option(user: User, words: str) -> None:
    with control_host(user):
        assert words in user.run("schedule", schedule_cron="0 3 * * *").output
        assert words not in succeeds(user.run("schedule", schedule_cron="0 3 * * *", schedule_method="cron")).output


@remedy(PLANNER, "give each its own schedule_name")
def second_inventory(user: User, words: str) -> None:
    with control_host(user) as host:
        succeeds(user.run("schedule"))
        attempt = refusal(user, "schedule", words, schedule_inventory="/srv/staging")
        succeeds(user.run("schedule", **attempt.options, schedule_name="staging"))
    assert host["units"] == {"quorate-swarm-backup.timer": "started", "staging.timer": "started"}


@remedy(PLANNER, "To replace it")
def replaced_inventory(user: User, words: str) -> None:
    with control_host(user) as host:
        succeeds(user.run("schedule"))
        attempt = refusal(user, "schedule", words, schedule_inventory="/srv/staging")
        removal = succeeds(user.add_options(attempt, attempt.after(words)))
        assert "The schedule quorate-swarm-backup was removed from control." in removal.output
        succeeds(user.run("schedule", **attempt.options))
        assert "-i /srv/staging" in _grep(Call(user.world, "control", {}, False), [])[1]
    assert host["units"] == {"quorate-swarm-backup.timer": "started"}


@remedy(PLANNER, "To add one")
def data_is_not_scheduled(user: User, words: str) -> None:
    with control_host(user) as host:
        host["has_data_repository"] = True
        attempt = succeeds(user.run("schedule", schedule_playbook=BACKUP))
        succeeds(user.add_options(attempt, attempt.after(words)))
        assert words not in succeeds(user.run("schedule")).output
        assert _scheduled_playbooks(user) == [BACKUP, BACKUP_DATA]
    assert list(host["units"].values()) == ["started", "started"]


@remedy(PLANNER, "To have both, repeat this command")
def archives_beside_the_data(user: User, words: str) -> None:
    with control_host(user) as host:
        succeeds(user.run("schedule"))
        host["has_data_repository"] = True
        attempt = succeeds(user.run("schedule"))
        assert _scheduled_playbooks(user) == [BACKUP_DATA]
        succeeds(user.add_options(attempt, attempt.after(words)))
        succeeds(user.run("schedule"))
        assert _scheduled_playbooks(user) == [BACKUP_DATA, BACKUP]


no_remedy("the cause of the two remedies below", PLANNER, "it copies nothing to swarm_copies")


@remedy(PLANNER, "To fill it, first repeat this command")
def off_site_archives_go_on_beside_the_data(user: User, words: str) -> None:
    with control_host(user) as host:
        succeeds(user.run("schedule"))
        host.update(has_data_repository=True, has_remote_copies=True)
        refused = user.run("schedule")
        assert refused.failed and _scheduled_playbooks(user) == [BACKUP]
        succeeds(user.add_options(refused, refused.after(words).partition(". To do without")[0]))
        assert "no longer in swarm_copies" not in succeeds(user.run("schedule")).output
        assert _scheduled_playbooks(user) == [BACKUP_DATA, BACKUP]


@remedy(PLANNER, "To do without these copies")
def off_site_archives_are_declined(user: User, words: str) -> None:
    with control_host(user) as host:
        host.update(has_data_repository=True, has_remote_copies=True)
        refused = user.run("schedule")
        succeeds(user.add_options(refused, refused.after(words)))
        succeeds(user.run("schedule"))
        assert _scheduled_playbooks(user) == [BACKUP_DATA]


@remedy(PROJECT, "Add other storage")
@remedy(PROJECT, "Nobody will hear")
def incomplete_setup(user: User, words: str) -> None:
    """The host `control` stands for the controller, on which ops runs schedule without any option."""
    caller = Invocation("ops", "/venv/ansible-playbook", "/srv", False, {}, inventory="/srv/hosts", path="/venv")
    with control_host(user) as host, mock.patch.object(planner, "_caller", lambda play: caller):
        del user.inventory["schedule_inventory"]
        host.update(has_data_repository=True, trial={"has_alerts": False, "has_offsite": False})
        assert words in succeeds(user.run("schedule")).output
        host["trial"] = {"secondary": "offsite"}
        assert words not in succeeds(user.run("schedule")).output
        installed = _grep(Call(user.world, "control", {}, False), [])[1].splitlines()
        assert [".hosts.ops.lock /venv/ansible-playbook" in line for line in installed] == [True, True]
        assert BACKUP_DATA in installed[0] and "verify_backup -e" in installed[1] and "offsite" in installed[1]
        assert [BACKUP_DATA in command for command in host["first_runs"]] == [True, False] * 2
        succeeds(user.run("schedule", schedule_trial=False))
        succeeds(user.run("schedule", schedule_state="absent"))
    assert len(host["first_runs"]) == 4 and "started" not in host["units"].values()


def _scheduled_playbooks(user: User) -> list[str]:
    return [line.split()[-1] for line in _grep(Call(user.world, "control", {}, False), [])[1].splitlines()]


@remedy(TRIAL, "To skip the trial")
def failed_trial(user: User, words: str) -> None:
    trial = ScheduleTrial("systemd", "root", "/srv", "ansible-playbook", "/srv/hosts", "quorate.swarm.backup")
    with pytest.raises(Refused) as refused:
        trial.judge(ScheduleTrialResult(TrialRun(1, "[ERROR]: it is broken"), None), {})
    with control_host(user) as host:
        host["trial_error"] = str(refused.value)
        attempt = refusal(user, "schedule", words)
        succeeds(user.add_options(attempt, attempt.after(words)))
    assert host["units"] == {"quorate-swarm-backup.timer": "started"}


WITH_ANSIBLE = "tests/playbooks/test_schedule_remedies.py::"
tested_by(
    f"{WITH_ANSIBLE}test_a_trial_passes_after_its_remedy",
    TRIAL,
    "Set schedule_program to the absolute path",
    "Correct schedule_playbook, or install",
    "Add --vault-password-file",
    "ansible-inventory can read",
    "Correct the inventory, schedule_arguments",
    "Set schedule_program to ansible-playbook",
    "Set that value in",
    "which does not exist. If you have an escrow",
    "Use an absolute path, or add",
)
tested_by(f"{WITH_ANSIBLE}test_a_trial_passes_after_its_remedy", PREFLIGHT, "set PATH in", "add --vault-password-file")
tested_by(
    "tests/playbooks/test_schedule_defaults.py::test_without_a_trial_a_file_of_settings_needs_a_named_playbook",
    PREFLIGHT,
    "If it has one, add",
)
PASTED = "tests/scenarios/test_schedule_trial.py::test_the_runbook_and_the_pasted_remedy_give_a_timer_that_backs_up"
tested_by(PASTED, "plugin_utils/operations/schedule/invocation.py", "-e {}")
no_remedy("a cause", PLANNER, "all users could read")
no_remedy("a line of the report", PLANNER, "The command was not tried")
no_remedy("explains the remedy before it", TRIAL, "A schedule reads its settings")
