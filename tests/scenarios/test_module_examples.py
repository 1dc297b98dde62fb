# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The EXAMPLES of the modules for facts, quorum, keys, backup and restore, unchanged, through the life of one swarm."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml
from helpers.backup import (
    archives,
    ask,
    engine_started,
    engine_state,
    fill,
    leader,
    manifest_of,
    node_id,
    repeated,
    wait_until_healthy,
)
from helpers.data import failure_of
from helpers.escrow import KEYS, Escrow, fitting_keys
from helpers.restore import (
    engine_off,
    engine_on,
    fetch,
    give,
    identity,
    knows_of_loss,
    local,
    managers,
    unlock,
    with_new_tokens,
)
from helpers.runner import ACTIONS

from quorate_lab.process import wait_until

pytestmark = pytest.mark.sequence

MODULES = Path(__file__).resolve().parents[2] / "plugins/modules"


def examples(module):
    source = (MODULES / f"{module}.py").read_text()
    return yaml.safe_load(re.search(r'(?ms)^EXAMPLES = r"""(.*?)"""', source)[1])


def key_of(manager):
    return ask(manager, "GET", "/swarm/unlockkey")["UnlockKey"]


def serve_tls(lab, folder):
    """Let m1 serve its API over TLS. One self-signed certificate is the authority, the server's and the clients'."""
    server = lab.host("m1")
    request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=lab -keyout key.pem -out cert.pem -addext"
    subprocess.run([*request.split(), f"subjectAltName=IP:{server.address}"], cwd=folder, check=True)
    shutil.copy(folder / "cert.pem", folder / "ca.pem")
    for host in lab.hosts.values():
        shutil.copytree(folder, host.disk / "etc/docker/tls")
    override = server.disk / "etc/systemd/system/docker.service.d/tls.conf"
    override.parent.mkdir(exist_ok=True)
    override.write_text(
        "[Service]\nEnvironment=DOCKER_CERT_PATH=/etc/docker/tls\nExecStart=\n"
        f"ExecStart=/usr/sbin/dockerd -H fd:// -H tcp://{server.address}:2376 --tlsverify\n"
    )
    server.run("systemctl daemon-reload; systemctl restart docker")


@pytest.fixture(scope="module")
def lab(lab_factory, tmp_path_factory):
    lab = lab_factory(managers=3, workers=0, engine="26.1")  # only its hosts have packages of a newer engine
    serve_tls(lab, tmp_path_factory.mktemp("tls"))
    wait_until_healthy(lab.host("m1"))
    fill(lab.host("m1"))
    return lab


@pytest.fixture(scope="module")
def escrow(tmp_path_factory):
    return Escrow(tmp_path_factory.mktemp("escrow"))


@pytest.fixture
def play(lab, playbook, escrow, tmp_path):
    """Run tasks on all hosts of the lab, as the group `managers`. Returns the value of `read` on each host."""

    def play(tasks, *, read="none", fails_with="", **variables):
        keep = {"text": "{{ (" + read + ") | to_json }}", "path": f"{tmp_path}/{{{{ inventory_hostname }}}}"}
        plays = [{"hosts": "managers", "gather_facts": False, "tasks": [*tasks, {"write_text": keep}]}]
        groups = {"managers": list(lab.hosts)}
        run = playbook(lab, plays, variables, escrow.args, not fails_with, groups=groups, env=ACTIONS)
        if fails_with:
            assert fails_with in failure_of(run), run.readable()
            return {}
        return {host: json.loads((tmp_path / name).read_text()) for name, host in lab.hosts.items()}

    return play


def test_info(lab, play):
    first = lab.host("m1")
    results = play(examples("swarm_info"), read="[swarm, remote]", manager_address=first.address)
    services = {service["ID"] for service in ask(first, "GET", "/services")}
    for host, (own, remote) in results.items():
        assert (own["node"]["id"], own["cluster"]["id"]) == (node_id(host), ask(host, "GET", "/swarm")["ID"])
        assert remote["node"]["id"] == node_id(first)
        assert {service["id"] for service in remote["services"]} == services


def test_quorum(lab, play):
    first = lab.host("m1")
    for name, zone in {"m1": "north", "m2": "south", "m3": "south"}.items():
        first.docker("node", "update", f"--label-add=zone={zone}", name)
    play(examples("swarm_quorum"), fails_with="south")
    first.docker("node", "update", "--label-add=zone=west", "m3")
    play(examples("swarm_quorum"))


def test_unlock_key(lab, play, escrow):
    play(examples("swarm_unlock_key"), **escrow.configuration)
    stored = [entry["key"] for entry in escrow.entries()]
    assert len(stored) == 2, "one key from autolock, and one from a single rotation"
    for host in lab.hosts.values():
        assert fitting_keys(host, stored) == [key_of(host)]


def test_unlock_after_a_restart_of_all_managers(lab, play, escrow):
    current = key_of(lab.host("m1"))
    (previous,) = {entry["key"] for entry in escrow.entries()} - {current}
    for host in lab.hosts.values():
        engine_off(host)
        engine_on(host)
        assert local(host)["LocalNodeState"] == "locked"
    play(examples("swarm_unlock"), vault_unlock_key=current, vault_previous_unlock_key=previous)
    for host in lab.hosts.values():
        wait_until_healthy(host)


def test_escrow(lab, play, escrow):
    before = {entry["key"] for entry in escrow.entries()}
    listed = play(examples("swarm_escrow"), read="escrow", vault_key_from_the_wiki=KEYS[0], **escrow.configuration)
    assert {entry["key"] for entry in escrow.entries()} == {*before, KEYS[0]}
    assert {entry["cluster_id"] for entry in escrow.entries()} == {ask(lab.host("m1"), "GET", "/swarm")["ID"]}
    assert [len(result["entries"]) for result in listed.values()] == [3, 3, 3]


def test_backup_stops_only_followers_and_one_at_a_time(lab, play):
    chief = lab.host(leader(lab.host("m1")))
    started = {host: engine_started(host) for host in lab.hosts.values()}
    running = []
    with repeated(lambda: running.append([engine_state(host) for host in started].count("active")), interval=0.3):
        results = play(examples("swarm_backup"), read="backup")
    assert min(running) == 2
    assert (leader(chief), managers(chief)) == (chief.name, set(lab.hosts))
    for host, result in results.items():
        assert result["checksum"] == host.run(["sha256sum", result["archive"]]).stdout.split()[0]
        methods = sorted(manifest_of(host, archive)["method"] for archive in archives(host))
        assert methods == (["hot"] if host is chief else ["cold", "hot"])
        assert (engine_started(host) == started[host]) == (host is chief)


def test_backup_info(lab, play):
    lab.host("m1").run("apt-get update")
    results = play(
        examples("swarm_backup_info"),
        read="[backups, test_restore, test_upgrade]",
        vault_swarm_unlock_keys=[key_of(lab.host("m1"))],
        new_engine_package="docker.io",
    )
    for host, (listed, restored, upgraded) in results.items():
        assert {archive["path"] for archive in listed["archives"] if archive["good"]} == set(archives(host))
        assert restored["archives"][0]["boot"]["engine_version"] == ask(host, "GET", "/version")["Version"]
        assert upgraded["archives"][0]["boot"]["engine_version"].startswith("28.5")


def test_recover_after_info_has_reported_the_loss(lab, play):
    survivor = lab.host("m1")
    before = identity(survivor)
    key = key_of(survivor)
    lost = {name: lab.host(name).address for name in ("m2", "m3")}
    for name in lost:
        lab.rm(name)
    wait_until(lambda: knows_of_loss(survivor), timeout=120, what="the loss of the quorum")
    play(examples("swarm_info"), fails_with="does not have a leader", manager_address=survivor.address)
    play(examples("swarm_recover"), lost_addresses=list(lost.values()), vault_swarm_unlock_key=key)
    assert (managers(survivor), identity(survivor)) == ({"m1"}, before)
    survivor.docker("node", "rm", "--force", *lost)


def test_backup_of_the_only_manager(lab, play):
    host = lab.host("m1")
    started = engine_started(host)
    before = archives(host)
    play(examples("swarm_backup"))
    assert {manifest_of(host, path)["method"] for path in archives(host) if path not in before} == {"cold", "hot"}
    assert engine_started(host) != started and managers(host) == {"m1"}


def test_restore(lab, play, tmp_path):
    """The examples are for different situations, so each gets its own."""
    check, move, replace = examples("swarm_restore")
    old = lab.host("m1")
    before = identity(old)
    key = key_of(old)
    archive = fetch(old, max(archives(old)), tmp_path)
    lab.rm("m1")
    give(archive, lab.add("m1", address=old.address), "swarm-archive.tar.gz")
    play([check], vault_swarm_unlock_key=key)
    assert local(lab.host("m1"))["LocalNodeState"] == "inactive"

    new = lab.add("m4")
    spare = lab.add("m5")
    lab.rm("m1")
    for host in (new, spare):
        give(archive, host, "swarm-archive.tar.gz")
    play([move], vault_swarm_unlock_key=key)
    assert (identity(new), local(new)["NodeAddr"]) == (with_new_tokens(before), new.address)
    assert local(spare)["LocalNodeState"] == "inactive"

    engine_off(new)
    new.run("tar -czf /root/swarm-backup.tar.gz /var/lib/docker/swarm")
    engine_on(new)
    unlock(new, key)
    wait_until_healthy(new)
    before = identity(new)
    new.docker("service", "rm", "web")
    play([replace], vault_swarm_unlock_key=key)
    assert identity(new) == with_new_tokens(before)
