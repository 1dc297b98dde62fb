# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hot backups under load lose no acknowledged write, and an archive gives the swarm as it was after any log entry."""

from __future__ import annotations

import base64
import calendar
import json
import math
import re
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from typing import Any

import pytest
from conftest import LabFactory
from helpers.backup import archives, ask, manifest_of, repeated
from helpers.runner import RunModule, RunPlaybook

from quorate_lab import DEFAULT_ENGINE, Host, Lab
from quorate_lab.errors import LabError

DIRECTORY = "/srv/hot"
#: One in so many archives is booted.
BOOTED_EVERY = 8
MOMENTS = 16
#: So many configs of each manager are never removed while they are the newest, which is for half a minute or more.
RECENT = 100


@dataclass
class Load:
    """Configs that are created through a manager, each with the time at which that was acknowledged; and how long reads take.

    Most are removed again. Otherwise each backup would take longer than the last, and a slow machine would never finish.
    """

    manager: Host
    random: Random
    acknowledged: dict[str, float] = field(default_factory=dict)
    #: When the removal of each was requested.
    removed: dict[str, float] = field(default_factory=dict)
    slowest: float = 0.0

    def write(self) -> None:
        data = base64.b64encode(self.random.randbytes(self.random.randrange(1, 1_000))).decode()
        config = {"Name": f"{self.manager.name}-{time.monotonic()}", "Data": data}
        with suppress(OSError, LabError, ValueError):
            status, answer = self.manager.api("POST", "/configs/create", config, timeout=20)
            if status == 201:
                self.acknowledged[answer["ID"]] = time.time()
                if len(self.acknowledged) > RECENT and len(self.acknowledged) % 20:
                    old = list(self.acknowledged)[-RECENT - 1]
                    self.removed[old] = time.time()
                    self.manager.api("DELETE", f"/configs/{old}", timeout=20)

    def read(self) -> None:
        began = time.monotonic()
        status = self.manager.api("GET", "/nodes", timeout=20)[0]
        self.slowest = max(self.slowest, time.monotonic() - began if status == 200 else math.inf)


def rotate(manager: Host, keys: list[str]) -> None:
    keys.append(manager.docker("swarm", "unlock-key", "--rotate", "--quiet"))


@pytest.mark.parametrize(
    ("version", "count"),
    [
        (DEFAULT_ENGINE, 24),
        pytest.param("28.5", 200, marks=[pytest.mark.matrix, pytest.mark.alone, pytest.mark.timeout(3600)]),
        pytest.param("20.10", 100, marks=[pytest.mark.matrix, pytest.mark.timeout(3600)]),
    ],
)
def test_hot_backups_under_load_have_every_acknowledged_write(
    lab_factory: LabFactory, playbook: RunPlaybook, module: RunModule, version: str, count: int
) -> None:
    """On followers and the leader, with frequent snapshots, and rotations of the unlock key.

    The log grows with time, and each backup reads it. Beside other labs, two hundred of them take most of an hour.
    """
    with lab_factory(managers=3, workers=0, autolock=True, engine=version) as lab:
        hosts, random = list(lab.hosts.values()), Random(21)
        hosts[0].docker("swarm", "update", "--snapshot-interval", "200")
        keys = [str(lab.unlock_key)]
        loads = [Load(host, random) for host in hosts]
        before = {host.name: host.run("systemctl show --property=MainPID docker.service").stdout for host in hosts}
        tasks = {
            "name": "Back up again and again",
            "quorate.swarm.swarm_backup": {"method": "hot", "directory": DIRECTORY},
            "loop": list(range(math.ceil(count / 3))),
        }
        with ExitStack() as use:
            for load in loads:
                use.enter_context(repeated(load.write, interval=0.3))
                use.enter_context(repeated(load.read, interval=0.3))
            use.enter_context(repeated(lambda: rotate(hosts[0], keys), interval=15))
            play = {"hosts": "all", "gather_facts": False, "tasks": [tasks]}
            run = playbook(lab, [play], timeout=3000, check_rc=False)
        assert run.rc == 0, [
            line[:800] for line in run.readable().splitlines() if re.match(r"\[ERROR\]|fatal|failed|msg", line)
        ][:5]
        made = [(host, path) for host in hosts for path in archives(host, DIRECTORY)]
        acknowledged = {own: when for load in loads for own, when in load.acknowledged.items()}
        removed = {own: when for load in loads for own, when in load.removed.items()}
        slowest = {load.manager.name: round(load.slowest, 2) for load in loads}
        print(json.dumps({"archives": len(made), "written": len(acknowledged), "slowest reads": slowest}))
        assert len(made) >= count
        assert len(acknowledged) > count
        for host, path in made:
            manifest = manifest_of(host, path)
            created = calendar.timegm(time.strptime(manifest["created"], "%Y-%m-%dT%H:%M:%SZ"))
            there = {entry["id"] for entry in manifest["inventory"]["configs"]}
            finished = (host.disk / path.lstrip("/")).stat().st_mtime
            due = {
                own for own, when in acknowledged.items() if when < created and removed.get(own, math.inf) > finished
            }
            assert due <= there, path
        after = {host.name: host.run("systemctl show --property=MainPID docker.service").stdout for host in hosts}
        assert after == before, "an engine was stopped"

        def boot(found: tuple[Host, str]) -> str | None:
            options: dict[str, Any] = {"archive": found[1], "level": "boot", "unlock_keys": keys}
            (archive,) = module(lab, found[0].name, "swarm_backup_info", **options)["archives"]
            problem: str | None = archive["problem"]
            return problem

        with ThreadPoolExecutor(max_workers=2) as pool:
            assert set(pool.map(boot, random.sample(made, count // BOOTED_EVERY))) == {None}


@dataclass(frozen=True)
class Moment:
    """What a swarm was after an entry of its log: the version of each secret and config, by kind and name."""

    index: int
    objects: dict[tuple[str, str], int]


def live(lab: Lab, module: RunModule, random: Random) -> tuple[list[Moment], list[tuple[int, str]]]:
    """Let somebody create, change and remove things. Returns the moments, and each archive with how many there were before it."""
    manager = lab.hosts["m1"]
    objects: dict[tuple[str, str], int] = {}
    moments: list[Moment] = []
    made: list[tuple[int, str]] = []
    for number in range(400):
        kind, name = random.choice(["secrets", "configs"]), f"n{number}"
        if objects and random.random() < 0.3:
            (some, other) = random.choice(list(objects))
            manager.api("DELETE", f"/{some}/{other}")
            del objects[some, other]
        manager.api("POST", f"/{kind}/create", {"Name": name, "Data": "eA==", "Labels": {}})
        created = ask(manager, "GET", f"/{kind}/{name}")
        objects[kind, name] = created["Version"]["Index"]
        moments.append(Moment(created["Version"]["Index"] + 1, dict(objects)))
        if number % 50 == 49:
            made.append((len(moments), module(lab, "m1", "swarm_backup", method="hot", directory=DIRECTORY)["archive"]))
    return moments, made


def test_an_archive_gives_the_objects_after_any_log_entry(
    lab_factory: LabFactory, module: RunModule, tmp_path: Path
) -> None:
    """Over several archives, while the engine writes snapshots and drops older ones."""
    lab, random = lab_factory(managers=1, workers=0), Random(21)
    lab.hosts["m1"].docker("swarm", "update", "--snapshot-interval", "120")
    moments, made = live(lab, module, random)

    def look(place: int) -> bool:
        """Whether the moment could be reached, and was what it had been."""
        moment = moments[place]
        archive = next(path for count, path in made if count > place)
        options: dict[str, Any] = {"archive": archive, "at": str(moment.index), "level": "raft"}
        (told,) = module(lab, "m1", "swarm_backup_info", **options)["archives"]
        if not told["good"]:
            assert "can be cut after the entries" in told["problem"], told["problem"]
            return False
        found = {
            (kind, entry["name"]): entry["version"]
            for kind in ("secrets", "configs")
            for entry in told["inventory"][kind]
        }
        assert found == moment.objects, archive
        return True

    with ThreadPoolExecutor(max_workers=2) as pool:
        reached = list(pool.map(look, random.sample(range(len(moments)), MOMENTS)))
    print(json.dumps({"moments": MOMENTS, "reached": sum(reached), "archives": len(made)}))
    assert sum(reached) == MOMENTS


def test_the_history_lists_exactly_the_requested_changes(lab_factory: LabFactory, module: RunModule) -> None:
    """The changes of a busy day, by somebody who notes them."""
    lab, random = lab_factory(managers=1, workers=0), Random(21)
    manager = lab.hosts["m1"]
    there: set[tuple[str, str]] = set()
    done: list[tuple[str, str, str]] = []
    for number in range(1000):
        if there and random.random() < 0.4:
            kind, name = random.choice(sorted(there))
            there.remove((kind, name))
            status, done_now = manager.api("DELETE", f"/{kind}/{name}")[0], ("remove", kind, name)
        else:
            kind, name = random.choice(["secrets", "configs"]), f"n{number}"
            there.add((kind, name))
            status = manager.api("POST", f"/{kind}/create", {"Name": name, "Data": "eA==", "Labels": {}})[0]
            done_now = ("create", kind, name)
        assert status in (201, 204)
        done.append(done_now)
    told = module(lab, "m1", "swarm_history", objects=["secret", "config"])["events"]
    assert [(event["action"], event["kind"], event["name"]) for event in told] == done
