# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stacks with the mounts, modes and restart policies of widely used ones, on the manager m1 and the workers w1 and w2."""

from __future__ import annotations

from pathlib import Path

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

from . import databases

STACKS = Path(__file__).resolve().parents[1] / "fixtures/ordinary_stacks"
#: Where each server keeps its files.
DIRECTORIES = {
    "portainer_portainer": "/data",
    "traefik_traefik": "/etc/traefik/dynamic",
    "monitoring_prometheus": "/prometheus",
    "monitoring_grafana": "/var/lib/grafana",
    "monitoring_alertmanager": "/alertmanager",
    "wordpress_wordpress": "/var/www/html",
    "wiki_wiki": "/pages",
}
JOBS = ("cron_dump", "cron_mailing", "cron_prune", "wordpress_install")
#: Appends, overwrites, adds and deletes.
_WORK = """
echo day {day} >>log; head -c 3000 /dev/urandom >state
mkdir -p blocks; head -c 20000 /dev/urandom >blocks/{day}; rm -f blocks/$(({day} - 3))
test ! -e /acme.json || echo certificate {day} >/acme.json
"""


class OrdinaryStacks:
    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.database = databases.Service(lab, "wordpress_db", "mysql")
        #: The services that cannot run.
        self.broken: set[str] = set()

    def docker(self, arguments: str) -> str:
        return self.lab.host("m1").run(f"docker {arguments}").stdout

    def deploy_all(self) -> None:
        manager = self.lab.host("m1")
        manager.run("mkdir -p /srv/traefik/dynamic && install -m 600 /dev/null /srv/traefik/acme.json")
        manager.run("docker secret create db_password -", input=databases.PASSWORD)
        manager.run("docker config create prometheus -", input="scrape_configs: []")
        self.docker("node update --label-add blog=true w1")
        for path in sorted(STACKS.iterdir()):
            self.deploy(path.stem)

    def deploy(self, name: str) -> None:
        text = (STACKS / f"{name}.yml").read_text()
        self.lab.host("m1").run(f"docker stack deploy --resolve-image=never -c - {name}", input=text)

    def settle(self) -> None:
        """Wait until the updates have ended, and the servers have their tasks."""

        def is_settled() -> bool:
            for service in self.lab.host("m1").api("GET", "/services?status=true")[1]:
                counts, is_server = service["ServiceStatus"], service["Spec"]["Name"] not in (*JOBS, *self.broken)
                is_updating = service.get("UpdateStatus", {}).get("State") == "updating"
                if is_server and (is_updating or counts["RunningTasks"] < counts["DesiredTasks"]):
                    return False
            return True

        wait_until(is_settled, timeout=400, what="the servers of all stacks", interval=2)

    def containers(self, service: str) -> list[tuple[Host, str]]:
        query = ("ps", "--quiet", f"--filter=label=com.docker.swarm.service.name={service}")
        hosts = [host for host in self.lab.hosts.values() if host.power() == "running"]
        return [(host, container) for host in hosts for container in host.docker(*query).split()]

    def run_in(self, service: str, script: str) -> list[str]:
        return [host.docker("exec", container, "sh", "-ec", script) for host, container in self.containers(service)]

    def work(self, day: int) -> None:
        """Let every running server change its files."""
        for service, directory in DIRECTORIES.items():
            self.run_in(service, f"cd {directory}{_WORK.format(day=day)}")

    def await_task(self, service: str, state: str, *, after: str = "") -> None:
        """Wait until a task has a state, and is none of the IDs in *after*."""

        def is_reached() -> bool:
            tasks = self.docker(f"service ps --format '{{{{.ID}}}} {{{{.CurrentState}}}}' {service}").splitlines()
            return any(words[1] == state and words[0] not in after for words in map(str.split, tasks))

        wait_until(is_reached, timeout=180, what=f"a task of {service} in state {state}", interval=1)

    def start_job(self, service: str, node: str, until: str = "Complete") -> None:
        """Force an update, as swarm-cronjob does. The node is chosen without a trace in the spec."""
        other, earlier = {"m1": "w1", "w1": "m1"}[node], self.docker(f"service ps --quiet {service}")
        self.docker(f"node update --availability pause {other}")
        self.docker(f"service update --detach --no-resolve-image --force --replicas 1 {service}")
        self.await_task(service, until, after=earlier)
        self.docker(f"node update --availability active {other}")

    def seen_by_servers(self) -> dict[str, list[str]]:
        """The checksums of the files in each running container."""
        return {
            service: self.run_in(service, f"find {directory} /acme.json -type f -exec md5sum {{}} + | sort")
            for service, directory in DIRECTORIES.items()
        }

    def files_on_hosts(self) -> set[str]:
        """Checksum, mode and owner of each file in the volumes and bind mounts, except those of the running database."""
        listing = (
            "find /srv /var/lib/docker/volumes/*_*/_data -type f ! -path '*/wordpress_db/*' "
            "-printf '%m %U:%G ' -exec md5sum {} ';'"
        )
        return {
            f"{name} {line}" for name in ("m1", "w1") for line in self.lab.host(name).run(listing).stdout.splitlines()
        }
