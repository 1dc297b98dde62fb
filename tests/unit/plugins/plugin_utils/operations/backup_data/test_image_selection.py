# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import ImageInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.lines import brief_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.image_selection import wanted_images
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.report import image_lines
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.image_outlook import (
    ImageOutlook,
    image_outlook,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.settings import Selector
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, data_play, swarm_of
from ansible_collections.quorate.swarm.tests.unit.recovery_points import point

OLD, NEW, DIGEST = (f"sha256:{digit * 64}" for digit in "abc")


def wanted(reference, images, selector="service/web", **more):
    play = data_play(app("web", image=reference), images=images, **more)
    return wanted_images(DataSelection(swarm_of(play), play.shared), Selector.parse([selector], "swarm_data_images"))


@pytest.mark.parametrize(
    ("reference", "name", "tags"),
    [
        ("shop", "shop:latest", ["shop:latest"]),
        ("docker.io/library/shop:1", "shop:1", ["docker.io/library/shop:1"]),
        ("localhost:5000/shop", "localhost:5000/shop:latest", ["localhost:5000/shop:latest"]),
        (f"shop:1@{DIGEST}", f"shop@{DIGEST}", ["shop:1"]),
        (f"shop@{DIGEST}", f"shop@{DIGEST}", ["shop:sha256-cccccccccccc"]),
        ("b" * 12, "any:1", []),
    ],
)
def test_an_image_is_found_on_a_node_that_does_not_run_it(reference, name, tags):
    found = wanted(reference, {"w2": [ImageInfo(OLD, ["shop:0"], []), ImageInfo(NEW, [name], [])]})
    assert [(each.id, each.tags, each.node_ids) for each in found.images.values()] == [(NEW, tags, ["id-w2"])]


def test_each_version_is_saved_once_and_the_running_one_counts():
    tagged, running = ImageInfo(NEW, ["shop:1"], []), ImageInfo(OLD, [], ["id-web"])
    found = wanted("shop:1", {"m1": [tagged], "w1": [tagged, running], "w2": [tagged]})
    assert {key: each.node_ids for key, each in found.images.items()} == {NEW: ["id-m1", "id-w2"], OLD: ["id-w1"]}


@pytest.mark.parametrize(("ids", "saved"), [([OLD] * 3, "1 image"), ([OLD, NEW, DIGEST], "1 image in 3 versions")])
def test_the_builds_of_one_tag_are_reported_as_one_image(ids, saved):
    found = wanted("shop:1", {host: [ImageInfo(image, ["shop:1"], [])] for host, image in zip(("m1", "w1", "w2"), ids)})
    (brief,) = brief_of(image_lines(point(images=found.images.values()))[0])
    assert brief.startswith(f"Saved {saved} (") and brief.endswith(" of web")


def test_an_image_that_no_node_has_fails_only_if_it_is_selected():
    assert wanted("shop:1", {}).failures == ["Could not save image shop:1 of service web: no node has it."]
    assert wanted("shop:1", {}, "service/db").failures == []
    assert wanted("shop:1", {}, "service/db", swarm_data_services={"web": {"image": "yes"}}).failures


@pytest.mark.parametrize("keeps_digests", [False, True])
def test_the_classic_image_store_loses_a_digest(keeps_digests):
    found = wanted(f"shop:1@{DIGEST}", {"w1": [ImageInfo(NEW, [], ["id-web"])]}, keeps_digests=keeps_digests)
    assert ("--resolve-image never" in found.images[NEW].limitation) is not keeps_digests


@pytest.mark.parametrize(("label", "saved"), [({}, {OLD: ["id-w1"]}), ({"image": "false"}, {})])
def test_the_image_that_makes_a_dump_is_saved_unless_the_service_declines(label, saved):
    db = app("db", "db", image=f"db:1@{DIGEST}", backup="true", dump="out", restore="in")
    images = {"w1": [ImageInfo(OLD, [], ["id-db"])], "w2": [ImageInfo(NEW, [f"db@{DIGEST}"], [])]}
    play = data_play(db, volumes={"w1": ["db"]}, images=images, swarm_data_services={"db": label})
    found = wanted_images(DataSelection(swarm_of(play), play.shared), [])
    assert {key: each.node_ids for key, each in found.images.items()} == saved
    assert not any(each.limitation for each in found.images.values()) and not found.selected


@pytest.mark.parametrize(("label", "warnings"), [({}, 1), ({"image": "false"}, 0)])
def test_the_image_of_a_dump_that_the_engine_does_not_list_is_a_warning(label, warnings):
    db = app("db", "db", image="db:1", backup="true", dump="out", restore="in")
    play = data_play(db, volumes={"w1": ["db"]}, images={}, swarm_data_services={"db": label})
    found = wanted_images(DataSelection(swarm_of(play), play.shared), [])
    assert (len(found.notes), found.failures) == (warnings, [])
    assert all(word in note for note in found.notes for word in ("db:1", "w1", "image: false", "29.9.0"))


@pytest.mark.parametrize(("label", "is_saved"), [({}, True), ({"image": "false"}, False)])
def test_a_database_that_is_stopped_keeps_its_image(label, is_saved):
    db = app("db", "db", on=(), image="db:1", backup="true", dump="out", restore="in")
    images = {node: [ImageInfo(NEW, ["db:1", f"db@{DIGEST}"], [])] for node in ("w1", "w2")}
    play = data_play(db, volumes={"w1": ["db"]}, images=images, swarm_data_services={"db": label})
    found = wanted_images(DataSelection(swarm_of(play), play.shared), [])
    assert {key: image.node_ids for key, image in found.images.items()} == ({NEW: ["id-w1"]} if is_saved else {})
    assert (found.undumped, found.failures) == ({"db"} if is_saved else set(), [])


def outlook(found, name="web"):
    return image_outlook(dataclasses.replace(point(images=found.images.values()), image_origins=found.origins), name)


@pytest.mark.parametrize(
    ("reference", "keeps_digests", "names", "repositories", "is_saved"),
    [
        ("shop:1", False, [], None, True),
        ("shop:1", False, [f"nginx@{DIGEST}"], None, True),  # docker tag nginx shop:1
        ("docker.io/library/shop:1", False, [f"shop@{DIGEST}"], None, False),
        (NEW, False, [f"shop@{DIGEST}"], None, True),
        ("shop:1", True, [f"shop@{NEW}"], [], True),
        ("shop:1", True, [f"shop@{NEW}"], None, True),
        ("shop:1", True, [f"shop@{NEW}"], ["docker.io/library/shop"], False),
        ("hub:5000/shop:1", True, [], ["hub/shop"], False),
        (f"shop:1@{NEW}", True, [f"shop@{NEW}"], None, False),
        (f"shop:1@{NEW}", True, [f"shop@{NEW}"], [], True),
    ],
)
def test_an_image_is_saved_by_default_unless_a_registry_has_had_it(
    reference, keeps_digests, names, repositories, is_saved
):
    images = {"w1": [ImageInfo(NEW, names, ["id-web"], repositories=repositories)]}
    found = wanted(reference, images, "service/db", keeps_digests=keeps_digests)
    assert [image.is_optional for image in found.images.values()] == [True] * is_saved
    registry = "hub:5000" if reference.startswith("hub") else "docker.io"
    assert outlook(found) == ImageOutlook(dependency="" if is_saved else f"registry {registry}")


def test_image_false_wins_over_the_selector():
    images = {"w1": [ImageInfo(NEW, ["shop:1"], ["id-web"])]}
    found = wanted("shop:1", images, "all", swarm_data_services={"web": {"image": False}})
    assert not found.images
    assert "shop:1 came from no registry" in outlook(found).problem and "image: false" in outlook(found).remedy


def test_the_warning_about_a_lost_digest_names_every_service():
    services = [app(name, image=f"shop:1@{DIGEST}") for name in ("agent", "web")]
    play = data_play(*services, images={"w1": [ImageInfo(NEW, [f"shop@{DIGEST}"], [])]})
    found = wanted_images(DataSelection(swarm_of(play), play.shared), Selector.parse(["all"], "swarm_data_images"))
    assert "services agent, web " in found.images[NEW].limitation
    assert outlook(found).dependency == "registry docker.io"


def test_the_local_image_of_a_dump_is_optional_on_other_nodes():
    db = app("db", "db", image="shop:1", backup="true", dump="out", restore="in")
    images = {node: [ImageInfo(NEW, ["shop:1"], [])] for node in ("m1", "w1")}
    play = data_play(db, app("web", image="shop:1"), volumes={"w1": ["db"]}, images=images)
    image = wanted_images(DataSelection(swarm_of(play), play.shared), []).images[NEW]
    assert (image.node_ids, image.services) == (["id-w1", "id-m1"], ["db", "web"])
    assert image.as_on("id-m1").is_optional and not image.as_on("id-w1").is_optional


@pytest.mark.parametrize(("port", "provider"), [(5000, "hub"), (80, "")])
def test_a_registry_on_a_node_returns_only_as_a_service(port, provider):
    hub = app("hub")
    hub.service["Spec"]["EndpointSpec"] = {"Ports": [{"PublishedPort": port, "TargetPort": 5000}]}
    play = data_play(hub, app("web", image=f"127.0.0.1:5000/shop:1@{DIGEST}"))
    found = outlook(wanted_images(DataSelection(swarm_of(play), play.shared), []))
    assert (found.provider, bool(found.problem)) == (provider, not provider)
