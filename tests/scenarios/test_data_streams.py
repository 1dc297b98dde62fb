# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Dumps and images pass through a real engine whole, or fail."""

from __future__ import annotations

import hashlib
import json
import os
import random
import signal
from typing import Any

import pytest
from conftest import LabFactory
from helpers.backup import meanwhile, modules
from helpers.data import PASSWORD, local_repository, programs_of, wrapped
from helpers.runner import RunModule

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

#: Stands before restic, and stops reading where and for as long as the first line of the stream says.
STALLING_READER = """
import shutil, sys, time
source, target = sys.stdin.buffer, sys.stdout.buffer
line = source.readline()
target.write(line)
left, seconds = map(float, line.split())
while left and (chunk := source.read(min(int(left), 1 << 20))):
    left -= target.write(chunk)
time.sleep(seconds)
shutil.copyfileobj(source, target)
"""
#: One child ignores SIGTERM, and one has left the session.
HANGS = """
setsid sleep 600 &
sh -c 'trap "" TERM; exec sleep 600' &
echo begun; touch /dev/shm/begun; sleep 600 | cat &
wait
"""


@pytest.fixture(scope="module")
def lab(lab_factory: LabFactory) -> Lab:
    return lab_factory(managers=1, workers=0, form_swarm=False)


@pytest.fixture(scope="module")
def options(lab: Lab) -> dict[str, str]:
    """Those of a repository. The container of the task db has no rights, and a read-only root."""
    start_task(lab.host("m1"), "busybox:latest", "--user=65534", "--read-only", "--cap-drop=all")
    return local_repository(lab.host("m1"), "/var/lib/docker/copies")


def start_task(host: Host, image: str, *more: str) -> None:
    label, mount = "--label=com.docker.swarm.task.id=db", "--mount=source=db,target=/data"
    host.docker("run", "--detach", "--name=db", "--network=none", label, mount, *more, image, "sleep", "1000000")


def dump_of(script: str, source: str = "db") -> dict[str, Any]:
    kind = "bind mount" if source.startswith("/") else "volume"
    return {"method": "dump", "task": "db", "dump": script, "data": [{"kind": kind, "source": source}]}


def restic(host: Host, options: dict[str, str], command: str) -> str:
    return host.run(
        f"restic --no-lock --repo={options['repository']} --password-file=/dev/stdin {command}", input=PASSWORD
    ).stdout


@pytest.mark.parametrize("count", [20, pytest.param(100, marks=[pytest.mark.matrix, pytest.mark.timeout(2400)])])
def test_dumps_into_a_reader_that_stalls_are_complete(
    lab: Lab, module: RunModule, options: dict[str, str], count: int
) -> None:
    """The engine drops output if a dump ends about 1.4 MB ahead of a reader that then stands still for 2 s."""
    m1, rng = lab.host("m1"), random.Random(45689)
    content = rng.randbytes(200_000_000)
    (m1.docker_directory / "volumes/db/_data/rows").write_bytes(content)
    (m1.disk / "root/reader.py").write_text(STALLING_READER)
    groups, checksums = [], {}
    for number, size in enumerate(
        [1000, len(content), *(int(1000 * 200_000 ** rng.random()) for dummy in range(count - 2))]
    ):
        position = max(0, size - rng.randint(1_200_000, 2_000_000)) if rng.random() < 0.8 else rng.randrange(size)
        seconds = rng.uniform(2, 4) if size > 100_000 or rng.random() < 0.2 else 0
        line, source = f"{position} {seconds:.2f}", f"/srv/{number}"
        (m1.disk / source[1:]).mkdir(parents=True, exist_ok=True)
        groups.append(dump_of(f"echo {line}; head -c {size} /data/rows", source))
        checksums[source] = hashlib.sha256(f"{line}\n".encode() + content[:size]).hexdigest()

    with wrapped(programs_of(m1), "restic", 'case $* in *--stdin*) python3 /root/reader.py | $real "$@"; exit;; esac'):
        result = module(lab, "m1", "swarm_data_backup", groups=groups, timeout=1800, **options)

    found = {
        each["source"]: restic(m1, options, f"dump {each['snapshot']} /stream | sha256sum").split()[0]
        for each in result["stored"]
    }
    identical = [source for source, checksum in found.items() if checksum == checksums[source]]
    print(f"{len(identical)} identical, {len(found) - len(identical)} different, {len(groups) - len(found)} failed")
    assert identical == list(found)
    assert not result["failed"] and len(identical) == count, result.get("msg")


def processes(host: Host) -> list[str]:
    """Those of the task. Its first process collects no orphans, so a child that was ended after its parent stays."""
    lines = host.docker("exec", "db", "ps", "-o", "args").splitlines()[1:]
    return [line for line in lines if not line.startswith("ps ")]


@pytest.mark.parametrize("script", [HANGS, "touch /dev/shm/begun; yes"], ids=["silent", "writing"])
def test_the_dump_of_a_killed_module_ends(lab: Lab, module: RunModule, options: dict[str, str], script: str) -> None:
    m1 = lab.host("m1")
    with meanwhile(lambda: module(lab, "m1", "swarm_data_backup", groups=[dump_of(script)], **options)) as result:
        remove = ["docker", "exec", "db", "rm", "/dev/shm/begun"]
        wait_until(lambda: m1.run(remove, check=False).returncode == 0, timeout=180, what="the dump")
        for pid in modules(m1):
            os.kill(pid, signal.SIGKILL)
        assert result()["failed"]
    wait_until(lambda: processes(m1) == ["sleep 1000000"], timeout=60, what="the end of the dump")


def test_a_dump_that_hangs_is_ended_in_time(lab: Lab, module: RunModule, options: dict[str, str]) -> None:
    m1 = lab.host("m1")
    groups = [dump_of(HANGS, "/mnt"), dump_of("false | gzip", "/mnt"), dump_of("echo rows")]
    result = module(lab, "m1", "swarm_data_backup", groups=groups, time_limit=50, **options)
    m1.docker("exec", "db", "rm", "/dev/shm/begun")
    assert "did not finish within" in result["msg"] and "exited with status 1" in result["msg"]
    assert [(each["source"], each["size"]) for each in result["stored"]] == [("db", 5)]
    assert processes(m1) == ["sleep 1000000"]


def use_store(host: Host, store: str) -> None:
    """Each store has its own images and containers."""
    file = host.disk / "etc/docker/daemon.json"
    settings = json.loads(file.read_text()) if file.exists() else {}
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps({**settings, "features": {"containerd-snapshotter": store == "containerd"}}))
    host.run("systemctl reset-failed; systemctl restart docker")
    assert ("io.containerd.snapshotter" in host.docker("info")) == (store == "containerd")


def images(host: Host) -> list[str]:
    return sorted(
        host.docker("images", "--all", "--no-trunc", "--format={{.Repository}}:{{.Tag}} {{.ID}}").splitlines()
    )


@pytest.mark.parametrize(("old", "new"), [("classic", "containerd"), ("containerd", "classic")])
def test_an_image_crosses_to_the_other_store(lab_factory: LabFactory, module: RunModule, old: str, new: str) -> None:
    with lab_factory(managers=1, workers=0, engine="28.5", form_swarm=False) as lab:
        m1 = lab.host("m1")
        options = local_repository(m1, "/srv/copies")
        m1.run("docker export --output=/root/files.tar $(docker create busybox:latest true)")
        use_store(m1, old)
        old_id = m1.docker("import", "--change=ENV VERSION=1", "/root/files.tar", "app:1")
        start_task(m1, "app:1")
        # Saved by its name, the archive has the tag.
        saved = module(lab, "m1", "swarm_data_backup", groups=[dump_of("seq 500000")], images=["app:1"], **options)
        assert not saved["failed"], saved
        m1.run("docker rm --force db; docker volume rm db")
        use_store(m1, new)
        newer_id = m1.docker("import", "--change=ENV VERSION=2", "/root/files.tar", "app:1")
        before = images(m1)

        image = {**saved["images"][0], "id": old_id, "tags": ["app:1", "app:stable"]}
        (stored,) = saved["stored"]
        data = {"source": "db", "target": "/data"}
        dump = {"snapshot": stored["snapshot"], "restore": "cat > /data/rows", "image": old_id}
        download = {"snapshots": [{**dump, "data": [{**data, "size": stored["size"]}]}], "images": [image], **options}
        check = 'test "$VERSION" = 1; seq 500000 | cmp - "$QUORATE_SWARM_TARGETS/rows"'
        trials = [{"snapshots": [0], "check": check, "image": old_id, "user": "65534", "mounts": [data]}]
        checked = [{"result": "checked", "problem": "", "limitation": "", "is_rejected": False}]

        assert module(lab, "m1", "swarm_data_verify", trials=trials, **download).get("trials") == checked
        assert images(m1) == before

        restored = module(lab, "m1", "swarm_data_restore", **download)
        assert not restored["failed"], restored
        run = ["run", "--rm", "--network=none", "--volume=db:/data", "app:stable"]
        assert m1.docker(*run, "sh", "-c", "echo $VERSION $(wc -l < /data/rows)") == "1 500000"
        assert m1.docker("image", "inspect", "--format={{.Id}}", "app:1") == newer_id

        before = images(m1)  # this time the host has the image, under an ID that the verification does not know
        assert module(lab, "m1", "swarm_data_verify", trials=trials, **download).get("trials") == checked
        assert images(m1) == before
