# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Staging and production share an inventory and every run, but no setting. Each returns from its own off-site copy."""

from __future__ import annotations

import json
import shutil
import subprocess
import tarfile
from pathlib import Path
from typing import Any

import pytest
from helpers.backup import archives, ask, manifest_of, unit, write_inventory
from helpers.data import Repository, point_of
from helpers.escrow import Escrow
from helpers.runner import RunPlaybook

from quorate_lab import Host, Lab

pytestmark = pytest.mark.sequence

DEPLOY = """set -e
echo token-of-{name} | docker secret create token -
docker service create --quiet --no-resolve-image --stop-signal=KILL --name={name} --secret=token \
    --mount=src=notes,dst=/data busybox:latest sleep 1d
"""


class Swarm:
    """A single manager with one service, and the swarm's files on the controller."""

    def __init__(self, name: str, host: Host, directory: Path) -> None:
        self.name = name
        self.host = host
        self.directory = directory / name
        self.directory.mkdir()
        self.escrow = Escrow(self.directory)
        self.password = f"password-of-{name}"
        host.docker("swarm", "init", "--autolock", f"--advertise-addr={host.address}")
        host.run(DEPLOY.format(name=name))
        self.cluster_id = ask(host, "GET", "/swarm")["ID"]

    def variables(self, *, main_points: int, offsite_points: int) -> dict[str, Any]:
        """Return the settings that name the swarm's own places."""
        tasks = self.directory / "tasks.yml"
        patch = {"copy": {"content": self.name, "dest": "/root/patched"}}
        tasks.write_text(json.dumps([patch, {"quorate.swarm.swarm_engine": {"state": "restarted"}}]))
        return {
            **self.escrow.configuration,
            "swarm_backup_directory": f"/srv/{self.name}",
            "swarm_data_select": [f"service/{self.name}"],
            "swarm_data_repository": self._repository("main", main_points),
            "swarm_data_copies": [self._repository("offsite", offsite_points)],
            "maintain_tasks": str(tasks),
        }

    def _repository(self, name: str, keep_last: int) -> dict[str, Any]:
        directory = str(self.directory / name)
        return {"name": name, "directory": directory, "password": self.password, "keep_last": keep_last}

    def points(self, repository: str) -> set[str]:
        """Return the IDs of a repository's recovery points, as restic lists them with this swarm's password."""
        arguments = ("snapshots", "--json", "--tag=quorate-swarm-point")
        listed = Repository(str(self.directory / repository)).restic("points", *arguments, password=self.password)
        return set(map(point_of, json.loads(listed.stdout)))

    def stored(self, destination: str) -> list[Path]:
        return sorted((self.directory / destination).glob("swarm_*"))

    def local_archives(self) -> list[str]:
        return [path for path in archives(self.host, f"/srv/{self.name}") if path.endswith(".tar.gz")]

    def has_autolock(self) -> bool:
        return bool(ask(self.host, "GET", "/swarm")["Spec"]["EncryptionConfig"]["AutoLockManagers"])

    def in_task(self, script: str) -> str:
        container = self.host.docker("ps", "--quiet", f"--filter=name={self.name}.1")
        return self.host.docker("exec", container, "sh", "-ec", script)


class Project:
    """An inventory with a group and its variables for each swarm."""

    def __init__(self, lab: Lab, playbook: RunPlaybook, directory: Path) -> None:
        self.lab = lab
        self.playbook = playbook
        self.directory = directory
        self.staging = Swarm("staging", lab.host("m1"), directory)
        self.production = Swarm("production", lab.host("m2"), directory)
        self.swarms = (self.staging, self.production)
        self.identity = directory / "identity"
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.identity], check=True)
        self._write_group_vars()

    def _write_group_vars(self) -> None:
        staging = {
            **self.staging.variables(main_points=1, offsite_points=2),
            "rotate_unlock_key_autolock": "disabled",
            "backup_keep": 1,
            "swarm_copies": [self._destination("staging/plain", keep_last=1, encrypt=False)],
        }
        recipients = [self.identity.with_suffix(".pub").read_text().strip()]
        production = {
            **self.production.variables(main_points=2, offsite_points=1),
            "rotate_unlock_key_autolock": "enabled",
            "rotate_unlock_key_policy": "always",
            "backup_keep": 2,
            "swarm_copies": [
                self._destination("production/first", keep_last=2, recipients=recipients),
                self._destination("production/second", keep_last=1, recipients=recipients),
            ],
        }
        (self.directory / "group_vars").mkdir()
        (self.directory / "group_vars/staging.json").write_text(json.dumps(staging))
        (self.directory / "group_vars/production.json").write_text(json.dumps(production))

    def _destination(self, path: str, **keys: Any) -> dict[str, Any]:
        return {"host": "localhost", "directory": str(self.directory / path), **keys}

    def run(self, playbook: str, *, first: Swarm, **variables: Any) -> None:
        """Run a playbook with an inventory that begins with the host of one swarm."""
        names = [swarm.host.name for swarm in sorted(self.swarms, key=lambda swarm: swarm is not first)]
        groups = {"swarm_managers": names} | {swarm.name: [swarm.host.name] for swarm in self.swarms}
        hosts = {name: (self.lab, name) for name in names}
        inventory = write_inventory(self.directory / "inventory.json", hosts, groups)
        self.playbook(self.lab, playbook, variables, first.escrow.args, inventory=inventory)

    def change_swarms(self, label: str) -> None:
        """Label every node. The archive of an unchanged swarm would replace the previous one."""
        for swarm in self.swarms:
            swarm.host.docker("node", "update", f"--label-add={label}", swarm.host.name)

    def check_destinations(self) -> None:
        """Each destination has as many archives as it keeps, ending with its swarm's newest. Production's are encrypted."""
        (plain,) = self.staging.stored("plain")
        (local,) = self.staging.local_archives()
        assert plain.name == Path(local).name
        assert manifest_in(plain)["cluster"]["id"] == self.staging.cluster_id

        older, newest = (manifest_of(self.production.host, path) for path in self.production.local_archives())
        decrypted = self.directory / "decrypted"
        found = []
        for archive in (*self.production.stored("first"), *self.production.stored("second")):
            subprocess.run(["age", "--decrypt", "-i", self.identity, "-o", decrypted, archive], check=True)
            found.append(manifest_in(decrypted))
        assert found == [older, newest, newest]


def manifest_in(archive: Path) -> dict[str, Any]:
    with tarfile.open(archive) as opened:
        manifest = opened.extractfile("manifest.json")
        assert manifest
        return dict(json.load(manifest))


@pytest.fixture(scope="module")
def project(lab_factory, playbook, tmp_path_factory):
    return Project(lab_factory(managers=2, workers=0, form_swarm=False), playbook, tmp_path_factory.mktemp("project"))


def test_each_swarm_gets_its_own_autolock_and_escrow(project):
    project.run("rotate_unlock_key", first=project.staging)
    assert [swarm.has_autolock() for swarm in project.swarms] == [False, True]
    assert [entry["cluster_id"] for entry in project.staging.escrow.entries()] == [project.staging.cluster_id]
    assert [entry["cluster_id"] for entry in project.production.escrow.entries()] == [project.production.cluster_id] * 2
    assert len(project.production.escrow.opened_by(project.production.host)) == 1


def test_archives_get_the_destinations_recipients_and_retention_of_their_swarm(project):
    for swarm in project.swarms:
        project.change_swarms(f"first={swarm.name}")
        project.run("backup", first=swarm)
    project.check_destinations()


def test_maintenance_uses_the_tasks_key_and_destinations_of_each_swarm(project):
    engines = {swarm: unit(swarm.host, "docker.service", "InvocationID") for swarm in project.swarms}
    earlier = {swarm: swarm.local_archives() for swarm in project.swarms}
    project.change_swarms("maintenance=due")
    project.run("maintain", first=project.staging, maintain_allow_outage=True, maintain_confirmed=True)
    for swarm in project.swarms:
        assert swarm.host.run("cat /root/patched").stdout == swarm.name
        assert unit(swarm.host, "docker.service", "InvocationID") != engines[swarm]
        assert swarm.local_archives()[-1] not in earlier[swarm]
        assert swarm.in_task("cat /run/secrets/token") == f"token-of-{swarm.name}"
    project.check_destinations()


def test_recovery_points_get_the_repositories_and_retention_of_their_swarm(project):
    for night, first in enumerate(project.swarms, start=1):
        for swarm in project.swarms:
            swarm.in_task(f"echo {swarm.name}-{night} >>/data/note")
        project.run("backup_data", first=first)
    counts = {swarm.name: [len(swarm.points(name)) for name in ("main", "offsite")] for swarm in project.swarms}
    assert counts == {"staging": [1, 2], "production": [2, 1]}


def lose_and_restore(project: Project, swarm: Swarm, **variables: Any) -> None:
    """Destroy a swarm's host and main repository, and check what returns from its off-site repository."""
    shutil.rmtree(swarm.directory / "main")
    address = swarm.host.address
    project.lab.rm(swarm.host.name)
    swarm.host = project.lab.add(swarm.host.name, address=address)
    request = {"swarm_recovery_point": "latest", "swarm_data_use_copy": "offsite", "restore_confirmed": True}
    project.run("restore", first=project.staging, **request, **variables)
    assert ask(swarm.host, "GET", "/swarm")["ID"] == swarm.cluster_id
    found = swarm.in_task("cat /data/note /run/secrets/token").split()
    assert found == [f"{swarm.name}-1", f"{swarm.name}-2", f"token-of-{swarm.name}"]
    assert [project.staging.has_autolock(), project.production.has_autolock()] == [False, True]


def test_staging_is_restored_from_its_offsite_copy_with_its_own_group(project):
    lose_and_restore(project, project.staging, swarm_managers_group="staging")


def test_production_is_restored_from_its_offsite_copy_in_a_run_that_begins_with_staging(project):
    """Staging gets a second node, because a restore takes a swarm of one node for an accidental docker swarm init."""
    manager = project.staging.host
    token = ask(manager, "GET", "/swarm")["JoinTokens"]["Worker"]
    project.lab.add("w1").run(f'docker swarm join --token "$(cat)" {manager.address}:2377', input=token)
    lose_and_restore(project, project.production, restore_host=project.production.host.name)
