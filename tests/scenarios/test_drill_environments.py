# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The drill on unusual hosts and with unusual swarms, and what its engine can see of the host."""

from __future__ import annotations

import json
import os
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from helpers.backup import ask, manifest_of, meanwhile
from helpers.restore import engine_off, engine_on, fetch, give, pack, unpack, with_manifest
from helpers.runner import RunModule, RunPlaybook

from quorate_lab import Host, Lab
from quorate_lab.cgroup import processes
from quorate_lab.process import wait_until

CA_PORT = 8888


@pytest.fixture(scope="module")
def lab(lab_factory: LabFactory) -> Lab:
    """Two managers, so that a drill has to force a new cluster, and a host without a swarm."""
    lab = lab_factory(2, 0, autolock=True)
    lab.add("spare")
    return lab


@pytest.fixture(scope="module")
def archive(lab: Lab, module: RunModule, tmp_path_factory: pytest.TempPathFactory) -> str:
    """The path of an archive on the spare host."""
    return give(fetch(lab.host("m1"), back_up(lab, module), tmp_path_factory.mktemp("archive")), lab.host("spare"))


def back_up(lab: Lab, module: RunModule) -> str:
    result = module(lab, "m1", "swarm_backup", method="hot")
    assert not result.get("failed"), result["msg"]
    return str(result["archive"])


def drill(lab: Lab, module: RunModule, archive: str, host: str = "spare") -> Any:
    result = module(lab, host, "swarm_backup_info", archive=archive, level="boot", unlock_keys=[lab.unlock_key])
    return result["archives"][0]


def configure(host: Host, settings: dict[str, Any]) -> None:
    engine_off(host)
    file = host.disk / "etc/docker/daemon.json"
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps((json.loads(file.read_text()) if file.exists() else {}) | settings))
    engine_on(host)


def private_root(host: Host) -> Path | None:
    """The root directory of a private engine that has been isolated, as this machine sees it."""
    for process in processes(host.machine.name):
        with suppress(OSError):
            if Path(f"/proc/{process}/cmdline").read_bytes().startswith(b"dockerd\0--config-file"):
                return Path(f"/proc/{process}/root")
    return None


def test_the_private_engine_sees_no_writable_mount_device_or_plugin(lab: Lab, module: RunModule, archive: str) -> None:
    spare = lab.host("spare")
    spare.run("mkdir -p '/srv/disk 1' /usr/lib/docker/plugins/storage && mount -t tmpfs tmpfs '/srv/disk 1'")
    places = ("srv", "srv/disk 1", "var/lib/docker", "proc/sys/kernel/hostname")
    assert all(os.access(spare.disk / place, os.W_OK) for place in places)
    with meanwhile(lambda: drill(lab, module, archive)) as result:
        wait_until(lambda: private_root(spare) is not None, timeout=120, what="the private engine")
        root = private_root(spare)
        assert root
        assert [place for place in places if not os.statvfs(root / place).f_flag & os.ST_RDONLY] == []
        assert sorted(os.listdir(root / "dev")) == ["full", "null", "random", "urandom", "zero"]
        assert os.listdir(root / "usr/lib/docker/plugins") == []
        assert result()["problem"] is None


def test_a_mount_that_stays_writable_stops_the_drill(lab: Lab, module: RunModule, archive: str) -> None:
    failing = lab.host("spare").disk / "usr/local/sbin/mount"
    failing.write_text('#!/bin/sh\ncase "$*" in *",ro /var/lib/docker") exit 32;; esac\nexec /usr/bin/mount "$@"\n')
    failing.chmod(0o755)
    try:
        assert "cannot make /var/lib/docker read-only" in drill(lab, module, archive)["problem"]
    finally:
        failing.unlink()


@pytest.mark.parametrize(
    "data_root", [f"/var/lib/docker/with space/{'long' * 25}", "/run/data"], ids=["long", "hidden"]
)
def test_any_data_root(lab: Lab, module: RunModule, archive: str, data_root: str) -> None:
    spare = lab.host("spare")
    configure(spare, {"data-root": data_root, "storage-driver": "vfs"})
    assert ask(spare, "GET", "/info")["DockerRootDir"] == data_root
    assert drill(lab, module, archive)["problem"] is None
    assert "drill" not in spare.run(["ls", "-A", data_root]).stdout


def test_an_external_ca(lab: Lab, module: RunModule) -> None:
    """Swarm only needs a TLS handshake with the CA until it has a certificate to sign."""
    manager = lab.host("m1")
    manager.run(
        "cd /root && openssl ecparam -name prime256v1 -genkey -noout -out ca.key && "
        "openssl req -x509 -key ca.key -days 1000 -subj /CN=site -addext subjectAltName=IP:127.0.0.1 -out ca.crt && "
        f"systemd-run openssl s_server -www -accept 127.0.0.1:{CA_PORT} -cert /root/ca.crt -key /root/ca.key && "
        "docker swarm ca --rotate --quiet --ca-cert ca.crt --ca-key ca.key && "
        f"docker swarm ca --rotate --detach --ca-cert ca.crt --external-ca protocol=cfssl,url=https://127.0.0.1:{CA_PORT}"
    )
    found = drill(lab, module, back_up(lab, module), "m1")
    assert found["problem"] is None
    assert found["boot"]["key"] == "proven"
    assert "continue without the external CA" in [step["step"] for step in found["boot"]["steps"]]
    assert "external CA" in " ".join(found["warnings"])


def test_a_plugin_service_and_a_cluster_volume(
    lab_factory: LabFactory, module: RunModule, playbook: RunPlaybook, tmp_path: Path
) -> None:
    lab = lab_factory(1, 0, engine="28.5", form_swarm=False)
    manager = lab.host("m1")
    configure(manager, {"experimental": True})
    lab.form_swarm(autolock=False, addresses={})
    task = {
        "Runtime": "plugin",
        "PluginSpec": {"Name": "storage", "Remote": "localhost/storage"},
        "Placement": {"Constraints": ["node.labels.storage==yes"]},
    }
    ask(manager, "POST", "/services/create", {"Name": "plug", "TaskTemplate": task, "Mode": {"Global": {}}})
    manager.docker("volume", "create", "--driver", "storage", "--type", "mount", "uploads")

    archive = back_up(lab, module)
    inventory = manifest_of(manager, archive)["inventory"]
    assert [entry["name"] for kind in ("services", "volumes") for entry in inventory[kind]] == ["plug", "uploads"]
    run = playbook(
        lab, "verify_backup", {"swarm_archive": archive, "verify_backup_host": "m1", "verify_backup_level": "boot"}
    )
    assert "1 service," in run.stdout
    assert (
        "Warning: the archive has the definitions of these cluster volumes, but not their data: uploads" in run.stdout
    )

    members = unpack(fetch(manager, archive, tmp_path))
    lost = {"id": "lost1", "name": "media"}
    pack(with_manifest(members, lambda manifest: manifest["inventory"]["volumes"].append(lost)), tmp_path / "other")
    result = module(lab, "m1", "swarm_backup_info", archive=give(tmp_path / "other", manager), level="raft")
    assert "the cluster volume media (lost1) is missing" in result["archives"][0]["problem"]


def test_an_engine_that_is_unpacked_into_the_folder(lab_factory: LabFactory, module: RunModule) -> None:
    lab = lab_factory(1, 0, engine="26.1")
    lab.host("m1").run("apt-get update")
    options = {"archive": back_up(lab, module), "level": "boot", "engine_packages": ["docker.io"]}
    (found,) = module(lab, "m1", "swarm_backup_info", **options)["archives"]
    assert found["problem"] is None
    assert found["boot"]["engine_version"].startswith("28.5")
