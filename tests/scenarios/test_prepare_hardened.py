# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""prepare on a host with a narrow secure_path, an old restic and an sshd that forwards nothing."""

from __future__ import annotations

import re
import tarfile

from helpers.data import Repository, failure_of, programs_of, wrapped

HARDEN = """set -e
useradd -m admin; cp -r /root/.ssh /home/admin; chown -R admin /home/admin; echo 127.0.1.1 m1 >>/etc/hosts
printf 'admin ALL=(ALL) NOPASSWD: ALL\\nDefaults secure_path=/sbin:/bin:/usr/sbin:/usr/bin\\n' >/etc/sudoers.d/admin
printf '#!/bin/sh\\necho restic 0.12.1\\n' >/usr/bin/restic
echo DisableForwarding yes >>/etc/ssh/sshd_config; systemctl reload ssh
docker run --rm -v notes:/data busybox sh -c 'date >/data/note'
"""


def test_following_its_advice_leads_to_a_backup(lab_factory, playbook, tmp_path):
    lab = lab_factory(managers=1, workers=0)
    host, binary = lab.host("m1"), tmp_path / "restic"
    binary.write_bytes((host.disk / "usr/bin/restic").read_bytes())
    host.run(HARDEN)
    site = {"swarm_data_repository": str(tmp_path / "data"), "ansible_user": "admin"}
    refusal = failure_of(playbook(lab, "prepare", {**site, "prepare_restic": str(binary)}, check_rc=False))
    assert (host.disk / "usr/local/bin/restic").read_bytes() == binary.read_bytes()
    host.run(["su", "admin", "-c", re.search(r"printf .*? sudo sshd -t", refusal)[0]])
    host.run("systemctl reload ssh")
    assert "no data repository yet" in playbook(lab, "prepare", site).stdout and not (tmp_path / "data").exists()
    assert "volume notes of m1" in playbook(lab, "backup_data", site).stdout
    assert "restic reaches the data repository" in playbook(lab, "prepare", site).stdout


def test_it_approves_no_repository_that_the_backup_could_not_use(lab_factory, playbook, tmp_path):
    lab = lab_factory(managers=1, workers=0)

    def refusal(repository):
        return failure_of(playbook(lab, "prepare", {"swarm_data_repository": repository}, check_rc=False))

    unshared = Repository(f"local:{tmp_path}/share")
    setting = unshared.variables()["swarm_data_repository"]
    assert "initialize" in refusal({**setting, "initialize": False})
    lab.host("m1").run("docker run --rm -v notes:/data busybox touch /data/a")
    playbook(lab, "backup_data", unshared.variables())
    direct = {**setting, "node_repository": unshared.location}
    assert "the controller finds the store of this node there, but the node does not" in refusal(direct)
    (tmp_path / "file").touch()
    assert "can write" in refusal(str(tmp_path / "file/data"))


def test_what_the_login_shell_prints_does_not_spoil_the_archive(lab_factory, playbook, tmp_path):
    lab = lab_factory(managers=1, workers=0)
    host, repository = lab.host("m1"), Repository(str(tmp_path / "data"))
    host.run("sed -i '1i echo Authorized use only' /root/.bashrc; docker run --rm -v notes:/data busybox touch /data/a")
    site = repository.variables()
    playbook(lab, "backup_data", site)
    repository.restic("points", "restore", f"--target={tmp_path}/point", repository.points()[0].snapshot)
    (archive,) = tmp_path.glob("point/*.tar.gz")
    with tarfile.open(archive) as state:
        assert "swarm/certificates/swarm-node.crt" in state.getnames()

    with wrapped(programs_of(host), "dd", 'case $1 in if=*) $real "$@" | head -c 100; exit;; esac'):
        assert "arrived with another SHA-256" in failure_of(playbook(lab, "backup_data", site, check_rc=False))
    assert [point.is_complete for point in repository.points()] == [True, False]
