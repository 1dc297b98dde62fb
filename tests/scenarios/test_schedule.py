# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A control host runs playbooks by a timer, or by cron. No Ansible is needed on it to see that: what the units start is a
program that notes how it was called. test_schedule_trial.py has the real one."""

from __future__ import annotations

import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from helpers.backup import changes, unit
from helpers.runner import AnsibleRun, RunPlaybook

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

INVENTORY = "/etc/quorate/in ventory.yml"
LOCK = "/etc/quorate/.in ventory.yml.root.lock"
UNITS = "/etc/systemd/system"
NAME = "quorate-swarm-backup"
#: Notes its arguments, its variables and its user, and then does what the test told it.
PROGRAM = """\
#!/bin/sh
{ for word in "$@"; do echo "<$word>"; done; echo "user $(id -un) in $(pwd)"; env | grep ^ANSIBLE_; } >> /run/quorate/called
. /run/quorate/then
"""
NOTIFY = """\
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'echo "%i" >> /run/quorate/notified'
"""
ARGUMENTS = ["-e", "note=100% of $HOME", "-e", "@/etc/quorate/a b.yml"]
VARIABLES: dict[str, Any] = {
    "schedule_inventory": INVENTORY,
    "schedule_arguments": ARGUMENTS,
    "schedule_random_delay": 0,
    "schedule_trial": False,
    "schedule_playbook": "quorate.swarm.backup",
    "schedule_environment": {"ANSIBLE_FORCE_COLOR": "50% $no", "PATH": "/opt/te st/bin:/usr/bin:/bin"},
    "schedule_on_failure": "notify@%n.service",
}


@pytest.fixture(scope="module")
def lab(lab_factory: LabFactory) -> Lab:
    lab = lab_factory(managers=1, workers=0, form_swarm=False)
    host = lab.host("m1")
    host.run(["mkdir", "-p", "/etc/quorate", "/run/quorate", "/opt/te st/bin"])
    host.run(["chmod", "0777", "/run/quorate"])
    for path, content in {
        INVENTORY: "",
        "/run/quorate/then": "",
        "/opt/te st/bin/ansible-playbook": PROGRAM,
        f"{UNITS}/notify@.service": NOTIFY,
    }.items():
        host.run(["tee", path], input=content)
    host.run(["chmod", "0755", "/opt/te st/bin/ansible-playbook"])
    return lab


@pytest.fixture(scope="module")
def host(lab: Lab) -> Host:
    return lab.host("m1")


def schedule(
    lab: Lab, run_playbook: RunPlaybook, args: Sequence[str] = (), *, check_rc: bool = True, **more: Any
) -> AnsibleRun:
    variables = {**VARIABLES, "schedule_host": "m1", **{f"schedule_{name}": value for name, value in more.items()}}
    return run_playbook(lab, "schedule", variables, args, check_rc)


def called(host: Host) -> str:
    """What was noted since the last time."""
    return host.run("cat /run/quorate/called 2>/dev/null; rm -f /run/quorate/called; true").stdout


def units(host: Host) -> set[str]:
    return set(host.run(f"ls {UNITS} | grep ^{NAME} || true").stdout.split())


def crontab(host: Host, user: str = "root") -> str:
    return host.run(f"crontab -u {user} -l 2>/dev/null || true").stdout


@pytest.fixture
def scheduled(lab: Lab, host: Host, playbook: RunPlaybook) -> None:
    """The usual timer, whose service has not run: five starts in ten seconds are too many for systemd."""
    schedule(lab, playbook)
    host.run("systemctl reset-failed; rm -f /run/quorate/called /run/quorate/notified; : > /run/quorate/then")


def test_a_timer_is_installed_once_and_passes_its_arguments_on(lab: Lab, host: Host, playbook: RunPlaybook) -> None:
    predicted = schedule(lab, playbook, ["--check", "--diff"])
    lock = "Create the lock file"
    units_written = ["Write the units"] * 2
    assert changes(predicted) == [lock, *units_written]
    assert "OnCalendar=*-*-* 02:00:00" in predicted.stdout
    assert units(host) == set()

    ran = schedule(lab, playbook)
    assert changes(ran) == [lock, *units_written, "Start the timer"]
    assert f"{NAME}.timer will run quorate.swarm.backup next at " in ran.stdout
    assert host.run(["systemctl", "is-enabled", f"{NAME}.timer"]).stdout.strip() == "enabled"
    timer = unit(host, f"{NAME}.timer", "ActiveState", "Persistent", "NextElapseUSecRealtime")
    assert (timer["ActiveState"], timer["Persistent"]) == ("active", "yes")
    assert " 02:00:00 " in timer["NextElapseUSecRealtime"]
    assert called(host) == ""
    for args in ([], ["--check", "--diff"]):
        assert changes(schedule(lab, playbook, args)) == []

    # all words reach the program as they were given
    host.run(["systemctl", "start", f"{NAME}.service"])
    words = ["-i", INVENTORY, "quorate.swarm.backup", *ARGUMENTS]
    assert called(host).splitlines() == [
        *(f"<{word}>" for word in words),
        "user root in /etc/quorate",
        "ANSIBLE_FORCE_COLOR=50% $no",
    ]


@pytest.mark.usefixtures("scheduled")
def test_a_changed_calendar_takes_effect(lab: Lab, host: Host, playbook: RunPlaybook) -> None:
    assert changes(schedule(lab, playbook, calendar="*-*-* 03:30:00")) == ["Write the units", "Start the timer"]
    assert " 03:30:00 " in unit(host, f"{NAME}.timer", "NextElapseUSecRealtime")["NextElapseUSecRealtime"]
    # and it does begin by itself
    schedule(lab, playbook, calendar="*-*-* *:*:0/2", user="nobody")
    wait_until(lambda: "user nobody" in called(host), timeout=20, what="a run by the timer")
    host.run(["systemctl", "stop", f"{NAME}.timer", f"{NAME}.service"])


@pytest.mark.usefixtures("scheduled")
def test_a_failed_run_starts_the_on_failure_unit(lab: Lab, host: Host, playbook: RunPlaybook) -> None:
    host.run(["tee", "/run/quorate/then"], input="exit 3\n")
    assert host.run(["systemctl", "start", f"{NAME}.service"], check=False).returncode != 0
    wait_until(
        lambda: host.run("cat /run/quorate/notified || true").stdout.strip() == f"{NAME}.service",
        timeout=10,
        what="the notification",
    )
    host.run(["tee", "/run/quorate/then"], input="")


@pytest.mark.usefixtures("scheduled")
def test_runs_with_one_inventory_do_not_overlap(lab: Lab, host: Host, playbook: RunPlaybook) -> None:
    # who may only read the inventory stops nothing
    host.run(["systemd-run", "--unit=by-others", "--uid=nobody", "flock", INVENTORY, "sleep", "1d"])
    host.run(["systemctl", "start", f"{NAME}.service"])
    assert "quorate.swarm.backup" in called(host)
    host.run(["systemctl", "stop", "by-others.service"])
    assert host.run(["setpriv", "--reuid=nobody", "flock", LOCK, "true"], check=False).returncode != 0
    host.run(["systemd-run", "--unit=by-hand", "flock", LOCK, "sleep", "1d"])
    host.run(["systemctl", "start", "--no-block", f"{NAME}.service"])
    time.sleep(2)
    assert called(host) == ""
    host.run(["systemctl", "stop", "by-hand.service"])
    wait_until(lambda: "quorate.swarm.backup" in called(host), timeout=20, what="the run that has waited")
    host.run(["systemctl", "reset-failed", f"{NAME}.service"])
    # what a run leaves running, as ssh does, does not hold the lock
    host.run(["tee", "/run/quorate/then"], input="systemd-notify --version >/dev/null; sleep 61 & \n")
    host.run(["systemctl", "start", f"{NAME}.service"])
    host.run(["systemctl", "start", f"{NAME}.service"])
    assert called(host).count("quorate.swarm.backup") == 2
    host.run(["tee", "/run/quorate/then"], input="")


@pytest.mark.parametrize(
    ("given", "words"),
    [
        (
            {"calendar": "every night"},
            "Could not schedule quorate.swarm.backup: Failed to parse calendar specification",
        ),
        ({"calendar": "daily\nExecStart=/bin/false"}, "Could not schedule"),
        ({"inventory": "/etc/quorate/gone"}, "there is no inventory /etc/quorate/gone on m1"),
        ({"playbook": "backup"}, "neither the full name of a playbook"),
        ({"arguments": ["a\nb"]}, "contains a control character"),
        ({"on_failure": ["notify"]}, "notify is not a valid unit name"),
        ({"name": "../evil"}, "../evil is not a valid unit name"),
    ],
)
def test_invalid_options_are_refused_and_change_no_unit(
    lab: Lab, host: Host, playbook: RunPlaybook, given: dict[str, Any], words: str
) -> None:
    before = host.run(f"cat {UNITS}/{NAME}.* || true").stdout
    ran = schedule(lab, playbook, check_rc=False, **given)
    assert ran.rc != 0
    assert words in " ".join(ran.stdout.split())
    assert host.run(f"cat {UNITS}/{NAME}.* || true").stdout == before


@pytest.mark.usefixtures("scheduled")
def test_cron_and_removal(lab: Lab, host: Host, playbook: RunPlaybook) -> None:
    given: dict[str, Any] = {"calendar": "30 2 * * mon-fri"}
    predicted = schedule(lab, playbook, ["--check"], **given)
    assert "Write the cron job" in changes(predicted)
    assert (crontab(host), len(units(host))) == ("", 2)
    # the timer of before is gone, so that nothing runs twice
    removed = ["Stop the timer", "Remove the units", "Remove the units"]
    assert changes(schedule(lab, playbook, **given)) == ["Write the cron job", *removed]
    assert units(host) == set()
    assert changes(schedule(lab, playbook, **given)) == []
    comment, line = crontab(host).splitlines()
    assert comment == f"#Ansible: {NAME}"
    assert line.startswith("30 2 * * mon-fri cd /etc/quorate && env ")
    # cron gives what is behind the time to sh, after it took the backslashes before percent signs away
    called(host)
    host.run(["env", "-i", "PATH=/usr/bin:/bin", "sh", "-c", line.split(" ", 5)[5].replace("\\%", "%")])
    words = ["-i", INVENTORY, "quorate.swarm.backup", *ARGUMENTS]
    assert called(host).splitlines()[: len(words)] == [f"<{word}>" for word in words]
    # and a timer takes the place of the job
    schedule(lab, playbook)
    assert (crontab(host), len(units(host))) == ("", 2)
    assert changes(schedule(lab, playbook, ["--check"], state="absent")) == removed
    assert changes(schedule(lab, playbook, state="absent")) == removed
    assert (crontab(host), units(host)) == ("", set())
    assert changes(schedule(lab, playbook, state="absent")) == []
    shown = unit(host, f"{NAME}.timer", "LoadState")
    assert shown["LoadState"] == "not-found"


def test_a_released_schedule_keeps_its_options_and_its_lock(lab: Lab, host: Host, playbook: RunPlaybook) -> None:
    service = f"{NAME}.service"
    released = Path(__file__).parents[1] / "unit/fixtures/released/1396835/schedule" / service
    host.run(["tee", f"{UNITS}/{service}"], input=released.read_text())
    host.run(["tee", "/etc/quorate/environment"], input="ANSIBLE_FORKS=7\n")
    variables = {
        "schedule_host": "m1",
        "schedule_inventory": INVENTORY,
        "schedule_program": "/opt/te st/bin/ansible-playbook",
        "schedule_directory": "/srv",
        "schedule_environment_file": "/etc/quorate/environment",
        "schedule_lock_timeout": 0,
        "schedule_trial": False,
    }
    playbook(lab, "schedule", variables)
    assert unit(host, f"{NAME}.timer", "RandomizedDelayUSec") == {"RandomizedDelayUSec": "15min"}
    host.run(["systemctl", "start", service])
    assert called(host).splitlines()[-2:] == ["user root in /srv", "ANSIBLE_FORKS=7"]
    for lock in (INVENTORY, LOCK):
        assert host.run(["flock", lock, "systemctl", "start", service], check=False).returncode != 0
    assert called(host) == ""
