# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Damages the swarm state of lab hosts, and checks a swarm after its repair."""

from __future__ import annotations

import contextlib
import functools
import os
import struct
import sys
import time
from dataclasses import dataclass
from pathlib import Path

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

from .backup import ask, create_service, wait_until_healthy
from .restore import identity, local
from .runner import collections_path

with contextlib.suppress(AssertionError):  # the benchmarks have put the collection on the path themselves
    sys.path.extend(collections_path().split(":"))

from ansible_collections.quorate.swarm.plugins.module_utils.state import certificates, facts, node_keys

SECRET_VALUE = "not for everybody"
CERTIFICATE = "certificates/swarm-node.crt"
SEGMENT_SIZE = 64_000_000
ENTRY = 2


def state(host: Host) -> Path:
    return host.docker_directory / "swarm"


def segments(directory: Path) -> list[Path]:
    return sorted((directory / "raft/wal-v3-encrypted").glob("*.wal"))


def entry_frames(segment: Path) -> list[tuple[int, int]]:
    """Offset and length of each frame that holds a log entry."""
    found, offset, data = [], 0, segment.read_bytes()
    while offset + 8 <= len(data) and (length := struct.unpack_from("<Q", data, offset)[0] & (1 << 56) - 1):
        if data[offset + 9] == ENTRY:
            found.append((offset, length))
        offset += 8 + length + -length % 8
    return found


def overwrite(path: Path, offset: int, data: bytes) -> None:
    with path.open("r+b") as file:
        file.seek(offset)
        file.write(data)


def garble_entry(host: Host, number: int) -> None:
    segment = segments(state(host))[-1]
    offset, length = entry_frames(segment)[number]
    overwrite(segment, offset + 8 + length - 40, b"garbled!")


def tear_tail(host: Host) -> None:
    """As a full disk leaves it: the file ends inside the last entry."""
    segment = segments(state(host))[-1]
    offset, length = entry_frames(segment)[-1]
    os.truncate(segment, offset + length // 2)


def write_snapshot(host: Host) -> None:
    before = set(state(host).glob("raft/snap*/*.snap"))
    host.docker("swarm", "update", "--snapshot-interval", "1")
    host.docker("swarm", "update", "--snapshot-interval", "10000")
    wait_until(lambda: set(state(host).glob("raft/snap*/*.snap")) - before, timeout=30, what="a snapshot")


def garble_snapshot(host: Host) -> None:
    snapshot = max(state(host).glob("raft/snap*/*.snap"))
    overwrite(snapshot, snapshot.stat().st_size // 2, b"garbled!")


def zero_task_database(host: Host) -> None:
    path = state(host) / "worker/tasks.db"
    overwrite(path, 2 * 4096, bytes(path.stat().st_size - 2 * 4096))


def inflate_task_database(host: Host) -> None:
    os.truncate(state(host) / "worker/tasks.db", 3 << 30)


def empty_state_files(host: Host) -> None:
    for name in ("state.json", "docker-state.json"):
        (state(host) / name).write_bytes(b"")


def remove_state_files(host: Host) -> None:
    for name in ("state.json", "docker-state.json"):
        (state(host) / name).unlink()


def remove_certificates(host: Host) -> None:
    for name in (CERTIFICATE, "certificates/swarm-root-ca.crt"):
        (state(host) / name).unlink()


def expire_certificate(host: Host, manager: Host | None = None) -> None:
    """All lab hosts share one clock, so the certificate is replaced by one that the swarm's CA issued 91 days ago."""
    key = node_keys.parse_unlock_key(host.lab.unlock_key) if host.lab.unlock_key else None
    cluster = facts.read_state(state(manager or host), unlock_key=key, decode=True).contents.cluster
    path, authority = state(host) / CERTIFICATE, {"ca_certificate": cluster.root_ca_certificate}
    path.write_bytes(
        certificates.reissue(path.read_bytes(), **authority, ca_key=cluster.root_ca_key, now=time.time() - 91 * 86400)
    )


def try_to_start(host: Host) -> None:
    """Start the engine as a boot would, and unlock it. Either may fail."""
    host.run("systemctl reset-failed; systemctl start docker.service", check=False)
    if host.lab.unlock_key:
        host.run(["timeout", "5", "docker", "swarm", "unlock"], input=f"{host.lab.unlock_key}\n", check=False)


def keys(lab: Lab) -> dict[str, list[str]]:
    return {"swarm_unlock_keys": [lab.unlock_key]} if lab.unlock_key else {}


def config_names(manager: Host) -> set[str]:
    return {config["Spec"]["Name"] for config in ask(manager, "GET", "/configs")}


def create_config(manager: Host, name: str) -> None:
    ask(manager, "POST", "/configs/create", {"Name": name, "Data": "eA=="})


def in_task(host: Host, service: str, command: str) -> str:
    """The output of a command in a running task of a service on this host; empty if there is none."""
    container = f"$(docker ps -q -f name={service} -f status=running | head -1)"
    return host.run(f"docker exec {container} sh -c '{command}'", check=False).stdout.strip()


@dataclass
class Application:
    """A service that reads a secret and keeps data in a local volume, with what Docker said before the damage."""

    manager: Host
    home: Host
    identity: dict
    node_ids: dict[str, str]

    @classmethod
    def deploy(cls, manager: Host, home: Host | None = None, *options: str) -> Application:
        home = home or manager
        manager.run(["docker", "secret", "create", "password", "-"], input=SECRET_VALUE)
        others = [node["ID"] for node in ask(manager, "GET", "/nodes") if node["Description"]["Hostname"] != home.name]
        for node in others:
            manager.docker("node", "update", "--availability", "pause", node)
        mount = ("--mount", "src=data,dst=/data", "--restart-delay", "1s")
        create_service(manager, "app", "--secret", "password", *mount, *options, grace="0s")
        for node in others:
            manager.docker("node", "update", "--availability", "active", node)
        assert in_task(home, "app", "echo rows >/data/table; sync; cat /data/table") == "rows"
        for number in range(3):  # so that a lost tail is none of the above
            manager.docker("node", "update", "--label-add", f"padding={number}", manager.name)
        members = [host for host in manager.lab.hosts.values() if local(host)["NodeID"]]
        return cls(manager, home, identity(manager), {host.name: local(host)["NodeID"] for host in members})

    def check(self, *, new_nodes: tuple[str, ...] = (), manager: Host | None = None) -> None:
        manager, hosts = manager or self.manager, self.manager.lab.hosts
        wait_until_healthy(manager)
        assert identity(manager) == self.identity
        changed = {name for name, node in self.node_ids.items() if local(hosts[name])["NodeID"] != node}
        assert changed == set(new_nodes)
        read = functools.partial(in_task, self.home, "app", "cat /run/secrets/password /data/table")
        wait_until(lambda: read() == f"{SECRET_VALUE}rows", timeout=90, what="the application on its data", interval=1)
        for name in self.node_ids.keys() - {self.home.name}:
            assert "data" not in hosts[name].docker("volume", "ls", "-q").split(), f"a task started empty on {name}"


def check_second_manager(manager: Host, second: Host) -> None:
    """Another manager joins, and a write through it arrives at the first."""
    token = ask(manager, "GET", "/swarm")["JoinTokens"]["Manager"]
    request = {"JoinToken": token, "RemoteAddrs": [manager.address], "ListenAddr": "0.0.0.0:2377"}
    ask(second, "POST", "/swarm/join", {**request, "AdvertiseAddr": second.address})
    wait_until_healthy(second)
    create_config(second, "written-afterwards")
    assert "written-afterwards" in config_names(manager)
