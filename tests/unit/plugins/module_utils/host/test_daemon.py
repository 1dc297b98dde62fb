# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import fcntl
import math
import multiprocessing
import os
import re
import shutil
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import IO

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import DaemonFailed, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host import daemon as daemon_module
from ansible_collections.quorate.swarm.plugins.module_utils.host import file_lock
from ansible_collections.quorate.swarm.plugins.module_utils.host.daemon import SWITCH, Daemon
from ansible_collections.quorate.swarm.plugins.module_utils.state.directory import StateDir
from ansible_collections.quorate.swarm.plugins.module_utils.wait import wait_for
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock

Answer = tuple[int, str, str]
Step = tuple[str, Answer]
OK: Answer = (0, "", "")


class Script:
    """A runner that expects exactly these commands, in this order."""

    def __init__(self, *steps: Step) -> None:
        self.steps = list(steps)

    def __call__(self, argv: list[str]) -> Answer:
        assert self.steps, f"not expected: {argv}"
        expected, answer = self.steps.pop(0)
        assert argv == expected.split(" ")
        return answer


def shown(name: str, *values: str, service: str = "docker") -> Step:
    """systemctl shows a property of the socket and the service, one block a unit."""
    answer = "\n".join(f"{name}={value}\n" for value in values)
    return f"systemctl show --property={name} {service}.socket {service}.service", (0, answer, "")


PRESENT = shown("LoadState", "loaded", "loaded")
BOTH_DOWN = shown("ActiveState", "inactive", "inactive")
LIMIT = ("systemctl reset-failed docker.socket docker.service", OK)
STOP = ("systemctl stop docker.socket docker.service", OK)


def test_stop_takes_the_socket_too_and_looks_again() -> None:
    script = Script(PRESENT, LIMIT, STOP, BOTH_DOWN)
    Daemon(script, systemd=True).stop()
    assert script.steps == []


def test_stop_deletes_the_vxlan_interfaces_of_the_engine_only(monkeypatch: pytest.MonkeyPatch) -> None:
    names = ["lo", "vx-001001-ab3xz", "flannel.1", "vx-office"]
    monkeypatch.setattr(socket, "if_nameindex", lambda: list(enumerate(names)))
    monkeypatch.setattr(shutil, "which", lambda name: f"/usr/sbin/{name}")
    script = Script(PRESENT, LIMIT, STOP, BOTH_DOWN, ("ip link delete vx-001001-ab3xz", (1, "", "busy")))
    Daemon(script, systemd=True).stop()
    assert script.steps == []


def test_stop_where_there_is_no_socket_unit() -> None:
    script = Script(
        shown("LoadState", "not-found", "loaded"),
        ("systemctl reset-failed docker.service", OK),
        ("systemctl stop docker.service", OK),
        BOTH_DOWN,
    )
    Daemon(script, systemd=True).stop()
    assert script.steps == []


@pytest.mark.parametrize(
    ("values", "seconds"),
    [
        (["active", "1990000000"], 10.0),
        (["activating"], 0.0),
        (["failed"], 0.0),
    ],
)
def test_how_long_the_service_has_been_up(monkeypatch: pytest.MonkeyPatch, values: list[str], seconds: float) -> None:
    monkeypatch.setattr(daemon_module.time, "monotonic", lambda: 2000.0)
    names = ("ActiveState", "ActiveEnterTimestampMonotonic")
    show = "systemctl show --property={0} docker.service"
    script = Script(*((show.format(name), (0, f"{name}={value}\n", "")) for name, value in zip(names, values)))
    assert Daemon(script, systemd=True).active_for() == seconds


@pytest.mark.parametrize(("rc", "seconds"), [(0, math.inf), (3, 0.0)])
def test_without_systemd_a_service_that_is_up_stays_up(rc: int, seconds: float) -> None:
    script = Script(("service docker status", (rc, "", "")))
    assert Daemon(script, systemd=False).active_for() == seconds


@pytest.mark.parametrize("state", ["active", "activating", "deactivating", "reloading"])
def test_stop_fails_when_the_engine_came_back(state: str) -> None:
    script = Script(
        PRESENT,
        LIMIT,
        STOP,
        shown("ActiveState", state, "inactive"),
    )
    with pytest.raises(DaemonFailed, match="stop docker and its socket: docker.socket still active"):
        Daemon(script, systemd=True).stop()


def test_a_failed_stop_quotes_the_command_and_its_words() -> None:
    script = Script(PRESENT, LIMIT, (STOP[0], (1, "", "Job failed.\n")))
    with pytest.raises(
        DaemonFailed, match="systemctl stop docker.socket docker.service exited with status 1: Job failed"
    ):
        Daemon(script, systemd=True).stop()


def test_a_failed_unit_is_down() -> None:
    script = Script(shown("ActiveState", "failed", ""))
    assert Daemon(script, systemd=True).active_units() == []


def test_while_the_engine_is_down_no_call_is_made_that_could_be_made_before() -> None:
    script = Script(PRESENT, LIMIT, STOP, ("systemctl start docker.service", OK))
    daemon = Daemon(script, systemd=True)
    daemon.stop(caller_verifies=True)
    daemon.start()
    assert script.steps == []


def test_each_start_has_its_start_limit_cleared() -> None:
    start = ("systemctl start docker.service", OK)
    script = Script(PRESENT, LIMIT, STOP, BOTH_DOWN, start, LIMIT, start)
    daemon = Daemon(script, systemd=True)
    daemon.stop()
    daemon.start()
    daemon.start()
    assert script.steps == []


def test_without_systemd_a_stop_is_always_looked_at() -> None:
    script = Script(("service docker stop", OK), ("service docker status", OK))
    with pytest.raises(DaemonFailed, match="docker still active"):
        Daemon(script, systemd=False).stop(caller_verifies=True)


def test_start_clears_the_start_limit_first() -> None:
    script = Script(
        PRESENT, ("systemctl reset-failed docker.socket docker.service", OK), ("systemctl start docker.service", OK)
    )
    Daemon(script, systemd=True).start()
    assert script.steps == []


STARTING = 'time="2026-01-01T00:00:00Z" level=info msg="Starting up"\n'
LIVE_RESTORE = "failed to start cluster component: --live-restore daemon configuration is incompatible with swarm mode"


@pytest.mark.parametrize(
    "journal, cause",
    [
        (STARTING, "systemctl start docker.service exited with status 1: Job for docker.service failed"),
        (f"{STARTING}{LIVE_RESTORE}\n{STARTING}", f"the engine logged: {LIVE_RESTORE}"),
        ("panic: invalid freelist page\n" + "\tdb.go:1\n" * 50, "the engine logged: panic: invalid freelist page"),
        (f"{STARTING}unknown flag: --graph\n", "the engine logged: unknown flag: --graph"),
    ],
)
def test_a_failed_start_quotes_the_journal(journal: str, cause: str) -> None:
    script = Script(
        PRESENT,
        ("systemctl reset-failed docker.socket docker.service", (1, "", "not loaded")),
        ("systemctl start docker.service", (1, "", "Job for docker.service failed")),
    )
    with pytest.raises(DaemonFailed) as raised:
        Daemon(lambda argv: (0, journal, "") if argv[0] == "journalctl" else script(argv), systemd=True).start()
    assert str(raised.value) == f"Could not start docker: {cause}. See journalctl -u docker."


def test_another_service_name() -> None:
    script = Script(shown("ActiveState", "active", "active", service="moby"))
    assert Daemon(script, service="moby", systemd=True).active_units() == ["moby.socket", "moby.service"]


def test_without_systemd() -> None:
    script = Script(
        ("service docker stop", OK),
        ("service docker status", (3, "docker is not running", "")),
        ("service docker start", OK),
    )
    daemon = Daemon(script, systemd=False)
    daemon.stop()
    daemon.start()
    assert script.steps == []
    assert daemon.start_commands() == ["service docker start"]


def test_without_systemd_a_service_that_still_runs_is_told() -> None:
    script = Script(("service docker stop", OK), ("service docker status", OK))
    with pytest.raises(DaemonFailed, match="docker still active"):
        Daemon(script, systemd=False).stop()


def test_systemd_is_found_by_itself() -> None:
    assert Daemon(Script()).systemd is Path("/run/systemd/system").is_dir()


# -- one operation at a time, and the dead man's switch ------------------------------------------------------------


IS_ARMED = ["systemctl", "is-active", "--quiet", f"{SWITCH}.service"]


class Systemd:
    """A runner that records, and knows whether the switch is armed."""

    def __init__(self, *, armed: bool = False, answer: Answer = OK, stops: bool = True) -> None:
        self.armed = armed
        self.answer = answer
        self.stops = stops
        self.commands: list[list[str]] = []

    def __call__(self, argv: list[str]) -> Answer:
        self.commands.append(argv)
        if argv == IS_ARMED:
            return (0 if self.armed else 3), "", ""
        if argv[0] == "systemd-run":
            self.armed = self.answer == OK
            return self.answer
        if argv == ["systemctl", "stop", f"{SWITCH}.service"]:
            self.armed = not self.stops
        return OK


def test_arm_and_release(lock: Path) -> None:
    systemd = Systemd()
    daemon = Daemon(systemd, systemd=True)
    daemon.arm(seconds=300, undo=["mv -T '/a$HOME' /b"])
    daemon.release()
    daemon.release()
    start = "systemctl reset-failed docker.socket docker.service; systemctl start docker.service"
    assert systemd.commands == [
        IS_ARMED,
        ["systemctl", "reset-failed", f"{SWITCH}.service", f"{SWITCH}.timer"],
        [
            "systemd-run",
            f"--unit={SWITCH}",
            "--description=Restarts Docker Engine if an operation of quorate.swarm is interrupted",
            "/bin/sh",
            "-c",  # systemd leaves a doubled dollar to the shell
            f"exec 9< {lock}; flock --wait 900 9; [ $$? = 1 ] && kill -KILL {os.getpid()}; flock 9 || exit; "
            f"sleep 1; mv -T '/a$$HOME' /b; {start}",
        ],
        ["systemctl", "stop", f"{SWITCH}.service"],
        IS_ARMED,
    ]


def test_a_switch_that_cannot_be_armed_is_told() -> None:
    with pytest.raises(DaemonFailed, match="exited with status 1: Access denied"):
        Daemon(Systemd(answer=(1, "", "Access denied\n")), systemd=True).arm(seconds=300)


def test_nothing_is_a_success_that_the_switch_will_undo() -> None:
    daemon = Daemon(Systemd(stops=False), systemd=True)
    daemon.arm(seconds=300)
    with pytest.raises(DaemonFailed, match="does not stop, and is rolling the operation back"):
        daemon.release()


def test_no_switch_without_systemd() -> None:
    with pytest.raises(Refused, match="it has no systemd. Set dead_man_timeout to 0"):
        Daemon(Systemd(), systemd=False).arm(seconds=300)


@pytest.fixture
def another(lock: Path) -> Iterator[IO[str]]:
    """Another operation that is at work on this host."""
    with open(lock, "w", encoding="ascii") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield file


@pytest.mark.parametrize("systemd", [True, False])
def test_without_the_switch_too_one_operation_at_a_time(clock: Clock, another: IO[str], systemd: bool) -> None:
    daemon = Daemon(Systemd(), systemd=systemd)
    with pytest.raises(Refused, match="another operation of quorate.swarm has been running here for at least 120 s"):
        daemon.arm(seconds=0)
    assert sum(clock.pauses) == pytest.approx(120)
    another.close()
    daemon.arm(seconds=0)


def test_an_operation_that_was_killed_is_undone_first(clock: Clock) -> None:
    systemd = Systemd(armed=True)
    with pytest.raises(Refused, match="or is being undone because it was killed"):
        Daemon(systemd, systemd=True).claim()
    systemd.armed = False
    Daemon(systemd, systemd=True).claim()


def test_an_operation_that_is_still_at_work_is_waited_for(monkeypatch: pytest.MonkeyPatch, another: IO[str]) -> None:
    told: list[str] = []
    monkeypatch.setattr(file_lock, "warn", told.append)
    threading.Timer(0.1, another.close).start()
    Daemon(Systemd(), systemd=True).claim()
    assert told == ["Waited for another quorate.swarm operation on this host to finish."]


def test_an_engine_that_does_not_start_is_given_up() -> None:
    systemd = Systemd()
    daemon = Daemon(systemd, systemd=True)
    daemon.arm(seconds=300)
    daemon.start()
    assert systemd.commands[-1] == "timeout --signal=KILL 300 systemctl start docker.service".split()


def systemd_that_runs(argv: list[str]) -> Answer:
    """Systemd, as far as the switch needs it: what it runs outlives the process that asked for it."""
    if argv[0] == "systemd-run":
        script = re.sub("sleep 1|sync|systemctl", ":", argv[-1]).replace("$$", "$").replace("--wait 180", "--wait 0.05")
        subprocess.Popen([*argv[3:-1], f"{script}; touch {daemon_module.LOCK}.done"], start_new_session=True)
    return (3 if argv == IS_ARMED else 0), "", ""


def fail_and_roll_back(folder: Path) -> None:
    """What a failing restore does to the state directory, again and again."""
    state, new, aside = StateDir(folder / "swarm"), folder / "work/swarm", folder / "aside"
    Daemon(systemd_that_runs, systemd=True).arm(seconds=60, undo=state.put_back_commands(new, aside))
    while True:
        new.mkdir(parents=True)
        (new / "state").write_text("new")
        state.replace_with(new, aside)
        state.put_back(new, aside)
        shutil.rmtree(new.parent)


def end_at(moment: float, folder: Path, end: signal.Signals) -> None:
    """Let the module die or freeze after so many seconds of its work, and the switch act."""
    module = multiprocessing.get_context("fork").Process(target=fail_and_roll_back, args=(folder,))
    module.start()
    done = Path(
        f"{daemon_module.LOCK}.done"
    )  # on a busy machine the module may be taken for frozen before it has begun
    begun = (lambda: (folder / "work").exists() or done.exists(), bool)
    wait_for(*begun, attempted="see the module at work", timeout=60, sleep=0.001)
    time.sleep(moment)
    os.kill(module.pid or 0, end)
    module.join()
    wait_for(done.exists, bool, attempted="see the end of the switch", timeout=60, sleep=0.001)


@pytest.mark.parametrize("end", [signal.SIGKILL, signal.SIGSTOP])
def test_no_state_is_lost_where_the_switch_and_the_module_meet(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, end: signal.Signals
) -> None:
    """They are two processes, and the switch acts at any moment of the other one's work."""
    monkeypatch.setattr(os, "fsync", lambda handle: None)  # else it would nearly always be ended there
    for number in range(30):
        folder = tmp_path / str(number)
        (folder / "swarm").mkdir(parents=True)
        (folder / "swarm/state").write_text("old")
        monkeypatch.setattr(daemon_module, "LOCK", tmp_path / f"{number}.lock")
        end_at(number / 6000, folder, end)
        left = {path.relative_to(folder).as_posix(): path.is_file() and path.read_text() for path in folder.rglob("*")}
        assert left == {"swarm": False, "swarm/state": "old"}, number


def test_an_engine_that_a_controller_has_stopped_starts_by_itself(lock: Path) -> None:
    systemd = Systemd()
    daemon = Daemon(systemd, systemd=True)
    daemon.start_later(900)
    assert systemd.commands[-1] == [
        "systemd-run",
        "--unit=quorate-swarm-start",
        "--description=Restarts Docker Engine if an operation of quorate.swarm is interrupted",
        "--on-active=900",
        "--timer-property=AccuracySec=1s",
        "/bin/sh",
        "-c",
        f"exec 9< {lock}; flock 9 || exit; systemctl reset-failed docker.socket docker.service; systemctl start docker.service",
    ]
    daemon.start_later(0)
    assert systemd.commands[-1] == ["systemctl", "stop", "quorate-swarm-start.timer"]
    with pytest.raises(Refused, match="Set dead_man_timeout to 0"):
        Daemon(systemd, systemd=False).start_later(900)


def test_names_that_the_shell_would_read_are_quoted() -> None:
    commands = Daemon(Script(), service="my docker", systemd=True).start_commands()
    assert commands == [
        "systemctl reset-failed 'my docker.socket' 'my docker.service'",
        "systemctl start 'my docker.service'",
    ]


def test_definition_of_the_service(tmp_path: Path) -> None:
    file = tmp_path / "default"
    file.write_text('# OPTIONS="--data-root /no"\nOPTIONS="--data-root /srv"')
    shown = f"""ExecStart={{ path=/dockerd ; argv[]=/dockerd -H fd:// $OPTIONS ; ignore_errors=no ; pid=0 }}
Environment=
EnvironmentFiles={file} (ignore_errors=no)
EnvironmentFiles=/missing (ignore_errors=yes)
"""
    script = Script(("systemctl show --property=ExecStart,Environment,EnvironmentFiles other.service", (0, shown, "")))
    assert Daemon(script, service="other", systemd=True).definition() == f'{shown}\n\nOPTIONS="--data-root /srv"'
    assert Daemon(Script(), systemd=False).definition() == ""
