# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.locations import (
    Location,
    containers_using,
    obstacle_of,
)
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import LocalData
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.tests.unit.fake_volumes import VolumeEngine

VOLUME = Location(LocalData("volume", "db"), Path("/var/lib/docker/volumes/db/_data"))
DIRECTORY = Location(LocalData("bind mount", "/srv/shop/db"), Path("/srv/shop/db"))


@pytest.fixture
def engine(tmp_path):
    return VolumeEngine(tmp_path.resolve())


@pytest.mark.parametrize("is_up", [True, False])
def test_a_missing_volume_is_where_the_engine_will_put_it(engine, is_up):
    engine.is_up = is_up
    found = engine.client().locate({"kind": "volume", "source": "db"})
    assert found.path == engine.root / "volumes/db/_data" and found.is_in_data_root


def test_an_existing_volume_keeps_its_own_options_and_links_are_resolved(engine):
    (engine.root / "link").symlink_to(engine.root / "real")
    engine.client().create("db", labels={}, options={"type": "none", "o": "rw,bind", "device": f"{engine.root}/link"})
    found = engine.client().locate({"kind": "volume", "source": "db", "options": {}})
    assert found.path == engine.root / "real" and not found.is_in_data_root


@pytest.mark.parametrize(
    ("kind", "source"), [("volume", ""), ("volume", ".."), ("volume", "a/b"), ("volume", "/srv"), ("bind mount", "srv")]
)
def test_an_invalid_name_is_refused(engine, kind, source):
    with pytest.raises(Refused, match="its name is invalid"):
        engine.client().locate({"kind": kind, "source": source})


def test_a_volume_that_has_become_a_network_volume_is_refused(engine):
    engine.client().create("db", labels={}, options={"type": "nfs", "device": ":/export"})
    with pytest.raises(Refused, match="not a local volume"):
        engine.client().locate({"kind": "volume", "source": "db"})


@pytest.mark.parametrize(
    ("volume", "obstacle"),
    [
        ({"Options": None}, ""),
        ({"Name": "z" * 64}, ""),
        ({"Name": "a0" * 32}, "anonymous volume"),
        ({"Name": "nas"}, "network volume"),
        ({"Driver": "rexray"}, "volume of the plugin rexray"),
        ({"Options": {"type": "tmpfs"}}, "volume that the engine mounts (type tmpfs)"),
    ],
)
def test_obstacles(volume, obstacle):
    assert obstacle_of({"Name": "db", "Driver": "local", **volume}, ["nas"]) == obstacle


@pytest.mark.parametrize(
    ("location", "source", "expected"),
    [
        (DIRECTORY, "/srv/shop/db", True),
        (DIRECTORY, "/srv/shop", True),
        (DIRECTORY, "/srv/shop/db/wal", True),
        (DIRECTORY, "/srv/shop/db2", False),
        (DIRECTORY, "/", False),
        (VOLUME, "/var/lib/docker/volumes/db/_data", True),
        (VOLUME, "/var/lib/docker/volumes", False),
    ],
)
def test_bind_mounts_that_give_access(location, source, expected):
    assert location.is_mounted_by({"Type": "bind", "Source": source}) is expected


def test_readers_are_users_but_no_writers():
    mounts = [("db", True), ("db", False), ("other", True)]
    containers = [{"Mounts": [{"Type": "volume", "Name": name, "RW": writes}]} for name, writes in mounts]
    engine = SimpleNamespace(containers=lambda: [*containers, {"Mounts": None}], call=lambda *dummy, **more: {})
    assert containers_using(engine, iter([VOLUME])) == containers[:2]
    assert containers_using(engine, [VOLUME], writers=True) == containers[:1]


@pytest.mark.parametrize(
    ("device", "expected"), [("/srv/shop", True), ("/srv/shop/db/wal", True), ("/srv/other", False), ("/", False)]
)
def test_a_container_writes_to_a_directory_through_a_bound_volume(engine, device, expected):
    engine.client().create("bound", labels={}, options={"type": "none", "o": "bind", "device": device})
    container = {"Mounts": [{"Type": "volume", "Name": "bound", "RW": True}]}
    engine.containers = lambda: [container]
    assert (containers_using(engine, [DIRECTORY], writers=True) == [container]) is expected
