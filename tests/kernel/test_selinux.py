# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restored and moved files keep their labels while SELinux is enforcing."""

from __future__ import annotations

from helpers import guests, services
from helpers.data import Repository

from quorate_lab import engine_under_test
from quorate_lab.slots import borrowed_lab

_BACKUP = "quorate.swarm.backup"
_METHODS = {
    "paused": {},
    "dumped": {
        f"{_BACKUP}.dump": "cat /data/file",
        f"{_BACKUP}.restore": "cat > /data/file",
        f"{_BACKUP}.image": "false",
    },
}
_SHARED, _OTHER = "container_file_t", "public_content_t"
_EXPECTED = {
    "paused": _SHARED,
    "paused/file": _SHARED,
    "paused/page": _OTHER,
    "dumped": _SHARED,
    "dumped/file": _SHARED,
}


def types_on(host):
    printed = host.run(f"cd /srv/app; stat -c %C {' '.join(_EXPECTED)}").stdout
    return dict(zip(_EXPECTED, (label.split(":")[2] for label in printed.split()), strict=True))


def test_labels_survive_a_restore_and_a_move(runner, tmp_path):
    site = {
        **Repository(str(tmp_path / "repository")).variables(),
        "swarm_accepted_findings": ["recovery_gap:dumped:image"],
    }
    with borrowed_lab(f"{engine_under_test()}+kernel+selinux") as lab:

        def play(name, **variables):
            guests.play(runner, lab, name, {**site, **variables})

        lab.up(managers=1, workers=1)
        manager = lab.host("m1")
        worker = lab.host("w1")
        for host in (manager, worker):
            host.run("chcon -t bin_t /usr/sbin/runc")  # it would enter a confined domain of its own
        worker.run(f"""set -e; mkdir -p /srv/app/paused /srv/app/dumped; cd /srv/app
            echo saved | tee paused/file paused/page dumped/file; chcon -R -t {_SHARED} *; chcon -t {_OTHER} paused/page""")
        for name, labels in _METHODS.items():
            mount = {"Type": "bind", "Source": f"/srv/app/{name}", "Target": "/data"}
            services.create(manager, name, "exec sleep 1d", pin="w1", mounts=[mount], labels=labels)
        for name in _METHODS:
            services.container(worker, name)
        assert types_on(worker) == _EXPECTED
        # From here on, sshd may not forward to the engine's socket, so the lab has no API.
        for host in (manager, worker):
            host.run("restorecon -R /root /etc/hostname /etc/machine-id")  # written before the policy was loaded
            assert host.run("setsebool sshd_port_forwarding on; setenforce 1; getenforce").stdout == "Enforcing\n"

        play("backup_data")
        worker.run("rm /srv/app/*/file")
        play("restore_data", restore_data="all", restore_data_confirmed=True)
        assert types_on(worker) == _EXPECTED
        play(
            "move_data",
            move_data="service/paused",
            move_data_target="m1",
            move_data_bind_mounts=True,
            move_data_confirmed=True,
        )
        listing = "cd /srv/app/paused; stat -c %C . file page | cut -d: -f3"
        assert manager.run(listing).stdout.split() == [_SHARED, _SHARED, _OTHER]
