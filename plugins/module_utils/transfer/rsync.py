# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mirror a file or directory that the transfer server of another node offers, with rsync."""

from __future__ import annotations

import dataclasses
import inspect
import os
import re
import shlex
import sys
import typing as t
from pathlib import Path

from .. import say
from ..data.files import selinux
from ..data.files.programs import run_program, stream_program
from ..data.files.trees import OWN_PREFIX
from ..errors import CopyFailed, MissingLibrary
from ..host.disk import replace_file
from ..host.software.requirements import find_program, missing_requirement
from . import channel
from .session import Session

#: Seconds. A copy has no time limit of its own: it ends when the source stops answering.
NO_LIMIT = 365 * 86400
#: The first that combines --sparse and --inplace.
_OLDEST = (3, 1, 3)
#: With both options, an older receiver keeps the former bytes where a file now ends in zeros (rsync's issue 450).
_WRITES_FINAL_ZEROS = (3, 3, 0)
_OPTIONS = "--archive --hard-links --acls --xattrs --numeric-ids --inplace --delete".split()
#: Holes would otherwise cross the network as zeros.
_COMPRESSED = ("--compress", "--compress-level=1")
#: Exit statuses for files that shrink or vanish while they are read.
_SOURCE_CHANGED = (23, 24)
_BYTES_DONE = re.compile(rb"\r *(\d+) +\d+%")
_REMEDY = "Check the network, the free space, and that the target's file system has ACLs and extended attributes"


def require_rsync() -> tuple[int, ...]:
    """Return the version of this host's rsync. Raises MissingLibrary."""
    attempted = "move data"
    remedy = "Install rsync 3.1.3 or newer"
    if not find_program("rsync"):
        raise missing_requirement(attempted, "rsync")
    printed = run_program(["rsync", "--version"], attempted=attempted, remedy=remedy, timeout=30)
    found = re.match(r"rsync +version v?(\d+)\.(\d+)\.(\d+)", printed)
    version = tuple(map(int, found.groups())) if found else ()
    if version < _OLDEST:
        raise MissingLibrary(attempted, f"rsync is too old ({' '.join(printed.split()[:3])})", remedy)
    if lacking := re.findall(r"\bno\s+(ACLs|xattrs)\b", printed):
        cause = f"rsync was built without {' and '.join(lacking)}"
        raise MissingLibrary(attempted, cause, "Install the rsync of your distribution")
    return version


@dataclasses.dataclass(frozen=True)
class Route:
    """How this node reaches the server."""

    session: Session
    address: str
    port: int

    def problem(self) -> str:
        """Say why the server does not answer; empty if it does. The request also resets its idle timeout."""
        try:
            channel.connect(str(self.session.directory), self.address, self.port, []).close()
        except OSError as error:
            return say.quoted(error)
        return ""

    def remote_shell(self) -> str:
        """Write the program for rsync's option --rsh, and return its command line."""
        script = self.session.directory / "channel.py"
        replace_file(script, inspect.getsource(channel).encode())
        words = (sys.executable, "-I", script, self.session.directory, self.address, self.port)
        return shlex.join(map(str, words))


@dataclasses.dataclass(frozen=True)
class RsyncMirror:
    """The local copy of one file or directory that the server offers. Its methods raise CopyFailed."""

    title: str
    remote_shell: str
    offer: str
    path: Path
    is_directory: bool
    skips_labels: bool  #: whether only one of the two nodes has SELinux labels

    def copy_live(self, progress: t.Callable[[int], None], *, reads_all: bool) -> None:
        """Copy data that is in use. Without `reads_all`, files of equal size and time count as unchanged."""
        try:
            self._copy(["--sparse", "--checksum"] if reads_all else ["--sparse"], progress)
        except CopyFailed as error:
            if error.details.get("status") not in _SOURCE_CHANGED:
                raise

    def complete(self, progress: t.Callable[[int], None]) -> None:
        """Make the final copy, when nothing writes to the data. Contents are compared: a write through mmap may change no timestamp."""
        if require_rsync() >= _WRITES_FINAL_ZEROS:
            self._copy(["--sparse", "--checksum"], progress)
            return
        # Once all sizes are right, a pass without --sparse writes only the blocks that differ, and so keeps the holes.
        # Leaving out --inplace instead would rewrite each changed file whole, and need room for it.
        self._copy(["--sparse", "--size-only"], progress)
        self._copy(["--checksum"], progress)

    def verify(self) -> None:
        """Verify the copy by reading both sides again, and comparing contents and metadata."""
        attempted = f"verify the copy of {self.title}"
        with self._running(["--checksum", "--dry-run", "--itemize-changes"], attempted) as output:
            if difference := output.readline().decode(errors="replace").strip():
                remedy = "Check that no process of the source host writes there, and check the target's disk"
                cause = say.text("it differs from the source (rsync: {})", say.quoted(difference))
                raise CopyFailed(attempted, cause, remedy)

    def _copy(self, options: t.Sequence[str], progress: t.Callable[[int], None]) -> None:
        self._drop_extra_links()
        options = [*options, *_COMPRESSED, "--info=progress2", "--no-human-readable"]
        with self._running(options, f"copy {self.title}") as output:
            while printed := os.read(output.fileno(), 1 << 16):
                if counts := _BYTES_DONE.findall(printed):
                    progress(int(counts[-1]))

    def _drop_extra_links(self) -> None:
        """Remove the extra hard links in the local copy. rsync adds links, but never separates files that the source has separated."""
        if not self.path.is_dir():
            return
        argv = ["find", str(self.path), "!", "-type", "d", "-links", "+1", "-print0"]
        rest = b""
        with stream_program(argv, attempted=f"read {self.path}", remedy="Check the disk", timeout=NO_LIMIT) as output:
            while printed := output.read(1 << 16):
                *names, rest = (rest + printed).split(b"\0")
                for name in names:
                    if os.lstat(name).st_nlink > 1:
                        os.unlink(name)

    def _running(self, options: t.Sequence[str], attempted: str) -> t.ContextManager[t.IO[bytes]]:
        argv = ["rsync", *_OPTIONS, *options, f"--rsh={self.remote_shell}"]
        if self.skips_labels:  # any such rule replaces the built-in one for system.*
            argv += [f"--filter=-x {selinux.LABEL}", "--filter=-x system.*"]
        if self.is_directory:
            argv += ["--exclude=/lost+found", f"--exclude=/{OWN_PREFIX}*", f"{self.offer}:./", f"{self.path}/"]
        else:
            argv += [f"{self.offer}:*", str(self.path)]
        environment = {"RSYNC_PROTECT_ARGS": "0"}  # the server must see the options
        return stream_program(argv, attempted=attempted, remedy=_REMEDY, timeout=NO_LIMIT, environment=environment)
