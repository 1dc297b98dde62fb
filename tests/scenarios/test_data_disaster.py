# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every host is lost while real databases are written to. One command on fresh hosts brings them back with their data."""

from __future__ import annotations

import re
from contextlib import ExitStack
from datetime import datetime
from pathlib import Path

import pytest
from conftest import LabFactory
from helpers import databases
from helpers.backup import ask, create_service, nodes
from helpers.data import PASSWORD, Repository, programs_of, replace_all_hosts, typed, volumes, wrapped
from helpers.databases import LABEL, Service, Writer, recipe_labels
from helpers.escrow import Escrow
from helpers.restore import identity, managers, with_new_tokens
from helpers.runner import Runner, RunPlaybook
from helpers.s3 import s3_server

WITH_IMAGE = {f"{LABEL}.image": "true"}
RESTORE = typed(swarm_recovery_point="latest", restore_move_address="true", restore_confirmed="true")


@pytest.fixture(scope="module")
def playbook(tmp_path_factory: pytest.TempPathFactory) -> RunPlaybook:
    return Runner(tmp_path_factory.mktemp("ansible"), reuse_modules=True).playbook


def assert_is_back(service: Service, *, on: str, origin: str, commits: int) -> None:
    """The same database runs on this host with these commits, takes new ones, and has never run anywhere else."""
    container = service.container()
    assert container.host.name == on
    assert container.assert_sound(commits).identity == origin
    assert service.empty_starts() == []
    assert [host.name for host in service.lab.hosts.values() if f"{service.name}-data" in volumes(host)] == [on]
    with Writer(container) as writer:
        assert writer.wait_for_commits(3) > commits


@pytest.mark.recovery
def test_five_hosts_are_lost(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path) -> None:
    with lab_factory(managers=3, workers=2, autolock=True) as lab, s3_server(lab) as bucket:
        m1, w1 = lab.host("m1"), lab.host("w1")
        repository, escrow = Repository.in_bucket(bucket), Escrow(tmp_path)
        escrow.put(ask(m1, "GET", "/swarm")["ID"], [str(lab.unlock_key)])
        site = {**repository.variables(), **escrow.configuration}
        m1.docker("node", "update", "--label-add=db=true", "w1")
        pinned = databases.deploy(
            m1,
            "postgresql",
            "pinned",
            labels={**recipe_labels("postgresql", "dump"), **WITH_IMAGE},
            constraints=["node.labels.db==true"],
            hosts=[w1],
        )
        # Every node has its image, so after the restore any of them could start it on an empty volume.
        unpinned = databases.deploy(
            m1,
            "sqlite",
            "unpinned",
            labels={**recipe_labels("sqlite", "pause"), **WITH_IMAGE},
            constraints=["node.hostname==w2"],
        )
        m1.docker("service", "update", "--detach", "--constraint-rm=node.hostname==w2", "unpinned")
        assert unpinned.container().host.name == "w2"
        origins = {service.name: service.container().assert_sound().identity for service in (pinned, unpinned)}
        before = identity(m1)

        with (
            wrapped(programs_of(w1), "restic", 'printf %s "$RESTIC_PASSWORD" > /root/given'),
            Writer(pinned.container()) as postgresql,
            Writer(unpinned.container()) as sqlite,
        ):
            commits = {"pinned": postgresql.wait_for_commits(50), "unpinned": sqlite.wait_for_commits(50)}
            playbook(lab, "backup_data", site, escrow.args)
            postgresql.wait_for_commits()
            sqlite.wait_for_commits()

        (point,) = repository.points()
        methods = {copy["source"]: copy["method"] for copy in repository.manifest(point)["copies"]}
        assert (point.is_complete, methods) == (True, {"pinned-data": "dump", "unpinned-data": "pause"})
        given = (w1.disk / "root/given").read_text()
        assert PASSWORD not in given
        assert (
            "manifest.json" not in repository.restic(repository.store_of("w1"), "ls", "latest", password=given).stdout
        )
        for part in ("points", "volumes", repository.store_of("w2")):
            assert "wrong password" in repository.restic(part, "snapshots", password=given, check=False).stderr

        replace_all_hosts(lab, list(lab.hosts))
        assert not any("lab-" in host.docker("image", "ls") for host in lab.hosts.values())
        lost = typed(restore_lost_managers="m1,m2,m3")
        playbook(lab, "restore", site, [*escrow.args, *RESTORE, *lost], timeout=900)

        m1 = lab.host("m1")
        assert_is_back(pinned, on="w1", origin=origins["pinned"], commits=commits["pinned"])
        assert_is_back(unpinned, on="w2", origin=origins["unpinned"], commits=commits["unpinned"])
        assert identity(m1) == with_new_tokens(before)
        assert managers(m1) == {"m1", "m2", "m3"}
        assert len(ask(m1, "GET", "/nodes")) == 5
        assert (nodes(m1)["w1"], nodes(m1)["w2"]) == ("ready", "ready")
        assert ask(m1, "GET", "/nodes/w1")["Spec"]["Labels"] == {"db": "true"}
        last_join = max(datetime.fromisoformat(node["CreatedAt"]) for node in ask(m1, "GET", "/nodes"))
        for name in ("w1", "w2"):
            (database,) = ask(lab.host(name), "GET", "/containers/json")
            assert database["Created"] < last_join.timestamp(), "the database has waited for the other managers"


def test_a_service_that_starts_early_and_fails_stays_with_its_data(lab_factory, playbook, tmp_path):
    """It may need a service on a node that has not joined yet. Swarm would restart it on any node."""
    with lab_factory(managers=2, workers=1) as lab:
        m1, site = lab.host("m1"), typed(swarm_data_repository=str(tmp_path / "data"))
        script = "rm /data/fail-once && exit 1; exec sleep 100000"
        m1.docker(
            *("service", "create", "--quiet", "--no-resolve-image", "--name=wiki", "--restart-delay=1s"),
            *(
                "--constraint=node.hostname==w1",
                "--mount=source=wiki,target=/data",
                "busybox:latest",
                "sh",
                "-c",
                script,
            ),
        )
        m1.docker("service", "update", "--detach", "--no-resolve-image", "--constraint-rm=node.hostname==w1", "wiki")
        lab.host("w1").run("cd /var/lib/docker/volumes/wiki/_data && touch fail-once page")
        playbook(lab, "backup_data", args=site)

        replace_all_hosts(lab, list(lab.hosts))
        playbook(lab, "restore", args=[*site, *RESTORE, *typed(restore_lost_managers="m1,m2")], timeout=900)

        assert lab.host("w1").run("docker exec $(docker ps -qf name=wiki) ls /data").stdout.split() == ["page"]
        assert [name for name, host in lab.hosts.items() if "wiki" in volumes(host)] == ["w1"]
        assert ask(lab.host("m1"), "GET", "/services/wiki")["Spec"]["Labels"] == {}


@pytest.mark.parametrize(
    "methods",
    [
        pytest.param({"sqlite": "pause"}, marks=pytest.mark.essential, id="sqlite"),
        pytest.param({"sqlite": "dump", "postgresql": "pause"}, marks=pytest.mark.matrix, id="both"),
    ],
)
def test_the_only_host_is_lost(
    lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path, methods: dict[str, str]
) -> None:
    with lab_factory(managers=1, workers=0) as lab:
        m1 = lab.host("m1")
        site = typed(swarm_data_repository=str(tmp_path / "data"))
        services = [
            databases.deploy(m1, kind, kind, labels={**recipe_labels(kind, method), **WITH_IMAGE})
            for kind, method in methods.items()
        ]
        origins = [service.container().assert_sound().identity for service in services]
        before = identity(m1)
        with ExitStack() as writing:
            writers = [writing.enter_context(Writer(service.container())) for service in services]
            commits = [writer.wait_for_commits(20) for writer in writers]
            playbook(lab, "backup_data", args=site)
            for writer in writers:
                writer.wait_for_commits()

        replace_all_hosts(lab, ["m7"])
        playbook(lab, "restore", args=[*site, *RESTORE, *typed(restore_lost_managers=m1.address)])

        for service, origin, acknowledged in zip(services, origins, commits, strict=True):
            assert_is_back(service, on="m7", origin=origin, commits=acknowledged)
        assert identity(lab.host("m7")) == with_new_tokens(before)
        assert nodes(lab.host("m7")) == {"m7": "leader"}


def test_a_stopped_manager_that_lacks_data_gets_a_remedy_that_fencing_accepts(lab_factory, playbook, tmp_path):
    with lab_factory(managers=2, workers=0) as lab:
        m1, m2 = lab.host("m1"), lab.host("m2")
        site, page = typed(swarm_data_repository=str(tmp_path / "data")), "/var/lib/docker/volumes/wiki/_data/page"
        for host in (m1, m2):
            create_service(
                m1, f"wiki-{host.name}", f"--constraint=node.hostname=={host.name}", "--mount=source=wiki,target=/data"
            )
            host.run(f"echo {host.name} > {page}")
        playbook(lab, "backup_data", args=site)
        for host in (m1, m2):
            host.run(f"systemctl stop docker.socket docker.service && rm {page}")

        restore = [*site, *typed(swarm_recovery_point="latest", restore_confirmed="true")]
        refused = playbook(lab, "restore", args=restore, check_rc=False)
        for host in (m1, m2):
            host.run(re.search(r"mv \S+ \S+ && systemctl start \w+", " ".join(refused.stdout.split()))[0])
        playbook(lab, "restore", args=restore, timeout=900)

        assert managers(m1) == {"m1", "m2"}
        for host in (m1, m2):
            assert host.run("docker exec $(docker ps -qf name=wiki) cat /data/page").stdout.split() == [host.name]
