# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run restic. No other file does.

The repository, its password and the credentials of its backend are in the environment of restic, never in its arguments.
"""

from __future__ import annotations

import contextlib
import copy
import dataclasses
import errno
import functools
import io
import os
import re
import signal
import subprocess
import tempfile
import time
import typing as t
from pathlib import Path

from .. import say
from ..errors import CopyFailed, Refused, SwarmError
from ..host.children import ending_with_parent
from ..host.files import sha256_of
from ..host.time_limit import Observer, TimeLimit, Traffic
from ..parsing.destinations import parse_repository, without_credentials
from ..parsing.json_documents import REPLY_SIZE, BadJson, LimitedBuffer, parse_json
from ..redaction import end_of, one_line
from ..wait import wait_for
from .lasting_errors import LastingError, denied_file, recurring_error, rejected_access
from .proof import rejects_index, says_no_repository, suspects_index, unread_locks
from .restic_cache import drop_rejected_files
from .vanished_files import only_vanished

#: A command that only opens the repository.
READ_CONFIG = ("cat", "config", "--no-lock")
#: A command that opens the repository, and removes only the locks of processes that have died.
UNLOCK = ("unlock",)
#: The cache would hide a corrupt index file from this command. Since restic 0.16 it is also named repair index.
REBUILD_INDEX = ("rebuild-index", "--no-cache")
_INDEX_ADVICE = say.text(
    "If the storage works and this recurs, an index file is corrupt, and {} repairs it",
    say.command("restic rebuild-index --no-cache"),
)
#: The exit status of rclone for a missing directory.
RCLONE_NOT_FOUND = 3
#: Seconds to open a repository. Newer versions of restic retry a wrong address for a quarter of an hour.
OPEN_TIMEOUT = 90
#: Seconds to wait while another restic holds the lock. Several swarms may be stored at the same time.
_LOCK_WAIT = 300
#: Seconds before each further attempt at an index that restic has rejected.
_INDEX_PAUSES = (1, 4)
#: How often restic is started again. It waits at least 35 seconds before it gives up on the locks of others.
_MOST_RACES = 30
#: The commands that a node runs while other nodes upload.
_BESIDE_UPLOADS = ("backup", "diff", "dump", "ls", "restore")
#: The exit status of restic backup when it has stored a snapshot without some files.
INCOMPLETE = 3
#: Snapshot IDs for one command: 130 kB, which is half of the smallest limit for arguments (macOS).
_IDS_AT_ONCE = 2000
#: Two lines of a Go stack trace, which would push the cause out of a message. With --json, they are escaped.
_STACK_FRAME = re.compile(r"^\S+\n\t\S+\.(?:go|s):\d+.*$|\\n[^\s\\]+\\n\\t[^\s\\]+\.(?:go|s):\d+", re.MULTILINE)
#: restic prints this before it reports a signal.
_ERASE_LINE = "\x1b[2K"
#: Bytes at the end of the messages of a running restic in which a lasting error is looked for.
_TAIL = 16 << 10
#: Names of variables whose values nobody may see, such as `AWS_SECRET_ACCESS_KEY`.
_SECRET = re.compile(r"(KEY|PASS|PASSWORD|SAS|SECRET|TOKEN)$")
_SNAPSHOTS = ([{"id": str, "time?": str, "tags?": ([str], None), "paths?": ([str], None)}], None)
_ID = re.compile(r"[0-9a-f]{64}")
_VARIABLES = {
    "repository": "RESTIC_REPOSITORY",
    "repository_file": "RESTIC_REPOSITORY_FILE",
    "password": "RESTIC_PASSWORD",
    "password_file": "RESTIC_PASSWORD_FILE",
}


class RepositoryInUse(SwarmError):
    """Another restic holds the lock of the repository; it is worth waiting for."""


class ResticFailed(CopyFailed):
    """restic has exited with an error."""

    #: All that it wrote to stderr, on one line. It is only for judging the error, because it may contain secrets.
    messages = ""


ResticFailed.kind = CopyFailed.kind


class NoRepository(ResticFailed):
    """The storage has answered that it has no repository at that address."""


NoRepository.kind = CopyFailed.kind


class FilesVanished(ResticFailed):
    """restic has stored a snapshot without some files, which were removed while it ran."""


@dataclasses.dataclass(frozen=True)
class Listing:
    """Snapshots of a repository, oldest first."""

    snapshots: list[dict[str, t.Any]]
    is_whole: bool  #: every snapshot file of the repository was read, whatever its tags
    unreadable: tuple[str, ...] = ()  #: the IDs of the others


def environment_of(params: t.Mapping[str, t.Any], environment: t.Mapping[str, str]) -> dict[str, str]:
    """Build restic's environment from a module's options (PLACE_ARGUMENTS in places.py) and the environment of this process."""
    attempted = "use the restic repository"
    repository = params["repository"] or ""
    if not all("=" in variable for variable in params["environment"]):
        raise Refused(attempted, "an entry of environment is not of the form NAME=value", "Correct it")
    if without_credentials(repository) != repository:
        remedy = "Give the address in repository_file, or as RESTIC_REPOSITORY in environment"
        raise Refused(attempted, "its address contains a password, which would appear in logs", remedy)
    given = {variable: params[option] for option, variable in _VARIABLES.items() if params[option]}
    extra_variables = dict(variable.split("=", 1) for variable in params["environment"])
    variables = {**given, **extra_variables}
    if "RESTIC_REPOSITORY" in variables or params["repository"] == "":
        variables["RESTIC_REPOSITORY"] = parse_repository(variables.get("RESTIC_REPOSITORY"), attempted)
    # restic keeps the time zone of a snapshot, and its rules of retention go by it.
    return {**environment, "LC_ALL": "C.UTF-8", "TZ": "UTC", **variables}


def bandwidth_options(*, upload: int, download: int) -> list[str]:
    """Return the options of restic for these limits in KiB/s. 0 is no limit."""
    limits = {"upload": upload, "download": download}
    return [f"--limit-{direction}={limit}" for direction, limit in limits.items() if limit]


def secrets_in(address: str, environment: t.Mapping[str, str]) -> set[str]:
    """Return the credentials in the address and the environment of a backend."""
    logins = re.findall(r"://([^/]*:[^/]*)@", address)
    return {*logins, *(value for name, value in environment.items() if value and _SECRET.search(name))}


def without_secrets(message: str, environment: t.Mapping[str, str]) -> str:
    """Put a message of restic or rclone on one line, without stack frames and the secrets of its environment."""
    for name, value in environment.items():
        if value and _SECRET.search(name):
            message = message.replace(value, "***")
    return without_credentials(_on_one_line(message))


def _on_one_line(message: str) -> str:
    return one_line(_STACK_FRAME.sub("", message).replace(_ERASE_LINE, ""))


def _cause_of(lasting: LastingError, environment: t.Mapping[str, str]) -> str:
    return lasting.explanation + say.quoted(without_secrets(lasting.quotation, environment))


def _timed_out(
    verb: str, status: int, stderr: str, limit: TimeLimit, environment: t.Mapping[str, str], *, can_raise: bool
) -> SwarmError:
    text = say.quoted(without_secrets(stderr, environment))
    setting = "stall_timeout" if limit.has_stalled else "timeout"
    remedy = "Check that the backend answers without prompting" + (f", or raise {setting}" if can_raise else "")
    if recurring := recurring_error(stderr):
        text = _cause_of(recurring, environment)
        remedy = recurring.remedy
    if status == -signal.SIGKILL:
        remedy += ". restic had to be killed; to remove any lock that it has left, run: " + say.command("restic unlock")
    cause = say.text("{}: {}", limit.problem, end_of(text, 800)) if text else limit.problem
    return CopyFailed(f"run restic {verb}", cause, remedy, program="restic", timed_out=True)


def failure(
    verb: str, status: int, stderr: str, environment: t.Mapping[str, str] | None = None, *, has_vanished: bool = False
) -> SwarmError:
    """Build the error for a failed `restic VERB`. It is classified before masking, which can also hit ordinary words and IDs."""
    text = _on_one_line(stderr)
    shown = say.quoted(without_secrets(stderr, environment or {}))
    low = text.lower()
    if "already locked" in low or status == 11:
        return RepositoryInUse(f"run restic {verb}", shown, program="restic")
    is_absent = says_no_repository(status, text)
    remedy = "Correct it, and run again"
    if status == -signal.SIGKILL:
        remedy = "Check in the kernel log whether its host ran out of memory, and run again"
    elif "wrong password" in low or status == 12:
        remedy = (
            "Use the password of this repository: correct it where the repository is set, such as swarm_data_repository. "
            "If you have changed it, list the old one in swarm_backup_former_passwords"
        )
    elif "unsupported repository version" in low:
        remedy = "Install restic 0.14 or newer on this host, and no older than the one that created the repository"
    elif verb == "forget" and status == INCOMPLETE:
        remedy = "Remove the keep rules if the storage is append-only"
    elif unread_locks(text):
        unlock = say.command("restic unlock --remove-all")
        remedy = say.text("Check that locks/ can be read and written. If no other restic is running, run {}", unlock)
    elif "unable to create lock" in low:
        remedy = "A backup needs write access to the repository"
    elif suspects_index(text):
        remedy = _INDEX_ADVICE
    elif is_absent:
        remedy = "Correct the repository, or create it: run restic init, or set initialize to true"
    elif "unable to open config file" in low:
        remedy = "The repository may well exist. Check the storage, its address and the credentials, and run again"
    kind = NoRepository if is_absent else FilesVanished if has_vanished else ResticFailed
    ending = f"it was killed by signal {-status}" if status < 0 else f"it exited with status {status}"
    cause = say.text("{}: {}", ending, end_of(shown, 800)) if shown else ending
    error = kind(f"run restic {verb}", cause, remedy, program="restic", status=status)
    error.messages = text
    return error


def _not_started(verb: str, error: OSError) -> SwarmError:
    if error.errno == errno.E2BIG:
        remedy = "Shorten the variables in environment, or select fewer snapshots or paths at once"
    elif error.filename is None:
        remedy = "Check the free memory of this host, and its limits for processes and open files"
    elif error.filename != "restic":
        remedy = "Check that this directory exists and can be read"
    elif error.errno == errno.ENOENT:
        remedy = "Install restic on this host, or run quorate.swarm.prepare"
    else:
        remedy = "Check that the restic on PATH is executable, and built for this host"
    return CopyFailed(f"run restic {verb}", say.quoted(error), remedy, program="restic")


def parse_reply(verb: str, reply: bytes | str, shape: t.Any) -> t.Any:
    """Parse the JSON that restic has printed. Raises CopyFailed if it has another shape, which proves no damage."""
    try:
        return parse_json(reply, shape, f"the reply of restic {verb}", REPLY_SIZE)
    except BadJson as error:
        remedy = "Check that the restic on PATH is the real program, or a wrapper that adds no output, and run again"
        raise CopyFailed(error.attempted, error.cause, remedy) from None


class ResticProgram:
    """Runs restic commands with the environment of one repository.

    Each command gets `options`. It may take `timeout` seconds, and `stall` seconds without progress unless that is 0.
    `index_repair` says how to rebuild the index of this repository, for the errors that call for it. `directories` are the
    local ones that belong together with it, and must have the same owner.
    """

    def __init__(
        self,
        environment: t.Mapping[str, str],
        *,
        timeout: float,
        options: t.Sequence[str] = (),
        stall: float = 0,
        index_repair: str = "",
        directories: t.Sequence[str] = (),
    ) -> None:
        self._environment = dict(environment)
        self._timeout = timeout
        self._options = options
        self._stall = stall
        self._index_repair = index_repair
        address = environment.get("RESTIC_REPOSITORY", "").replace("local:", "", 1)
        self._directories = directories or ([address] if os.path.isabs(address) else [])
        self._observe: Observer | None = None

    def with_timeout(self, seconds: float) -> ResticProgram:
        """Return a copy with another time limit for each command, in seconds."""
        other = copy.copy(self)
        other._timeout = min(seconds, self._timeout)
        return other

    def with_stall(self, seconds: float) -> ResticProgram:
        """Return a copy with another limit on the seconds that a command may go without progress."""
        other = copy.copy(self)
        other._stall = seconds
        return other

    def with_variables(self, variables: t.Mapping[str, str]) -> ResticProgram:
        """Return a copy with other values in its environment."""
        other = copy.copy(self)
        other._environment = {**self._environment, **variables}
        return other

    def observed(self, observe: Observer) -> ResticProgram:
        """Return a copy that reports the traffic of a running command to a callback once a second."""
        other = copy.copy(self)
        other._observe = observe
        return other

    def prepare(self, *, initialize: bool, check_mode: bool, probe: t.Sequence[str] = READ_CONFIG) -> bool:
        """Verify that the repository opens, or create it if that is allowed. Returns whether it was created, or would be.

        restic 0.14 overwrites a repository whose config it cannot read, so only a definite "not found" creates one.
        """
        try:
            self.with_timeout(OPEN_TIMEOUT).run(probe)
        except NoRepository:
            self._require_no_rclone_files()
            if not initialize:
                raise
            if not check_mode:
                self.run(["init"])
            return True
        return False

    def _require_no_rclone_files(self) -> None:
        """Confirm a "not found" of the backend rclone by a listing. rclone before 1.66 gives that answer for any error."""
        backend, dummy, remote = self._environment.get("RESTIC_REPOSITORY", "").partition(":")
        if backend != "rclone":
            return
        attempted = "open the restic repository"
        remedy = "The repository may well exist. Check the storage and the credentials, and run again"
        try:
            listed = subprocess.run(  # pylint: disable=ansible-bad-function
                ["rclone", "lsf", "--retries=1", "--", remote if remote.endswith((":", "/")) else f"{remote}/"],
                env=self._environment,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                timeout=min(self._timeout, OPEN_TIMEOUT),
                check=False,
            )
        except (OSError, subprocess.TimeoutExpired):
            raise CopyFailed(attempted, "rclone could neither read its config nor list it", remedy) from None
        if listed.returncode not in (0, RCLONE_NOT_FOUND):  # its message may quote the secrets of an inline remote
            raise CopyFailed(attempted, f"rclone lsf exited with status {listed.returncode}", remedy)
        if b"config" in listed.stdout.splitlines():
            raise CopyFailed(attempted, "rclone lists its config, but cannot read it", remedy)

    def read(self, command: t.Sequence[str]) -> bytes:
        """Run a restic command, and return its output. Raises OversizedJson if that is too much."""
        printed = LimitedBuffer(f"the reply of restic {command[0]}", REPLY_SIZE)
        self.run(command, output=printed)
        return printed.getvalue()

    def snapshots(self, *options: str) -> list[dict[str, t.Any]]:
        """Return the snapshots that these options of restic snapshots select, oldest first."""
        return list(parse_reply("snapshots", self.read(["snapshots", "--json", *options]), _SNAPSHOTS) or ())

    def listing(self, *options: str) -> Listing:
        """List snapshots, and check that restic has skipped none. The only options are --no-lock and --tag TAGS.

        restic snapshots ignores a file that it cannot read, and exits with 0. restic list names the files without reading
        them. To compare the two, all snapshots are read, and the tags are matched here.
        """
        words = [option for option in options if option != "--no-lock"]
        if words[::2] != ["--tag"] * len(words[1::2]):
            raise ValueError(f"a listing cannot be selected by {' '.join(words)}")
        wanted = [set(tags.split(",")) for tags in words[1::2]]
        files = self.snapshot_ids()
        snapshots = self.snapshots(*(["--no-lock"] if "--no-lock" in options else []))
        unreadable = files.difference(snapshot["id"] for snapshot in snapshots)
        if unreadable:
            unreadable &= self.snapshot_ids()  # another restic may have removed them meanwhile
        if wanted:
            snapshots = [snapshot for snapshot in snapshots if _has_any_tag_set(snapshot, wanted)]
        return Listing(snapshots, is_whole=not unreadable, unreadable=tuple(sorted(unreadable)))

    def snapshot_ids(self) -> set[str]:
        """Return the IDs of all snapshot files, readable or not. A directory is listed without starting restic."""
        address = self._environment.get("RESTIC_REPOSITORY", "")
        if os.path.isabs(address):
            with contextlib.suppress(OSError):
                return set(filter(_ID.fullmatch, os.listdir(os.path.join(address, "snapshots"))))
        return set(self.read(["list", "snapshots", "--no-lock"]).decode().split())

    def forget(self, snapshots: t.Sequence[str], *, prune: bool = True, wait: bool = True) -> None:
        """Remove any number of snapshots by their IDs. Without `wait`, a locked repository raises RepositoryInUse at once."""
        run = self.run if wait else self.run_once
        for start in range(0, len(snapshots), _IDS_AT_ONCE):
            end = start + _IDS_AT_ONCE
            options = ["--prune"] if prune and end >= len(snapshots) else []
            run(["forget", *options, *snapshots[start:end]])

    def run(self, command: t.Sequence[str], *, directory: Path | None = None, output: t.IO[bytes] | None = None) -> str:
        """Run restic, waiting while the repository is locked. Writes what it prints to `output`, and returns its SHA-256."""
        return wait_for(
            lambda: self.run_once(command, directory=directory, output=output),
            lambda answer: True,
            attempted=f"run restic {command[0]}",
            timeout=min(self._timeout, _LOCK_WAIT),
            sleep=5,
            tolerate=(RepositoryInUse,),
            remedy=say.text("If no other restic is running, run {}", say.command("restic unlock")),
        )

    def run_once(
        self,
        command: t.Sequence[str],
        *,
        directory: Path | None = None,
        output: t.IO[bytes] | None = None,
        source: t.IO[bytes] | None = None,
    ) -> str:
        """Run restic with `source` as its input. Raises RepositoryInUse instead of waiting.

        It starts restic again after two races with other uploads:

        - restic lists the locks and then reads each. Since 0.15 it gives up if, three or four times in a row, one is
          gone by then. A lock that has vanished is not listed again, so only the same locks twice are a fault.
        - rclone's server writes files in place, so an index file of another node may be incomplete for a moment.
        """
        index_pauses = list(_INDEX_PAUSES if command[0] in _BESIDE_UPLOADS else ())
        known_locks: set[str] = set()
        deadline = time.monotonic() + self._timeout
        program = self
        for dummy in range(_MOST_RACES):
            try:
                return program._execute(command, directory, output, source)
            except ResticFailed as error:
                locks = unread_locks(error.messages)
                if locks - known_locks:
                    known_locks |= locks
                elif index_pauses and rejects_index(error.messages):
                    time.sleep(index_pauses.pop(0))
                else:
                    raise
            program = self.with_timeout(max(1, deadline - time.monotonic()))
        return program._execute(command, directory, output, source)

    def _execute(
        self, command: t.Sequence[str], directory: Path | None, output: t.IO[bytes] | None, source: t.IO[bytes] | None
    ) -> str:
        with tempfile.TemporaryFile() as errors, self._start(command, source, errors, directory) as process:
            observe = functools.partial(self._watch, command[0], errors)
            # restic removes its lock on SIGINT.
            with TimeLimit(process, self._timeout, self._stall, observe) as limit:
                pipe = t.cast(io.BufferedReader, process.stdout)
                checksum = sha256_of(iter(lambda: pipe.read1(1 << 20), b""), output)  # each chunk as it arrives
                status = process.wait()
            errors.seek(0)
            stderr = errors.read().decode(errors="replace")
        drop_rejected_files(_on_one_line(stderr), self._environment)
        if status or command[0] == "snapshots":  # that command skips what it cannot read
            self._raise_lasting_error(command[0], stderr)
        if limit.has_expired:
            can_raise = self._timeout != OPEN_TIMEOUT
            raise _timed_out(command[0], status, stderr, limit, self._environment, can_raise=can_raise)
        if status:
            has_vanished = status == INCOMPLETE and only_vanished(stderr, directory or Path(os.sep))
            error = failure(command[0], status, stderr, self._environment, has_vanished=has_vanished)
            if self._index_repair and error.remedy == _INDEX_ADVICE:
                error.remedy = say.text("{}. {}", _INDEX_ADVICE, self._index_repair)
            lacks_lock = isinstance(error, RepositoryInUse) or unread_locks(stderr)
            if output and output.seekable() and lacks_lock:  # the next attempt starts afresh
                output.seek(0)
                output.truncate()
            raise error
        return checksum

    def _watch(self, verb: str, errors: t.IO[bytes], traffic: Traffic) -> None:
        """Check a running restic for lasting errors, and report its traffic to the observer. Raises SwarmError to end it."""
        with contextlib.suppress(OSError, ValueError):  # it has ended meanwhile, and the file is closed
            start = max(0, os.fstat(errors.fileno()).st_size - _TAIL)
            self._raise_lasting_error(verb, os.pread(errors.fileno(), _TAIL, start).decode(errors="replace"))
        if self._observe:
            self._observe(traffic)

    def _raise_lasting_error(self, verb: str, stderr: str) -> None:
        if lasting := denied_file(stderr, self._directories) or rejected_access(stderr):
            cause = _cause_of(lasting, self._environment)
            raise CopyFailed(f"run restic {verb}", cause, lasting.remedy, program="restic")

    def _start(
        self, command: t.Sequence[str], source: t.IO[bytes] | None, stderr: t.IO[bytes], directory: Path | None
    ) -> subprocess.Popen[bytes]:
        try:
            # run_command() waits for the end.
            return subprocess.Popen(  # pylint: disable=ansible-bad-function
                ["restic", *command[:1], *self._options, *command[1:]],
                cwd=directory or os.sep,
                env=self._environment,
                stdin=source or subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=stderr,
                preexec_fn=ending_with_parent(signal.SIGINT),  # noqa: PLW1509 -- one C call, which takes no lock
            )
        except OSError as error:
            raise _not_started(command[0], error) from error


def _has_any_tag_set(snapshot: t.Mapping[str, t.Any], tag_sets: t.Iterable[set[str]]) -> bool:
    return any(tags.issubset(snapshot.get("tags") or ()) for tags in tag_sets)
