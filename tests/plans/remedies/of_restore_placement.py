# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of restore_data about where data and images go, and which services start on them."""

from __future__ import annotations

import dataclasses

from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import ImageInfo, VolumeInfo
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.restoring_label import with_restoring
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    OPTIONAL_LINEAGE,
    Flaw,
    SavedImage,
)
from ansible_collections.quorate.swarm.tests.unit.data_swarms import NODES, app, copy_of, mount, point_of, use
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_task
from remedies.listing import remedy, tested_by
from remedies.restore_planner import PlanningUser

PLAN = "plugin_utils/operations/restore_data/planner.py"
COPIES = "plugin_utils/stores/points/choice/copy_choice.py"
COVERAGE = "plugin_utils/operations/restore_data/live_coverage.py"
IMAGES = "plugin_utils/operations/restore_data/image_restore.py"
JOBS = "plugin_utils/stores/points/restore/restore_jobs.py"
LIVE = "plugin_utils/stores/points/restore/live_restore.py"
NETWORK = "plugin_utils/stores/points/restore/network_restore.py"
ON_HOSTS = "tests/scenarios/test_restore_data_advice.py::test_the_printed_docker_commands_work"

DB = copy_of("db", "w1", use("db", "db", 1))
PAGES = copy_of("pages", "w1", use("web", "pages", 1))
IMAGE = SavedImage("sha256:1", "saved", 1, ["web:latest"], ["web"], ["id-m1", "id-w1"])
MEDIA = dataclasses.replace(copy_of("media", "w1", use("web", "media", 1)), is_network=True)
SLOTS = "q{{.Task.Slot}}"
QUEUES = [copy_of("q1", "w1", use("queue", SLOTS, 1)), copy_of("q2", "w2", use("queue", SLOTS, 2))]

tested_by(ON_HOSTS, LIVE, "docker service scale")
tested_by(ON_HOSTS, JOBS, "docker service update --detach --force", "docker service update --detach --label-add")
tested_by(ON_HOSTS, "plugin_utils/operations/restore_data/verdict.py", "docker volume rm")
tested_by(ON_HOSTS, COVERAGE, "quorate.swarm.bring_back")


@remedy(LIVE, "name the host that gets the data")
def the_nodes_of_two_volumes_are_gone(dummy, words):
    """The second option must not take back the first."""
    user = PlanningUser(point_of(*QUEUES), down=["w1", "w2"])
    first = user.refused("all")
    second = user.add_options(first, first.after(words), HOST="m1")
    assert user.follow(second, words, HOST="m1") == {"m1": ["q1@w1", "q2@w2"]}


@remedy(LIVE, "To keep the data together")
def services_that_share_a_volume_have_parted(dummy, words):
    shared = copy_of("db", "w1", use("db", "db", 1), use("reader", "db", 1, read_only=True))
    point = point_of(shared, copy_of("conf", "w1", use("reader", "conf", 1)))
    user = PlanningUser(point, app("db", "db", on=["m1"]), app("reader", "db", "conf", on=["w2"]))
    assert user.follow(user.refused("all"), words) == {"m1": ["db@w1", "conf@w1"]}


@remedy(LIVE, "To start the task without that data")
def a_task_would_lack_some_data(dummy, words):
    moving = PlanningUser(point_of(DB), app("db", "db", "wal"))
    assert moving.follow(moving.refused("all", restore_data_nodes="w1=w2"), words) == {"w2": ["db@w1"]}
    homeless = PlanningUser(point_of(*QUEUES), app("queue", SLOTS, on=["w1", "w2"]), down=["w2"])
    assert homeless.follow(homeless.refused("volume/q1"), words) == {"w1": ["q1@w1"]}
    nowhere = app("queue", SLOTS, on=["", "w2"], constraints=["node.labels.disk==none"])
    assert words not in PlanningUser(point_of(*QUEUES), nowhere).refused("volume/q2").output


def _with_job(state, desired, *, labels=None, command=("sh",)):
    job = app("seed", "db")
    spec = job.service["Spec"]
    spec["Labels"].update(labels or {})
    spec["TaskTemplate"]["RestartPolicy"] = {"Condition": "none" if command else "on-failure"}
    spec["TaskTemplate"]["ContainerSpec"].update({"Args": list(command)} if command else {})
    job.tasks[:] = [api_task("seed", "w1", state=state, desired=desired)]
    return PlanningUser(point_of(copy_of("db", "w1", use("db", "db", 1), use("seed", "db", 1))), app("db", "db"), job)


@remedy(LIVE, "or accept a restart with")
def a_job_is_running(dummy, words):
    user = _with_job("running", "running", labels={"swarm.cronjob.enable": "true"})
    user.follow(user.refused("service/db"), words)
    assert "seed" in user.plan.names


@remedy(JOBS, "add -e swarm_rerun_jobs=")
def a_service_has_exited(dummy, words):
    for command, reason in ((["sh"], "will not run again"), ([], "may be a finished job")):
        user = _with_job("complete", "shutdown", command=command)
        attempt = user.run("restore_data", restore_data="service/db")
        assert reason in attempt.output and user.plan.names == ["db"]
        user.follow(attempt, words)
        assert user.plan.names == ["db", "seed"]


@remedy(COPIES, "To restore it instead")
def two_volumes_have_copies_that_no_task_used(dummy, words):
    """The second option must not take back the first."""
    left = [copy_of(name, "w2", use(service, name)) for name, service in (("db", "db"), ("pages", "web"))]
    user = PlanningUser(point_of(DB, PAGES, *left), app("db", "db"), app("web", "pages"))
    first = user.run("restore_data", restore_data="all")
    second = user.add_options(first, first.after(words))
    assert user.follow(second, words) == {"w1": ["db@w2", "pages@w2"]}


@remedy(COVERAGE, "To REPLACE the data of")
def a_renamed_service_runs_on_another_node(dummy, words):
    user = PlanningUser(point_of(copy_of("db", "w1", use("old", "db", 1))), app("db", "db", on=["w2"]))
    refused = user.refused("service/old")
    assert user.follow(refused, words) == {"w2": ["db@w1"]}
    assert user.follow(refused, "If it does not belong") == {"w1": ["db@w1"]}


@remedy(COVERAGE, "To take this copy anyway")
def the_only_copy_is_from_after_a_loss(dummy, words):
    user = PlanningUser(point_of(dataclasses.replace(DB, flaw=Flaw.SUBSTITUTE)), app("db", "db"))
    user.points["offsite"] = point_of(dataclasses.replace(DB, snapshot="original"))
    refused = user.refused("service/db")
    assert user.follow(refused, "If a secondary repository", NAME="offsite") == {"w1": ["original"]}
    assert user.follow(refused, words) == {"w1": ["db@w1"]}


@remedy(PLAN, "To restore only the data of")
def a_service_has_changed_since_its_unfinished_restore(dummy, words):
    web = app("web", "pages")
    user = PlanningUser(point_of(DB, PAGES), app("db", "db"), web)
    user.run("restore_data", restore_data="all")
    (choice,) = (step.choice for step in user.plan.services if step.id == "id-web")
    web.service["Spec"] = with_restoring(web.service["Spec"], user.plan.point, notes={"choice": choice})
    web.service["Spec"]["TaskTemplate"]["ContainerSpec"]["Env"] = ["MENDED=1"]
    assert user.follow(user.refused("all"), words) == {"w1": ["pages@w1"]}


@remedy(PLAN, "To replace them")
def only_read_only_files_are_backed_up(dummy, words):
    copy = dataclasses.replace(
        copy_of("/etc/site", "w1", use("web", "/etc/site", 1, read_only=True)), lineage=OPTIONAL_LINEAGE
    )
    facts = {"w1": {"read_only_paths": {"/etc/site": ""}}}
    user = PlanningUser(point_of(copy), app("web", mount("/etc/site", ReadOnly=True)), facts=facts)
    assert user.follow(user.refused("service/web"), words) == {"w1": ["/etc/site@w1"]}


@remedy(IMAGES, "To restore the image and the data")
def a_cleanup_has_removed_the_image_and_the_volume(dummy, words):
    user = PlanningUser(point_of(PAGES, images=[IMAGE]), app("web", "pages", on=[""]))
    refused = user.refused("image/web")
    assert user.follow(refused, words) == {"w1": ["pages@w1"]} and user.plan.steps["w1"].images
    assert user.follow(refused, "To start the service on an empty volume") == {"m1": [], "w1": []}


@remedy(IMAGES, "or restore the data too")
def the_data_of_an_image_is_on_a_lost_node(dummy, words):
    web = app("web", "pages", on=["w2"])
    user = PlanningUser(point_of(PAGES, images=[IMAGE]), web, down=["w2"], volumes={"m1": ["pages"]})
    assert user.follow(user.refused("image/web"), words) == {"w1": ["pages@w1"]} and user.plan.steps["w1"].images


@remedy("plugin_utils/stores/points/restore/moved_tags.py", "load the former one")
def a_service_fails_after_its_tag_has_moved(dummy, words):
    web = app("web", "pages")
    web.tasks[0]["Status"]["State"] = "failed"
    images = {"w1": [ImageInfo("sha256:2", ["web:latest"], [])]}
    user = PlanningUser(point_of(PAGES, images=[IMAGE]), web, images=images, volumes={"w1": ["pages"]})
    advice = user.run("restore_data", restore_data="service/web").after(words)
    assert not user.paste(advice).failed
    (loaded,) = user.plan.steps["w1"].images
    assert advice.partition("docker tag ")[2].split()[0] in loaded.tags


def _with_network(*copies, **remotes):
    """The service web runs on w1 and m1. `remotes` has the network volumes of the hosts that differ."""
    mounted = {node: remotes.get(node, {"media": "/nas/media", "inner": "/nas/media/in"}) for node in NODES}
    facts = {node: {"remotes": own} for node, own in mounted.items()}
    volumes = {node: [VolumeInfo(name, "network volume") for name in own] for node, own in mounted.items()}
    return PlanningUser(point_of(*copies), app("web", "media", on=["w1", "m1"]), facts=facts, volumes=volumes)


@remedy(NETWORK, "Choose one of these hosts")
def nodes_have_different_storage_of_one_name(dummy, words):
    user = _with_network(MEDIA, m1={"media": "/other"})
    assert user.follow(user.refused("all", restore_data_network=True), words, HOST="m1") == {"m1": ["media@w1"]}


@remedy(NETWORK, "Restore one at a time")
def two_copies_may_be_the_same_storage(dummy, words):
    user = _with_network(dataclasses.replace(MEDIA, source="inner", snapshot="inner", uses=[]), MEDIA)
    assert list(user.follow(user.refused("all", restore_data_network=True), words).values()) == [["media@w1"]]
    user = _with_network(MEDIA, dataclasses.replace(MEDIA, node_id="id-w2", snapshot="other"))
    assert list(user.follow(user.refused("all", restore_data_network=True), words).values()) == [["media@w1"]]


@remedy(NETWORK, "To leave out the data of that node")
def a_local_volume_has_become_network_storage(dummy, words):
    user = _with_network(dataclasses.replace(MEDIA, is_network=False), copy_of("logs", "w2"))
    assert user.follow(user.refused("all"), words) == {"w2": ["logs@w2"]}


@remedy(NETWORK, "Restore it from one node at a time")
@remedy(NETWORK, "it is in swarm_shared_volumes")
def three_nodes_have_a_copy_of_shared_storage(dummy, words):
    """The second option must not take back the first."""
    point = point_of(*(copy_of("/mnt/media", node, use("web", "/mnt/media", 0)) for node in NODES))
    user = PlanningUser(point, app("web", "/mnt/media", on=NODES, is_global=True))
    first = user.refused("all", swarm_shared_volumes="/mnt")
    second = user.add_options(first, first.after(words))
    assert user.follow(second, words) == {"m1": ["/mnt/media@m1"]}
