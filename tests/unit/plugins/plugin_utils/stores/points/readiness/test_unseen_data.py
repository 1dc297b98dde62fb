# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data that is not where the mounts of a service suggest, and ordinary services that only look alike."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files.optional_paths import why_unfit
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import AnonymousVolume
from ansible_collections.quorate.swarm.plugins.module_utils.host import mounts as mount_table
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.mount_survey import bare_parents
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import AnonymousMount, VolumeInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.empty_backups import (
    empty_backup_notes,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.service_needs import needs_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup.ledger import LedgerComparison
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    Declarations,
    ImageOrigin,
    Ledger,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.readiness.forecast import forecast
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.selection import DataSelection
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, copy_of, data_play, mount, point_of, swarm_of

STORE = "/var/lib/registry"
OWN_DIRECTORY = "REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY=/data/images"
CACHE = "REGISTRY_PROXY_REMOTEURL=https://registry.example.com"
PUSHED = ImageOrigin("127.0.0.1:5000/shop:1", ["sha256:1"], "registry", is_registry_on_node=True, provider="registry")


def night(*apps, facts=None, empty=(), accepted=(), origins=None, anonymous=()):
    """The readiness of each service, and the warnings, after a backup of everything on w1."""
    mounts = [own for one in apps for own in one.service["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"]]
    play = data_play(
        *apps,
        volumes={"w1": [own["Source"] for own in mounts if own["Type"] == "volume"]},
        facts={"w1": facts or {}},
        anonymous={"w1": list(anonymous)},
        swarm_data_select=["all"],
        swarm_data_bind_mounts=True,
        swarm_disposable_volumes=["cache"],
    )
    selection = DataSelection(swarm_of(play), play.shared)
    copies = []
    for item in selection.wanted:
        copy = copy_of(item.data.source, "w1", *item.uses)
        copies.append(dataclasses.replace(copy, files=0 if copy.source in empty else 3))
    point = dataclasses.replace(
        point_of(*copies),
        needs=needs_of(selection, LedgerComparison(selection, Ledger(), [], "20260131T020304Z")),
        image_origins=origins or {},
        declarations=Declarations(accepted_findings=list(accepted)),
    )
    services = {service.name: service for service in forecast(ChosenPoint(point, [])).services}
    return services, list(empty_backup_notes(selection, point))


@pytest.mark.parametrize(
    ("container", "outcome", "is_warned"),
    [
        ({}, "will not return", False),
        ({"Mounts": [mount("cache", STORE)]}, "will not return", False),
        ({"Mounts": [mount("/srv/auth", "/auth", ReadOnly=True)]}, "will not return", False),
        ({"Mounts": [mount("images", STORE)]}, "returns", False),
        ({"Mounts": [mount("/srv/images", "/elsewhere")]}, "returns", False),
        ({"Env": ["REGISTRY_STORAGE=s3"]}, "returns", True),
        ({"Configs": [{"File": {"Name": "/etc/docker/registry/config.yml"}}]}, "returns", True),
        ({"Image": "acme/s3-registry"}, "returns", True),
        ({"Env": [CACHE]}, "returns", False),
        ({"Env": [OWN_DIRECTORY], "Mounts": [mount("/srv/auth", "/auth")]}, "will not return", False),
        ({"Env": [OWN_DIRECTORY], "Mounts": [mount("images", "/data")]}, "returns", False),
        ({"Image": "nginx"}, "returns", True),
    ],
)
def test_an_image_returns_only_with_the_storage_of_its_registry(container, outcome, is_warned):
    registry = app("registry", image="registry:2")
    registry.service["Spec"]["TaskTemplate"]["ContainerSpec"].update(container)
    services, notes = night(registry, app("shop", "shop"), origins={"shop": PUSHED})
    assert services["shop"].outcome == outcome
    assert bool(notes) == is_warned


def test_a_volume_for_certificates_does_not_save_the_images():
    facts = {"anonymous_mounts": [AnonymousMount("id-registry", "a" * 64, STORE, 7)]}
    services = night(app("registry", mount("certs", "/certs")), app("shop"), facts=facts, origins={"shop": PUSHED})[0]
    assert services["shop"].outcome == "will not return"
    assert services["registry"].outcome == "will not return"


@pytest.mark.parametrize(
    ("environment", "has_content", "subjects"),
    [([], True, [STORE]), ([], False, []), ([CACHE], True, []), ([OWN_DIRECTORY], False, ["/data/images"])],
)
def test_a_registry_without_a_volume_has_a_gap_of_its_own(environment, has_content, subjects):
    registry = app("registry", image="registry:2")
    registry.service["Spec"]["TaskTemplate"]["ContainerSpec"]["Env"] = environment
    facts = {"anonymous_mounts": [AnonymousMount("id-registry", "a" * 64, STORE, 7)] if has_content else []}
    for accepted, expected in (([], subjects), (["recovery_gap:registry"], [])):
        services = night(registry, app("shop", "shop"), facts=facts, accepted=accepted)[0]
        assert [gap.subject for gap in services["registry"].alarms] == expected


@pytest.mark.parametrize(
    ("anonymous", "target", "is_cache", "outcome"),
    [
        ("/var/lib/mysql", "/var/lib/mysql/data", False, "will not return"),
        ("/var/lib/mysql", "/var/lib/mysql-files", False, "will not return"),
        ("/var/www/html", "/var/www/html/wp-content", True, "returns"),
    ],
)
def test_an_anonymous_volume_above_or_beside_a_mount(anonymous, target, is_cache, outcome):
    written = [AnonymousVolume("id-db.1@w1", anonymous, is_cache)]
    assert night(app("db", mount("files", target)), anonymous=written)[0]["db"].outcome == outcome


def test_an_exporter_depends_only_on_what_a_host_may_lack():
    mounts = [mount(path, path, ReadOnly=True) for path in ("/mnt", "/etc/passwd", "/etc/group", "/etc/hostname")]
    facts = {"read_only_paths": {"/mnt": "it contains another file system"}}
    exporter = night(app("exporter", *mounts), app("db", "db"), facts=facts)[0]["exporter"]
    assert exporter.outcome == "returns"
    assert exporter.dependencies == ["host path /mnt"]


@pytest.mark.parametrize(
    ("other_file", "outcome"),
    [("db/index", "returns"), ("settings", "will not return"), ("wiki/page", "will not return")],
)
def test_a_parent_directory_returns_if_all_its_files_do(tmp_path, other_file, outcome):
    for name in ("db/rows", other_file):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text("content")
    directories = [path for path in tmp_path.iterdir() if path.is_dir()]
    writers = [app(path.name, str(path), backup="true" if path.name == "db" else "false") for path in directories]
    facts = {"bare_parents": bare_parents({str(tmp_path): ""}, list(map(str, directories)))}
    reader = night(app("reader", mount(str(tmp_path), ReadOnly=True)), *writers, facts=facts)[0]["reader"]
    assert reader.outcome == outcome
    assert all("other files in it would be missing" in gap.problem for gap in reader.gaps)


@pytest.mark.parametrize(
    ("service", "accepted", "is_warned"),
    [
        (app("db", "rows"), [], True),
        (app("db", "rows", mount("cache", "/cache")), [], True),
        (app("db", "rows"), ["empty_backup:wiki"], True),
        (app("db", "rows"), ["empty_backup:db"], False),
        (app("db", "rows", mount("files", "/files")), [], False),
        (app("db", mount("rows", ReadOnly=True)), [], False),
        (app("db", "rows", on=()), [], False),
    ],
)
def test_a_running_service_without_files_gets_a_warning_and_no_gap(service, accepted, is_warned):
    services, notes = night(service, empty=["rows"], accepted=accepted)
    assert ("volume rows at /data has no files" in str(notes)) == is_warned
    assert not services["db"].gaps


def test_a_mount_at_a_misspelt_path_does_not_hide_an_anonymous_database():
    database = app("db", mount("rows", "/var/lib/postgres/data"), mount("/srv/init.sql", "/init.sql"))
    written = [AnonymousVolume("id-db.1@w1", "/var/lib/postgresql/data")]
    (gap,) = night(database, anonymous=written, empty=["rows"])[0]["db"].alarms
    assert "anonymous volume at /var/lib/postgresql/data" in gap.problem


@pytest.mark.parametrize(
    ("file", "outcome"), [("disk/film", "returns"), ("db/rows", "returns"), ("index.html", "will not return")]
)
def test_a_directory_above_a_mount_point_needs_a_copy_of_its_own_files(tmp_path, monkeypatch, file, outcome):
    for name in ("disk/song", file):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text("content")
    monkeypatch.setattr(mount_table, "mount_points", lambda: {tmp_path / "disk": "ext4"})
    read_only = {str(tmp_path): why_unfit(str(tmp_path))}
    facts = {"read_only_paths": read_only, "bare_parents": bare_parents(read_only, [f"{tmp_path}/db"])}
    site = night(app("site", mount(str(tmp_path), ReadOnly=True)), app("db", f"{tmp_path}/db"), facts=facts)[0]["site"]
    assert site.outcome == outcome
    assert (f"host path {tmp_path}" in site.dependencies) == (outcome == "returns")


def test_a_deleted_volume_is_left_out_unless_it_is_mounted_or_named():
    volumes = [VolumeInfo(name, is_deleted=True) for name in ("rows", "named", "old")]
    play = data_play(app("db", "rows"), volumes={"w1": volumes}, swarm_data_select=["all", "volume/named"])
    selection = DataSelection(swarm_of(play), play.shared)
    assert {item.data.source for item in selection.wanted} == {"rows", "named"}
    (note,) = selection.notes
    assert note.endswith(": docker volume rm old")
