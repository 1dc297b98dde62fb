# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A small swarm on which the CPU time of a playbook is measured: that of the controller, and of the modules on all hosts."""

from __future__ import annotations

import resource
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from common import Lab, playbook
from helpers.backup import wait_until_healthy

_METER = "/usr/local/bin/python-metered"
_TICKS = "/var/tmp/module-ticks"
#: Runs Python, and records the CPU time of it and its children in hundredths of a second; see proc_pid_stat(5).
_INTERPRETER = f"""#!/bin/sh
/usr/bin/python3 "$@"; status=$?
awk '{{print $16 + $17}}' /proc/$$/stat >>{_TICKS}
exit $status
"""
_CREATE = "docker service create --quiet --no-resolve-image"


class MeteredSwarm:
    """Three autolocked managers and a worker, with three services and two small volumes."""

    def __init__(self, lab: Lab, directory: Path, builds: Mapping[str, Path]) -> None:
        lab.up(managers=3, workers=1, autolock=True)
        self.lab = lab
        self.builds = builds
        self.manager = lab.hosts["m1"]
        self.worker = lab.hosts["w1"]
        self._inventory = lab.write_inventory(directory / "inventory")
        for host in lab.hosts.values():
            path = host.disk / _METER.lstrip("/")
            path.write_text(_INTERPRETER)
            path.chmod(0o755)
        self.manager.run(
            f"docker network create -d overlay net && {_CREATE} --name web --replicas 3 --network net busybox sleep 1d"
        )
        for name in ("db", "files"):
            mount = f"--constraint node.hostname==w1 --mount src={name},dst=/data"
            self.manager.run(f"{_CREATE} --name {name} {mount} busybox sh -c 'seq 9999 >/data/file; sleep 1d'")

    def cpu_seconds(self, build: str, name: str, variables: Mapping[str, Any]) -> float:
        """Run a playbook of a build."""
        for host in self.lab.hosts.values():
            host.run(f"systemctl reset-failed; : >{_TICKS}")
        wait_until_healthy(self.manager)
        variables = {**variables, "ansible_python_interpreter": _METER}
        before = _seconds_of_children()
        playbook(self._inventory, name, variables, {"ANSIBLE_COLLECTIONS_PATH": str(self.builds[build])})
        of_controller = _seconds_of_children() - before
        ticks = [int(line) for host in self.lab.hosts.values() for line in host.run(["cat", _TICKS]).stdout.split()]
        return of_controller + sum(ticks) / 100


def _seconds_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime
