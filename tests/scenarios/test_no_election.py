# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recovery without an election ends with the swarm that Docker's own command makes of the same state."""

from __future__ import annotations

import base64
import os
from contextlib import suppress

import pytest
from helpers.backup import ask, fill, grow, leader, node_id, wait_until_healthy
from helpers.damage import state, write_snapshot
from helpers.restore import STATE, engine_off, engine_on, knows_of_loss, managers, unlock

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive
from ansible_collections.quorate.swarm.plugins.module_utils.raft import wal
from quorate_lab import DEFAULT_ENGINE, Host, LabError
from quorate_lab.process import in_parallel, wait_until

#: What raft logs when it ignores the first campaign, and so waits for an election (etcd raft/raft.go, hup()).
IGNORED_CAMPAIGN = "cannot campaign"


def add_configs(manager, name, count, size):
    for number in range(count):
        data = base64.b64encode(os.urandom(size)).decode()
        ask(manager, "POST", "/configs/create", {"Name": f"{name}-{number}", "Data": data})


def objects(manager):
    """Everything that users have put into the swarm. A new leader writes nodes, services and networks again, so only their specs count."""
    found = {kind: {item["ID"]: item for item in ask(manager, "GET", f"/{kind}")} for kind in ("secrets", "configs")}
    found["services"] = {item["ID"]: item["Spec"] for item in ask(manager, "GET", "/services")}
    networks = (item for item in ask(manager, "GET", "/networks") if item["Scope"] == "swarm")
    found["networks"] = {item["Id"]: (item["Name"], item["Driver"]) for item in networks}
    swarm = ask(manager, "GET", "/swarm")
    return {**found, "swarm": (swarm["ID"], swarm["TLSInfo"], swarm["JoinTokens"], swarm["Spec"]["EncryptionConfig"])}


def node_specs(manager):
    return {node["ID"]: (node["Spec"], "ManagerStatus" in node) for node in ask(manager, "GET", "/nodes")}


def ignored_campaigns(host):
    return host.run("journalctl -u docker.service --no-pager").stdout.count(IGNORED_CAMPAIGN)


def by_dockers_command(survivor):
    """Returns the objects and nodes after Docker's command, and gives the manager its former state back."""
    engine_off(survivor)
    survivor.run(f"cp -a {STATE} /root/former")
    engine_on(survivor)
    wait_until(lambda: knows_of_loss(survivor), timeout=120, what="the manager to load its state")
    survivor.docker("swarm", "init", "--force-new-cluster", "--advertise-addr", survivor.address, check=False)
    wait_until(lambda: managers(survivor) == {survivor.name}, timeout=120, what="Docker's new cluster")
    found = objects(survivor), node_specs(survivor)
    engine_off(survivor)
    survivor.run(f"rm -rf {STATE} && mv /root/former {STATE}")
    engine_on(survivor)
    wait_until(lambda: knows_of_loss(survivor), timeout=120, what="the manager to load its state")
    return found


def newest_index(host):
    """A manager counts as reachable long before it has the log."""
    with suppress(BadArchive):  # an entry is half written
        return wal.newest_entry(state(host))[1]
    return 0


def join(lab, name, *, through):
    wanted = {*managers(through), name}
    fresh = lab.add(name)
    token = through.docker("swarm", "join-token", "-q", "manager").strip()
    body = {"ListenAddr": "0.0.0.0:2377", "RemoteAddrs": [through.address], "JoinToken": token}
    answer = fresh.api("POST", "/swarm/join", {**body, "AdvertiseAddr": fresh.address}, timeout=120)
    try:
        wait_until(lambda: managers(fresh) == wanted, timeout=90, what="a new manager")
    except LabError as error:
        journal = fresh.run("journalctl -u docker.service --no-pager | grep -v Handler | tail -40").stdout
        pytest.fail(f"{error}: the join answered {answer}, {wanted=}, {managers(through)=}\n{journal}")
    return fresh


@pytest.mark.parametrize(
    ("version", "log", "autolock"),
    [
        (DEFAULT_ENGINE, "short", False),
        (DEFAULT_ENGINE, "young", False),
        pytest.param(DEFAULT_ENGINE, "segments", True, marks=pytest.mark.matrix),
        *(
            pytest.param(engine, log, autolock, marks=pytest.mark.matrix)
            for engine in ("20.10", "28.5")
            for log, autolock in (("short", True), ("segments", False))
        ),
    ],
)
@pytest.mark.timeout(1500)
def test_the_swarm_equals_dockers_and_takes_managers(lab_factory, module, version, log, autolock):
    """A young log has no snapshot, and is left to Docker. The others have one, and 400 kB or 70 MB after it.

    Each ends with an entry that nobody has agreed on.
    Docker cannot force a cluster with autolock, so there the swarm is compared with what it was before the loss.
    """
    with lab_factory(3, 0, autolock, engine=version) as lab:
        survivor = lab.host(leader(lab.host("m1")))
        returning, lost = others = [lab.host(name) for name in ("m1", "m2", "m3") if name != survivor.name]
        fill(survivor)
        if log == "short":
            write_snapshot(survivor)
        if log == "segments":
            grow(survivor, 2)
            survivor.docker("swarm", "update", "--snapshot-interval", "10000")
            add_configs(survivor, "bulk", 145, 480 << 10)
            for number in range(145):
                survivor.docker("config", "rm", f"bulk-{number}")
            assert len(survivor.run(f"ls {STATE}/raft/wal-v3-encrypted/*.wal").stdout.split()) > 1
        add_configs(survivor, "late", 40, 10_000)
        expected, down = objects(survivor), [node_id(host) for host in others]
        in_parallel(Host.kill, others)
        with suppress(OSError):
            survivor.api("POST", "/configs/create", {"Name": "never-agreed", "Data": "eA=="}, timeout=3)
        wait_until(lambda: knows_of_loss(survivor), timeout=120, what="the loss of the quorum")
        nodes = None
        if not autolock:
            of_docker, nodes = by_dockers_command(survivor)
            assert of_docker == expected
        ignored = ignored_campaigns(survivor)
        assert ignored or autolock or version == "20.10"

        keys = {"unlock_key": lab.unlock_key} if autolock else {}
        result = module(lab, survivor.name, "swarm_recover", down_managers=down, settle_timeout=35, **keys)

        assert result["outcome"] == "recovered", result
        assert "never-agreed" in [change["name"] for change in result["dropped"]]
        if log == "young":
            assert not list(state(survivor).glob("raft/snap*/*.snap"))
        else:
            assert ignored_campaigns(survivor) == ignored
        assert objects(survivor) == expected
        assert nodes in (None, node_specs(survivor))

        fresh = join(lab, "m4", through=survivor)
        returning.start()
        if autolock:
            unlock(returning, lab.unlock_key)
        wanted = {survivor.name, returning.name, "m4"}
        wait_until(lambda: managers(returning) == wanted, timeout=240, what="a lost manager to follow")
        survivor.docker("node", "rm", "--force", lost.name)
        wait_until_healthy(survivor, timeout=120)
        written = newest_index(survivor)
        wait_until(
            lambda: min(map(newest_index, (fresh, returning))) >= written,
            timeout=300,
            what="the log to arrive",
            interval=1,
        )
        survivor.kill()  # requests go to the leader, so only now do the others answer from their own stores
        wait_until(lambda: managers(fresh) == wanted - {survivor.name}, timeout=120, what="another leader")
        assert objects(fresh) == expected
        if log != "segments":  # the only member that the snapshot or the recovery has left is gone
            fresh.docker("node", "demote", survivor.name)
            written, last = newest_index(fresh), join(lab, "m5", through=fresh)
            wait_until(lambda: newest_index(last) > written, timeout=120, what="the log to arrive", interval=1)
