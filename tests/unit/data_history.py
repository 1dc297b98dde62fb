# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A swarm whose data is backed up again and again, by the planners of backup_data, into a repository in memory."""

from __future__ import annotations

import dataclasses
import datetime
import hashlib
import json
from unittest import mock

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import Lineage
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import DataCopy, HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import Listing
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data import planner as backup_data
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.new_point import NewPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice import history
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.contents import contents_of, digest_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit.data_swarms import NODES, app, data_play, stored, swarm_of

START = datetime.datetime(2026, 1, 1, tzinfo=datetime.timezone.utc)


class MemoryRestic:
    """What the catalog uses of ResticProgram. The snapshots of C(unreadable) are skipped, as restic does."""

    def __init__(self):
        self.stored, self.unreadable, self.reads, self.verbs = {}, set(), 0, []

    def with_timeout(self, seconds):
        return self

    def prepare(self, **options):
        return False

    def add(self, tags, files):
        identifier = hashlib.sha256(repr([tags, files]).encode()).hexdigest()
        self.stored[identifier] = {"id": identifier, "tags": tags, "files": files}
        return identifier

    def snapshots(self, *options):
        tags = set(options[-1].split(",")) if "--tag" in options else set()
        return [each for key, each in self.stored.items() if tags <= set(each["tags"]) and key not in self.unreadable]

    def snapshot_ids(self):
        return set(self.stored)

    def listing(self, *options):
        return Listing(self.snapshots(*options), not self.unreadable, tuple(self.unreadable))

    def read(self, words):
        self.reads += 1
        return self.stored[words[-2]]["files"][words[-1].lstrip("/")]

    def run(self, words, *, directory=None):
        self.verbs.append(words[0])
        if words[0] == "backup":
            files = {name: (directory / name).read_bytes() for name in words[words.index("--") + 1 :]}
            self.add(words[words.index("--tag") + 1].split(","), files)

    run_once = run

    def forget(self, snapshots, **options):
        for identifier in snapshots:
            del self.stored[identifier]


@dataclasses.dataclass
class Stored:
    """A volume or a path on a node."""

    content: str
    record: Lineage | None = None
    size: int = 1000  #: of its files. Its dump has a twentieth
    is_undecided: bool = False  #: whether a restore has found it in place of its copy
    since: int = 0  #: when it was created; 0 if that is unknown


def _copy(source, held, ages):
    copy = ages or DataCopy("bind mount" if source.startswith("/") else "volume", source, created=held.since)
    if held.record is None:
        return copy
    return dataclasses.replace(
        copy,
        lineage=held.record.id,
        replaced=held.record.replaced,
        chosen=held.record.chosen,
        chosen_for=held.record.chosen_for,
    )


class History:
    """C(services) has the source and the node of each task of each service, C(data) what each node has."""

    def __init__(self, staging):
        self.staging, self.now = staging, START
        self.points, self.volumes = MemoryRestic(), MemoryRestic()
        self.services, self.data = {}, {name: {} for name in NODES}
        self.down, self.removed, self.created, self.decisions = set(), set(), 0, 0
        #: In place of the defaults: the task history by service, and by node its labels and the ages of its copies.
        self.tasks, self.labels, self.ages = {}, {}, {}
        self.sheet_of = None
        self.apps = {}  #: by name, services of any other shape

    def run(self, name, *nodes, source=None):
        """Like Swarm, it starts a task on an empty volume where the node has none."""
        source = source or self.services.get(name, (name,))[0]
        self.services[name] = (source, nodes)
        for node in filter(None, nodes):
            self.created += 1
            self.data[node].setdefault(source, Stored(f"{source} number {self.created}"))

    def remove_node(self, node):
        self.removed.add(node)
        self.data[node] = {}
        for name, (source, nodes) in self.services.items():
            self.services[name] = (source, tuple("" if each == node else each for each in nodes))

    def catalog(self, **keep):
        with mock.patch(f"{Catalog.__module__}.require_restic"):
            catalog = Catalog(Repository.parse({"repository": "local:/none", "password": "x", **keep}))
        object.__setattr__(catalog.repository, "restic", {"points": self.points, "volumes": self.volumes}.get)
        return catalog

    def _play(self, **options):
        apps = [self.apps.get(name) or app(name, source, on=nodes) for name, (source, nodes) in self.services.items()]
        volumes = {node: [name for name in own if not name.startswith("/")] for node, own in self.data.items()}
        facts = {
            node: {
                "lineages": [each.record for each in own.values() if each.record],
                "storage": HostStorage(
                    node,
                    f"id-{node}",
                    volumes[node],
                    copies=[_copy(*each, self.ages.get(node)) for each in own.items()],
                    undecided=[name for name, held in own.items() if held.is_undecided],
                ),
            }
            for node, own in self.data.items()
        }
        state = {"down": self.down, "removed": self.removed, "histories": self.tasks, "node_labels": self.labels}
        return data_play(*apps, volumes=volumes, facts=facts, **state, **options)

    def status(self):
        """Of the only task, as a run without the repository sees it."""
        (located,) = swarm_of(self._play()).locate()
        return located.status

    def back_up(self, select="all", *, hours=24, keep=None, takes_all=False, fails=(), is_killed=False, **options):
        """Returns the stored point. The data of C(fails) cannot be stored. C(self.notes) has the comparison's."""
        self.now += datetime.timedelta(hours=hours)
        catalog = self.catalog(**(keep or {}))
        play = self._play(swarm_data_select=[select], swarm_data_bind_mounts=True, **options)
        opened = storing.open_repository(catalog, ["blue"], check_mode=False)
        play.register("opened", {"m1": encode(opened)})
        play.register("plan", {"m1": {"managers": {"m1": "blue"}, "directory": "", "decided_at": self.now.timestamp()}})
        play.register("archived", {"m1": {"archive": "/swarm.tar.gz", "checksum": "abc"}})
        play.register("fetched", {"m1": {"checksum": "abc"}})
        steps = backup_data.transfers(play).steps
        play.register(
            "saved", {node: {"stored": list(self._upload(node, step, fails))} for node, step in steps.items()}
        )
        new = NewPoint(play, swarm_of(play).swarm, f"{self.now:%Y-%m-%dT%H:%M:%SZ}")
        self.notes = new.comparison.notes
        if is_killed:
            return None
        return storing.store(catalog, new.manifest(), None, self.staging, sheet_of=self.sheet_of, takes_all=takes_all)

    def _upload(self, node, step, fails):
        for source in (path.source for path in step.optional_paths if path.source not in fails):
            if own := self.data[node].get(source):
                snapshot = self.volumes.add(step.tags, {"content": own.content})
                yield {**stored(source, node, "live"), "size": own.size, "snapshot": snapshot}
        for method, data in (
            (group.method, each) for group in step.groups for each in group.data if each.source not in fails
        ):
            own = self.data[node][data.source]
            if not own.record or own.record.id != data.lineage or data.chosen:
                own.record = Lineage(
                    data.kind,
                    data.source,
                    data.lineage,
                    chosen=self._tick() if data.chosen else 0,
                    chosen_for=data.chosen_for,
                )
            sizes = {"size": own.size // 20 if method == "dump" else own.size, "allocated": own.size + 4096}
            yield {
                **stored(data.source, node, method),
                **sizes,
                "snapshot": self.volumes.add(step.tags, {"content": own.content}),
            }

    def restore(self, copy, node):
        before = self.data[node].get(copy.source)
        replaced = [before.record.id] if before and before.record and before.record.id != copy.lineage else []
        self.data[node][copy.source] = Stored(
            self.content_of(copy),
            Lineage(copy.kind, copy.source, copy.lineage, replaced, chosen=self._tick()),
            copy.size,
        )

    def _tick(self):
        self.decisions += 1
        return int(self.now.timestamp()) + self.decisions

    def content_of(self, copy):
        return self.volumes.stored[copy.snapshot]["files"]["content"]

    def ids(self):
        return sorted(each.id for each in self.catalog().listed())

    def read(self, wanted="latest", **options):
        return history.read_chosen(self.catalog(), history.Wanted(wanted, **options), []).point

    def contents(self):
        """What the copies of each listed point contain, by its ID. It fails if a snapshot is missing."""
        manifests = (json.loads(each["files"]["manifest.json"]) for each in self.points.stored.values())
        return {
            each["id"]: {self.volumes.stored[copy["snapshot"]]["files"]["content"] for copy in each["copies"]}
            for each in manifests
        }

    def forget_reviews(self):
        """Turn the repository into what release 1.1.0 would have left."""
        for snapshot in self.points.stored.values():
            manifest = json.loads(snapshot["files"]["manifest.json"])
            del manifest["review"], manifest["declarations"]
            for copy in manifest["copies"]:
                del copy["suspect"], copy["flaw"], copy["is_drained"], copy["group"]
            text = snapshot["files"]["manifest.json"] = json.dumps(manifest).encode()
            contents = f"contents={digest_of(contents_of(Point.parse(text, '')))}"
            snapshot["tags"] = [contents if tag.startswith("contents") else tag for tag in snapshot["tags"]]

    def downgrade(self):
        """Turn the repository and the nodes into what release 1.0.0 would have left."""
        self.forget_reviews()
        for snapshot in self.points.stored.values():
            manifest = {**json.loads(snapshot["files"]["manifest.json"]), "version": 1}
            del manifest["ledger"], manifest["bind_sources"]
            for copy in manifest["copies"]:
                del copy["lineage"], copy["path"], copy["is_proven"]
            snapshot["files"]["manifest.json"] = json.dumps(manifest).encode()
            snapshot["tags"] = [
                tag for tag in snapshot["tags"] if not tag.startswith(("series", "contents", "snapshots"))
            ]
        self.volumes.stored = {key: each for key, each in self.volumes.stored.items() if "content" in each["files"]}
        for snapshot in self.volumes.stored.values():
            snapshot["tags"] = [tag for tag in snapshot["tags"] if tag != "sealing=1"]
        for own in self.data.values():
            for each in own.values():
                each.record = None
