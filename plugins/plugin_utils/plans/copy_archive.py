# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy an archive to the places where new ones are copied, for instance when one of them was down."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.copies import copies_made, copy_plan
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.presentation import printable

#: Entry points of the role swarm whose settings this plan reads, beside those of all operations.
SETTINGS = ("copy",)


def plan(play: Play) -> Plan:
    """Give each host its archive. C(copies) is where they are copied."""
    attempted, copies = "copy an archive", copy_plan(play)
    if not copies:
        raise Refused(attempted, "no place is named", "Set swarm_copies")
    answer, targets = Plan(facts={"copies": copies}), " and ".join(copy["target"] for copy in copies)
    for host, info in play.infos.items():
        if info.cause:
            raise Refused(attempted, f"{host}: {info.cause}")
        if not info["archives"]:
            remedy = "Run quorate.swarm.backup first, or set swarm_backup_directory or copy_archive_archive"
            raise Refused(attempted, f"there is none in {play.options['swarm_backup_directory']} on {host}", remedy)
        archive = info["archives"][0]
        if not archive["good"]:
            raise Refused(attempted, archive["problem"], "Choose another one by copy_archive_archive")
        answer.steps[host] = archive["path"]
        answer.lines.append(f"Will copy {archive['path']} from {host} to {targets}")
    return answer


def report(play: Play) -> Plan:
    """Report what became of each copy. The step of each host is its C(copy_archive_result)."""
    return _outcome(play, {host: info["archives"][0]["path"] for host, info in play.infos.items()})


def delegated_plan(play: Play) -> Plan:
    """For the entry point C(copies), which each host runs by itself: C(copies) is where its archive goes."""
    if not play.options["archive"]:
        raise Refused("copy an archive", "no archive is named", "Set copy_archive_archive")
    return Plan(facts={"copies": copy_plan(play)})


def delegated_report(play: Play) -> Plan:
    """Report for the entry point C(copies)."""
    answer = _outcome(play, dict.fromkeys(play.hosts, str(play.options["archive"])))
    answer.lines += answer.facts["problems"]
    return answer


def _outcome(play: Play, archives: dict[str, str]) -> Plan:
    """C(problems) are not failures of the plan, because the role sets its result before it fails."""
    results = copies_made(play, archives)
    made = [copy for copies in results.values() for copy in copies]
    verb = "would be copied" if play.check else "copied"
    return Plan(
        lines=[f"{verb} to {copy['target']}" for copy in made if not copy["problem"]],
        steps=results,
        facts={"problems": [printable(copy["problem"]) for copy in made if copy["problem"]]},
    )
