# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A data backup that is killed at any step leaves nothing paused and loses nothing. A killed restore continues."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml
from conftest import LabFactory
from helpers import databases, markers
from helpers.backup import meanwhile, modules, nodes, traces
from helpers.data import (
    Point,
    Repository,
    failure_of,
    held,
    paused,
    replace_all_hosts,
    typed,
    volumes,
    wrapped,
)
from helpers.databases import LABEL, Writer, assert_sound_copy, recipe_labels
from helpers.interruption import interruption
from helpers.restore import identity, local, with_new_tokens
from helpers.runner import AnsibleRun, RunPlaybook, kill_ansible

from quorate_lab import Host, Lab
from quorate_lab.cgroup import processes
from quorate_lab.process import wait_until

ROLE = Path(__file__).resolve().parents[2] / "roles/backup_data/tasks/steps.yml"
#: The tasks of a backup that come after the first change, up to the one that stores the point.
TASKS = [task["name"] for task in yaml.safe_load(ROLE.read_text())]
TASKS = TASKS[TASKS.index("Open the repository") : TASKS.index("Store the recovery point, and apply retention") + 1]


def command_lines(pids: Iterator[int] | list[int]) -> list[str]:
    found = []
    for pid in pids:
        with suppress(OSError):
            found.append(Path(f"/proc/{pid}/cmdline").read_bytes().replace(b"\0", b" ").decode(errors="replace"))
    return found


def transfers(host: Host, repository: Repository) -> list[str]:
    """The servers of this repository on the controller, and restic on *host*."""
    everywhere = command_lines(int(name) for name in os.listdir("/proc") if name.isdigit())
    servers = [line for line in everywhere if "rclone serve" in line and repository.location in line]
    return servers + [line for line in command_lines(processes(host.machine.name)) if "restic " in line]


@dataclass
class Site:
    """One host with a database that is being written to, and a repository with a complete point."""

    lab: Lab
    playbook: RunPlaybook
    repository: Repository
    inventory: Path
    writer: Writer
    #: The last commit that was acknowledged before the latest complete backup began.
    commits: int = 0

    @property
    def host(self) -> Host:
        return self.lab.host("m1")

    def run(self, env: Mapping[str, str] | None = None, **variables: Any) -> AnsibleRun:
        variables = {**self.repository.variables(), **variables}
        return self.playbook(self.lab, "backup_data", variables, check_rc=False, inventory=self.inventory, env=env)

    def complete(self) -> list[Point]:
        return [point for point in self.repository.points() if point.is_complete]

    def back_up(self) -> None:
        commits = self.writer.last_before()
        run = self.run()
        assert run.rc == 0, run.readable()[-4000:]
        self.commits = commits

    def assert_unharmed(self, within: float = 30) -> None:
        """Without any help, the application runs again and nothing of the backup does."""
        wait_until(lambda: not paused(self.host), timeout=within, what="the end of the pause")
        self.writer.wait_for_commits(3)
        wait_until(lambda: not modules(self.host), timeout=30, what="the end of the module")
        wait_until(lambda: not transfers(self.host, self.repository), timeout=30, what="the end of rclone and restic")
        wait_until(lambda: not traces(self.host), timeout=30, what="the end of the dead man's switch")

    def assert_restorable(self, point: Point, directory: Path) -> None:
        assert_sound_copy(self.host, "sqlite", self.repository.extract(point, "db-data", directory), self.commits)

    @contextmanager
    def losing_nothing(self, directory: Path) -> Iterator[None]:
        """The block interrupts backups. The previous point stays the latest complete one, and the next run succeeds."""
        before = self.complete()
        # Something new to upload.
        (self.host.docker_directory / "volumes/db-data/_data/attachment").write_bytes(os.urandom(4 << 20))
        yield
        self.assert_unharmed()
        assert self.complete() == before
        self.assert_restorable(before[-1], directory / "previous")
        self.back_up()
        assert self.complete()[:-1] == before
        assert volumes(self.host) == ["db-data"]
        for part in self.repository.parts():
            self.repository.restic(part, "check", "--read-data")
        self.assert_restorable(self.complete()[-1], directory / "next")


@pytest.fixture(scope="class")
def site(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    directory = tmp_path_factory.mktemp("interrupted")
    with lab_factory(managers=1, workers=0) as lab:
        service = databases.deploy(lab.host("m1"), "sqlite", labels=recipe_labels("sqlite", "pause"))
        with Writer(service.container(), rate=5) as writer:
            inventory = lab.write_inventory(directory / "inventory")
            made = Site(lab, playbook, Repository(str(directory / "data")), inventory, writer)
            made.back_up()
            yield made


def wait_for(reached: Path) -> None:
    wait_until(reached.exists, timeout=180, what="the step")


class TestBackup:
    @pytest.mark.parametrize("step", ["pause", "copy", "upload"])
    def test_the_module_is_killed(self, site: Site, tmp_path: Path, step: str) -> None:
        with site.losing_nothing(tmp_path), held(site.host, step) as reached, meanwhile(site.run) as result:
            wait_for(reached)
            assert bool(paused(site.host)) == (step != "upload")
            (module,) = modules(site.host)
            os.kill(module, signal.SIGKILL)
            wait_until(lambda: not paused(site.host), timeout=15, what="the end of the pause")
            assert "INCOMPLETE" in failure_of(result())

    def test_the_module_freezes_during_the_pause(self, site: Site, tmp_path: Path) -> None:
        with (
            site.losing_nothing(tmp_path),
            held(site.host, "pause") as reached,
            meanwhile(lambda: site.run(backup_data_pause_limit=6)) as result,
        ):
            wait_for(reached)
            (module,) = modules(site.host)
            os.kill(module, signal.SIGSTOP)
            assert paused(site.host)
            wait_until(lambda: not paused(site.host), timeout=40, what="the end of the pause")
            assert "INCOMPLETE" in failure_of(result())

    def test_the_controller_is_killed_before_each_task(self, site: Site, tmp_path: Path) -> None:
        with site.losing_nothing(tmp_path):
            for task in TASKS:
                assert site.run(interruption("kill_before", QUORATE_KILL_BEFORE=task)).rc == -signal.SIGKILL, task
                site.assert_unharmed()

    @pytest.mark.parametrize("step", ["pause", "upload"])
    def test_the_controller_is_killed_while_a_node_works(self, site: Site, tmp_path: Path, step: str) -> None:
        with (
            site.losing_nothing(tmp_path),
            held(site.host, step) as reached,
            meanwhile(lambda: site.run(backup_data_pause_limit=10)) as result,
        ):
            wait_for(reached)
            assert any("rclone serve" in line for line in transfers(site.host, site.repository))
            kill_ansible(site.inventory)
            assert result().rc == -signal.SIGKILL
            site.assert_unharmed()

    def test_the_controller_is_killed_while_it_stores_the_point(self, site: Site, tmp_path: Path) -> None:
        slow = 'case " $* " in *" backup "*) set -- --limit-upload=1 "$@"; touch "$0.reached";; esac'
        locks = Path(site.repository.location, "points/locks")
        with (
            site.losing_nothing(tmp_path),
            wrapped(tmp_path, "restic", slow),
            meanwhile(lambda: site.run({"PATH": f"{tmp_path}:{os.environ['PATH']}"})) as result,
        ):
            wait_for(tmp_path / "restic.reached")
            wait_until(lambda: any(locks.iterdir()), timeout=60, what="the lock of restic")
            kill_ansible(site.inventory)
            assert result().rc == -signal.SIGKILL


def test_a_killed_restore_continues(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path) -> None:
    with lab_factory(managers=1, workers=1) as lab:
        repository, m1 = Repository(str(tmp_path / "data")), lab.host("m1")
        labels = {**recipe_labels("sqlite", "pause"), f"{LABEL}.image": "true"}
        service = databases.deploy(m1, "sqlite", labels=labels, constraints=["node.hostname==w1"])
        m1.docker("service", "update", "--detach", "--constraint-rm=node.hostname==w1", "db")
        service.container().fill(8)
        with Writer(service.container()) as writer:
            writer.wait_for_commits(20)
        content, before = service.container().assert_sound(), identity(m1)
        playbook(lab, "backup_data", repository.variables())
        lost = typed(restore_lost_managers=m1.address)
        replace_all_hosts(lab, ["m1", "w1"])
        m1, w1, inventory = lab.host("m1"), lab.host("w1"), lab.write_inventory(tmp_path / "inventory")
        options = typed(swarm_recovery_point="latest", restore_move_address="true", restore_confirmed="true")
        options += lost

        def restore(env: Mapping[str, str] | None = None, *, check_rc: bool = False) -> AnsibleRun:
            return playbook(lab, "restore", repository.variables(), options, check_rc, inventory=inventory, env=env)

        with held(w1, "download") as reached, meanwhile(restore) as result:
            wait_for(reached)
            kill_ansible(inventory)
            assert result().rc == -signal.SIGKILL
        wait_until(lambda: not transfers(w1, repository), timeout=30, what="the end of rclone and restic")
        assert "db-data" not in volumes(w1)

        for task, states in (
            ("Restore the swarm state, and force a new cluster", ("inactive", "inactive")),
            ("Join the new workers", ("active", "inactive")),
            ("Join the workers", ("active", "active")),
        ):
            killed = restore(interruption("kill_before", QUORATE_KILL_BEFORE=task))
            assert killed.rc == -signal.SIGKILL, killed.readable()[-4000:]
            assert (local(m1)["LocalNodeState"], local(w1)["LocalNodeState"]) == states
            assert service.containers(ended_too=True) == []

        restore(check_rc=True)
        assert service.container().host.name == "w1"
        assert service.container().assert_sound() == content
        assert service.empty_starts() == []
        assert (volumes(m1), volumes(w1)) == ([], ["db-data"])
        assert nodes(m1) == {"m1": "leader", "w1": "ready"}
        assert identity(m1) == with_new_tokens(before)


def test_a_transfer_over_a_password_login_ends_with_its_controller(lab_factory, engine, playbook, tmp_path):
    """sshpass starts ssh in a session of its own, which outlives Ansible's process group."""
    with lab_factory(managers=1, workers=0, engine=f"{engine.partition('+')[0]}+hardened") as lab:
        host = lab.host("m1")
        markers.create(host, "app", "app")
        markers.tasks(lab, 1)
        host.run("docker exec $(docker ps --quiet) sh -c 'head -c 8000000 /dev/urandom >/data/large'")
        repository = Repository(str(tmp_path / "data"))
        inventory = lab.write_inventory(tmp_path / "inventory")

        playbook(lab, "backup_data", repository.variables(), inventory=inventory)

        def restore():
            variables = {**repository.variables(), "restore_data": "volume/app", "restore_data_confirmed": True}
            return playbook(lab, "restore_data", variables, check_rc=False, inventory=inventory)

        with held(host, "download"), meanwhile(restore) as result:
            wait_until(lambda: not host.run("test -e /run/reached", check=False).returncode, timeout=180, what="restic")
            assert modules(host)
            kill_ansible(inventory)
            assert result().rc == -signal.SIGKILL
            wait_until(lambda: not modules(host), timeout=45, what="the end of the module")
        assert restore().rc == 0
