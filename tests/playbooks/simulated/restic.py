# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restic for recovery points, without its half second for each start: a repository is a directory of JSON files."""

from __future__ import annotations

import contextlib
import hashlib
import json
from pathlib import Path
from unittest import mock

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import Listing, NoRepository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access import repository, route_trial, tunnel
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import copying
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored import catalog, grants, stores


class Restic:
    """What the catalog uses of ResticProgram. The address of the repository is C(local:PATH)."""

    def __init__(self, environment, *, timeout=0, options=(), stall=0, index_repair="", directories=()):
        self.folder = Path(environment["RESTIC_REPOSITORY"].removeprefix("local:"))
        self.key = hashlib.sha256(environment["RESTIC_PASSWORD"].encode()).hexdigest()
        self.environment = environment

    def with_timeout(self, seconds):
        return self

    def prepare(self, *, initialize, check_mode, probe=()):
        if (self.folder / "key").exists() or not initialize:
            self.snapshots()
            return False
        if not check_mode:
            self.run(["init"])
        return True

    def snapshots(self, *options):
        if not (self.folder / "key").exists() or (self.folder / "key").read_text() != self.key:
            raise Refused("open the repository", "wrong password or no key found", "Correct the password")
        tags = set(options[-1].split(",")) if "--tag" in options else set()
        found = (json.loads(file.read_text()) for file in sorted(self.folder.glob("*.json")))
        return [snapshot for snapshot in found if tags <= set(snapshot["tags"])]

    def snapshot_ids(self):
        return {each["id"] for each in self.snapshots()}

    def listing(self, *options):
        if not self.folder.exists():
            raise NoRepository("run restic list", "unable to open config file")
        return Listing(self.snapshots(*options), is_whole=True, unreadable=())

    def add(self, tags, files, **fields):
        """Store a snapshot, and return its ID."""
        identifier = hashlib.sha256(
            repr([self.folder.name, tags, files, fields, self.snapshots()]).encode()
        ).hexdigest()
        temporary = self.folder / f"{identifier}.new"
        temporary.write_text(json.dumps({"id": identifier, "tags": tags, "files": files, **fields}))
        temporary.rename(temporary.with_suffix(".json"))
        return identifier

    def read(self, words):
        *dummy, identifier, path = words
        found = [snapshot for snapshot in self.snapshots() if snapshot["id"] == identifier]
        if not found:
            raise Refused(f"read the snapshot {identifier}", "it is missing", "Choose another recovery point")
        return found[0]["files"][path.lstrip("/")].encode()

    def run(self, words, *, output=None, directory=None):
        if words[0] == "init":
            self.folder.mkdir(parents=True, exist_ok=True)
            (self.folder / "key").write_text(self.key)
            return ""
        if words[0] in ("prune", "check"):
            return ""
        if words[0] == "copy":
            return self._copy(words)
        if words[0] == "dump":
            content = self.read(words)
            output.write(content)
            return hashlib.sha256(content).hexdigest()
        files = {name: (directory / name).read_text() for name in words[words.index("--") + 1 :]}
        return self.add(words[words.index("--tag") + 1].split(","), files)

    run_once = run

    def _copy(self, words):
        """As cmd/restic/cmd_copy.go: a copy has a new ID and records the first one. Unknown and copied IDs are skipped."""
        source = Restic(
            {f"RESTIC_{name}": self.environment[f"RESTIC_FROM_{name}"] for name in ("REPOSITORY", "PASSWORD")}
        )
        present = {each.get("original", each["id"]) for each in self.snapshots()}
        for each in source.snapshots():
            original = each.get("original", each["id"])
            if each["id"] in words and original not in present:
                self.add(each["tags"], each["files"], original=original)
        return ""

    def forget(self, snapshots, *, prune=True, wait=True):
        for identifier in snapshots:
            (self.folder / f"{identifier}.json").unlink()


class Files:
    """What the controller asks of the files of such repositories."""

    def __init__(self, folder):
        self.folder = folder

    def below(self, name):
        return Files(self.folder / name)

    def has_config(self):
        return (self.folder / "key").exists()

    def names(self, kind):
        return {file.stem for file in self.folder.glob("*.json")} if kind == "snapshots" else set()


def open_files(repository, attempted):
    return contextlib.nullcontext(Files(Path(repository.local_path)))


def create_store(files, password):
    if not files.has_config():
        Restic({"RESTIC_REPOSITORY": str(files.folder), "RESTIC_PASSWORD": password}).run(["init"])


class Loan:
    """In place of another ID, a lent snapshot has the path of its file."""

    password = "password-of-a-loan"

    def __init__(self):
        self.snapshots = {}

    def add(self, store, snapshot_id):
        self.snapshots[snapshot_id] = str(store.files.folder / f"{snapshot_id}.json")


def run_with_grant(repository, grant, connection, transfer):
    """A simulated host needs no tunnel. It gets the directory of its store, and the files of the lent snapshots."""
    loan = grant.loan or Loan()
    address = repository.address(grant.store) if grant.store else "loan:"
    options = repository.options_at(address, repository.password_of(grant.store) if grant.store else loan.password)
    return transfer(
        {**options, "loan_address": "loan:", "loan_password": loan.password, "loan_snapshots": loan.snapshots}
    )


class NodeRestic(Restic):
    """What a module can read with its options: the host's own store, and what is lent to it."""

    def __init__(self, options):
        variables = dict(entry.split("=", 1) for entry in options["environment"])
        super().__init__({**variables, "RESTIC_PASSWORD": options["password"]})
        self.lent = options.get("loan_snapshots") or {}

    def snapshots(self, *options):
        own = [] if self.environment["RESTIC_REPOSITORY"] == "loan:" else super().snapshots(*options)
        return [*own, *(json.loads(Path(file).read_text()) for file in self.lent.values())]


@contextlib.contextmanager
def installed():
    """Let the controller use it in this process. Whatever needs rclone is replaced: it cannot serve such a repository."""
    with (
        mock.patch.object(repository, "ResticProgram", Restic),
        mock.patch.object(copying, "require_readable", lambda copy: None),
        mock.patch.object(catalog, "require_restic", lambda where: None),
        mock.patch.multiple(
            route_trial, require_restic=lambda where: None, require_readable=lambda copy: None, Loan=Loan
        ),
        mock.patch.multiple(stores, open_files=open_files, create_store=create_store),
        mock.patch.multiple(grants, open_files=open_files, Loan=Loan, master_key=lambda *arguments: None),
        mock.patch.object(tunnel, "run_with_grant", run_with_grant),
    ):
        yield
