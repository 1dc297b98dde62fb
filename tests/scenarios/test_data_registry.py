# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Images come back after the loss of the host: from a registry inside the swarm, or from the recovery point."""

from __future__ import annotations

import time

from helpers import markers
from helpers.markers import Site
from helpers.registry import build, registry_tree

from quorate_lab.process import execute, wait_until

IMAGE = "127.0.0.1:5000/app:1"
CONFIGURATION = "{version: 0.1, storage: {filesystem: {rootdirectory: /data}}, http: {addr: '127.0.0.1:5000'}}"


def import_registry(host):
    """Debian's registry, with the libraries that it needs."""
    tree = registry_tree()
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


def forecasts(backup):
    services = backup.stats["quorate_backup_data"]["swarms"][0]["readiness"]["services"]
    return {service["name"]: service for service in services}


def push(host, name):
    wait_until(lambda: "digest:" in host.docker("push", name, check=False), timeout=60, what="a push", interval=1)


def test_the_registry_comes_back_first_and_serves_the_image(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site, host = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"]
        import_registry(host)
        labels = ("--label=quorate.swarm.backup=true", "--label=quorate.swarm.backup.image=true")
        options = ("--detach", "--no-resolve-image", "--network=host", "--mount=source=registry,target=/data")
        host.docker("service", "create", "--name=registry", *options, *labels, "lab-registry")
        host.docker("tag", "busybox", IMAGE)
        push(host, IMAGE)
        pinned = host.docker("inspect", "--format={{index .RepoDigests 0}}", IMAGE)
        host.run("head -c 70000000 /dev/zero >/var/lib/docker/volumes/registry/_data/large")
        markers.create(host, "app", "app", "--restart-max-attempts=3", "--restart-delay=5s", image=pinned)
        before = markers.identities(markers.tasks(lab, 1))

        backup = site.run("backup_data", env=markers.STATS)
        forecast = forecasts(backup)["app"]
        assert forecast["outcome"] == "returns" and "127.0.0.1:5000" in str(forecast["dependencies"])
        lab.rm("m1")
        fresh = lab.add("m1", address=host.address)
        began = time.monotonic()
        site.run("restore", "swarm_recovery_point=latest", "restore_confirmed=true", "swarm_wait_timeout=400")
        assert time.monotonic() - began < 400

        assert markers.identities(markers.tasks(lab, 1)) == before
        assert pinned in fresh.docker("service", "inspect", "app")
        assert markers.empty_starts([fresh]) == []
        assert not [spec for spec in markers.specs(fresh).values() if "parked" in spec or "hold" in spec]


def test_the_containerd_store_gets_its_saved_images_back_without_a_registry(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0, engine="28.5+containerd") as lab:
        site = Site(lab, playbook, tmp_path / "points")
        host = lab.hosts["m1"]
        import_registry(host)
        host.docker("run", "--detach", "--network=host", "lab-registry")
        for name in ("one", "two"):  # two digests of one tag
            digest = build(host, IMAGE, f"touch /{name}")
            push(host, IMAGE)
            host.docker("pull", f"{IMAGE}@{digest}")
            markers.create(host, name, name, "--label=quorate.swarm.backup.image=true", image=f"{IMAGE}@{digest}")
        large = build(host, "built:1", "head -c 70000000 /dev/urandom >/large")
        markers.create(host, "built", "built", image="built:1")
        before = markers.identities(markers.tasks(lab, 3))
        build(host, "declined:1", "touch /declined")
        pushed = build(host, "127.0.0.1:5000/pushed:1", "touch /pushed")
        push(host, "127.0.0.1:5000/pushed:1")
        host.run("mkdir /srv/lost")
        for name, option, reference in (
            ("declined", "--label=quorate.swarm.backup.image=false", "declined:1"),
            ("bound", "--mount=type=bind,source=/srv/lost,target=/lost", "built:1"),
            ("pushed", "--replicas=0", "127.0.0.1:5000/pushed:1"),
        ):
            host.docker(
                "service", "create", "--quiet", "--no-resolve-image", f"--name={name}", option, reference, "sleep", "1d"
            )

        settings = ("swarm_shared_volumes=/srv/lost", "swarm_accepted_findings=recovery_gap:declined:image")
        site.run("backup_data", *settings)
        backup = site.run("backup_data", *settings, env=markers.STATS)
        exports = host.docker(
            "events", "--since=1h", "--until=0s", "--filter=event=save", "--format={{.Actor.ID}}"
        ).split()
        assert (exports.count(large), exports.count(pushed)) == (1, 0)
        assert [forecasts(backup)[name]["outcome"] for name in ("built", "declined")] == ["returns", "will not return"]

        lab.rm("m1")
        lab.add("m1", address=host.address)
        began = time.monotonic()
        run = site.run(
            "restore", "swarm_recovery_point=latest", "restore_confirmed=true", "swarm_wait_timeout=300", check_rc=False
        )
        assert time.monotonic() - began < 300
        assert "image declined:1 came from no registry" in run.stdout
        assert all(f"FAILED service_below_replicas ({name})" in run.stdout for name in ("declined", "bound"))
        assert markers.identities(markers.tasks(lab, 3)) == before
