# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restic repository with the content of volumes, as a node uses it."""

from __future__ import annotations

import atexit
import copy
import dataclasses
import functools
import math
import os
import re
import shutil
import tempfile
import threading
import typing as t
from pathlib import Path

from ansible.module_utils.common.warnings import warn

from ...errors import CopyFailed, Refused
from ...host.disk import require_reserve
from ...host.time_limit import Traffic
from ...parsing.excludes import NOTHING, Excludes, literal
from ...parsing.json_documents import require_shape
from ...restic.restic_cache import cache_directory
from ...restic.restic_program import (
    INCOMPLETE,
    OPEN_TIMEOUT,
    FilesVanished,
    Listing,
    NoRepository,
    ResticFailed,
    ResticProgram,
    bandwidth_options,
    environment_of,
    parse_reply,
)
from ..files import links, selinux
from ..files.trees import OWN_PREFIX
from ..volumes.progress import Meter, UploadMeter, line_by_line
from . import note_tags
from .restic_version import version_of

#: doc_fragments/data_repository.py
REPOSITORY_OPTIONS: dict[str, t.Any] = {
    "repository": {"type": "str"},
    "password": {"type": "str", "no_log": True},
    "environment": {"type": "list", "elements": "str", "default": [], "no_log": True},
    "loan_address": {"type": "str", "no_log": True},
    "loan_password": {"type": "str", "no_log": True},
    "loan_snapshots": {"type": "dict", "default": {}},
    "transfer_timeout": {"type": "int", "default": 21600},
    "stall_timeout": {"type": "int", "default": 0},
    "limit_upload": {"type": "int", "default": 0},
    "limit_download": {"type": "int", "default": 0},
}
_OBJECT_STORES = ("s3:", "b2:", "gs:", "azure:", "swift:")
_OBJECT_STORE_READERS = 12
#: All nodes share the controller's relay, and an SFTP server drops logins beyond ten at once (MaxStartups).
_READERS = 4
#: The variables that name a repository or its password. They are not inherited: they may be those of other backups.
OWN_VARIABLES = tuple(
    f"RESTIC_{name}" for name in ("REPOSITORY", "REPOSITORY_FILE", "PASSWORD", "PASSWORD_FILE", "PASSWORD_COMMAND")
)
#: The name of a dump or an image in its snapshot.
STREAM = "stream"
#: The first versions of restic with these features.
_SPARSE_FILES = (0, 15)
_ANY_LINK_TARGET = (0, 16)
_EXCLUDE_XATTR = (0, 18)
_NO_SCAN = (0, 15)
_OVERWRITE = (0, 17)
#: What restic expands or trims in a file of patterns (internal/filter/exclude.go, readPatternsFromFiles).
_UNSAFE_IN_FILE = re.compile(r"[$\n\r]|\s\Z")
#: The fields of restic's summary of a backup, in the order of those of DataSnapshot.
_SUMMARY = {
    "snapshot_id": str,
    "total_bytes_processed": int,
    "data_added": int,
    "files_unmodified": int,
    "total_files_processed": int,
}
_CHANGE = {"message_type": str, "path": str, "modifier": str}
_STATISTICS = {"message_type": str, "changed_files": int}
_NODE = {"path": str, "type": str, "mtime": str, "ctime": str, "size?": int, "mode?": int, "inode?": int}


@dataclasses.dataclass(frozen=True)
class DataSnapshot:
    id: str
    size: int  #: bytes of content
    added: int  #: bytes that were new to the repository
    reused: int = 0  #: files that restic took from the parent snapshot without reading them
    files: int = 0  #: regular files, including the reused ones. Each name of a hard link counts
    gap: ResticFailed | None = None  #: why it lacks some files

    def require_whole(self, *, is_live: bool = False) -> DataSnapshot:
        """Raise the recorded error if the snapshot lacks files, as when files of a live tree have vanished."""
        if self.gap and not (is_live and isinstance(self.gap, FilesVanished)):
            raise self.gap
        return self


def total_seconds(params: t.Mapping[str, t.Any]) -> float:
    """Return the time limit for a transfer that keeps making progress, according to REPOSITORY_OPTIONS."""
    return math.inf if params.get("stall_timeout") else float(params["transfer_timeout"])


class DataRepository:
    """Stores and reads snapshots. Reading takes no lock, so it works with read-only credentials."""

    def __init__(self, params: t.Mapping[str, t.Any], own_cache: str = "") -> None:
        """Configure restic from REPOSITORY_OPTIONS. With `own_cache`, it caches in the subdirectory of that name."""
        inherited = {name: value for name, value in os.environ.items() if name not in OWN_VARIABLES}
        environment = environment_of({**params, "repository_file": None, "password_file": None}, inherited)
        # Without a limit restic prints 60 lines of progress a second.
        environment["RESTIC_PROGRESS_FPS"] = "0.5"
        self.cache = cache_directory(environment) / own_cache
        if own_cache:
            environment["RESTIC_CACHE_DIR"] = str(self.cache)
        loan = params.get("loan_address")
        self._lent_ids: t.Mapping[str, str] = params["loan_snapshots"] if loan else {}
        self._of_loan = _loan_variables(loan, params["loan_password"], self.cache) if loan else {}
        if loan and loan == environment.get("RESTIC_REPOSITORY"):
            environment.update(self._of_loan)
        limits = bandwidth_options(upload=params.get("limit_upload", 0), download=params.get("limit_download", 0))
        stall = params.get("stall_timeout", 0)
        self._restic = ResticProgram(environment, timeout=total_seconds(params), options=limits, stall=stall)
        # A stream also waits for the command at its other end, whose limit comes first.
        self._stream_stall = stall and params["transfer_timeout"] + OPEN_TIMEOUT
        is_object_store = environment.get("RESTIC_REPOSITORY", "").startswith(_OBJECT_STORES) and not loan
        #: How many small downloads may run at once. Each mostly waits for the answers to 16 requests.
        self.most_readers = _OBJECT_STORE_READERS if is_object_store else _READERS
        self._tags: list[str] = list(params.get("tags") or ())
        self._subject = "data"
        self._total = 0
        self._is_cancelled = threading.Event()

    def cancel_downloads(self) -> None:
        """Interrupt the downloads of this object and its copies within a second, in any thread."""
        self._is_cancelled.set()

    def for_transfer(self, subject: object, total: int = 0, seconds: float = math.inf) -> DataRepository:
        """Return a copy of this repository with a time limit, and with the name and size for the progress display."""
        other = copy.copy(self)
        other._subject = str(subject)
        other._total = total
        other._restic = self._restic.with_timeout(seconds)
        return other

    def tagged(self, *tags: str) -> DataRepository:
        """Return a copy of this repository that adds these tags to new snapshots."""
        other = copy.copy(self)
        other._tags = [*self._tags, *tags]
        return other

    def keeping_reserve(self, staging: Path) -> DataRepository:
        """Return a copy of this repository whose transfers end with Refused if the disk of a staged copy is about to fill.

        A reflink copy grows during its upload, by every block that the application overwrites.
        """
        other = copy.copy(self)
        attempted = f"upload the local copy of {self._subject}"
        other._restic = self._restic.observed(lambda traffic: require_reserve(staging, attempted=attempted))
        return other

    @functools.cached_property
    def _version(self) -> tuple[int, ...]:
        return version_of(self._restic, where="this node")

    @property
    def restores_holes(self) -> bool:
        """Whether this restic version preserves the holes of sparse files."""
        return self._version >= _SPARSE_FILES

    @property
    def repairs_files(self) -> bool:
        """Whether restic downloads only the parts that existing files lack."""
        return self._version >= _OVERWRITE

    def require_program(self) -> tuple[int, ...]:
        """Return the version of restic, without using the repository. Raises SwarmError if it is missing or too old."""
        return self._version

    def require_open(self) -> None:
        """Verify that the repository opens. Raises SwarmError if restic is too old, it cannot be reached, or the password is wrong."""
        self.require_program()
        self._restic.prepare(initialize=False, check_mode=True)

    def exists(self) -> bool:
        """Whether the storage has a repository. For any other failure, it raises as require_open() does."""
        try:
            self.require_open()
        except NoRepository:
            return False
        return True

    def snapshot_ids(self) -> set[str]:
        """Return the IDs of all snapshots. Raises as require_open() does."""
        self.require_program()
        listed = self._restic.with_timeout(OPEN_TIMEOUT).read(["list", "snapshots", "--no-lock"])
        return {*listed.decode().split(), *self._lent_ids}

    def snapshots_with(self, *tags: str) -> Listing:
        """Return the snapshots that have all these tags, oldest first. Lent ones come before the others."""
        options = ["--no-lock", "--tag", ",".join(tags)]
        own = self._restic.listing(*options)
        originals = {alias: original for original, alias in self._lent_ids.items()}
        lent = self._restic.with_variables(self._of_loan).snapshots(*options) if originals else []
        snapshots = [{**snapshot, "id": originals[snapshot["id"]]} for snapshot in lent]
        snapshots += [snapshot for snapshot in own.snapshots if snapshot["id"] not in originals]
        return dataclasses.replace(own, snapshots=snapshots)

    def _source_of(self, snapshot: str, restic: ResticProgram) -> tuple[ResticProgram, str]:
        """Return restic, directed to the repository that has a snapshot (the own or a lent one), and the snapshot's ID there."""
        for original, alias in self._lent_ids.items():
            if original.startswith(snapshot):
                return restic.with_variables(self._of_loan), alias
        return restic, snapshot

    def missing_snapshots(self, ids: t.Iterable[str]) -> set[str]:
        """Return the snapshots, among these full IDs, that the repository lacks. Raises as require_open() does."""
        listed = self.snapshot_ids()  # restic snapshots would skip those that it cannot read
        return set(ids) - listed

    def require_snapshots(self, wanted: t.Mapping[str, str]) -> None:
        """Refuse a restore if the repository lacks any of these snapshots. `wanted` describes the content of each, by ID."""
        lost = self.missing_snapshots(wanted)
        missing = [f"{what} (snapshot {snapshot[:8]})" for snapshot, what in wanted.items() if snapshot in lost]
        if missing:
            cause = f"the repository lacks {', '.join(missing)}"
            raise Refused("restore data", cause, "Choose another recovery point with swarm_recovery_point")

    def store_tree(self, path: Path, *, is_live: bool = False, excludes: Excludes = NOTHING) -> DataSnapshot:
        """Read and store a whole file or directory, with the owner and mode of its root."""
        return self.store_changes(path, "", excludes=excludes).require_whole(is_live=is_live)

    def store_changes(
        self, path: Path, parent: str, *, excludes: Excludes = NOTHING, left_out: t.Iterable[bytes] = ()
    ) -> DataSnapshot:
        """Store a tree, without reading the files that have the same size, times and inode in the parent snapshot.

        The result may have a gap. It lacks the relative paths `left_out`, and perhaps a few with similar names.
        """
        self._require_storable_links(path, excludes)
        patterns = [f"{literal(str(path))}/**/{OWN_PREFIX}*"]
        patterns += [text for pattern in excludes.patterns for text in pattern.for_restic(str(path))]
        options = [f"--parent={parent}" if parent else "--force", *(f"--exclude={text}" for text in patterns)]
        if not left_out:
            return self._store(path, options)
        with tempfile.NamedTemporaryFile() as file:
            for name in left_out:
                file.write(os.fsencode(_UNSAFE_IN_FILE.sub("?", literal(f"{path}/{os.fsdecode(name)}"))) + b"\n")
            file.flush()
            return self._store(path, [*options, f"--exclude-file={file.name}"])

    def store_stand_ins(self, path: Path, parent: str) -> DataSnapshot:
        """Store a tree whose files get their content from the parent snapshot if their size and mtime are the same there."""
        self._require_storable_links(path, NOTHING)
        return self._store(path, [f"--parent={parent}", "--ignore-inode", "--ignore-ctime"])

    def _store(self, path: Path, options: t.Sequence[str]) -> DataSnapshot:
        output = _BackupOutput(UploadMeter(f"storing {self._subject}", self._total))
        gap = None
        command = [*self._backup, *(["--no-scan"] if self._version >= _NO_SCAN else []), *options, "--", path.name]
        try:
            self._restic.run(command, directory=path.parent, output=line_by_line(output.take))
        except ResticFailed as error:
            if error.details["status"] != INCOMPLETE or not output.summary:
                raise
            gap = error
        return dataclasses.replace(output.snapshot(), gap=gap)

    def store_note(self, tags: t.Iterable[str]) -> None:
        note_tags.store_note(self._restic, tags)

    def _require_storable_links(self, path: Path, excludes: Excludes) -> None:
        endangered = links.links_not_utf8(path) if self._version < _ANY_LINK_TARGET else []
        endangered = [link for link in endangered if link not in excludes]
        if endangered:
            version = ".".join(map(str, self._version))
            cause = (
                f"restic {version} would corrupt symbolic links whose target is not UTF-8: {links.named(endangered)}"
            )
            remedy = "Install restic 0.16 or newer on all nodes, or change these links"
            raise CopyFailed("run restic backup", cause, remedy)

    def store_stream(self, source: t.IO[bytes]) -> DataSnapshot:
        """Store the bytes of a pipe as a snapshot. restic cannot tell whether the writer has failed, so the caller has to."""
        output = _BackupOutput(UploadMeter(f"storing {self._subject}", self._total))
        command = [*self._backup, "--stdin", f"--stdin-filename={STREAM}"]
        self._restic.with_stall(self._stream_stall).run_once(command, source=source, output=line_by_line(output.take))
        return output.snapshot()

    def changed_paths(self, before: str, after: str) -> set[str]:
        """Return the absolute paths that are new in the snapshot `after`, or have another type or other content IDs than in `before`."""
        changed = set()
        is_whole = False

        def take(line: bytes) -> None:
            nonlocal is_whole
            message = parse_reply("diff", line, (_CHANGE, _STATISTICS))
            is_whole = message["message_type"] == "statistics"
            if message.get("modifier", "-") != "-":
                changed.add(message["path"])

        self._restic.run(["diff", "--json", "--no-lock", before, after], output=line_by_line(take))
        if not is_whole:
            raise CopyFailed("run restic diff", "its output broke off", "Check the restic program of this host")
        return changed

    def list_tree(self, snapshot: str, paths: t.Sequence[Path], output: t.IO[bytes]) -> None:
        """List a snapshot to `output` as JSON lines: one for the snapshot, and one for each entry at or below these absolute paths."""
        restic, snapshot = self._source_of(snapshot, self._restic)
        restic.run(["ls", "--json", "--no-lock", "--recursive", snapshot, *map(str, paths)], output=output)

    def restore_tree(
        self, snapshot: str, directory: Path, paths: t.Sequence[Path] = (), *, verify: bool = False
    ) -> None:
        """Restore the snapshot of a tree as an entry of this directory: the whole tree, or only these absolute paths in it."""
        options = ["--sparse"] if self.restores_holes else []
        options += ["--verify"] if verify else []
        options += [f"--include={literal(str(path))}" for path in paths]
        if self._lacks_the_labels_of(directory, snapshot):
            options.append(f"--exclude-xattr={selinux.LABEL}")  # instead of one error for each file
        restic, snapshot = self._source_of(snapshot, self._downloading())
        try:
            restic.run(["restore", "--quiet", "--no-lock", *options, f"--target={directory}", snapshot])
        except ResticFailed as error:
            if not selinux.only_attributes_were_kept(error.messages):
                raise
        suspect = links.links_with_replacement(directory)
        if suspect:
            warn(
                f"Restored symbolic links have the character U+FFFD in their target: {links.named(suspect)}. restic before "
                "0.16 writes it for bytes that are not UTF-8, in a backup and in a restore. Check these links."
            )

    def _lacks_the_labels_of(self, directory: Path, snapshot: str) -> bool:
        """Whether files here get SELinux labels, and the snapshot has none.

        A snapshot that has SELinux labels keeps them: a container may need that of its bind mount.
        """
        if self._version < _EXCLUDE_XATTR or not selinux.labels_files(directory):
            return False
        restic, snapshot = self._source_of(snapshot, self._restic)
        return not selinux.has_labels(restic.read(["cat", "--no-lock", "tree", f"{snapshot}:/"]))

    def restore_stream(self, snapshot: str, target: t.IO[bytes]) -> None:
        restic, snapshot = self._source_of(snapshot, self._downloading().with_stall(self._stream_stall))
        restic.run_once(["dump", "--quiet", "--no-lock", snapshot, f"/{STREAM}"], output=target)

    def read_all(self, snapshot: str, entry: str, output: t.IO[bytes] | None = None) -> None:
        """Verify a snapshot's content against its hashes by downloading and decrypting it. Only `output` gets the content."""
        restic, snapshot = self._source_of(snapshot, self._downloading())
        restic.run_once(["dump", "--quiet", "--no-lock", snapshot, f"/{entry}"], output=output)

    def _downloading(self) -> ResticProgram:
        """Return the restic program with a progress display for a download.

        Old versions of restic report no progress of a download. Compressed data shows in the bytes written, and files
        that are already there in the bytes read.
        """
        meter = Meter(f"downloading {self._subject}", self._total)

        def observe(traffic: Traffic) -> None:
            if self._is_cancelled.is_set():
                raise CopyFailed("run restic", "the download was cancelled", "Run again")
            meter.update(max(traffic))

        return self._restic.observed(observe)

    @property
    def _backup(self) -> list[str]:
        return ["backup", "--json", "--quiet", *([f"--tag={','.join(self._tags)}"] if self._tags else [])]


def _loan_variables(address: str, password: str, cache: Path) -> dict[str, str]:
    """Return the variables with which restic reads a lent repository. Its cache is temporary, because each loan has its own key."""
    directory = cache / "quorate-swarm-loan"
    atexit.register(shutil.rmtree, directory, ignore_errors=True)
    return {"RESTIC_REPOSITORY": address, "RESTIC_PASSWORD": password, "RESTIC_CACHE_DIR": str(directory)}


def parse_listed_node(line: bytes) -> dict[str, t.Any] | None:
    """Parse a line of DataRepository.list_tree(). None for the first, which describes the snapshot. Raises CopyFailed."""
    node: dict[str, t.Any] = parse_reply("ls", line.decode(errors="replace"), dict)
    if "path" not in node:
        return None
    require_shape(node, _NODE, "the reply of restic ls")
    return node


class _BackupOutput:
    """Parses the output of restic backup --json into progress and the new snapshot."""

    def __init__(self, meter: Meter) -> None:
        self._meter = meter
        self.summary: dict[str, t.Any] = {}

    def take(self, line: bytes) -> None:
        if b'"message_type":"summary"' in line:
            self.summary = parse_reply("backup", line[max(line.find(b"{"), 0) :], _SUMMARY)
        elif done := re.search(rb'"bytes_done":(\d+)', line):
            self._meter.update(int(done[1]))

    def snapshot(self) -> DataSnapshot:
        if not self.summary:
            raise CopyFailed("run restic backup", "it reported no snapshot", "Use restic 0.14 or newer")
        return DataSnapshot(*(self.summary[name] for name in _SUMMARY))
