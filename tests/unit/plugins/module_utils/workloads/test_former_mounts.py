# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which changes of a mount leave data behind. The hosts' facts come from real directories."""

from __future__ import annotations

import dataclasses
import os
import shutil
import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import successors
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import DataCopy, HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.former_mounts import FormerMount, MountHistory
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import Workloads, without_secrets

START = int(time.time()) - 9000
OLD = {"VERSION": "16", "id": "first", "tables/orders": "x" * 1000}
FRESH = {"VERSION": "16", "id": "other", "tables/orders": "y" * 1000}


def spec(name, source, image="db:16", **mount):
    mounts = [{"Type": "volume", "Source": source, "Target": "/data", **mount}] if source else []
    template = {"ContainerSpec": {"Image": image, "Mounts": mounts}}
    return {"Name": name, "Labels": {}, "Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": template}


class Site:
    """One node with the service db, which is deployed every 1000 seconds. It begins on the volume a."""

    def __init__(self, folder):
        self.folder = folder
        self.tasks, self.containers, self.others = [], [], []
        self.created, self.filled, self.service = {}, {}, {"ID": "db", "CreatedAt": moment_text(START)}
        self.deploy("a", OLD)

    @property
    def now(self):
        return START + 1000 * len(self.tasks)

    def write(self, volume, files, delay=1):
        self.filled.setdefault(volume, self.now + delay)
        for name, content in files.items():
            file = self.folder / volume / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(content)
            os.utime(file, (self.now + delay, self.now + delay))

    def deploy(self, volume, files=None, image="db:16"):
        if files:
            self.write(volume, files)
        self.service.update(
            PreviousSpec=self.service.get("Spec"), Spec=spec("db", volume, image), UpdatedAt=moment_text(self.now)
        )
        for task, container in zip(self.tasks, self.containers):
            task.update(DesiredState="shutdown", Status={"State": "shutdown"})
            container["State"] = "exited"
        name = f"task{len(self.tasks)}"
        labels = {"com.docker.swarm.service.id": "db", "com.docker.swarm.task.id": name}
        mounts = [{"Type": "volume", "Name": volume, "Destination": "/data", "RW": True}] if volume else []
        self.containers.append(
            {"State": "running", "Created": self.now, "Image": image, "Labels": labels, "Mounts": mounts}
        )
        running = {"DesiredState": "running", "Status": {"State": "running"}, "CreatedAt": moment_text(self.now)}
        self.tasks.append({"ID": name, "ServiceID": "db", "NodeID": "n1", "Slot": 1, **running})

    def left(self, recorded=(), is_inspected=True, limit=5):
        volumes = {name: self.folder / name for name in self.filled}
        copies = [
            DataCopy("volume", name, created=self.created.get(name, at - 1), filled=at, written=at, lineage=name)
            for name, at in self.filled.items()
        ]
        mounts = successors.changed_mounts(self.containers)
        copies = successors.with_comparisons(copies, self.containers, mounts, volumes)
        listed = [mount["Name"] for container in self.containers for mount in container["Mounts"]]
        hosts = {"n1": HostStorage("n1", volumes=listed, copies=copies, changed_mounts=mounts)} if is_inspected else {}
        services = [without_secrets(service) for service in (self.service, *self.others)]
        node = SchedulerNode.from_api({"ID": "n1", "Spec": {}, "Description": {}, "Status": {"State": "ready"}})
        workloads = Workloads(services, [Task.from_api(task) for task in self.tasks], [node], task_history_limit=limit)
        self.found = MountHistory(workloads, hosts, recorded).left()
        return [(left.former.source, left.migration.name) for left in self.found]


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path)


@pytest.mark.parametrize(("volume", "files"), [("b", None), ("b", FRESH), ("b", {"id": "first"}), ("", None)])
@pytest.mark.parametrize("further", [0, 2])
def test_a_new_start_leaves_the_data(site, volume, files, further):
    site.deploy(volume, files)
    for dummy in range(further):
        site.deploy(volume)
    assert site.left() == [("a", "MISSED")]
    assert moment_text(START + 990) < site.found[0].former.until < moment_text(START + 1000)


def test_the_previous_spec_or_a_record_replaces_pruned_containers(site):
    site.deploy("b", FRESH)
    del site.containers[0]
    assert site.left() == [("a", "MISSED")]
    site.service["PreviousSpec"] = site.service["Spec"]
    assert site.left() == []
    recorded = [FormerMount("db", "/data", "n1", "a", moment_text(START + 500), "db:16")]
    assert site.left(recorded) == [("a", "MISSED")]
    assert site.left(recorded, is_inspected=False) == [("a", "UNSEEN")]
    site.write("b", OLD)
    assert site.left(recorded) == []


def test_data_that_was_there_before_the_change_is_a_migration(site):
    site.write("b", {"dump": "another form"}, delay=-60)
    site.deploy("b")
    assert site.left() == []


@pytest.mark.parametrize("entries", [2, 3000])
def test_a_later_copy_with_its_times_is_a_migration_whatever_happens_to_it(site, monkeypatch, entries):
    monkeypatch.setattr(successors, "_MOST_ENTRIES", entries + 2)
    site.deploy("b", FRESH)
    shutil.copytree(site.folder / "a", site.folder / "b", dirs_exist_ok=True)
    shutil.rmtree(site.folder / "b/tables")
    assert site.left() == []


def test_a_file_of_the_image_is_no_proof_of_a_copy(site):
    site.deploy("b", FRESH)
    for volume in "ab":
        os.utime(site.folder / volume / "VERSION", (1000, 1000))
    assert site.left() == [("a", "MISSED")]


@pytest.mark.parametrize(("rows", "expected"), [(600, "POSSIBLE"), (400, "MISSED")])
def test_another_image_needs_half_of_the_size(site, rows, expected):
    site.deploy("b", {"17/orders": "y" * rows}, image="db:17")
    assert site.left() == [("a", expected)]


@pytest.mark.parametrize(("files", "expected"), [(FRESH, "POSSIBLE"), ({"id": "x"}, "MISSED"), (None, "MISSED")])
def test_a_service_that_was_stopped_for_the_change_may_have_loaded_a_dump(site, files, expected):
    site.service["Spec"]["Mode"]["Replicated"]["Replicas"] = 0
    site.deploy("b", files)
    del site.containers[0], site.tasks[0]
    assert site.left() == [("a", expected)]


@pytest.mark.parametrize(
    ("limit", "created", "expected"),
    [(5, 0, "POSSIBLE"), (-1, 0, "POSSIBLE"), (2, 0, "MISSED"), (5, 1000, "MISSED")],
    ids=["scaled to 0", "all tasks are kept", "the history is full", "the service was removed"],
)
def test_a_stop_is_still_seen_after_the_next_deployment(site, limit, created, expected):
    """Scaling to 0 deletes the tasks, and a deployment replaces the previous spec."""
    site.deploy("b", FRESH)
    site.deploy("b")
    del site.containers[0], site.tasks[0]
    site.service["CreatedAt"] = moment_text(START + created)
    recorded = [FormerMount("db", "/data", "n1", "a", moment_text(START + 500), "db:16")]
    assert site.left(recorded, limit=limit) == [("a", expected)]


def test_a_volume_that_was_created_beforehand_may_have_been_filled(site):
    site.deploy("b", FRESH)
    site.created["b"] = START + 900
    assert site.left() == [("a", "POSSIBLE")]


def test_a_file_that_was_there_before_the_change_counts_although_it_keeps_changing(site, monkeypatch):
    site.deploy("b", FRESH)
    monkeypatch.setattr(successors, "birth_time", lambda file: (START + 900) * 10**9)
    assert site.left() == []


def test_going_back_is_no_loss_but_repeating_the_mistake_is(site):
    site.deploy("b", FRESH)
    site.deploy("a")
    assert site.left() == []
    site.deploy("b")
    assert site.left() == [("a", "MISSED")]


def test_a_second_mistake_does_not_hide_the_first(site):
    site.deploy("b", FRESH)
    site.deploy("c")
    assert site.left() == [("a", "MISSED"), ("b", "MISSED")]
    assert [left.is_previous for left in site.found] == [False, True]


def test_only_the_source_after_a_migration_is_left(site):
    site.deploy("b", OLD)
    site.deploy("c", FRESH)
    assert site.left() == [("b", "MISSED")]


@pytest.mark.parametrize(("is_read_only", "expected"), [(False, []), (True, [("a", "MISSED")])])
def test_another_writer_takes_the_data_over(site, is_read_only, expected):
    site.deploy("b", FRESH)
    site.others.append({"ID": "other", "Spec": spec("other", "a", ReadOnly=is_read_only)})
    assert site.left() == expected


@pytest.mark.parametrize(
    "changed",
    [
        spec("db", "a", Target="/elsewhere"),
        spec("db", "{{.Task.Slot}}"),
        spec("db", "b", VolumeOptions={"DriverConfig": {"Options": {"type": "nfs"}}}),
        {**spec("db", "b"), "Labels": {"quorate.swarm.disposable": "a"}},
        {**spec("db", "b"), "Labels": {"quorate.swarm.job": "true"}},
    ],
)
def test_data_that_is_mounted_shared_disposable_or_of_a_job_is_not_left(site, changed):
    site.deploy("b", FRESH)
    site.service["Spec"] = changed
    assert site.left() == []


def test_a_removed_volume_is_not_left(site):
    site.deploy("b", FRESH)
    del site.filled["a"]
    assert site.left() == []


def bound(name, *paths):
    mounts = [{"Type": "bind", "Source": path, "Target": path} for path in paths]
    service = {"ID": name, "Spec": spec(name, "")}
    service["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"] = mounts
    return service


@pytest.mark.parametrize(
    ("services", "is_file", "expected"),
    [
        ([bound("web")], False, ["POSSIBLE"]),
        ([bound("web", "/srv/www2")], False, ["POSSIBLE"]),
        ([bound("web")], True, []),
        ([bound("web", "/srv/www/uploads")], False, []),
        ([bound("web"), bound("cron", "/srv/www/uploads")], False, []),
        ([bound("web"), bound("cron", "/srv")], False, []),
    ],
    ids=["may be code", "similar name", "settings file", "narrowed", "partly used by another", "inside another's"],
)
def test_a_dropped_bind_mount_is_at_most_a_doubt_and_none_if_a_service_uses_a_part_of_it(services, is_file, expected):
    copy = DataCopy("bind mount", "/srv/www", filled=START, written=START)
    hosts = {"n1": HostStorage("n1", copies=[dataclasses.replace(copy, is_file=is_file)])}
    node = SchedulerNode.from_api({"ID": "n1", "Spec": {}, "Description": {}, "Status": {"State": "ready"}})
    workloads = Workloads([without_secrets(service) for service in services], [], [node])
    recorded = [FormerMount("web", "/var/www", "n1", "/srv/www", moment_text(START))]
    assert [left.migration.name for left in MountHistory(workloads, hosts, recorded).left()] == expected


@pytest.mark.parametrize("earlier", [1, 4])
@pytest.mark.parametrize(("was_scaled_down", "migration"), [(True, "POSSIBLE"), (False, "MISSED")])
def test_a_stop_is_seen_beside_the_tasks_of_earlier_releases(site, earlier, was_scaled_down, migration):
    """Scaling down removes the running task, and leaves the ended ones (moby/swarmkit replicated/slot.go)."""
    for dummy in range(earlier):
        site.deploy("a")
    recorded = [FormerMount("db", "/data", "n1", "a", moment_text(site.now - 500), "db:16")]
    site.deploy("b", FRESH)
    site.service["PreviousSpec"] = site.service["Spec"]
    for task, successor in zip(site.tasks, site.tasks[1:]):
        task["Status"]["Timestamp"] = successor["CreatedAt"]
    if was_scaled_down:
        del site.tasks[-2], site.containers[-2]
    del site.containers[:-1]
    assert site.left(recorded) == [("a", migration)]
