# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs health on a lab, reads its findings, and follows their remedies."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator
from typing import Any

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

from .ad_hoc import ad_hoc_plays
from .backup import ask
from .runner import STATS, RunPlaybook

#: A known defect of every lab engine but 20.10. A swarm is healthy only if the run accepts it.
DEFECT = "cve_2026_115539"
ACCEPTED = {"swarm_accepted_findings": [DEFECT]}
#: What the small labs have anyway, on any engine.
USUAL = re.compile(r"single_manager|even_managers|fault_tolerance_too_low|ipvs_missing|cve_.*")
#: The playbooks in remedies that need no confirmation.
UNCONFIRMED = ("bring_nodes_back", "unlock")
Findings = dict[tuple[str, str], dict[str, Any]]


class Scene:
    def __init__(self, lab: Lab, playbook: RunPlaybook) -> None:
        self.lab, self.playbook = lab, playbook
        self.lines = ""

    def __getitem__(self, name: str) -> Host:
        return self.lab.hosts[name]

    def findings(self, **variables: Any) -> Findings:
        """Run health, which must change nothing, and return its findings by ID and object."""
        run = self.playbook(self.lab, "health", {"health_fail_on": "never", **variables}, env=STATS)
        assert not any(host["changed"] for host in run.recap.values())
        result = run.stats["quorate_health"]
        self.lines = "\n".join(result["lines"])
        print(self.lines)
        found = [finding for swarm in result["swarms"] for finding in swarm["findings"]]
        return {(each["id"], each["object"]): each for each in found if not USUAL.fullmatch(each["id"])}

    @contextlib.contextmanager
    def firewall(self, name: str, *rules: str) -> Iterator[None]:
        self[name].run("; ".join(f"iptables -A {rule}" for rule in rules))
        try:
            yield
        finally:
            for host in self.lab.hosts.values():
                host.run("iptables -F INPUT; iptables -F OUTPUT")

    def follow(self, remedy: str) -> None:
        """Run the ad hoc commands of a remedy on their hosts."""
        self.playbook(self.lab, ad_hoc_plays(remedy))

    def run_advised_playbook(self, remedy: str, **variables: Any) -> None:
        """Run the only playbook that a remedy names, and confirm its plan if it has one."""
        ((name, options),) = re.findall(r"quorate\.swarm\.(\w+)((?: -e \S+)*)", remedy)
        confirmation = {} if name in UNCONFIRMED else {f"{name}_confirmed": True}
        self.playbook(self.lab, name, {**confirmation, **variables}, options.split())

    def stop(self, name: str) -> None:
        self[name].run("systemctl stop docker.socket docker.service")

    def wait_for_peers(self) -> None:
        def complete() -> bool:
            hosts = self.lab.hosts.values()
            return all(len(ask(host, "GET", "/networks/ingress").get("Peers") or ()) == len(hosts) for host in hosts)

        wait_until(complete, timeout=150, what="all nodes to be gossip peers")

    def service(self, name: str, options: str, command: str = "busybox:latest sleep 1d") -> None:
        create = "docker service create --quiet --detach --no-resolve-image --stop-grace-period 0s"
        self["m1"].run(f"{create} --name {name} {options} {command}")
