# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each engine gets the image of its own architecture. Debian's i386 build of dockerd stands in for arm64.

Both images can run on both engines, so each has its architecture in /architecture, which the restore command records.
"""

from __future__ import annotations

import json
import platform

import pytest
from helpers import markers, registry
from helpers.markers import Site

from quorate_lab import image, state
from quorate_lab.process import execute

pytestmark = pytest.mark.skipif(platform.machine() != "x86_64", reason="needs a processor that runs i386 programs")

IMAGE = f"{registry.ADDRESS}/db:1"
RESTORE = ("restore", "swarm_recovery_point=latest", "restore_confirmed=true")
VERIFY = ("verify_backup", "verify_backup_host=m1")


def install_386_engine(host):
    tree = image.unpacked_tree(state.home(), "forky", "docker.io", "i386")
    files = ("usr/sbin/dockerd", "usr/lib/ld-linux.so.2", "usr/lib/i386-linux-gnu")
    execute(["tar", "-C", str(tree), "-cf", str(host.docker_directory / "engine.tar"), *files])
    settings = json.loads(host.run("cat /etc/docker/daemon.json", check=False).stdout or "{}")
    settings["seccomp-profile"] = "unconfined"  # its default profile would kill the lab's busybox
    host.run("mkdir -p /etc/docker && cat >/etc/docker/daemon.json", input=json.dumps(settings))
    host.run("tar -C / -xf /var/lib/docker/engine.tar && systemctl restart docker")
    assert host.api("GET", "/version")[1]["Arch"] == "386"


def publish(host):
    """Push an index of two images, and leave none of them on the host."""
    names = []
    for architecture in ("amd64", "386"):
        name = f"{IMAGE}-{architecture}"
        host.docker("run", "--name=build", "busybox", "sh", "-c", f"echo {architecture} >/architecture")
        host.run(f"docker export build | docker import --platform=linux/{architecture} - {name}")
        host.run(f"docker push {name} && docker rmi {name} && docker rm build")
        names.append(name)
    host.docker("manifest", "create", "--insecure", IMAGE, *names)
    return f"{IMAGE}@{host.docker('manifest', 'push', '--insecure', IMAGE).split()[-1]}"


def deploy(manager, host, reference):
    """Create a database on a host. Its check passes only in the image for 386."""
    options = (
        f"--constraint=node.hostname=={host.run('hostname').stdout.strip()}",
        "--label=quorate.swarm.backup.dump=cat /data/id",
        "--label=quorate.swarm.backup.restore=cat >/data/id; cp /architecture /data/restorer",
        "--label=quorate.swarm.backup.check=grep -x 386 /architecture",
    )
    markers.create(manager, f"db_{host.name}", f"db_{host.name}", *options, image=reference)


def replace_hosts(lab):
    """Replace every host with a blank one. The new m1 has the engine for 386."""
    for host in list(lab.hosts.values()):
        lab.rm(host.name)
        lab.add(host.name, address=host.address)
    install_386_engine(lab.hosts["m1"])
    return lab.hosts["m1"]


def architectures(lab, tasks):
    """By host, the architecture of the image of its task, and of the one that has restored its dump."""
    return {
        task.host: lab.hosts[task.host].docker("exec", task.container, "cat", "/architecture", "/data/restorer").split()
        for task in tasks.values()
    }


@pytest.mark.parametrize("kind", ["28.5+containerd", "28.5"])
def test_hosts_that_swap_architectures_get_their_images_without_the_registry(lab_factory, playbook, tmp_path, kind):
    with lab_factory(1, 1, engine=kind) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        manager = lab.hosts["m1"]
        worker = lab.hosts["w1"]
        install_386_engine(worker)
        with registry.serving(manager, tmp_path), registry.serving(worker, tmp_path):
            pinned = publish(manager)
            for host in (manager, worker):
                deploy(manager, host, pinned if "containerd" in kind else IMAGE)  # the classic store drops a digest
            before = markers.identities(markers.tasks(lab, 2))
        site.run("backup_data")
        replace_hosts(lab)

        site.run(*RESTORE)
        tasks = markers.tasks(lab, 2)
        assert markers.identities(tasks) == before
        assert architectures(lab, tasks) == {"m1": ["386", "386"], "w1": ["amd64", "amd64"]}


@pytest.mark.parametrize("kind", ["28.5+containerd", "28.5"])
def test_a_host_of_an_architecture_that_was_not_saved_needs_the_registry(lab_factory, playbook, tmp_path, kind):
    with lab_factory(1, 0, engine=kind) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        host = lab.hosts["m1"]
        with registry.serving(host, tmp_path):
            deploy(host, host, publish(host))
            before = markers.identities(markers.tasks(lab, 1))
        site.run("backup_data")
        fresh = replace_hosts(lab)
        images = fresh.docker("images", "--all", "--quiet")

        plan = " ".join(site.run(*RESTORE[:2], check_rc=False).readable().split())
        assert "the architecture changes from amd64 to 386" in plan
        assert "was saved for amd64, but this engine needs 386" in plan
        with registry.serving(fresh, tmp_path):
            site.run(*VERIFY)
            assert fresh.docker("images", "--all", "--quiet") == images
            site.run(*RESTORE)
            tasks = markers.tasks(lab, 1)
        assert markers.identities(tasks) == before
        assert architectures(lab, tasks) == {"m1": ["386", "386"]}
