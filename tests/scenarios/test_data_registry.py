# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An application whose image is served by a registry inside the swarm comes back after the loss of the host."""

from __future__ import annotations

from helpers import markers
from helpers.markers import Site

from quorate_lab import image, state
from quorate_lab.process import execute, wait_until

IMAGE = "127.0.0.1:5000/app:1"
CONFIGURATION = "{version: 0.1, storage: {filesystem: {rootdirectory: /data}}, http: {addr: '127.0.0.1:5000'}}"


def import_registry(host):
    """Debian's registry, with the libraries that it needs."""
    tree = image.plain_tree(state.home(), "registry", "bookworm", ("docker-registry",))
    root = host.docker_directory / "registry-root"
    root.mkdir()
    libraries = [
        word
        for word in execute(["chroot", str(tree), "ldd", "/usr/bin/docker-registry"]).stdout.split()
        if word[0] == "/"
    ]
    for path in ("/usr/bin/docker-registry", *libraries):
        (root / path[1:]).parent.mkdir(parents=True, exist_ok=True)
        (root / path[1:]).write_bytes(_read_in(tree, path))
        (root / path[1:]).chmod(0o755)
    (root / "config.yml").write_text(CONFIGURATION)
    command = 'CMD ["/usr/bin/docker-registry", "serve", "/config.yml"]'
    host.run(f"tar -C /var/lib/docker/registry-root -c . | docker import --change '{command}' - lab-registry:latest")


def _read_in(tree, path):
    return (tree / execute(["chroot", str(tree), "realpath", path]).stdout.strip()[1:]).read_bytes()


def test_the_registry_comes_back_first_and_serves_the_image(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site, host = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"]
        import_registry(host)
        labels = ("--label=quorate.swarm.backup=true", "--label=quorate.swarm.backup.image=true")
        options = ("--detach", "--no-resolve-image", "--network=host", "--mount=source=registry,target=/data")
        host.docker("service", "create", "--name=registry", *options, *labels, "lab-registry")
        host.docker("tag", "busybox", IMAGE)
        wait_until(lambda: "digest:" in host.docker("push", IMAGE, check=False), timeout=60, what="a push", interval=1)
        pinned = host.docker("inspect", "--format={{index .RepoDigests 0}}", IMAGE)
        markers.create(host, "app", "app", image=pinned)
        before = markers.identities(markers.tasks(lab, 1))

        backup = site.run("backup_data")
        assert "(app): its registry is in this swarm" in backup.stdout
        lab.rm("m1")
        fresh = lab.add("m1", address=host.address)
        site.run("restore", "swarm_recovery_point=latest", "restore_confirmed=true")

        assert markers.identities(markers.tasks(lab, 1)) == before
        assert pinned in fresh.docker("service", "inspect", "app")
        assert markers.empty_starts([fresh]) == []
        assert not [spec for spec in markers.specs(fresh).values() if "parked" in spec or "hold" in spec]
