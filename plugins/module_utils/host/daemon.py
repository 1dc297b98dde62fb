# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stop and start dockerd, one operation at a time, and roll back if that operation is killed.

No other file stops or starts the engine. With systemd it stops docker.socket as well, because the socket would start
the engine at the next request (docs/development/swarm_behaviour.md, Stop and start), and clears the start limit for every start.
Without systemd it uses service(8).

An engine looks for its swarm only while it starts. One that finds an empty directory there is in no swarm, answers
after a second, and can be told to force a new cluster from what lies there by then; one whose swarm has no quorum needs
21 s (moby/moby daemon/cluster/cluster.go, Start() and Init()). So an empty tmpfs can be mounted over the state
directory during a start. Unlike a rename, that leaves the state in place after a power cut.
"""

from __future__ import annotations

import contextlib
import functools
import math
import os
import re
import shlex
import shutil
import time
import typing as t
from pathlib import Path

from .. import say
from ..errors import DaemonFailed, Refused
from ..wait import watch
from .engine_process import EngineProcess, find_engine, foreign_service
from .file_lock import try_lock, wait_for_lock
from .journal import logged_failure
from .runner import Runner
from .vxlan import leftover_interfaces

#: Whoever stops the engine of a host, or changes its swarm state, holds a lock on this file. The kernel frees it when
#: the process ends, however that was. Only root can open it.
LOCK = Path("/run/quorate-swarm.lock")
#: Seconds to wait for the lock. A backup is done by then, and nearly every recovery.
PATIENCE = 120
#: The engine writes its process ID there.
PID_FILE = Path("/run/docker.pid")
#: Where the init scripts of OpenRC and SysV read the engine's options (moby contrib/init).
INIT_SETTINGS = (Path("/etc/conf.d"), Path("/etc/default"), Path("/etc/sysconfig"))
#: Name of the dead man's switch, a transient service.
SWITCH = "quorate-swarm-dead-man"
#: Name of the transient timer that starts an engine which a controller has stopped.
STARTER = "quorate-swarm-start"
#: Seconds by which the engine may outlive a wrapper. It gives its containers 15 s by default.
_LINGERS = 30
_NAME_THE_SERVICE = say.text("Set {} to the service of the engine", say.option("service_name"))


def run_checked(run: Runner, argv: list[str], *, attempted: str, remedy: str = "") -> str:
    """Run a command, and return what it prints. Raises DaemonFailed when it fails."""
    rc, out, err = run(argv)
    if rc != 0:
        cause = say.text("{} exited with status {}: {}", say.words(argv), rc, say.quoted((err or out).strip()))
        raise DaemonFailed(attempted, cause, remedy)
    return out


def _without_comments(path: Path) -> str:
    """Return the text of a file of variables, without comments and after a line break; empty if it cannot be read."""
    with contextlib.suppress(OSError, UnicodeDecodeError):
        return "\n" + re.sub(r"(?m)^\s*#.*", "", path.read_text(encoding="utf-8"))
    return ""


def has_systemd() -> bool:
    """Whether systemd is process 1 of this host."""
    return os.path.isdir("/run/systemd/system")


def run_in_transient_unit(run: Runner, unit: str, script: str, *options: str, attempted: str) -> None:
    """Let systemd run shell commands in a transient unit, which outlives this process and the session of its user.

    They must hold no secret, because unit properties are readable by everybody.
    """
    run(["systemctl", "reset-failed", f"{unit}.service", f"{unit}.timer"])
    script = script.replace("$", "$$")  # systemd expands variables in arguments (systemd.service(5))
    argv = ["systemd-run", f"--unit={unit}", *options, "/bin/sh", "-c", script]
    run_checked(run, argv, attempted=attempted, remedy="See " + say.command("systemctl status {}", unit))


class Daemon:
    """The engine's service on this host. Its socket unit has the same name."""

    #: Belongs to the process, and so does the lock of the host.
    _lock: t.ClassVar[t.IO[bytes] | None] = None

    def __init__(self, run: Runner, *, service: str = "docker", systemd: bool | None = None) -> None:
        self._run = run
        self._service = service
        self._units = [f"{service}.socket", f"{service}.service"]
        #: Seconds that the engine may take to stop or to start while the dead man's switch is armed; else 0.
        self._limit = 0
        self._may_start = False
        self._covered: Path | None = None
        #: The process that the next stop must end.
        self._engine: EngineProcess | None = None
        #: Shell commands that the dead man's switch and start_later() run once they have started the engine.
        self.after_start: list[str] = []
        self.systemd = has_systemd() if systemd is None else systemd

    @property
    def see_journal(self) -> str:
        """A remedy that points the operator to the engine's log."""
        return "See " + say.command("journalctl -u {}", self._service)

    def _control(self, action: str, *units: str) -> None:
        """Stop or start units, or the service where there is no systemd."""
        argv = ["systemctl", action, *units] if self.systemd else ["service", self._service, action]
        if self._limit:  # an engine may hang while it starts, and systemd sets it no limit
            argv = ["timeout", "--signal=KILL", str(self._limit), *argv]
        attempted = f"{action} {self._service}{' and its socket' if action == 'stop' else ''}"
        run_checked(self._run, argv, attempted=attempted, remedy=self.see_journal)

    def _properties(self, name: str, *units: str) -> list[str]:
        """Read a property of several units in one call, to keep the engine's downtime short."""
        shown = self._run(["systemctl", "show", f"--property={name}", *units])[1]
        return [block.strip().partition("=")[2] for block in shown.split("\n\n")]

    @functools.cached_property
    def _present(self) -> list[str]:
        """The engine's systemd units that exist on this host: some packages ship no socket unit."""
        if not self.systemd:
            return []
        states = self._properties("LoadState", *self._units)
        return [unit for unit, state in zip(self._units, states) if state == "loaded"] or self._units[1:]

    def active_units(self) -> list[str]:
        """Return the names of the units (socket and service) that are not fully stopped."""
        if not self.systemd:
            return [self._service] if self._run(["service", self._service, "status"])[0] == 0 else []
        states = self._properties("ActiveState", *self._units)
        return [unit for unit, state in zip(self._units, states) if state not in ("inactive", "failed", "")]

    def active_for(self) -> float:
        """Return the uptime of the engine's service in seconds; 0 when it is down, or about to be restarted after a failure.

        Without systemd there are no automatic restarts, so a running service counts as having always been up.
        """
        if not self.systemd:
            return math.inf if self.active_units() else 0.0
        if self._properties("ActiveState", self._units[1]) != ["active"]:
            return 0.0
        return time.monotonic() - int(self._properties("ActiveEnterTimestampMonotonic", self._units[1])[0] or 0) / 1e6

    def has_failed(self) -> bool:
        """Whether the engine's last run ended in a crash or a failed start. Unknown without systemd."""
        return self.systemd and self._properties("Result", self._units[1]) not in (["success"], [""])

    def is_outdated(self) -> bool:
        """Whether the running engine's binary has been replaced since it started."""
        with contextlib.suppress(OSError):
            return os.readlink(self._process() / "exe").endswith(" (deleted)")
        return False

    def running_command(self) -> list[str]:
        """Return the command line of the running engine; empty when it is down."""
        with contextlib.suppress(OSError):
            return os.fsdecode((self._process() / "cmdline").read_bytes()).split("\0")[:-1]
        return []

    def instance(self) -> str:
        """Return a string that differs after every restart of the engine: process ID and start time (proc(5)). Empty if it is unknown."""
        with contextlib.suppress(OSError):
            process = self._process()
            boot = Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()
            return f"{boot}/{process.name}/{(process / 'stat').read_text().rpartition(')')[2].split()[19]}"
        return ""

    def _process(self) -> Path:
        """Return the directory of the engine's process in /proc, which does not exist when it is down."""
        pid = self._properties("MainPID", self._units[1])[0] if self.systemd else PID_FILE.read_text()
        return Path("/proc", pid.strip() or "0")

    def definition(self) -> str:
        """Return the command line of the engine's service, and the text that defines its variables."""
        if not self.systemd:
            return "".join(_without_comments(directory / self._service) for directory in INIT_SETTINGS)
        names = "--property=ExecStart,Environment,EnvironmentFiles"
        shown = self._run(["systemctl", "show", names, self._units[1]])[1]
        for path in re.findall(r"^EnvironmentFiles=(.*?) \(ignore_errors", shown, re.MULTILINE):
            shown += _without_comments(Path(path))
        return shown

    def engine_version(self, program: str = "dockerd") -> str:
        """Return the installed engine version, read from the binary because the engine may be down."""
        attempted = "read the engine's version"
        out = run_checked(self._run, [program, "--version"], attempted=attempted, remedy="Install a Docker Engine")
        return out.partition("version ")[2].partition(",")[0].strip()

    def identify_engine(self, data_root: Path) -> bool:
        """Find the running engine of a data root, so that stop() can verify its end. Returns whether it was found.

        Raises:
            Refused: Stopping this service would not stop that engine.
        """
        self._engine = find_engine(data_root)
        owner = foreign_service(self._run, self._engine, self._service) if self._engine and self.systemd else ""
        if owner:
            cause = f"the engine runs in {owner}, and would keep running"
            raise Refused(f"stop the engine with {self._units[1]}", cause, _NAME_THE_SERVICE)
        return self._engine is not None

    def _await_engine_exit(self) -> None:
        engine = self._engine
        self._engine = None  # the stop of a rollback must not fail for the same reason
        if engine and watch(engine.is_running, lambda runs: not runs, first=True, timeout=_LINGERS):
            cause = f"dockerd (process {engine.pid}) is still running {_LINGERS} s after the service has stopped"
            raise DaemonFailed(f"stop the engine with the service {self._service}", cause, _NAME_THE_SERVICE)

    def stop(self, *, caller_verifies: bool = False) -> None:
        """Stop the engine and its socket, verify that it is down, and remove its leftover interfaces.

        With `caller_verifies`, the caller verifies the stop with active_units() after its work. This applies only with
        systemd.

        Raises:
            DaemonFailed: The service is still active afterwards, or the engine of identify_engine() still runs.
        """
        if self.systemd:
            self._clear_start_limit()
        self._control("stop", *self._present)
        still_active = [] if caller_verifies and self.systemd else self.active_units()
        if still_active:
            raise DaemonFailed(
                f"stop {self._service} and its socket", f"{', '.join(still_active)} still active", self.see_journal
            )
        self._await_engine_exit()
        for interface in leftover_interfaces():
            if shutil.which("ip"):  # a failure is ignored, because the engine must start anyway
                self._run(["ip", "link", "delete", interface])

    def start(self) -> None:
        """Start the engine. Takes 21 s when its swarm has no quorum.

        Raises:
            DaemonFailed: The service manager says it did not start. The error quotes the journal.
        """
        if self.systemd and not self._may_start:
            self._clear_start_limit()
        self._may_start = False
        began = time.time()
        try:
            self._control("start", self._units[1])
        except DaemonFailed as error:
            logged = logged_failure(self._run, self._units[1], since=began) if self.systemd else ""
            if not logged:
                raise
            raise DaemonFailed(error.attempted, "the engine logged: " + logged, error.remedy) from error

    def _clear_start_limit(self) -> None:
        """Reset systemd's start rate limit. Where possible this is done before the stop, so that it adds no downtime."""
        self._run(["systemctl", "reset-failed", *self._present])
        self._may_start = True

    def cover(self, directory: Path) -> bool:
        """Mount an empty tmpfs over a state directory, so that the engine starts without a swarm.

        Returns: whether it was mounted. Mounting may be forbidden, as in some containers.
        """
        mount = ["mount", "-t", "tmpfs", "-o", "mode=0700,size=64k", "quorate-swarm", str(directory)]
        if self._covered is None and shutil.which("mount") and self._run(mount)[0] == 0:
            self._covered = directory
        return self._covered is not None

    def uncover(self) -> None:
        """Unmount the tmpfs of cover(), once the engine has started."""
        if self._covered is not None:
            attempted = f"unmount the temporary mount on {self._covered}"
            remedy = "Unmount it: it hides the swarm state"
            run_checked(self._run, ["umount", "--lazy", str(self._covered)], attempted=attempted, remedy=remedy)
            self._covered = None

    def undo_commands(self, directory: Path) -> list[str]:
        """Return shell commands that stop the engine, and unmount any tmpfs of cover()."""
        units = shlex.join(self._units)
        stop = f"systemctl stop {units}" if self.systemd else f"service {shlex.quote(self._service)} stop"
        return [stop, f"umount --lazy {shlex.quote(str(directory))} 2>/dev/null"]

    def start_commands(self) -> list[str]:
        """Return shell commands that start the engine."""
        if not self.systemd:
            return [f"service {shlex.quote(self._service)} start"]
        return [f"systemctl reset-failed {shlex.join(self._units)}", f"systemctl start {shlex.quote(self._units[1])}"]

    # -- the host lock and the dead man's switch -----------------------------------------------------------------------

    def claim(self) -> None:
        """Take the host lock until release() or process exit, so that no other operation stops the engine or changes its state.

        Waits for a running operation, such as a module whose controller was killed.

        Raises:
            Refused: It has not ended in time.
        """
        if self._lock is None and not wait_for_lock(self._try_claim, PATIENCE):
            raise Refused(
                "get the operation lock on this host",
                f"another operation of quorate.swarm has been running here for at least {PATIENCE} s, or is being "
                "undone because it was killed",
                "Run again when it has finished; lslocks shows its process",
            )

    def _try_claim(self) -> bool:
        """Take the host lock. Returns False while another operation holds it, or a killed one is not yet rolled back."""
        try:
            lock = os.fdopen(os.open(LOCK, os.O_RDWR | os.O_CREAT, 0o600), "r+b")
        except PermissionError:  # whoever may not open it can neither stop the engine nor change its state directory
            Daemon._lock = os.fdopen(os.open(os.devnull, os.O_RDONLY), "rb")
            return True
        if not try_lock(lock) or self._is_armed():
            lock.close()
            return False
        Daemon._lock = lock
        return True

    def _is_armed(self) -> bool:
        return self.systemd and self._run(["systemctl", "is-active", "--quiet", f"{SWITCH}.service"])[0] == 0

    def arm(self, *, seconds: int, undo: t.Sequence[str] = ()) -> None:
        """Arm the dead man's switch: when this process ends before release(), the changes are rolled back and the engine started.

        It is a transient service of systemd, so it outlives the module, the SSH session and the controller. It waits
        for the lock of this host, which the kernel frees when this process has ended. So the two never act at the same
        time; a frozen process is killed first.

        Args:
            seconds: Time that the engine may take from now on to stop or to start. A process that is still there after
                three times as long is taken for frozen. With 0 there is no switch, and no limit.
            undo: Shell commands to run before the start, such as putting a state directory back.

        Raises:
            Refused: Another operation is at work on this host.
            DaemonFailed: The switch could not be armed.
        """
        self.claim()
        if seconds:
            kill = f"flock --wait {3 * seconds} 9; [ $? = 1 ] && kill -KILL {os.getpid()}"
            settle = "sleep 1"  # a command of the killed process may still be on its way to systemd
            self._start_transient_unit(SWITCH, kill, "flock 9 || exit", settle, *undo)
            self._limit = seconds

    def _start_transient_unit(self, unit: str, *commands: str, options: t.Sequence[str] = ()) -> None:
        """Start a systemd unit that runs shell commands and then starts the engine.

        The host lock is its file descriptor 9.
        """
        attempted = "arm the dead man's switch"
        if not self.systemd:
            remedy = say.text("Set {} to 0 to disable the switch", say.option("dead_man_timeout"))
            raise Refused(attempted, "it has no systemd", remedy)
        about = "--description=Restarts Docker Engine if an operation of quorate.swarm is interrupted"
        script = "; ".join([f"exec 9< {LOCK}", *commands, *self.start_commands(), *self.after_start])
        run_in_transient_unit(self._run, unit, script, about, *options, attempted=attempted)

    def release(self) -> None:
        """Disarm the dead man's switch, and release the host lock.

        Raises:
            DaemonFailed: The switch is still armed, so it undoes everything when this process ends.
        """
        if self._limit:
            self._run(["systemctl", "stop", f"{SWITCH}.service"])
            if self._is_armed():
                cause = f"{SWITCH}.service does not stop, and is rolling the operation back"
                raise DaemonFailed("disarm the dead man's switch", cause, "See journalctl, and run again")
            self._limit = 0
        if self._lock is not None:
            self._lock.close()
            Daemon._lock = None

    def start_later(self, seconds: int) -> None:
        """Schedule a start of the engine after this many seconds; 0 cancels it."""
        if self.systemd:
            self._run(["systemctl", "stop", f"{STARTER}.timer"])
        if seconds:
            options = (f"--on-active={seconds}", "--timer-property=AccuracySec=1s")
            self._start_transient_unit(STARTER, "flock 9 || exit", options=options)
