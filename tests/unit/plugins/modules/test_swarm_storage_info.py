# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.modules import swarm_storage_info
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_info, in_turn


def container(state, name="shop.db.2.old"):
    labels = {"task.name": name, "task.id": "old", "service.id": "id-db", "node.id": "id-w1"}
    return {"State": state, "Created": 7, "Labels": {f"com.docker.swarm.{key}": value for key, value in labels.items()}}


@pytest.fixture(autouse=True)
def engine(api):
    api.answers = {"/info": [200, api_info()], "/volumes": [200, {"Volumes": None}], "/containers/json": [200, []]}


def test_only_paths_with_content_count(run_module, tmp_path):
    (tmp_path / "disk/lost+found").mkdir(parents=True)
    (tmp_path / "provisioned/uploads").mkdir(parents=True)
    (tmp_path / "touched").touch()
    (tmp_path / "file").write_text("data")
    paths = [str(tmp_path / name) for name in ("", "file", "disk", "provisioned", "touched", "missing")]
    assert run_module(swarm_storage_info.main, paths=paths)["storage"]["paths"] == paths[:2]


def test_it_waits_for_an_unwanted_task_and_lists_only_started_replicas(run_module, api, clock):
    later = [container("exited"), container("created"), container("running", "agent.id-w1.task")]
    api.answers["/containers/json?all=true"] = in_turn([200, [container("running")]], [200, later])
    tasks = run_module(swarm_storage_info.main, wanted_tasks={"id-db": ["new"]})["storage"]["tasks"]
    assert tasks == [{"service": "id-db", "slot": 2, "task": "old", "node": "id-w1", "created": 7, "running": False}]


@pytest.mark.parametrize(
    ("inspected", "started"), [([200, {"State": {"StartedAt": "1970-01-01T00:01:00.5Z"}}], 60), ([404, {}], 7)]
)
def test_the_writable_mounts_of_running_standalone_containers(run_module, api, inspected, started):
    mounts = [{"Type": "volume", "Name": name, "RW": name == "rows"} for name in ("rows", "read-only")]
    own = {"Id": "c1", "Names": ["/stopgap"], "State": "running", "Created": 7, "Labels": {}, "Mounts": mounts}
    others = [{**own, "State": "exited"}, {**own, **container("running")}]
    api.answers.update({"/containers/json?all=true": [200, [own, *others]], "/containers/c1/json": inspected})
    assert run_module(swarm_storage_info.main)["storage"]["standalone_mounts"] == [
        {"container": "stopgap", "started": started, "kind": "volume", "source": "rows"}
    ]
