# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install what the collection needs on each host."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.plugin_utils.copies import described
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Plan, Play

SETTINGS = ("copy", "fetch")
#: What Python 3.6 says about our modules, and what Ansible says about a Python that is too old for it.
_OLD_PYTHON = ("future feature annotations is not defined", "requires a minimum of Python", "Ansible requires Python")


def plan(play: Play) -> Plan:
    """Give each host the optional programs that the configured copies need there."""
    answer = Plan(steps={host: [] for host in play.hosts})
    for host, program in sorted(set(_configured_programs(play))):
        if host in answer.steps:
            answer.steps[host].append(program)
        else:
            name = "The controller" if host == "localhost" else host
            answer.lines.append(f"{name} needs {program}, but is not a host of this run and will not be checked")
    return answer


def _configured_programs(play: Play) -> t.Iterator[tuple[str, str]]:
    """Pairs of a host and a program that it runs to make or fetch a copy. Any manager may hold the archive."""
    managers = play.members("swarm_managers_group")
    entries = [*play.options["swarm_copies"], play.options["swarm_archive_restic"]]
    for copy in (described(entry) for entry in entries if entry and isinstance(entry, dict)):
        if copy.get("recipients"):
            yield from ((host, "age") for host in managers)
        if not copy.get("directory"):
            hosts = [copy["host"]] if copy.get("host") else managers
            yield from ((host, "restic") for host in hosts)


def report(play: Play) -> Plan:
    """Report what was installed on each host, and fail if a host is not ready."""
    answer = Plan()
    for host, result in play.said["installed"].items():
        if result.get("changed"):
            found = f" (found: {'; '.join(result['problems'])})" if result["problems"] else ""
            answer.lines.append(f"{host}: {_changes(result, play.check)}{found}")
        elif not result.cause:
            where = f" (libraries in {result['environment']})" if result["environment"] else ""
            answer.lines.append(f"{host}: all requirements are met{where}")
        answer.lines += [f"{host}: WARNING: {limitation}" for limitation in result.get("limitations", ())]
        if result.cause:
            answer.failures.append(f"{host}: {_cause(result)}.")
    return answer


def _changes(result: Answer, check: bool) -> str:
    install, remove = ("would install", "would remove") if check else ("installed", "removed")
    changes = []
    if result["packages"]:
        changes.append(f"{install} {', '.join(result['packages'])}")
    if result["environment_changed"] and result["environment"]:
        changes.append(f"{install} the Python libraries into {result['environment']}")
    elif result["environment_changed"]:
        changes.append(f"{remove} the virtual environment")
    return "; ".join(changes)


def _cause(result: Answer) -> str:
    output = " ".join(str(result.get(name, "")) for name in ("msg", "module_stdout", "module_stderr"))
    if any(sign in output for sign in _OLD_PYTHON):
        return (
            "Python is too old. Install a newer one (Enterprise Linux 8: dnf install python3.11) and set "
            "ansible_python_interpreter to its path"
        )
    return result.cause
