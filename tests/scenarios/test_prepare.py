# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The first run on a one-node swarm without the Python libraries. Packages and wheels come from local directories."""

from __future__ import annotations

import fcntl
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from quorate_lab import image

LIBRARIES = ["python3-crc32c", "python3-cryptography", "python3-dnspython", "python3-docker", "python3-nacl"]
ENVIRONMENT = "/opt/quorate-swarm/python3.11"


@pytest.fixture
def lab(lab_factory):
    """Debian 12, like this machine, whose apt therefore has the right packages."""
    with lab_factory(managers=1, workers=0, engine="20.10") as lab:
        host = lab.host("m1")
        host.run(["dpkg", "--purge", *LIBRARIES, "age"])
        host.docker("run", "--detach", "--name=plain", "--network=none", "busybox:latest", "sleep", "100000")
        yield lab


def offer_packages(host, names):
    """Give the host an apt source with these packages, and with the dependencies that it lacks."""
    cache = host.docker_directory / "offered"
    (cache / "partial").mkdir(parents=True)
    (cache / "status").write_text(host.run("cat /var/lib/dpkg/status").stdout)
    settings = [f"Dir::State::status={cache}/status", f"Dir::Cache::archives={cache}", "Dir::Cache::pkgcache="]
    download = ["apt-get", "install", "-qq", "--download-only", "--no-install-recommends"]
    subprocess.run([*download, *(f"--option={setting}" for setting in settings), *names], check=True)
    image.write_apt_index(cache)
    host.run("mv /var/lib/docker/offered /srv; echo 'deb [trusted=yes] file:/srv/offered ./' > /etc/apt/sources.list")


def pip(host, command, destination, *requirements):
    """Download or install wheels for the host's Python into one of its directories."""
    option = "--dest" if command == "download" else "--target"
    options = ["--quiet", "--only-binary=:all:", "--python-version=3.11", f"{option}={host.docker_directory}/pip"]
    subprocess.run([sys.executable, "-m", "pip", command, *options, *requirements], check=True)
    host.run(f"mkdir -p {destination}; mv /var/lib/docker/pip/* {destination}")


def processes(host):
    """The process IDs of the engine and of the container."""
    return host.run("pidof dockerd; docker inspect --format '{{.State.Pid}} {{.State.Running}}' plain").stdout


def assert_backup_works(lab, playbook, module):
    playbook(lab, "backup")
    (archive,) = lab.host("m1").run("ls /var/backups/quorate-swarm/*.tar.gz").stdout.split()
    (verified,) = module(lab, "m1", "swarm_backup_info", archive=archive, level="raft")["archives"]
    assert verified["good"], verified


def test_apt_then_backup(lab, playbook, module):
    host = lab.host("m1")
    before = processes(host)
    offer_packages(host, [*LIBRARIES, "age"])
    refused = playbook(lab, "backup", check_rc=False)
    assert refused.rc != 0
    assert (
        "python3-docker, python3-cryptography, python3-nacl, python3-crc32c by running the playbook quorate.swarm.prepare"
        in refused.stdout
    )

    predicted = playbook(lab, "prepare", args=["--check"])
    assert f"m1: would install {', '.join(LIBRARIES)}" in predicted.stdout
    assert host.run("python3 -c 'import nacl'", check=False).returncode == 1

    # A wrapper records the exit status of the real apt-get, so that the lock is held until apt has failed on it.
    wrapper, statuses = host.disk / "usr/local/sbin/apt-get", host.disk / "run/apt-statuses"
    wrapper.write_text('#!/bin/sh\n/usr/bin/apt-get "$@"; status=$?; echo $status >> /run/apt-statuses; exit $status\n')
    wrapper.chmod(0o755)
    with ThreadPoolExecutor() as pool, (host.disk / "var/lib/apt/lists/lock").open("w") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        run = pool.submit(playbook, lab, "prepare", args=["-e", "prepare_programs=age"])
        while not statuses.exists() and not run.done():
            time.sleep(0.2)
    assert f"m1: installed age, {', '.join(LIBRARIES)}" in run.result().stdout
    host.run("python3 -c 'import crc32c, dns.query'")
    assert statuses.read_text().split()[0] == "100"
    assert "lists may be outdated" not in run.result().stdout + run.result().stderr

    assert module(lab, "m1", "swarm_requirements", programs=["age"])["changed"] is False
    assert_backup_works(lab, playbook, module)
    assert not (host.disk / "opt/quorate-swarm").exists()
    assert processes(host) == before


def test_virtual_environment_then_backup(lab, playbook, module):
    """The repository lacks the libraries, and pip has left an SDK that does not fit requests."""
    host = lab.host("m1")
    before = processes(host)
    offer_packages(host, ["python3.11-venv"])
    pip(host, "install", "/usr/local/lib/python3.11/dist-packages", "docker==6.1.3", "requests==2.32.3")
    pip(host, "download", "/srv/wheels", "docker<8", "cryptography<51", "pynacl<2", "crc32c<3")

    run = playbook(lab, "prepare", args=["-e", "prepare_wheels=/srv/wheels"])
    assert f"m1: installed python3.11-venv; installed the Python libraries into {ENVIRONMENT}" in run.stdout
    assert "the Docker SDK for Python is broken" in run.stdout
    assert "dnspython could not be installed: pip found no wheel" in run.stdout
    assert host.run(r"find /opt/quorate-swarm ! -type l \( ! -user root -o -perm /022 \)").stdout == ""
    assert module(lab, "m1", "swarm_requirements")["changed"] is False

    pip(host, "download", "/srv/wheels", "dnspython")
    assert module(lab, "m1", "swarm_requirements", wheels="/srv/wheels")["changed"] is True
    host.run(f"{ENVIRONMENT}/bin/python -c 'import dns.query'")
    assert host.run(r"find /opt/quorate-swarm ! -type l \( ! -user root -o -perm /022 \)").stdout == ""
    assert module(lab, "m1", "swarm_requirements", wheels="/srv/wheels")["changed"] is False
    assert_backup_works(lab, playbook, module)
    assert processes(host) == before

    host.run(f"chmod o+w {ENVIRONMENT}")
    assert module(lab, "m1", "swarm_info")["error"] == "missing_library"
