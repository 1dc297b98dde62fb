# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Going back to a wall-clock time, checked against what the Docker API acknowledged and when."""

from __future__ import annotations

import hashlib
import json
import re
import time
from collections import Counter
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from random import Random

import yaml
from helpers.backup import ask, create_service

TIMES = 50
KINDS = ("secrets", "configs", "networks", "services")
SPECS = {
    "secrets": {"Data": "eA=="},
    "configs": {"Data": "eA=="},
    "networks": {"Driver": "overlay"},
    "services": {
        "TaskTemplate": {"ContainerSpec": {"Image": "busybox", "Args": ["sleep", "1d"], "StopGracePeriod": 1}}
    },
}


@dataclass(frozen=True)
class Request:
    """A request of the load, and the objects that existed after it."""

    sent: float
    answered: float
    objects: frozenset[tuple[str, str]]


def run_load(manager, random, requests):
    """Create and remove objects, in bursts and with pauses."""
    record, objects = [], frozenset()
    for number in range(requests):
        sent = time.time()
        if objects and random.random() < 0.35:
            kind, name = random.choice(sorted(objects))
            ask(manager, "DELETE", f"/{kind}/{name}")
        else:
            kind, name = random.choices(KINDS, weights=(3, 3, 1, 1))[0], f"n{number}"
            ask(manager, "POST", f"/{kind}/create", {"Name": name, **SPECS[kind]})
        objects ^= {(kind, name)}
        record.append(Request(sent, time.time(), objects))
        time.sleep(random.choice([0, 0.2, 1, 3, 6]))
    return record


def as_typed(second, random):
    minutes = random.choice([0, 0, 60, -300, 330])
    when = datetime.fromtimestamp(second, timezone(timedelta(minutes=minutes)))
    forms = [when.isoformat(), f"{when:%F %T %z}", f"{when:%F %T} {when.isoformat()[-6:]}"]
    return random.choice(forms if minutes else [*forms, f"{when:%F %T} UTC", f"{when:%FT%T}Z"])


def test_random_times_are_right_or_explicitly_ambiguous(lab_factory, module, playbook):
    with lab_factory(managers=1, workers=0) as lab:
        manager, random = lab.hosts["m1"], Random(7)
        manager.docker("swarm", "update", "--snapshot-interval", "50", "--max-snapshots", "20")
        record = run_load(manager, random, 70)
        archive = module(lab, "m1", "swarm_backup", method="hot")["archive"]
        seconds = random.sample(range(int(record[0].answered) + 1, int(record[-1].answered)), TIMES)
        read = {
            "quorate.swarm.swarm_backup_info": {"archive": archive, "level": "raft", "at": "{{ item }}"},
            "loop": [as_typed(second, random) for second in seconds],
            "register": "read",
        }
        keep = {"ansible.builtin.copy": {"content": "{{ read.results | to_json }}", "dest": "/root/read.json"}}
        playbook(lab, [{"hosts": "m1", "gather_facts": False, "tasks": [read, keep]}], timeout=1500)
        results = json.loads(manager.run("cat /root/read.json").stdout)

    counts = Counter()
    for second, result in zip(seconds, results, strict=True):
        (found,) = result["archives"]
        assert found["good"], found["problem"]
        restored = {(kind, entry["name"]) for kind in KINDS for entry in found["inventory"][kind]} - {
            ("networks", "ingress")
        }
        in_doubt = {(removal["kind"], removal["name"]) for removal in found["point"]["ambiguous"]}
        done = [request.objects for request in record if request.answered < second]
        during = [done[-1], *(request.objects for request in record[len(done) :] if request.sent < second + 1)]
        assert done[-1] <= restored, f"{result['item']}: an object of that time is lost"
        assert in_doubt <= restored
        if restored in during:
            counts["right, with a note" if in_doubt else "right"] += 1
        else:
            assert restored - done[-1] <= in_doubt, f"{result['item']}: an object is kept without a word"
            counts["ambiguous, object kept"] += 1
    print(json.dumps(counts))
    assert counts["right"] and counts["ambiguous, object kept"]


def now():
    """The time as a user types it, well apart from the changes before and after."""
    time.sleep(2)
    typed = time.strftime("%F %T +00:00", time.gmtime())
    time.sleep(2)
    return typed


def names(manager):
    return [manager.docker(kind, "ls", "--format", "{{.Name}}").split() for kind in ("service", "secret")]


def token(manager):
    return hashlib.sha256(manager.docker("swarm", "join-token", "--quiet", "manager").encode()).hexdigest()


def test_restore_at_undoes_a_removal(lab_factory, playbook, tmp_path):
    with lab_factory(managers=1, workers=0, autolock=True) as lab:
        manager = lab.hosts["m1"]
        manager.run("echo 1 | docker secret create db-password - && docker network create -d overlay back")
        create_service(manager, "shop", "--secret", "db-password", "--network", "back")
        early, old_token = now(), token(manager)
        manager.run("echo 2 | docker secret create later -")
        late = now()
        manager.run(
            "docker service rm shop && docker secret rm db-password && docker swarm join-token --rotate manager"
        )
        playbook(lab, "backup", {"backup_method": "hot", "swarm_copies": [str(tmp_path)]})
        lab.rm("m1")
        manager = lab.add("m1", address=manager.address)

        def restore(at, more="", **options):
            typed = f"restore_host=m1 swarm_archive=latest swarm_backup_directory={tmp_path} restore_at='{at}' {more}"
            return playbook(lab, "restore", {"swarm_unlock_keys": [lab.unlock_key]}, ["-e", typed], **options)

        dry = restore(late, check_rc=False).readable()
        assert "AMBIGUOUS: service shop is kept" in dry and "a revoked manager join token" not in dry
        kept = restore(late, "restore_rotate_join_tokens=false", check_rc=False).readable()
        assert "a revoked manager join token" in kept

        report = restore(early, "restore_confirmed=true").told("Report the swarm's status")
        print("\n".join(report))
        assert names(manager) == [["shop"], ["db-password"]]
        assert token(manager) != old_token
        assert "secrets: before 1, now 1: IDs equal" in report
        assert any(line.startswith("Point in time: raft log entry") for line in report)
        assert not any("AMBIGUOUS" in line for line in report)

        restore(early, "restore_confirmed=true")
        other = restore(late, "restore_confirmed=true", check_rc=False)
        assert other.rc != 0
        assert "secret later. To only bring the other nodes back" in " ".join(other.readable().split())


def test_a_point_before_a_step_down_needs_the_archive_of_another_manager(lab_factory, playbook, tmp_path):
    with lab_factory(managers=2, workers=0) as lab:
        first, second = lab.hosts.values()
        first.run("echo 1 | docker secret create db-password -")
        time.sleep(91)  # a relative time counts from the moment at which the run reads the archive
        first.run("docker secret rm db-password && docker node demote m2")
        removed = time.time()
        second.run("timeout 60 sh -c 'while [ -d /var/lib/docker/swarm/raft/wal-v3-encrypted ]; do sleep 1; done'")
        first.run("docker node promote m2")
        second.run("timeout 60 sh -c 'until docker node ls; do sleep 1; done'")
        for name in lab.hosts:
            playbook(
                lab, "backup", {"backup_method": "hot", "backup_hosts": name, "swarm_copies": [f"{tmp_path}/{name}"]}
            )
        for host in (first, second):
            host.run("systemctl stop docker.socket docker.service")

        def restore(name, at, env=None, **more):
            source = {"restore_host": name, "swarm_archive": f"{tmp_path}/{name}/latest", "restore_replace_state": True}
            return playbook(lab, "restore", {**source, **more}, ["-e", f"restore_at={at}"], check_rc=False, env=env)

        assert "promoted again after that point" in " ".join(
            restore("m2", "before:secret/db-password").readable().split()
        )

        plan = restore("m1", f"{int(time.time() - removed) + 90}s").readable()
        index = re.search(r"-e restore_at=(\d+) -e restore_confirmed=true", plan)[1]
        job = restore("m1", f"{int(time.time() - removed) + 90}s", {"AWX_PRIVATE_DATA_DIR": "/tmp/awx_7_k2j1"})
        printed = re.search(r"and variables, and:\s(.*?restore_at: (\d+))", job.stdout, re.DOTALL)
        assert yaml.safe_load(printed[1]) == {"restore_confirmed": True, "restore_at": int(printed[2])}
        assert restore("m1", index, restore_confirmed=True, restore_join=False).rc == 0
        assert names(first) == [[], ["db-password"]]


def test_an_archive_from_before_renew_trust_with_a_rebooted_worker(lab_factory, playbook, module, tmp_path):
    with lab_factory(managers=1, workers=1) as lab:
        manager, site = lab.hosts["m1"], {"backup_method": "hot", "swarm_copies": [str(tmp_path)]}
        playbook(lab, "backup", site)
        (archive,), before = tmp_path.glob("swarm_*"), now()
        renewed = playbook(lab, "renew_trust", {**site, "renew_trust_older_than": 0, "renew_trust_confirmed": True})
        assert f"on the controller with the old keys: {archive.name}" in renewed.stdout
        events = module(lab, "m1", "swarm_history", objects=["cluster"], since=before)["events"]
        assert {"root_ca", "join_tokens.manager"} <= {field for event in events for field in event["changes"]}
        (newer,) = module(lab, "m1", "swarm_backup_info", newest=1, level="raft", at=before)["archives"]
        assert "Use an older archive" in newer["problem"]  # the new raft key does not open the older log
        before = now()
        manager.docker("swarm", "ca", "--rotate", "--quiet")
        module(lab, "m1", "swarm_backup", method="hot")
        (newer,) = module(lab, "m1", "swarm_backup_info", newest=1, level="raft", at=before)["archives"]
        assert "the root CA was rotated after that point" in newer["problem"]
        lab.rm("m1")
        lab.hosts["w1"].reboot()
        manager = lab.add("m1", address=manager.address)

        run = playbook(lab, "restore", {"restore_host": "m1", "swarm_archive": str(archive), "restore_confirmed": True})
        for task in ("Check that no other manager is alive", "Report the swarm's status"):
            assert any("a revoked root CA" in line and "renew_trust" in line for line in run.told(task))
        assert manager.docker("node", "ls", "--format", "{{.Status}}").split() == ["Ready", "Ready"]
        phases = re.findall(r"^ +(\d+) s  (.*)", run.stdout, re.MULTILINE)
        print(phases)
        assert run.told("Report the duration of each phase") == [
            f"{sum(int(seconds) for seconds, title in phases)} s in all:"
        ]
