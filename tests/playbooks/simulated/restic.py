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

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import Listing
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access import repository, route_trial
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.backup import copying
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.stored import catalog


class Restic:
    """What the catalog uses of ResticProgram. The address of the repository is C(local:PATH)."""

    def __init__(self, environment, *, timeout=0, options=(), stall=0, index_repair="", directories=()):
        self.folder = Path(environment["RESTIC_REPOSITORY"].removeprefix("local:"))
        self.key = hashlib.sha256(environment["RESTIC_PASSWORD"].encode()).hexdigest()
        self.environment = environment

    def with_timeout(self, seconds):
        return self

    def prepare(self, *, initialize, check_mode, probe):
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
        return Listing(self.snapshots(*options), is_whole=True, unreadable=())

    def add(self, tags, files, **fields):
        """Store a snapshot, and return its ID."""
        identifier = hashlib.sha256(repr([tags, files, fields, self.snapshots()]).encode()).hexdigest()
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


@contextlib.contextmanager
def installed():
    """Let the controller use it in this process. The check with rclone is off: rclone cannot serve such a repository."""
    with (
        mock.patch.object(repository, "ResticProgram", Restic),
        mock.patch.object(copying, "require_readable", lambda copy: None),
        mock.patch.object(catalog, "require_restic", lambda where: None),
        mock.patch.object(route_trial, "require_restic", lambda where: None),
    ):
        yield
