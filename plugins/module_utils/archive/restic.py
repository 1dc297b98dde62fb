# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restic repository as a place for archives. No other file runs restic.

The repository, its password and the credentials of its backend are in the environment of restic, never in its arguments.
"""

from __future__ import annotations

import io
import json
import os
import posixpath
import re
import signal
import subprocess
import tempfile
import typing as t
from pathlib import Path

from ..errors import CopyFailed, Refused, SwarmError
from ..host.files import chunks_of, sha256_of
from ..host.time_limit import TimeLimit
from ..wait import wait_for
from .manifest import cluster_of_name, time_of_name
from .retention import archive_copies

#: The tag of every snapshot of an archive.
TAG = "quorate-swarm"

#: Seconds to wait while another restic holds the lock. Several swarms may be stored at the same time.
_LOCK_WAIT = 300
_CREDENTIALS = re.compile(r"(\w[\w+.-]*://[^/\s:@]*):[^/\s@]+@")
#: Names of variables whose values nobody may see, such as C(AWS_SECRET_ACCESS_KEY).
_SECRET = re.compile(r"(KEY|PASS|PASSWORD|SAS|SECRET|TOKEN)$")
_VARIABLES = {
    "repository": "RESTIC_REPOSITORY",
    "repository_file": "RESTIC_REPOSITORY_FILE",
    "password": "RESTIC_PASSWORD",
    "password_file": "RESTIC_PASSWORD_FILE",
}


class _InUse(SwarmError):
    """Another restic holds the lock of the repository; it is worth waiting for."""


def without_credentials(text: str) -> str:
    """The text with the password taken out of every address of the form C(https://user:password@host)."""
    return _CREDENTIALS.sub(r"\1:***@", text)


def environment_of(params: t.Mapping[str, t.Any], environment: t.Mapping[str, str]) -> dict[str, str]:
    """The environment of restic, by the options in PLACE_ARGUMENTS of places.py and the environment of this process."""
    attempted, repository = "use the restic repository", params["repository"] or ""
    if not all("=" in variable for variable in params["environment"]):
        raise Refused(attempted, "an entry of environment is not of the form NAME=value", "Correct it")
    if without_credentials(repository) != repository:
        remedy = "Give the address in repository_file, or as RESTIC_REPOSITORY in environment"
        raise Refused(attempted, "its address contains a password, which would appear in logs", remedy)
    given = {variable: params[option] for option, variable in _VARIABLES.items() if params[option]}
    more = dict(variable.split("=", 1) for variable in params["environment"])
    # restic keeps the time zone of a snapshot, and its rules of retention go by it.
    return {**environment, "LC_ALL": "C.UTF-8", "TZ": "UTC", **given, **more}


def _masked(message: str, environment: t.Mapping[str, str]) -> str:
    """A message of restic on one line, without the secrets of its environment."""
    for name, value in environment.items():
        if value and _SECRET.search(name):
            message = message.replace(value, "***")
    return without_credentials(" ".join(message.split()))


def _timed_out(verb: str, status: int, text: str, timeout: float) -> SwarmError:
    cause = f"it did not finish within {timeout:g} s"
    remedy = "Check that the backend answers without prompting, or raise timeout"
    if status == -signal.SIGKILL:
        remedy += ". restic had to be killed; to remove any lock that it has left, run: restic unlock"
    return CopyFailed(f"run restic {verb}", f"{cause}: {text[-800:]}" if text else cause, remedy)


def failure(verb: str, status: int, text: str) -> SwarmError:
    """The error for C(restic VERB) that ended with this status and this masked message."""
    low = text.lower()
    if "already locked" in low or status == 11:
        return _InUse(f"run restic {verb}", text)
    remedy = "Correct it, and run again"
    if "wrong password" in low or status == 12:
        remedy = "Use the password of this repository"
    elif "unable to create lock" in low:
        remedy = "Storing an archive needs write access to the repository"
    elif "unable to open config file" in low or status == 10:
        remedy = "Correct the repository, or create it: run restic init, or set initialize to true"
    return CopyFailed(f"run restic {verb}", f"it exited with status {status}: {text[-800:]}", remedy, status=status)


class Restic:
    """A repository of restic. Each of its commands may take so many seconds.

    Listing and reading take no lock, so a restore works from a repository that is read-only or has a stale lock. After
    prepare() they do: the copy of another swarm may prune the repository at the same time.
    """

    def __init__(self, environment: t.Mapping[str, str], *, timeout: float, prune: bool = True) -> None:
        self._environment = dict(environment)
        self._timeout = timeout
        self._forget_options = ["--prune"] if prune else []
        self._read_options = ["--no-lock"]
        #: The IDs of the snapshots that have each archive.
        self._snapshots: dict[str, list[str]] = {}
        #: The names of the archives that store() has added.
        self.stored: set[str] = set()

    def prepare(self, *, initialize: bool, check_mode: bool) -> bool:
        """See that the repository is there and opens, or make it if that is allowed. Returns whether it was made, or would be."""
        if not check_mode:
            self._read_options = []
        try:
            self._run(["cat", "config", "--no-lock"])
        except CopyFailed as error:
            if not initialize or "config file" not in error.cause:
                raise
            if not check_mode:
                self._run(["init"])
            return True
        return False

    def archives(self) -> list[str]:
        """The names of all archives, newest first; last those whose time has not come."""
        self._snapshots = {}
        listing = io.BytesIO()
        self._run(["snapshots", "--json", "--tag", TAG, *self._read_options], output=listing)
        for snapshot in json.loads(listing.getvalue()) or ():
            for path in snapshot.get("paths") or ():
                self._snapshots.setdefault(posixpath.basename(path), []).append(snapshot["id"])
        return archive_copies(self._snapshots)

    def snapshots_of(self, name: str) -> list[str]:
        """The IDs of the snapshots with an archive, as of the last call of archives()."""
        return self._snapshots.get(name, [])

    def has(self, name: str, checksum: str) -> bool:
        """Whether it has an archive of that name. The caller verifies its content by reading it back."""
        return name in self.archives()

    def store(self, archive: Path) -> None:
        """Store an archive that has the name of one."""
        created = time_of_name(archive.name).replace("T", " ").rstrip("Z")
        tags = f"{TAG},swarm={cluster_of_name(archive.name)}"
        # By a relative path the archive lies at the top of the snapshot, wherever it was on this host.
        self._run(["backup", "--quiet", "--time", created, "--tag", tags, archive.name], directory=archive.parent)
        self.stored.add(archive.name)

    def read(self, name: str, target: t.IO[bytes] | None = None) -> str:
        """Read an archive out of the repository, all of it, and write it to a file if one is given. Returns its SHA-256."""
        if name not in self._snapshots and name not in self.archives():
            raise CopyFailed(f"find {name} in the repository", "restic does not list it", "Run restic check")
        return self._run(["dump", self._snapshots[name][-1], f"/{name}", *self._read_options], output=target)

    def remove(self, names: t.Sequence[str]) -> None:
        """Forget archives, and free their room. restic is told which ones: its rules would count those of a clock that was ahead."""
        self._run(
            ["forget", *self._forget_options, *(snapshot for name in names for snapshot in self._snapshots[name])]
        )

    def _run(
        self, command: t.Sequence[str], *, directory: Path | None = None, output: t.IO[bytes] | None = None
    ) -> str:
        """Run restic, waiting while the repository is locked. Writes what it prints to C(output), and returns its SHA-256."""
        return wait_for(
            lambda: self._once(command, directory, output),
            lambda answer: True,
            attempted=f"run restic {command[0]}",
            timeout=min(self._timeout, _LOCK_WAIT),
            sleep=5,
            tolerate=(_InUse,),
            remedy="If no other restic is running, run restic unlock",
        )

    def _once(self, command: t.Sequence[str], directory: Path | None, output: t.IO[bytes] | None) -> str:
        with tempfile.TemporaryFile() as errors, self._start(command, stderr=errors, directory=directory) as process:
            with TimeLimit(process, self._timeout) as limit:  # restic removes its lock on SIGINT
                checksum = sha256_of(chunks_of(t.cast("t.IO[bytes]", process.stdout)), output)
                status = process.wait()
            errors.seek(0)
            text = _masked(errors.read().decode(errors="replace"), self._environment)
        if limit.has_expired:
            raise _timed_out(command[0], status, text, self._timeout)
        if status:
            error = failure(command[0], status, text)
            if output and isinstance(error, _InUse):  # the next attempt starts afresh
                output.seek(0)
                output.truncate()
            raise error
        return checksum

    def _start(
        self, command: t.Sequence[str], *, stderr: t.Any, directory: Path | None = None
    ) -> subprocess.Popen[bytes]:
        try:
            # run_command() waits for the end.
            return subprocess.Popen(  # pylint: disable=ansible-bad-function
                ["restic", *command],
                cwd=directory or os.sep,
                env=self._environment,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=stderr,
            )
        except OSError as error:
            raise CopyFailed(
                f"run restic {command[0]}", str(error), "Install restic on this host, or run quorate.swarm.prepare"
            ) from error
