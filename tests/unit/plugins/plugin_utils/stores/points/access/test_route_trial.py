# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With real restic."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.node_task import NodeTask, run_with_repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import VOLUMES, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup.storing import open_repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("restic", "rclone")


def try_route(value, host="w1"):
    """Run the trial of prepare for a node on this machine."""

    def module(options):
        return {"exists": DataRepository({"repository": None, **options}).exists()}

    task = NodeTask(Repository.parse(value), host, SimpleNamespace(transport="local"), check_mode=False)
    return run_with_repository("route_info", {}, task, module)["exists"]


@pytest.fixture(autouse=True)
def _own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))


def test_a_new_directory_is_tried_without_being_created(tmp_path):
    assert not try_route(str(tmp_path / "new/data"))
    assert not (tmp_path / "new").exists()


def test_a_directory_that_cannot_be_created_is_refused(tmp_path):
    (tmp_path / "file").touch()
    with pytest.raises(Refused, match="file is not a writable directory"):
        try_route(str(tmp_path / "file/data"))


def test_a_node_may_lack_only_what_the_first_backup_creates(tmp_path):
    setting = {"repository": f"local:{tmp_path}/data", "password": "secret"}
    with pytest.raises(Refused, match="there is no repository"):
        try_route(setting)
    assert not try_route({**setting, "initialize": True})

    catalog = Catalog(Repository.parse({**setting, "initialize": True}))
    open_repository(catalog, ["blue"], check_mode=False, hosts=["w1"])
    assert try_route(setting) and try_route({**setting, "node_repository": setting["repository"]})
    unmounted = {**setting, "node_repository": f"local:{tmp_path}/unmounted"}
    assert try_route(unmounted, "a host without data")
    with pytest.raises(Refused, match="but the node does not"):
        try_route(unmounted)


def test_a_directory_that_has_lost_its_config_is_not_taken_for_a_new_one(tmp_path):
    setting = {"directory": str(tmp_path), "password": "secret"}
    Repository.parse(setting).restic(VOLUMES).run(["init"])
    (tmp_path / VOLUMES / "config").unlink()
    with pytest.raises(Refused, match="has the keys of a repository, but no file config"):
        try_route(setting)
