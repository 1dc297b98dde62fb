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

SELECTED = "--label=quorate.swarm.backup=true"


def content(host: Host, service: str) -> str:
    """What the running task of a service reads in its volume."""
    script = f"docker exec $(docker ps -qf name=^{service}.1) cat /data/content"
    return host.run(script, check=False).stdout.strip()


def deploy(manager: Host, node: Host, name: str, image: str = "busybox") -> None:
    placed = (f"--mount=source={name},target=/data", f"--constraint=node.hostname=={node.name}")
    create_service(manager, name, SELECTED, *placed, image=image)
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
        said = " ".join(playbook(lab, "backup_data", site).readable().split())
        assert f"Kept {first.id} for volume db of m1 from before a possible loss" in said
        assert first in repository.points() and repository.points()[-1].is_complete

        playbook(lab, "remove_points", site, typed(remove_points_ids=first.id, remove_points_confirmed="true"))
        playbook(lab, "backup_data", site)
        assert first not in repository.points() and repository.points()[-1].is_complete


def test_a_failed_dump_parks_only_its_service(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path) -> None:
    """Their images exist on the lost hosts only. That of saved is in the point; that of the others comes back later."""
    with lab_factory(managers=1, workers=1) as lab:
        m1, site = lab.host("m1"), Repository(str(tmp_path / "data")).variables()
        commands = {"dump": "cat /data/content", "restore": "cat > /data/content"}
        deploy(m1, lab.host("w1"), "files")
        for name, node in (("saved", "w1"), ("near", "m1"), ("far", "w1")):
            lab.host(node).docker("tag", "busybox", f"127.0.0.1:5000/{name}")
            deploy(m1, lab.host(node), name, image=f"127.0.0.1:5000/{name}")
        m1.run("echo 'port: 80' > /srv/proxy.yml")
        mount = "--mount=type=bind,source=/srv/proxy.yml,target=/proxy.yml,readonly"
        create_service(m1, "proxy", mount, "--constraint=node.hostname==m1")
        services = {"saved": commands, "near": {**commands, "image": False}, "far": {**commands, "image": False}}
        gaps = ["recovery_gap:near:image", "recovery_gap:far:image", "recovery_gap:proxy:/srv/proxy.yml"]
        partial = {"swarm_data_services": services, "swarm_data_bind_mounts": False, "swarm_accepted_findings": gaps}
        playbook(lab, "backup_data", {**site, **partial})

        replace_all_hosts(lab, ["m1", "w1"])
        m1, w1 = lab.host("m1"), lab.host("w1")
        lost = {**site, "swarm_recovery_point": "latest", "restore_move_address": True, "restore_lost_managers": ["m1"]}
        plan = playbook(lab, "restore", lost, check_rc=False).stdout
        assert "volume far of far cannot be restored" in plan and "m1 lacks /srv/proxy.yml" in plan
        assert volumes(m1) == volumes(w1) == []

        m1.run("echo 'port: 80' > /srv/proxy.yml")
        confirmed = typed(restore_confirmed="true")
        said = failure_of(playbook(lab, "restore", lost, confirmed, check_rc=False))
        assert "volume near of near was not restored" in said and "volume far of far was not restored" in said
        assert (content(w1, "files"), content(w1, "saved")) == ("of files", "of saved")
        assert (volumes(m1), volumes(w1)) == ([], ["files", "saved"])

        m1.docker("tag", "busybox", "127.0.0.1:5000/near")
        w1.docker("tag", "busybox", "127.0.0.1:5000/far")
        playbook(lab, "restore", lost, confirmed)
        assert (content(m1, "near"), content(w1, "far")) == ("of near", "of far")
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
