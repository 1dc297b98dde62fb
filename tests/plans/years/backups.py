# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Back up a site with the collection's planners into a repository in memory, and ask what `latest` restores."""

from __future__ import annotations

import contextlib
import datetime
import json

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import Lineage
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.restoring_label import RESTORING
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.new_point import NewPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.node_steps import node_steps
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.suspects import suspect_warnings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice import history
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.verification_record import (
    VerificationRecord,
    Verified,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.verification_store import (
    VerificationStore,
)
from ansible_collections.quorate.swarm.tests.unit.data_history import History, Stored
from ansible_collections.quorate.swarm.tests.unit.data_swarms import NODES, app, mount, stored, swarm_of
from years.record import Upload
from years.site import State

_SETTINGS = {"pause": {}, "live": {"method": "live"}, "dump": {"dump": "pg_dumpall", "restore": "psql"}}
_SCALED_DOWN = (State.SCALED_DOWN, State.CRASHED_AND_SCALED_DOWN)
_ENDED = {State.CRASHED: "failed", State.EXITED: "complete"}
#: A dump has this fraction of the bytes of its volumes.
_DUMP_RATIO = 20


def _task_history(service, current):
    def task(moment, **changes):
        time = f"{moment:%Y-%m-%dT%H:%M:%SZ}"
        changed = {**current, **changes, "ID": f"{current['ID']}-{time}", "CreatedAt": time}
        return {**changed, "Status": {**changed["Status"], "Timestamp": time}}

    tasks = [task(moment, DesiredState="shutdown", Status={"State": "failed"}) for moment in service.failures]
    if service.state is not State.CRASHED:
        tasks.append(task(service.failures[-1] + datetime.timedelta(seconds=5)))
    return tasks


def _app(service, *, has_label):
    mounts = [mount(data.source, f"/data{number}") for number, data in enumerate(service.mounted)]
    settings = {**_SETTINGS[service.method], "image": "false"}
    if service.method == "dump":
        settings["dumped"] = ",".join(entry["Target"] for entry in mounts)
    nodes = [] if service.state in _SCALED_DOWN else [service.mounted[0].node]
    built = app(service.name, *mounts, on=nodes, backup="true" if has_label else None, **settings)
    built.service["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": "on-failure", "MaxAttempts": 1}
    if service.state in _ENDED:
        built.tasks[0]["DesiredState"] = "shutdown"
        built.tasks[0]["Status"]["State"] = _ENDED[service.state]
    if service.failures and built.tasks:
        built.tasks[:] = _task_history(service, built.tasks[0])
    if service.state is State.RESTORING:
        built.service["Spec"]["Labels"][RESTORING] = "{}"
    return built


class Backups(History):
    """The steps of the role backup_data. Only the work of the nodes and of restic is simulated."""

    def __init__(self, site, staging):
        super().__init__(staging)
        self.site = site
        self.records = {}  #: the lineage that the node has recorded for each piece of data
        self.give_up = ()  #: backup_data_give_up
        self.takes_all = False  #: swarm_prune_all_series

    def back_up_site(self, *, is_killed=False):
        """Returns the stored point, unless the run is killed before that, and what the nodes have uploaded."""
        self.now = self.site.now
        catalog = self.site_catalog()
        play, swarm = self.survey()
        opened = storing.open_repository(catalog, ["blue"], check_mode=False, secondaries=self.secondaries())
        play.register("opened", {"m1": self.as_result(opened)})
        new = NewPoint(play, swarm, f"{self.now:%Y-%m-%dT%H:%M:%SZ}")
        uploads = []
        results = {node: self._run_on_node(node, step, uploads) for node, step in node_steps(new).items()}
        if is_killed:
            return None, uploads
        play.register("saved", results)
        self.notes = new.comparison.notes
        return self.store(catalog, new.manifest()), uploads

    def secondaries(self):
        return []

    def site_catalog(self):
        return self.catalog(**self.site.rules)

    def store(self, opened, point):
        return storing.store(opened, point, None, self.staging, takes_all=self.takes_all)

    def as_result(self, value):
        return encode(value)

    def survey(self):
        site = self.site
        self.down = site.down
        self.apps = {service.name: _app(service, has_label=not site.selects_all) for service in site.services}
        self.services = dict.fromkeys(self.apps, ("", ()))
        self.data = {node: {} for node in NODES}
        for data in site.data:
            self.data[data.node][data.source] = Stored("", self.records.get(data))
        play = self._play(
            swarm_data_select=["all"] if site.selects_all else [],
            swarm_data_bind_mounts=True,
            give_up=list(self.give_up),
            swarm_disposable_volumes=[data.source for data in site.data if data.is_disposable],
        )
        play.register("archived", {"m1": {"archive": "/swarm.tar.gz", "checksum": "abc"}})
        play.register("fetched", {"m1": {"checksum": "abc"}})
        return play, swarm_of(play).swarm

    def _run_on_node(self, node, step, uploads):
        present = {data.source: data for data in self.site.data if data.node == node}
        results = []
        for group in step.groups:
            members = [present[entry.source] for entry in group.data]
            is_dump = group.method == "dump"
            if is_dump and not self.site.failing_uploads.isdisjoint(members):
                continue
            snapshot = ""
            for entry, data in zip(group.data, members, strict=False):
                if data in self.site.failing_uploads:
                    continue
                self._record_lineage(entry, data)
                if not (is_dump and snapshot):
                    snapshot = self.volumes.add(step.tags, {"content": f"{data} {data.write}"})
                size = sum(member.size for member in members) // _DUMP_RATIO if is_dump else data.size
                upload = Upload(data, snapshot, is_dump, size, None if is_dump else data.files)
                uploads.append(upload)
                sizes = {"size": upload.size, "files": upload.files, "allocated": data.size}
                results.append({**stored(data.source, node, group.method), **sizes, "snapshot": snapshot})
        return {"stored": results}

    def _record_lineage(self, entry, data):
        record = self.records.get(data)
        if not record or record.id != entry.lineage or entry.chosen:
            chosen = self._tick() if entry.chosen else 0
            self.records[data] = Lineage(entry.kind, entry.source, entry.lineage, chosen=chosen)

    def warnings_of(self, point):
        return list(suspect_warnings(point))

    def point_ids(self, restic=None):
        snapshots = (restic or self.points).stored.values()
        tags = (snapshot["tags"] for snapshot in snapshots if "quorate-swarm-point" in snapshot["tags"])
        return {tag.removeprefix("point=") for own in tags for tag in own if tag.startswith("point=")}

    def restored(self, wanted="latest"):
        """What a disaster restore takes: by node and source, the snapshot and whether a task gets it."""
        point = history.read_chosen(self.site_catalog(), history.Wanted(wanted), []).point
        return {
            (point.hostname(copy.node_id), copy.source): (copy.snapshot, any(use.slots for use in copy.uses))
            for copy in point.copies
        }

    def verify(self, copies, result):
        time = f"{self.now:%Y-%m-%dT%H:%M:%SZ}"
        entries = []
        for saved in copies:
            data = saved.upload.data
            kind = "bind mount" if data.is_path else "volume"
            entries.append(Verified(f"id-{data.node}", data.node, kind, data.source, time, saved.point, result))
        store = VerificationStore(self.site_catalog().repository)
        store.add(VerificationRecord("blue", entries), self.staging, self.point_ids())

    @contextlib.contextmanager
    def damaged(self, saved):
        """Give the repository a record of damage (docs/reference/recovery_point_format.md), until its files are put back."""
        snapshot = {"cluster_id": "blue", "point": saved.point, "id": saved.upload.snapshot}
        damage = {"version": 1, "found": f"{self.now:%Y-%m-%dT%H:%M:%SZ}", "snapshots": [snapshot]}
        tags = ["quorate-swarm-damage", "version=1", "serial=1"]
        record = self.points.add(tags, {"damage.json": json.dumps(damage).encode()})
        yield
        del self.points.stored[record]
