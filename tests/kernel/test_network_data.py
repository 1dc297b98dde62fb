# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup and restore of NFS volumes. One guest is the server and the only node."""

from __future__ import annotations

from pathlib import Path

from helpers import guests, services
from helpers.data import Repository
from helpers.runner import Runner

from quorate_lab import engine_under_test
from quorate_lab.slots import borrowed_lab

_LABEL = "quorate.swarm.backup"
_LABELS = {
    "files": {_LABEL: "files", f"{_LABEL}.exclude": "*.log"},
    "live": {_LABEL: "live", f"{_LABEL}.exclude": "*.log", f"{_LABEL}.method": "live"},
    "dumped": {
        _LABEL: "dumped",
        f"{_LABEL}.dump": "cat /data/file",
        f"{_LABEL}.restore": "cat > /data/file",
        f"{_LABEL}.image": "false",
    },
}


def test_nfs_volumes_are_restored_while_the_engine_has_unmounted_them(runner: Runner, tmp_path: Path) -> None:
    repository = Repository(str(tmp_path / "repository"))
    with borrowed_lab(f"{engine_under_test()}+kernel") as lab:
        lab.up(managers=1, workers=0)
        host = lab.host("m1")
        services.export(host, str(lab.subnet))
        host.run(f"echo {host.address} nas >> /etc/hosts")
        for name, labels in _LABELS.items():
            host.run(f"cd /srv/export; mkdir {name}; echo saved | tee {name}/file {name}/x.log; chown -R 70 {name}")
            options = {"type": "nfs", "o": "addr=nas,nfsvers=4,rw,noatime", "device": f":/{name}"}
            volume = {"DriverConfig": {"Name": "local", "Options": options}}
            mount = {"Type": "volume", "Source": name, "Target": "/data", "VolumeOptions": volume}
            services.create(host, name, "exec sleep 1000000", role="manager", mounts=[mount], labels=labels)
        for name in _LABELS:
            services.container(host, name)

        without_image = {"swarm_accepted_findings": ["recovery_gap:dumped:image"]}
        guests.play(runner, lab, "backup_data", {**repository.variables(), **without_image})
        (point,) = repository.points()
        copies = {each["source"]: (each["method"], each["options"]) for each in repository.manifest(point)["copies"]}
        assert copies == {"files": ("pause", {}), "live": ("live", {}), "dumped": ("dump", {})}

        host.run("echo spoilt | tee /srv/export/*/file")
        request = {"restore_data": "all", "restore_data_network": True, "restore_data_confirmed": True}
        run = guests.play(runner, lab, "restore_data", {**repository.variables(), **request})
        for name in _LABELS:
            script = "cd /data; ls; cat file .quorate-swarm-*/file; stat -c %u:%a .; stat -c %a file"
            seen = host.docker("exec", services.container(host, name), "sh", "-c", script)
            assert seen.split() == ["file", "saved", "spoilt", "70:755", "644"]
            assert f"its previous data is in {name}:/.quorate-swarm-before-restore-" in run.stdout
        assert "quorate-swarm-network" not in host.run("cat /proc/mounts; ls /var/lib/docker").stdout
