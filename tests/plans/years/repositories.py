# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A main and a secondary repository in memory, and what the playbooks print about them."""

from __future__ import annotations

import functools
import types
from unittest import mock

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import Lineage
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import ResticFailed
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import copying
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice import history
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.removal.pruning import remove_points
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored import catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.overview import read_overview
from ansible_collections.quorate.swarm.tests.unit.data_history import MemoryRestic
from years.oracle import StoredCopy
from years.shortcuts import QuickBackups
from years.site import RULES

MAIN = "main"
SECONDARY = "secondary"


class UnreliableRestic(MemoryRestic):
    def __init__(self):
        super().__init__()
        self.read_fails = lambda: False

    def read(self, words):
        if self.read_fails():
            raise ResticFailed("run restic dump", "503 Service Unavailable")
        return super().read(words)


class TwoRepositories(QuickBackups):
    def __init__(self, site, staging):
        self.rules = {MAIN: site.rules, SECONDARY: site.chance.choice(RULES)}
        self.storage = {}
        self.uploads = {}  #: by copy
        self._copies = {}  #: by the ID of their point
        super().__init__(site, staging)
        self.start_empty(MAIN)
        self.start_empty(SECONDARY)

    def start_empty(self, name):
        self.storage[name] = {"points": UnreliableRestic(), "volumes": MemoryRestic()}
        self.points = self.storage[MAIN]["points"]
        self.volumes = self.storage[MAIN]["volumes"]

    def patches(self):
        yield from super().patches()
        copier = types.SimpleNamespace(run=self._copy_snapshots)
        yield mock.patch.object(Repository, "restic", lambda own, part: self.storage[own.location.split("/")[-1]][part])
        yield mock.patch.object(Repository, "restic_with_source", lambda *arguments: copier)
        yield mock.patch.object(catalog.Catalog, "extract_archive", lambda *arguments: None)
        yield mock.patch.object(copying, "require_readable", lambda repository: None)

    def _copy_snapshots(self, words, output):
        for original in (word for word in words[1:] if not word.startswith("--")):
            snapshot = {**self.volumes.stored[original], "id": original[::-1], "original": original}
            self.storage[SECONDARY]["volumes"].stored[snapshot["id"]] = snapshot

    def _setting(self, name):
        return {"repository": f"local:/none/{name}", "password": "x", **self.rules[name]}

    def site_catalog(self, name=MAIN):
        return catalog.Catalog(Repository.parse(self._setting(name)))

    def secondaries(self):
        return [self.site_catalog(SECONDARY).repository]

    def held(self, name):
        """The copies whose manifest and data are both in a repository."""
        snapshots = {own.get("original", key) for key, own in self.storage[name]["volumes"].stored.items()}
        copies = (copy for point in self.point_ids(self.storage[name]["points"]) for copy in self._copies[point])
        return {copy for copy in copies if self.uploads[copy].snapshot in snapshots}

    def run_backup(self):
        """Returns the new point, if the run has stored one, its copies, and the printed lines."""
        try:
            stored, uploads = self.back_up_site()
        except SwarmError as error:
            if "503" not in str(error):
                raise
            return None, [], [str(error)]
        point = stored.point
        copies = {StoredCopy(point.id, upload.data.source, upload.data.node): upload for upload in uploads}
        self.uploads.update(copies)
        self._copies[point.id] = list(copies)
        return point, list(copies), [*self.notes, *self.warnings_of(point), *stored.retention_lines, *point.failures]

    def run_copy(self, point):
        """Bring the secondary repository up to date, and return the outcome."""
        source = copying.SourcePoints(self.site_catalog(), "blue", "", lambda: str(self.staging), new_id=point.id)
        settings = Settings({"swarm_data_copies": [self._setting(SECONDARY)]}, lambda value: value)
        return copying.update_copies(source, settings, takes_all=self.takes_all, check_mode=False).copies[0]

    def run_list(self, name):
        """The lines of list_backups about kept copies, each with the ID of its point."""
        overview = read_overview(self.site_catalog(name).repository, inspect=1000)
        return [f"{point.id} {text}" for point in overview.points for text in point.kept]

    def run_removal(self, name, points):
        """Remove points, and return the warnings of the plan."""
        remove = functools.partial(remove_points, self.site_catalog(name), points, ["blue"])
        plan = remove(check_mode=True)
        remove(check_mode=False)
        return plan.last_copies

    def chosen_copies(self, wanted):
        """The copies that a restore takes, each with its entry of the manifest."""
        point = history.read_chosen(self.site_catalog(), history.Wanted(wanted), []).point
        return {
            StoredCopy(copy.point or point.id, copy.source, point.hostname(copy.node_id)): copy for copy in point.copies
        }

    def record_restore(self, data, entry):
        """Write the lineage record, as the node does."""
        before = self.records.get(data)
        replaced = [before.id] if before and before.id != entry.lineage else []
        self.records[data] = Lineage(entry.kind, entry.source, entry.lineage, replaced, chosen=self._tick())
