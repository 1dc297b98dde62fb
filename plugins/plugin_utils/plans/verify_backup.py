# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify archives, up to a test restore in an isolated engine."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.archive.choice import newest_first
from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import cluster_of_name
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.metrics import verify_metrics
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import NO_ANSWER, Answer, Info, Plan, Play, part


def plan(play: Play) -> Plan:
    """Give each host the archives that it verifies, the newest first."""
    answer, wanted = Plan(), play.options["swarm_archive"]
    for host in play.hosts:
        listed = play.said["listed"].get(host, Answer(archives=[wanted]))
        if listed == NO_ANSWER:
            continue  # the role is not run there
        if listed.cause:
            raise Refused("list the archives", f"{host}: {listed.cause}")
        archives = newest_first(listed["archives"], listed.get("renamed") or {})
        answer.steps[host] = _newest(archives, play.options["newest"])
        if not answer.steps[host]:
            cause = f"there is none in {listed['place']} on {play.options['swarm_archive_on'] or host}"
            remedy = "Set swarm_backup_directory, swarm_archive_on or swarm_archive"
            raise Refused("verify archives", cause, remedy)
    return answer


def _newest(originals: dict[str, str], count: int) -> list[str]:
    """The first so many archives of each swarm; all of them for 0."""
    by_swarm: dict[str, list[str]] = {}
    for path, original in originals.items():
        by_swarm.setdefault(cluster_of_name(original), []).append(path)
    return [path for archives in by_swarm.values() for path in archives[: count or None]]


def report(play: Play) -> Plan:
    """Report which archives are good, and what came back from them."""
    level = play.options["level"]
    found = {host: archives for host, archives in play.said["found"].items() if archives != NO_ANSWER}
    archives = [{**entry, "host": host, "path": path} for host in found for path, entry in found[host].items()]
    answer = Plan(failures=[_line(entry) for entry in archives if not entry["good"]])
    good = len(archives) - len(answer.failures)
    answer.lines = [f"{good} of {len(archives)} archives good at level {level}"]
    for entry in archives:
        answer.lines.append(_line(entry))
        answer.lines += (entry.get("point") or {}).get("summary", [])
        answer.lines += [f"Warning: {warning}" for warning in entry.get("warnings") or ()]
    shown = [
        {
            **part(entry, "host", "good", "problem"),
            "archive": entry["path"],
            "cluster_id": ((entry["manifest"] or {}).get("cluster") or {}).get("id"),
            "level": level,
        }
        for entry in archives
    ]
    answer.stats = {"good": good == len(archives) > 0, "archives": shown}
    answer.facts = {"good": answer.stats["good"], "level": level, "archives": archives}
    wanted = play.options["swarm_metrics_directory"]
    answer.facts["metrics"] = verify_metrics(archives, level, play.now) if wanted else []
    return answer


def _line(entry: Info) -> str:
    boot, where = entry.get("boot"), f"{entry['path']} on {entry['host']}"
    if not entry["good"]:
        return f"{where}: NOT GOOD: {entry['problem']}"
    if not boot:
        return f"{where}: good"
    counts = {kind: len(boot["inventory"][kind]) for kind in ("services", "networks", "secrets", "configs")}
    parts = [f"{count} {kind[:-1] if count == 1 else kind}" for kind, count in counts.items()]
    parts.append("no container")
    if boot["key"] == "proven":
        parts.append("unlock key proven")
    if boot["certificate_reissued"]:
        parts.append(f"node certificate issued again, it had expired at {boot['certificate_reissued']['expired']}")
    seconds = sum(step["seconds"] for step in boot["steps"])
    return (
        f"{where}: swarm {boot['cluster_id']} came back on engine {boot['engine_version']} "
        f"in {seconds:.0f} s: {', '.join(parts)}"
    )
