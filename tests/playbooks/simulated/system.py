# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated modules of Ansible, and the commands of a host."""

from __future__ import annotations

import shutil
import time
from collections.abc import Callable
from pathlib import Path

from simulated_swarm import NEW, OLD, Json

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.schedule.preflight import PreflightFindings
from simulated.call import Call, Failed
from simulated.engine import run_engine


def package(call: Call) -> Json:
    """Upgrade the engine, or all packages. As with those of Debian, the old one runs on."""
    names = call.options["name"] or call.options["package"]
    before, call.host["installed"] = call.host["installed"], NEW if names == ["*"] or NEW in names[0] else OLD
    return {"changed": call.host["installed"] != before}


def setup(call: Call) -> Json:
    facts: Json = {
        "service_mgr": "systemd",
        "pkg_mgr": "apt",
        "hostname": call.host["hostname"],
        "distribution": "Debian",
        "system": "Linux",
    }
    facts |= {"date_time": {"iso8601": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}}
    return {"ansible_facts": {f"ansible_{name}": value for name, value in facts.items()}}


def systemd(call: Call) -> Json:
    name, wanted = call.options["name"] or "", call.options["state"]
    if name.partition(".")[0] == "docker":
        return {"changed": run_engine(call, wanted), "name": name, "status": {}}
    units = call.host.setdefault("units", {})
    was = dict(units)
    if wanted:
        units[name] = "stopped" if wanted == "stopped" else "started"
    return {"changed": units != was, "name": name, "status": {}}


def cron(call: Call) -> Json:
    jobs = call.host.setdefault("jobs", {})
    before = dict(jobs)
    jobs[call.options["name"]] = call.options["job"]
    if call.options["state"] == "absent":
        del jobs[call.options["name"]]
    return {"changed": jobs != before, "jobs": list(jobs)}


def wait_for(call: Call) -> Json:
    address = call.options["host"]
    if call.options["port"] and not any(
        host["engine"] and not host["unreachable"] and address in (host["address"], host["lent"])
        for host in call.world.hosts.values()
    ):
        raise Failed(call.options["msg"] or f"Timeout when waiting for {address}")
    return {"changed": False, "elapsed": 0}


def systemctl(call: Call, words: list[str]) -> tuple[int, str]:
    if call.host.get("without_systemd"):
        raise Failed("systemctl: command not found")
    if words[0] == "is-active":
        return 3, "inactive\n"
    if words[0] == "stop":
        call.world.stop(call.name)
    return 0, "Thu 2026-12-17 02:00:00 UTC\n" if words[0] == "show" else ""


def age(call: Call, words: list[str]) -> tuple[int, str]:
    output = words[words.index("--output") + 1]
    shutil.copyfile(call.path(words[-1]), call.path(output))
    return 0, ""


def systemd_run(call: Call, words: list[str]) -> tuple[int, str]:
    """The trial of a schedule, which finds nothing wrong."""
    log = next(word.partition("file:")[2] for word in words if "StandardOutput=" in word)
    Path(log).write_text(PreflightFindings(call.name).as_line())
    return 0, ""


#: Each takes the call and the arguments, and returns the exit status and the output.
PROGRAMS: dict[str, Callable[[Call, list[str]], tuple[int, str]]] = {
    "age": age,
    "apt-get": lambda call, words: (0, ""),
    "systemctl": systemctl,
    "systemd-analyze": lambda call, words: (0, ""),
    "systemd-run": systemd_run,
}
