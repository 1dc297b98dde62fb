# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The README's setup on ordinary stacks: ten backups without a false alarm, then the loss of every host."""

from __future__ import annotations

import re
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from helpers import databases
from helpers.data import replace_all_hosts
from helpers.databases import Writer
from helpers.new_user import run_as_new_user
from helpers.ordinary_stacks import OrdinaryStacks
from helpers.sheet import follow, new_controller
from helpers.watch import BACKUP_PASSWORD

from quorate_lab.conda import NoMicromamba
from quorate_lab.process import wait_until

pytestmark = pytest.mark.sequence

README = Path(__file__).resolve().parents[2] / "README.md"
#: The last one is a worker without data.
HOSTS = {"manager1.example.com": "m1", "worker1.example.com": "w1", "worker2.example.com": "w2"}
CREATE = "service create --detach --no-resolve-image"
#: True of some kernels and engines on which the lab runs.
OF_THE_LAB = r"WARNING:? (ipvs_missing|cve_)"
PENDING = r"service_below_replicas \(search\)"


@dataclass
class Site:
    stacks: OrdinaryStacks
    home: Path
    env: dict[str, str]
    points: list[str] = field(default_factory=list)
    commits: int = 0  #: that MySQL had acknowledged before the last backup

    def play(self, arguments, status=0):
        command = f"ansible-playbook -i inventory quorate.swarm.{arguments}"
        return run_as_new_user(command, self.home, self.env, status=status)

    def back_up(self, meanwhile):
        """MySQL is under load. *meanwhile* is called once the run has looked at the swarm."""
        log = self.home / f"backup-{len(self.points)}.log"
        log.write_text("")
        with Writer(self.stacks.database.container(), rate=2) as writer, ThreadPoolExecutor(1) as pool:
            self.commits = writer.wait_for_commits(3)
            running = pool.submit(self.play, f"backup_data 2>&1 | tee {log}; exit $PIPESTATUS")
            if meanwhile:
                wait_until(lambda: "Open the repository" in log.read_text(), timeout=300, what="the plan of the backup")
                meanwhile()
                assert not running.done()
            output = running.result()
            writer.wait_for_commits(1)
        self.points.append(re.search(r"\bcomplete recovery point (\w+)", output)[1])
        assert re.search(r"\b(\d\d) of \1 services would return; oldest data", output), output
        return output

    def day(self, *, meanwhile=None, warnings=(), findings=(), health_status=0):
        """Work, back up and check. The patterns are the true alarms: those backup_data may raise, and health must."""
        self.stacks.settle()
        self.stacks.work(len(self.points) + 1)
        backup = self.back_up(meanwhile)
        self.stacks.settle()
        health = self.play("health", health_status)
        findings = ("WARNING single_manager", *findings)
        assert [*alarms(backup, warnings), *alarms(health, findings)] == []
        assert [pattern for pattern in findings if not re.search(pattern, health)] == []
        return health


def alarms(output, true_ones):
    lines = re.findall(r"(?m)^.*\b(?:WARNING|ERROR|SUSPECT|STALE|INCOMPLETE|LIVE)\b.*", output)
    return [line for line in lines if not any(re.search(pattern, line) for pattern in (*true_ones, OF_THE_LAB))]


@pytest.fixture(scope="module")
def site(lab_factory, tmp_path_factory):
    with lab_factory(managers=1, workers=2) as lab:
        try:
            databases.load([lab.host("w1")], "mysql")
        except NoMicromamba as error:
            pytest.skip(str(error))
        home = tmp_path_factory.mktemp("month") / "home"
        # Ansible's own warning about the interpreter says nothing of the swarm.
        env = {
            **new_controller(lab, home, HOSTS),
            "ANSIBLE_PYTHON_INTERPRETER": "auto_silent",
            "ANSIBLE_PIPELINING": "1",
        }
        repository = re.search(r"(?m)^swarm_data_repository: (\S+)", README.read_text())[1]
        settings = [f"swarm_data_repository={repository}", f"swarm_backup_password={BACKUP_PASSWORD}"]
        manager, *workers = HOSTS
        lines = ["[swarm_managers]", manager, "[swarm_workers]", *workers, "[all:vars]"]
        (home / "inventory").write_text("\n".join([*lines, *settings]))
        yield Site(OrdinaryStacks(lab), home, env)


def test_the_first_backup(site):
    site.stacks.deploy_all()
    site.play("prepare")
    site.stacks.await_task("wordpress_install", "Complete")
    # Its restart policy is that of the servers in its stack, so only the user knows that it is a job.
    health = site.day(findings=[r"service_purpose_unclear \(wordpress_install\)"], health_status=2)
    site.stacks.docker(re.search(r"If it is a job, say so: docker (.+? wordpress_install)", health)[1])


def test_one_job_rests_and_another_ends_during_the_backup(site):
    def end_mailing():
        site.stacks.run_in("cron_mailing", "touch /tmp/sent")
        site.stacks.await_task("cron_mailing", "Complete")

    site.stacks.start_job("cron_dump", "m1")
    site.stacks.start_job("cron_mailing", "w1", until="Running")
    site.day(meanwhile=end_mailing)


def test_a_stack_is_removed_with_its_volume_and_services_are_scaled_down(site):
    site.stacks.docker("stack rm wiki")
    site.stacks.docker("service scale --detach traefik_whoami=1 monitoring_alertmanager=0")
    worker = site.stacks.lab.host("w1")
    wait_until(lambda: worker.docker("volume", "rm", "wiki_pages", check=False), timeout=120, what="an unused volume")
    wait_until(lambda: not site.stacks.containers("monitoring_alertmanager"), timeout=120, what="a stopped service")
    site.day(warnings=["volume wiki_pages of worker1.example.com no longer exists"])


def test_that_stack_is_deployed_again(site):
    site.stacks.deploy("wiki")
    site.day()


def test_a_job_with_a_volume_runs_on_another_node(site):
    site.stacks.start_job("cron_dump", "w1")
    site.day()


def test_services_are_updated_during_the_backup(site):
    def update():
        for name in ("monitoring_grafana", "portainer_portainer", "traefik_whoami", "wordpress_wordpress"):
            site.stacks.docker(f"service update --detach --no-resolve-image --env-add RELEASE=2 {name}")

    site.day(meanwhile=update)


def test_the_worker_without_data_is_off(site):
    def await_state(state):
        asked = "node inspect --format '{{.Status.State}}' w2"
        wait_until(lambda: state in site.stacks.docker(asked), timeout=180, what=f"w2 to be {state}", interval=1)

    spare = site.stacks.lab.host("w2")
    spare.stop()
    await_state("down")
    try:
        unreachable = r"worker2|\bw2\b|Failed to connect to the host"
        site.day(warnings=[unreachable], findings=["WARNING node_down", "Failed to connect to the host"])
    finally:
        spare.start()
        await_state("ready")


def test_a_service_crashes_again_and_again(site):
    site.stacks.broken.add("importer")
    site.stacks.docker(f"{CREATE} --name importer --restart-delay 20s busybox:latest false")
    try:
        site.day(warnings=["importer"], findings=[r"service_below_replicas \(importer\)"], health_status=2)
    finally:
        site.stacks.docker("service rm importer")


def test_a_new_service_with_a_volume_never_starts(site):
    site.stacks.broken.add("search")
    placement = "--constraint node.labels.search==true --mount source=search_index,target=/index"
    site.stacks.docker(f"{CREATE} --name search {placement} busybox:latest sleep 1d")
    site.day(warnings=[r"\bsearch\b"], findings=[PENDING], health_status=2)


def test_the_database_is_restarted_and_the_job_returns_to_its_first_node(site):
    site.stacks.docker("service update --detach --no-resolve-image --force wordpress_db")
    site.stacks.start_job("cron_dump", "m1")
    site.day(warnings=[r"\bsearch\b"], findings=[PENDING], health_status=2)


def test_the_sheet_brings_back_the_last_backup_of_every_service(site, tmp_path):
    stacks, lab = site.stacks, site.stacks.lab
    files, seen, services = stacks.files_on_hosts(), stacks.seen_by_servers(), stacks.docker("service ls --quiet")
    origin = stacks.database.container().assert_sound().identity
    stacks.work(11)

    replace_all_hosts(lab, list(lab.hosts))
    (sheet,) = site.home.glob("swarm-data/RECOVERY-*.txt")
    outputs = follow(
        sheet.read_text(),
        tmp_path / "new",
        new_controller(lab, tmp_path / "new", HOSTS),
        {"backup_password": BACKUP_PASSWORD},
    )

    assert site.points[-1] in outputs[-1]
    assert stacks.database.container().assert_sound(site.commits).identity == origin
    assert stacks.docker("service ls --quiet") == services
    # A job that ran again would have changed a file.
    assert stacks.files_on_hosts() == files
    assert stacks.seen_by_servers() == seen
    assert [name for name, containers in seen.items() if not containers] == ["monitoring_alertmanager"]
    assert sum("cron_dumps" in line for line in files) == 3
    assert len(set(site.points)) == 10
