# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds that are placed and released through engines of different versions, as during an upgrade."""

from __future__ import annotations

from helpers.backup import ask, node_id

from quorate_lab.process import wait_until


def test_tasks_that_another_engine_version_replaces_stay_on_their_data(lab_factory, module):
    lab = lab_factory(managers=1, workers=0, engine="20.10")
    old, new = lab.hosts["m1"], lab.add("m2", engine="28.5")
    old.run(
        "docker service create -q --no-resolve-image --name db --stop-grace-period 1s --mount src=db,dst=/data "
        "--health-cmd true --health-interval 1s --update-order start-first busybox:latest sleep 1000000"
    )
    join = {"ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": new.address, "RemoteAddrs": [old.address]}
    ask(new, "POST", "/swarm/join", {**join, "JoinToken": ask(old, "GET", "/swarm")["JoinTokens"]["Manager"]})
    wait_until(lambda: new.api("GET", "/nodes")[0] == 200, timeout=60, what="the second manager")
    before = ask(new, "GET", "/services/db")["Spec"]

    assert module(lab, "m1", "swarm_hold", node="m1")["services"] == ["db"]
    old.docker("node", "demote", "m1")  # an old leader would drop the fields that the new engine adds
    wait_until(lambda: not ask(old, "GET", "/info")["Swarm"]["ControlAvailable"], timeout=60, what="the demotion")
    assert module(lab, "m2", "swarm_hold", node="m1", state="absent").get("services") == ["db"]

    tasks = ask(new, "GET", "/tasks")
    assert sorted(task["Status"]["State"] for task in tasks) == ["running", "shutdown"]
    assert {task["NodeID"] for task in tasks} == {node_id(old)}
    assert new.api("GET", "/volumes/db")[0] == 404
    assert ask(new, "GET", "/services/db")["Spec"] == before


def test_a_task_whose_service_was_deployed_while_it_waited_starts_when_its_node_returns(lab_factory, module):
    """Swarm never places it by itself. The task on the other node must not restart."""
    with lab_factory(managers=1, workers=1) as lab:
        manager, worker = lab.hosts["m1"], lab.hosts["w1"]
        create = "docker service create -q --no-resolve-image --stop-grace-period 0s --restart-delay 1s"
        for name, options in (
            ("db", "--constraint node.hostname==w1 --mount src=db,dst=/data"),
            ("web", "--replicas 2 --replicas-max-per-node 1"),
        ):
            manager.run(f"{create} --detach --name {name} {options} busybox:latest sleep 1d")
        wait_until(lambda: len(worker.docker("ps", "-q").split()) == 2, timeout=60, what="the tasks")
        begun = module(lab, "m1", "swarm_maintenance", node="w1", state="begun", allow_outage=True, wait_timeout=60)
        assert not begun.get("failed"), begun
        listing = "docker service ps --filter desired-state=running --format '{{.Error}}' db web"
        wait_until(lambda: manager.run(listing).stdout.count("no suitable") == 2, timeout=60, what="the tasks to wait")
        manager.run("for name in db web; do docker service update --detach --label-add deployed=again $name; done")
        manager.docker("node", "update", "--label-add", "event=1", "m1")  # the scheduler then drops the waiting tasks
        specs, elsewhere = [each["Spec"] for each in ask(manager, "GET", "/services")], manager.docker("ps", "-q")

        ended = module(lab, "m1", "swarm_maintenance", node="w1", state="ended", wait_timeout=60)
        assert not ended.get("failed"), ended
        assert len(worker.docker("ps", "-q").split()) == 2
        assert manager.docker("ps", "-q") == elsewhere
        assert [each["Spec"] for each in ask(manager, "GET", "/services")] == specs
