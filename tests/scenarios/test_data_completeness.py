# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup notices data that is missing, retention keeps its last copy, and a restore brings back all that it can."""

from __future__ import annotations

from pathlib import Path

from conftest import LabFactory
from helpers.backup import create_service
from helpers.data import Repository, failure_of, replace_all_hosts, typed, volumes
from helpers.runner import RunPlaybook

from quorate_lab import Host
from quorate_lab.process import wait_until

SELECTED = "--label=quorate.swarm.backup=true"


def content(host: Host, service: str) -> str:
    """What the running task of a service reads in its volume."""
    script = f"docker exec $(docker ps -qf name=^{service}.1) cat /data/content"
    return host.run(script, check=False).stdout.strip()


def deploy(manager: Host, node: Host, name: str, *options: str) -> None:
    placed = (f"--mount=source={name},target=/data", f"--constraint=node.hostname=={node.name}")
    create_service(manager, name, SELECTED, *placed, *options)
    node.run(f"docker exec $(docker ps -qf name=^{name}.1) sh -c 'echo of {name} > /data/content'")


def test_a_task_that_has_left_its_volume(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path) -> None:
    with lab_factory(managers=1, workers=1) as lab:
        m1, w1, repository = lab.host("m1"), lab.host("w1"), Repository(str(tmp_path / "data"))
        site = repository.variables(keep_last=1)
        deploy(m1, w1, "db")
        playbook(lab, "backup_data", site)
        (first,) = repository.points()

        m1.docker("service", "update", "--constraint-rm=node.hostname==w1", "--constraint-add=node.hostname==m1", "db")
        w1.run("docker rm $(docker ps -aq); docker volume rm db")
        said = failure_of(playbook(lab, "backup_data", site, check_rc=False))
        assert "Service db has lost its volume db, which was on w1" in said and first in repository.points()

        playbook(lab, "restore_data", site, typed(restore_data="service/db", restore_data_confirmed="true"))
        assert content(m1, "db") == "of db"
        playbook(lab, "backup_data", site)
        assert first not in repository.points() and repository.points()[-1].is_complete


def test_a_failed_dump_parks_only_its_service(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path) -> None:
    """The image of saved exists on the lost host only. That of unsaved is declined, and comes back later."""
    with lab_factory(managers=1, workers=0) as lab:
        m1, site = lab.host("m1"), Repository(str(tmp_path / "data")).variables()
        commands = {"dump": "cat /data/content", "restore": "cat > /data/content"}
        deploy(m1, m1, "files")
        for name in ("saved", "unsaved"):
            deploy(m1, m1, name)
            m1.docker("tag", "busybox", f"127.0.0.1:5000/{name}")
            m1.docker("service", "update", "--no-resolve-image", f"--image=127.0.0.1:5000/{name}", name)
        m1.run("echo 'port: 80' > /srv/proxy.yml")
        create_service(m1, "proxy", "--mount=type=bind,source=/srv/proxy.yml,target=/proxy.yml,readonly")
        playbook(
            lab,
            "backup_data",
            {**site, "swarm_data_services": {"saved": commands, "unsaved": {**commands, "image": False}}},
        )

        replace_all_hosts(lab, ["m1"])
        m1, site = lab.host("m1"), {**site, "swarm_recovery_point": "latest"}
        plan = playbook(lab, "restore", site, check_rc=False).stdout
        assert "volume unsaved of unsaved cannot be restored" in plan and "m1 lacks /srv/proxy.yml" in plan
        assert volumes(m1) == []

        m1.run("echo 'port: 80' > /srv/proxy.yml")
        confirmed = typed(restore_confirmed="true")
        assert "volume unsaved of unsaved was not restored" in failure_of(
            playbook(lab, "restore", site, confirmed, check_rc=False)
        )
        assert (content(m1, "files"), content(m1, "saved"), volumes(m1)) == ("of files", "of saved", ["files", "saved"])

        m1.docker("tag", "busybox", "127.0.0.1:5000/unsaved")
        playbook(lab, "restore", site, confirmed)
        wait_until(lambda: content(m1, "unsaved") == "of unsaved", timeout=60, what="the task of unsaved")
        playbook(lab, "backup_data", site)


def test_each_swarm_has_its_own_selection(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path) -> None:
    with lab_factory(managers=1, workers=1, form_swarm=False) as lab:
        repository = Repository(str(tmp_path / "data"))
        (tmp_path / "host_vars").mkdir()
        for host in lab.hosts.values():
            host.docker("swarm", "init", f"--advertise-addr={host.address}")
            host.run("docker volume create of-m1; docker volume create of-w1")
            (tmp_path / "host_vars" / f"{host.name}.yml").write_text(f"swarm_data_select: [volume/of-{host.name}]")
        (tmp_path / "inventory").write_text(lab.inventory())
        playbook(lab, "backup_data", repository.variables(), inventory=tmp_path / "inventory")
        manifests = map(repository.manifest, repository.points())
        found = {each["nodes"][0]["hostname"]: [copy["source"] for copy in each["copies"]] for each in manifests}
        assert found == {"m1": ["of-m1"], "w1": ["of-w1"]}
